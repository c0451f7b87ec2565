"""The solver can compare each goal and property of the bundled protocols."""

import pytest

from quorate.checker.definitions.stored import REWRITTEN_FORMS
from quorate.checker.loading.bundled import everything
from quorate.checker.workflows.compare.implication.queries import Flags

from ..compare.pairs import make_pair
from ..tiers import thin

MODELS = {bundled.name: bundled.model for bundled in everything()}


@thin("paxos")
@pytest.mark.parametrize("name", MODELS)
def test_each_claim_is_proved_to_imply_itself(name, monkeypatch):
    pair = make_pair(MODELS[name](), MODELS[name](), is_exact=True)
    decider = pair.implications._decider
    keys = [key for key in pair.base.definitions.keys if key[0] in ("property", "recovery goal")]
    predicates = {key: decider._find_predicates(key, key) for key in keys}
    monkeypatch.setattr(decider, "_list_changes", lambda old, new: list(new))  # equal digests would need no solver
    monkeypatch.setattr(decider, "_has_same_code", lambda old, new: False)
    unproved = {}
    for key, (old, new) in predicates.items():
        relation = decider._choose_relation(key)
        decision = pair.implications._ask(lambda o=old, n=new, r=relation: decider._prove_predicates(o, n, r, Flags()))
        if decision.lines:
            unproved[key] = decision.lines
    assert unproved == {}


def test_the_stored_forms_of_rewritten_helpers_lead_to_the_current_ones():
    protocol = MODELS["raft.learners"]()
    parts = make_pair(protocol, protocol).base.definitions.get(("recovery goal", "commits_again")).parts
    assert set(REWRITTEN_FORMS.values()) <= {part.test for part in parts}
