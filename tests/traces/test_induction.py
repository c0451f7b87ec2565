"""Counterexamples to induction: traces from a state that need not be reachable."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from quorate.checker.cli import main
from quorate.checker.core import SelfCheckFailed, build_cti
from quorate.checker.semantics import Envelope, Outcome, State, System
from quorate.models.language import Cluster, Fifo, Map, ModelError, Protocol, cluster
from quorate.models.language.networks import Network
from quorate.models.paxos.paxos_sets import Accept, Acceptor, PaxosSets, Vote
from quorate.models.paxos.paxos_sets import Value as Proposal
from quorate.models.raft import Raft
from quorate.traces import EXPORTERS, DoesNotReplay, Replay, Trace, TraceError, read, read_header, replay, verify, write

from ..support.changed_toys import Humble, Watched
from ..support.trace_files import ITF
from .random_states import walk_from_random_state
from .toys import (
    Ask,
    Election,
    Faulty,
    Generous,
    Grant,
    Noted,
    Odd,
    Ping,
    Pings,
    Queued,
    Remembering,
    Role,
    Ticks,
    find,
    terms_grow,
)

PROTOCOLS: list[type[Protocol]] = [Faulty, Queued, Noted, Remembering, Ticks, Odd, PaxosSets, Raft]
DRAWN = [form for form in EXPORTERS if not form.startswith(("history", "script"))]


def leaders_counted(p: Election) -> bool:
    return all(not s.leads() or len(s.votes) >= 2 for s in p.servers)


class Assuming(Election):
    """Election with unrestricted voting and a lemma too weak to help."""

    servers: Cluster[Generous] = cluster(3)
    terms: int = 2
    lemmas: tuple[Callable[[Any], bool], ...] = (leaders_counted,)


def blank(system: System) -> State:
    tried = next(tried for _, tried in system.initial())
    assert isinstance(tried, Outcome)
    return tried.state


def set_fields(system: System, state: State, number: int, **fields: Any) -> State:
    """Return the state with a process's fields replaced."""
    names = [f.name for f in system.shape.shapes[system.refs[number].cluster].fields]
    changed = tuple(fields.get(name, old) for name, old in zip(names, state.processes[number], strict=True))
    return state._replace(processes=(*state.processes[:number], changed, *state.processes[number + 1 :]))


def set_messages(system: System, state: State, *envelopes: Envelope) -> State:
    """Return the state with exactly these messages in flight."""
    return state._replace(network=system.network_semantics.send(system.network_semantics.empty(), envelopes))


def take_step(system: System, before: State, name: str, number: int = 0) -> State:
    """Return the state after a process's step."""
    found = (t for s, t in system.successors(before) if (s.name, s.process) == (name, system.refs[number]))
    tried = next(found)
    assert isinstance(tried, Outcome)
    return tried.state


def leader_and_candidate(system: System) -> State:
    """Return a state with a leader, and a candidate whose deciding vote is in flight."""
    a, b, c = system.refs
    state = set_fields(system, blank(system), 0, term=1, role=Role.CANDIDATE, votes=frozenset({a}), voted_for=a)
    state = set_fields(system, state, 2, term=1, role=Role.LEADER, votes=frozenset({b, c}), voted_for=c)
    return set_messages(system, state, Envelope(b, a, Grant(1, ())), Envelope(a, b, Ask(1)))


@pytest.fixture(scope="module")
def found() -> Trace:
    system = System(Assuming())
    first = leader_and_candidate(system)
    return build_cti(
        system, [first, take_step(system, first, "on_grant")], "one_leader", ["one_leader", "leaders_counted"]
    )


def test_states_become_an_explained_trace(found: Trace) -> None:
    assert [m.step.name for m in found.moments] == ["assumed", "on_grant"]
    assert (found.kind, found.from_anywhere, found.length) == ("invariant", True, 1)
    assert dict(found.why[0].bindings) == {"a": "servers[0] (term=1)", "b": "servers[2] (term=1)"}


def test_single_state_refutes_an_implication() -> None:
    system = System(Assuming())
    first = leader_and_candidate(system)
    both = take_step(system, first, "on_grant")
    assert build_cti(system, [both], "one_leader", ["leaders_counted"]).length == 0
    with pytest.raises(SelfCheckFailed, match=r"step 0: .*end.*invariant one_leader"):
        build_cti(system, [first], "one_leader", ["leaders_counted"])
    with pytest.raises(SelfCheckFailed, match=r"step 0: .*assumed.*one_leader"):
        build_cti(system, [both], "one_leader", ["one_leader"])


def test_k_induction_assumes_several_states() -> None:
    system = System(Assuming())
    first = leader_and_candidate(system)
    second = take_step(system, first, "on_ask", 1)
    third = take_step(system, second, "on_grant")
    trace = build_cti(system, [first, second, third], "one_leader", ["one_leader"])
    assert [m.step.name for m in trace.moments] == ["assumed", "on_ask", "on_grant"]
    fourth = take_step(system, third, "stand", 1)
    with pytest.raises(SelfCheckFailed, match=r"step 2: .*assumed.*one_leader"):
        build_cti(system, [first, second, third, fourth], "one_leader", ["one_leader"])


def test_step_invariant_requires_a_violating_step() -> None:
    system = System(Assuming())
    first = set_fields(system, blank(system), 0, term=2)
    with pytest.raises(SelfCheckFailed, match=r"step 1: .*end.*step invariant"):
        build_cti(system, [first, take_step(system, first, "stand", 1)], "terms_grow", [])
    with pytest.raises(SelfCheckFailed, match=r"state 1"):
        build_cti(system, [first, blank(system)], "terms_grow", [])


def test_failing_step_ends_the_trace() -> None:
    system = System(Pings())
    a, b = system.refs
    first = set_messages(system, set_fields(system, blank(system), 0, heard=1), Envelope(b, a, Ping()))
    trace = build_cti(system, [first], "assertion", [], fails=True)
    assert (trace.kind, trace.moments[-1].state, trace.why[0].expression) == (
        "assertion",
        None,
        "self.heard < self.broken()",
    )
    with pytest.raises(SelfCheckFailed, match=r"no step.*assertion"):
        build_cti(system, [blank(system)], "assertion", [], fails=True)


def test_paxos_agreement_needs_the_proposal_lemma() -> None:
    # the invariant alone is not inductive: two acceptors have chosen one value, and a late proposal has another
    system = System(PaxosSets())
    a, b, c = map(Acceptor.nth, range(3))
    one, other = map(Proposal.nth, range(2))
    names = [f.name for f in system.shape.fields]
    fields = dict(zip(names, blank(system).shared, strict=True))
    fields["votes"] = frozenset({Vote(a, 0, one), Vote(b, 0, one), Vote(c, 1, other)})
    fields["accepts"] = frozenset({Accept(1, other)})
    before = blank(system)._replace(shared=tuple(fields[name] for name in names))
    voted = {"max_bal": 1, "max_vbal": 1, "max_val": other}
    fields |= {name: fields[name] | {b: new} for name, new in voted.items()}
    fields["votes"] |= {Vote(b, 1, other)}
    end = before._replace(shared=tuple(fields[name] for name in names))
    trace = build_cti(system, [before, end], "agreement", ["agreement", "one_proposal_in_a_ballot"])
    assert trace.moments[1].step.arguments == (b, Accept(1, other))
    with pytest.raises(SelfCheckFailed, match=r".*assumed.*votes_were_proposed"):
        build_cti(system, [before, end], "agreement", ["agreement", "votes_were_proposed"])


@pytest.mark.parametrize("protocol", PROTOCOLS)
@pytest.mark.parametrize("seed", range(4))
def test_trace_from_a_random_state_round_trips(protocol: type[Protocol], seed: int) -> None:
    trace = walk_from_random_state(System(protocol()), seed)
    verify(trace)
    text = write(trace)
    again = read(text, trace.system)
    assert again.moments == trace.moments
    assert write(again) == text
    assert (replay(text, trace.system).outcome, trace.from_anywhere) == (Replay.REPRODUCED, True)
    assert all(EXPORTERS[form](trace) for form in DRAWN)
    assert sorted(trace.causality()) == list(range(1, trace.length + 1))


def edit_first_state(trace: Trace, change: Callable[[System, State], State]) -> Trace:
    first, *others = trace.moments
    assert first.state is not None
    return replace(trace, moments=(replace(first, state=change(trace.system, first.state)), *others))


def edit_all_states(trace: Trace, change: Callable[[System, State], State]) -> Trace:
    system = trace.system
    changed = [replace(m, state=change(system, m.state)) for m in trace.moments if m.state is not None]
    return replace(trace, moments=tuple(changed))


def too_many(system: System, state: State) -> State:
    twice = (Envelope(system.refs[1], system.refs[0], Ask(1)),) * 2
    return state._replace(network=(0, twice))


def unknown(system: System, state: State) -> State:
    return state._replace(network=(0, (Envelope(system.refs[1], system.refs[0], Ping()),)))


ILLEGAL: list[tuple[Callable[[System, State], State], str]] = [
    (lambda s, state: set_fields(s, state, 1, term=3), r"servers\[1\].term is 3, beyond the bound terms"),
    (lambda s, state: set_fields(s, state, 1, role="KING"), r"servers\[1\].role is 'KING': 'KING' is not a Role"),
    (lambda s, state: set_fields(s, state, 1, votes=frozenset({7})), r"votes is \{7\}: 7 is not one of servers\[0\]"),
    (lambda s, state: state._replace(shared=(Map({}),)), r"leaders is \{\}: \{\} is not a Map with all 3 keys"),
    (too_many, "network: more copies of a message than this network keeps"),
    (unknown, r"servers\[0\] receives no Ping"),
    (lambda s, state: state._replace(network=(1, ())), "network/duplicates_left: expected an int from 0 to 0, found 1"),
    (lambda s, state: state._replace(faults=((1, frozenset()),)), "faults/0/left: expected an int from 0 to 0"),
    (lambda s, state: state._replace(faults=((0, frozenset(s.refs)),)), "faults/0/down: .*servers"),
]


@pytest.mark.parametrize(("change", "problem"), ILLEGAL)
def test_ill_formed_first_state_is_rejected(
    found: Trace, change: Callable[[System, State], State], problem: str
) -> None:
    with pytest.raises(DoesNotReplay, match=f"step 0: .*first state.*{problem}"):
        verify(edit_first_state(found, change))


def other_step(trace: Trace) -> Trace:
    before = trace.moments[0].state
    assert before is not None
    step = next(step for step, _ in trace.system.successors(before) if step.name == "on_ask")
    return replace(trace, moments=(trace.moments[0], replace(trace.moments[1], step=step)))


def sends_at_once(trace: Trace) -> Trace:
    envelope = trace.moments[1].step.envelope
    assert envelope is not None
    return replace(trace, moments=(replace(trace.moments[0], sent=(envelope,)), trace.moments[1]))


FORGED: list[tuple[Callable[[Trace], Trace], str]] = [
    (
        lambda trace: edit_all_states(trace, lambda s, state: set_fields(s, state, 2, votes=frozenset())),
        "step 0: the assumed property leaders_counted is false",
    ),
    (other_step, "step 1: on_ask leads to another state"),
    (
        lambda trace: edit_first_state(trace, lambda s, state: set_fields(s, state, 1, term=2)),
        "step 1: on_grant leads to another",
    ),
    (lambda trace: replace(trace, violated="leaders_counted"), "does not show the invariant leaders_counted"),
    (lambda trace: replace(trace, moments=trace.moments[:1]), "step 0: the end of the trace does not show"),
    (sends_at_once, r"step 0: assumed sends \[.*Grant.*\], not \[\]"),
]


@pytest.mark.parametrize(("forge", "problem"), FORGED)
def test_forged_trace_is_rejected(found: Trace, forge: Callable[[Trace], Trace], problem: str) -> None:
    verify(found)
    with pytest.raises(DoesNotReplay, match=problem):
        verify(forge(found))


def test_unknown_assumed_property_is_rejected(found: Trace) -> None:
    with pytest.raises(ModelError, match=r"unknown-property\].*Assuming.*leaders_count"):
        verify(replace(found, assumes=("leaders_count",)))


def test_trace_from_an_initial_state_cannot_assume_properties() -> None:
    with pytest.raises(DoesNotReplay, match=r"step 0: .*initial.*assumed"):
        verify(replace(find(Assuming()), assumes=("leaders_counted",)))


def test_file_layout(found: Trace) -> None:
    data = json.loads(write(found))
    assert data["assumes"] == ["one_leader", "leaders_counted"]
    first = data["steps"][0]
    assert (first["kind"], first["action"], first["process"], first["arguments"]) == ("assumed", "assumed", None, {})
    assert first["state"]["network"]["messages"][0]["type"] == "Ask"
    assert read_header(write(found)).assumes == found.assumes
    assert read(write(found), found.system).assumes == found.assumes
    assert "assumes" not in json.loads(write(find(Assuming())))


EDITS = [
    (("assumes",), None, ""),
    (("assumes", 0), 7, "/assumes/0"),
    (("steps", 0, "kind"), "initial", "/assumes"),
    (("steps", 1, "kind"), "assumed", "/steps/1/kind"),
    (("steps", 0, "action"), "stand", "/steps/0/action"),
    (("steps", 0, "process"), "servers[0]", "/steps/0/process"),
    (("steps", 0, "state", "faults", 0, "down"), ["servers[1]"], "/steps/0/state/faults/0/down"),
    (("steps", 0, "state", "network", "messages", 0, "dst"), "x", "/steps/0/state/network/messages/0/dst"),
]


@pytest.mark.parametrize(("path", "value", "at"), EDITS)
def test_corrupt_value_is_located(found: Trace, path: tuple[str | int, ...], value: Any, at: str, snapshot) -> None:
    data = json.loads(write(found))
    place = data
    for part in path[:-1]:
        place = place[part]
    place[path[-1]] = value
    if value is None:
        del place[path[-1]]
    with pytest.raises(TraceError) as caught:
        read(json.dumps(data), found.system)
    assert caught.value.at == at
    assert caught.value.problem == snapshot


def test_assumed_state_cannot_be_null(found: Trace) -> None:
    data = json.loads(write(replace(found, moments=found.moments[:1])))
    data["steps"][0]["state"] = None
    with pytest.raises(TraceError, match=r"/steps/0/state: .*assumed"):
        read(json.dumps(data), found.system)


def test_replay_reproduces_the_violation(found: Trace, snapshot) -> None:
    replayed = replay(write(found), System(Assuming()))
    assert replayed.outcome is Replay.REPRODUCED
    assert str(replayed) == snapshot
    assert replayed.why == found.why
    assert replayed.trace
    verify(replayed.trace)


def all_votes(p: Election) -> bool:
    return all(not s.leads() or len(s.votes) == 3 for s in p.servers)


all_votes.__name__ = leaders_counted.__name__


class NeedsAll(Assuming):
    """Variant with a stronger lemma."""

    lemmas: tuple[Callable[[Any], bool], ...] = (all_votes,)


class Humbled(Assuming):
    """Variant that never elects a leader."""

    servers: Cluster[Humble] = cluster(3)


class Watching(Assuming):
    """Variant with an extra field."""

    servers: Cluster[Watched] = cluster(3)


class Queueing(Assuming):
    """Variant with a FIFO network."""

    network: Network = Fifo()


class Certain(Assuming):
    """Variant without the lemma."""

    lemmas: tuple[Callable[[Any], bool], ...] = ()


STALE = [
    (Watching(), "processes/servers[0]: asked is missing"),
    (Queueing(), "network: the model has no duplicates_left here"),
    (Assuming(servers=2), "processes: the model has no servers[2] here"),
    (Assuming(terms=3), "shared/leaders: 3 is missing"),
]


@pytest.mark.parametrize(("candidate", "reason"), STALE)
def test_incompatible_assumed_state_is_stale(found: Trace, candidate: Protocol, reason: str) -> None:
    replayed = replay(write(found), System(candidate))
    assert replayed.outcome is Replay.STALE
    assert replayed.step == 0
    assert reason in replayed.reason


def test_stronger_lemma_excludes_the_state(found: Trace, snapshot) -> None:
    replayed = replay(write(found), System(NeedsAll()))
    assert replayed.outcome is Replay.FIXED
    assert replayed.reason == snapshot


def test_lemma_is_checked_at_intermediate_steps() -> None:
    system = System(Assuming())
    first = leader_and_candidate(system)
    second = take_step(system, first, "on_ask", 1)
    trace = build_cti(system, [first, second, take_step(system, second, "on_grant")], "one_leader", ["terms_grow"])
    replayed = replay(write(trace), System(NeverGrows()))
    assert str(replayed).endswith("the assumed property terms_grow is false in step 1")


def never_grows(before: Election, after: Election) -> bool:
    return all(old.term == new.term for old, new in zip(before.servers, after.servers, strict=True))


never_grows.__name__ = terms_grow.__name__


class NeverGrows(Assuming):
    """A step invariant that is stricter."""

    step_invariants = (never_grows,)


def test_replay_on_a_corrected_model_is_fixed(found: Trace, snapshot) -> None:
    replayed = replay(write(found), System(Humbled()))
    assert replayed.outcome is Replay.FIXED
    assert str(replayed) == snapshot


def test_missing_lemma_is_stale(found: Trace) -> None:
    replayed = replay(write(found), System(Certain()))
    assert replayed.outcome is Replay.STALE
    assert replayed.reason.startswith("Certain has no property leaders_counted any more; ")


def test_text_shows_assumptions_and_the_first_state(found: Trace) -> None:
    lines = EXPORTERS["text"](found).splitlines()
    assert lines[:2] == [
        "counterexample to induction: the first state satisfies one_leader, leaders_counted; it need not be reachable",
        "   0  assumed state",
    ]
    assert "        servers[2].role       LEADER" in lines
    assert "        in flight             Grant(term=1, log=[]) from servers[1] to servers[0]" in lines
    assert "   1  servers[0] receives Grant(term=1, log=[]) from servers[1]" in lines


def test_diagrams_show_non_default_values(found: Trace) -> None:
    lines = [line.strip() for line in EXPORTERS["mermaid"](found).splitlines()]
    assert lines[4].startswith(
        "Note over p0,p2: 0: any state that satisfies one_leader, leaders_counted<br/>in flight: "
    )
    assert (
        lines[5]
        == "Note over p0: term: 1<br/>voted_for: servers[0]<br/>role: CANDIDATE<br/>votes: #123;servers[0]#125;"
    )
    assert lines.index("p1->>p0: Grant(term=1, log=[])") < len(lines) - 2
    assert lines[-2].startswith("Note over p0: 1: receives Grant(term=1, log=[]) from servers[1]")
    assert found.export("svg").count('received" data-sent="0" data-ended="1"') == 1
    text = EXPORTERS["dot"](found)
    assert 'label="servers[2]\\nterm: 1\\nvoted_for: servers[2]\\nrole: LEADER' in text
    # The message has no arrow, so the box must name it.
    assert 'e1 [group=g0, label="1: receives Grant(' in text
    assert {int(n) for n in re.findall(r"\be(\d+)\b", text)} == {1}


def test_graphs_record_assumptions(found: Trace, snapshot) -> None:
    graph = found.to_networkx()
    assert graph.graph["assumes"] == ["one_leader", "leaders_counted"]
    assert graph.nodes[0]["label"] == snapshot
    assert list(found.causality().edges()) == []


def test_itf_records_assumptions(found: Trace) -> None:
    data = json.loads(EXPORTERS["itf"](found))
    ITF.validate(data)
    assert data["#meta"]["description"].endswith("from any state that satisfies one_leader, leaders_counted")
    assert data["states"][0]["mbt::actionTaken"] == "assumed"


@pytest.mark.parametrize("form", ["history-edn", "history-json"])
def test_history_export_is_rejected(found: Trace, form: str) -> None:
    with pytest.raises(ModelError, match=r"no-history\].*induction"):
        EXPORTERS[form](found)


def test_cli_replays_and_exports_the_trace(tmp_path: Path) -> None:
    trace = replace(walk_from_random_state(System(PaxosSets()), 1), model="paxos-sets")
    file = tmp_path / "it.json"
    file.write_text(write(trace))
    run = CliRunner().invoke
    answer = run(main, ["replay", str(file)])
    assert (answer.exit_code, answer.stdout) == (0, f"{file}: reproduced: all 2 steps are possible\n")
    assert run(main, ["export", str(file), "--format", "text"]).stdout == EXPORTERS["text"](trace)
    answer = run(main, ["export", str(file), "--format", "history-edn"])
    assert (answer.exit_code, "no-history" in answer.stderr) == (2, True)
