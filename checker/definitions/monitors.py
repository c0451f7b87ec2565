"""The parts of a definition in a compiled model: its functions and constants, and its monitors in the steps."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from ...invariants import clients, recording
from ...models.language import Place
from .. import ir
from ..ir.callgraph import direct_callees, reachable_functions, walk_reachable
from .compiled import (
    CodeEncoder,
    ValueEncoder,
    field_names,
    function_form,
    function_names,
    list_uses,
    local_name,
    owners_of,
    source_name,
)
from .events import Event, EventKind, is_protocol_code, list_ghosts
from .parts import Part, Role, digest_of, list_names, make_form, make_name, split_name
from .slices import StepCode, fields_read_by

AssertionFilter = Callable[[StepCode, Event], bool]


class CompiledCode:
    """A program, with the values of its parameters."""

    def __init__(self, program: ir.Program, parameters: Mapping[str, object]) -> None:
        self.program, self.parameters = program, parameters
        self._forms: dict[str, str] = {}

    @cached_property
    def steps(self) -> list[StepCode]:
        """The code of each step, of the history methods and of the initial states."""
        program = self.program
        # Every run takes the first two and the restarts, so unlike a step they cannot be new or gone.
        steps = [StepCode(program, "history", program.histories), StepCode(program, "initial", program.initial)]
        for cluster, function in self._list_step_functions():
            steps.append(StepCode(program, make_name("step", cluster, source_name(function)), [function]))
        for process in program.processes:
            for cluster in owners_of(program, process.type) if process.restart else ():
                steps.append(StepCode(program, f"restart {make_name('parameter', cluster)}", [str(process.restart)]))
        return steps

    @cached_property
    def _helpers(self) -> list[StepCode]:
        """The helpers that have assertions of their own. One that a step overrides has the name of that step."""
        program, helpers = self.program, []
        roots, steps = (*program.steps, *program.histories), {step.name for step in self.steps}
        for function in reachable_functions(program, *roots):
            has_assertion = any(isinstance(node, ir.Assert) for node in walk_reachable(program, function))
            if has_assertion and function.name not in roots and is_protocol_code(program, function):
                for name in function_names(program, function):
                    step = make_name("step", *split_name(name)[1])
                    helpers.append(StepCode(program, step if step in steps else name, [function.name]))
        return helpers

    def _list_step_functions(self) -> Iterator[tuple[str, str]]:
        for function in self.program.actions:
            yield "", function
        for process in self.program.processes:
            for cluster in owners_of(self.program, process.type):
                for function in (*process.actions, *(handler.function for handler in process.handlers)):
                    yield cluster, function

    @cached_property
    def _shared_names(self) -> frozenset[str]:
        """The functions and parameters that the behaviour of the protocol depends on."""
        nodes = [node for step in self.steps for node in step.protocol_nodes()]
        return frozenset(list_uses(self.program, walk_reachable(self.program, *nodes)))

    def role_of(self, name: str) -> Role:
        """Return the role of a function or parameter that a property uses."""
        return Role.RULE if name in self._shared_names else Role.OWN

    def role_of_method(self, method: str) -> Role:
        """Return the role of a function of which only the name in Python is known."""
        shared = {path[-1] for kind, path in map(split_name, self._shared_names) if kind == "function"}
        return Role.RULE if method in shared else Role.OWN

    def _form(self, function: ir.Function) -> str:
        if function.name not in self._forms:
            self._forms[function.name] = function_form(self.program, function)
        return self._forms[function.name]

    def list_outline(self) -> Iterator[Part]:
        """Yield a part for each step and for each function that a step calls."""
        for cluster, name in self._list_step_functions():
            yield Part(
                Role.CONTEXT, make_name("step", cluster, source_name(name)), self._form(self.program.functions[name])
            )
        yield from self._list_helpers(
            reachable_functions(self.program, *self.program.steps, *self.program.histories), Role.CONTEXT
        )

    def list_steps(self) -> Iterator[Part]:
        """Yield a part for each step, with a digest of its code that no rename changes."""
        for cluster, name in self._list_step_functions():
            digests = sorted(self._form(function).split()[0] for function in reachable_functions(self.program, name))
            yield Part(Role.CONTEXT, make_name("step", cluster, source_name(name)), "", digest_of(digests))

    def list_names(self) -> Iterator[str]:
        """Yield the names of all functions and their locals."""
        for function in self.program.functions.values():
            yield from function_names(self.program, function)
            for node in ir.walk(function):
                if isinstance(node, ir.Variable | ir.ToLocal | ir.Pattern):
                    yield local_name(self.program, function, node.name)

    def list_asserting(self) -> list[str]:
        """Return the methods with assertions. Those of `RecordedClient` only guard against its misuse."""
        steps = [*self.steps, *self._helpers]
        events = [event for step in steps for event in step.events if event.kind is EventKind.ASSERTION]
        library = clients.__file__, recording.__file__
        own = [event.function for event in events if event.function.place.file not in library]
        return list(dict.fromkeys(source_name(function.name) for function in own))

    def list_assertion_subjects(self) -> set[str]:
        """Return the subjects of the parts that stand for an `assert` statement."""
        subjects = set()
        for step in (*self.steps, *self._helpers):
            subjects |= {step.describe(event) for event in step.events if event.kind is EventKind.ASSERTION}
        return subjects

    def locate_assertions(self, method: str) -> list[Place]:
        """Return the place of each assertion of a method."""
        events = [event for step in (*self.steps, *self._helpers) for event in step.events]
        own = [event for event in events if source_name(event.function.name) == method]
        return list(dict.fromkeys(event.node.place for event in own if event.kind is EventKind.ASSERTION))

    def find_predicates(self, methods: Sequence[str]) -> list[list[str]]:
        """Return the functions of some methods of the protocol. A fault's condition has one for each class."""
        program = self.program
        functions = [*program.constraints, *program.rules]
        functions += [predicate.function for predicate in (*program.assumptions, *program.temporal)]
        functions += [condition.function for condition in program.fault_conditions]
        return [[function for function in functions if source_name(function) == method] for method in methods]

    def define(self, roots: Sequence[Sequence[str]], witnesses: Sequence[str] = ()) -> list[Part]:
        """Return the parts of a definition whose own functions are `roots`, in the order of their purpose."""
        functions = [*(name for variants in roots for name in variants), *witnesses]
        return [*self.define_predicates(roots, witnesses), *self.list_monitors(self.list_read(functions))]

    def list_read(self, functions: Iterable[str]) -> set[str]:
        """Return the names of the fields that some functions read."""
        return fields_read_by(self.program, [self.program.functions[name] for name in functions])

    def define_predicates(self, roots: Sequence[Sequence[str]], witnesses: Sequence[str] = ()) -> list[Part]:
        """Return the parts of such a definition that are no monitors."""
        parts, nodes = [], list[ir.Node]()
        for number, variants in enumerate(roots):
            for function in map(self.program.functions.__getitem__, variants):
                encoder = CodeEncoder(self.program, function)
                domains = encoder.finish([encoder.domain(argument.type) for argument in _quantified(function)])
                parts.append(Part(Role.OWN, "", f"{number} {self._form(function)} {domains}"))
                nodes += function.body
        witnessing = [self.program.functions[name] for name in witnesses]
        parts += self._list_helpers(witnessing)
        nodes += [statement for function in witnessing for statement in function.body]
        return [*parts, *self._list_uses(nodes)]

    def define_assertions(self, method: str) -> list[Part]:
        """Return the parts of the assertions in one method."""

        def is_wanted(step: StepCode, assertion: Event) -> bool:
            return source_name(assertion.function.name) == method

        return self.list_monitors((), is_wanted)

    def define_assertions_of(self, name: str) -> list[Part]:
        """Return the parts of the assertions in one step, and in the methods that are no step of their own."""
        steps = [step for step in self.steps if step.name == name or not step.name.startswith("step:")]
        roots = [function for step in steps for function in step.functions]
        called = {function.name for function in reachable_functions(self.program, *roots)}

        def is_wanted(step: StepCode, assertion: Event) -> bool:
            return called.issuperset(step.functions)

        return self.list_monitors((), is_wanted)

    def list_monitors(self, read: Collection[str], is_wanted: AssertionFilter | None = None) -> list[Part]:
        """Return the parts that decide the ghosts among these fields, and the wanted assertions."""
        ghosts = list_ghosts(self.program)
        needed = ghosts.intersection(read)
        while True:
            slices = []
            for step in (*self.steps, *self._helpers):
                written = needed if step in self.steps else frozenset()  # the steps have those of their helpers
                chosen = []
                for event in step.events:
                    is_asserted = event.kind is EventKind.ASSERTION and is_wanted and is_wanted(step, event)
                    if is_asserted or _writes(event, written):
                        chosen.append(event)
                if chosen:
                    slices.append(step.slice(chosen))
            own = [node for found in slices for node in found.own]
            more = needed | ghosts.intersection(fields_read_by(self.program, own))
            if more == needed:
                break
            needed = more
        context = [node for found in slices for node in found.context]
        parts = [part for found in slices for part in found.parts]
        return [*parts, *self._list_uses(own), *self._list_uses(context, Role.CONTEXT), *self._list_defaults(needed)]

    def _list_defaults(self, ghosts: Collection[str]) -> Iterator[Part]:
        owned = [(None, self.program.shared), *((process.type, process.fields) for process in self.program.processes)]
        for owner, fields in owned:
            for field in fields:
                for name in field_names(self.program, owner, field.name):
                    if name in ghosts:
                        encoder = CodeEncoder(self.program, None)
                        default = encoder.finish(encoder.code(field.default))
                        yield Part(Role.OWN, "", make_form("default", name), default)

    def _list_uses(self, nodes: Sequence[ir.Node], role: Role | None = None) -> Iterator[Part]:
        """Yield the functions and the parameters that some code uses."""
        yield from self._list_helpers(reachable_functions(self.program, *direct_callees(*nodes)), role)
        for node in walk_reachable(self.program, *nodes):
            if isinstance(node, ir.Parameter):
                own_role = role or self.role_of(make_name("parameter", node.name))
                yield constant_part(own_role, node.name, self.parameters[node.name])
            elif isinstance(node, ir.Majority):  # an override takes its place
                names = list(list_uses(self.program, [node]))
                yield Part(role or self.role_of(names[0]), "", make_form("function", *names), "majority")

    def _list_helpers(self, functions: Iterable[ir.Function], role: Role | None = None) -> Iterator[Part]:
        for function in functions:
            names = function_names(self.program, function)
            yield Part(role or self.role_of(names[0]), "", make_form("function", *names), self._form(function))


def list_monitored(parts: Iterable[Part]) -> set[str]:
    """Return the ghost fields that the parts of some monitors are about. Each has a part for its default."""
    defaults = [part for part in parts if part.role == Role.OWN and part.test]
    return {name for part in defaults for name in list_names(part.subject) if name.startswith("field:")}


def constant_part(role: Role, parameter: str, value: object) -> Part:
    """Return the part for the value of a parameter."""
    encoder = ValueEncoder()
    return Part(
        role, "", make_form("constant", make_name("parameter", parameter)), encoder.finish(encoder.value(value))
    )


def _writes(event: Event, ghosts: frozenset[str]) -> bool:
    return event.kind is EventKind.GHOST and not ghosts.isdisjoint(event.targets)


def _quantified(function: ir.Function) -> list[ir.Variable]:
    """Return the parameters for each of whose values a temporal property must hold."""
    return [argument for argument in function.parameters if not isinstance(argument.type, ir.ProtocolT | ir.ProcessT)]
