"""The interface between generated model code and the engine's kernels.

`lower` generates `step`, `state_verdict`, `outside`, `witness`, `ready` and, with symmetry, `canon`. For an unbounded
network it adds `spare`, `still`, `observed`, `receive` and `rename_message_set`. Code for random walks adds
`fixed_move`, `open_moves`, `attempt`, `contact`, `note_sleepers`, `changed_sections`, `changed_fields`,
`drops_message`, `rewrites`, `is_visible` and `stale_timer`, and for gradual rounds `highest_counter`, `correct_actors`
and `disagreement`.

The functions here are declarations: kernels import them for their signatures and are linked with the generated
definitions. Their Python bodies never run, and raise in case one is called by mistake. `s` is a packed state and `m` is
scratch memory, which must start zeroed and carries results from one call to the next. An entry is the outcome of one
step: a tag and, if the step succeeded, a successor state.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Any, Protocol

from ...core.stored_state import FieldPosition, StateReader
from ...semantics import State, System
from ..dialect.intrinsics import Word, Words
from .interned_steps import Isolation

# Bits of an entry's tag.
KIND = 3
"""Mask that selects STATE, CUT or FAILURE."""
STATE = 0
CUT = 1
"""A step pruned by a bound."""
FAILURE = 2
"""A step that raised an error."""
STEP_ERROR = 4
"""Evaluating a step invariant raised an error."""
SAME = 8
"""The successor equals the source state."""
BRANCHES_AT = 4
"""Bit offset of four bits that depend on the branches taken in a candidate change. Only code for walks sets them."""
NUMBER_AT = 8
"""Bit offset of the index of the step's title, or of the bound that pruned it."""
NUMBER = 0xFFFFFF
"""Mask of that index."""
STEPS_AT = 32
"""Bit offset of the mask of violated step invariants."""

# Bits of the verdict that `state_verdict` returns.
WITHIN = 1
"""The state satisfies every constraint."""
ERROR = 2
"""Evaluating a property or constraint raised an error."""
UNSURE = 4
"""The reference engine must decide. The index of the undecided predicate replaces the invariant mask."""
STATES_AT = 3
"""Bit offset of the mask of violated invariants."""
SITE_AT = 32
"""Bit offset, in an `UNSURE` verdict, of the number of the site at which the predicate gave up."""

# Each property needs one bit of a non-negative word.
MAX_INVARIANTS = 63 - STATES_AT
MAX_STEP_INVARIANTS = 63 - STEPS_AT
MAX_WITNESSES = 63

FULL_NETWORK = "the room for messages"
"""The bound that prunes a step of a walk instead of overflowing the slots. The reference engine has no such bound."""

MAX_SENT = 64
"""Maximum messages sent per step before falling back to the reference engine."""

SAMPLES = "SAMPLES"
"""The model's constant that locates the samples, which fill the rest of `m`: a flag for new ones, then a row per probe.

A row is zero until its probe fires. Then it has the step's title plus one, the spot of the received message plus one
(zero unless the step came from `receive`), and the state before the step.
"""
SAMPLE_HEAD = 2

FIXED_MOVES = "FIXED_MOVES"
"""The model's constant that counts the moves of actions. Only code for random walks has it."""
SHUFFLED_MOVES = "SHUFFLED_MOVES"
"""The model's constant that is present if a move can stand for many steps, among which `attempt` chooses by luck."""
LARGEST_GROUP = "LARGEST_GROUP"
"""The model's constant that is present if members of a group act in place of processes. It counts those of one."""
CHAINED_TITLES = "CHAINED_TITLES"
"""The model's constant with the mask of the members' actions that spend no budget."""
TITLE_BITS = 62
"""The bits of a mask of titles. Further titles share them."""
LUCK_AT = 24
"""Bit offset of a positive random number in the move that `attempt` receives. Without one, it takes all those steps."""
MOVE_AT = 24
"""Bit offset of a move's section or number. The bits below have its title, its actor, and a sender or peer."""
MOVE_NUMBER = (1 << 24) - 1
NAME_AT, NAME_BITS = 48, 14
"""Bit offset and size of a hash of the message that an open move delivers. It is zero for any other move."""
ACTOR_AT = 12
SENDER_AT = 18
"""Bit offsets of these actors, which are numbered like sections. Zero stands for none."""
MOVE_TITLE = (1 << ACTOR_AT) - 1
DELIVERY = 0
SEND = 1
MEETING = 2
"""The results of `contact`."""
SHORTENED = 1
REPLACED = 2
"""The results of `rewrites`."""
MAX_SECTION = 62
"""Section 0 has the protocol's actions, and each later one those of a process. Further actors share the last."""

# Statuses of `local_move`. Any other means that the step failed or was pruned.
LOCAL_DONE = 0
LOCAL_DISABLED = 1
LOCAL_DISABLED_LATE = 2
LOCAL_FAILED = 3
LOCAL_UNSURE = 4
LOCAL_CUT = 8
"""`LOCAL_CUT + n` means that bound number `n` pruned the step."""

# The kinds of step for `after_step`, and the properties for `in_state`.
AFTER_CRASH = 1
AFTER_STUTTER = 2
ON_CONTROL = 1
ON_MESSAGES = 2

HASH_START = 0x9E3779B97F4A7C15 - 2**64
HASH_ONE = 0xBF58476D1CE4E5B9 - 2**64
HASH_TWO = 0x94D049BB133111EB - 2**64
"""The keys for hash seed 0, which checkpoints depend on. A model's constants of the same names override them."""


def hash_keys(seed: int) -> dict[str, int]:
    """Return the start value and the odd multipliers of the fingerprint function that a seed selects.

    The multipliers vary too: a difference between states that one of them hides would be hidden from any start value.
    """
    keys = {"HASH_START": HASH_START, "HASH_ONE": HASH_ONE, "HASH_TWO": HASH_TWO}
    digests = {name: hashlib.sha256(f"{name} {seed}".encode()).digest()[:8] for name in keys}
    if not seed:
        return keys
    return {name: int.from_bytes(digest, signed=True) | 1 for name, digest in digests.items()}


# The functions that raise `NotImplementedError` only declare signatures. Each model's generated code defines them.
def step(s: Words, m: Words, out: Words, tags: Words) -> Word:
    """Write a state's entries and tags. Return their count, or a negative number to defer to the reference engine."""
    raise NotImplementedError


def state_verdict(s: Words, m: Words) -> Word:
    """Evaluate the constraints and invariants, and return a verdict."""
    raise NotImplementedError


def outside(s: Words, m: Words) -> Word:
    """Return the bound index of the first failing constraint. At least one must fail."""
    raise NotImplementedError


def witness(s: Words, m: Words, unseen: Word) -> Word:
    """Return the mask of the `unseen` witnesses that the state satisfies.

    Return -1 on an error, or a negated `UNSURE` verdict to defer to the reference engine.
    """
    raise NotImplementedError


def canon(s: Words, m: Words) -> Word:
    """Canonicalise a state in place and return the index of the permutation applied."""
    raise NotImplementedError


def spare(s: Words) -> Word:
    """Remove dead messages from a state on an unbounded network."""
    raise NotImplementedError


def still(s: Words, m: Words) -> Word:
    """Return whether stuttering steps are invisible to all histories and step invariants."""
    raise NotImplementedError


def observed(i: Word) -> Word:
    """Return the mask of the messages that properties read in message word `i`."""
    raise NotImplementedError


def ready(s: Words, m: Words) -> Word:
    """Prepare scratch memory for `receive`, `open_moves` and `attempt`."""
    raise NotImplementedError


def receive(s: Words, m: Words, out: Words, tags: Words, spot: Word) -> Word:
    """Like `step`, for the delivery of the message with bit index `spot` (word * 64 + bit)."""
    raise NotImplementedError


def rename_message_set(u: Words, v: Words, r: Word) -> Word:
    """Apply permutation `r` from `canon` to message set `u`, writing to `v`."""
    raise NotImplementedError


def fixed_move(move: Word) -> Word:
    """Return the title and section of an action's move."""
    raise NotImplementedError


def open_moves(m: Words, moves: Words) -> Word:
    """Write the titles and numbers of the moves that depend on the state, such as deliveries. Return their count."""
    raise NotImplementedError


def attempt(s: Words, m: Words, out: Words, tags: Words, n: Word, move: Word) -> Word:
    """Like `step`, for one move, whose entries follow the first `n`."""
    raise NotImplementedError


def contact(title: Word) -> Word:
    """Return what the moves with this title do with their second actor, as `ir.actors.Contact` describes."""
    raise NotImplementedError


def note_sleepers(m: Words, actors: Word) -> Word:
    """Make the moves that have luck skip the arguments with a set, such as a quorum, that has one of these actors."""
    raise NotImplementedError


def changed_sections(a: Words, b: Words) -> Word:
    """Return the mask of the actors whose fields differ between two states."""
    raise NotImplementedError


def changed_fields(a: Words, b: Words) -> Word:
    """Return a mask of the fields that differ between two states, in any actor."""
    raise NotImplementedError


def field_digest(s: Words, field: Word) -> Word:
    """Return a positive hash of a field in all actors, given its bit in `changed_fields`, or 0 if there is none."""
    raise NotImplementedError


def stale_digests(changed: Word) -> Word:
    """Return a mask of the fields whose digests may depend on the `changed` ones."""
    raise NotImplementedError


def drops_message(a: Words, b: Words) -> Word:
    """Return whether a bag that has room to spare in the first state holds fewer messages in the second."""
    raise NotImplementedError


def rewrites(a: Words, b: Words) -> Word:
    """Return SHORTENED or REPLACED if a sequence of some actor has lost an item between two states, or else 0."""
    raise NotImplementedError


def is_visible(a: Words, b: Words) -> Word:
    """Return whether two states differ in the messages, the faults or a field that a guarantee reads."""
    raise NotImplementedError


def highest_counter(s: Words) -> Word:
    """Return the highest round number in any field, or -1."""
    raise NotImplementedError


def disagreement(s: Words, m: Words) -> Word:
    """Return the number of items in which two actors contradict each other, summed over the fields."""
    raise NotImplementedError


def stale_timer(s: Words) -> Word:
    """Return the last timer, counted from 1, that runs in a process whose round half of its cluster has left, or 0."""
    raise NotImplementedError


def correct_actors(s: Words) -> Word:
    """Return the mask of the actors that are not Byzantine, which are numbered like sections."""
    raise NotImplementedError


def local_move(m: Words, me: Word, move: Word, code: Words) -> Word:
    """Run an action or crash of process `me` in isolation, or for move -1 deliver `code`. Return a status."""
    raise NotImplementedError


class FallbackRequired(Exception):
    """The machine code cannot evaluate a state or represent a successor, so the run needs the reference engine.

    `asked` names the property or constraint concerned, if any, and `site` numbers the point at which it gave up.
    """

    def __init__(self, what: str, asked: str = "", site: int = 0) -> None:
        super().__init__(what)
        self.site = site
        self.asked = asked


class CodeText(Protocol):
    """Generated kernel source (`text`, `constants`, `tables`) and its metadata.

    A state has `words` words. Those from index `messages_at` hold the message set of an unbounded network, which
    properties read if `observes`. A state has at most `out` entries, and the code needs `scratch` cells.

    Tags index `titles` and `bounds`. Mask bits index `properties`, `step_properties` and `witnesses`. Code with
    an `isolation` can also be searched on interned states.
    """

    @property
    def words(self) -> int: ...
    @property
    def messages_at(self) -> int: ...
    @property
    def observes(self) -> bool: ...
    @property
    def out(self) -> int: ...
    @property
    def scratch(self) -> int: ...
    @property
    def titles(self) -> tuple[str, ...]: ...
    @property
    def bounds(self) -> tuple[str, ...]: ...
    @property
    def properties(self) -> tuple[str, ...]: ...
    @property
    def step_properties(self) -> tuple[str, ...]: ...
    @property
    def witnesses(self) -> tuple[str, ...]: ...
    @property
    def text(self) -> str: ...
    @property
    def constants(self) -> Mapping[str, int]: ...
    @property
    def tables(self) -> Mapping[str, tuple[int, ...]]: ...
    @property
    def isolation(self) -> Isolation | None: ...


@dataclass(frozen=True)
class PortableCode:
    """A picklable `CodeText`."""

    words: int
    messages_at: int
    observes: bool
    out: int
    scratch: int
    titles: tuple[str, ...]
    bounds: tuple[str, ...]
    properties: tuple[str, ...]
    step_properties: tuple[str, ...]
    witnesses: tuple[str, ...]
    text: str
    constants: Mapping[str, int]
    tables: Mapping[str, tuple[int, ...]]
    isolation: Isolation | None = field(default=None, kw_only=True)

    @classmethod
    def of(cls, code: CodeText) -> PortableCode:
        """Copy the picklable fields of `code`."""
        return cls(**{member.name: getattr(code, member.name) for member in fields(cls)})


@dataclass(frozen=True)
class TableCode:
    """The generated code of a search over tables of local transitions, which `lower.tabulated` describes.

    `addresses` locates parts of scratch memory. `viewed` has the fields that are read after a step.
    """

    text: str
    tables: Mapping[str, tuple[int, ...]]
    addresses: Mapping[str, int]
    bounds: tuple[str, ...]
    properties: tuple[str, ...]
    step_properties: tuple[str, ...]
    witnesses: tuple[str, ...]
    viewed: frozenset[str]
    sites: tuple[Any, ...]
    """The points at which the code defers to the reference engine."""


class CellLayout(Protocol):
    """The interface of `layout.StateLayout` for the table search: the cells of each part of a state."""

    system: System
    cells: int
    shared: int

    @property
    def records(self) -> Mapping[str, Any]: ...
    @property
    def faults(self) -> Sequence[Any]: ...
    @property
    def envelopes(self) -> Any: ...
    def base(self, number: int) -> int: ...
    def flatten(self, state: State) -> list[int]: ...
    def cell_ranges(self) -> list[tuple[int, int]]: ...
    def list_lasting_cells(self) -> list[int]: ...


class ModelCode(CodeText, Protocol):
    """Generated code together with its state encoding."""

    def encode(self, state: State) -> list[int]:
        """Pack a state. Raises: `FallbackRequired` if it does not fit."""
        ...

    def decode(self, words: list[int]) -> State:
        """Unpack a state."""
        ...

    def make_reader(self) -> StateReader:
        """Return a reader of packed states, each given as one integer with the first word lowest."""
        ...

    def mask_fields(self, fields: Iterable[FieldPosition]) -> list[list[int]]:
        """Return, for each field and each word of a packed state, the bits that belong to the field."""
        ...


def undecided_error(code: CodeText | TableCode, verdict: int) -> FallbackRequired:
    """Build the error for a verdict that the machine code could not decide.

    An `UNSURE` verdict indexes invariants, then witnesses, then bounds. Any other verdict means that a step was the
    cause.
    """
    if not verdict & UNSURE:
        return FallbackRequired("the machine code could not take a step")
    asked = (*code.properties, *code.witnesses, *code.bounds)[verdict % (1 << SITE_AT) >> STATES_AT]
    return FallbackRequired(f"the machine code could not evaluate {asked}", asked, verdict >> SITE_AT)


def names_in(mask: int, names: Sequence[str]) -> list[str]:
    """Return the names whose bits are set in `mask`."""
    return [name for i, name in enumerate(names) if mask >> i & 1]
