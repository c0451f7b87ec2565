"""The reasons for the tests that stop a recovery, with their values and the steps that they stop."""

from __future__ import annotations

import ast
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from types import FrameType
from typing import NamedTuple

from ....checker.semantics import Step, System
from ....checker.semantics.local_transitions import Effect
from ....checker.semantics.recovery import Stuck
from ....checker.semantics.recovery.stall import Stall
from ...display.model_values import pluralise, show
from ...moments import Reason, StallPart
from ..why.blame import blame
from ..why.decisions import StepAnalysis
from ..why.effects import may_write
from ..why.scope import EvaluationScope, if_explicable, locate_node, make_frame_scope
from ..why.statements import BoundStep, find_scope_before, record_step
from .causes import Finding, Inquiry, trace_back
from .experiments import Laboratory, Removal, Run, Situation
from .probing import Evaluation, Form
from .slicing import UNRELATED

MAX_CAUSES = 3
"""The most tests in the short story: the cause, and those that wait for it."""

MAX_OTHERS = 5


class Obstacle(NamedTuple):
    """A test that stops the step of a situation. It would not with its `removal`."""

    situation: Situation
    removal: Removal


class Obstacles(NamedTuple):
    """The likeliest `causes` of a stall, the `others`, and the sentence on the `experiment` behind that choice."""

    causes: list[Obstacle]
    others: list[Obstacle]
    experiment: str


def list_obstacles(stuck: Stuck, stall: Stall) -> Iterator[Reason]:
    """Yield the reasons for the likeliest causes, the outcome of the experiment, and then the other tests."""
    laboratory = Laboratory(stuck.search.system)
    causes, others, experiment = find_obstacles(laboratory, stuck, stall)
    timers = _describe_reset_timers(laboratory, stall)
    if timers and not experiment:
        causes, others, experiment = [], [*causes, *others], "if those timers fire, recovery reaches the goal"
    shown: set[tuple[str, str, int]] = set()

    def describe(obstacles: Iterable[Obstacle], part: StallPart) -> Iterator[Reason]:
        for obstacle in obstacles:
            reasons = _describe(laboratory, obstacle)
            # A local name leads to the expression that it was given, which may be an obstacle too.
            if reasons and (key := (reasons[0].expression, reasons[0].file, reasons[0].line)) not in shown:
                shown.add(key)
                yield from (replace(reason, part=part) for reason in reasons)

    yield from describe(causes, StallPart.OBSTACLE)
    if timers:
        yield Reason(timers, "", 0, part=StallPart.OTHER_OBSTACLE if causes else StallPart.OBSTACLE)
    experiment = experiment or "no test was found whose removal lets recovery get further"
    yield Reason(experiment, "", 0, part=StallPart.EXPERIMENT)
    yield from describe(others[:MAX_OTHERS], StallPart.OTHER_OBSTACLE)


def find_obstacles(laboratory: Laboratory, stuck: Stuck, stall: Stall) -> Obstacles:
    """Return the tests that stop a recovery. If no experiment succeeds, the cause is the one nearest to the goal."""
    inquiry = Inquiry(laboratory, stuck.start, stall)
    findings = inquiry.find_causes()
    blocked = _list_blocked(inquiry)
    related = [obstacle for obstacle in blocked if inquiry.slice.distance(obstacle.situation.step) != UNRELATED]
    if not findings:
        return Obstacles(related[:1], related[1:] if related else blocked, "")
    likely = [finding for finding in findings if not _drops_copy(laboratory, _locate(finding))]
    chain = trace_back(likely or findings)
    causes = _keep_one_per_condition(map(_locate, chain))[:MAX_CAUSES]
    everything = _keep_one_per_condition([*causes, *map(_locate, findings), *related])
    return Obstacles(causes, everything[len(causes) :], _describe_experiment(chain[0], is_alone=len(causes) == 1))


def _drops_copy(laboratory: Laboratory, obstacle: Obstacle) -> bool:
    """Return whether a handler has compared two equal values, as in `m.version > self.version`.

    To take a message twice often undoes the damage, but the test is meant to prevent that.
    """
    reasons = _describe(laboratory, obstacle) if obstacle.situation.step.envelope else []
    values = [value for reason in reasons[-1:] for name, value in reason.bindings if name in reason.expression]
    return len(values) == 2 and values[0] == values[1]


def _keep_one_per_condition(obstacles: Iterable[Obstacle]) -> list[Obstacle]:
    first: dict[object, Obstacle] = {}
    for obstacle in obstacles:
        first.setdefault(obstacle.removal.site.condition, obstacle)
    return list(first.values())


def _describe_experiment(finding: Finding, *, is_alone: bool) -> str:
    removed = "that test" if is_alone else "the first test"
    if len(finding.removals) > 1:
        removed += f" and {pluralise(len(finding.removals) - 1, 'later one')}"
    outcome = "reaches the goal" if finding.result.is_recovered else "gets further, but not to the goal"
    return f"without {removed}, recovery {outcome}"


def _locate(finding: Finding) -> Obstacle:
    """Return a step of the model itself that the test stops, if possible one that the run to the goal needs."""
    suspect, needed = finding.suspect, finding.overruled
    actor = next((actor for actor in needed if actor not in suspect.passing), needed[0] if needed else None)

    def rank(run: Run) -> tuple[int, ...]:
        own = run.situation.actor
        return own not in suspect.passing, run.senders, own == actor, own in needed

    return Obstacle(max(suspect.runs, key=rank).situation, suspect.removal)


def _list_blocked(inquiry: Inquiry) -> list[Obstacle]:
    """Return the failed guard of each action or handler that is never enabled, for the step that gets furthest."""
    enabled = {run.situation.step.title for run in inquiry.runs if run.is_enabled}
    furthest: dict[str, Run] = {}
    for run in inquiry.runs:
        title = run.situation.step.title
        if title in enabled or not run.evaluations or run.evaluations[-1].site.form not in (Form.GUARD, Form.PRESENCE):
            continue
        if title not in furthest or _measure_progress(run) > _measure_progress(furthest[title]):
            furthest[title] = run

    def rank(run: Run) -> tuple[int, ...]:
        guard, step = run.evaluations[-1], run.situation.step
        return inquiry.slice.is_setting(guard.site, step), not guard.is_own, inquiry.slice.distance(step)

    guards = ((run.situation, run.evaluations[-1]) for run in sorted(furthest.values(), key=rank))
    return [Obstacle(situation, Removal(guard.site, not guard.outcome)) for situation, guard in guards]


def _measure_progress(run: Run) -> tuple[int, int]:
    return len(run.evaluations), run.senders


def _describe_reset_timers(laboratory: Laboratory, stall: Stall) -> str:
    """Name the processes whose timers the goal's rule holds back, if recovery would succeed without that rule."""
    recovery, node = laboratory.recovery, stall.ends[0]
    if recovery.goal.resets_timer is None:
        return ""
    timers = {action.step.title for steps in recovery.steps.listed for action in steps if action.is_timer}
    reset = []
    for situation in laboratory.list_actions(node):
        process = situation.step.process
        if process is None or situation.step.title not in timers:
            continue
        if laboratory.run(situation).is_enabled and recovery.is_timer_reset(node, recovery.system.number(process)):
            reset.append(str(process))
    if not reset or not laboratory.try_without_timer_rule(stall.ends).is_recovered:
        return ""
    return f"the timers of {', '.join(dict.fromkeys(reset))} are reset before they fire"


def _describe(laboratory: Laboratory, obstacle: Obstacle) -> list[Reason]:
    """Return a test with the step that it stops and, if it calls a helper, the deciding part inside."""
    situation, (site, wanted) = obstacle
    found: list[Sequence[Reason]] = []

    def watch(test: Evaluation, frame: FrameType) -> None:
        if test.site is site and test.outcome is not wanted and not found:
            with if_explicable():
                found.append(_explain_test(test, make_frame_scope(frame)))

    laboratory.run(situation, watch=watch)
    if not found:
        return []
    first, *inner = _follow_name(situation, obstacle.removal) or found[0]
    label = _name_effect(situation), format_call(situation.system.system, situation.step)
    return [replace(first, bindings=(label, *first.bindings)), *inner[-1:]]


def _bind(situation: Situation) -> BoundStep:
    recovery, node, step = situation
    system = recovery.system
    inbox = step.process and recovery.hearings(node)[system.number(step.process)].inbox
    return BoundStep(system, recovery.decode(node), step, inbox.hear(system.shape) if inbox else None)


def _follow_name(situation: Situation, removal: Removal) -> Sequence[Reason]:
    """Explain a test that is a local name by the expression that it was given, with the values of then."""
    site, wanted = removal
    if not isinstance(site.node, ast.Name) or site.form in (Form.CASE, Form.PRESENCE):
        return ()
    bind = partial(_bind, situation)
    for statement in record_step(bind()).executed:
        is_in_file = statement.file == site.function.__code__.co_filename
        if is_in_file and any(getattr(part, "lineno", 0) == site.node.lineno for part in statement.parts):
            with if_explicable():
                return blame(site.node, find_scope_before(bind, statement), not wanted)
    return ()


def _explain_test(test: Evaluation, scope: EvaluationScope) -> Sequence[Reason]:
    node, condition = test.site.node, test.site.condition
    text, place = scope.source.segment(node), locate_node(scope, node)
    if test.site.form is Form.PRESENCE:
        return [Reason(f"{text} is not None", *place, ((text, "None"),), False)]
    is_repeatable = not may_write(condition, scope.names)
    if test.site.form is Form.CASE:
        return [Reason(f"match {text}", *place, ((text, scope.show(node)),) if is_repeatable else ())]
    if is_repeatable:
        with if_explicable():  # the whole condition says more if its other operands have a part in the outcome too
            reasons = _list_conditions(condition, scope)
            if reasons and (text in reasons[0].expression or reasons[0].expression == scope.source.segment(condition)):
                return reasons
        with if_explicable():
            if reasons := _list_conditions(node, scope):
                return reasons
    return [Reason(text, *place, value=test.outcome)]


def _list_conditions(node: ast.expr, scope: EvaluationScope) -> list[Reason]:
    reasons = blame(node, scope, bool(scope.value(node)))
    return [reason for reason in reasons if reason.value is not None]  # `return True` explains nothing


def _name_effect(situation: Situation) -> str:
    """Return the verb for what a test does to a step."""
    recovery, node, step = situation
    if step.envelope is None:
        return "blocks"
    number = recovery.system.number(step.envelope.target)
    before = recovery.locals.value[node[number]].fields
    effect = recovery.system.moves.execute(step, number, before, inbox=recovery.hearings(node)[number].inbox)
    if not isinstance(effect, Effect):
        return "refuses"
    decision = StepAnalysis(partial(_bind, situation)).explain_refusal(step.envelope.source)
    if decision and decision.is_refusal:
        return "refuses"
    if recovery.changes(number, before, effect):
        return "cuts short"
    return "only answers" if effect.sent else "ignores"


def format_call(system: System, step: Step) -> str:
    """Format a step as the call of its method."""
    arguments = system.shape.thaw_arguments(step.process, step.name, step.arguments)
    return f"{step.process or ''} {step.name}({', '.join(map(show, arguments))})".lstrip()
