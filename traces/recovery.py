"""Evaluation and explanation of a trace that ends in a stuck state."""

from __future__ import annotations

import ast
import builtins
import inspect
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from importlib import import_module
from pathlib import Path

from ..models.language import ModelError, heard
from ..models.language.decorators import Disabled
from ..models.language.errors import suggest_names
from ..models.language.fields import ParameterDescriptor
from ..models.language.recovery import recovery_goals
from ..models.semantics import Property, State, Step, System
from ..models.semantics.inbox import Inbox
from ..models.semantics.recovery import RecoveryChecker, RecoveryScope, Stuck
from ..models.semantics.recovery.stall import Stall, find_stall
from ..models.semantics.recovery.stuck import Certainty
from ..models.semantics.timers.timing import declared_only, is_generated_file
from .formatting import format_encoded, format_encoded_step
from .moments import Reason
from .show import format_source_path, show
from .steps import encode_step
from .values import encode
from .why import StopSite, explain, explain_guard

MAX_GUARDS = 5
MAX_STALL_STEPS = 16

PROVIDER = "..checker.strategies.recovery.machine_code"
"""The module whose `MachineSearches` continue in machine code where the reference engine would be too slow."""

_MODELS = Path(__file__).parent.parent / "models"


@lru_cache(maxsize=4)  # verifying and explaining a trace ask about the same state
def recovery_checker(system: System, name: str, scope: RecoveryScope) -> RecoveryChecker:
    """Return the checker of a goal. Raises: `ModelError` if the model lacks it."""
    goals = {goal.name: goal for goal in recovery_goals(type(system.protocol))}
    if name not in goals:
        what = f"{type(system.protocol).__name__} has no recovery goal {name}"
        raise ModelError("unknown-property", what, instead=suggest_names(name, list(goals)))
    searches = import_module(PROVIDER, __package__).MachineSearches(system.protocol)
    return RecoveryChecker(system, goals[name], scope, searches.make)


def explain_stuck(system: System, name: str, scope: RecoveryScope, state: State) -> tuple[Reason, ...]:
    """Explain under which conditions a state is stuck, which part of the goal stays false, and what blocks it."""
    checker = recovery_checker(system, name, scope)
    stuck = checker.find_stuck(state)
    if stuck is None:
        return ()
    has_lost_messages = bool(system.under_way(state)) and not stuck.search.system.keeps_messages
    summary = _summarise(stuck, needs_loss=has_lost_messages and not checker.is_stuck_with_messages(state, stuck.down))
    stall = find_stall(stuck.search, stuck.start)
    return summary, *_describe_stall(stuck, stall), *_explain_goal(stuck, stall), *_list_guards(stuck, stall)


def _summarise(stuck: Stuck, *, needs_loss: bool) -> Reason:
    recovery = stuck.search.system
    conditions = [f"{ref} stays down" for ref in stuck.down]
    faulty = recovery.system.faulty(recovery.decode(stuck.start[0]))
    conditions += [f"the faulty {ref} stays silent" for ref in recovery.system.refs if ref in faulty]
    if needs_loss:
        conditions.append("the messages in flight are lost")
    provided = f" if {' and '.join(conditions)}" if conditions else ""
    provided += f", without {' and '.join(recovery.system.without)}" if recovery.system.without else ""
    certainty = _describe_certainty(stuck.certainty)
    return Reason(f"no recovery is possible after the last step{provided} ({certainty})", "", 0)


def _describe_certainty(certainty: Certainty) -> str:
    if certainty.is_certain:
        return "certain: no bound limited the search"
    doubts = []
    if certainty.bounds:
        doubts.append(f"none with {', '.join(certainty.bounds)} raised by {certainty.headroom}")
    if certainty.doubts:
        doubts.append(f"{', '.join(certainty.doubts)} may have limited the search")
    return f"suspected: {'; '.join(doubts) or 'a bound may have limited the search'}"


def _describe_stall(stuck: Stuck, stall: Stall) -> Iterator[Reason]:
    system = stuck.search.system.system
    fields = list_changed_fields(system, stuck.search.system.decode(stall.ends[0]), stuck.down)
    if not stall.steps:
        yield Reason("recovery stalls in this state", "", 0, fields)
        return
    steps = [format_encoded_step(encode_step(system, step)) for step in stall.steps]
    rows = [(f"+{number}", step) for number, step in enumerate(steps, 1)]
    if len(rows) > MAX_STALL_STEPS:
        half = MAX_STALL_STEPS // 2
        rows[half:-half] = [(f"+{half + 1} to +{len(rows) - half}", "...")]
    yield Reason("the attempt that gets furthest takes these steps", "", 0, tuple(rows))
    yield Reason("it stalls in this state", "", 0, fields)


def list_changed_fields(system: System, state: State, down: Sequence[object]) -> tuple[tuple[str, str], ...]:
    """List the fields of the live processes that differ from their initial values."""
    owners = [("shared", system.shape.fields, state.shared, system.shape.initial)]
    for ref, values in zip(system.refs, state.processes, strict=True):
        shape = system.shape.shapes[ref.cluster]
        if ref not in down and ref not in system.faulty(state):
            owners.append((str(ref), shape.fields, values, shape.initial))
    changed = {}
    for name, *parts in owners:
        shown = {}
        for field, value, initial in zip(*parts, strict=True):
            if value != initial:
                shown[field.name] = f"{field.name}={format_encoded(encode(field.domain, value))}"
        changed[name] = ", ".join(declared_only(shown).values())
    return tuple((name, text or "its initial state") for name, text in changed.items() if text or name != "shared")


def _explain_goal(stuck: Stuck, stall: Stall) -> Iterator[Reason]:
    system, node = stuck.search.system, stall.ends[0]
    if system.lacks_probe(node):
        yield Reason("no process accepts a new request", "", 0)
    else:
        view = system.predicates.load(system.decode(node), stuck.down)
        yield from explain(Property(system.goal.name, system.goal.method, lambda seen: seen.protocol), view)


def _list_guards(stuck: Stuck, stall: Stall) -> Iterator[Reason]:
    """Yield the failing guards in the user's code or, failing that, those of actions that no process can take.

    Each action has one: that of the process and the arguments that get furthest.
    """
    system, node = stuck.search.system, stall.ends[0]
    state, reset = system.decode(node), []
    blocked: dict[tuple[str, bool], tuple[Step, StopSite]] = {}
    enabled: set[str] = set()
    absent, inboxes = {*stuck.down, *system.system.faulty(state)}, [hearing.inbox for hearing in system.hearings(node)]
    for number, steps in enumerate(system.steps):
        for stopped in steps:
            if stopped.step.process in absent:
                continue
            site = _find_failed_guard(system.system, state, stopped.step, inboxes)
            if site is not None and is_generated_file(site.file):
                continue  # the expiry of a timer that does not run
            if site is not None:
                key = stopped.step.title, _is_bundled(site)
                is_further = key not in blocked or site.progress > blocked[key][1].progress
                if is_further and _may_read_field(system.system, stopped.step, site):
                    blocked[key] = stopped.step, site
            elif stopped.is_timer and system.is_timer_reset(node, number):
                reset.append(str(stopped.step.process))
            else:
                enabled.add(stopped.step.title)
    guards = [(step, site) for step, site in blocked.values() if step.title not in enabled]
    own = sorted(
        (guard for guard in blocked.values() if not _is_bundled(guard[1])), key=lambda guard: guard not in guards
    )
    for step, site in (own or guards)[:MAX_GUARDS]:
        reason = site.because[0] if site.because else Reason(site.statement, site.file, site.line)
        arguments = system.system.shape.thaw_arguments(step.process, step.name, step.arguments)
        call = f"{step.process or ''} {step.name}({', '.join(map(show, arguments))})".lstrip()
        yield replace(reason, bindings=(("blocks", call), *reason.bindings))
    if reset:
        yield Reason(f"the timers of {', '.join(dict.fromkeys(reset))} are reset before they fire", "", 0)


def _may_read_field(system: System, step: Step, site: StopSite) -> bool:
    """Return whether a guard may depend on the state. One such as `to != self.id` fails in every state alike."""
    owner = type(system.protocol) if step.process is None else system.shape.classes[step.process.cluster]
    method = inspect.unwrap(getattr(owner, step.name))
    own, *arguments = inspect.signature(method).parameters
    constants = {**vars(builtins), **method.__globals__}
    expression = site.because[0].expression if site.because else site.statement
    for node in ast.walk(ast.parse(f"({expression})")):
        match node:
            case ast.Attribute(value=ast.Name(id=name), attr=attribute) if name == own:
                is_parameter = isinstance(getattr(owner, attribute, None), ParameterDescriptor)
                if attribute not in ("id", "peers") and not is_parameter:
                    return True
            case ast.Name(id=name) if name not in (own, *arguments):
                if constants.get(name, heard) is heard:  # a local variable may hold the value of a field
                    return True
            case ast.Call(args=passed) if any(
                isinstance(argument, ast.Name) and argument.id == own for argument in passed
            ):
                return True
    return False


def _is_bundled(site: StopSite) -> bool:
    inside = site.file.removeprefix(f"{format_source_path(str(_MODELS))}/")
    return inside != site.file and not inside.startswith("mutants/")


def _find_failed_guard(system: System, state: State, step: Step, inboxes: Sequence[Inbox | None]) -> StopSite | None:
    view = system.new_view()
    protocol = view.load(state)
    number = None if step.process is None else system.number(step.process)
    owner = protocol if number is None else view.lend(number, state.processes[number])
    if number is not None and (inbox := inboxes[number]):
        view.processes[number]._seat.hear = inbox.hear(system.shape)
    try:
        getattr(owner, step.name)(*step.arguments)
    except Disabled as disabled:
        return explain_guard(disabled)
    except Exception:  # a failing step is no guard; the safety search reports it
        return None
    return None
