"""Prove that an edited step does what it did, apart from new fields, messages and arguments.

Each run of the base is then a run of the candidate, on which the properties see the same. That also covers the states
to which only a later bug leads, so the questions range over every state of the types.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from functools import partial
from itertools import islice
from typing import Any, NamedTuple

from .....models.language import Crash
from .....models.language.fields import StorageClass
from .... import ir
from ....definitions.compiled import source_name
from ....definitions.events import EventKind, list_events
from ....definitions.parts import Renames, split_name
from ....engines.symbolic.deadline import Work, limited
from ....ir.cuts import CutStep, with_cut_steps
from ....semantics.timers.timing import PREFIX
from ..steps.edits import Aspect, StepEdit, StepKind
from .instances import Instances, Refuted
from .monitor_queries import Monitors, has_lost_assertions, prove_monitors
from .queries import Flags, StepPair, as_key
from .refactorings import is_refactoring
from .sends import is_harmless_to_add
from .step_queries import StepCode, StepQuestion, compare_behaviour
from .step_transplant import StepTransplant
from .transplant import Constants, Undecided, list_owned_fields

STEP_WORK, EXAMPLE_WORK = Work(20.0), Work(2.0)
"""The limit of a proof for one step, and that of a question which only adds to the entry of a changed one."""


class _Signature(NamedTuple):
    """The parameters of both versions. `old` and `new` have the position that each of their own gets among these."""

    drawn: list[ir.Variable]
    chosen: list[ir.Variable]
    old: list[int]
    new: list[int]

    def apply(self, function: ir.Function, positions: Sequence[int]) -> ir.Function:
        """Return a function that takes all these parameters, before any further ones of its own."""
        parameters = [each.replaced(name=f"{each.name}$unused") for each in (*self.drawn, *self.chosen)]
        for position, own in zip(positions, function.parameters, strict=False):
            parameters[position] = own
        return function.replaced(parameters=(*parameters, *function.parameters[len(positions) :]))


class StepProver:
    """Two versions of a compiled model. `others` are further bounds, at which only a counterexample counts."""

    def __init__(
        self,
        programs: tuple[ir.Program, ir.Program],
        renames: Renames,
        constants: Constants,
        instances: Instances,
        others: Instances | None,
    ) -> None:
        (old, self._old_cuts), (new, self._new_cuts) = map(_with_stops, programs)
        self._transplant = StepTransplant(old, new.replaced(faults=programs[1].faults), renames, constants)
        self._renames, self._instances, self._others = renames, instances, others
        owned = list_owned_fields(new)
        ghosts = {(cluster, field.name) for cluster, field in owned if field.keeping is StorageClass.GHOST}
        self._ghosts = ghosts & self._transplant.fields
        self._recorded = {key for key in self._ghosts if not key[1].startswith(PREFIX)}  # timers belong to the protocol

    def prove(self, edit: StepEdit, aspect: Aspect) -> None:
        """Return if there is a proof. Raises: `Refuted`, `Undecided`."""
        if aspect is Aspect.MONITORS and not self._is_watched(edit):
            return
        questions = list(islice(self._list_questions(edit, aspect), 1 if aspect is Aspect.SYNC else None))
        functions = [
            function for question in questions for code in (question.old, question.new) for function in code.all
        ]
        program = self._transplant.program
        program = program.replaced(functions={**program.functions, **{each.name: each for each in functions}})
        if aspect is Aspect.PROTOCOL and not questions[0].is_watched:
            raise Undecided("it has no assertion or ghost write")
        if aspect is Aspect.PROTOCOL:
            program = _without(program, _is_assertion)
        elif edit.reported_assertions:
            program = _without(program, _is_assertion, edit.reported_assertions)
        with limited(EXAMPLE_WORK if aspect in (Aspect.GUARD, Aspect.EFFECT) else STEP_WORK):
            if is_refactoring(program, questions[0]):
                # It has the same ghost writes and assertions, so a model that is too large to ask further has a proof.
                with suppress(Undecided):
                    self._prove_monitors(edit, program, questions[0], aspect)
                return
            self._prove_at(self._instances, program, questions, aspect)
            self._prove_monitors(edit, program, questions[0], aspect)
            if self._others:
                with suppress(Undecided):
                    self._prove_at(self._others, program, questions, aspect)

    def _prove_at(
        self, instances: Instances, program: ir.Program, questions: Sequence[StepQuestion], aspect: Aspect
    ) -> None:
        for step in questions:
            question, code = partial(compare_behaviour, step=step, aspect=aspect), [*step.old.all, *step.new.all]
            instances.prove(program, code, question)
            # A check also takes the steps beyond a limit, where a new guard may keep the model from going.
            instances.prove_beyond_limits(program, question)

    def _prove_monitors(self, edit: StepEdit, program: ir.Program, step: StepQuestion, aspect: Aspect) -> None:
        """Prove that the assertions and ghost writes say as much without the protocol around them."""
        if not step.is_watched or aspect is not Aspect.ALL:
            return
        # A new message is no more the protocol's than a new field is. A test around both must still count.
        program = _without(program, partial(_sends_other, classes=self._transplant.messages))
        old, new = (tuple(program.functions[each.name] for each in code.functions) for code in (step.old, step.new))
        pair = StepPair(edit.title.removeprefix("the step "), edit.cluster, old, new)
        try:
            prove_monitors(self._instances, program, pair, Monitors(self._ghosts.intersection(step.fields), Flags()))
        except Refuted as refuted:
            raise Refuted(["its assertions or ghost writes may miss what they saw", *refuted.lines]) from None
        if has_lost_assertions(program, pair):
            raise Refuted(["it no longer has an assertion"])

    def _list_questions(self, edit: StepEdit, aspect: Aspect) -> Iterator[StepQuestion]:
        """Yield the question about the whole step, and then about the one that a crash interrupts."""
        assert edit.new is not None
        transplant, base = self._transplant, self._transplant.old
        old = [transplant.copy(name) for name in edit.old.functions]
        new = [transplant.new.functions[name] for name in edit.new.functions]
        signature = self._match_parameters(edit, old, new)
        is_unseen = not (base.histories or base.step_invariants or base.temporal)
        before = next((cut for cut in self._old_cuts if cut.step in edit.old.functions), None)
        now = next((cut for cut in self._new_cuts if cut.step in edit.new.functions), None)
        old_counter = signature.apply(transplant.copy(before.count), signature.old) if before else None
        new_counter = signature.apply(transplant.new.functions[now.count], signature.new) if now else None
        ignored = self._recorded if aspect is Aspect.PROTOCOL else set(map(as_key, edit.judged_ghosts))
        whole = StepQuestion(
            edit.kind,
            edit.cluster,
            StepCode(tuple(signature.apply(function, signature.old) for function in old), old_counter),
            StepCode(tuple(signature.apply(function, signature.new) for function in new), new_counter),
            signature.drawn,
            signature.chosen,
            transplant.fields - ignored,
            transplant.new.network,
            transplant.messages if is_harmless_to_add(transplant.new.network) else None,
            ghosts=self._recorded,
            is_watched=self._is_watched(edit),
            may_skip_idle=is_unseen and edit.kind is StepKind.ACTION,
        )
        yield whole
        if before and now:
            old_code = StepCode((signature.apply(transplant.copy(before.function), signature.old),), old_counter)
            new_code = StepCode((signature.apply(transplant.new.functions[now.function], signature.new),), new_counter)
            yield whole._replace(old=old_code, new=new_code, is_interrupted=True, may_skip_idle=False)
        elif before or (now and whole.is_watched):
            raise Undecided("only one version has sync points")

    def _match_parameters(self, edit: StepEdit, old: Sequence[ir.Function], new: Sequence[ir.Function]) -> _Signature:
        """Match the arguments of an action by name and type. The checker gives all others, so they go by position."""
        assert edit.new is not None
        before, now = (list(functions[0].parameters) if functions else [] for functions in (old, new))
        if edit.kind in (StepKind.HANDLER, StepKind.HISTORY):
            if any(ir.plain(one.type) != ir.plain(other.type) for one, other in zip(before, now, strict=False)):
                raise Undecided("it takes its message or its sender as another type")
            return _Signature(max(now, before, key=len), [], list(range(len(before))), list(range(len(now))))
        for name in edit.old.functions:
            for parameter in self._transplant.old.functions[name].parameters:
                self._transplant.require_all_values(parameter.type)
        keys = [(name, ir.plain(each.type)) for name, each in zip(edit.old.arguments, before, strict=True)]
        chosen, positions = [], []
        for name, parameter in zip(edit.new.arguments, now, strict=True):
            if (key := (name, ir.plain(parameter.type))) not in keys:
                keys.append(key)
                chosen.append(parameter)
            positions.append(keys.index(key))
        return _Signature(before, chosen, list(range(len(before))), positions)

    def _is_watched(self, edit: StepEdit) -> bool:
        if edit.kind in (StepKind.INITIAL, StepKind.HISTORY):
            return False
        for event in list_events(self._transplant.old, edit.old.functions):
            names = {split_name(self._renames.get(name, name))[1][-1] for name in event.targets}
            is_recorded = event.kind is EventKind.GHOST and any((edit.cluster, name) in self._ghosts for name in names)
            if is_recorded or event.kind in (EventKind.ASSERTION, EventKind.PRECONDITION):
                return True
        return False


def _with_stops(program: ir.Program) -> tuple[ir.Program, tuple[CutStep, ...]]:
    """Add the steps that a crash interrupts, without the restart. That is compared as a step of its own."""
    return with_cut_steps(program.replaced(faults=(Crash(stays_down=True),)))


def _without(program: ir.Program, is_omitted: Callable[[object], bool], methods: Collection[str] = ()) -> ir.Program:
    """Return a program without some of its statements, in the given methods or else in all."""

    def copy(node: Any) -> Any:
        if type(node) is tuple:
            return tuple(copy(item) for item in node if not is_omitted(item))
        if isinstance(node, ir.Function | ir.If | ir.For):
            return node.replaced(**{name: copy(operand) for name, operand in vars(node).items()})
        return node

    names = [name for name in program.functions if not methods or source_name(name) in methods]
    return program.replaced(functions={**program.functions, **{name: copy(program.functions[name]) for name in names}})


def _is_assertion(node: object) -> bool:
    return isinstance(node, ir.Assert)


def _sends_other(node: object, classes: Collection[type]) -> bool:
    if not isinstance(node, ir.Send | ir.Broadcast):
        return False
    return all(record.cls not in classes for record in ir.variants(node.message.type))
