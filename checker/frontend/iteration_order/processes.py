"""Tell whether the order of a loop matters if its body assigns fields of processes, as only `@initial` methods can.

    for node in self.nodes:
        node.primary = first                       # private: each iteration has a process of its own
        self.nodes[first].backups.add(node.id)     # fixed: judged like a field of `self`, by `accumulate`

Any other mix of reads and writes of one field is a conflict. A doubt is a conflict too, which turns symmetry off.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ... import ir
from ...ir.callgraph import reachable_functions
from .updates import shape

_PRIVATE = "private"
_SELF = "self$"


class _Access(NamedTuple):
    """A use of a field. `process` is `_PRIVATE`, the shape of an expression that stays the same, or None if unknown."""

    place: ir.Place
    process: object
    is_write: bool


class ProcessAccesses:
    """The uses of process fields in one loop. `unique` has the locals that differ in every iteration."""

    def __init__(self, program: ir.Program, function: ir.Function, loop: ir.For, unique: frozenset[str]) -> None:
        self._program = program
        self._accesses: dict[tuple[type, str], list[_Access]] = defaultdict(list)
        is_initial = any(reached.name == function.name for reached in reachable_functions(program, *program.initial))
        if is_initial and not isinstance(function.owner, ir.ProcessT):
            self._collect(loop.body, unique, _bound_names([loop]))
        elif is_initial and _names_process(loop.body):
            self._collect(loop.body, frozenset(), None)
            self._note_own_writes(function, loop.body, None)
        self._assigned = {field: uses for field, uses in self._accesses.items() if any(use.is_write for use in uses)}

    @property
    def are_assigned(self) -> bool:
        """Whether the loop assigns any field of a process from outside."""
        return bool(self._assigned)

    def is_private(self, target: ir.Target) -> bool:
        """Return whether no other iteration sees an assignment."""
        if not isinstance(target, ir.ToField) or target.process is None:
            return False
        (cls,) = ir.owner_classes(target.process.type)
        return all(use.process == _PRIVATE for use in self._accesses[cls, target.name])

    def conflicts(self) -> Iterator[ir.Place]:
        """Yield a place for each assigned field that is neither private nor always that of the same process."""
        for uses in self._assigned.values():
            for use in uses:
                if use.process is None or use.process != uses[0].process:
                    yield use.place
                    break

    def _collect(self, body: Sequence[ir.Stmt], unique: frozenset[str], varying: Mapping[str, int] | None) -> None:
        """Record the uses in the loop's body, which binds the `varying` locals, or in a helper if that is None."""
        unique = _with_copies(body, unique)
        for node in ir.walk(*body):
            if isinstance(node, ir.ReadField) and isinstance(node.owner.type, ir.ProcessT):
                access = _Access(node.place, _identify(node.owner, unique, varying), is_write=False)
                for cls in node.owner.type.classes:
                    self._accesses[cls, node.name].append(access)
            elif isinstance(node, ir.ToField) and node.process is not None:
                access = _Access(node.place, _identify(node.process, unique, varying), is_write=True)
                self._accesses[ir.owner_classes(node.process.type)[0], node.name].append(access)
            elif isinstance(node, ir.Call):
                self._collect_in_callees(node, unique)

    def _collect_in_callees(self, call: ir.Call, unique: frozenset[str]) -> None:
        for function in map(self._program.functions.__getitem__, call.functions):
            arguments = zip(function.parameters, call.arguments, strict=True)
            passed = {parameter.name for parameter, argument in arguments if _is_own(argument, unique)}
            passed -= _bound_names(function.body).keys()
            if isinstance(function.owner, ir.ProcessT) and call.owner is not None:
                process = _PRIVATE if _is_own(call.owner, unique) else None
                if process is not None:
                    passed.add(_SELF)
                self._note_own_writes(function, function.body, process)
            self._collect(function.body, frozenset(passed), None)

    def _note_own_writes(self, method: ir.Function, body: Sequence[ir.Stmt], process: object) -> None:
        for node in ir.walk(*body):
            if isinstance(node, ir.ToField) and node.process is None:
                access = _Access(node.place, process, is_write=True)
                self._accesses[ir.owner_classes(method.owner)[0], node.name].append(access)


def _identify(process: ir.Expr, unique: frozenset[str], varying: Mapping[str, int] | None) -> object:
    if _is_own(process, unique):
        return _PRIVATE
    if varying is None:
        return None
    for node in ir.walk(process):
        if isinstance(node, ir.ReadField | ir.Call) or (isinstance(node, ir.Local) and node.name in varying):
            return None
    return shape(process)


def _is_own(value: ir.Expr, unique: frozenset[str]) -> bool:
    """Return whether a value is the process of the current iteration, or its identity."""
    match value:
        case ir.Self(type=ir.ProcessT()):
            return _SELF in unique
        case ir.ProcessAt(ref=inner) | ir.Widen(value=inner) | ir.Identity(owner=inner):
            return _is_own(inner, unique)
    return isinstance(value, ir.Local) and value.name in unique


def _with_copies(body: Sequence[ir.Stmt], unique: frozenset[str]) -> frozenset[str]:
    """Add the variables whose only assignment is like `node = self.nodes[ref]`, and is not in a branch."""
    bindings, mentioned = _bound_names(body), set[str]()
    for statement in body:
        match statement:
            case ir.Assign(targets=[ir.ToLocal(name=name)], values=[value]):
                if bindings[name] == 1 and name not in mentioned and _is_own(value, unique):
                    unique |= {name}
        mentioned.update(node.name for node in ir.walk(statement) if isinstance(node, ir.Local))
    return unique


def _bound_names(body: Sequence[ir.Stmt]) -> Counter[str]:
    return Counter(node.name for node in ir.walk(*body) if isinstance(node, ir.ToLocal | ir.Pattern))


def _names_process(body: Sequence[ir.Stmt]) -> bool:
    """Return whether a method of a process uses another process, which `@initial` may have passed to it."""
    return any(isinstance(node, ir.Local) and isinstance(node.type, ir.ProcessT) for node in ir.walk(*body))
