"""The code for models without processes has the reference engine's steps, whichever way a walk takes them."""

from array import array
from random import Random

import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st

from quorate.checker.codegen.dialect.intrinsics import Words
from quorate.checker.codegen.interfaces.packed_steps import FIXED_MOVES, LUCK_AT, MOVE_AT, MOVE_NUMBER
from quorate.checker.codegen.lower import table_packing
from quorate.checker.codegen.lower.operations import access

from ..codegen.lower.harness import LoweringHarness, load
from .member_models import draw_spelling

LEAST_LUCK, MOST_LUCK = 4, 512
"""With a stride of one, each luck begins at another alternative of a move."""


class LastingHarness(LoweringHarness):
    """Like a walk, it keeps its scratch memory from one state to the next."""

    def _dirty_scratch(self):
        return self._scratch

    def attempt_every_move(self, state, wanted):
        """Return the entries of all moves, with ever more luck until they are the `wanted` ones."""
        words, memory, most = self.code.words, self._scratch, self.code.out
        packed = Words(list(self.words(state)))
        offered = Words(array("q", [0]) * most)
        self.kernels["ready"](packed, memory)
        count = self.kernels["open_moves"](memory, offered)
        opened = [move >> MOVE_AT & MOVE_NUMBER for move in offered.cells[:count]]
        moves = [*range(self.code.constants[FIXED_MOVES]), *opened]
        out, tags = Words([0] * (words * most)), Words([0] * most)
        entries = set()
        for luck in range(1, MOST_LUCK + 1):
            for move in tuple(moves):
                count = self.kernels["attempt"](packed, memory, out, tags, 0, move + (luck << LUCK_AT))
                assert count >= 0
                if count == 0:
                    moves.remove(move)
                for number in range(count):
                    entries.add(self._entry(tags[number], tuple(out.cells[number * words :][:words]))[:3])
            if luck >= LEAST_LUCK and entries == wanted:
                break
        return entries


def compare(folder, seed, length):
    """Return the number of states in which the moves were compared."""
    random = Random(seed)
    protocol = load(folder, draw_spelling(random).source).Drawn()
    with pytest.MonkeyPatch.context() as patch:
        if seed % 2:  # Treat every state and map as a large one.
            patch.setattr(access, "MAX_SCALAR_CELLS", 1)
            patch.setattr(table_packing, "MIN_CELLS", 0)
        search, walks = LoweringHarness(protocol), LastingHarness(protocol, walks=True)
    compared = 0
    for number, state in enumerate(walks.walk(random, length)):
        search.check(state)
        walks.check(state)
        if number % 4 == 3 and walks.fits(state) and state not in walks.asked:
            wanted = {entry[:3] for entry in walks.wanted(state)}
            assert walks.attempt_every_move(state, wanted) == wanted
            compared += 1
    return compared


@settings(max_examples=6, deadline=None, derandomize=True, phases=[Phase.generate])
@given(st.integers(0, 2**32))
def test_moves_and_steps_are_those_of_the_reference_engine(tmp_path_factory, seed):
    assert compare(tmp_path_factory.mktemp("members"), seed, 12)


@pytest.mark.slow
def test_so_are_those_of_many_models(tmp_path):
    assert sum(compare(tmp_path, seed, 24) for seed in range(80)) > 300
