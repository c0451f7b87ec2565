"""Find the bounds of types that are claims, and that claim less after a change.

    permits: int = design_limit(2)
    in_use: Annotated[int, Range(0, "permits")]        # fails with a permit too many
    in_use: Annotated[int, Range(0, "permits + 1")]    # says less

`limits` has the opposite direction, in which a narrower type prunes more.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, NamedTuple

from ....models.language import ModelError
from ....models.language.arithmetic import evaluate_bound, names_in
from ....models.language.domains import Bound
from ....models.language.limits import is_limit
from ....models.language.parameters import dependent_parameters, override_parameters, without_derived
from ....traces.display.model_values import format_bounds
from ...definitions.declarations import walk_domain
from ...definitions.parts import rename, split_name
from ...ir.callgraph import walk_reachable
from ...parameters import ParameterKind
from ...parameters.reads import ParameterReads
from ...semantics import domains as d
from .limits import START, Limit, list_domains
from .pair import RAISE, Pair
from .side import Side
from .weakening import Weakening

Values = Mapping[str, Any]


class _End(NamedTuple):
    """One end of a range or the limit on a length, in the type of a field."""

    label: str
    quantity: str
    rule: Bound

    def __str__(self) -> str:
        return f"{self.quantity} of {self.label}"

    def evaluate(self, parameters: Values) -> int:
        return self.rule if isinstance(self.rule, int) else evaluate_bound(self.rule, parameters)

    def is_wider(self, value: int, before: int) -> bool:
        return value < before if self.quantity == START else value > before


class _Point(NamedTuple):
    """The parameters at which both versions are compared, and the words for how they differ from the declared ones."""

    old: Values
    new: Values
    where: str = ""


def list_weaker_claims(pair: Pair) -> Iterator[Weakening]:
    """Yield the types that allow more beyond a design limit or a literal, or that no longer have a limit.

    The type of an undeclared limit may widen, since a check takes the steps beyond it either way.
    """
    before, now = dict(_list_ends(pair.base)), dict(_list_ends(pair.candidate))
    points = list(_list_points(pair))
    old_names = {pair.renames.get(limit.name, limit.name) for limit in before}
    added = [end for limit, end in now.items() if limit.name not in old_names]
    for limit, old in before.items():
        is_declared = _is_declared(pair.base, old)
        is_literal = isinstance(old.rule, int)
        if not (is_declared or is_literal or _highest_kind(pair.base, old) >= ParameterKind.ENFORCED):
            continue
        new = now.get(limit._replace(name=pair.renames.get(limit.name, limit.name)))
        if new is None:
            # A field that the base had makes a claim of its own. It stands in only for one that never changed.
            others = now.values() if _is_constant(pair.base, limit.name) else added
            if is_declared and not any(_is_as_strict(pair, old, other, points) for other in others):
                yield Weakening(f"removed {old}, which had the design limit {old.rule}")
        elif (is_declared or is_literal) and new.rule is not None and (text := _describe_widening(old, new, points)):
            yield Weakening(text, str(new.rule))
        elif not is_literal and _has_lost_limit(pair, old, new):
            yield Weakening(f"{new} no longer has the limit {old.rule}", str(new.rule))


def _describe_widening(old: _End, new: _End, points: list[_Point]) -> str:
    for point in points:
        before, now = old.evaluate(point.old), new.evaluate(point.new)
        if old.is_wider(now, before):
            verb = "lowered" if old.quantity == START else "widened"
            return f"{verb} {new} from {before} to {now}{point.where}"
    return ""


def _is_constant(side: Side, name: str) -> bool:
    """Return whether a name is that of a field which no code assigns."""
    code = side.definitions.compiled
    if code is None or split_name(name)[0] != "field":
        return False
    return not any(name in event.targets for step in code.steps for event in step.events)


def _is_as_strict(pair: Pair, old: _End, new: _End, points: list[_Point]) -> bool:
    """Return whether another type has the same design limit, as when a list takes the place of a counter."""
    is_same_end = (old.quantity == START) == (new.quantity == START)
    is_same_limit = _is_declared(pair.candidate, new) and _has_same_names(pair, old, new)
    return is_same_end and is_same_limit and not _describe_widening(old, new, points)


def _has_lost_limit(pair: Pair, old: _End, new: _End) -> bool:
    """Return whether other parameters bound a type, at which a check asks less."""
    if _has_same_names(pair, old, new):  # `list_changed_kinds` compares their kinds
        return False
    if _is_declared(pair.base, old):
        return not _is_declared(pair.candidate, new)
    return bool(names_in(new.rule)) and _highest_kind(pair.candidate, new) < ParameterKind.ENFORCED


def _has_same_names(pair: Pair, old: _End, new: _End) -> bool:
    return {rename(pair.renames, "parameter", name) for name in names_in(old.rule)} == set(names_in(new.rule))


def _is_declared(side: Side, end: _End) -> bool:
    return is_limit(end.rule, type(side.version.protocol))


def _highest_kind(side: Side, end: _End) -> ParameterKind:
    kinds = (side.kinds.get(name, ParameterKind.BOUND) for name in names_in(end.rule))
    return max(kinds, default=ParameterKind.BOUND)


def _list_ends(side: Side) -> Iterator[tuple[Limit, _End]]:
    for name, label, domain, is_chosen in list_domains(side.instance.shape):
        if is_chosen:  # a wider choice only adds steps
            continue
        ends = []
        for part in walk_domain(domain):
            if isinstance(part, d.IntDomain):
                ends += [_End(label, "the range", part.rule), _End(label, START, part.floor_rule)]
            elif isinstance(part, d.SequenceDomain):
                ends.append(_End(label, "the length", part.rule))
        counts = Counter[str]()
        for end in ends:
            yield Limit(name, end.quantity, counts[end.quantity]), end
            counts[end.quantity] += 1


def _list_points(pair: Pair) -> Iterator[_Point]:
    """Yield the candidate's parameters, and those with each in turn raised, since two rules may agree at one value.

    A parameter that the protocol moves with gets the candidate's value in both, unless it is a limit that has risen.
    """
    old, new = pair.base.version.protocol, pair.candidate.version.protocol
    read, given = _list_read_by_protocol(pair.candidate), without_derived(type(new), new.parameters)
    followed, common = {}, {}
    for name, value in old.parameters.items():
        own = rename(pair.renames, "parameter", name)
        if type(value) is not int or type(new.parameters.get(own)) is not int:
            continue
        is_read = not read.isdisjoint(dependent_parameters(type(new), [own]))
        if pair.base.kinds.get(name) is not ParameterKind.DECLARED_LIMIT:
            is_followed = is_read or own in given
        elif is_read and own in given and value < new.parameters[own]:
            is_followed = False  # a higher limit claims less
        else:
            is_followed = is_read
        if is_followed and value != new.parameters[own]:
            followed[name] = new.parameters[own]
        if own in given:
            common[name] = own
    before = old.parameters
    with suppress(ModelError):  # the base does not allow these values
        before = override_parameters(type(old), before, **followed)
    yield _Point(before, new.parameters)
    for name, own in common.items():
        higher = {own: new.parameters[own] + RAISE}
        with suppress(ModelError):
            raised = override_parameters(type(old), before, **{name: before[name] + RAISE})
            yield _Point(
                raised, override_parameters(type(new), new.parameters, **higher), f", with {format_bounds(higher)}"
            )


def _list_read_by_protocol(side: Side) -> set[str]:
    """Return the parameters that the behaviour depends on. Code that is not compiled may read any."""
    code = side.definitions.compiled
    if code is None:
        return set(side.version.protocol.parameters)
    nodes = [node for step in code.steps for node in step.protocol_nodes()]
    return ParameterReads(code.program).in_any_way(walk_reachable(code.program, *nodes))
