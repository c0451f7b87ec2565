"""Warn about a refinement mapping that hides a part of the protocol, and so passes whatever that part does.

If it gives a field a constant, no step matches the actions that change that field. If it takes a field from a ghost, it
checks the ghost, and not the state that the protocol acts on.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import cycle, islice, pairwise
from random import Random
from types import FunctionType
from typing import TYPE_CHECKING, Any

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Diagnostic
from ....models.language.errors import JOINER
from ....models.language.fields import StorageClass
from ....models.language.never import NeverInvariant
from ....models.language.refinement import refinements_of
from ....traces.explanation.abstract_steps import AbstractView
from ... import ir
from ...core import Doubt, SearchResult
from ...core.results.vacuity import describe_vacuous
from ...ir.callgraph import walk_reachable
from ...semantics import Outcome, PropertyFailed, State, System
from ...semantics.walks import advance, list_steps
from .search import FIRST_WALKS, MORE_WALKS, Seek, is_decisive, seek_witness
from .walks import list_initial_moments, take_walk, widen

if TYPE_CHECKING:
    from ....models.language.specifications.mapping import Refinement


class MappingSearch:
    """The refinements among the named properties. `is_raised` says that the check has also tried higher bounds."""

    def __init__(self, program: ir.Program, system: System, names: Collection[str], *, is_raised: bool) -> None:
        self._program = program
        self._system = system
        self._is_raised = is_raised
        self._refinements = [own for name, own in refinements_of(program.cls).items() if name in names]
        self.doubts: list[Doubt] = []

    def warnings(self, seek: Seek, result: SearchResult) -> list[Diagnostic]:
        """Return the warnings, and add to `doubts` if a mapping never changes. Raises: as `seek_witness`."""
        warnings: list[Diagnostic] = []
        for refinement in self._refinements:
            unseen = _Unseen(refinement, self._system)
            self._observe(unseen, result)
            is_decided = unseen.search(seek)
            if is_decided and not unseen.has_moved:
                reason = f"no step changes the state of {refinement.spec.cls.__name__}, so {refinement.name} is vacuous"
                self.doubts.append(Doubt(reason, lacks_progress=True))
            warnings += unseen.describe("any run" if is_decided else "the runs that were tried")
            warnings += _warn_about_ghosts(self._program, refinement)
        return warnings

    def _observe(self, unseen: _Unseen, result: SearchResult) -> None:
        """Look at a few walks, at the steps with which the searches first took each branch, and at more walks."""
        wider = widen(self._program, self._system) if self._is_raised else None
        systems = cycle([self._system, wider or self._system])
        random = Random(0)
        sampled = result.samples if result.coverage is None else result.coverage.samples
        with suppress(ModelError, PropertyFailed):  # what stays unseen is then searched for, and warned of
            for system in islice(systems, FIRST_WALKS):
                unseen.walk(system, random)
            for samples in sampled:
                unseen.retake(System(samples.protocol, self._system.without), samples.steps)
            for system in islice(systems, MORE_WALKS):
                unseen.walk(system, random)


def list_unmatched_actions(protocol: Protocol, name: str, actions: Collection[str], seek: Seek) -> list[str]:
    """Return those actions of a refinement's specification that a finished search lacks. Raises: as `seek_witness`."""
    system = System(protocol)
    random = Random(0)
    unseen = _Unseen(refinements_of(type(protocol))[name], system, actions)
    with suppress(PropertyFailed):  # the search below reports it
        for _ in range(MORE_WALKS):
            unseen.walk(system, random)
    return unseen.actions if unseen.search(seek) else []


@dataclass(frozen=True)
class NeverTaken(NeverInvariant):
    """The step invariant that no step of a refinement matches one of some actions, or changes one of some fields."""

    name: str = ""
    actions: tuple[str, ...] = ()
    fields: tuple[str, ...] = ()
    model: Any = None

    def invariant(self, names: Mapping[str, Any]) -> FunctionType:
        """Compile the method."""
        return refinements_of(self.model)[self.name].define_avoids(self.actions, self.fields)


class _Unseen:
    """The actions of a specification that no step has matched so far, and the fields that none has changed.

    With `only`, it follows just those actions, whether or not the refinement declares them as unused.
    """

    def __init__(self, refinement: Refinement, system: System, only: Collection[str] | None = None) -> None:
        self._refinement = refinement
        self._model = type(system.protocol)
        self._view = AbstractView(system, refinement)
        steps = refinement.links.steps
        actions = [name for name in refinement.links.actions if steps[name].effects.written]
        self.actions = [name for name in actions if name not in refinement.unused]
        written = {field for name in self.actions for field in steps[name].effects.written}
        self._fields = [name for name in refinement.spec.fields if name in written and name not in refinement.unused]
        if only is not None:
            self.actions = [name for name in actions if name in only]
            self._fields = []
        self._links = {name: refinement.links.define_link(name) for name in self.actions}
        self.has_moved = not self.actions

    @property
    def _is_any_left(self) -> bool:
        return bool(self.actions or self._fields)

    def walk(self, system: System, random: Random) -> None:
        """Observe a random walk."""
        if self._is_any_left and (initial := list_initial_moments(system)):
            states = [moment.state for moment in take_walk(system, random.choice(initial), random) if moment.state]
            self._observe(system, states)

    def retake(self, system: System, steps: Sequence[tuple[State, str]]) -> None:
        """Observe the steps with some titles from some states."""
        for state, title in reversed(steps):  # the deepest first
            if not self._is_any_left:
                return
            for step in list_steps(system, state):
                if step.title == title and isinstance(outcome := advance(system, state, step), Outcome):
                    self._observe(system, [state, outcome.state])

    def _observe(self, system: System, states: Sequence[State]) -> None:
        for (before, old), (after, new) in pairwise(self._view.load(state, system) for state in states):
            if old == new:
                continue
            self.has_moved = True
            if self._refinement.named_steps:
                matched = [call.action for call in self._view.attempts.list_named(before, after, old)[0]]
            else:
                matched = [name for name in self.actions if self._links[name](before, old, new)]
            position = self._refinement.spec.position
            self.actions = [name for name in self.actions if name not in matched]
            self._fields = [name for name in self._fields if old[position(name)] == new[position(name)]]

    def search(self, seek: Seek) -> bool:
        """Repeat the searches of the check until they find nothing new. Return whether the last of them finished."""
        while self._is_any_left:
            sought = tuple(self.actions), tuple(self._fields)
            name = self._refinement.name
            result = seek_witness(seek, NeverTaken(f"{name} is exercised", name, *sought, self._model))
            if result is None or not result.violations:
                return result is not None and is_decisive(result)
            if trace := result.violations[0].found:
                self._observe(trace.system, [moment.state for moment in trace.moments if moment.state])
            if sought == (tuple(self.actions), tuple(self._fields)):  # a limit ended the search before the trace
                return False
        return True

    def describe(self, runs: str) -> Iterator[Diagnostic]:
        """Yield the warnings."""
        refinement = self._refinement
        spec = self._view.name
        covered = {field for name in self.actions for field in refinement.links.steps[name].effects.written}
        findings = [(name, f"no step matches {spec}.{name}") for name in self.actions]
        findings += [(name, f"{spec}.{name} never changes") for name in self._fields if name not in covered]
        for name, finding in findings:
            advice = f'check the mapping, or add unused=["{name}"] to @refines if that is intended'
            yield describe_vacuous(refinement.name, f"may be vacuous: {finding} in {runs}; {advice}").with_detail(name)


def _warn_about_ghosts(program: ir.Program, refinement: Refinement) -> Iterator[Diagnostic]:
    name = refinement.abstract_state.__name__
    mapping = next(function for function in program.functions.values() if function.name.endswith(name))
    receiver = refinement.mapping.__code__.co_varnames[1]
    spec = refinement.spec.cls.__name__
    for field in refinement.spec.fields:
        sources = _list_sources(program, mapping, f"{receiver}{JOINER}{field}")
        ghosts = sorted({node.name for node in sources if isinstance(node, ir.ReadField) and _is_ghost(program, node)})
        is_real = any(_is_real(program, node) for node in sources)
        if ghosts and not is_real and field not in refinement.from_ghosts:
            yield describe_vacuous(
                refinement.name,
                f"may be vacuous: it takes {spec}.{field} only from ghost state ({', '.join(ghosts)}), which can be "
                f'right while the protocol is wrong; map the real state, or add from_ghosts=["{field}"] to @refines',
            ).with_detail(f"ghost-{field}")


def _list_sources(program: ir.Program, function: ir.Function, variable: str) -> list[ir.Node]:
    """Return the code that computes the values of a variable, and the conditions and loops around that."""
    assignments = list(_list_assignments(function.body, ()))
    needed = [variable]
    sources = list[ir.Node]()
    for name in needed:  # grows while it is read
        for target, nodes in assignments:
            if target == name:
                sources += walk_reachable(program, *nodes)
                read = [node.name for node in ir.walk(*nodes) if isinstance(node, ir.Local)]
                needed += [other for other in dict.fromkeys(read) if other not in needed]
    return sources


def _list_assignments(
    block: Sequence[ir.Stmt], context: tuple[ir.Node, ...]
) -> Iterator[tuple[str, tuple[ir.Node, ...]]]:
    for statement in block:
        match statement:
            case ir.Assign(targets=targets, values=values):
                yield from ((target.name, (value, *context)) for target, value in zip(targets, values, strict=True))
            case ir.If(test=test, then=then, other=other):
                yield from _list_assignments((*then, *other), (*context, test))
            case ir.For(iterable=iterable, body=body):
                yield from _list_assignments(body, (*context, iterable))


def _is_ghost(program: ir.Program, read: ir.ReadField) -> bool:
    owners = ir.owner_classes(read.owner.type)
    fields = [field for process in program.processes if process.type.classes[0] in owners for field in process.fields]
    return all(field.keeping is StorageClass.GHOST for field in fields or program.shared if field.name == read.name)


def _is_real(program: ir.Program, node: ir.Node) -> bool:
    if isinstance(node, ir.ReadField):
        return not _is_ghost(program, node)
    return isinstance(node, ir.Sent | ir.UnderWay | ir.UnderWayAfter | ir.IsDown)
