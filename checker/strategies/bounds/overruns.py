"""Decide whether a counterexample that exceeds a parameter is a violation, or leaves the result inconclusive.

Fields and messages get room beyond the parameter, but the code still reads its old value. For a semaphore that is the
point. A journal that looks through `range(self.terms + 1)` then misses a term, although it is correct at every value of
`terms`. No analysis can tell these apart, so neither answer is a pass: an excuse is a warning with an open run, which
a declaration settles. It is also the only answer that a user can accept, so a run that a guard let through has none.

A run is excused only if all of these hold:

- No guard has let it through. A guard compares with the parameter, or with a size such as `len(self.domain(Slot))`. A
  budget, a flag or a message counts too, if the run stops when the code reads a lower value.
- It lists the values up to the parameter, ends a loop there, stores it, or scales or wraps a number by it. Or the
  property reads the parameter while the step that exceeds it does not, as with a `type_ok`.
- The same run does not fail at a higher value of the parameter.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cached_property
from types import FrameType
from typing import NamedTuple

from ....models.language import Protocol
from ....models.language.diagnostics import Diagnostic
from ....models.language.errors import SPECIFICATION_FILE
from ....models.language.excess import NETWORK
from ....models.language.external import is_external
from ....models.language.refinement import refinements_of
from ....models.language.tracing import TraceFunction, Tracing
from ....traces import Trace
from ....traces.display.model_values import format_source_path
from ... import ir
from ...core.results.excess import find_outgrown_specification, warn_of_overrun
from ...definitions.compiled import source_name
from ...frontend import compile_model
from ...parameters import describe_parameters
from ...parameters.flow import Located, ParameterFlow
from ...semantics import Kind, Step, System
from .overrun_experiments import NEEDS_EVERY_STEP, fails_at_higher_value, find_overrun, find_stop_at_lower_value


class Excuse(NamedTuple):
    """The warning that stands for a counterexample, and the parameters whose room may be its only cause."""

    warning: Diagnostic
    blamed: frozenset[str]


def excuse_overrun(protocol: Protocol, names: Collection[str], trace: Trace | None) -> Excuse | None:
    """Return the reason that a run with room beyond these parameters may be no bug, or None if it counts."""
    if trace is None:
        return None
    if spec := find_outgrown_specification(trace, names):
        return Excuse(warn_of_overrun(protocol, names, f"they leave the types of {spec}", trace), frozenset(names))
    return excuse_partial_room(protocol, names, trace)


def excuse_partial_room(protocol: Protocol, names: Collection[str], trace: Trace) -> Excuse | None:
    """Return an excuse if the run may fail only because its code takes one of these parameters for a search bound."""
    program = compile_model(protocol)
    for name in sorted(set(names) - {NETWORK}):
        overrun = find_overrun(trace, name)
        if overrun is None:
            continue
        run = _Run(program, trace, name, overrun)
        reason = run.find_doubt()
        if reason and not fails_at_higher_value(trace, name):
            failure = "a step fails" if trace.kind == "error" else f"{trace.violated} is violated"
            return Excuse(warn_of_overrun(protocol, [name], f"{failure}, but {reason}", trace), run.related)
    return None


def rests_on_enforced(protocol: Protocol, names: Collection[str], trace: Trace | None) -> bool:
    """Return whether a run with room beyond these parameters fails because of one that the steps enforce.

    One step may exceed two parameters. The room beyond one that is only observed must then be no cause of the failure.
    """
    if is_external(protocol):  # only the nodes' code could tell
        return False
    enforced = {*describe_parameters(compile_model(protocol)).enforced, NETWORK}
    if enforced.issuperset(names) or trace is None:
        return enforced.issuperset(names)
    exceeded = {name for name in set(names) - {NETWORK} if find_overrun(trace, name) is not None}
    return bool(exceeded & enforced) and all(fails_at_higher_value(trace, name) for name in exceeded - enforced)


class _Run:
    """A counterexample whose step number `overrun` is the first to exceed a parameter."""

    def __init__(self, program: ir.Program, trace: Trace, name: str, overrun: int) -> None:
        self._program = program
        self._trace = trace
        self._name = name
        self._flow = ParameterFlow(program, name)
        self.related = self._flow.names
        """The parameters that need the room together, because one is derived from another."""
        self._is_limit = name in describe_parameters(program).limits
        steps = [_find_functions(program, moment.step) for moment in trace.moments]
        self._earlier = steps[:overrun]
        self._exceeding = steps[overrun]
        self._later = steps[overrun + 1 :]
        self._restarts = {process.restart for process in program.processes}
        self._violated = [declared.function for declared in program.properties if declared.name == trace.violated]

    def find_doubt(self) -> str:
        """Return the sign that the parameter only bounds the search, or an empty string."""
        if self._passes_a_guard() or self._passes_an_indirect_guard():
            return ""
        if node := self._find_reliance() or self._find_missing_choice():
            place = f"{format_source_path(node.place.file)}:{node.place.line}"
            if node.place.file.startswith(SPECIFICATION_FILE):
                place = "the specification"
            return f"{place} may rely on {self._name} as the greatest value"
        if self._restates_the_type():
            return f"the step that exceeds {self._name} does not read it"
        return ""

    def _passes_a_guard(self) -> bool:
        """Return whether the protocol tried to keep to the parameter: in the step that exceeds it, or ahead of that."""
        flow = self._flow
        if flow.has_guard(self._exceeding):
            return True
        return any(flow.has_guard(step) and not self._counts(step) for step in self._earlier)

    def _counts(self, step: Sequence[str]) -> bool:
        """Return whether a step writes a field that the parameter bounds. Its guard is then only for itself."""
        return self._flow.touches_bounded_field(step, ir.ToField)

    def _passes_an_indirect_guard(self) -> bool:
        """Return whether a lower value of the parameter stops the run, through a budget, a flag or a message."""
        flow, overrun = self._flow, len(self._earlier)
        stop = find_stop_at_lower_value(self._trace, self._name, overrun)
        if stop is None or (stop < overrun and self._counts(self._earlier[stop])):
            return False
        # A loop that ends too early also changes the run.
        code = list(self._list_executed(flow.list_code([*_flatten(self._earlier[1:]), *self._exceeding])))
        return not (flow.find_listing(code) or flow.find_disguised_reliance(code))

    def _find_reliance(self) -> ir.Node | None:
        """Return code that may have met a value beyond the parameter, or has left something for such code."""
        flow = self._flow
        steps = _flatten(self._later)
        if not self._is_limit:  # a limit also fills its pool
            steps += [function for function in _flatten(self._earlier) if function not in self._exceeding]
        steps += [function for function in self._exceeding if function in self._restarts]
        code = [located for function in self._exceeding for located in flow.list_code_after_write(function)]
        code += flow.list_code(steps)
        executed = list(self._list_executed(code))
        if node := flow.find_reliance([*executed, *flow.list_code(self._list_judges())]):
            return node
        if self._is_limit:
            return None
        # What the step computes before its write is about to exceed the parameter too.
        exceeding = list(self._list_executed(flow.list_code(self._exceeding)))
        listing = None if flow.reads(self._violated) else flow.find_listing(exceeding)
        return listing or flow.find_disguised_reliance([*executed, *exceeding])

    def _list_executed(self, code: Iterable[Located]) -> Iterator[Located]:
        for function, node in code:
            if node.place.file not in self._lines or node.place.line in self._lines[node.place.file]:
                yield function, node

    @cached_property
    def _lines(self) -> dict[str, set[int]]:
        return _record_lines(self._trace, {node.place.file for node in ir.walk(*self._program.functions.values())})

    def _list_judges(self) -> list[str]:
        """Return the functions besides the steps of the run on which its failure depends."""
        program = self._program
        functions = [*self._violated, *program.histories]
        if self._trace.kind in NEEDS_EVERY_STEP:
            functions += [step for step in program.steps if step not in program.initial]
            functions += [predicate.function for predicate in program.temporal]
        return functions

    def _find_missing_choice(self) -> ir.Function | None:
        """Return an action that progress may need with an argument beyond the parameter, where it has no room."""
        program = self._program
        if self._trace.kind not in NEEDS_EVERY_STEP or self._is_limit:
            return None
        actions = [*program.actions, *(action for process in program.processes for action in process.actions)]
        return next((program.functions[action] for action in actions if self._flow.has_argument(action)), None)

    def _restates_the_type(self) -> bool:
        """Return whether the property is like a `type_ok`, about a counter that nothing stops or gives back."""
        flow = self._flow
        is_specified = self._trace.violated in refinements_of(self._program.cls)  # a guard of it forbids the step
        if self._is_limit or is_specified or flow.reads(self._exceeding):
            return False
        return flow.reads(self._violated) and flow.touches_bounded_field(self._violated, ir.ReadField)


def _flatten(steps: Sequence[Sequence[str]]) -> list[str]:
    return [function for functions in steps for function in functions]


def _find_functions(program: ir.Program, step: Step) -> list[str]:
    """Return the functions that a step may run."""
    if step.kind is Kind.INITIAL:
        return list(program.initial)
    if step.process is None:
        return [action for action in program.actions if source_name(action) == step.name]
    cluster = next(cluster for cluster in program.clusters if cluster.name == step.process.cluster)
    process = next(process for process in program.processes if process.type == cluster.process)
    functions = [function for function in process.steps if source_name(function) == step.name]
    if step.is_crash and process.restart:
        functions.append(process.restart)
    return functions


def _record_lines(trace: Trace, files: Collection[str]) -> dict[str, set[int]]:
    """Return the lines of these files that the steps of a trace run. Generated code has no such record."""
    lines: dict[str, set[int]] = defaultdict(set)

    def note(frame: FrameType, _event: str, _argument: object) -> TraceFunction | None:
        if frame.f_code.co_filename not in files:
            return None
        lines[frame.f_code.co_filename].add(frame.f_lineno)
        return note

    system = System(trace.system.protocol)
    state = None
    with Tracing(note):
        for moment in trace.moments:
            next(system.results_of(state, moment.step), None)
            state = moment.state
    return lines
