"""Check that ghost state does not influence the behaviour of steps."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ....models.language import MessageSet, ModelError
from ....models.language.fields import StorageClass
from ... import ir
from ...ir.callgraph import direct_callees, reachable_functions
from .. import build
from ..errors import make_error
from .effects import find_effects

Ghosts = frozenset[tuple[type, str]]
"""Ghost fields as (class, name) pairs, since two classes may use the same name."""


def check_ghosts(program: ir.Program) -> Iterator[ModelError]:
    """Report reads of ghost state in steps, except in assertions and updates of ghost fields."""
    ghosts = _find_ghosts(program)
    # This part of the history method of `ClientHistory` also runs in `@initial`, and writes only ghost fields.
    recorders = [name for name in program.functions if name.endswith("._record_preloads")]
    recording = {function.name for function in reachable_functions(program, *recorders)}
    for function in reachable_functions(program, *program.steps):
        if function.name in recording:
            continue
        for read in ir.walk(*function.body):
            if isinstance(read, ir.IsDown | ir.IsFaulty):
                code = "fault-in-step" if isinstance(read, ir.IsDown) else "faulty-in-step"
                yield make_error(code, read.place, function=function.name.rpartition(".")[2])
        for node in _NonGhostSlice(program, ir.owner_classes(function.owner), ghosts).visible(function.body):
            yield from _check_read(program, function, node, ghosts)


def _find_ghosts(program: ir.Program) -> Ghosts:
    ghosts: set[tuple[type, str]] = {(program.cls, f.name) for f in program.shared if f.keeping is StorageClass.GHOST}
    for process in program.processes:
        (cls,) = process.type.classes
        ghosts |= {(cls, f.name) for f in process.fields if f.keeping is StorageClass.GHOST}
    return frozenset(ghosts)


def _check_read(program: ir.Program, function: ir.Function, node: ir.Node, ghosts: Ghosts) -> Iterator[ModelError]:
    title = function.name.rpartition(".")[2]
    if isinstance(node, ir.ReadField) and any((cls, node.name) in ghosts for cls in ir.owner_classes(node.owner.type)):
        yield make_error("ghost-in-guard", node.place, function=title, name=node.name)
    if isinstance(node, ir.Sent) and not isinstance(program.network, MessageSet):
        yield make_error("ghost-in-guard", node.place, function=title, name="sent(...)")
    if isinstance(node, ir.UnderWay):
        yield make_error("network-in-guard", node.place, function=title)


@dataclass(frozen=True)
class _NonGhostSlice:
    """The program slice of a method of `owners` without ghost updates and assertions."""

    program: ir.Program
    owners: tuple[type, ...]
    ghosts: Ghosts

    def visible(self, body: Sequence[ir.Stmt]) -> Iterator[ir.Node]:
        """Yield the nodes that can influence non-ghost state."""
        for stmt in body:
            match stmt:
                case _ if self._is_hidden(stmt):
                    pass
                case ir.Assign(targets=targets, values=values):
                    for target, value in zip(targets, values, strict=True):
                        if not self._is_ghost(target) or self._has_effects(value):
                            yield from ir.walk(target, value)
                case ir.If(test=test, then=then, other=other):
                    yield from ir.walk(test)
                    yield from self.visible((*then, *other))
                case ir.For(iterable=iterable, body=inner):
                    yield from ir.walk(iterable)
                    yield from self.visible(inner)
                case _:
                    yield from ir.walk(stmt)

    def _is_hidden(self, stmt: ir.Stmt) -> bool:
        return self._is_for_ghosts(stmt) and not self._has_effects(stmt)

    def _is_for_ghosts(self, stmt: ir.Stmt) -> bool:
        match stmt:
            case _ if isinstance(stmt, ir.Assert) or build.is_check(stmt):
                return True
            case ir.Assign(targets=targets):
                return all(map(self._is_ghost, targets))
            case ir.If(then=then, other=other):
                return all(map(self._is_for_ghosts, (*then, *other)))
            case ir.For(body=body):
                return all(map(self._is_for_ghosts, body))
        return False

    def _is_ghost(self, target: ir.Target) -> bool:
        if not isinstance(target, ir.ToField):
            return False
        owners = self.owners if target.process is None else ir.owner_classes(target.process.type)
        return all((cls, target.name) in self.ghosts for cls in owners)

    def _has_effects(self, node: ir.Node) -> bool:
        """Return whether a node calls a helper with side effects, which makes the call's condition observable."""
        return any(True for _ in find_effects(self.program, *direct_callees(node)))
