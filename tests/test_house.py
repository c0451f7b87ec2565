"""Who may import whom, file by file: the floors of the house, with no way up."""

import ast
from pathlib import Path

import pytest

from .conftest import NOBODY

ROOT = Path(__file__).parent.parent

MAY_IMPORT: dict[str, set[str]] = {
    "models/language": set(),
    "checker/ir": {"models/language", "models/semantics"},
    "models/semantics": {"models/language"},
    "invariants": {"models/language"},
    "models": {"models/language", "invariants"},
    "models/classic": {"models/language", "invariants"},
    "models/mutants": {"models/language", "invariants", "models"},
    "traces": {"models/language", "models/semantics"},
    "logs": {"models/language", "models/semantics", "traces"},
    "logs/etcd": {"logs", "logs/etcd_messages", "models", "models/language"},
    "logs/etcd_messages": {"logs", "models", "models/language"},
    "checker/frontend": {"models/language", "models/semantics", "checker/ir"},
    "checker/search": {"models/language", "models/semantics", "traces"},
    "checker/reduction": {"models/language", "models/semantics", "traces", "checker/ir", "checker/search"},
    "checker/reference": {"models/language", "models/semantics", "traces", "checker/search"},
    "checker/native/dialect": {"models/language"},
    "checker/native/contract": {"models/semantics", "checker/native/dialect"},
    "checker/native/layout": {"models/language", "models/semantics", "checker/ir"},
    "checker/native/lower": {
        "models/language",
        "models/semantics",
        "checker/ir",
        "checker/search",
        "checker/native/contract",
        "checker/native/dialect",
        "checker/native/layout",
    },
    "checker/native/engine": {
        "models/language",
        "models/semantics",
        "checker/search",
        "checker/native/contract",
        "checker/native/dialect",
    },
    "checker/native/shards": {
        "models/language",
        "models/semantics",
        "checker/search",
        "checker/native/contract",
        "checker/native/engine",
        "checker/native/layout",
    },
    "checker/cluster": {
        "models/language",
        "checker/search",
        "checker/native/contract",
        "checker/native/dialect",
        "checker/native/engine",
        "checker/native/shards",
    },
    "checker/native": {
        "models/language",
        "models/semantics",
        "checker/ir",
        "checker/search",
        "checker/native/contract",
        "checker/native/dialect",
        "checker/native/engine",
        "checker/native/layout",
        "checker/native/lower",
    },
    "checker/symbolic": {
        "models/language",
        "models/semantics",
        "traces",
        "checker/ir",
        "checker/search",
    },
    "checker": {
        "checker/cluster",
        "checker/native/shards",
        "checker/ir",
        "checker/reduction",
        "checker/native",
        "checker/native/engine",
        "models/language",
        "models/semantics",
        "traces",
        "checker/frontend",
        "checker/reference",
        "checker/search",
        "checker/symbolic",
    },
    "checker/bounds": {
        "checker/cluster",
        "models/language",
        "models/semantics",
        "traces",
        "checker",
        "checker/frontend",
        "checker/ir",
        "checker/native/engine",
        "checker/reference",
        "checker/search",
    },
    "checker/reports": {"models/language", "models/semantics", "traces", "checker/search"},
    "checker/__init__": {"checker", "checker/bounds", "checker/search", "checker/symbolic"},
    "checker/loading": {
        "models/language",
        "models/semantics",
        "models",
        "models/classic",
        "models/mutants",
        "traces",
        "checker/bounds",
        "checker/frontend",
        "checker/search",
    },
    "checker/project": {
        "models/language",
        "models/semantics",
        "traces",
        "checker",
        "checker/bounds",
        "checker/loading",
        "checker/native/engine",
        "checker/reports",
        "checker/search",
    },
    "checker/compare": {
        "models/language",
        "models/semantics",
        "traces",
        "checker",
        "checker/frontend",
        "checker/loading",
        "checker/search",
    },
    "checker/cost": {
        "models/language",
        "models/semantics",
        "traces",
        "checker/frontend",
        "checker/ir",
        "checker/search",
    },
    "checker/explorer": {
        "models/language",
        "models/semantics",
        "traces",
        "checker/bounds",
        "checker/frontend",
        "checker/ir",
        "checker/loading",
        "checker/search",
    },
    "checker/cli": {
        "logs",
        "models/language",
        "models/semantics",
        "traces",
        "checker",
        "checker/bounds",
        "checker/compare",
        "checker/cost",
        "checker/explorer",
        "checker/frontend",
        "checker/ir",
        "checker/loading",
        "checker/native/layout",
        "checker/project",
        "checker/reports",
        "checker/search",
        "checker/symbolic",
    },
    "checker/__main__": {"checker/cli"},
    "testing": {
        "models/language",
        "models/semantics",
        "traces",
        "checker",
        "checker/cli",
        "checker/loading",
        "checker/project",
        "checker/reports",
    },
}
ROOMS = sorted(MAY_IMPORT, key=len, reverse=True)


def room_of(path: Path) -> str:
    folder = path.relative_to(ROOT).with_suffix("").as_posix()
    return next(room for room in ROOMS if folder == room or folder.startswith(room + "/"))


def imported(file: Path) -> set[str]:
    """The rooms that a file's relative imports lead to."""
    rooms = set()
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.ImportFrom) and node.level:
            base = file.parents[node.level - 1]
            target = base.joinpath(*(node.module or "").split("."))
            inside = [target / alias.name for alias in node.names]
            rooms |= {room_of(t) if t.is_dir() or t.with_suffix(".py").is_file() else room_of(target) for t in inside}
    return rooms


FILES = [
    f
    for top in ("models", "invariants", "checker", "logs", "traces", "testing")
    for f in sorted((ROOT / top).rglob("*.py"))
]


@pytest.mark.parametrize("file", FILES, ids=lambda f: f.relative_to(ROOT).as_posix())
def test_a_file_imports_only_what_its_room_may(file: Path) -> None:
    room = room_of(file)
    assert imported(file) <= MAY_IMPORT[room] | {room}


def test_the_library_names_itself_by_relative_imports() -> None:
    # two ways to name a module would be two modules when the tree is run from elsewhere
    absolute = [
        f
        for f in FILES
        for node in ast.walk(ast.parse(f.read_text()))
        if isinstance(node, ast.ImportFrom) and not node.level and (node.module or "").startswith("quorate")
    ]
    assert absolute == []


def test_whoever_represents_a_test_in_the_quick_run_is_one_of_its_parameters(request: pytest.FixtureRequest) -> None:
    assert request.config.stash[NOBODY] == set()
