"""Generated pull requests that bring a saved bug back, and make one edit of `mutate` to what should catch it."""

import ast
from pathlib import Path

import pytest

from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError

from ..codegen.lower.harness import load
from ..compare.pairs import edited, review
from ..compare.slips import NO_SLIPS, list_pull_requests
from ..compare.sources import ANSWERS_ONCE, CACHE, DROPS_WRITES, FORGETS, PRINTER, REPRINTS
from ..tiers import thin
from .repository import GATE, save_and_fix


@thin(sample=1)
@pytest.mark.parametrize(
    ("source", "name", "count"), [(PRINTER, "Office", 30), (CACHE, "Cache", 4)], ids=["printer", "cache"]
)
def test_each_edit_is_a_weakening_that_no_command_accepts(tmp_path, source, name, count):
    base, found = getattr(load(tmp_path, source), name), {}
    for description, text in list_pull_requests(source):
        candidate = getattr(load(tmp_path, text), name)
        try:
            compile_model(candidate)
        except ModelError:
            continue
        found[description] = review(base(), candidate()).weakenings
    assert len(found) >= count
    accepted = [description for description, changes in found.items() if all(change.is_step for change in changes)]
    assert accepted == [description for description in found if description in NO_SLIPS]


@thin("crash-4")
@pytest.mark.parametrize("stride", [4, 1])
@pytest.mark.parametrize(
    ("source", "bug"),
    [(PRINTER, FORGETS), (PRINTER, REPRINTS), (PRINTER, ANSWERS_ONCE), (CACHE, DROPS_WRITES)],
    ids=["crash", "comparison", "stall", "history"],
)
def test_the_gate_is_never_green_with_the_bug_back(quorate, source, bug, stride):
    save_and_fix(quorate, source, bug)
    statuses = {}
    for description, text in list(list_pull_requests(edited(source, *bug)))[::stride]:
        Path("model.py").write_text(text)
        statuses[description] = quorate(*GATE, "--only-kept").exit_code
    assert statuses
    assert {description: status for description, status in statuses.items() if status != 1} == {}
    Path("model.py").write_text(f"# Another layout\n{ast.unparse(ast.parse(source))}")
    assert quorate(*GATE, "--only-kept").exit_code == 0
