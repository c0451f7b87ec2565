"""Recovery starts only from states that a run has, and reaching a bound enables no step."""

from textwrap import dedent, indent

import pytest

from quorate.checker import check
from quorate.checker.reporting import brief
from quorate.checker.semantics import paired_runs
from quorate.checker.strategies.recovery import machine_code, start_states

from ..codegen.lower.harness import load

HEAD = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
"""


def recover(folder, source, engine="reference", **options):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(machine_code, "REFERENCE_WORK", 0)
        return check(load(folder, HEAD + source).Model(), recovery=True, exactly=True, engine=engine, **options)


def block(code, depth=2):
    return indent(dedent(code), 4 * depth * " ")


LEASE = """
Number = Annotated[int, Range(0, "renewals")]

@message
class Renew:
    number: Number

class Holder(Process):
    renewals: int = parameter("renewals")
    number: Number = durable(0)
    left: Number = durable(0)
    is_hung: bool = durable(False)

    @action
    @failure
    def hang(self) -> None:
        self.is_hung = True

    @action
    def renew(self, to: Number) -> None:
{renew}

class Waiter(Process):
    has_lease: bool = durable(False)

    @receive
    def on_renew(self, m: Renew) -> None:
        pass

    @action
    @timer
    def seize(self) -> None:
        self.has_lease = True

class Model(Protocol):
    holders: Cluster[Holder] = cluster(1)
    waiters: Cluster[Waiter] = cluster(1)
    renewals: int = 1
    network = MessageSet()

    @initial
    def start(self) -> None:
        for holder in self.holders:
            holder.left = {left}

    @recovery_goal(resets_timer=lambda model, process, senders: bool(senders), headroom={headroom})
    def works(self) -> bool:
        return any(not holder.is_hung for holder in self.holders) or any(w.has_lease for w in self.waiters)
"""

SEND = "\nself.broadcast(Renew(self.number), to=Waiter)"
PRUNED = "self.number += 1" + SEND
SILENT = {
    "guard": ("require(self.number < self.renewals)\n" + PRUNED, "0"),
    "argument": ("require(to > self.number)\nself.number = to" + SEND, "0"),
    "countdown": ("require(self.left > 0)\nself.left -= 1" + SEND, "self.renewals"),
}


def lease(renew, left="0", headroom=()):
    return LEASE.format(renew=block(renew), left=left, headroom=headroom)


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize(
    ("renew", "verdict"),
    [
        (PRUNED, "violated"),
        ("require(not self.is_hung)\n" + PRUNED, "holds"),
        ("require(to > 0)\nself.number += to", "holds"),
    ],
    ids=["pruned", "silent when hung", "pruned but no sender"],
)
def test_a_pruned_sender_still_resets_timers(renew, verdict, engine, tmp_path):
    result = recover(tmp_path, lease(renew, headroom=("renewals",)), engine)
    assert result.verdict == verdict


@pytest.mark.parametrize(("spelling", "engine"), [*((name, "reference") for name in SILENT), ("guard", "native")])
def test_a_silent_bound_on_a_sender_is_a_violation_if_headroom_names_it(spelling, engine, tmp_path):
    assert recover(tmp_path, lease(*SILENT[spelling], ("renewals",)), engine).verdict == "violated"


@pytest.mark.parametrize("spelling", SILENT)
def test_otherwise_it_may_be_a_limit_of_the_protocol_and_is_an_open_run(spelling, tmp_path):
    result = recover(tmp_path, lease(*SILENT[spelling]))
    assert (result.verdict, result.unconfirmed.kind) == ("inconclusive", "run")
    assert ["headroom=('renewals',)" in warning for warning in result.warnings if "used up" in warning] == [True]


def test_naming_another_bound_keeps_that_warning(tmp_path):
    source = lease(*SILENT["guard"], ("terms",)).replace("    network =", "    terms: int = 1\n    network =")
    assert any("headroom=('terms', 'renewals')" in warning for warning in recover(tmp_path, source).warnings)


def test_a_literal_range_ends_it(tmp_path):
    source = lease(*SILENT["guard"]).replace('Range(0, "renewals")', "Range(0, 1)")
    assert [warning for warning in recover(tmp_path, source).warnings if "used up" in warning] == []


def test_a_sender_that_stops_by_itself_has_no_warning(tmp_path):
    result = recover(tmp_path, lease("require(not self.is_hung)\n" + SILENT["guard"][0]))
    assert (result.verdict, [warning for warning in result.warnings if "used up" in warning]) == ("holds", [])


ROLES = """
class Site(Process):
    is_root: bool = {keeping}(False)
    has_token: bool = durable(False)

    @action
    def take(self) -> None:
        self.has_token = True

class Model(Protocol):
    sites: Cluster[Site] = cluster(2)
    is_repaired: bool = shared(False)

    @initial
    def start(self, root: Ref[Site]) -> None:
        self.sites[root].is_root = True

    @action
    def repair(self) -> None:
        require({repair})
        self.is_repaired = True

    def has_tokens(self) -> bool:
        return all(site.has_token for site in self.sites)

    @recovery_goal(down=1, when=has_tokens)
    def goal(self) -> bool:
        return {goal}
"""

ROOT_IS_UP = "not any(is_down(site) for site in self.sites if site.is_root)"


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize(
    ("keeping", "repair", "goal", "verdict"),
    [
        ("durable", "not self.is_repaired", ROOT_IS_UP, "violated"),
        ("durable", "not self.is_repaired", "sum(site.is_root for site in self.sites) == 1", "holds"),
        ("volatile", "not self.is_repaired", ROOT_IS_UP, "holds"),
        ("durable", "not self.is_repaired", "self.has_tokens()", "violated"),
        ("durable", "self.has_tokens()", "self.is_repaired", "holds"),
        ("durable", "not self.has_tokens()", "self.is_repaired or not any(map(is_down, self.sites))", "violated"),
    ],
    ids=["role", "role counts", "volatile role", "goal sees default", "action sees field", "action sees no default"],
)
def test_a_process_that_is_down_keeps_what_a_run_gave_it(keeping, repair, goal, verdict, engine, tmp_path):
    assert recover(tmp_path, ROLES.format(keeping=keeping, repair=repair, goal=goal), engine).verdict == verdict


PAGES = """
Page = Annotated[int, Range(0, "pages")]

class Book(Process):
    pages: int = parameter("pages")
    page: Page = durable(0)
    is_blank: Map[Page, bool] = durable(every({default}))
    spare: frozenset[Page] = durable(frozenset())
    is_written: bool = durable(False)

    @action
    def turn(self) -> None:
        self.page += 1

    @action
    @operator_action
    def meddle(self) -> None:
{meddle}

    @action
    def write(self) -> None:
        require({writable})
        self.is_written = True

class Model(Protocol):
    books: Cluster[Book] = cluster(1)
    pages: int = 1

    @initial
    def start(self) -> None:
        for book in self.books:
{start}

    @recovery_goal(headroom=("pages",))
    def is_written(self) -> bool:
        return all(book.is_written for book in self.books)
"""

SMUDGE = "self.is_blank[self.page] = False"


def pages(default="True", start="book.page = 0", meddle=SMUDGE, writable="self.is_blank[self.page]"):
    return PAGES.format(default=default, start=block(start, 3), meddle=block(meddle), writable=writable)


@pytest.mark.parametrize(
    ("parts", "verdict"),
    [
        ({}, "holds"),
        ({"start": "book.is_blank = every(False)"}, "violated"),
        ({"start": "book.is_blank = Map({page: False for page in self.domain(Page)})"}, "violated"),
        ({"meddle": "self.is_blank = every(False)"}, "violated"),
        ({"meddle": "for page in range(self.pages + 1):\n    self.is_blank[page] = False"}, "violated"),
        ({"meddle": f"if self.page:\n    self.is_blank = every(False)\n{SMUDGE}"}, "violated"),
        ({"default": "False", "start": "book.is_blank = every(True)"}, "holds"),
        (
            {
                "start": "book.spare = frozenset(self.domain(Page))",
                "meddle": "self.spare -= {self.page}",
                "writable": "self.page in self.spare",
            },
            "holds",
        ),
    ],
    ids=["default", "initial", "comprehension", "step", "loop", "two histories", "filled with blanks", "set"],
)
def test_new_keys_have_the_values_that_the_run_gives_them(parts, verdict, tmp_path):
    assert recover(tmp_path, pages(**parts)).verdict == verdict


COUNTER = """
Level = Annotated[int, Range(0, "top")]

class Model(Protocol):
    top: int = 1
    level: Level = shared(0)
    marks: Map[Level, bool] = shared(every(False))

    @action
    @from_client
    def request(self) -> None:
        self.level = {level}
        self.marks[self.level] = True

    @recovery_goal(probe=True)
    def serves(self) -> bool:
        return self.level > 0
"""


@pytest.mark.parametrize(
    ("level", "verdict"),
    [("min(self.level + 1, self.top)", "holds"), ("max(self.marks)", "violated"), ("len(self.marks) - 1", "violated")],
    ids=["saturates", "last key", "length"],
)
def test_the_shortest_run_decides_what_is_left_of_a_bound(level, verdict, tmp_path):
    assert recover(tmp_path, COUNTER.format(level=level)).accept("recovery-needs-headroom").verdict == verdict


@pytest.fixture
def tiny_sample(monkeypatch):
    monkeypatch.setattr(paired_runs, "SEARCH_STEPS", 1)
    monkeypatch.setattr(paired_runs, "WALKS", 0)


def test_a_state_beyond_the_sample_is_extended_like_those_in_it(tiny_sample, tmp_path):
    result = recover(tmp_path, pages(default="False", start="book.is_blank = every(True)"))
    assert (result.verdict, result.recovery[0].exhaustive) == ("holds", True)


def test_a_fill_beyond_the_sample_is_a_warning_and_no_claim(tiny_sample, tmp_path):
    result = recover(tmp_path, pages(meddle="require(self.page == 1)\nself.is_blank = every(False)"))
    assert (result.verdict, result.recovery[0].exhaustive) == ("holds", False)
    assert any("was not checked in" in warning for warning in result.warnings)


REPORT = """
Page = Annotated[int, Range(0, "pages")]

@message
class Report:
    is_free: Map[Page, bool]

class Keeper(Process):
    is_free: Map[Page, bool] = durable(every(True))
    has_reported: bool = durable(False)

    @action
    @operator_action
    def use(self, page: Page) -> None:
        require(not self.has_reported)
        self.is_free[page] = False

    @action
    def report(self) -> None:
        require(not self.has_reported)
        self.has_reported = True
        self.broadcast(Report(self.is_free), to=Reader)

class Reader(Process):
    has_room: bool | None = durable(None)

    @receive
    def on_report(self, m: Report) -> None:
        self.has_room = any(m.is_free.values())

class Model(Protocol):
    keepers: Cluster[Keeper] = cluster(1)
    readers: Cluster[Reader] = cluster(1)
    pages: int = 1
    network = Fifo()

    @recovery_goal(headroom=("pages",), when=lambda model: all(r.has_room is None for r in model.readers))
    def finds_room(self) -> bool:
        return all(reader.has_room is True for reader in self.readers)
"""


@pytest.mark.parametrize("steps", [3, paired_runs.SEARCH_STEPS], ids=["beyond the sample", "within it"])
def test_a_map_in_a_message_in_flight_gains_keys_too(steps, tmp_path, monkeypatch):
    monkeypatch.setattr(paired_runs, "SEARCH_STEPS", steps)
    monkeypatch.setattr(paired_runs, "WALKS", 0)
    result = recover(tmp_path, REPORT)
    assert (result.verdict, result.recovery[0].exhaustive) == ("holds", True)


GHOST = """
class Node(Process):
    term: Annotated[int, Range(0, "terms")] = durable(0)
    timeouts: Annotated[int, Range(0, 1)] = ghost(0)

    @action
    def time_out(self) -> None:
        self.term += 1
        self.timeouts += 1

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    terms: int = 1

    @recovery_goal()
    def advances(self) -> bool:
        return all(node.term >= 3 for node in self.nodes)
"""


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_the_range_of_a_ghost_field_blocks_no_recovery(engine, tmp_path):
    assert recover(tmp_path, GHOST, engine).verdict == "holds"


FLOOD = """
@message
class Flip:
    pass

@message
class Freeze:
    pass

@message
class Noise:
    pass

class Boss(Process):
    orders: Annotated[int, Range(0, 2)] = durable(0)

    @action
    def flip(self) -> None:
        require(self.orders == 0)
        self.orders = 1
        self.broadcast(Flip(), to=Lamp)

    @action
    def freeze(self) -> None:
        require(self.orders == 1)
        self.orders = 2
        self.broadcast(Freeze(), to=Hand)

    @action
    def chatter(self) -> None:
        require({chatters})
        self.broadcast(Noise(), to=Lamp)

class Lamp(Process):
    flips: Annotated[int, Range(0, 2)] = durable(0)

    @receive
    def on_flip(self, m: Flip) -> None:
        self.flips = min(2, self.flips + 1)

    @receive
    def on_noise(self, m: Noise) -> None:
        pass

class Hand(Process):
    is_frozen: bool = durable(False)

    @receive
    def on_freeze(self, m: Freeze) -> None:
        self.is_frozen = {freezes}

class Model(Protocol):
    bosses: Cluster[Boss] = cluster(1)
    lamps: Cluster[Lamp] = cluster(1)
    hands: Cluster[Hand] = cluster(4)
    network = Bag(capacity=1)

    @recovery_goal()
    def is_usable(self) -> bool:
        return all(lamp.flips < 2 for lamp in self.lamps) and not all(hand.is_frozen for hand in self.hands)
"""


def flood(folder, chatters, freezes):
    source = FLOOD.format(chatters=f"self.orders < {3 * chatters}", freezes=freezes)
    return recover(folder, source, any_messages=True, symmetry=True)


@pytest.mark.parametrize("doublings", [0, start_states.MAX_DOUBLINGS], ids=["passed over", "more room"])
def test_a_stuck_state_behind_one_that_needs_a_duplicate_is_found(doublings, tmp_path, monkeypatch):
    monkeypatch.setattr(start_states, "MAX_DOUBLINGS", doublings)
    monkeypatch.setattr(start_states, "MAX_PASSED_OVER", 0 if doublings else 1)
    assert flood(tmp_path, chatters=False, freezes=True).violation.name == "is_usable"


@pytest.mark.parametrize(("chatters", "capacity"), [(False, None), (True, 15)])
def test_a_pass_on_the_own_network_names_a_capacity_that_limits_it(chatters, capacity, tmp_path):
    result = flood(tmp_path, chatters, freezes=False)
    assert (result.verdict, result.recovery[0].capacity) == ("holds", capacity), result.reason
    line = brief._describe_recovery(result.recovery[0], result.parameters)
    assert ("up to 15 messages in flight" in line) == chatters
