"""The evidence about external nodes, which claims no more than their searches and walks have shown.

Suppose that an adapter ignores every timeout. No node ever leads, and the search finishes without a violation. That is
a fatal gap, and the result is inconclusive with the likely mistake. A field that merely never changes is a warning.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace

from ....models.language import Protocol
from ....models.language.diagnostics import Code, Diagnostic, checksum
from ....traces.display.model_values import format_bounds, pluralise
from ...core import (
    COMPLETED,
    Doubt,
    Finding,
    FinishedRun,
    Problem,
    SearchResult,
    Statistics,
    Stop,
    StopReason,
    Verdict,
    WalkOptions,
    decide,
)
from ...core.results.claims import highest
from ...core.results.vacuity import ALL_VACUOUS, describe_idle, describe_vacuous
from ...core.results.verdict import as_finished, restate
from ...core.results.workload import Workload
from ...core.run_kinds import SearchKind
from ...core.runs import Frontier, Log, Outcome, Run, Scope, Search, Walks
from ...engines.external.activity import Activity, descriptions_of
from ...semantics import System
from ...semantics.external import ExternalTransitions
from ...semantics.node_faults import FAULTS, POWER_LOSS
from ...semantics.node_protocol import parse_reply
from ...semantics.properties import properties
from .bounds import bound_names, raise_bounds, used_at_start
from .jobs import Counterexample, Selection, Status
from .progress import Gap, blocks_progress, list_equal_values, list_idle_inputs, list_missed_milestones, list_unanswered

ENGINE = "external"

ASSUMPTIONS = (
    "a deterministic node",
    "a complete `hidden`",
    "no threads, clocks or crashes within a step{}",
    "the adapter's configuration, storage and transport",
)

CLOCK_ASSUMPTIONS = ("a deterministic node", "clocks that run at one rate", "jobs and callbacks that run whole")

HAS_CLOCKS = Stop("no violation in the walks; no search of nodes with clocks is exhaustive", StopReason.WALKS)

NO_KEY = Stop(
    "no violation in the walks; an exhaustive search needs the state key `hidden` in every reply", StopReason.WALKS
)


MAX_SHOWN_REPLIES = 3

_FINISHED = Stop("finished")
"""The stop of a run that is complete, since only the workers know which properties are vacuous."""


def _describe_workload(activity: Activity) -> Workload | None:
    tally = activity.tally
    if not tally.walks:
        return None
    return Workload(
        walks=tally.walks,
        operations=tally.invoked.total(),
        answered=tally.answered.total(),
        elections=tally.elections,
        crashes=tally.crashes,
        partitions=tally.partitions,
        seconds=tally.milliseconds / 1000,
        notes=tuple(sorted(activity.notes.values())),
    )


def _list_clock_assumptions(nodes: ExternalTransitions) -> list[str]:
    """Return what the walks assume of nodes with clocks. That includes each fault that the adapter leaves out."""
    assumed = [
        *CLOCK_ASSUMPTIONS,
        "durable names of files" if POWER_LOSS in nodes.faults else "no loss of written files",
    ]
    if missing := [fault for fault in FAULTS if fault not in nodes.faults]:
        assumed.append(f"no {' or '.join(missing)}")
    if nodes.has_clients and nodes.recovery is None:
        assumed.append("recovery after faults")
    return [*assumed, "the adapter's configuration"]


@dataclass
class Evidence:
    """The latest status of each job. The first search has number 0, and there are `series` of walks."""

    selection: Selection
    protocol: Protocol
    free: Sequence[str]
    simulation: WalkOptions | None
    is_automatic: bool
    needs_progress: bool
    is_timed: bool = False
    series: int = 0
    used: dict[str, int] = field(default_factory=dict)
    untraced: list[Counterexample] = field(default_factory=list)
    warnings: list[Diagnostic] = field(default_factory=list)
    assumptions: Sequence[str] = ASSUMPTIONS
    declined: Sequence[str] = ()
    reported: Sequence[str] = ()
    has_clocks: bool = False
    has_clients: bool = False
    starts_with_keys: bool = True
    statuses: dict[int, Status] = field(default_factory=dict)

    def start_nodes(self) -> None:
        """Leave room for what the nodes start with, and note the inputs that they decline. Raises: `ModelError`."""
        system = System(self.protocol)
        assert system.nodes is not None
        self.used = used_at_start(system)
        self.protocol = raise_bounds(self.protocol, {name: self.used.get(name, 0) for name in self.free})
        self.has_clocks = system.nodes.has_clocks
        self.has_clients = system.nodes.has_clients
        if self.has_clocks:
            self.assumptions = _list_clock_assumptions(system.nodes)
        first = parse_reply(system.nodes.start_reply(0), len(system.refs))
        self.starts_with_keys = first.hidden is not None
        optional = {name for cls in descriptions_of(system.shape) for name in cls._optional_fields}
        unreported = optional - first.fields.keys()
        reported = {field.name for number in range(len(system.refs)) for _, field in system.nodes.reported(number)}
        self.reported = sorted(reported - unreported)
        declined = (name for number in range(len(system.refs)) for name in system.nodes.declined(number))
        self.declined = list(dict.fromkeys(declined))

    @property
    def search(self) -> Status | None:
        """The search at the protocol's own bounds."""
        return self.statuses.get(0)

    @property
    def walks(self) -> list[Status]:
        """The series of walks that have begun."""
        return [status for status in self.statuses.values() if not status.is_search]

    @property
    def _walked(self) -> int:
        return sum(walk.statistics.generated for walk in self.walks)

    def progress(self, since: float) -> Statistics:
        """Return the statistics for the progress display."""
        searches = [status for _, status in sorted(self.statuses.items()) if status.is_search]
        bounds = format_bounds(searches[-1].parameters if searches else self.protocol.parameters)
        return Statistics(started=since, within=bounds)

    def _shortfall(self, stop: Stop) -> Stop:
        """Return the reason that this is no pass, apart from violations and vacuity, or `COMPLETED`."""
        search = self.search
        walks = self.walks
        if stop.reason in (StopReason.INTERRUPTED, StopReason.WORKER_LOST):
            return stop
        own = next((status.stop for status in (search, *walks) if status and status.stop), stop)
        if self.simulation:
            return own or self.simulation.found_nothing
        if self.has_clocks:
            is_done = len(walks) == self.series and all(walk.is_done for walk in walks)
            if is_done or not own or (self.is_timed and own.reason is StopReason.TIME):
                return HAS_CLOCKS
            return Stop(f"{own}, with no violation in the walks", own.reason)
        if not all(status.has_keys for status in self.statuses.values()):
            return NO_KEY
        if search is None or not search.is_done:
            reason = own or Stop("the search stopped", StopReason.VIOLATION)
            return Stop(f"{reason} before the search finished{self._describe_partial(own)}", reason.reason)
        if len(walks) < self.series or not all(walk.is_done for walk in walks):
            reason = own or Stop("the search stopped", StopReason.VIOLATION)
            done = (
                f"after {self._walked:,} steps, with {sum(walk.is_done for walk in walks)} of {self.series} series done"
            )
            return Stop(f"{reason} before the walks that a pass needs had finished, {done}", reason.reason)
        return COMPLETED

    def _describe_partial(self, stop: Stop) -> str:
        """Say what a check has covered whose first search did not finish."""
        text = ""
        if self.search and self.search.statistics.depth > 1:
            text += f"; it reached depth {self.search.statistics.depth}"
        if self.walks and not self.untraced and all(walk.is_done for walk in self.walks):
            text += "; all the walks and rounds found no violation"
        if stop.reason is StopReason.STATES and self.is_automatic:
            text += "; check that neither `hidden` nor a message has a counter that grows without end"
        return text

    def result(self, findings: Sequence[Finding], stop: Stop) -> SearchResult:
        """Return the result of a check that ended with `stop`. Raises: `ModelFailed` if a finding is a model error."""
        problem = self.selection.problem(self.protocol)
        shortfall = self._shortfall(stop)
        ended = stop if findings else shortfall
        result = FinishedRun(ENGINE, problem, self._statistics(), findings, ended or _FINISHED).result()
        activity = Activity()
        for _, status in sorted(self.statuses.items()):
            activity.update(status.activity)
        exception = ", except after an unsynced message" if activity.has_unsynced else ""
        assumed = [assumption.format(exception) for assumption in self.assumptions]
        timers = {name for cls in descriptions_of(problem.system.shape) for name in cls._timer_inputs}
        if declined := [name for name in self.declined if name not in timers]:
            assumed.append(f"no input {' or '.join(declined)}")
        remarks = [Diagnostic(text, Code.NODE_WARNING, detail=checksum(text)) for text in activity.list_warnings()]
        remarks += self.warnings
        remarks += [Diagnostic(text, Code.DOUBT) for text in list(activity.unrepeated.values())[:MAX_SHOWN_REPLIES]]
        result = replace(result, assumptions=(*assumed, *result.assumptions), warnings=(*result.warnings, *remarks))
        result = replace(result, workload=_describe_workload(activity))
        if findings:
            widest = [finding.trace.system.protocol.parameters for finding in findings if finding.trace]
            result = replace(result, parameters=highest(widest))
        is_wider = self.is_automatic or any(walk.parameters != self.protocol.parameters for walk in self.walks)
        log = None
        scope = None
        if is_wider:
            log = self._log(problem, shortfall)
            scope = self._scope()
        if shortfall:
            if not findings and shortfall.reason not in (StopReason.INTERRUPTED, StopReason.WORKER_LOST):
                result = self._review_sample(result, problem, activity)
            return decide(result, (), log, scope)
        finished = [search for search in self.statuses.values() if search.is_search and search.is_done]
        searched = {name for search in finished for name in search.activity.reached}
        vacuous = [
            declared.name
            for declared in problem.evaluator.properties
            if declared.witness and declared.name not in searched
        ]
        gaps = list(self._gaps(problem.system, activity, result))
        objection = next((gap.text for gap in gaps if gap.is_fatal), "") or self._objection(problem, result, vacuous)
        verdicts = {
            name: Verdict.INCONCLUSIVE if objection or name in vacuous else Verdict.HOLDS for name in result.properties
        }
        verdicts |= {finding.name: Verdict.VIOLATED for finding in findings}
        result = replace(as_finished(result, [search.statistics for search in finished]), properties=verdicts)
        if findings:
            return decide(replace(result, reason=f"{findings[0].name} is violated"), (), log, scope)
        if objection:
            return decide(result, [Doubt(objection, is_vacuity=objection.startswith(ALL_VACUOUS))], log, scope)
        result = decide(result, (), log, scope)
        warnings = [*result.warnings, *(gap.warning for gap in gaps), *map(describe_vacuous, vacuous)]
        if result.coverage is None:
            text = "no walks went beyond these bounds, so this result covers less than a default check"
            warnings.append(Diagnostic(text, Code.UNFINISHED_SEARCH, "walks"))
        return replace(result, reason=f"explored {result.covered}", warnings=tuple(warnings))

    def _review_sample(self, result: SearchResult, problem: Problem, activity: Activity) -> SearchResult:
        """Add the reason that an unfinished check has tested nothing, since a job may pass on such a result."""
        if self.simulation and not (self.has_clocks or self.untraced):
            return result
        gaps = list(self._list_sample_gaps(problem, activity))
        result = replace(result, warnings=(*result.warnings, *(gap.warning for gap in gaps if not gap.is_fatal)))
        if objection := next((gap.text for gap in gaps if gap.is_fatal), ""):
            reason = "\n    ".join([objection, *sorted(activity.notes.values())])
            doubt = Doubt(reason, lacks_progress=True)
            if result.stop_reason is StopReason.WALKS or (self.has_clocks and self._walked):
                return restate(result, (doubt, *result.doubts))
            # The limit may be the cause, so it stays the reason.
            return decide(replace(result, warnings=(*result.warnings, Diagnostic(reason, Code.DOUBT))), [doubt])
        return result

    def _list_sample_gaps(self, problem: Problem, activity: Activity) -> Iterator[Gap]:
        system = problem.system
        tally = activity.tally
        yield from self._list_unreliable(activity)
        yield from list_unanswered(tally)
        if tally.pruned > tally.walks / 2 and self.has_clocks:
            causes = "; ".join(text for _, text in activity.pruned.values()) or "a step exceeds a bound"
            yield Gap(f"most walks ended early: {causes}; raise that bound with -p", False, "walks")
        if not self.needs_progress or blocks_progress(system):
            return
        is_sampled = self.has_clocks or tally.invoked  # a budget of time is then all that a job asks for
        bounds = [status.parameters for status in self.statuses.values() if status.is_done or is_sampled]
        yield from list_missed_milestones(system, activity, bounds, self.used)
        for declared in problem.evaluator.properties:
            if declared.required and declared.name not in activity.reached:
                yield Gap(f"the nodes make no progress: no step exercises {declared.name}", True)

    def _list_unreliable(self, activity: Activity) -> Iterator[Gap]:
        if activity.unrepeated:
            count = pluralise(len(activity.unrepeated), "request")
            yield Gap(f"the node did not repeat its reply to {count}, so other runs may differ; see the warnings", True)
        for found in self.untraced:
            step = f"step {len(found.steps)} of a run, {found.steps[-1].title}"
            yield Gap(f"{found.name} fails in {step}, which exceeds {found.obstacle}; raise that limit", True)

    def _objection(self, problem: Problem, result: SearchResult, vacuous: Sequence[str]) -> str:
        """Return the reason that finished searches checked too little, if they did."""
        advice = "check the adapter's inputs and fields, or raise the bounds"
        if all(status.statistics.depth < 2 for status in self.statuses.values() if status.is_search and status.is_done):
            return f"no input changes the state of a node within the bounds; {advice}"
        missed = [
            declared.name for declared in problem.evaluator.properties if declared.required and declared.name in vacuous
        ]
        if missed and not blocks_progress(problem.system):
            return f"the nodes make no progress: no state of the search exercises {', '.join(missed)}; {advice}"
        if result.properties and set(vacuous) >= set(result.properties):
            return f"{ALL_VACUOUS}; {advice}"
        return ""

    def _gaps(self, system: System, activity: Activity, result: SearchResult) -> Iterator[Gap]:
        yield from self._list_unreliable(activity)
        yield from list_unanswered(activity.tally)
        # With exact bounds and a description that expects nothing, the user may have meant the nodes to stay silent.
        requires_effects = any(cls.required_effects for cls in descriptions_of(system.shape))
        expects_progress = requires_effects or any(declared.required for declared in properties(system.shape))
        yield from list_idle_inputs(
            system, activity, self.free, may_be_mute=not (self.is_automatic or expects_progress)
        )
        if self.needs_progress:
            bounds = [status.parameters for status in self.statuses.values() if status.is_done]
            yield from list_missed_milestones(system, activity, bounds, self.used)
        if self.free:  # at fixed bounds, the user may have meant a step or a field to stay idle
            yield from self._idle_steps_and_fields(system, activity, result)
        yield from list_equal_values(activity)

    def _idle_steps_and_fields(self, system: System, activity: Activity, result: SearchResult) -> Iterator[Gap]:
        taken = sum((status.statistics.actions for status in self.statuses.values()), Counter[str]())
        excused = {name for cls in descriptions_of(system.shape) for name in cls.idle_inputs} | {"deliver"}
        required = {name for cls in descriptions_of(system.shape) for name in cls.required_effects}
        is_unrestricted = not system.without and list(self.free) == bound_names(self.protocol)
        for title in result.actions:
            name = title.rpartition(".")[2]
            if taken[title] or name in self.declined:
                continue
            if is_unrestricted and not self.declined and title in system.step_names() and name not in excused:
                advice = f"check the fields that its guard reads, or add --without {title}"
                yield Gap(f"{describe_idle(title)}; {advice}", name in required, title)
            else:
                yield Gap(describe_idle(title), False, title)
        if not is_unrestricted:
            return
        for name in self.reported:
            if name not in activity.changed:
                yield Gap(f"the field {name} never changed; check what the adapter reports for it", False, name)

    def _statistics(self) -> Statistics:
        if self.search and not self.simulation:
            return self.search.statistics
        parts = [walk.statistics for walk in self.walks]
        return Statistics(
            distinct=max((part.distinct for part in parts), default=0),
            generated=self._walked,
            depth=max((part.depth for part in parts), default=0),
            cut=sum((part.cut for part in parts), Counter[str]()),
            actions=sum((part.actions for part in parts), Counter[str]()),
        )

    def _log(self, problem: Problem, shortfall: Stop) -> Log:
        """Return the latest status of each search and series of walks as its outcome."""
        outcomes = []
        for number, status in sorted(self.statuses.items(), key=lambda item: (item[0] < 0, abs(item[0]))):
            run: Run = Walks(status.parameters, "wider bounds")
            if status.is_search and number:
                run = Search(status.parameters, "higher bounds", is_required=False)
            elif status.is_search:
                run = Search(status.parameters, "initial bounds", kind=SearchKind.INITIAL)
            ended = Stop(status.stop or _FINISHED, StopReason.STATES)
            result = FinishedRun(ENGINE, problem, status.statistics, (), ended).result()
            is_exhaustive = status.is_search and status.is_done
            outcomes.append(Outcome(run, replace(result, parameters=status.parameters, exhaustive=is_exhaustive)))
        if shortfall and not self.simulation:
            outcomes.append(Outcome(Run(self.protocol.parameters, "the rest"), stop=shortfall))
        return Log(outcomes)

    def _scope(self) -> Scope:
        """Return the scope, in which no value covers another, since the nodes may compute with any parameter."""
        given = self.protocol.parameters
        fixed = tuple(name for name in given if name not in self.free)
        return Scope(given, fixed, lambda *_: Frontier({name: given[name] + 1 for name in self.free}, fixed))
