"""Decide whether a trace that no longer shows its violation is fixed, or whether its property has changed.

Suppose that a saved trace ends with two leaders, and now replays without a violation. If a guard stops one of its
steps, it is fixed. If every state is as recorded, only the property can have changed, and the trace is stale. The
exception is a rule that the property shares with the steps, such as `is_quorum`: its fix may change no state.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ....models.language import Protocol
from ....models.language.diagnostics import Code, Diagnostic, FailingRun
from ....models.language.recovery import recovery_goals
from ....traces import Recording, Replay, Replayed
from ...definitions.compiled import list_uses
from ...definitions.model import Definitions
from ...definitions.parts import Part, Role, list_causes, list_names
from ...definitions.stored import Edits, find_edits
from ...ir import Assert, Program
from ...ir.callgraph import walk_reachable
from ...semantics import PropertyFailed, System
from ...semantics.properties import evaluate_predicate
from .recorded_violation import LastStep, is_fixed_through_shared_code, judge_last_step

_UPDATE = "if it can still catch that bug, run quorate traces update"

OTHER_SCHEME = "the trace has digests of scheme"
CHANGED_PROPERTY = "has changed since the trace was saved"
"""Parts of the warnings that `traces update` ends."""


def judge_fixed(
    recording: Recording, fixed: Replayed, protocol: Protocol, program: Program, system: System
) -> Replayed:
    """Return a fixed replay as it is, with a warning, or as stale. `protocol` has the bounds of the trace."""
    header = recording.header
    if header.assumes is not None or fixed.trace is None:
        return fixed
    edits = find_edits(recording, protocol, header.violated, fixed.trace.moments[-1].step)
    is_invariant = header.kind in ("invariant", "step invariant")
    last_step = judge_last_step(recording, program, system, header.violated) if is_invariant else LastStep.UNKNOWN
    if edits is None:
        is_rule_fixed = is_fixed_through_shared_code(recording, program)
    else:
        is_rule_fixed = bool(edits.changes.rules) and not edits.changes.own
    if fixed.is_as_recorded and not is_rule_fixed:
        return blame_the_property(fixed, edits)
    if edits is None and fixed.kind == "stuck" and fixed.has_recorded_behaviour and _is_at_goal(fixed):
        parts = Definitions(protocol).get(("recovery goal", header.violated)).parts
        if not any(part.role == Role.RULE for part in parts):  # otherwise the fix of that rule may be the cause
            return blame_the_property(fixed)
    if edits and edits.changes.own and not fixed.reason:
        # The property's code is cleared if it still forbids the recorded state. Nothing can clear its monitor.
        has_other_monitor = _is_any_in_monitor(edits.changes.own, program)
        is_cleared = last_step is LastStep.FORBIDDEN and not has_other_monitor
        if fixed.has_recorded_behaviour and not is_cleared and _is_only_cause(fixed, edits):
            return blame_the_property(fixed, edits)
        if has_other_monitor or (not is_invariant and fixed.has_recorded_behaviour):
            finding = f"{_name_of(fixed)} {CHANGED_PROPERTY}{_describe_causes(edits)}"
            return _warn(fixed, f"{finding}; {_UPDATE}", FailingRun(finding, _UPDATE, fixed.violated))
    if header.definition is not None and edits is None:
        cause = f"{OTHER_SCHEME} {header.definition.scheme}, so a change of its property goes unnoticed"
        return _warn(fixed, f"{cause}; {_UPDATE}")
    if last_step is LastStep.ALLOWED and not is_rule_fixed:
        return _warn_of_loss(fixed, f"{header.violated} no longer forbids the recorded violation")
    if header.kind == "assertion" and not _has_assertions(program):
        return _warn_of_loss(fixed, "the model has no assertion any more")
    return fixed


def blame_the_property(replayed: Replayed, edits: Edits | None = None) -> Replayed:
    """Return a replay as stale, because the protocol does what it did."""
    states = "the states are" if replayed.is_as_recorded else "the protocol's own fields are"
    reason = f"{states} as recorded, so {_name_of(replayed)} holds only because it has changed{_describe_causes(edits)}"
    return replace(replayed, outcome=Replay.STALE, action="", reason=reason)


def _is_any_in_monitor(parts: Sequence[Part], program: Program) -> bool:
    """Return whether a part decides what the steps record: a ghost write, or a helper or constant that one uses."""
    steps = [program.functions[name] for name in (*program.steps, *program.histories)]
    used = set(list_uses(program, walk_reachable(program, *steps)))
    helpers = {name for part in parts if part.test for name in list_names(part.subject)}
    return any(part.role != Role.OWN for part in parts) or not used.isdisjoint(helpers)


def _is_only_cause(fixed: Replayed, edits: Edits) -> bool:
    """Return whether the protocol cannot have ended the violation. It can end a stall by steps that the trace lacks."""
    return fixed.kind != "stuck" or not edits.has_other_steps or _is_at_goal(fixed)


def _is_at_goal(fixed: Replayed) -> bool:
    """Return whether today's goal is true in the state in which the trace was stuck."""
    assert fixed.trace is not None
    system = fixed.trace.system
    state = fixed.trace.moments[-1].state
    assert state is not None
    goal = next(goal for goal in recovery_goals(type(system.protocol)) if goal.name == fixed.violated)
    try:
        return not goal.probe and evaluate_predicate(goal.name, goal.method, system.new_view().load(state))
    except PropertyFailed:
        return False


def _name_of(replayed: Replayed) -> str:
    return "the assertion" if replayed.kind == "assertion" else replayed.violated


def _describe_causes(edits: Edits | None) -> str:
    causes = list_causes(edits.changes.own) if edits else []
    return f" (through {', '.join(causes)})" if causes else ""


def _warn_of_loss(fixed: Replayed, finding: str) -> Replayed:
    run = FailingRun(finding, "restore it if that run is a bug, and otherwise remove the trace", fixed.violated)
    return _warn(fixed, f"{finding}, so the trace would not notice if its bug came back; {run.remedy}", run)


def _warn(fixed: Replayed, text: str, run: FailingRun | None = None) -> Replayed:
    warning = Diagnostic(text, Code.WEAKENED_TRACE, fixed.violated, run=run)
    return replace(fixed, warnings=(*fixed.warnings, warning))


def _has_assertions(program: Program) -> bool:
    steps = [program.functions[name] for name in (*program.steps, *program.histories)]
    return any(isinstance(node, Assert) for node in walk_reachable(program, *steps))
