"""Lemma inference: find lemmas that make invariants inductive. The result is a suggestion for `prove` to check.

In a model with messages, one pass speaks of those sent so far, and has the derived candidates. The other speaks of
those in flight, and has the ghost sets. It suits a protocol that relies on a message being delivered only once, and
comes first if the model has lemmas and never calls `sent`.

Redundant lemmas are removed, and the search repeats with larger bounds until it needs no further lemma, in at most
three instances. For a proof of any size, a small cluster is raised to the first size from 4 to 7 that the model allows.
If that gives no proof, inference works at the declared size.
"""

from __future__ import annotations

import ast
import itertools
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.parameters import dependent_parameters, without_derived
from ....models.language.parsing import register_source
from ....models.language.proofs import with_lemmas
from ....models.language.protocol import explicit_parameters, model_globals
from ... import ir
from ...engines.symbolic.context import EncodingContext
from ...engines.symbolic.deadline import Deadline, Limit, LimitReached, Work, limited, scale_limit
from ...engines.symbolic.solving.instances import resize_clusters
from ...frontend.compile import lower_protocol
from ...frontend.scope import CompilationAborted
from ...frontend.timers.lowering import define_outlasts, lower_timers
from ...inference import source
from ...inference.candidates import Candidates
from ...inference.grammar import Grammar
from ...inference.search import Stop, find_first_gap, search_lemmas
from ...inference.slicing import sliced
from ...inference.terms import Namespace
from ...runtime.pool import run_forked
from ...semantics import State, System

SEARCH_SHARE = 0.9
"""The share of the limit in which lemmas are added. The rest is for finding out which of them are inductive."""

QUORUM_SIZES = range(4, 8)
"""The sizes at which to infer lemmas for a cluster of any size. The first that the model allows is taken.

Among three nodes, one vote besides a candidate's own elects it, so no lemma has to say what its set of votes holds.
"""


@dataclass(frozen=True)
class Inferred:
    """The result of lemma inference.

    `protocol` has the new members, and `source` is their text. `lemmas` names all the lemmas to use: kept seeds, other
    invariants of the model, and new lemmas. `dropped` names the seeds that are not among them.

    After a failure, `invariants` are those that the lemmas still make inductive. The search gave up the others at the
    `stops`, or `is_late`.
    """

    protocol: Protocol
    lemmas: tuple[str, ...]
    source: str
    dropped: tuple[str, ...]
    invariants: tuple[str, ...] = ()
    stops: tuple[Stop, ...] = ()
    is_late: bool = False


class _Draft(NamedTuple):
    """A result on its way from the worker. `names` are the globals of `source`."""

    source: str
    names: Mapping[str, Any]
    goals: tuple[str, ...]
    stops: tuple[Stop, ...] = ()
    is_late: bool = False


def infer_lemmas(
    protocol: Protocol,
    invariants: Sequence[str],
    seeds: Sequence[str],
    *,
    unbounded: Sequence[str],
    limit: Limit,
    seed: int,
    history: bool = False,
    hidden: Collection[str] = (),
    lists: bool = True,
    sampled: Protocol | None = None,
    on_failure: Callable[[Inferred], object] = lambda lemmas: None,
    heartbeat: Callable[[], None] = lambda: None,
) -> Inferred | None:
    """Search for lemmas that make the invariants inductive and, if possible, show that no step fails.

    `seeds` are declared lemmas to start from. `unbounded` names the parameters whose bounds the proof will lift. With
    `history`, the lemmas speak of the messages sent so far instead of those in flight. They read no `hidden` field.
    The search works in `sampled`, if given, which is the protocol at other sizes. The result keeps the protocol's own.
    `lists` is the option of the encoding.
    Return None if no lemmas are found within the `limit`; `on_failure` then gets what the search has achieved. The
    model must compile, and the names must exist.

    Raises: `ModelError` if the model cannot be encoded.
    """

    def work() -> Iterator[_Draft]:
        deadline = Deadline.after(scale_limit(limit, SEARCH_SHARE))
        with limited(limit):
            problem = _Problem(sampled or protocol, invariants, seeds, unbounded, seed, history, hidden, lists)
            yield from problem.search(deadline)

    drafts = [_Draft("", {}, ())]
    try:
        for draft in run_forked(work, heartbeat, None if isinstance(limit, Work) else limit):
            drafts.append(draft)
    except TimeoutError, LimitReached:  # the last draft stands
        drafts.append(drafts[-1]._replace(is_late=True))
    text, names, goals, stops, is_late = drafts[-1]
    lemmas = tuple(name for name in goals if name not in invariants)
    dropped = tuple(name for name in seeds if name not in (*lemmas, *invariants))
    inductive = tuple(name for name in invariants if name in goals)
    inferred = Inferred(extended_by(protocol, text, names), lemmas, text, dropped, inductive, stops, is_late)
    if len(inductive) == len(invariants):
        return inferred
    on_failure(inferred)
    return None


def instances_to_sample(protocol: Protocol, clusters: Sequence[str], unbounded: Sequence[str]) -> list[Protocol]:
    """Return the instances in which to search for lemmas that hold for any size of these clusters, the best first.

    The given one is always among them, since the search in a larger one may exceed its limits.
    """
    larger = protocol
    for size in QUORUM_SIZES:
        small = [name for name in clusters if larger.parameters[name] < QUORUM_SIZES[0]]
        larger = resize_clusters(larger, dict.fromkeys(small, size), unbounded)
    return [protocol] if larger is protocol else [larger, protocol]


def find_gap(
    protocol: Protocol,
    invariants: Sequence[str],
    lemmas: Sequence[str],
    *,
    unbounded: Sequence[str],
    limit: Limit,
    seed: int,
    history: bool,
) -> Stop | None:
    """Return the first CTI that the derived lemmas leave, or None if there is none or it is hard to find."""
    with suppress(ModelError, LimitReached), limited(limit):
        return _Problem(protocol, invariants, lemmas, unbounded, seed, history).find_gap()
    return None


def extended_by(protocol: Protocol, members: str, names: Mapping[str, Any]) -> Protocol:
    """Return the protocol with the members of a class body, which reads the global `names`."""
    if not members:
        return protocol
    cls = with_lemmas(type(protocol), members, names)
    extended = cls(**without_derived(type(protocol), protocol.parameters))
    extended._explicit = explicit_parameters(protocol)
    return extended


class _Problem:
    """A model with the ghost fields of one view of its messages, and the candidates for it."""

    def __init__(
        self,
        model: Protocol,
        invariants: Sequence[str],
        seeds: Sequence[str],
        unbounded: Sequence[str],
        seed: int,
        history: bool,
        hidden: Collection[str] = (),
        lists: bool = True,
    ) -> None:
        self._model = model
        self._invariants = invariants
        self._seeds = seeds
        self._seed = seed
        protocol = model
        cls = type(model)
        self._names = names = Namespace(model_globals(cls))
        compiler = _IncrementalCompiler(cls, names.values)
        self._ghosts = list((source.history if history else source.ghosts)(compiler.program, names))
        if self._ghosts:
            text = "\n\n".join(ghost.source for ghost in self._ghosts)
            protocol = extended_by(protocol, text, source.globals_used(text, names))
            compiler = _IncrementalCompiler(type(protocol), names.values)
        self._protocol = protocol
        free = dependent_parameters(cls, tuple(unbounded))
        program, stale = sliced(compiler.program, (*invariants, *seeds), [ghost.name for ghost in self._ghosts])
        self._context = EncodingContext(program, dict(protocol.parameters), free, failures=True, lists=lists)
        grammar = Grammar(self._context, names, stale.union(hidden), history)
        self._candidates = Candidates(protocol, grammar, compiler.compile, invariants, seed)

    def search(self, deadline: Deadline) -> Iterator[_Draft]:
        """Yield the results of `search_lemmas`."""
        protocol = self._protocol
        candidates = self._candidates
        results = search_lemmas(
            protocol, self._context, candidates, self._invariants, self._seeds, self._seed, deadline
        )
        for needs, stops, is_late in results:
            text, goals = source.write(needs, candidates.clauses, self._ghosts, self._names, type(protocol))
            on_model = tuple(_on_model(stop, self._model) for stop in stops)
            yield _Draft(text, source.globals_used(text, self._names), tuple(goals), on_model, is_late)

    def find_gap(self) -> Stop | None:
        """Return the result of `find_first_gap`."""
        goals = list(dict.fromkeys((*self._invariants, *self._seeds)))
        stop = find_first_gap(self._protocol, self._context, self._candidates, goals, self._seed)
        return stop and _on_model(stop, self._model)


def _on_model(stop: Stop, model: Protocol) -> Stop:
    """Remove what the search has added to the states of a model."""
    protocol = model.with_parameters(**without_derived(type(model), stop.protocol.parameters))
    return stop._replace(protocol=protocol, state=without_additions(stop.state, stop.protocol, protocol))


def without_additions(state: State, extended: Protocol, model: Protocol) -> State:
    """Return a state of an extended protocol without the ghost fields and the history that a model lacks."""
    system = System(model)
    names = (field.name for field in System(extended).shape.fields)
    values = dict(zip(names, state.shared, strict=True))
    state = state.with_shared(tuple(values[field.name] for field in system.shape.fields))
    return state if system.keeps_sent else state._replace(sent=frozenset())


class _IncrementalCompiler:
    """A program to which expressions are added one at a time, without compiling the model again."""

    def __init__(self, cls: type[Protocol], names: dict[str, Any]) -> None:
        program, self._functions = lower_protocol(cls)
        self.program = lower_timers(program, self._functions)
        self._names = names
        self._numbers = itertools.count()

    def compile(self, expression: str) -> ir.Property:
        """Compile a Boolean expression over `self`. Raises: `ModelError`."""
        name = f"candidate_{next(self._numbers)}"
        file = f"<{name}>"
        text = f"def {name}(self) -> bool:\n    return {expression}\n"
        tree = ast.parse(text, file)
        made = dict[str, Any]()
        register_source(file, text, tree)
        exec(compile(tree, file, "exec", dont_inherit=True), self._names, made)
        place = ir.Place(file, 1)
        errors = self._functions.errors
        errors.clear()
        with suppress(CompilationAborted):  # it has recorded an error
            function = self._functions.entry_point(made[name], ir.ProtocolT(self.program.cls), (), place)
        self._functions.check_aliases(self.program.assigns_items)
        if errors:
            raise errors[0]
        if self.program.timing:
            define_outlasts(self.program, self._functions, self.program.timing)
        return ir.Property(place, expression, function.name, None, False)
