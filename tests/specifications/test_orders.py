"""The search for an order agrees with a search over all orders, which runs the user's own class."""

from __future__ import annotations

from contextlib import suppress
from copy import copy
from dataclasses import dataclass, replace
from itertools import combinations, permutations
from random import Random
from typing import Annotated, Literal

import pytest

from quorate.checker import check
from quorate.checker.semantics import Kind, Outcome, PropertyEvaluator, Step, StepFailed, System
from quorate.invariants import (
    ClientHistory,
    ClientOf,
    RecordedClient,
    linearizable,
    orders,
    sequentially_consistent,
    serializable,
    strictly_linearizable,
)
from quorate.invariants.monitoring import MONITOR, with_monitor
from quorate.models.language import Cluster, Range, action, cluster, constraint, durable, record, require
from quorate.models.language.decorators import Disabled
from quorate.traces.explanation.why.orders import find_conflict

Small = Annotated[int, Range(0, 2)]
PROPERTIES = (linearizable, strictly_linearizable, sequentially_consistent, serializable)


@record
class Put:
    value: Small


@record
class Add:
    pass


@record
class Take:
    pass


@record
class Get:
    pass


Request = Put | Add | Take | Get


class Cell:
    """It has a blind write, an operation that commutes with itself, one that waits, and a read."""

    value: Small = 0

    def put(self, m: Put) -> None:
        self.value = m.value

    def add(self, m: Add) -> None:
        self.value = (self.value + 1) % 3

    def take(self, m: Take) -> Small:
        require(self.value > 0)
        taken, self.value = self.value, 0
        return taken

    def get(self, m: Get) -> Small:
        return self.value

    def _run(self, request):
        return getattr(self, type(request).__name__.lower())(request)


class LooseCell:
    """It has a choice that no answer shows, one that the answer shows, and a read that rules out earlier choices."""

    value: Small = 0

    def put(self, m: Put, is_lost: bool) -> None:
        if not is_lost:
            self.value = m.value

    def add(self, m: Add) -> None:
        self.value = (self.value + 1) % 3

    def take(self, m: Take, amount: Small) -> Small:
        require(0 < amount <= self.value)
        self.value -= amount
        return amount

    def get(self, m: Get) -> Small:
        return self.value

    def _run(self, request, *choices):
        return getattr(self, type(request).__name__.lower())(request, *choices)


CHOICES = {(LooseCell, Put): [(False,), (True,)], (LooseCell, Take): [(0,), (1,), (2,)]}


class Register:
    value = None

    def _run(self, request):
        if isinstance(request, Put):
            self.value = request.value
            return None
        return self.value


class Ending:
    is_waiting: bool = durable(False)

    @action
    def end(self, how: Literal["answered", "failed", "timed out"], answer: Small | None) -> None:
        require(self.is_waiting and (answer is None or how == "answered"))
        self.is_waiting = False
        if how == "answered":
            self.respond(answer)
        elif how == "failed":
            self.fail()
        else:
            self.time_out()


class CellClient(Ending, ClientOf[Cell]):
    @action
    def begin(self, request: Request) -> None:
        self.is_waiting = True
        self.invoke(request)


class LooseClient(Ending, ClientOf[LooseCell]):
    @action
    def begin(self, request: Request) -> None:
        self.is_waiting = True
        self.invoke(request)


class RegisterClient(Ending, RecordedClient[Small]):
    @action
    def begin(self, request: Put | Get) -> None:
        self.is_waiting = True
        if isinstance(request, Put):
            self.invoke("write", request.value)
        else:
            self.invoke("read")


class Cells(ClientHistory[CellClient]):
    clients: Cluster[CellClient] = cluster(3)
    operations: int = 6
    invariants = PROPERTIES


class Registers(ClientHistory[RegisterClient]):
    clients: Cluster[RegisterClient] = cluster(3)
    operations: int = 6
    invariants = PROPERTIES


class LooseCells(ClientHistory[LooseClient]):
    clients: Cluster[LooseClient] = cluster(3)
    operations: int = 6
    invariants = PROPERTIES


OBJECTS = {Cells: Cell, Registers: Register, LooseCells: LooseCell}


@dataclass(frozen=True)
class Call:
    client: int
    request: object
    begun: int
    how: str = "pending"
    ended: int | None = None
    answer: int | None = None


def must_come_first(name, first, second):
    has_ended = first.how == "answered" or (first.how == "timed out" and name == "strictly_linearizable")
    if not has_ended or first.ended > second.begun or name == "serializable":
        return False
    return name != "sequentially_consistent" or first.client == second.client


def list_outcomes(target, request):
    """Yield the object after a request, and its answer, for each choice that it allows."""
    for choices in CHOICES.get((type(target), type(request)), [()]):
        after = copy(target)
        with suppress(Disabled):
            yield after, after._run(request, *choices)


def is_explained(order, target):
    if not order:
        return True
    call, *rest = order
    return any(
        is_explained(rest, after)
        for after, answer in list_outcomes(target, call.request)
        if call.how != "answered" or answer == call.answer
    )


def holds_naively(name, calls, cls):
    answered = [call for call in calls if call.how == "answered"]
    optional = [call for call in calls if call.how in ("pending", "timed out")]
    subsets = (subset for size in range(len(optional) + 1) for subset in combinations(optional, size))
    return any(
        is_explained(order, cls())
        for subset in subsets
        for order in permutations([*answered, *subset])
        if not any(must_come_first(name, later, earlier) for earlier, later in combinations(order, 2))
    )


def plausible_answer(calls, position, cls, random):
    """Return the answer that an operation gets after some of the others, so that most histories have an order."""
    target = cls()
    for other in calls:
        if other is not calls[position] and random.random() < 0.7:
            target, _ = [(target, None), *list_outcomes(target, other.request)][-1]
    return next((answer for _, answer in list_outcomes(target, calls[position].request)), 1)


def walk(model, seed, *, is_orderly=False):
    """Yield the steps of a random history, with its calls so far. An orderly client ends each, and never times out."""
    random, calls, pending = Random(seed), [], {}
    requests = [Put(1), Put(2), Get(), Get(), *([Add(), Add(), Take()] if model is not Registers else [])]
    for time in range(13):
        client = random.randrange(3)
        if client in pending and (is_orderly or random.random() < 0.9):
            position = pending.pop(client)
            how = random.choice(["answered"] * 5 + ["failed", "answered" if is_orderly else "timed out"])
            answer = plausible_answer(calls, position, OBJECTS[model], random) if how == "answered" else None
            calls[position] = replace(calls[position], how=how, ended=time, answer=answer)
            yield (client, "end", how, answer), calls
        elif len(calls) < 6:
            pending[client] = len(calls)
            calls.append(Call(client, random.choice(requests), time))
            yield (client, "begin", calls[-1].request), calls


def follow(system, steps):
    ((_, outcome),) = system.initial()
    for (client, name, *arguments), calls in steps:
        outcome = next(system.results_of(outcome.state, Step(Kind.ACTION, name, system.refs[client], tuple(arguments))))
        yield outcome, calls


@pytest.mark.parametrize("model", OBJECTS)
def test_each_property_has_the_verdict_of_a_search_over_all_orders(model):
    system = System(model())
    evaluator, verdicts = PropertyEvaluator(system), set()
    for seed in range(120):
        *_, (outcome, calls) = follow(system, walk(model, seed))
        broken = {declared.name: declared.function for declared in evaluator.broken(outcome.state)}
        naive = {check.__name__ for check in PROPERTIES if not holds_naively(check.__name__, calls, OBJECTS[model])}
        assert broken.keys() == naive, (seed, calls)
        assert all(find_conflict(system.new_view().load(outcome.state), test).positions for test in broken.values())
        verdicts.add(len(naive))
    assert verdicts >= {0, 2, 4}


@pytest.mark.parametrize("model", OBJECTS)
def test_the_monitor_has_no_guess_from_the_first_answer_without_an_order(model):
    system = System(with_monitor(model)())
    evaluator, verdicts = PropertyEvaluator(system, [MONITOR]), set()
    for seed in range(40):
        for outcome, calls in follow(system, walk(model, seed, is_orderly=True)):
            holds = holds_naively("linearizable", calls, OBJECTS[model])
            assert holds != any(evaluator.broken(outcome.state)), (seed, calls)
            verdicts.add(holds)
            if not holds:
                break
    assert verdicts == {True, False}


@pytest.mark.parametrize("last", [(0, "begin", Get()), (0, "end", "timed out", None)])
def test_the_monitor_gives_up_on_an_abandoned_operation(last):
    steps = [((0, "begin", Put(1)), ()), (last, ())]
    (first, _), (second, _) = follow(System(with_monitor(Cells)()), steps)
    assert isinstance(first, Outcome)
    assert isinstance(second, StepFailed)


class Pruned(Cells):
    """The number of states depends on the verdict in each of them."""

    clients: Cluster[CellClient] = cluster(2)
    operations: int = 2
    invariants = ()

    @constraint
    def has_orders(self) -> bool:
        return orders.has_order(self, orders.Order.STRICT) == orders.has_order(self, orders.Order.PER_CLIENT)


class LoosePruned(LooseCells):
    clients: Cluster[LooseClient] = cluster(2)
    operations: int = 2
    invariants = ()
    has_orders = Pruned.has_orders


@pytest.mark.slow
@pytest.mark.parametrize("model", [Pruned, LoosePruned])
def test_machine_code_has_the_same_verdict_in_every_state(model):
    reference, native = (check(model(), engine=name, symmetry=True, exactly=True) for name in ("reference", "native"))
    assert (native.distinct_states, native.cut) == (reference.distinct_states, reference.cut)
    assert native.cut["has_orders"] > 0
