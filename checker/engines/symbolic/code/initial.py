"""Assignments to the fields of processes by `@initial` methods.

A frame merges only the fields of its own step at the end of a branch. These assignments therefore carry their path
condition: `node.term = 1` becomes `node.term = 1 if path else node.term`.
"""

from __future__ import annotations

from typing import Any

import z3

from .....models.language import Ref
from ..formulas import groups
from ..formulas import values as v
from ..formulas.algebra import choose
from ..formulas.logic import Formula, all_of, conj, same_term
from ..formulas.renaming import with_term_for
from ..formulas.values import Value
from .frame import SymbolicFrame, unsupported_error


def assign_to_process(f: SymbolicFrame, process: v.SymProcess, name: str, value: Value) -> None:
    """Assign a field of each process that `process` may be."""
    if not isinstance(process.ref, v.Cases):
        _assign_in_group(f, process, name, value)
        return
    _require_no_loop(f)
    for ref, guard in process.ref.of.items():
        fields = process.state.processes[ref]
        fields[name] = choose(conj(*f.path, guard), value, fields[name])


def _assign_in_group(f: SymbolicFrame, process: v.SymProcess, name: str, value: Value) -> None:
    """Assign a field of one process of a cluster of any size or, in a loop over that cluster, of each."""
    state, cluster, path = process.state, groups.cluster_of(process), all_of(f.path)
    # A symmetric loop has no iteration that reads what another has written, so they can all happen at once.
    is_each = len(f.variables) == 1 and f.variables[0].eq(process.ref) and cluster not in f.context.program.asymmetric
    if not is_each:
        _require_no_loop(f)

    def updated(identity: z3.ExprRef, old: Value) -> Value:
        if is_each:
            is_assigned: Formula = with_term_for(path, process.ref, identity)
            return choose(is_assigned, with_term_for(value, process.ref, identity), old)
        return choose(conj(path, same_term(identity, process.ref)), value, old)

    before: groups.GroupFields = state.groups[cluster]

    def make(field: str, identity: z3.ExprRef) -> Value:
        old = before.read(field, identity)
        return updated(identity, old) if field == name else old

    first: Ref[Any] = Ref(cluster, 0)
    assert isinstance(state.groups, dict)
    state.groups[cluster] = after = groups.GroupFields(make)
    state.processes[first].update(groups.actor_fields(f.context, first, after))


def _require_no_loop(f: SymbolicFrame) -> None:
    if f.variables:
        raise unsupported_error(
            None,
            "cannot unroll a loop over an unbounded collection",
            because="in a loop over a cluster of any size, each iteration may only assign fields of its own process",
            instead="compute the value with a comprehension, or keep the bound",
        )
