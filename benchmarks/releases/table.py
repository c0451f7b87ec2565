"""Decide what the newer build has lost, and render that as Markdown."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import Enum

from ..bounds import Row
from .measure import is_expected
from .models import Kind, Model

SLOWER = 2
"""The ratio of CPU times from which a bug is listed. Wall time would depend on the load."""


class Regression(Enum):
    """A way in which the newer build is worse, and the heading of its list."""

    LOST = "Bugs that only the older build reports"
    SLOWER = "Bugs that take at least twice as long"
    REJECTED = "Correct models that no longer pass"
    WARNED = "Correct models with a new warning, which fails a strict check"


def find_regression(row: Row) -> Regression | None:
    """Return how the newer build is worse on a model, if it is."""
    older, newer = row["older"], row["newer"]
    if newer is None:
        return None
    is_right = is_expected(row["kind"], newer["verdict"])
    if row["kind"] == Kind.CORRECT:
        if not is_right:
            return Regression.REJECTED
        return Regression.WARNED if _list_own_warnings(newer, older) else None
    if not is_right:
        return Regression.LOST
    if newer["cpu"] >= SLOWER * older["cpu"]:
        return Regression.SLOWER
    return None


def _list_own_warnings(result: Row, other: Row) -> list[str]:
    return sorted(set(result["warnings"]) - set(other["warnings"]))


def _has_lost_warning(row: Row) -> bool:
    if row["kind"] != Kind.CORRECT or row["newer"] is None or row["newer"]["verdict"] != "holds":
        return False
    return bool(_list_own_warnings(row["older"], row["newer"]))


def markdown(rows: Sequence[Row], models: Sequence[Model]) -> str:
    """Render the counts, the regressions and the models that could not be compared."""
    lines = ["| kind | models | run | compared | worse |", "|---|--:|--:|--:|--:|"]
    for kind in Kind:
        own = [row for row in rows if row["kind"] == kind]
        total = sum(model.kind is kind for model in models)
        compared = sum(row["newer"] is not None for row in own)
        worse = sum(find_regression(row) is not None for row in own)
        lines.append(f"| {kind} | {total} | {len(own)} | {compared} | {worse} |")
    for regression in Regression:
        lines += _section(regression.value, [row for row in rows if find_regression(row) is regression])
    lines += _section("Correct models without an earlier warning", [row for row in rows if _has_lost_warning(row)])
    lines += _section("Not compared, for the result of the older build", [row for row in rows if _is_gap(row)])
    return "\n".join(lines) + "\n"


def _is_gap(row: Row) -> bool:
    if row["older"] is None or row["newer"] is not None:
        return False
    is_harmless = row["kind"] == Kind.EDIT and row["older"]["verdict"] == "holds"
    return not is_harmless


def _section(heading: str, rows: Sequence[Row]) -> Iterator[str]:
    yield ""
    yield f"{heading}: {len(rows)}"
    if rows:
        yield ""
    for row in rows:
        yield f"- `{row['name']}`: `quorate check {' '.join(row['arguments'])}`"
        if "edit" in row:
            yield f"  - edit: {row['edit']}"
        for build, other in ("older", "newer"), ("newer", "older"):
            result = row[build]
            if result is None:
                continue
            if result["verdict"] == "stopped":  # the CPU time of killed workers is not counted
                yield f"  - {build}: {result['line']}"
            else:
                yield f"  - {build}, after {result['cpu']} CPU s: {result['line']}"
            if row[other] is not None and (own := _list_own_warnings(result, row[other])):
                yield f"  - only the {build} warns of {', '.join(own)}"
