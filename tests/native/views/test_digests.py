"""The value of a view depends on what the actors have, and neither on their order nor on the states before it."""

from __future__ import annotations

from functools import cache
from random import Random

import pytest

from quorate.checker.codegen.dialect import collect_globals, compile_module, source_of
from quorate.checker.codegen.layout.pack import Packing
from quorate.checker.codegen.layout.state import StateLayout
from quorate.checker.engines.native.base.linker import on_addresses
from quorate.checker.engines.native.base.memory import Region
from quorate.checker.engines.native.views import cells
from quorate.checker.engines.native.views.search import KERNELS
from quorate.checker.engines.native.views.tables import ViewTables
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, System
from quorate.models.language import ModelError
from quorate.models.raft import Raft
from quorate.models.zab import Zab

from ...codegen.lower.harness import load
from ...fuzz.member_models import draw_spelling
from ...support.published import EtcdRaft, PullRaft

ARGUMENTS = {"find_touched": 3, "update_digests": 3, "find_changed": 3, "hash_view": 2}


@cache
def compile_kernels():
    machine = compile_module(source_of(*KERNELS), collect_globals(*KERNELS).constants, {}, ARGUMENTS)
    return {name: on_addresses(machine.function(name, count)) for name, count in ARGUMENTS.items()}


def fill(words):
    region = Region(len(words))
    region.write(0, words)
    return region


class Viewer:
    """The digests of a current state."""

    def __init__(self, protocol):
        self.system = System(protocol)
        self.packing = Packing(StateLayout(self.system, compile_model(protocol)))
        self.tables = ViewTables(self.packing, ())
        self.words = fill(self.tables.words)
        self.archive = Region(cells.FIRST_VIEW)
        header = {**self.tables.header, cells.TABLES: self.words.address, cells.STATE_WORDS: self.packing.words}
        for cell, value in header.items():
            self.archive.cells[cell] = value
        self.fields = range(header[cells.FIELD_COUNT])
        self.all = (1 << len(self.fields)) - 1
        self.here = None

    def go_to(self, state, *, is_taken=True, is_fresh=False):
        """Return the value of the view of each field, and of all fields."""
        kernels = compile_kernels()
        after = fill(self.packing.encode(state))
        touched = self.all if is_fresh else kernels["find_touched"](self.archive, self.here, after)
        kernels["update_digests"](self.archive, after, touched)
        kernels["find_changed"](self.archive, touched, is_taken)
        if is_taken:
            self.here = after
        return [kernels["hash_view"](self.archive, view) for view in (*(1 << field for field in self.fields), self.all)]

    def list_successors(self, state, title=None):
        attempts = ((step, tried) for step, tried in self.system.attempts(state) if isinstance(tried, Outcome))
        return [tried.state for step, tried in attempts if title is None or step.title.endswith(title)]


def compare_with_fresh(protocol, random, steps):
    lasting, fresh = Viewer(protocol), Viewer(protocol)
    state = random.choice(lasting.list_successors(None))
    lasting.go_to(state, is_fresh=True)
    for _ in range(steps):
        successors = [after for after in lasting.list_successors(state) if lasting.system.within(after)]
        if not successors:
            break
        glimpsed, state = random.choice(successors), random.choice(successors)
        assert lasting.go_to(glimpsed, is_taken=False) == fresh.go_to(glimpsed, is_fresh=True)
        assert lasting.go_to(state) == fresh.go_to(state, is_fresh=True)


@pytest.mark.parametrize("protocol", [Raft(crashes=1), Zab(timeouts=1), EtcdRaft(messages=2)], ids=type)
def test_updated_digests_equal_fresh_ones(protocol):
    compare_with_fresh(protocol, Random(0), 25)


def test_updated_digests_equal_fresh_ones_in_each_spelling_of_members(tmp_path):
    compared = 0
    for seed in range(8):
        random = Random(seed)
        try:
            compare_with_fresh(load(tmp_path, draw_spelling(random).source).Drawn(), random, 10)
        except ModelError:
            continue
        compared += 1
    assert compared >= 6


@pytest.mark.parametrize(("protocol", "title"), [(Raft(), "timeout"), (PullRaft(), "stand")], ids=["raft", "pull"])
def test_it_does_not_matter_which_server_has_called_an_election(protocol, title):
    viewer = Viewer(protocol)
    [start] = viewer.list_successors(None)
    before = viewer.go_to(start, is_fresh=True)
    first, *others = (viewer.go_to(state) for state in viewer.list_successors(start, title))
    assert others == [first, first]
    assert first[-1] != before[-1]


def test_each_class_of_messages_is_a_field_in_both_styles():
    def list_classes(protocol):
        names = (name[-1] if isinstance(name, tuple) else name for name in Viewer(protocol).tables.names)
        return {name.__name__ for name in names if isinstance(name, type)}

    assert list_classes(EtcdRaft()) == {"AskVote", "Vote", "Append", "Appended"}
    assert list_classes(Raft()) == {"RequestVote", "Vote", "AppendEntries", "AppendReply"}
