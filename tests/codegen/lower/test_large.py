"""Lowering of large values, which generated code holds in memory."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import pytest

from quorate.checker.codegen.lower.operations import access
from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Map,
    Network,
    Process,
    Protocol,
    Range,
    Symbol,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    receive,
    record,
    require,
    shared,
)

from ...tiers import thin
from .harness import LoweringHarness, check_lowering, check_probes
from .probes import MAY_FALL_BACK, MODEL, PROBES

Round = Annotated[int, Range(0, "rounds")]


class Server(Symbol, size="servers"):
    """A server identifier."""


@record
class Letter:
    """A message with the rounds that its sender has seen."""

    round: Round
    seen: Annotated[tuple[Round, ...], AtMost("rounds")]


Channel = Annotated[tuple[Letter, ...], AtMost("channel")]


class Post(Protocol):
    """Servers whose network is a nested map of queues, as in the published Zab specification."""

    servers: int = 3
    rounds: int = 2
    channel: int = 4

    round: Map[Server, Round] = shared(every(0))
    seen: Map[Server, Annotated[tuple[Round, ...], AtMost("rounds")]] = shared(every(()))
    letters: Map[Server, Map[Server, Channel]] = shared(every(every(())))
    lost: Map[Server, Map[Server, Channel]] = shared(every(every(())))

    @action
    def begin(self, i: Server) -> None:
        """Announce a new round to the other servers."""
        letter = Letter(self.round[i], self.seen[i])
        self.round |= {i: self.round[i] + 1}
        self.letters |= {i: Map({j: self.letters[i][j] + (letter,) if j != i else () for j in self.domain(Server)})}

    @action
    def answer(self, i: Server, j: Server) -> None:
        """Consume the oldest message and reply."""
        require(len(self.letters[j][i]) > 0)
        first = self.letters[j][i][0]
        self.letters |= {j: self.letters[j] | {i: self.letters[j][i][1:]}}
        self.seen |= {i: (*self.seen[i], first.round)}
        self.letters |= {i: self.letters[i] | {j: (*self.letters[i][j], Letter(first.round, self.seen[i]))}}

    @action
    def lose(self, i: Server) -> None:
        """Move a server's outgoing messages to `lost`."""
        require(any(len(channel) > 0 for channel in self.letters[i].values()))
        before = self.letters[i]
        self.letters |= {i: Map({j: () for j in self.domain(Server)})}
        self.lost = self.lost | {i: before}

    @action
    def swap(self) -> None:
        require(self.lost != self.letters)
        self.letters, self.lost = self.lost, self.letters

    @invariant
    def nothing_to_oneself(self) -> bool:
        return all(len(self.letters[i][i]) == 0 for i in self.domain(Server))


def test_nested_maps_of_sequences_match_reference() -> None:
    harness = LoweringHarness(Post())
    for state in harness.reached(150):
        harness.check(state)
    assert not harness.asked


@message
class Reset:
    """Request to save and clear the lines."""


class Writer(Process):
    lines: Annotated[tuple[bool, ...], AtMost(40)] = durable((True, False))
    saved: Annotated[tuple[bool, ...], AtMost(40)] = durable(())

    @action
    def ask(self) -> None:
        self.send(self.id, Reset())

    @receive
    def on_reset(self, m: Reset) -> None:
        self.lines, self.saved = (), self.lines


class Desk(Protocol):
    writers: Cluster[Writer] = cluster(1)
    network: Network = Bag(copies=1)


def test_handler_moves_a_large_value() -> None:
    assert not check_lowering(Desk()).asked


@pytest.mark.parametrize("channels", [(3, 6), (12, 24)], ids=["cells", "packed"])
def test_code_grows_by_less_than_two_lines_per_cell(channels) -> None:
    short, long = (LoweringHarness(Post(channel=channel)).code for channel in channels)
    added = long.packing.layout.cells - short.packing.layout.cells
    # Each cell needs one line in `unpack`, and ideally no others.
    assert long.text.count("\n") - short.text.count("\n") < 2 * added


@thin(sample=2)
@pytest.mark.parametrize("group", ["sequences", "maps", "optionals", "products", "locals"])
def test_in_memory_lowering_of_small_values_matches_reference(
    group: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(access, "MAX_SCALAR_CELLS", 1)
    harness = check_probes(tmp_path, MODEL, PROBES[group], 4)
    assert {PROBES[group][state.processes[0][0]] for state in harness.asked} <= set(MAY_FALL_BACK)
