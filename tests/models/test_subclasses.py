"""A bundled protocol is a model like any other, so an empty subclass has its states."""

import pytest

from quorate.checker import Limits, check
from quorate.checker.loading.bundled import everything
from quorate.models.language.external import is_external
from quorate.models.paxos.multi_paxos import MultiPaxos

from ..tiers import thin

MODELS = {each.name: each.model for each in everything() if not is_external(each.model)}


def subclass_of(model):
    class Empty(model):
        pass

    return Empty


@thin("multi_paxos", "viewstamped", "raft.lease")
@pytest.mark.parametrize("model", MODELS.values(), ids=MODELS)
def test_an_empty_subclass_has_the_same_states(model):

    own, inherited = (
        check(cls(), exactly=True, engine="reference", limits=Limits(states=300)) for cls in (model, subclass_of(model))
    )
    assert own.actions == inherited.actions
    assert (own.distinct_states, own.generated_states) == (inherited.distinct_states, inherited.generated_states)


def test_a_check_at_exact_bounds_takes_the_retransmissions():
    for model in MultiPaxos, subclass_of(MultiPaxos):
        assert check(model(), exactly=True, engine="reference").distinct_states == 669
