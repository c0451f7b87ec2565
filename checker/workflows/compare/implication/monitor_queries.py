"""The question whether the monitors of a step say as much as before, whatever the protocol around them does."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple

from .....models.language import Ref
from .....models.language.fields import StorageClass
from .... import ir
from ....engines.symbolic.context import EncodingContext
from ....engines.symbolic.formulas import values as v
from ....engines.symbolic.formulas.algebra import equal, int_less
from ....engines.symbolic.formulas.logic import Formula, any_of, conj, disj, implies, neg
from ....engines.symbolic.system.states import arbitrary_state_for
from ....engines.symbolic.system.symbolic_state import Fields, SymbolicState
from ....ir.callgraph import fields_written, walk_reachable
from .choices import Choices
from .code_roles import CodeRoles
from .detached import SEEN, WRITES, Argument, DetachedRun, is_written, join_states
from .instances import Instances, Refuted
from .queries import FieldKey, Flags, Inputs, Query, StepPair, explain_step, list_actors, list_differences
from .room import Room
from .transplant import Undecided


class Monitors(NamedTuple):
    """The ghosts to compare along with the assertions.

    With `keeps_new_locals`, a local that only the candidate has is a mere name for its expression. Otherwise it is a
    result of the protocol, like a field. A rewrite may mean either.

    With `keeps_tests`, a test that guarded an assignment in the base is still the protocol's. The assignment may have
    become one that changes nothing outside the test, as with `max`.
    """

    ghosts: Collection[FieldKey]
    flags: Flags
    keeps_new_locals: bool = False
    keeps_tests: bool = False


class _Outcome(NamedTuple):
    run: DetachedRun
    state: SymbolicState
    fields: Fields
    before: Fields

    def has_changed(self, name: str) -> Formula:
        return conj(is_written(self.fields, name), neg(equal(self.before[name], self.fields[name])))


def prove_monitors(instances: Instances, program: ir.Program, step: StepPair, monitors: Monitors) -> None:
    """Prove that the monitors of a step say as much as before, also after any later change of the protocol."""

    def prove(reading: Monitors) -> None:
        question = partial(_compare_monitors, step=step, monitors=reading, room=instances.room)
        instances.prove_beyond(program, (*step.old, *step.new), question)

    with suppress(Refuted, Undecided):
        try:
            prove(monitors)
        except Refuted:
            prove(monitors._replace(keeps_tests=True))
        return
    prove(monitors._replace(keeps_new_locals=True))


def has_lost_assertions(program: ir.Program, step: StepPair) -> bool:
    """Return whether only the base has an assertion in a step."""
    old, new = (
        any(isinstance(node, ir.Assert) for node in walk_reachable(program, *own)) for own in (step.old, step.new)
    )
    return old and not new


def _compare_monitors(context: EncodingContext, step: StepPair, monitors: Monitors, room: Room) -> Iterator[Query]:
    """Yield the queries whether the new monitors of a step fail wherever the old ones do, and record the same."""
    versions = [[context.code.functions[function.name] for function in own] for own in (step.old, step.new)]
    for ref in list_actors(context, step.cluster):
        inputs = Inputs(context, [*versions[0], *versions[1]], monitors.flags)
        written = [fields_written(context.code, *own) - _list_ghosts(context, ref) for own in versions]
        common = written[0] & written[1]
        old, new = _run_both(inputs, ref, versions, common, monitors, room)
        inputs.facts += _relate_last_values(
            old, new, [field for field in _list_fields(context, ref) if field.name in common]
        )
        differences = list(list_differences(old.state, new.state, monitors.ghosts, monitors.flags))
        acts = disj(new.run.sends, *(is_written(new.fields, name) for name in sorted(written[1])))
        # A guard may become an `if`. The step is then taken where it was not, but does nothing there.
        is_idle = conj(neg(old.run.is_enabled), new.run.is_enabled, neg(acts))
        is_watching = conj(old.run.effects.enabled, neg(new.run.alarm), neg(is_idle))
        causes = {
            "only the base fails an assertion": disj(
                conj(old.run.guarded_alarm, neg(new.run.guarded_alarm)),
                conj(old.run.alarm, neg(new.run.alarm), neg(is_idle)),
            ),
            "only the base takes the step": conj(is_watching, bool(step.old), neg(new.run.effects.enabled)),
            **_list_new_writes(old, new, common),
        }
        differs = conj(is_watching, new.run.effects.enabled, any_of(difference.holds for difference in differences))
        # Beyond the types, code need not work. Within them, `compare_steps` has compared the errors.
        works = neg(disj(old.run.effects.failed, new.run.effects.failed))
        apart = step._replace(title=f"the assertions and ghost writes of {step.title}")
        yield inputs.finish(conj(works, disj(*causes.values(), differs)), explain_step(apart, ref, causes, differences))


def _relate_last_values(old: _Outcome, new: _Outcome, fields: Sequence[ir.Field]) -> Iterator[Formula]:
    """Yield what is known about the values that the monitors see after the last assignment of each field."""
    for field in fields:
        name = field.name
        seen = [outcome.fields[name + SEEN] for outcome in (old, new)]
        is_aligned = equal(old.fields[name + WRITES], new.fields[name + WRITES])
        if isinstance(field.type, ir.Int) and field.type.lo == 0:  # a check fails if a step ends below 0
            yield implies(is_aligned, neg(int_less(seen[1], v.constant(0))))
        if old.fields[name + WRITES].of.keys() != new.fields[name + WRITES].of.keys():
            # A rewrite may get to the same value with another number of assignments.
            yield implies(conj(neg(is_aligned), equal(old.fields[name], new.fields[name])), equal(*seen))


def _list_new_writes(old: _Outcome, new: _Outcome, fields: Collection[str]) -> dict[str, Formula]:
    """Return the cases that a looser `if` has added. The base has no monitor there, so nothing can be compared."""
    causes = {}
    for name in sorted(fields):
        is_new = conj(new.has_changed(name), neg(is_written(old.fields, name)))
        is_taken = conj(old.run.is_enabled, new.run.is_enabled)
        causes[f"there is no counterpart where only the change assigns {name}"] = conj(is_taken, is_new)
    return causes


def _list_ghosts(context: EncodingContext, ref: Ref[Any] | None) -> set[str]:
    return {field.name for field in _list_fields(context, ref) if field.keeping is StorageClass.GHOST}


def _list_fields(context: EncodingContext, ref: Ref[Any] | None) -> Sequence[ir.Field]:
    return context.program.shared if ref is None else context.class_of(ref).fields


def _run_both(
    inputs: Inputs,
    ref: Ref[Any] | None,
    versions: Sequence[Sequence[ir.Function]],
    common: Collection[str],
    monitors: Monitors,
    room: Room,
) -> list[_Outcome]:
    """Run both versions of a step from the same states, with the same arguments and choices."""
    context, code = inputs.context, [*versions[0], *versions[1]]
    own = arbitrary_state_for(context, inputs.source, code, "protocol: ")
    states = inputs.draw_state("")
    arguments = [_draw_argument(inputs, parameter, room) for parameter in _list_parameters(code)]
    choices = Choices(inputs, room, {field.name: field.type for field in _list_fields(context, ref)})
    ghosts = _list_ghosts(context, ref)
    old_names, new_names = ([function.name for function in functions] for functions in versions)
    old_roles = CodeRoles(context.code, old_names, ghosts, common)
    kept = old_roles.tests_of_writes if monitors.keeps_tests else ()
    roles = old_roles, CodeRoles(context.code, new_names, ghosts, common, kept)
    outcomes = []
    for side, functions in enumerate(versions):
        free = roles[0].computed if monitors.keeps_new_locals else roles[side].computed
        run = DetachedRun(roles[side], choices, states[side], free)
        state = join_states(own, states[side], partial(_list_ghosts, context))
        for function in functions:
            run.run(state, ref, function, [pair[side] for pair in arguments])
        inputs.facts += run.effects.defined
        fields, before = (each.shared if ref is None else each.processes[ref] for each in (state, own))
        outcomes.append(_Outcome(run, state, fields, before))
    return outcomes


def _list_parameters(code: Sequence[ir.Function]) -> Sequence[ir.Variable]:
    """Return the parameters of a step, with the candidate's types. A handler may begin or cease to take the sender."""
    return max(reversed(code), key=lambda function: len(function.parameters)).parameters


def _draw_argument(inputs: Inputs, parameter: ir.Variable, room: Room) -> Sequence[Argument]:
    """Return an argument for the base and for the candidate. A wider choice is no weakening, so it has room."""
    if isinstance(parameter.type, ir.ProtocolT):
        return [Argument(state, state) for state in inputs.draw_state("before: ")]
    own = inputs.source.value(parameter.type, parameter.name)
    return 2 * [Argument(own, inputs.draw_value(parameter.name, room.open(parameter.type)))]
