"""The import rules of ARCHITECTURE.md. Deferred and type-only imports count."""

import ast
import re
from functools import cache
from pathlib import Path

import networkx
import pytest

ROOT = Path(__file__).parent.parent

LAYERS = [
    ["models/language", "asyncio_node"],
    ["checker/semantics", "invariants", "checker/runtime"],
    ["models", "traces", "checker/ir", "checker/nodes"],
    ["checker/parameters", "checker/plots"],
    ["logs", "checker/frontend", "checker/core"],
    ["checker/codegen", "checker/reduction", "checker/loading", "checker/definitions"],
    ["checker/engines"],
    ["checker/inference", "checker/strategies", "checker/reporting"],
    ["checker/pipeline"],
    ["checker/workflows"],
    ["checker/cli", "testing"],
]
LAYER = {package: number for number, packages in enumerate(LAYERS) for package in packages}
FACADES = {"checker/__init__.py": "checker/workflows", "checker/__main__.py": "checker/cli"}

INTERFACES, DIALECT, BASE = "codegen/interfaces", "codegen/dialect", "engines/native/base"
PARTS = {
    DIALECT: [],
    "codegen/layout": [],
    INTERFACES: [DIALECT],
    "codegen/lower": [INTERFACES, DIALECT, "codegen/layout"],
    BASE: ["codegen"],
    "engines/native/packed": [BASE, INTERFACES, DIALECT],
    "engines/native/interned": [BASE, INTERFACES, DIALECT, "codegen/tiering", "engines/native/packed"],
    "engines/native/walks": [BASE, INTERFACES, DIALECT],
    "engines/native/views": [BASE, "codegen", "engines/native/walks"],
    "engines/native/tables": [BASE, "codegen"],
    "engines/native/cycles": [BASE, "codegen"],
    "engines/native/recovery": [BASE, "codegen"],
    "engines/native": ["codegen"],
    "engines/distributed": [BASE, "codegen"],
    "engines/reference": [],
    "engines/symbolic": [],
    "engines/external": [],
    "inference": ["engines/symbolic"],
}
"""The permitted imports of each folder from the code generator and the engines."""


def package_of(file):
    return FACADES.get(file) or max((package for package in LAYER if file.startswith(f"{package}/")), key=len)


@cache
def resolve(path):
    return next((file for file in (path.with_suffix(".py"), path / "__init__.py") if file.is_file()), None)


def parse_imports(file):
    """Return the statements `from ... import` of a file. It visits no expression, since none can hold one."""
    found, pending = [], [ast.parse(file.read_bytes())]
    while pending:
        node = pending.pop()
        if isinstance(node, ast.ImportFrom):
            found.append(node)
        for field in ("body", "orelse", "finalbody", "handlers", "cases"):
            pending += getattr(node, field, ())
    return found


@pytest.fixture(scope="module")
def imports():
    graph = networkx.DiGraph(absolute=[])
    for top in sorted({package.partition("/")[0] for package in LAYER}):
        for file in (ROOT / top).rglob("*.py"):
            for node in parse_imports(file):
                if isinstance(node, ast.ImportFrom) and node.level:
                    base = file.parents[node.level - 1].joinpath(*(node.module or "").split("."))
                    for target in {resolve(base / alias.name) or resolve(base) for alias in node.names} - {file}:
                        graph.add_edge(file.relative_to(ROOT).as_posix(), target.relative_to(ROOT).as_posix())
                elif isinstance(node, ast.ImportFrom) and node.module.startswith("quorate"):
                    graph.graph["absolute"].append(file)
    return graph


def test_imports_point_to_lower_layers(imports):
    crossing = [(a, b) for a, b in imports.edges if package_of(a) != package_of(b)]
    assert crossing
    assert [(a, b) for a, b in crossing if LAYER[package_of(a)] <= LAYER[package_of(b)]] == []


def test_the_asyncio_adapter_stands_alone(imports):
    edges = [(a, b) for a, b in imports.edges if "asyncio_node" in (package_of(a), package_of(b))]
    assert edges
    assert [(a, b) for a, b in edges if package_of(a) != package_of(b)] == []


def test_no_files_form_a_cycle(imports):
    assert [files for files in networkx.strongly_connected_components(imports) if len(files) > 1] == []


@pytest.mark.parametrize("package", ["checker/codegen", "checker/engines"])
def test_the_back_end_does_not_import_the_front_end(package, imports):
    assert [a for a, b in imports.edges if (package_of(a), package_of(b)) == (package, "checker/frontend")] == []


def test_only_loading_and_log_readers_import_bundled_protocols(imports):
    assert {package_of(a) for a, b in imports.edges if package_of(b) == "models"} == {
        "models",
        "checker/loading",
        "logs",
    }


@pytest.mark.parametrize("part", PARTS)
def test_parts_of_the_back_end_are_independent(part, imports):
    used = {b for a, b in imports.edges if a.startswith(f"checker/{part}/")}
    allowed = tuple(f"checker/{name}" for name in (part, *PARTS[part]))
    assert used
    assert [b for b in used if b.startswith(("checker/codegen", "checker/engines")) and not b.startswith(allowed)] == []


def test_every_search_has_a_rule_and_its_own_kernels_and_tests():
    folders = {file.parent for file in (ROOT / "checker/engines/native").glob("*/__init__.py")}
    assert {f"engines/native/{folder.name}" for folder in folders} <= {*PARTS}
    for folder in folders:
        assert resolve(folder / "kernels")
        assert any((ROOT / "tests/native" / folder.name).glob("test_*.py"))


def test_the_package_imports_itself_relatively(imports):
    # under a second name, a module would be loaded twice when the tree is run from another folder
    assert imports.graph["absolute"] == []


def test_tests_share_code_only_through_helper_modules():
    """A test file that another imports cannot change its models without breaking that one. Use `tests/support`."""
    imported = []
    for file in (ROOT / "tests").rglob("*.py"):
        for dots, module, names in re.findall(r"^ *from (\.+)([\w.]*) import (.*)", file.read_text(), re.MULTILINE):
            is_foreign_conftest = module.endswith("conftest") and (dots, module) != (".", "conftest")
            if is_foreign_conftest or re.search(r"\btest_", f"{module} {names}"):
                imported.append((file.name, module))
    assert imported == []
