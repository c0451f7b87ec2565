"""The limits of lemma inference, for the report of a failed proof."""

from __future__ import annotations

from collections.abc import Iterator

from ...models.language.fields import StorageClass
from .. import ir
from ..ir.callgraph import fields_read, walk_reachable
from ..ir.timers import declared
from .grammar import is_comparable, types_in

_COLLECTIONS = (ir.SeqT, ir.SetT, ir.MapT)


def describe_limits(program: ir.Program, invariant: str, step: str) -> list[str]:
    """Describe the features of an invariant and a step that inferred lemmas cannot express."""
    claims = [program.functions[claim.function] for claim in program.properties if claim.name == invariant]
    methods = [program.functions[name] for name in program.steps if name.rpartition(".")[2] == step]
    fields = declared((*program.shared, *(field for process in program.processes for field in process.fields)))
    read, claimed = fields_read(program, *claims, *methods), fields_read(program, *claims)
    limits = list(_about_lists([claimed_field for claimed_field in fields if claimed_field.name in claimed], program))
    if any(map(_is_arithmetic, walk_reachable(program, *claims, *methods))):
        limits.append("arithmetic")
    for field in fields:
        if field.name in read and sum(isinstance(part, _COLLECTIONS) for part in types_in(field.type)) > 1:
            limits.append(f"the inner collections of {field.name}")
    return list(dict.fromkeys(limits))


def _about_lists(fields: list[ir.Field], program: ir.Program) -> Iterator[str]:
    has_quorums = any(isinstance(node, ir.Majority) for node in ir.walk(*program.functions.values()))
    for log in fields:
        if not isinstance(log.type, ir.SeqT):
            continue
        # A property of commits reads a commit index, or a ghost field that records them.
        has_index = any(is_comparable(field.type, ir.Int(0, log.type.most)) for field in fields)
        if has_quorums and (has_index or any(field.keeping is StorageClass.GHOST for field in fields)):
            yield "that a quorum of logs has an entry, as commit safety and leader completeness need"
        else:
            yield f"the items of {log.name}, apart from copies and log matching"


def _is_arithmetic(node: ir.Node) -> bool:
    """Return whether a node computes more than the next or the previous number."""
    if not isinstance(node, ir.Arithmetic):
        return isinstance(node, ir.Sum)
    is_step = any(isinstance(operand, ir.Literal) and operand.value == 1 for operand in (node.left, node.right))
    return not (is_step and node.op in (ir.ArithmeticOp.ADD, ir.ArithmeticOp.SUBTRACT))
