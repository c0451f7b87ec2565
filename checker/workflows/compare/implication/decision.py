"""Select the questions that decide whether a changed definition says at least as much as before.

A run that violated the old property must violate the new one. So the new predicate must imply the old, and each step
must record the same in the ghost fields that the old one reads. Whatever has equal digests is not asked about.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import AbstractContextManager, suppress
from functools import cached_property, partial
from typing import NamedTuple

from .....models.language import ModelError
from .....models.language.errors import as_written
from .....models.language.fields import StorageClass
from .....models.language.recovery import recovery_goals
from .....models.language.temporal import temporal_declarations
from .... import ir
from ....definitions.compiled import function_form, source_name
from ....definitions.model import Definitions, Key
from ....definitions.monitors import CompiledCode, list_monitored
from ....definitions.parts import NO_RENAMES, Part, Renames, Role, list_changes, split_name
from ....ir.callgraph import direct_callees, walk_reachable
from ....ir.cuts import with_cut_steps
from ....semantics.client_history import PREFIX as HISTORY_PREFIX
from ....semantics.timers.timing import HIDDEN
from ..digests import CodeDigests
from ..goals import compile_goal
from .instances import Instances, Refuted
from .monitor_queries import Monitors, has_lost_assertions, prove_monitors
from .queries import FieldKey, Flags, Relation, StepPair, as_key, compare_results, compare_steps, find_erasure
from .refactorings import is_related
from .steps import StepMatcher
from .transplant import Constants, Transplant, Undecided

LONG_LOOP = 100_000
"""The turns from which a loop cannot be unrolled, such as that of the search for an order of operations."""


class Subject(NamedTuple):
    """One version, and the context in which its modules can be imported."""

    definitions: Definitions
    activate: Callable[[], AbstractContextManager[object]]


class _Predicates(NamedTuple):
    """The functions of a definition in one version."""

    code: CompiledCode
    roots: Sequence[str]
    witnesses: Sequence[str] = ()

    @property
    def functions(self) -> list[str]:
        return [*self.roots, *self.witnesses]

    @property
    def parts(self) -> list[Part]:
        return self.code.define_predicates([[root] for root in self.roots], self.witnesses)


class Decider:
    """The two versions of a compiled model. Its methods raise `Refuted` or `Undecided` unless their claim is proved."""

    def __init__(
        self, old: Subject, new: Subject, renames: Renames, constants: Constants, instances: Instances
    ) -> None:
        assert old.definitions.compiled is not None
        assert new.definitions.compiled is not None
        self._old, self._new, self._renames, self._constants = old, new, renames, constants
        self._old_code, self._new_code = old.definitions.compiled, new.definitions.compiled
        self._instances = instances

    @cached_property
    def _steps(self) -> StepMatcher:
        old, cuts = with_cut_steps(self._old_code.program)
        new, new_cuts = with_cut_steps(self._new_code.program)
        transplant = Transplant(old, new, self._renames, self._constants)
        return StepMatcher(self._old_code, self._new_code, transplant, self._renames, (cuts, new_cuts))

    def prove(self, old_key: Key, new_key: Key) -> None:
        """Prove that a claim is at least as strong as it was, or a premise at least as weak."""
        kind, name = old_key
        read: Collection[str] = ()
        prove_predicates: Callable[[Flags], None] | None = None
        if kind != "assertion":
            old, new = self._find_predicates(old_key, new_key)
            read = old.code.list_read(old.functions)
            prove_predicates = partial(self._prove_predicates, old, new, self._choose_relation(old_key))
            prove_predicates(Flags())
        asserting = name if kind == "assertion" else ""
        old_parts = self._old_code.define_assertions(name) if asserting else self._old_code.list_monitors(read)
        ghosts = {self._renames.get(ghost, ghost) for ghost in list_monitored(old_parts)}
        new_parts = self._new_code.list_monitors(ghosts)
        if asserting:
            new_parts += self._new_code.define_assertions(new_key[1])
        steps = self._list_changed_steps(old_parts, new_parts)
        is_extended = bool(asserting) and self._only_adds_assertions(old_parts, new_parts)
        prove_steps = partial(self._prove_steps, ghosts=ghosts, asserting=asserting, is_extended=is_extended)
        try:
            prove_steps(steps, flags=Flags())
        except Refuted:
            for flags in self._list_flags(ghosts):
                with suppress(Refuted, Undecided):
                    if prove_predicates:
                        prove_predicates(flags)
                    prove_steps(steps | self._steps.list_reading(flags.keys), flags=flags)
                    return
            raise

    def prove_kept(self, ghost: str, step: str) -> None:
        """Prove that a step which only the candidate has takes nothing from a ghost, unless one of the base can too."""
        key = as_key(ghost)
        try:
            for pair in self._steps.match(step, [key]):
                self._prove_no_erasure(pair, key)
        except Refuted:
            for pair in self._steps.list_old_writers(key):
                try:
                    self._prove_no_erasure(pair, key)
                except Refuted:
                    return
            raise

    def _prove_no_erasure(self, step: StepPair, ghost: FieldKey) -> None:
        question = partial(find_erasure, step=step, ghost=ghost)
        self._instances.prove(self._steps.program, step.new, question)
        self._instances.prove_beyond(self._steps.program, step.new, question)

    def _choose_relation(self, key: Key) -> Relation:
        kind, name = key
        if kind == "recovery goal" or name in temporal_declarations(self._old_code.program.cls):
            return Relation.EQUAL  # their predicates count both where they hold and where they do not
        return Relation.STRONGER if kind == "property" else Relation.WEAKER

    def _find_predicates(self, old_key: Key, new_key: Key) -> tuple[_Predicates, _Predicates]:
        if old_key[0] != "recovery goal":
            return _find_compiled(self._old_code, old_key), _find_compiled(self._new_code, new_key)
        (old, old_rules), (new, new_rules) = _compile_goal(self._old, old_key[1]), _compile_goal(self._new, new_key[1])
        if self._list_changes(old_rules, new_rules):
            raise Undecided("its rule for timers or for forwarding, or a type that this reads, has changed")
        return old, new

    def _list_changes(self, old_parts: Sequence[Part], new_parts: Sequence[Part]) -> list[Part]:
        old, new = self._old.definitions.define(old_parts), self._new.definitions.define(new_parts)
        changes = list_changes(old, new, self._renames)
        return [*changes.own, *changes.rules]

    def _prove_predicates(self, old: _Predicates, new: _Predicates, relation: Relation, flags: Flags) -> None:
        if not flags.keys and (not self._list_changes(old.parts, new.parts) or self._has_same_code(old, new)):
            return
        if len(old.functions) != len(new.functions):
            raise Undecided("it has other parts")
        transplant = Transplant(old.code.program, new.code.program, self._renames, self._constants)
        for old_name, new_name in zip(old.functions, new.functions, strict=True):
            before, now = transplant.copy(old_name), new.code.program.functions[new_name]
            if _list_domains(before) != _list_domains(now):
                raise Undecided("it ranges over other values")
            for domain in _list_domains(old.code.program.functions[old_name]):
                transplant.require_same_values(domain)
            if flags.keys or not _has_long_loop(transplant.program, before, now):
                self._prove_results(transplant, before, now, relation, flags)
            else:
                self._prove_by_callees(transplant, before, now, set())

    def _has_same_code(self, old: _Predicates, new: _Predicates) -> bool:
        """Return whether predicates differ only in conversions, as when a bag gains a type of message."""
        if any(_list_domains(old.code.program.functions[name]) for name in old.functions):
            return False
        before = CodeDigests(old.code.program, old.code.parameters, self._renames)
        now = CodeDigests(new.code.program, new.code.parameters, NO_RENAMES)
        return list(map(before.of, old.functions)) == list(map(now.of, new.functions))

    def _prove_by_callees(
        self, transplant: Transplant, old: ir.Function, new: ir.Function, proved: set[tuple[str, str]]
    ) -> None:
        """Prove that two functions are equal, by asking only about those whose own code differs."""
        if (old.name, new.name) in proved:
            return
        program = transplant.program
        if _has_same_form(program, old, new):
            for names in zip(direct_callees(*old.body), direct_callees(*new.body), strict=True):
                self._prove_by_callees(transplant, program.functions[names[0]], program.functions[names[1]], proved)
        else:
            try:
                self._prove_results(transplant, old, new, Relation.EQUAL, Flags(), transplant.added_variants)
            except Refuted as refuted:
                first, *rest = refuted.lines
                raise Refuted([f"in {_spell_function(new)}, {first}", *rest]) from None
        proved.add((old.name, new.name))

    def _prove_results(
        self,
        transplant: Transplant,
        old: ir.Function,
        new: ir.Function,
        relation: Relation,
        flags: Flags,
        added: Collection[type] = (),
    ) -> None:
        if _has_long_loop(transplant.program, old, new):
            raise Undecided("it has a loop that is too long to unroll")
        question = partial(compare_results, old=old, new=new, relation=relation, flags=flags, added=added)
        if new.name in transplant.new.rules:
            self._instances.prove_for_parameters(transplant.program, (old, new), question)
            return
        try:
            self._instances.prove(transplant.program, (old, new), question)
            self._instances.prove_beyond(transplant.program, (old, new), partial(question, has_room=True))
        except Undecided:  # it may read a type that is too large to enumerate
            if flags.keys or not is_related(transplant.program, old, new, relation):
                raise

    def _list_changed_steps(self, old_parts: Sequence[Part], new_parts: Sequence[Part]) -> set[str]:
        """Return the steps in which the digests do not show that the monitor is the same."""
        changed = self._list_changes(old_parts, new_parts)
        old_ghosts = {self._renames.get(ghost, ghost) for ghost in list_monitored(old_parts)}
        for ghost in sorted(list_monitored(changed) & old_ghosts):
            raise Undecided(f"the declaration of {split_name(ghost)[1][-1]} has changed")
        monitoring = {part.renamed(self._renames).step for part in old_parts} | {part.step for part in new_parts}
        return self._steps.list_affected(changed, monitoring)

    def _only_adds_assertions(self, old_parts: Sequence[Part], new_parts: Sequence[Part]) -> bool:
        """Return whether the digests show that each old assertion is as it was, so that no more need be asked."""
        added = self._new_code.list_assertion_subjects() - {part.renamed(self._renames).subject for part in old_parts}
        changed = self._list_changes(old_parts, new_parts)
        return all(part in new_parts and part.role == Role.WRITE and part.subject in added for part in changed)

    def _prove_steps(
        self, steps: Collection[str], ghosts: Collection[str], flags: Flags, asserting: str, *, is_extended: bool
    ) -> None:
        keys = set(map(as_key, ghosts))
        for step in sorted(steps):
            for pair in self._steps.match(step, keys, asserting):
                question = partial(compare_steps, step=pair, ghosts=keys, flags=flags)
                self._instances.prove(self._steps.program, (*pair.old, *pair.new), question)
                if not pair.points and not is_extended:  # an interrupted step has the monitors of the whole one
                    prove_monitors(self._instances, self._steps.program, pair, Monitors(keys, flags))
                # Even one that the types imply says something, since a later change may add a value to an enum.
                if asserting and has_lost_assertions(self._steps.program, pair):
                    raise Refuted([f"only the base has an assertion in {pair.title}"])

    def _list_flags(self, ghosts: Collection[str]) -> Iterator[Flags]:
        """Yield each Boolean ghost, with its namesakes in other clusters."""
        program = self._new_code.program
        declared = [*program.shared, *(field for process in program.processes for field in process.fields)]
        flags = [field.name for field in declared if field.keeping is StorageClass.GHOST and field.type == ir.Bool()]
        for name in dict.fromkeys(flags):
            keys = frozenset(key for key in map(as_key, ghosts) if key[1] == name)
            if keys and not name.startswith(HISTORY_PREFIX):
                yield Flags(keys)


def _find_compiled(code: CompiledCode, key: Key) -> _Predicates:
    kind, name = key
    program = code.program
    for declared in program.properties if kind == "property" else ():
        if declared.name == name:
            return _Predicates(code, [declared.function], [declared.witness] if declared.witness else [])
    methods = [name.partition(" of ")[0]]  # the condition of a fault is named with that
    if kind == "property" and (premise := temporal_declarations(program.cls)[name].premise):
        methods.append(premise)
    roots = [function for variants in code.find_predicates(methods) for function in variants]
    if not roots:
        raise Undecided("it has no compiled code")
    return _Predicates(code, roots)


def _compile_goal(subject: Subject, name: str) -> tuple[_Predicates, list[Part]]:
    """Return a goal and its precondition as compiled predicates, and the parts of its other functions."""
    protocol = subject.definitions.shape.protocol
    goal = next(goal for goal in recovery_goals(type(protocol)) if goal.name == name)
    with subject.activate():
        rules = list(subject.definitions.list_interpreted([goal.resets_timer, goal.forwarded]))
        try:
            return _Predicates(*compile_goal(protocol, goal)), rules
        except ModelError as error:
            raise Undecided(f"it cannot be compiled: {error.what}") from error


def _list_domains(function: ir.Function) -> list[ir.Type]:
    """Return the types for each of whose values a temporal property must hold."""
    types = [parameter.type for parameter in function.parameters]
    return [type_ for type_ in types if not isinstance(type_, ir.ProtocolT | ir.ProcessT)]


def _has_long_loop(program: ir.Program, *functions: ir.Function) -> bool:
    for node in walk_reachable(program, *functions):
        match node:
            case ir.For(iterable=ir.Range(hi=ir.Literal(value=int(turns)))) if turns >= LONG_LOOP:
                return True
    return False


def _has_same_form(program: ir.Program, old: ir.Function, new: ir.Function) -> bool:
    """Return whether two functions have the same code, apart from the names of their callees."""
    old_form, new_form = (function_form(program, function).split() for function in (old, new))
    pairs = zip(old_form, new_form, strict=False)
    return all(before == now or before.startswith("function:") for before, now in pairs)


def _spell_function(function: ir.Function) -> str:
    name = source_name(function.name)
    return "the sequential object" if name.startswith(HIDDEN) else as_written(name)
