"""What the properties see in a state: the answers to requests, and the values of the fields that they read."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import fields
from typing import Any, NamedTuple

from ....models.language import Protocol
from ....models.language.fields import StorageClass
from ....models.semantics import State
from ....models.semantics.domains import NamedDomain
from ....models.semantics.shape import Shape
from ....models.semantics.timers.timing import HIDDEN
from ....traces.display.model_values import show
from ....traces.explanation.operations import format_request, records_operations
from ...definitions.declarations import list_fields, walk_domain
from ...definitions.parts import Renames, make_name, split_name
from .encoding import encode_value, fields_of, in_both
from .pair import Pair
from .side import Side

HISTORY = "past"

_TIMING = "client", "begun", "ended"


class Observation(NamedTuple):
    """A value of a field, or an answer and how often one run gives it, in terms that both versions share."""

    subject: str
    value: Hashable
    times: int = 1


class Observer:
    """The observations of one `side` of a pair. `seen` has each with its text, in the order of their first states."""

    def __init__(self, pair: Pair, side: Side, protocol: Protocol, *, with_ghosts: bool) -> None:
        assert pair.base.system is not None
        assert pair.candidate.system is not None
        self._renames: Renames = pair.renames if side is pair.base else {}
        self._common = in_both(fields_of(pair.base.system, pair.renames), fields_of(pair.candidate.system, {}))
        checked = _list_checked_fields(pair, with_ghosts=with_ghosts)
        with side.version.imported.activate():
            shape = Shape(protocol)
        owners: list[tuple[int | None, str, Sequence[NamedDomain]]] = [(None, "", shape.fields)]
        owners += [(number, ref.cluster, shape.shapes[ref.cluster].fields) for number, ref in enumerate(shape.refs)]
        self._slots: list[tuple[int | None, int, str]] = []
        for process, cluster, declared in owners:
            for position, field in enumerate(declared):
                name = make_name("field", cluster, field.name)
                if (own := self._renames.get(name, name)) in checked:
                    self._slots.append((process, position, ".".join(split_name(own)[1])))
        self._has_history = records_operations(pair.base.system) and records_operations(pair.candidate.system)
        self._known: set[tuple[str, Any]] = set()
        self.seen: dict[Observation, str] = {}

    def visit(self, state: State) -> bool:
        """Add the observations of a state. Return False, since no state is a target."""
        for process, position, name in self._slots:
            value = (state.shared if process is None else state.processes[process])[position]
            if (name, value) in self._known:
                continue
            self._known.add((name, value))
            if name == HISTORY and self._has_history:
                for observation, text in self._list_answers(value):
                    self.seen.setdefault(observation, text)
            else:
                self.seen.setdefault(Observation(name, self._encode(value)), f"reaches {name} = {show(value)}")
        return False

    def shows(self, observation: Observation, state: State) -> bool:
        """Visit a state, and return whether an observation has been made by then."""
        self.visit(state)
        return observation in self.seen

    def _list_answers(self, past: tuple[Any, ...]) -> Iterator[tuple[Observation, str]]:
        counts = Counter[Hashable]()
        for operation in past:
            if operation.ended is None:
                continue
            items = [getattr(operation, field.name) for field in fields(operation) if field.name not in _TIMING]
            encoded = self._encode(tuple(items))
            counts[encoded] += 1
            request = format_request(operation)
            text = f"answers {request}"
            if not getattr(operation, "writes", False):
                text += f" with {show(items[-1])}"
            if counts[encoded] > 1:
                text += f" {counts[encoded]} times in one run"
            kind = encoded[0][0] if hasattr(operation, "request") else operation.writes
            yield Observation(f"{HISTORY} {kind}", encoded, counts[encoded]), text

    def _encode(self, value: object) -> Any:
        return encode_value(value, self._common, self._renames)


def _list_checked_fields(pair: Pair, *, with_ghosts: bool) -> set[str]:
    """Return the candidate's names of the fields that the base's properties read and that keep their type."""
    old, new = pair.base.definitions, pair.candidate.definitions
    assert old.compiled is not None
    program = old.compiled.program
    properties = (*program.invariants, *program.step_invariants, *program.temporal)
    read = old.compiled.list_read(declared.function for declared in properties)
    old_kinds, new_kinds = _list_kinds(old.shape), _list_kinds(new.shape)
    checked = set()
    for name in read & old_kinds.keys():
        own, field = pair.renames.get(name, name), split_name(name)[1][-1]
        is_wanted = with_ghosts or old.storage[name] is not StorageClass.GHOST
        if is_wanted and new_kinds.get(own) == old_kinds[name] and not field.startswith(HIDDEN):
            checked.add(own)
    return checked


def _list_kinds(shape: Shape) -> dict[str, list[type]]:
    return {
        make_name("field", cluster, field.name): [type(part) for part in walk_domain(field.domain)]
        for cluster, field, _ in list_fields(shape)
    }
