"""A search on several threads has the paths and counts of the reference engine, mostly without a second pass."""

import errno
import tempfile

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import Limits
from quorate.checker.codegen.layout.slots import SlotOverflow
from quorate.checker.core import Options, SelfCheckFailed, Stop, StopReason
from quorate.checker.engines.native.base.memory import SIZES
from quorate.checker.engines.native.base.trail import Trail
from quorate.checker.engines.native.packed.levels import Order
from quorate.checker.engines.native.packed.ordering import JUDGED_STATES, is_order_costly
from quorate.checker.engines.native.packed.search import BreadthFirstSearch
from quorate.checker.engines.reference import ReferenceExplorer
from quorate.checker.frontend import compile_model
from quorate.checker.runtime.pulse import current_tracing
from quorate.checker.strategies import exhaustive
from quorate.checker.strategies.problem import build_problem

from ...examples import examples
from ...strategies.deliveries import NeverThird
from ..engine_toys import Counters, Edge, Graph, Node
from ..linking import compile_program, interpret_program
from .comparing import SMALL, assert_same, counted, explore, graphs
from .forcing import spread

THREADS = st.sampled_from((2, 3, 5))


@examples(80)
@given(graphs(events=True, asks=True), THREADS, st.booleans(), st.booleans(), st.booleans())
def test_findings_match_the_reference_engine(graph, threads, keeps_order, go_on, deadlock):
    native = {"threads": threads, "link": interpret_program, "sizes": SMALL}
    with spread(keeps_order=keeps_order):
        assert_same(graph, native=native, go_on=go_on, deadlock=deadlock)


@examples(40)
@given(graphs(events=True, asks=True), THREADS, st.integers(1, 20), st.booleans())
def test_a_state_limit_ends_all_threads_at_the_same_state(graph, threads, states, go_on):
    with spread():
        assert_same(graph, Limits(states=states), {"threads": threads, "link": interpret_program}, go_on=go_on)


@pytest.fixture(scope="module")
def deep():
    """Return 10,000 states with a violation in the middle, their machine code, and the reference engine's search."""
    counters = Counters(4, 9, bad=0x5746)
    reference = ReferenceExplorer(counters.as_problem(), Options())
    reference.run()
    program = compile_program(counters)
    return counters, lambda _: program, reference


@pytest.mark.parametrize("sizes", [SMALL, SIZES], ids=["small", "usual"])
@pytest.mark.parametrize("threads", [1, 2, 4])
@pytest.mark.parametrize(
    ("keeps_order", "passes"), [(True, [Order.WHILE_CHEAP]), (False, [Order.WHILE_CHEAP, Order.REQUIRED])]
)
def test_only_a_search_that_gave_up_its_order_is_repeated(deep, keeps_order, passes, threads, sizes):
    counters, link, reference = deep
    with spread(keeps_order=keeps_order) as orders:
        ended, explorer = counted(counters, link=link, threads=threads, sizes=sizes)
    assert (ended, orders, explorer.findings) == ("", passes, reference.findings)
    assert explorer.statistics.distinct == reference.statistics.distinct
    assert explorer.statistics.actions == reference.statistics.actions


def test_a_second_pass_keeps_about_a_byte_for_each_state(deep):
    counters, link, _ = deep
    _, explorer = counted(counters, Limits(states=10**9), link=link, threads=2)
    assert 0 < explorer.usage.memory["log"] < 1.2 * explorer.statistics.distinct


def test_a_search_does_without_a_temporary_file(deep, monkeypatch, tmp_path):
    counters, link, reference = deep
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "missing"))
    with spread() as orders:
        _, explorer = counted(counters, link=link, threads=2)
    assert (orders, explorer.findings) == ([Order.WHILE_CHEAP, Order.REQUIRED], reference.findings)


@pytest.mark.parametrize("link", [interpret_program, compile_program])
def test_gaps_of_several_bytes(link):
    """Only the last of 200 states has successors, and the new one is the last of its 100 steps."""
    start = [Node() for _ in range(199)] + [Node((*[Edge(0)] * 99, Edge(200)))]
    graph = Graph([*start, Node((Edge(201),)), Node((Edge(202),)), Node(broken=1)], start=list(range(200)))
    assert_same(graph, native={"link": link})


def test_a_wrong_trail_is_an_internal_error(monkeypatch):
    graph = Graph([Node((Edge(1), Edge(2))), Node(), Node((Edge(3),)), Node(broken=1)])
    monkeypatch.setattr(Trail, "list_steps", lambda self, number: [0, 0])
    with pytest.raises(SelfCheckFailed, match="cannot replay"):
        explore(graph, link=interpret_program)


class FullDisk(tempfile.SpooledTemporaryFile):
    def write(self, data):
        if self.tell():
            raise OSError(errno.ENOSPC, "No space left on device")
        return super().write(data)


def test_a_failed_write_of_the_trail_costs_only_a_second_pass(deep, monkeypatch):
    counters, link, reference = deep
    monkeypatch.setattr(tempfile, "SpooledTemporaryFile", FullDisk)
    with spread() as orders:
        _, explorer = counted(counters, link=link, threads=2)
    assert (orders, explorer.findings) == ([Order.WHILE_CHEAP, Order.REQUIRED], reference.findings)


@pytest.mark.parametrize(
    ("states", "threads", "seconds", "serial", "is_costly"),
    [
        (10**6, 2, 3.0, 0.2, False),
        (10**6, 1, 0.3, 0.0, True),
        (10**6, 2, 3.0, 1.0, True),
        (10**6, 32, 3.0, 0.2, True),
        (10**4, 2, 0.03, 0.02, False),
        (JUDGED_STATES - 1, 2, 0.001, 0.001, False),
    ],
)
def test_order_is_given_up_for_cheap_states_and_for_long_commits(states, threads, seconds, serial, is_costly):
    assert is_order_costly(states, threads, seconds, serial) is is_costly


@pytest.fixture
def time_ends_with_first_pass(monkeypatch, no_earlier_stops):
    """Let hours pass before any second pass, and return the news that it shows."""
    news, begin = [], BreadthFirstSearch.begin

    def begin_late(search, poll):
        if search._trail.is_required:
            news.append(current_tracing())
            monkeypatch.setattr("time.monotonic", lambda: 10.0**9)
        begin(search, poll)

    monkeypatch.setattr(BreadthFirstSearch, "begin", begin_late)
    with spread(keeps_order=False):
        yield news


@pytest.mark.parametrize("go_on", [False, True])
def test_a_budget_does_not_end_the_search_for_a_trace(deep, time_ends_with_first_pass, go_on):
    counters, link, reference = deep
    ended, explorer = counted(counters, Limits(seconds=3600, is_budget=True).begun(), link=link, go_on=go_on)
    assert explorer.findings == reference.findings
    assert ended.reason is (StopReason.TIME if go_on else StopReason.COMPLETED)
    assert time_ends_with_first_pass[-1] == "found a violation of low; finding its trace"
    assert current_tracing() is None


@pytest.mark.usefixtures("time_ends_with_first_pass")
def test_a_time_limit_ends_it_and_keeps_the_violation(deep):
    counters, link, reference = deep
    ended, explorer = counted(counters, Limits(seconds=3600).begun(), link=link)
    [finding] = explorer.findings
    assert (ended, finding.path) == (Stop.at_time(3600), None)
    assert finding.after == reference.findings[0].after


@pytest.mark.usefixtures("no_earlier_stops")
@pytest.mark.parametrize("go_on", [False, True])
def test_a_second_pass_that_needs_more_room_after_the_budget_keeps_the_violation(monkeypatch, go_on):
    begin, overflows = BreadthFirstSearch.begin, [SlotOverflow(8)]

    def overflow_late(search, poll):
        if search._trail.is_required and overflows:
            monkeypatch.setattr("time.monotonic", lambda: 10.0**9)
            raise overflows.pop()
        begin(search, poll)

    monkeypatch.setattr(BreadthFirstSearch, "begin", overflow_late)
    protocol = NeverThird()
    compiled = build_problem(compile_model(protocol), protocol, None)
    with spread(keeps_order=False):
        options = Options(Limits(seconds=3600, is_budget=True).begun(), go_on=go_on, threads=2)
        result = exhaustive.explore("native", compiled, options)
    assert (overflows, result.violation.name, result.violation.trace.length) == ([], "is_stocked", 6)
