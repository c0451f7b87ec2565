"""The lemmas by which each leader starts with all that an earlier round has chosen, or still can."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence

from .argument import Argument, Gap
from .carriers import Carrier, Part
from .copies import reported_round
from .elections import Election, Tally
from .messages import Message, is_answered_by


def add_safety(argument: Argument, messages: Sequence[Message], election: Election) -> None:
    """Add the lemmas."""
    _add_held(argument)
    _add_inheritance(argument, election)
    _add_keeping(argument, election.adopts_logs)
    if election.vote is not None:
        _add_votes(argument, messages, election.vote, election.tallies)
    _add_chosen(argument)


def _own_items(argument: Argument) -> str:
    """Return the start of a comparison that a held length passes. With stamps, only a round's own items are held."""
    return "" if argument.roles.stamp is None else f"{argument.ghosts.base}[t] < "


def _add_held(argument: Argument) -> None:
    ghosts, q = argument.ghosts, argument.ghosts.q
    was_written = f"t <= {q.round} and {_own_items(argument)}n <= len({ghosts.written}[t])"
    text = f"all({was_written} {q.loop} for t, n in {ghosts.held}[q.id].items() if n > 0)"
    argument.require("held_was_written", "a replica has held only what a leader wrote", "held", text)
    text = f"all({ghosts.held}[q.id][{q.round}] == (len({q.log}) if {q.synced} == {q.round} else 0) {q.loop})"
    argument.require("held_is_recorded", "a replica keeps what it holds until the round ends", "recorded", text)


def _add_keeping(argument: Argument, adopts_logs: bool) -> None:
    ghosts, q, stamp = argument.ghosts, argument.ghosts.q, argument.roles.stamp
    ranks = f"all({ghosts.covers}({q.synced}, len({q.log}), q.id, {q.round} + 1) {q.loop})"
    ranks_meaning = "the log of a replica ranks no lower than what it has held"
    if stamp is None:
        argument.require("logs_keep_their_rank", ranks_meaning, "keep ranks", ranks)
        return
    items = f"for t, log in {ghosts.written}.items() for i, item in enumerate(log)"
    is_kept = f"item{stamp} == t and i < {ghosts.held}[q.id][t] and {ghosts.is_choosable}(t, i)"
    text = f"all(i < len({q.log}) and {q.log}[i]{stamp} == t {q.loop} {items} if {is_kept})"
    meaning = "a replica keeps each item that it has held and that may be committed"
    # A leader that adopts a log keeps them only because of lemmas that hold after that step.
    premises = "leader inherit" if adopts_logs else ""
    argument.require("logs_keep_choosable_items", meaning, "keep", text, uses="inherit", premises=premises)
    argument.derive("logs_keep_their_rank", ranks_meaning, "ranks", ranks, "order follow keep")


def _reports(argument: Argument, carrier: Carrier, rounds: list[Part]) -> Iterator[tuple[Part, str]]:
    """Yield each log in a carrier with each round that it may be from."""
    for log in carrier.like(argument.ghosts.log_type):
        for last in reported_round(argument, log, rounds):
            yield log, last


def _add_votes(argument: Argument, messages: Sequence[Message], vote: Message, tallies: Sequence[Tally]) -> None:
    """Add that a candidate's log, or the best that it is told of, ranks no lower than those of its voters."""
    ghosts, p = argument.ghosts, argument.ghosts.p
    variants = []
    for log, last in _reports(argument, vote.carrier, list(vote.other_rounds)):
        variants.append(vote.carrier.always(f"{ghosts.covers}({last}, len({log.text}), m.sender, {vote.round})"))
    if variants:
        argument.require("votes_cover", f"{vote.title} reports all that its sender has held", "cover", *variants)
        _add_adoption(argument, tallies)
        return
    for request in messages:
        if request.record != vote.record and is_answered_by(argument, request, vote):
            _add_request(argument, request)
    candidate = f"{p.loop} if p.id == m.to and {p.round} == {vote.round} and {p.pending}"
    text = f"all({ghosts.covers}({p.synced}, len({p.log}), m.sender, {p.round}) {vote.carrier.loops} {candidate})"
    meaning = f"{vote.title} goes only to a candidate whose log is as recent as its sender's"
    argument.require("votes_cover", meaning, "cover", text)


def _add_request(argument: Argument, request: Message) -> None:
    ghosts, p, carrier = argument.ghosts, argument.ghosts.p, request.carrier
    if not request.goes(argument.roles.leaders, argument.roles.replicas):
        return
    lengths = [f"{count.text}{shift}" for count in carrier.like(ghosts.count_type) for shift in ("", " + 1")]
    descriptions = [(f"{length} == len({p.log})",) for length in lengths]
    descriptions += [(f"tuple({log.text}) == {p.log}",) for log in carrier.like(ghosts.log_type)]
    lasts = [(f"{last.text} == {p.synced}",) for last in request.other_rounds]
    variants = []
    for description, last in itertools.product(descriptions, [*lasts, ()]):
        is_true = f"not ({p.pending}) or ({' and '.join((*description, *last))})"
        claim = f"{p.round} > {request.round} or ({p.round} == {request.round} and ({is_true}))"
        variants.append(f"all({claim} {carrier.loops} {p.loop} if p.id == m.sender)")
    meaning = f"{request.title} describes the log of its sender, while that is a candidate"
    if not argument.offer(f"{request.title} describes the log", meaning, "asks", *variants):
        argument.doubts.append(f"{request.title} does not describe the log of its sender")


def _add_adoption(argument: Argument, tallies: Sequence[Tally]) -> None:
    """Add where a candidate keeps the logs that its voters have reported: each with its vote, or only the best."""
    ghosts, leaders = argument.ghosts, argument.roles.leaders
    for tally in tallies:
        for log, last in _reports(argument, tally.carrier, tally.carrier.like(ghosts.round_type)):
            if _offer_adoption(argument, tally, log, last):
                return
    # With three replicas, a candidate has only its own vote in every sample. So its own log is the last resort.
    names = sorted(leaders.fields, key=lambda name: name in (leaders.log, leaders.synced))
    parts = tuple(Part(f"p.{name}", leaders.fields[name], name) for name in names if name != leaders.round)
    fields = Carrier("", "", parts)
    for tally, (log, last) in itertools.product(tallies, _reports(argument, fields, fields.like(ghosts.round_type))):
        if _offer_adoption(argument, tally, log, last):
            covers_itself = f"{ghosts.covers}({last}, len({log.text}), p.id, {ghosts.p.round})"
            text = f"all({covers_itself} {ghosts.p.loop} if {ghosts.p.pending})"
            if argument.roles.is_symmetric and not _counts_itself(argument, tally):
                argument.offer(f"{log.title} covers itself", f"{log.title} ranks no lower than the log", "cover", text)
            return
    if tallies:
        argument.gaps.append(Gap("a candidate keeps the most recent log that its voters have reported"))


def _counts_itself(argument: Argument, tally: Tally) -> bool:
    p = argument.ghosts.p
    return argument.holds(f"all(any({tally.voter} == p.id {tally.carrier.loops}) {p.loop} if {p.pending})")


def _offer_adoption(argument: Argument, tally: Tally, log: Part, last: str) -> bool:
    ghosts, p = argument.ghosts, argument.ghosts.p
    candidates, replicas = f"{p.loop} if {p.pending}", argument.roles.replicas
    voter_round = f"self.{replicas.cluster.name}[{tally.voter}].{replicas.round}"
    covers = f"{voter_round} >= {p.round} and {ghosts.covers}({last}, len({log.text}), {tally.voter}, {p.round})"
    all_cover = f"all({covers} {candidates} {tally.carrier.loops})"
    loops = f"{candidates} {tally.carrier.loops}" if log in tally.carrier.parts else candidates
    all_follow = f"all({last} < {p.round} and {ghosts.follows}(tuple({log.text}), {last}) {loops})"
    if not (argument.holds(all_cover) and argument.holds(all_follow)):
        return False
    meaning = f"a candidate's {log.title} ranks no lower than what its voters have held"
    argument.require("tallies_cover", meaning, "cover", all_cover, uses="keep")
    meaning = f"a candidate's {log.title} is a prefix of an earlier leader's log"
    argument.require("reported_logs_follow", meaning, "follow reports", all_follow)
    return True


def _add_inheritance(argument: Argument, election: Election) -> None:
    ghosts, stamp = argument.ghosts, argument.roles.stamp
    later_rounds = f"for later, author in {ghosts.author}.items() if author is not None"
    items = f"for t, log in {ghosts.written}.items() if t < later for i, item in enumerate(log)"
    if stamp is None:
        has_item, is_choosable = f"{ghosts.written}[later][i] == item", f"{ghosts.is_choosable}(t, i)"
    else:
        has_item = f"{ghosts.written}[later][i]{stamp} == t"
        is_choosable = f"item{stamp} == t and {ghosts.is_choosable}(t, i)"
    text = f"all(i < {ghosts.base}[later] and {has_item} {later_rounds} {items} if {is_choosable})"
    meaning = "a new leader has each item that an earlier round may still commit"
    is_reported = not argument.roles.is_symmetric or any(_counts_itself(argument, tally) for tally in election.tallies)
    # The owner of a round may enter it and win in one step, before its tally has its own log.
    own_log = "" if election.adopts_logs and is_reported and not argument.roles.owner else "tally keep ranks follow"
    argument.require("leaders_inherit", meaning, "inherit", text, uses=own_log)


def _add_chosen(argument: Argument) -> None:
    ghosts, q, stamp = argument.ghosts, argument.ghosts.q, argument.roles.stamp
    written, chosen = ghosts.written, f"for t, n in {ghosts.chosen}.items() if n > 0"
    meaning = "a replica does not shorten its log within a round"
    argument.require("chosen_was_held", meaning, "decided", f"all({ghosts.quorum_has_held}(t, n) {chosen})")
    held = f"{q.loop} for t, n in {ghosts.held}[q.id].items()"
    text = f"all(n <= {ghosts.chosen}[t] {held} if {ghosts.quorum_has_held}(t, n))"
    argument.require("held_is_chosen", "what a write quorum has held is chosen", "counted", text)
    text = f"all({_own_items(argument)}n <= len({written}[t]) {chosen})"
    argument.require("chosen_was_written", "a round chooses only what its leader wrote", "exists", text)
    # The claim about the last item gives the solver the term with which to use `leaders_inherit`.
    if stamp is None:
        has_last = f"{written}[t][n - 1] == {written}[later][n - 1]"
    else:
        has_last = f"{written}[t][n - 1]{stamp} == t and {written}[later][n - 1]{stamp} == t"
    inherits = f"n <= {ghosts.base}[later] and {has_last} and {ghosts.agree}({written}[later], {written}[t], n)"
    later_rounds = f"for later, author in {ghosts.author}.items() if author is not None"
    text = f"all({inherits} {later_rounds} {chosen} and t < later)"
    meaning = "a new leader has all that earlier rounds have chosen"
    argument.derive("leaders_inherit_chosen", meaning, "chosen", text, "authored order match decided exists inherit")
