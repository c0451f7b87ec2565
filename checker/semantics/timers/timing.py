"""The facts about a model's timers, and the ghost fields that they need."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import product
from types import GenericAlias
from typing import Annotated, Any, NamedTuple

from ....models.language import AtMost, Clocks, Map, Process, Protocol, Range, Ref, every
from ....models.language.arithmetic import evaluate_bound, names_in
from ....models.language.decorators import REFINEMENT_PREFIX
from ....models.language.domains import Bound
from ....models.language.protocol import Extension
from ....models.language.timers import MAX_TIMERS
from ..client_history import PREFIX as HISTORY_PREFIX

PREFIX = "_timing_"
"""The start of the names of generated fields and methods, which reports leave out."""

HIDDEN = (PREFIX, HISTORY_PREFIX, REFINEMENT_PREFIX)
"""The same for timers, client histories and refinements."""

FILE_PREFIX = "<timers-"

EXPIRY_PREFIX = "expire_"
"""The start of the name of the action in which a timer expires. The name of its field follows."""

START, SETTLE, RESTART = f"{PREFIX}start", f"{PREFIX}settle", f"{PREFIX}restart"
START_ENTRY = f"{PREFIX}start_entry"
HISTORY, ASSUMPTION = f"{PREFIX}history", f"{PREFIX}assumption"
STARTED, FAILED, EARLY = f"{PREFIX}started", f"{PREFIX}failed", f"{PREFIX}early"
TAG, ZONE, EXACT = f"{PREFIX}tag_", f"{PREFIX}zone", f"{PREFIX}exact"

Time = Annotated[int, Range(-(2**58), 2**58)]
"""A time in hundredths. A plain `int` in a collection would have 32 bits in machine code."""

STOPPED = -1
"""The tag of a field whose timer was stopped, if that could be mistaken for an early expiry."""

WHOLE = 7
"""The code of a margin that is the whole difference of two durations. A lower code counts periods of the shorter."""


def is_generated_file(name: str) -> bool:
    """Return whether a file name is that of the generated code of timers."""
    return name.startswith(FILE_PREFIX)


def declared_only[T](fields: Mapping[str, T]) -> dict[str, T]:
    """Return the fields that the model itself declares, without those of timers, histories and refinements."""
    return {name: value for name, value in fields.items() if not name.startswith(HIDDEN)}


class Durations(NamedTuple):
    """A set of durations with a small code for each, so that their size does not matter to any engine.

    If they are `known` expressions over parameters, the code is a position. Otherwise it is the duration less one.
    """

    known: tuple[str, ...]
    longest: Bound = 1

    @property
    def last_code(self) -> Bound:
        """An upper bound on the codes."""
        return len(self.known) - 1 if self.known else self.longest

    def decode(self, code: int, parameters: Mapping[str, Any]) -> int:
        """Return the duration with this code."""
        return evaluate_bound(self.known[code], parameters) if self.known else code + 1


class TimerField(NamedTuple):
    """A timer field of a cluster. `sources` are the fields whose timers it may come to hold, including itself.

    A field with `peers` is a map with a timer for each process of that class. Its entries share none with others, so
    their tags need not differ, and no tag depends on the order of the peers.
    """

    cluster: str
    name: str
    slot: int
    expiry: str
    sources: tuple[str, ...]
    durations: Durations
    peers: type | None = None

    @property
    def peer_type(self) -> Any:
        """The type of the keys of a map."""
        return GenericAlias(Ref, self.peers)

    @property
    def tag(self) -> str:
        """The ghost field that tells its timer from the others of its process, and from those one step earlier."""
        return TAG + self.name

    @property
    def code(self) -> str:
        """The ghost field with the code of its duration."""
        return f"{PREFIX}code_{self.name}"


class Ghost(NamedTuple):
    """A generated field."""

    name: str
    hint: Any
    default: object


class Timing(NamedTuple):
    """The timers of a model. `durations` has those of all fields, and `failure` names the step of a clock's failure."""

    fields: tuple[TimerField, ...]
    durations: Durations
    clocks: Clocks
    clusters: tuple[str, ...]
    failure: str
    parameters: frozenset[str]
    """The parameters that determine a duration or the accuracy of clocks."""
    is_exact: bool

    def of(self, cluster: str) -> list[TimerField]:
        """Return the timer fields of a cluster, by slot."""
        return [field for field in self.fields if field.cluster == cluster]

    @property
    def single(self) -> list[TimerField]:
        """The fields that hold one timer, and not a map of them."""
        return [field for field in self.fields if field.peers is None]

    @property
    def has_maps(self) -> bool:
        """Whether some field has a timer for each peer."""
        return len(self.single) < len(self.fields)

    @property
    def expiries(self) -> frozenset[str]:
        """The titles of the steps in which timers expire."""
        return frozenset(f"{field.cluster}.{field.expiry}" for field in self.fields)

    def margins(self, first: TimerField, second: TimerField) -> str:
        """Return the ghost field that says by how much the timers in one field outlast those in another."""
        return f"{PREFIX}margins_{self.fields.index(first)}_{self.fields.index(second)}"

    def bindings(self) -> dict[str, str]:
        """Return the parameters that generated code reads, by the name of their attribute in a process."""
        bounds = [self.clocks.drift]
        for durations in (self.durations, *(field.durations for field in self.fields)):
            bounds += [*durations.known, durations.longest]
        return {f"{PREFIX}parameter_{name}": name for bound in bounds for name in names_in(bound)}

    def process_ghosts(self, cluster: str) -> Iterator[Ghost]:
        """Yield the generated fields of a process."""
        own = self.of(cluster)
        for field in own:
            tags = Annotated[int, Range(STOPPED, len(own) * (len(own) + 1))]
            for name, hint in ((field.tag, tags), (field.code, Annotated[int, Range(0, field.durations.last_code)])):
                if field.peers:
                    yield Ghost(name, GenericAlias(Map, (field.peer_type, hint)), every(0))
                else:
                    yield Ghost(name, hint, 0)
        if own:
            codes = GenericAlias(tuple, (Annotated[int, Range(-1, self.durations.last_code)], ...))
            most_starts = MAX_TIMERS if any(field.peers for field in own) else len(own) + 1
            yield Ghost(STARTED, Annotated[codes, AtMost(most_starts)], ())

    def protocol_ghosts(self, classes: Mapping[str, type[Process]]) -> Iterator[Ghost]:
        """Yield the generated fields of the protocol, given the class of each cluster."""
        for pair in product(self.fields, repeat=2):
            identities = (cls for field in pair for cls in (classes[field.cluster], field.peers) if cls)
            owners = GenericAlias(tuple, tuple(GenericAlias(Ref, cls) for cls in identities))
            yield Ghost(self.margins(*pair), GenericAlias(dict, (owners, Annotated[int, Range(0, WHOLE)])), {})
        yield Ghost(EARLY, bool, False)
        if self.failure:
            yield Ghost(FAILED, frozenset[Ref[Process]], frozenset())
        if self.is_exact:
            keys = GenericAlias(tuple, (self.key_type(), self.key_type()))
            yield Ghost(ZONE, GenericAlias(dict, (keys, Time)), {})

    def key_type(self) -> Any:
        """Return the type that identifies a timer of any process: its owner, its field and, with maps, its peer."""
        slots = Annotated[int, Range(0, max(field.slot for field in self.fields))]
        return GenericAlias(tuple, (Ref[Process], slots, Ref[Process]) if self.has_maps else (Ref[Process], slots))

    def describe(self, parameters: Mapping[str, Any]) -> str:
        """Describe what a result assumes of clocks."""
        drift, faulty = (evaluate_bound(str(bound), parameters) for bound in (self.clocks.drift, self.clocks.faulty))
        failures = "no faulty clock"
        if faulty:
            failures = f"at most {faulty} faulty {'clocks' if faulty > 1 else 'clock'}"
        accuracy = f"a clock drift of at most {drift}%" if drift else "no clock drift"
        return f"{accuracy} and {failures}"


def describe_assumption(name: str, timing: Timing | None, parameters: Mapping[str, Any]) -> str:
    """Return the name of an assumption or, for the generated one, its content."""
    return timing.describe(parameters) if timing and name == ASSUMPTION else name


@dataclass(frozen=True)
class ExactTime(Extension):
    """The variant of a model in which every run has real times, at the cost of many more states."""

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {EXACT: True}
