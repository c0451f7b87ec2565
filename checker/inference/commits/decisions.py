"""The lemmas by which each acknowledgement was held, and each commit was chosen."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from ... import ir
from ...ir.callgraph import fields_read
from ...ir.timers import declared
from .argument import Argument, Lemma
from .carriers import Carrier, Part, is_like
from .copies import Copy, find_contents
from .ghosts import Variable
from .messages import Message
from .roles import Party, item_parts


def _offer_held(argument: Argument, carrier: Carrier, title: str, holder: str, round_: str, *lengths: str) -> bool:
    """Add that a replica has held the first of these lengths that the samples allow."""
    ghosts = argument.ghosts
    meaning = f"{title}{carrier.case} names a length that its replica has held"
    for length in lengths:
        was_held = f"{length} <= {ghosts.held}[{holder}][{round_}]"
        is_found = argument.offer(f"{title} was held", meaning, "acks", carrier.always(was_held))
        if argument.roles.stamp is not None:
            # Samples may lack an acknowledgement of inherited items, so this is needed even if the other holds.
            text = carrier.always(f"{length} <= {ghosts.base}[{round_}] or {was_held}")
            is_found |= argument.offer(f"{title} was confirmed", f"{meaning}, or an inherited one", "acks", text)
        if is_found:
            return True
    return False


def add_acknowledgement(argument: Argument, reply: Message) -> bool:
    """Add what a replica's reply without items says of its log. Return whether it says anything."""
    ghosts, carrier, round_ = argument.ghosts, reply.carrier, reply.round
    counts = carrier.like(ghosts.count_type)
    if not counts and argument.roles.stamp is None:
        text = carrier.always(
            f"{ghosts.is_led(round_)} and {ghosts.base}[{round_}] <= {ghosts.held}[m.sender][{round_}]"
        )
        meaning = f"the sender of {reply.title} has held what its leader started with"
        return argument.offer(f"{reply.title} confirms the base", meaning, "acks", text)
    is_found = False
    cases = [carrier]
    for last in reply.other_rounds:  # a request for more entries confirms a log only if that is of its round
        loops, case = f"{carrier.loops} if {last.text} == {round_}", f"{carrier.case} with a current {last.title}"
        cases.append(replace(carrier, loops=loops, case=case))
    for count in counts:
        lengths = f"{count.text} + 1", count.text
        is_found |= any(_offer_held(argument, case, count.title, "m.sender", round_, *lengths) for case in cases)
    return is_found


def add_progress(argument: Argument) -> None:
    """Add what a leader's maps and sets say of the logs of its followers."""
    ghosts, roles, p = argument.ghosts, argument.roles, argument.ghosts.p
    _add_first_phase(argument)
    for name, type_ in roles.leaders.fields.items():
        if not isinstance(type_, ir.MapT | ir.SetT):
            continue
        for inner in argument.carriers.of_field("", Part(f"p.{name}", type_, name)):
            holders, counts = inner.like(ir.RefT(roles.replicas.cls)), inner.like(ghosts.count_type)
            if not holders or inner.like(ghosts.log_type):
                continue
            carrier = replace(inner, loops=f"{p.loop} if {p.leads} {inner.loops}")
            if argument.holds(carrier.always("False")):
                continue  # only candidates use it
            if not counts:
                lengths = [f"len({p.log})"]
                if roles.stamp is None:
                    lengths.append(f"{ghosts.base}[{p.round}]")
                _offer_held(argument, carrier, name, holders[0].text, p.round, *lengths)
                continue
            count = counts[0].text
            _offer_held(argument, carrier, name, holders[0].text, p.round, f"{count} + 1", count)
            # The leader may use it as an index, which must not fail.
            bounds = (carrier.always(f"{count} <= len({p.log}){more}") for more in ("", " + 1"))
            argument.offer(f"{name} is in the log", f"a leader's {name} is within its log", "acks", *bounds)
            if isinstance(counts[0].type, ir.Int):
                _add_reset(argument, inner, f"{count} == {counts[0].type.lo}")


def _add_first_phase(argument: Argument) -> None:
    """Add each status in which a leader has not written yet, because it still brings its followers up to date."""
    ghosts, p = argument.ghosts, argument.ghosts.p
    for name, type_ in argument.roles.leaders.fields.items():
        if not isinstance(type_, ir.Bool | ir.EnumT):
            continue
        for case in argument.carriers.of_field(f"{p.loop} if {p.leads}", Part(f"p.{name}", type_, name)):
            if not argument.holds(case.always("False")):
                text = case.always(f"len({p.log}) == {ghosts.base}[{p.round}]")
                argument.offer(f"{name} precedes writes", f"a leader{case.case} has not written yet", "acks", text)


def _add_reset(argument: Argument, carrier: Carrier, is_blank: str) -> None:
    """Add that a process has no progress to carry into its next round as a leader."""
    p = argument.ghosts.p
    conditions = [f"not ({p.leads})"]
    if argument.roles.is_voted:
        conditions.append(p.pending)
    variants = (f"all({is_blank} {p.loop} if {condition} {carrier.loops})" for condition in conditions)
    argument.offer(f"{carrier.title} is reset", f"{carrier.title} is blank before a process leads", "acks", *variants)


def _is_chosen(argument: Argument, length: str, rounds: str, further: str = "") -> str:
    """Return that some round `t`, which passes the test `rounds`, has chosen this length."""
    tests = " and ".join(filter(None, (rounds, f"{length} <= n", further)))
    return f"({length} == 0 or any({tests} for t, n in {argument.ghosts.chosen}.items()))"


def add_announcements(argument: Argument, message: Message, copy: Copy, is_vote: bool) -> list[Part]:
    """Add the counts of a message that are commit indices. Return the counts that have no meaning."""
    carrier, round_ = message.carrier, message.round
    rounds = [f"t < {round_}"] if is_vote else []
    if copy.end and argument.roles.stamp is None:  # the receiver may take the count as it is
        rounds.append(f"(t < {round_} or (t == {round_} and {{0}} <= {copy.end}))")
    rounds.append(f"t <= {round_}")
    unexplained = []
    for count in carrier.like(argument.ghosts.count_type):
        lengths = [f"{count.text} + 1", count.text]
        if count in copy.explained:
            lengths = [copy.end] if copy.end else []
        claims = [_is_chosen(argument, n, test.format(n)) for n, test in itertools.product(lengths, rounds)]
        meaning = f"{count.title}{carrier.case} is a length that a write quorum has held"
        is_chosen = argument.offer(f"{count.title} was chosen", meaning, "announced", *map(carrier.always, claims))
        if count in copy.explained:
            continue
        if not is_chosen:
            unexplained.append(count)
        elif argument.roles.stamp is not None and not is_vote:
            _add_announced_prefix(argument, message, copy, count)
    return unexplained


def _add_announced_prefix(argument: Argument, message: Message, copy: Copy, count: Part) -> None:
    """Add that a commit index in a message is one of its leader's log. This saves the solver a search."""
    ghosts, carrier, round_ = argument.ghosts, message.carrier, message.round
    is_prefix = f"{ghosts.agree}({ghosts.written}[{round_}], {ghosts.written}[t], {count.text})"
    text = carrier.always(_is_chosen(argument, count.text, f"t <= {round_}", is_prefix))
    meaning, premises = f"the leader's first {count.title} items were chosen", "copy exists chosen announced"
    argument.derive(f"{count.title} is a prefix", meaning, "kept", text, premises, is_optional=True)
    if copy.end:
        meaning = f"{count.title}{carrier.case} is within the part of the log that the message reaches"
        text = carrier.always(f"{count.text} <= {copy.end}")
        argument.offer(f"{count.title} is covered", meaning, "announced kept", text)


def add_commit_indices(argument: Argument, party: Party, read: Collection[str], adopts_logs: bool) -> None:
    """Add the counts of a process that are commit indices. Those of a replica that the goals `read` must be."""
    ghosts, roles = argument.ghosts, argument.roles
    is_replica = party.cluster == roles.replicas.cluster
    process = ghosts.q if is_replica else ghosts.p
    for name, type_ in party.fields.items():
        count = f"{process.name}.{name}"
        if not is_like(type_, ghosts.count_type) or argument.holds(
            f"all({count} == len({process.log}) {process.loop})"
        ):
            continue
        if name not in read and _is_only_tallied(argument, party, name) and _add_reported_commit(argument, name):
            continue
        index = _CommitIndex(argument, process, f"{party.cls.__name__}.{name}", count, name in read and is_replica)
        if is_replica and roles.stamp is not None:
            index.add_with_stamps(adopts_logs)
        else:
            index.add_by_rank(is_replica)


@dataclass(frozen=True)
class _CommitIndex:
    """A count in a process that may be the length, or the last position, of the committed part of its log."""

    argument: Argument
    process: Variable
    title: str
    count: str
    is_required: bool

    def _add(self, groups: str, claim: Callable[[str], str], uses: str = "", premises: str = "") -> str:
        """Add a claim about the committed length. Return the source of that length, or "" if there is none."""
        argument, lengths = self.argument, (f"{self.count} + 1", self.count)
        length = next((text for text in lengths if argument.holds(f"all({claim(text)} {self.process.loop})")), "")
        meaning = f"{self.title} counts only items that a write quorum has held in one round"
        name, text = f"{self.title} was chosen", f"all({claim(length or self.count)} {self.process.loop})"
        if length:
            argument.add(Lemma(name, meaning, text, groups, uses, premises, is_optional=not self.is_required))
        elif self.is_required:
            argument.require(name, meaning, groups, text)
        return length

    def _is_chosen_prefix(self, length: str, last_round: str) -> str:
        ghosts = self.argument.ghosts
        is_prefix = f"{ghosts.agree}({self.process.log}, {ghosts.written}[t], {length})"
        return _is_chosen(self.argument, length, f"t <= {last_round}", is_prefix)

    def add_by_rank(self, is_replica: bool) -> None:
        """Add it for a log whose rank never falls. Steps preserve a claim about numbers, which implies the rest."""
        process = self.process
        last_round = process.synced if is_replica else process.round
        is_current = f"t == {last_round}" if is_replica else f"t == {last_round} and {process.leads}"

        def is_covered(length: str) -> str:
            rounds = f"(t < {last_round} or ({is_current} and {length} <= len({process.log})))"
            return _is_chosen(self.argument, length, rounds)

        if length := self._add("announced", is_covered):
            processes = process.loop if is_replica else f"{process.loop} if {process.leads}"
            text = f"all({self._is_chosen_prefix(length, last_round)} {processes})"
            meaning, premises = f"the first {self.title} items were chosen", "leader follow exists chosen announced"
            self.argument.derive(f"{self.title} is a prefix", meaning, "commit", text, premises, not self.is_required)

    def add_with_stamps(self, adopts_logs: bool) -> None:
        """Add it for a log whose end a later leader may replace."""
        ghosts, process = self.argument.ghosts, self.process
        # A leader that adopts a log keeps its commits only because of lemmas that hold after that step.
        premises = "leader chosen" if adopts_logs else ""
        # Whether a whole log from a message is long enough depends on the rounds of the items.
        has_whole_logs = any("whole" in lemma.groups.split() for lemma in self.argument.lemmas)
        uses = "follow order chosen" if has_whole_logs or adopts_logs else ""
        if length := self._add("commit", lambda n: self._is_chosen_prefix(n, process.round), uses, premises):
            later = f"for t, author in {ghosts.author}.items() if author is not None and t >= {process.round}"
            text = f"all({ghosts.agree}({process.log}, {ghosts.written}[t], {length}) {process.loop} {later})"
            meaning = f"each later leader has the first {self.title} items"
            self.argument.derive(f"{self.title} is kept", meaning, "kept", text, "chosen commit", is_optional=True)


def _is_only_tallied(argument: Argument, party: Party, name: str) -> bool:
    """Return whether a count seems to matter only to a candidate: it is never sent, and a leader has a higher one."""
    roles, p = argument.roles, argument.ghosts.p
    if not roles.is_voted or party.cluster != roles.leaders.cluster:
        return False
    program = argument.grammar.program
    sends = (node for node in ir.walk(*program.functions.values()) if isinstance(node, ir.Send | ir.Broadcast))
    if name in fields_read(program, *sends):
        return False
    for other, type_ in party.fields.items():
        if other == name or not is_like(type_, argument.ghosts.count_type):
            continue
        is_length = argument.holds(f"all(p.{other} == len({p.log}) {p.loop})")
        if not is_length and argument.holds(f"all(p.{name} <= p.{other} {p.loop} if {p.leads})"):
            return True
    return False


def _add_reported_commit(argument: Argument, name: str) -> bool:
    """Add a commit index that a candidate has learned from its voters, and that may be ahead of its own log."""
    p = argument.ghosts.p
    text = f"all({_is_chosen(argument, f'p.{name}', f't < {p.round}')} {p.loop} if {p.pending})"
    return argument.offer(f"{name} was reported", f"a candidate's {name} was chosen earlier", "announced", text)


def add_records(argument: Argument, messages: Sequence[Message], read: Collection[str]) -> None:
    """Add that the items in replies to clients, in clients and in the fields that the goals `read` were chosen."""
    roles = argument.roles
    parties = {roles.leaders.cluster.name, roles.replicas.cluster.name}
    for message in messages:
        if message.senders <= parties and not message.receivers <= parties:
            _add_record(argument, message.carrier)
    for field in declared(argument.grammar.program.shared):
        if field.name in read:
            # A history method copies from the commit indices as they are after a step.
            for carrier in argument.carriers.of_field("", Part(f"self.{field.name}", field.type, field.name)):
                _add_record(argument, carrier, premises="commit")
    for carrier in _stored_carriers(argument, parties, read):
        _add_record(argument, carrier)


def _stored_carriers(argument: Argument, parties: Collection[str], read: Collection[str]) -> Iterator[Carrier]:
    program, roles = argument.grammar.program, argument.roles
    for cluster in program.clusters:
        process = next(cls for cls in program.processes if cls.type == cluster.process)
        loop, owner = f"for owner in self.{cluster.name}", cluster.process.classes[0].__name__
        fields = declared(process.fields)
        if cluster.name in parties:
            logs = (roles.leaders.log, roles.replicas.log)
            fields = [field for field in fields if field.name in read and field.name not in logs]
        parts = tuple(Part(f"owner.{field.name}", field.type, f"{owner}.{field.name}") for field in fields)
        for part in parts:
            if ir.parts(part.type):
                yield from argument.carriers.of_field(loop, part)
        if cluster.name not in parties:
            yield Carrier(owner, loop, tuple(part for part in parts if not ir.parts(part.type)))


def _add_record(argument: Argument, carrier: Carrier, premises: str = "") -> None:
    ghosts = argument.ghosts
    bounds = [f"t <= {part.text}" for part in carrier.like(ghosts.round_type)] + [""]
    variants = (carrier.always(claim) for bound in bounds for claim in _record_claims(argument, carrier, bound))
    meaning = f"{carrier.title}{carrier.case} names only what a write quorum has held"
    argument.offer(
        f"{carrier.title} was chosen", meaning, "records commit", *variants, uses=premises, premises=premises
    )
    for round_, leader in itertools.product(
        carrier.like(ghosts.round_type), carrier.like(ir.RefT(argument.roles.leaders.cls))
    ):
        text = carrier.always(ghosts.is_author(leader.text, round_.text))
        argument.offer(f"{carrier.title} names authors", f"{carrier.title} names the leader of a round", "leader", text)


def _record_claims(argument: Argument, carrier: Carrier, bound: str) -> Iterator[str]:
    """Yield the claims that the items in a carrier were chosen, the most precise first."""
    ghosts = argument.ghosts
    written, rounds = f"{ghosts.written}[t]", f"for t, n in {ghosts.chosen}.items()"
    counts, contents = carrier.like(ghosts.count_type), list(find_contents(argument, carrier))
    if bound:
        rounds += f" if {bound}"
    for log in carrier.like(ghosts.log_type):
        length = f"len({log.text})"
        yield _is_chosen(argument, length, bound, f"{ghosts.agree}(tuple({log.text}), {written}, {length})")
    for selector, type_ in item_parts(ghosts.log_type.item):
        for values in carrier.like(ir.SeqT(type_)):
            is_prefix = f"all({written}[i]{selector} == value for i, value in enumerate({values.text}))"
            yield _is_chosen(argument, f"len({values.text})", bound, f"n <= len({written}) and {is_prefix}")
    for content, count, shift in itertools.product(contents, counts, ("", " - 1")):
        position = count.text + shift
        has_item = content.form.format(f"{written}[{position}]")
        is_chosen = f"any(0 <= {position} < n and n <= len({written}) and {has_item} {rounds})"
        yield is_chosen
        yield f"({count.text} == 0 or {is_chosen})"  # the default of a client's field
    for content in contents:
        yield f"any(i < n and {content.form.format('item')} {rounds} for i, item in enumerate({written}))"
    for count in counts:
        yield _is_chosen(argument, f"{count.text} + 1", bound)
        yield _is_chosen(argument, count.text, bound)
