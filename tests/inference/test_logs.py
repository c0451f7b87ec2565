"""Lemma inference for logs, slots and maxima. `benchmarks.inference` has the proofs that take minutes."""

import re
from random import Random

import pytest

from quorate.benchmarks.cases.unproved import abd, handoff, shipping, slots, suffixes, textbook
from quorate.checker import prove
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.inference.derivation import derive_templates
from quorate.checker.inference.grammar import Grammar
from quorate.checker.inference.limits import describe_limits
from quorate.checker.inference.logs import LogTemplates, relevant_lists
from quorate.checker.inference.samples import Sampler
from quorate.checker.inference.subjects import Subjects
from quorate.checker.inference.tables import Table
from quorate.checker.inference.terms import Clause, Namespace
from quorate.checker.pipeline.proving.inference import infer_lemmas
from quorate.models.language.protocol import model_globals
from quorate.models.raft import Raft

from ..programs import compile_once
from ..tiers import thin


def subjects_of(protocol):
    program = compile_once(type(protocol))
    context = EncodingContext(program, dict(protocol.parameters))
    grammar = Grammar(context, Namespace(model_globals(type(protocol))), frozenset(), history=True)
    return [Subjects(grammar, each) for each in program.clusters]


def whole_clause(template):
    return Clause(template.loops, tuple((each, True) for each in template.atoms), template.title)


@thin("copies")
@pytest.mark.parametrize(
    ("protocol", "unbounded", "lemma"),
    [
        (shipping.Shipping(), ["entries", "values", "crashes"], "append_item_is_in_primary"),
        (abd.Abd(), ["writes", "reads"], "no_stale_got_quorum"),
        (suffixes.Suffixes(), ["terms", "entries", "values"], "suffix_item_has_an_author"),
    ],
    ids=["copies", "maximum", "granted-terms-and-lists-in-messages"],
)
def test_inferred_lemmas_prove_a_protocol_without_bounds(protocol, unbounded, lemma):
    program = compile_once(type(protocol))
    invariants = [each.name for each in (*program.invariants, *program.step_invariants)]
    found = infer_lemmas(protocol, invariants, [], unbounded=unbounded, limit=None, seed=0, history=True)
    assert any(name.startswith(lemma) for name in found.lemmas)
    proof = prove(found.protocol, invariants, found.lemmas, unbounded=unbounded, jobs=1, infer=False, time_limit=3600)
    assert proof
    assert set(proof.unbounded) == set(unbounded)


@pytest.mark.slow
def test_the_clauses_about_items_mean_the_same_in_python_and_hold_for_raft():
    protocol = textbook.Textbook(terms=3, entries=3, crashes=1)
    clusters = subjects_of(protocol)
    names = clusters[0].grammar.names
    (log,) = relevant_lists(clusters[0].grammar.program, ["log_matching"])
    sampler = Sampler(protocol, Random(0), ["log"])
    sampler.system.keeps_sent = True
    states = [view.protocol for view in sampler.sample(1500)]
    assert any(len({entry.term for entry in node.log}) > 1 for state in states for node in state.nodes)

    table, true = Table.of(names, states), set()
    for clause in map(whole_clause, LogTemplates(clusters, log.type.item, [table]).whole()):
        some = states[::40]
        in_python = all(eval(clause.text, {**names.values, "self": state}) for state in some)
        assert in_python == (Table.of(names, some).counterexample(clause) is None), clause.text
        if table.counterexample(clause) is None:
            true.add(clause.title)
    assert true == {
        *("Append matches Node", "Append matches Node before", "Append matches Append", "Append matches Append before"),
        *("Node matches Node", "author is past Append item", "author is past Node item"),
        *("Append item has an author", "Node item has an author"),
    }


@pytest.mark.parametrize(
    ("protocol", "title", "part"),
    [
        (handoff.Handoff(), "pending Transfer", "<= self.servers[m.to].seen[m.message.shard]"),
        (handoff.Handoff(), "one pending Transfer", "m.message.shard != m2.message.shard or"),
        (slots.Slots(), "Accept is safe", "sent.message.ballot == n and sent.message.slot == m.message.slot"),
        (slots.Slots(), "log holds chosen Accept", "sent.message.slot == proposal.message.slot"),
        (slots.Slots(), "Promise votes backed by Accept", "sent.message.slot == n and sent.message.value == v.value"),
        (slots.Slots(), "counted Accepted is known", "m.message.ballot > l2.best[m.message.slot].ballot"),
    ],
)
def test_a_key_is_a_parameter_of_the_derived_templates(protocol, title, part):
    templates = [each for each in derive_templates(subjects_of(protocol)) if each.title == title]
    assert any(part in whole_clause(each).text for each in templates)


def test_an_election_proof_gets_no_templates_about_the_log():
    assert relevant_lists(compile_once(Raft), ["single_leader_per_epoch"]) == []


def test_commit_safety_is_named_as_a_limit():
    limits = describe_limits(compile_once(Raft), "leader_completeness", "on_request_vote_response")
    assert re.search("quorum of logs.*commit safety", limits[0])
