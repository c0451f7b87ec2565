"""Pair the steps of two versions, and keep those whose code differs.

An action is matched by its name, and a handler by its class of message, which is what decides the handler that runs.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import Enum, auto
from typing import NamedTuple

from .....models.language.decorators import CostRole, has_cost_role
from ....definitions.compiled import owners_of, source_name
from ....definitions.declarations import list_choices
from ....definitions.interpreted import with_attributes
from ....definitions.parts import NO_RENAMES, Renames, Role, digest_of, make_name, rename
from ....ir.callgraph import fields_written
from ....semantics.timers.timing import HIDDEN, PREFIX
from ..digests import CodeDigests
from ..side import Side


class StepKind(Enum):
    """The role of a step's code."""

    ACTION = auto()
    HANDLER = auto()
    RESTART = auto()
    INITIAL = auto()
    HISTORY = auto()


class Aspect(Enum):
    """The part of a step that a question is about: where it runs, what it does there, or both and its monitors.

    `SYNC` asks whether it still has as many sync points where it does the same, and `PROTOCOL` whether it does the
    same apart from its assertions and ghosts. `MONITORS` asks whether those are the same wherever the rest is.
    """

    GUARD = auto()
    EFFECT = auto()
    ALL = auto()
    SYNC = auto()
    PROTOCOL = auto()
    MONITORS = auto()


class StepVersion(NamedTuple):
    """One version of a step.

    Attributes:
        name: That of its method in this version.
        functions: Those that it runs in turn. There are none if it has no compiled code.
        arguments: The candidate's names for the parameters that a search chooses.
    """

    name: str
    digest: str
    functions: tuple[str, ...] = ()
    arguments: tuple[str, ...] = ()
    keeps_message: bool = False
    is_fault: bool = False


ABSENT = StepVersion("", "")
"""The version of a restart, an `@initial` or a `@history` that a model does not have, and that does nothing."""


class _Key(NamedTuple):
    kind: StepKind
    cluster: str
    name: str = ""


class StepEdit(NamedTuple):
    """A step of the base whose code differs in the candidate, where it is None if it has been removed."""

    kind: StepKind
    cluster: str
    old: StepVersion
    new: StepVersion | None
    judged_ghosts: frozenset[str] = frozenset()
    """The ghosts whose writes in this step have been compared for each definition that depends on them."""
    reported_assertions: frozenset[str] = frozenset()
    """The methods whose assertions have an entry of their own."""

    @property
    def part_name(self) -> str:
        """The name by which the parts of a definition refer to the step."""
        if self.kind is StepKind.HISTORY or self.new is None:
            return "history" if self.new else ""
        if self.kind is StepKind.RESTART:
            return f"restart {make_name('parameter', self.cluster)}"
        return make_name("step", self.cluster, self.new.name)

    @property
    def title(self) -> str:
        """The step in the user's words."""
        if self.kind is StepKind.HISTORY:
            functions = (*self.old.functions, *(self.new.functions if self.new else ()))
            is_timing = any(source_name(name).startswith(PREFIX) for name in functions)
            return "the timers or what @history records" if is_timing else "what @history records"
        names = [version.name for version in (self.old, self.new) if version and version.name]
        if names[-1].startswith(HIDDEN):
            return f"the timers of {self.cluster}" if self.cluster else "the timers"
        title = "the step " + f"{self.cluster}.{names[0]}".removeprefix(".")
        return title if names[0] == names[-1] else f"{title} (taken as renamed to {names[-1]})"

    @property
    def is_compiled(self) -> bool:
        """Whether the solver can be asked about it."""
        return all(version is ABSENT or (version and version.functions) for version in (self.old, self.new))


class Steps:
    """The steps of both versions."""

    def __init__(self, base: Side, candidate: Side, renames: Renames) -> None:
        self._old, self._new = _Index(base, renames), _Index(candidate, NO_RENAMES)
        self._renames = renames

    def list_edits(self) -> Iterator[StepEdit]:
        """Yield the steps that may do something else."""
        old, new = self._old.steps, self._new.steps
        for key, before in old.items():
            now = new.get(key, ABSENT if key.kind is StepKind.RESTART else None)
            if key.kind is not StepKind.INITIAL and (
                now is None or now.digest != before.digest or before.is_fault > now.is_fault
            ):
                yield StepEdit(key.kind, key.cluster, before, now)
        for key, now in new.items():
            if key.kind is StepKind.RESTART and key not in old and key.cluster in self._old.clusters:
                yield StepEdit(key.kind, key.cluster, ABSENT, now)
        yield from self._list_initial_edits()
        yield from self._list_history_edits()

    def list_added(self) -> list[str]:
        """Return the names of the actions and handlers that only the candidate has."""
        names = []
        for key, now in self._new.steps.items():
            is_step = key.kind in (StepKind.ACTION, StepKind.HANDLER) and not now.name.startswith(HIDDEN)
            if is_step and key not in self._old.steps:
                names.append(f"{key.cluster}.{now.name}".removeprefix("."))
        return list(dict.fromkeys(names))

    def _list_initial_edits(self) -> Iterator[StepEdit]:
        """Yield each `@initial` of the base with its namesake, or else with any of the candidate."""
        old, new = self._old.initials or {"": ABSENT}, self._new.initials or {"": ABSENT}
        for name, before in old.items():
            if all(now.digest != before.digest for now in new.values()):
                yield StepEdit(StepKind.INITIAL, "", before, new.get(name) or next(iter(new.values())))

    def _list_history_edits(self) -> Iterator[StepEdit]:
        """Yield the histories. Those that only write new fields are asked about alone, which costs less."""
        old, new = self._old.program, self._new.program
        if old is None or new is None:
            return
        known = {rename(self._renames, "field", field.name) for field in old.shared}
        unchanged = {self._old.join([name]).digest for name in old.histories}
        added = []
        for name in new.histories:
            is_unchanged = self._new.join([name]).digest in unchanged
            if not is_unchanged and known.isdisjoint(fields_written(new, new.functions[name])):
                added.append(name)
        before, now = (
            self._old.join(old.histories),
            self._new.join([name for name in new.histories if name not in added]),
        )
        if before.digest != now.digest:
            yield StepEdit(StepKind.HISTORY, "", before, now)
        if added:
            yield StepEdit(StepKind.HISTORY, "", ABSENT, self._new.join(added))


class _Index:
    """The steps of one version, by the candidate's names."""

    def __init__(self, side: Side, renames: Renames) -> None:
        self._definitions, self._renames = side.definitions, renames
        self.program = side.definitions.program
        self.clusters = {rename(renames, "parameter", name) for name in side.definitions.shape.classes}
        self._digests = self.program and CodeDigests(self.program, side.version.protocol.parameters, renames)
        self._functions = dict(self._list_functions())
        with side.version.imported.activate():
            self.steps = dict(self._list_steps())
        self.initials = {key.name: step for key, step in self.steps.items() if key.kind is StepKind.INITIAL}

    def join(self, functions: Sequence[str]) -> StepVersion:
        """Return the step that consists of some `@history` methods."""
        if not (functions and self._digests):
            return ABSENT
        return StepVersion("", digest_of(list(map(self._digests.of, functions))), tuple(functions))

    def _list_functions(self) -> Iterator[tuple[tuple[str, object], str]]:
        """Yield the compiled functions, each with its cluster, and its method or its class of message."""
        if self.program is None:
            return
        for name in (*self.program.actions, *self.program.initial):
            yield ("", source_name(name)), name
        for process in self.program.processes:
            for cluster in owners_of(self.program, process.type):
                for name in filter(None, (*process.actions, process.restart)):
                    yield (cluster, source_name(name)), name
                for handler in process.handlers:
                    yield (cluster, handler.message.cls), handler.function

    def _list_steps(self) -> Iterator[tuple[_Key, StepVersion]]:
        shape = self._definitions.shape
        for cluster, method in list_choices(shape):
            own_cluster = rename(self._renames, "parameter", cluster)
            step = self._describe(cluster, method.name, method.name)
            names = [rename(self._renames, "argument", cluster, method.name, each.name) for each in method.parameters]
            types = [self._digests.of_types(name) for name in step.functions] if self._digests else []
            step = step._replace(digest=digest_of([step.digest, names, types]), arguments=tuple(names))
            if cluster and method.name == shape.shapes[cluster].restart:
                yield _Key(StepKind.RESTART, own_cluster), step
            else:
                kind = StepKind.INITIAL if method in shape.initials else StepKind.ACTION
                yield _Key(kind, own_cluster, rename(self._renames, "step", cluster, method.name)), step
        for cluster, process in shape.shapes.items():
            for message, handler in process.handlers.items():
                step = self._describe(cluster, handler.name, message)
                step = step._replace(digest=digest_of([step.digest, handler.keeps]), keeps_message=handler.keeps)
                name = self._renames.get(make_name("class", message.__name__), make_name("class", message.__name__))
                yield _Key(StepKind.HANDLER, rename(self._renames, "parameter", cluster), name), step

    def _describe(self, cluster: str, method: str, key: object) -> StepVersion:
        shape = self._definitions.shape
        owner = shape.classes.get(cluster, type(shape.protocol))
        is_fault = has_cost_role(owner, method, CostRole.FAILURE)
        if self._digests and (function := self._functions.get((cluster, key))):
            return StepVersion(method, self._digests.of(function), (function,), is_fault=is_fault)
        parts = self._definitions.list_interpreted([getattr(owner, method, None)])
        code = [part.renamed(with_attributes(self._renames)) for part in parts if part.role != Role.SETTING]
        digest = digest_of(sorted(part.content for part in code))
        return StepVersion(method, digest, is_fault=is_fault)
