"""The comparison of two trees notices changed output and changed machine code."""

import shutil

from .equivalence import ROOT, Case, compare

CASE = Case("jugs", ("check die_hard --exactly --format json",))


def test_another_message_and_another_kernel_are_differences(tmp_path):
    tree = tmp_path / "tree"
    for part in ("checker", "invariants", "models", "traces", "tests/clone"):
        shutil.copytree(ROOT / part, tree / part)
    shutil.copy(ROOT / "__init__.py", tree)
    edits = {
        "core/results/report.py": ("is violated", "is broken"),
        "engines/native/base/cells.py": ("BATCH = 16", "BATCH = 8"),
    }
    for name, (old, new) in edits.items():
        file = tree / "checker" / name
        file.write_text(file.read_text().replace(old, new))
    added = [line for line in compare(ROOT, tree, CASE, tmp_path)[2:] if line.startswith("+")]
    assert len(added) == 2
    assert "is broken" in added[0]
    assert added[1].startswith("+machine code ")
