"""A stand-in for the modelling language, in which declarations only record their arguments."""

import ast
import re
import sys
from dataclasses import dataclass, field
from functools import cache
from types import GenericAlias, SimpleNamespace
from typing import NamedTuple

MARKS = """action assume between_crashes constraint design_rule failure fits from_client history initial invariant
lemma operator_action quorum receive recovery_goal restart retransmission step_invariant
timer""".split()  # noqa: SIM905  # shorter than a list


class Disabled(Exception):
    """A guard is false."""


class Ref:
    __class_getitem__ = classmethod(GenericAlias)

    def __init__(self, cluster, index):
        self.cluster, self.index = cluster, index

    def __repr__(self):
        return f"{self.cluster}[{self.index}]"


identity = cache(Ref)


class Symbol:
    def __init_subclass__(cls, size):
        cls.size, cls.nth = size, staticmethod(cache(lambda index: cls()))


class Map(dict):
    def __or__(self, other):
        return Map({**self, **other})


class Cluster:
    __class_getitem__ = classmethod(GenericAlias)

    def __init__(self, processes):
        self._processes = {process.id: process for process in processes}

    def __iter__(self):
        return iter(self._processes.values())

    def __len__(self):
        return len(self._processes)

    def __getitem__(self, ref):
        return self._processes[ref]


class Sent(NamedTuple):
    """A message. In an outbox, None in its place stands for a disconnect."""

    sender: Ref
    to: Ref
    message: object


class Process:
    """The oracle sets `id`, `_classes` (the class of every process), `_outbox`, `_is_down` and `_is_faulty`."""

    @property
    def peers(self):
        return frozenset(ref for ref in self._classes if ref.cluster == self.id.cluster and ref is not self.id)

    def members(self, of):
        return frozenset(ref for ref, cls in self._classes.items() if issubclass(cls, of))

    def is_quorum(self, members):
        clusters = {ref.cluster for ref in members}
        if len(clusters) > 1:
            raise ValueError("members of several clusters")
        return 2 * len(members) > sum(ref.cluster in clusters for ref in self._classes)

    def send(self, to, m):
        self._outbox.append(Sent(self.id, to, m))

    def disconnect(self, peer):
        self.send(peer, None)

    def broadcast(self, m, to=None):
        for receiver in self.peers if to is None else self.members(to):
            self.send(receiver, m)


@dataclass
class Bag:
    duplicates: int | str = 0
    loses: bool = False
    copies: int | str | None = None
    capacity: int | str | None = None


@dataclass
class MessageSet(Bag):
    copies: int = 1


@dataclass
class Fifo(Bag):
    pass


@dataclass
class Crash:
    times: int | str = 1
    of: type = Process
    stays_down: bool = False


@dataclass
class LostDisk(Crash):
    promised: bool = False


@dataclass
class Partition:
    times: int | str = 1


@dataclass
class Byzantine:
    at_most: int | str = 1
    of: type = Process
    times = 0


@dataclass
class Clocks:
    drift: int | str
    faulty: int | str = 0

    @property
    def times(self):
        return self.faulty


@dataclass(frozen=True)
class Timer:
    """`age` is None until the step that starts it ends. `line` tells apart the timers of one step."""

    duration: int
    age: object = None
    line: int = field(default_factory=lambda: sys._getframe(2).f_lineno)


class Protocol:
    """The oracle sets `_sent`, `_under_way` and `_domain`."""

    network = Bag()
    faults = invariants = step_invariants = lemmas = ()

    def sent(self, kind):
        return frozenset(each for each in self._sent if isinstance(each.message, kind))

    def under_way(self, kind):
        return frozenset(each for each in self._under_way if isinstance(each.message, kind))

    def domain(self, of):
        return tuple(self._domain(of))


class Range(NamedTuple):
    lo: int | str
    hi: int | str


class AtMost(NamedTuple):
    length: int | str


class Declared(NamedTuple):
    """A call such as `durable(0)` or `cluster(3)`."""

    kind: str
    value: object


def require(condition):
    if not condition:
        raise Disabled


def present(value):
    require(value is not None)
    return value


def message(cls=None, *, signed=False):
    if cls is None:
        return lambda later: message(later, signed=signed)
    cls.is_signed = signed
    return dataclass(frozen=True)(cls)


def heard(process, m, where=lambda _: True):
    """Ask the process's `_hear`, which an oracle with inboxes sets."""
    return process._hear(lambda each: type(each) is m and where(each) if isinstance(m, type) else each == m)


def marks(function):
    """Return the options of each decorator of a function, by the decorator's name."""
    return getattr(function, "marks", {})


def _decorator(name):
    def decorate(function=None, **options):
        if function is None:
            return lambda later: decorate(later, **options)
        function.marks = {**marks(function), name: options}
        return function

    return decorate


_NAMES = {
    **{each.__name__: each for each in (Ref, Symbol, Map, Cluster, Process, Protocol, Range, AtMost, require, present)},
    **{each.__name__: each for each in (Bag, MessageSet, Fifo, Crash, LostDisk, Partition, Byzantine, message, heard)},
    **{name: _decorator(name) for name in MARKS},
    **{
        kind: lambda value, kind=kind: Declared(kind, value)
        for kind in ("durable", "volatile", "ghost", "shared", "parameter", "derived", "cluster", "every")
    },
    "Clocks": Clocks,
    "Timer": Timer,
    "record": dataclass(frozen=True),
    "rank": lambda ref: ref.index,
    "is_down": lambda process: process._is_down,
    "is_faulty": lambda process: process._is_faulty,
    "vacuous_unless": lambda witness, required=False: _decorator("witness")(test=witness, required=required),
}


def run_module(source):
    """Execute a model's source with this module in place of quorate. Return its `Model`, `names` and `tree`."""
    names = {**_NAMES, "__name__": __name__}
    tree = ast.parse(re.sub(r"(?m)^from quorate\S* import (\([^)]*\)|.*)", "", source))
    exec(compile(tree, "<model>", "exec"), names)
    return SimpleNamespace(Model=names["Model"], names=names, tree=tree)
