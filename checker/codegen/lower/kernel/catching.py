"""Turn the early returns of generated code into exits from one loop."""

from __future__ import annotations

from collections.abc import Collection

from .cells import Cell, logical_not
from .writer import AssignStmt, CodeBlock, CompoundStmt, ExitStmt, RawStmt, Statement


def catch_exits(body: CodeBlock, statuses: Collection[int], flag: str) -> bool:
    """Make a loop's body set a flag and leave the loop where it would return a status. Return whether it ever would."""
    items: list[Statement] = []
    has_exit = False
    for item in body.items:
        if isinstance(item, ExitStmt) and item.status in statuses:
            items.append(_break_if(logical_not(item.test), AssignStmt(flag, 1)))
            has_exit = True
            continue
        items.append(item)
        if isinstance(item, CompoundStmt) and catch_exits(item.body, statuses, flag):
            has_exit = True
            if item.header.startswith(("for ", "while ")):  # a `break` has left only that inner loop
                items.append(_break_if(flag))
    body.items = items
    return has_exit


def _break_if(test: Cell, *first: Statement) -> CompoundStmt:
    block = CodeBlock()
    block.items = [*first, RawStmt("break")]
    return CompoundStmt(f"if {test}:", block, is_else=False)
