"""The questions about two versions of a function, as formulas that are satisfiable if the new one says less."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum, auto
from itertools import product
from typing import Any, NamedTuple

from .....models.language import Ref
from .....models.language.errors import as_written
from .....traces.display.model_values import show
from .... import ir
from ....definitions.parts import split_name
from ....engines.symbolic.code.frame import Effects
from ....engines.symbolic.code.statements import run
from ....engines.symbolic.context import EncodingContext
from ....engines.symbolic.formulas import values as v
from ....engines.symbolic.formulas.algebra import equal, int_less, subset
from ....engines.symbolic.formulas.fresh import VariableFactory
from ....engines.symbolic.formulas.logic import Formula, all_of, any_of, conj, disj, implies, neg
from ....engines.symbolic.formulas.values import Value
from ....engines.symbolic.system.faults import is_down, is_faulty
from ....engines.symbolic.system.states import arbitrary_state_for
from ....engines.symbolic.system.symbolic_state import SymbolicState
from ....ir.callgraph import walk_reachable
from ....semantics.client_history import PREFIX as HISTORY_PREFIX
from ....semantics.timers.timing import PREFIX
from .outcomes import Outcome, list_owners
from .transplant import Undecided

FieldKey = tuple[str, str]
"""A cluster, which is empty for the protocol, and the name of a field."""

Decode = Callable[[ir.Type, Value], Any]
"""Returns the value of a symbolic one in a counterexample."""


def as_key(field: str) -> FieldKey:
    """Return the key of a field that a definition names."""
    *cluster, name = split_name(field)[1]
    return "".join(cluster), name


class Relation(Enum):
    """The claim about the results of two functions."""

    STRONGER = auto()
    WEAKER = auto()
    EQUAL = auto()


class Query(NamedTuple):
    """Formulas whose model is a counterexample, and a function that gives its lines for the user."""

    formulas: list[Formula]
    describe: Callable[[Decode], Iterator[str]]


@dataclass(frozen=True)
class Flags:
    """The Boolean ghosts that the candidate may set in more cases than the base, as a stricter monitor does."""

    keys: frozenset[FieldKey] = frozenset()

    def lower(self, state: SymbolicState, source: VariableFactory) -> SymbolicState:
        """Return a state of the base that belongs to one of the candidate."""

        def lower_fields(cluster: str, fields: dict[str, Value]) -> dict[str, Value]:
            flags = [name for name in fields if (cluster, name) in self.keys]
            return fields | {name: conj(fields[name], source.value(ir.Bool(), name)) for name in flags}

        processes = {ref: lower_fields(ref.cluster, fields) for ref, fields in state.processes.items()}
        return replace(state, shared=lower_fields("", state.shared), processes=processes)


class Inputs:
    """Arbitrary states and arguments for some code, and the facts about them."""

    def __init__(self, context: EncodingContext, code: Sequence[ir.Function], flags: Flags) -> None:
        self.context, self._code, self._flags = context, code, flags
        self.source = VariableFactory(context)
        self.facts: list[Formula] = []
        self._states: list[tuple[str, SymbolicState]] = []
        self._arguments: list[tuple[str, ir.Type, Value]] = []

    def draw_state(self, title: str) -> tuple[SymbolicState, SymbolicState]:
        """Return a new state for the base and for the candidate."""
        state = arbitrary_state_for(self.context, self.source, self._code, title)
        self._states.append((title, state))
        return self._flags.lower(state, self.source), state

    def draw_value(self, name: str, type_: ir.Type) -> Value:
        """Return a new argument."""
        value = self.source.value(type_, name)
        self._arguments.append((name, type_, value))
        return value

    def call(
        self, state: SymbolicState, function: ir.Function, owner: Any, arguments: Sequence[Value]
    ) -> tuple[Value, Effects]:
        """Run a function, and return its result and effects."""
        effects = Effects()
        result = run(state, function.name, owner, arguments, effects)
        if effects.weakened:
            raise Undecided("a guard has no encoding without bounds")
        self.facts += effects.defined
        return result, effects

    def finish(self, is_wrong: Formula, explain: Callable[[Decode], Iterator[str]]) -> Query:
        """Return the query for a condition, whose counterexample is shown with these inputs."""

        def describe(decode: Decode) -> Iterator[str]:
            yield from explain(decode)
            for name, type_, value in self._arguments:
                yield f"  {as_written(name)} = {show(decode(type_, value))}"
            for title, state in self._states:
                yield from _describe_state(title, state, decode)
                yield from self._describe_faults(title, state, decode)

        return Query([*self.source.known, *self.facts, is_wrong], describe)

    def _describe_faults(self, title: str, state: SymbolicState, decode: Decode) -> Iterator[str]:
        """Name the processes that are down or faulty, if the code asks about that."""
        read = {type(node) for node in walk_reachable(self.context.code, *self._code)}
        for kind, label, holds in ((ir.IsDown, "down", is_down), (ir.IsFaulty, "faulty", is_faulty)):
            refs = [repr(ref) for ref in self.context.refs if decode(ir.Bool(), holds(state.faults, ref))]
            if kind in read and refs:
                yield f"  {title}{label}: {', '.join(refs)}"


def compare_results(
    context: EncodingContext,
    old: ir.Function,
    new: ir.Function,
    relation: Relation,
    flags: Flags,
    added: Collection[type],
    *,
    has_room: bool = False,
) -> Iterator[Query]:
    """Yield the queries about two functions without effects. No argument has a record of the `added` classes.

    If the program of the context `has_room` beyond the types, an error does not count. Code need not work there.
    """
    old, new = (context.code.functions[function.name] for function in (old, new))
    old_types, new_types = (_list_argument_types(function) for function in (old, new))
    if list(map(ir.plain, old_types)) != list(map(ir.plain, new_types)):
        raise Undecided("it has other parameters")
    names = [*(["self"] if new.owner else []), *(parameter.name for parameter in new.parameters)]
    choices = [_list_members(context, type_) if isinstance(type_, ir.ProcessT) else [None] for type_ in new_types]
    for refs in product(*choices):
        inputs = Inputs(context, (old, new), flags)
        states = inputs.draw_state("")
        old_arguments, new_arguments = [], []
        has_state = False
        for name, type_, ref in zip(names, new_types, refs, strict=True):
            pair: Sequence[Value]
            if isinstance(type_, ir.ProtocolT):
                pair = inputs.draw_state("after: ") if has_state else states
                has_state = True
            elif ref is not None:
                pair = [v.SymProcess(state, v.constant(ref)) for state in states]
            else:
                pair = 2 * [inputs.draw_value(name, _without_ranges(type_))]
                inputs.facts.append(_avoids(type_, pair[0], added))
            old_arguments.append(pair[0])
            new_arguments.append(pair[1])
        yield _ask_about_results(
            inputs, (old, new), states, (old_arguments, new_arguments), relation, has_room=has_room
        )


def _ask_about_results(
    inputs: Inputs,
    functions: Sequence[ir.Function],
    states: Sequence[SymbolicState],
    arguments: Sequence[list[Value]],
    relation: Relation,
    *,
    has_room: bool,
) -> Query:
    results, failures = [], []
    for function, state, own in zip(functions, states, arguments, strict=True):
        owner, rest = (own[0], own[1:]) if function.owner else (None, own)
        result, effects = inputs.call(state, function, owner, rest)
        if result is None:
            raise Undecided("it returns no value")
        results.append(result)
        failures.append(effects.failed)
    if ir.plain(functions[0].returns) != ir.plain(functions[1].returns):
        raise Undecided("it has another type of result")
    if relation is Relation.STRONGER:
        agree = implies(results[1], results[0])
    elif relation is Relation.WEAKER:
        agree = implies(results[0], results[1])
    else:
        agree = equal(*results)
    # A function that raises ends the check with an error, so it hides nothing.
    is_wrong = conj(neg(failures[1]), disj(failures[0], neg(agree)))
    if has_room:
        is_wrong = conj(is_wrong, neg(failures[0]))

    def explain(decode: Decode) -> Iterator[str]:
        before = (
            "fails" if decode(ir.Bool(), failures[0]) else f"gives {show(decode(functions[0].returns, results[0]))}"
        )
        where = " beyond the bounds of the types" if has_room else ""
        yield f"the base {before}, and the change gives {show(decode(functions[1].returns, results[1]))}{where}, for:"

    return inputs.finish(is_wrong, explain)


class StepPair(NamedTuple):
    """The functions that one step runs in turn, in both versions. `points` counts the places where a crash cuts it."""

    title: str
    cluster: str
    old: tuple[ir.Function, ...]
    new: tuple[ir.Function, ...]
    points: int = 0
    point_position: int = 0


def compare_steps(
    context: EncodingContext, step: StepPair, ghosts: Collection[FieldKey], flags: Flags
) -> Iterator[Query]:
    """Yield the queries whether the new step is taken or fails wherever the old one is, and records the same."""
    for ref in list_actors(context, step.cluster):
        inputs = Inputs(context, (*step.old, *step.new), flags)
        old, new = _take_both(inputs, step, ref)
        differences = list(list_differences(old.state, new.state, ghosts, flags))
        is_unchecked = conj(old.fails, neg(new.fails))
        is_disabled = conj(bool(step.old), old.is_taken, neg(new.is_taken), neg(new.fails))
        differs = conj(new.is_taken, any_of(difference.holds for difference in differences))
        causes = {
            "only the base fails an assertion": is_unchecked,
            "only the base takes the step": is_disabled,
        }
        yield inputs.finish(disj(is_unchecked, is_disabled, differs), explain_step(step, ref, causes, differences))


def find_erasure(context: EncodingContext, step: StepPair, ghost: FieldKey) -> Iterator[Query]:
    """Yield the queries whether the new functions of a step can take something from a ghost."""
    step = step._replace(new=tuple(context.code.functions[function.name] for function in step.new))
    for ref in list_actors(context, step.cluster):
        inputs = Inputs(context, step.new, Flags())
        before, after = _take_both(inputs, step._replace(old=()), ref)
        differences = list(list_differences(before.state, after.state, [ghost], Flags(), _has_grown))
        differs = conj(after.is_taken, any_of(difference.holds for difference in differences))
        yield inputs.finish(differs, explain_step(step, ref, {}, differences))


class Difference(NamedTuple):
    """The values of a field in two states, and the condition that they differ."""

    label: str
    type: ir.Type
    old: Value
    new: Value
    holds: Formula


def explain_step(
    step: StepPair, ref: Ref[Any] | None, causes: dict[str, Formula], differences: Sequence[Difference]
) -> Callable[[Decode], Iterator[str]]:
    """Return the first line of a counterexample: the causes that hold in it, or else the ghosts that differ."""

    def explain(decode: Decode) -> Iterator[str]:
        found = [cause for cause, condition in causes.items() if decode(ir.Bool(), condition)]
        for difference in differences if not found else ():
            if decode(ir.Bool(), difference.holds):
                before, now = (show(decode(difference.type, value)) for value in (difference.old, difference.new))
                found.append(f"{difference.label} becomes {now} instead of {before}")
        where = step.title if ref is None else f"{step.title} of {ref!r}"
        yield f"in {where}, {'; '.join(found)}, for:"

    return explain


def _take_both(inputs: Inputs, step: StepPair, ref: Ref[Any] | None) -> tuple[Outcome, Outcome]:
    """Run both versions of a step from the same state, with the same arguments."""
    states = inputs.draw_state("")
    if step.old and step.new:
        # A handler may begin or cease to take the sender.
        pairs = zip(step.old[0].parameters, step.new[0].parameters, strict=False)
        if any(ir.plain(before.type) != ir.plain(now.type) for before, now in pairs):
            raise Undecided(f"{step.title} has other parameters")
    longest = max((*step.new, *step.old), key=lambda function: len(function.parameters))
    arguments: list[Sequence[Value]] = []
    for position, parameter in enumerate(longest.parameters):
        if isinstance(parameter.type, ir.ProtocolT):
            arguments.append(inputs.draw_state("before: "))
        elif step.points and position == step.point_position:
            arguments.append(2 * [inputs.draw_value("sync point", ir.Int(1, step.points))])
        else:
            arguments.append(2 * [inputs.draw_value(parameter.name, parameter.type)])
    old = _take(inputs, step.old, states[0], ref, [pair[0] for pair in arguments])
    return old, _take(inputs, step.new, states[1], ref, [pair[1] for pair in arguments])


def _take(
    inputs: Inputs,
    functions: Sequence[ir.Function],
    before: SymbolicState,
    ref: Ref[Any] | None,
    arguments: list[Value],
) -> Outcome:
    outcome = Outcome(before, ref).take(functions, arguments)
    inputs.facts += outcome.effects.defined
    return outcome


def _is_equal(type_: ir.Type, old: Value, new: Value) -> Formula:
    return equal(old, new)


def _has_grown(type_: ir.Type, old: Value, new: Value) -> Formula:
    """Encode that a value has kept all that it had. Some types have no such order."""
    match type_:
        case ir.Bool():
            return implies(old, new)
        case ir.Int():
            return neg(int_less(new, old))
        case ir.SetT():
            return subset(old, new)
        case ir.SeqT():
            return neg(int_less(new.length, old.length))
        case ir.OptionalT():
            return implies(old.present, new.present)
        case ir.MapT(value=item) if isinstance(old, v.SymTable) and isinstance(new, v.SymTable):
            return all_of(_has_grown(item, old.of[key], new.of[key]) for key in old.of)
    return True


def list_differences(
    old: SymbolicState,
    new: SymbolicState,
    ghosts: Collection[FieldKey],
    flags: Flags,
    agree: Callable[[ir.Type, Value, Value], Formula] = _is_equal,
) -> Iterator[Difference]:
    """Yield the condition under which each of these ghosts differs between two states."""
    for ref, declared, fields in list_owners(new):
        old_fields = old.shared if ref is None else old.processes[ref]
        for field in declared:
            key = ref.cluster if ref else "", field.name
            if key in ghosts and field.name in fields:
                before, now = old_fields[field.name], fields[field.name]
                is_same = implies(before, now) if key in flags.keys else agree(field.type, before, now)
                yield Difference(_spell_field(field.name), field.type, before, now, neg(is_same))


def _describe_state(title: str, state: SymbolicState, decode: Decode) -> Iterator[str]:
    for ref, declared, fields in list_owners(state):
        shown = [field for field in declared if field.name in fields and not field.name.startswith(PREFIX)]
        values = [f"{_spell_field(field.name)} = {show(decode(field.type, fields[field.name]))}" for field in shown]
        if values:
            yield f"  {title}{'shared' if ref is None else repr(ref)}: {', '.join(values)}"
    for route in state.context.routes if state.network is not None else ():
        sent = ir.SentT(route.message)
        for label, network in (("under way", state.network), ("sent", state.sent)):
            messages = decode(ir.SetT(sent), network.under_way(sent)) if network is not None else ()
            for each in messages:
                if (each.sender, each.to) == route.ends:
                    yield f"  {title}{label}: {show(each.message)} from {each.sender!r} to {each.to!r}"


def _spell_field(name: str) -> str:
    """Return the name of a field, or words for one that the library has declared."""
    if name.startswith(PREFIX):
        return "the state of a timer"
    for prefix, owner in ((HISTORY_PREFIX, "recorded"), ("_refinement_", "refinement")):
        if name.startswith(prefix):
            return f"the {owner} {name.removeprefix(prefix).replace('_', ' ')}"
    return name


def _list_argument_types(function: ir.Function) -> list[ir.Type]:
    owners = [function.owner] if function.owner else []
    return [*owners, *(parameter.type for parameter in function.parameters)]


def _without_ranges(type_: ir.Type) -> ir.Type:
    """Return the type of the numbers that a caller can pass, which no annotation limits."""
    match type_:
        case ir.Int():
            return ir.Int()
        case ir.OptionalT(item=item):
            return ir.OptionalT(_without_ranges(item))
        case ir.TupleT(items=items):
            return ir.TupleT(tuple(map(_without_ranges, items)))
    return type_


def _list_members(context: EncodingContext, type_: ir.ProcessT) -> list[Ref[Any] | None]:
    return [ref for ref in context.refs if context.class_of(ref).type.classes[0] in type_.classes]


def list_actors(context: EncodingContext, cluster: str) -> Sequence[Ref[Any] | None]:
    """Return the processes for which to ask. One stands for all that neither version tells apart."""
    if not cluster:
        return [None]
    members = context.cluster(cluster)
    return members if cluster in context.program.asymmetric else members[:1]


def _avoids(type_: ir.Type, value: Value, classes: Collection[type]) -> Formula:
    """Encode that no union in a record or tuple has a record of these classes."""
    match type_:
        case _ if value is None or not classes:
            return True
        case ir.UnionT(items=records):
            pairs = zip(records, value.items, strict=True)
            return all_of(neg(variant.present) for record, variant in pairs if record.cls in classes)
        case ir.RecordT(items=items) | ir.TupleT(items=items):
            return all_of(_avoids(item, part, classes) for item, part in zip(items, value.items, strict=True))
    return True
