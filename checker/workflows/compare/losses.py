"""Find what the properties get to see only in the base, although no property or premise has changed.

A server that stops answering the reads that would be stale is linearizable. So is one whose second read a new counter
prunes. The answers, the values of checked fields and the actions of specifications that each version reaches show it.

A short search of the model's own network comes first. It is exact, whereas the unbounded network may reach a lost value
by a repeated message. If it does not settle the question, both versions are searched with the reductions of the check.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from itertools import chain, islice
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.refinement import refinements_of
from ....traces import Trace
from ....traces.display.encoded_values import format_encoded_step
from ....traces.display.model_values import format_bounds, pluralise
from ....traces.stored.steps import encode_step
from ...core import LimitExceeded, Limits, ModelFailed, SearchResult
from ...core.watchdog import enforce_time_limit
from ...pipeline.plan import choose_network, list_pinned, message_parameters
from ...pipeline.request import CheckRequest, NetworkMode
from ...strategies.vacuity.mappings import NeverTaken, list_unmatched_actions
from ...strategies.vacuity.search import OtherViolation
from .lockstep import Lockstep
from .observations import Observer, Seen
from .pair import Pair
from .reach import SAMPLED_GENERATED, Method, Reach, Unfinished
from .side import Side
from .version import raise_bounds
from .weakening import Weakening

MAX_STATES = 50_000
"""The states of each short search."""

MAX_GENERATED = 1_000_000_000
"""The generated states of each reduced search. The check has finished the same search, so this is only a backstop."""

GROWTH = 20
"""The factor by which the search at higher bounds may exceed the one before, if that allows more."""

MAX_SHOWN = 3
"""The losses that are reported. Each needs a search for its run."""


class Losses(NamedTuple):
    """All that only the base reaches. `notes` says why nothing was compared, and `warnings` what stays unknown."""

    weakenings: tuple[Weakening, ...] = ()
    notes: tuple[str, ...] = ()
    warnings: tuple[Diagnostic, ...] = ()


class _Action(NamedTuple):
    """An action of the specification of a refinement."""

    refinement: str
    name: str


def find_losses(pair: Pair, lockstep: Lockstep, request: CheckRequest, *, with_ghosts: bool) -> Losses:
    """Compare what both versions reach, as a check with this request runs them. Raises: `KeyboardInterrupt`."""
    found: dict[str, Weakening] = {}

    def compare(method: Method) -> list[Diagnostic]:
        # The short search has only a limit on states, but it needs the same preparation as the others.
        clock = method.limits if method.is_reduced else _choose_limits(request)
        try:
            with enforce_time_limit(clock):
                return _LossFinder(pair, method, found, with_ghosts=with_ghosts).find()
        except LimitExceeded as reached:
            return [_warn(reached.stop)]

    notes: list[str] = []
    warnings: list[Diagnostic] = []
    try:
        is_settled = lockstep.statistics.complete and not lockstep.has_lost_steps
        if not is_settled:
            is_settled = not compare(Method(request, Limits(states=MAX_STATES)))
        for method in _list_methods(pair, request, is_settled=is_settled):
            warnings += compare(method)
    except OtherViolation:  # the check reports or expects it, or the change is its fix
        notes.append("what the properties see was not compared: an assertion fails")
    except ModelFailed as failed:
        notes.append(f"what the properties see was not compared: {failed.what}")
    except ModelError as error:
        warnings.append(_warn(error.what))
    return Losses(tuple(found.values()), tuple(notes), tuple(warnings[:1]))


def _list_methods(pair: Pair, request: CheckRequest, *, is_settled: bool) -> Iterator[Method]:
    """Yield the searches of the check that remain. If it `is_settled`, the declared network needs no other."""
    protocol = pair.candidate.version.protocol
    programs = [side.definitions.program for side in (pair.base, pair.candidate)]
    is_compiled = not any(program is None or program.uncompiled for program in programs)
    any_messages = is_compiled and choose_network(protocol, request) is not NetworkMode.BOUNDED
    # A temporal property never sees the values that only a repeated message brings about.
    has_temporal = any(program.temporal for program in programs if program)
    if not is_settled and (has_temporal or not any_messages):
        yield Method(request, _choose_limits(request), is_reduced=True)
    if any_messages and (not is_settled or message_parameters(protocol)):
        yield Method(request, _choose_limits(request), is_reduced=True, any_messages=True)


def _choose_limits(request: CheckRequest) -> Limits:
    """Return limits like those of the check, which start now."""
    generated = MAX_GENERATED
    if request.walks or request.max_depth:
        generated = SAMPLED_GENERATED
    elif states := request.max_states or request.state_limit:
        generated = GROWTH * states
    seconds = request.time_limit
    if request.since is None and (allowed := request.time_limit or request.seconds):
        seconds = 2 * allowed  # there are two versions
    return Limits(seconds=seconds, memory=request.memory_limit, since=request.since, generated=generated).begun()


class _LossFinder:
    """One comparison. It adds to the losses that earlier ones have `found`, of which there is one for each subject."""

    def __init__(self, pair: Pair, method: Method, found: dict[str, Weakening], *, with_ghosts: bool) -> None:
        self._pair, self._method, self._with_ghosts = pair, method, with_ghosts
        self._found = found
        self._base = self._reach(pair.base, pair.base.version.protocol, method)
        self._runs: dict[_Action, Trace | None] = {}

    def _reach(self, side: Side, protocol: Protocol, method: Method) -> Reach:
        return Reach(side, protocol, method, partial(Observer, self._pair, side, with_ghosts=self._with_ghosts))

    def find(self) -> list[Diagnostic]:
        """Add the losses, and return a warning if there may be others."""
        if len(self._found) >= MAX_SHOWN:
            return []
        of_base = self._base.observe()
        values = {seen: text for seen, text in self._base.seen.items() if seen.subject not in self._found}
        actions = [action for action in self._list_common_actions() if str(action) not in self._found]
        try:
            lost_values, lost_actions = self._list_missing(values, actions)
            losses = chain(self._report_values(lost_values), self._report_actions(lost_actions))
            self._found.update(islice(losses, MAX_SHOWN - len(self._found)))
        except Unfinished as unfinished:
            return [_warn(_describe_end("a search", unfinished.result))]
        return [] if of_base.exhaustive else [_warn(_describe_end("the search of the base", of_base))]

    def _list_missing(self, values: Seen, actions: Sequence[_Action]) -> tuple[Seen, Sequence[_Action]]:
        """Return those of the base's values and actions that the candidate lacks. Raises: `Unfinished`."""
        if not values and not actions:
            return values, actions
        candidate = self._reach(self._pair.candidate, self._raise_to_checked(), self._method)
        result = candidate.observe()
        values, actions = self._subtract(candidate, result, values, actions)
        raised = self._raise_pruning(candidate.protocol, result) if values or actions else None
        if raised is None:
            return values, actions
        if not actions and not self._base.find_run(values):  # only the unbounded network reaches them
            return {}, ()
        method = self._method.with_at_most(max(SAMPLED_GENERATED, GROWTH * result.generated_states))
        try:
            higher = self._reach(self._pair.candidate, raised, method)
            # A search that had to leave the unbounded network will do so again, so its first values count for nothing.
            has_descended = result.bounded or result.must_not_repeat
            return self._subtract(
                higher, higher.observe() if has_descended else higher.observe_until(values), values, actions
            )
        except (OtherViolation, ModelError):  # the model does not work at those bounds, so they make up for nothing
            return values, actions

    def _raise_pruning(self, protocol: Protocol, result: SearchResult) -> Protocol | None:
        """Return the candidate with more of the bounds that prune it, as far as the check covers higher values too."""
        if self._pair.is_exact:
            return None
        request, names = self._method.request, self._pair.candidate.bounds.keys() & result.cut.keys()
        names -= list_pinned(protocol, request)
        if request.exactly:
            names &= set(message_parameters(protocol))
        higher = {name: protocol.parameters[name] + 1 for name in sorted(names)}
        with self._pair.candidate.version.imported.activate():
            return raise_bounds(protocol, higher) if higher else None

    def _subtract(
        self, candidate: Reach, result: SearchResult | None, values: Seen, actions: Sequence[_Action]
    ) -> tuple[Seen, list[_Action]]:
        """Return what is still missing after a search of the candidate. Raises: `Unfinished`."""
        missing = {observation: text for observation, text in values.items() if observation not in candidate.seen}
        if missing and result is not None and not result.exhaustive:
            raise Unfinished(result)
        return missing, [action for action in self._list_unmatched(candidate, actions) if self._find_run(action)]

    def _raise_to_checked(self) -> Protocol:
        """Return the candidate with the bounds of the base, or its own where those are higher."""
        side = self._pair.candidate
        protocol = side.version.protocol
        with side.version.imported.activate():
            for name, value in side.bounds.items():
                if name not in protocol._clusters and value > protocol.parameters[name]:
                    protocol = raise_bounds(protocol, {name: value}) or protocol
        return protocol

    def _list_common_actions(self) -> list[_Action]:
        """Return the actions that the specification of each refinement has in both versions."""
        candidate = refinements_of(type(self._pair.candidate.version.protocol))
        return [
            _Action(name, action)
            for name, refinement in refinements_of(type(self._base.protocol)).items()
            for action in refinement.links.actions
            if name in candidate and action in candidate[name].links.actions
        ]

    def _list_unmatched(self, candidate: Reach, actions: Sequence[_Action]) -> Iterator[_Action]:
        """Yield those of some actions that no step of the candidate matches."""
        for refinement in dict.fromkeys(action.refinement for action in actions):
            names = [action.name for action in actions if action.refinement == refinement]
            with self._pair.candidate.version.imported.activate():
                unmatched = list_unmatched_actions(candidate.protocol, refinement, names, candidate.seek)
            yield from (_Action(refinement, name) for name in unmatched)

    def _find_run(self, action: _Action) -> Trace | None:
        """Return a run of the base that takes an action, if there is one."""
        if action not in self._runs:
            title = f"{action.refinement} avoids {action.name}"
            result = self._base.seek(
                NeverTaken(title, action.refinement, (action.name,), (), type(self._base.protocol))
            )
            self._runs[action] = result.violations[0].found if result.violations else None
        return self._runs[action]

    def _report_values(self, lost: Seen) -> Iterator[tuple[str, Weakening]]:
        """Yield the nearest loss of each field and request. One without a real run of the base is none."""
        by_subject: dict[str, Seen] = {}
        for observation, text in lost.items():
            by_subject.setdefault(observation.subject, {})[observation] = text
        # The order of a reduced search depends on its threads.
        for subject in sorted(by_subject) if self._method.is_reduced else by_subject:
            if run := self._base.find_run(by_subject[subject]):
                text, trace = run
                content = sorted(by_subject[subject].values())
                yield subject, Weakening(f"only the base {text}", content, _describe_run(trace), may_be_fix=True)

    def _report_actions(self, actions: Sequence[_Action]) -> Iterator[tuple[str, Weakening]]:
        refinements = refinements_of(type(self._base.protocol))
        for action in actions:
            if trace := self._find_run(action):
                text = f"only the base takes {refinements[action.refinement].spec.cls.__name__}.{action.name}"
                yield str(action), Weakening(text, None, _describe_run(trace), may_be_fix=True)


def _describe_end(search: str, result: SearchResult) -> str:
    bounds = f" at {format_bounds(result.parameters)}" if result.parameters else ""
    return f"{search}{bounds} gave up after {pluralise(result.distinct_states, 'state')}"


def _warn(cause: str) -> Diagnostic:
    text = f"whether the change reaches all that the base does is not known: {cause}; review what the change rules out"
    return Diagnostic(text, Code.UNKNOWN_LOSS)


def _describe_run(trace: Trace) -> tuple[str, ...]:
    texts = [format_encoded_step(encode_step(trace.system, moment.step)) for moment in trace.moments]
    return "a run of the base:", *(f"{number:>4}  {text}" for number, text in enumerate(texts))
