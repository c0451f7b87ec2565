"""Put the steps of the argument together for a model."""

from __future__ import annotations

import itertools
import sys
from collections.abc import Callable, Sequence

from ....models.language import Protocol
from ... import ir
from ...ir.callgraph import fields_read
from ..grammar import Grammar
from ..source import history
from . import decisions
from .argument import Argument, Gap
from .copies import Copy, MessageCopies, add_round_logs
from .elections import Election, add_election
from .ghosts import Ghosts
from .messages import Message, find_messages, is_answered_by
from .roles import Roles, find_roles
from .safety import add_safety

MAX_ROLES = 3
"""The most choices of roles to try. Each takes a few seconds."""

GOAL_PREMISES = "authored leader exists chosen copy commit announced"


def derive_argument(
    protocol: Protocol, grammar: Grammar, goals: Sequence[str], seed: int, extend: Callable[[str], Protocol]
) -> Argument | None:
    """Return the first argument without gaps, or else the one with the fewest. Return None if no log has a leader.

    `extend` adds the members in a class body to the protocol.
    """
    failed = []
    for roles in itertools.islice(find_roles(protocol, grammar, seed), MAX_ROLES):
        ghosts = Ghosts(grammar, roles, _members_field(grammar, roles))
        recorders = [ghost.source for ghost in history(grammar.program, grammar.names)]
        argument = Argument(extend("\n\n".join([ghosts.source(), *recorders])), grammar, ghosts, seed)
        _add_lemmas(argument, goals)
        if not argument.gaps:
            return argument
        failed.append(argument)
    return min(failed, key=lambda argument: len(argument.gaps), default=None)


def _members_field(grammar: Grammar, roles: Roles) -> str:
    """Return the leader's set of replicas, if a message from outside brings one with each round."""
    members = ir.SetT(ir.RefT(roles.replicas.cls))
    leaders = roles.leaders.cluster.name
    grants = [route.message for route in grammar.context.routes if route.ends[0].cluster != leaders]
    if roles.is_voted or not any(members in grant.items for grant in grants):
        return ""
    return next((name for name, type_ in roles.leaders.fields.items() if type_ == members), "")


def _add_lemmas(argument: Argument, goals: Sequence[str]) -> None:
    program, roles = argument.grammar.program, argument.roles
    read = fields_read(
        program, *(program.functions[goal.function] for goal in program.properties if goal.name in goals)
    )
    messages = list(find_messages(argument))
    election = add_election(argument, messages)
    add_round_logs(argument)
    add_safety(argument, messages, election)
    _add_messages(argument, messages, election)
    decisions.add_progress(argument)
    decisions.add_commit_indices(argument, roles.replicas, read, election.adopts_logs)
    if not roles.is_symmetric:
        decisions.add_commit_indices(argument, roles.leaders, read, election.adopts_logs)
    decisions.add_records(argument, messages, read)
    if not any("commit" in lemma.groups.split() for lemma in argument.lemmas):
        argument.gaps.append(Gap("a field or a reply names only items that a write quorum has held"))
    for goal in program.invariants:
        if goal.name in goals:
            _add_goal(argument, goal.name)


def _add_messages(argument: Argument, messages: Sequence[Message], election: Election) -> None:
    """Add the meanings of the messages among leaders and replicas, and note the counts that have none."""
    roles, vote = argument.roles, election.vote
    explained, doubts = set[ir.RecordT](), dict[ir.RecordT, list[str]]()
    for message in messages:
        is_request = message.goes(roles.leaders, roles.replicas)
        is_reply = message.goes(roles.replicas, roles.leaders)
        if vote is not None and message.record == vote.record:
            if message == vote:
                copy = MessageCopies(argument, message).add_report()
                decisions.add_announcements(argument, message, copy, is_vote=True)
        elif vote is not None and is_answered_by(argument, message, vote):
            continue  # `add_safety` relates it to the candidate
        elif is_request and (_add_origin(argument, message) or message.carrier.like(argument.ghosts.log_type)):
            copy = MessageCopies(argument, message).add_copy()
            for count in decisions.add_announcements(argument, message, copy, is_vote=False):
                argument.doubts.append(f"{count.title} is not a length that a write quorum has held")
        elif is_reply and decisions.add_acknowledgement(argument, message):
            explained.add(message.record)
        elif is_reply:
            counts = decisions.add_announcements(argument, message, Copy(), is_vote=False)
            doubts[message.record] = [f"{count.title} is not a length that its sender holds" for count in counts]
    for record, texts in doubts.items():
        if record not in explained:  # a refusal may carry any hint
            argument.doubts += texts


def _add_origin(argument: Argument, message: Message) -> bool:
    """Add that a message comes from the leader of its round, and return whether it does."""
    origins = [f"{argument.ghosts.author}[{message.round}] == m.sender"]
    if argument.roles.starts_led:
        origins.append(argument.ghosts.is_author("m.sender", message.round))
    if argument.roles.is_symmetric:
        origins = [variant for origin in origins for variant in (f"{origin} and m.sender != m.to", origin)]
    # Any replica may send a message of the first round, as far as the ghosts can tell.
    is_sent_later = not argument.holds(message.carrier.always(f"{message.round} == {argument.roles.first_round}"))
    meaning = f"{message.title} comes from the leader of its round"
    variants = map(message.carrier.always, origins)
    # Where a rule names the leaders, only this keeps a message from making its receiver one.
    groups = "copy election once" if argument.roles.owner else "copy"
    return is_sent_later and argument.offer(f"{message.title} is from the leader", meaning, groups, *variants)


def _add_goal(argument: Argument, name: str) -> None:
    """Repeat an invariant as a lemma, since only a lemma can name its premises."""
    cls = argument.grammar.program.cls
    text = f"self.{name}()"
    if not hasattr(cls, name):
        listed = [function for function in getattr(cls, "invariants", ()) if function.__name__ == name]
        if not listed or getattr(sys.modules.get(listed[0].__module__), name, None) is not listed[0]:
            return  # saved lemmas could not import it
        text = f"{argument.grammar.names.name(listed[0])}(self)"
        if argument.lacks_attribute(text):
            return  # it takes the protocol through an interface that only the list of invariants provides
    lemma = argument.derive(f"{name} follows", f"the lemmas above imply {name}", "goal", text, GOAL_PREMISES, True)
    argument.goals[lemma] = name
    if path := argument.refuting_path(text):
        argument.gaps.insert(0, Gap(f"{name} holds", name, path))
