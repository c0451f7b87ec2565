"""Ask a question at the bounds of a check, and without bounds."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import product

import z3

from .....models.language import Fifo, ModelError, Protocol
from .....models.language.arithmetic import names_in
from .....traces.display.model_values import format_bounds
from .... import ir
from ....core import Parameters
from ....engines.symbolic.context import EncodingContext
from ....engines.symbolic.deadline import LimitReached, Work, limited
from ....engines.symbolic.solving.queries import BASE_RLIMIT, Sat, SolverResult, solve_once
from ....engines.symbolic.system.states import with_plain_network
from ....ir.callgraph import NETWORK_READS, walk_reachable
from ....parameters import ParameterRole, describe_parameters
from ....strategies.auto_bounds.templates import HIGH, BoundTemplate, lower_until_cheap, resolve
from ....strategies.bounds import adjust
from ....strategies.bounds.facts import Bounds
from .decoding import make_decoder
from .queries import Query
from .room import Room
from .transplant import Undecided

PROOF_WORK = Work(300.0)
"""The limit of the proofs for one definition."""

SOLVER_UNITS = 10 * BASE_RLIMIT

HIGHEST = BoundTemplate(".", ".", HIGH, HIGH, HIGH, HIGH, ".", "5+")
"""The highest ranges, lengths and numbers of symbols that the walks of a default check have."""

MOST_PROCESSES = 5

SMALL_VALUES, MAX_COMBINATIONS = 15, 5_000
"""The values of each parameter for which a `@fits` constraint is compared, and the most combinations of them."""

NEAR_ROOM, FAR_ROOM = 1, 4
"""The room beyond the types in a bounded query: at first, and if the query without bounds has no answer."""

_LIFTED_ROLES = ParameterRole.BOUND, ParameterRole.SYMBOLS

Question = Callable[[EncodingContext], Iterable[Query]]


class Refuted(Exception):
    """The change says less. `lines` has a counterexample."""

    def __init__(self, lines: Sequence[str]) -> None:
        super().__init__("\n".join(lines))
        self.lines = tuple(lines)


class Instances:
    """The bounds of a check of `protocol`. `bounded` collects those beyond which some answer does not reach."""

    def __init__(self, program: ir.Program, protocol: Protocol, claimed: Collection[str], *, is_exact: bool) -> None:
        self._program, self._protocol, self._is_exact = program, protocol, is_exact
        self._claimed = claimed
        self.bounded: dict[str, int] = {}

    @cached_property
    def room(self) -> Room:
        """The room beyond the parameters whose bounds are claims, and the literals."""
        try:
            return Room(self._protocol, self._claimed)
        except ModelError as error:
            raise Undecided(f"its types cannot be widened: {error.what}") from error

    def at_other_sizes(self) -> Instances:
        """Return the instances that a check would have beside these, if it were not exact."""
        others = Instances(self._program, self._protocol, self._claimed, is_exact=self._is_exact)
        others._sizes = self._list_sizes()[1:]
        return others

    @cached_property
    def _sizes(self) -> list[Parameters]:
        return [self._protocol.parameters] if self._is_exact else self._list_sizes()

    def _list_sizes(self) -> list[Parameters]:
        """Return the declared bounds, and those with a fault of each kind and each size of the clusters."""
        sizes = [self._protocol.parameters]
        bounds = Bounds.of(self._program, self._protocol)
        faulty = bounds.declared
        for name in bounds.raisable:
            if bounds.roles[name] in (ParameterRole.FAULTS, ParameterRole.HARM) and not faulty[name]:
                faulty = adjust.increase(bounds, faulty, name)
        sizes.append(faulty)
        for size in range(1, MOST_PROCESSES + 1):
            for clusters in (bounds.clusters, *([name] for name in bounds.clusters)):
                sizes.append(adjust.resize(bounds, faulty, clusters, size))
        sizes += [adjust.increase(bounds, faulty, name) for name in bounds.clusters]
        return list({repr(dict(parameters)): parameters for parameters in sizes}.values())

    def _raise(self, parameters: Parameters) -> list[Parameters]:
        """Return the next two bounds and, for the declared clusters, the highest. Code may compute with a bound."""
        if self._is_exact:
            return []
        bounds = Bounds.of(self._program, self._protocol)
        highest = lower_until_cheap(bounds, resolve(bounds, HIGHEST))
        ranges = {name: highest[name] for name in bounds.raisable if bounds.roles[name] in _LIFTED_ROLES}
        wanted = [{name: min(parameters[name] + step, most) for name, most in ranges.items()} for step in (1, 2)]
        if all(parameters[name] == bounds.declared[name] for name in bounds.clusters):
            wanted.append(ranges)
        return [adjust.raise_to(bounds, parameters, values) for values in wanted]

    def prove(self, program: ir.Program, code: Sequence[ir.Function], question: Question) -> None:
        """Return if no query about some code has a model. Raises: `Refuted`, `Undecided`."""
        with limited(PROOF_WORK):
            self._prove_at_all_sizes(with_plain_network(program), code, question)

    def prove_beyond_limits(self, program: ir.Program, question: Question) -> None:
        """Do as `prove` at the bounds of the check, on states that may exceed each limit of the design by a little."""
        if self._claimed:
            program = self.room.widen(with_plain_network(program))
            room = {**dict.fromkeys(self.room.names, NEAR_ROOM), self.room.literal: 0}
            for parameters in self._sizes:
                self._prove_bounded(program, {**parameters, **room}, question)

    def prove_beyond(self, program: ir.Program, code: Sequence[ir.Function], question: Question) -> None:
        """Do as `prove`, on states that have the `room`."""
        program = self.room.widen(with_plain_network(program))
        near, far = (dict.fromkeys(sorted(self.room.names), amount) for amount in (NEAR_ROOM, FAR_ROOM))
        ranges = frozenset(describe_parameters(self._program).with_role(*_LIFTED_ROLES))
        kept = ranges & _list_needed_bounds(program, code)
        with limited(PROOF_WORK):
            for parameters in self._sizes:
                self._prove_bounded(program, {**parameters, **near}, question)
            for parameters in self._sizes:
                answer = _ask_unbounded(program, {**parameters, **near}, self.room.names | (ranges - kept), question)
                if answer is Sat.UNSAT and not kept:
                    continue
                higher = self._raise(parameters)
                for raised in higher[:2]:
                    self._prove_bounded(program, {**raised, **near}, question)
                if answer is Sat.UNKNOWN and ranges - kept:
                    answer = _ask_unbounded(program, {**parameters, **near}, self.room.names, question)
                if answer is not Sat.UNSAT:
                    self._prove_far(program, parameters, question, far, near)
                if answer is Sat.SAT:
                    raise Refuted(["they differ for values far beyond the bounds of their types"])

    def _prove_far(
        self, program: ir.Program, parameters: Parameters, question: Question, far: Parameters, near: Parameters
    ) -> None:
        """Ask with more room, and note how much of it the answer covers."""
        try:
            self._prove_bounded(program, {**parameters, **far}, question)
        except Undecided:
            self.bounded |= near
        else:
            self.bounded |= {name: far[name] for name in far if name not in self.bounded}

    def _prove_at_all_sizes(self, program: ir.Program, code: Sequence[ir.Function], question: Question) -> None:
        for parameters in self._sizes:
            self._prove_bounded(program, parameters, question)
        if isinstance(program.network, Fifo) and any(
            isinstance(node, NETWORK_READS) for node in walk_reachable(program, *code)
        ):
            capacities = describe_parameters(self._program).with_role(ParameterRole.CAPACITY)
            self.bounded |= {name: self._protocol.parameters[name] for name in capacities}
        ranges = frozenset(describe_parameters(self._program).with_role(*_LIFTED_ROLES))
        kept = ranges & _list_needed_bounds(program, code)
        for parameters in self._sizes:
            answer = Sat.UNKNOWN
            if ranges - kept:
                answer = _ask_unbounded(program, parameters, ranges - kept, question)
            if answer is Sat.UNSAT and not kept:
                continue
            higher = self._raise(parameters)
            for raised in higher:
                self._prove_bounded(program, raised, question)
            if answer is Sat.SAT:
                raise Refuted(
                    [f"they differ at higher values of {', '.join(sorted(ranges - kept))} than the check has"]
                )
            reached = (higher or [parameters])[-1]
            for name in sorted(kept if answer is Sat.UNSAT else ranges):
                self.bounded.setdefault(name, reached[name])  # the declared clusters come first

    def prove_for_parameters(self, program: ir.Program, code: Sequence[ir.Function], question: Question) -> None:
        """Do as `prove` for a `@fits` constraint, at all small values of the numbers that it reads."""
        given = self._protocol.parameters
        ranges: dict[str, range] = {}
        for node in walk_reachable(program, *code):
            if isinstance(node, ir.Processes):
                ranges |= {name: range(1, max(SMALL_VALUES, given[name] + 2) + 1) for name in node.clusters}
            elif isinstance(node, ir.Parameter) and type(given[node.name]) is int:
                least = int(node.name in self._protocol._clusters)
                ranges[node.name] = range(least, max(SMALL_VALUES, given[node.name] + 2) + 1)
        if math.prod(map(len, ranges.values())) > MAX_COMBINATIONS:
            raise Undecided("it reads too many parameters")
        with limited(PROOF_WORK):
            for values in product(*ranges.values()):
                self._prove_bounded(program, {**given, **dict(zip(ranges, values, strict=True))}, question)
        self.bounded |= {name: values[-1] for name, values in ranges.items()}

    def _prove_bounded(self, program: ir.Program, parameters: Parameters, question: Question) -> None:
        given = self._protocol.parameters
        changed = {name: value for name, value in parameters.items() if value != given.get(name, value)}
        where = f" at {format_bounds(changed)}" if changed else ""
        context = EncodingContext(program, dict(parameters))
        try:
            for query, result in _solve_all(context, question):
                if result.sat is Sat.UNKNOWN:
                    raise Undecided(f"the solver gave up{where}")
                if result.model is not None:
                    lines = list(query.describe(make_decoder(context, result.model)))
                    raise Refuted([*lines, *([f"  with {format_bounds(changed)}"] if changed else [])])
        except ModelError as error:
            raise Undecided(f"{error.what}{where}") from error
        except LimitReached as error:
            raise Undecided(f"its formulas are too large{where}") from error


def _solve_all(context: EncodingContext, question: Question) -> Iterator[tuple[Query, SolverResult]]:
    for query in list(question(context)):
        yield query, solve_once(query.formulas, SOLVER_UNITS)


def _ask_unbounded(program: ir.Program, parameters: Parameters, free: frozenset[str], question: Question) -> Sat:
    with suppress(ModelError, LimitReached, Undecided):
        # The two versions would filter a list with unrelated Skolem functions, which the solver cannot equate.
        context = EncodingContext(program, dict(parameters), free, lists=False)
        for _, result in _solve_all(context, question):
            if result.sat is not Sat.UNSAT:
                return result.sat if context.numbers.eq(z3.IntSort()) else Sat.UNKNOWN
        return Sat.UNSAT
    return Sat.UNKNOWN


def _list_needed_bounds(program: ir.Program, code: Sequence[ir.Function]) -> set[str]:
    """Return the parameters that some code reads, or whose range it iterates over."""
    names = set()
    for node in walk_reachable(program, *code):
        if isinstance(node, ir.Parameter):
            names.add(node.name)
        elif isinstance(node, ir.Domain):
            names.update(_list_range_bounds(node.type))
    return names


def _list_range_bounds(type_: ir.Type) -> Iterator[str]:
    if isinstance(type_, ir.Int):
        for bound in (type_.lo, type_.hi):
            yield from names_in(bound or 0)
    for part in ir.parts(type_):
        yield from _list_range_bounds(part)
