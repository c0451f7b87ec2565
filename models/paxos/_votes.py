"""`VotesSafe` of Lamport's `Voting.tla`. `proposals_safe` implies it, but stored checkpoints and traces name it."""

from __future__ import annotations

import typing
from typing import Any

from ..language import design_rule, explanation, vacuous_unless


class KeepsVotes(typing.Protocol):
    """The interface of `votes_safe`."""

    def votes(self) -> frozenset[Any]:
        """Return every vote ever cast, each with a `ballot` and a `value`."""
        ...

    def candidates(self) -> tuple[Any, ...]:
        """Return every value that may be voted for."""
        ...

    def may_choose(self, ballot: Any, value: Any) -> bool:
        """Return whether a ballot has chosen a value or still can."""
        ...


def _later_vote(p: KeepsVotes) -> bool:
    return any(vote.ballot > 0 for vote in p.votes())


@design_rule
@vacuous_unless(_later_vote)
@explanation("{vote.value} has a vote in ballot {vote.ballot}, although {other} is or can be chosen in ballot {ballot}")
def votes_safe(p: KeepsVotes) -> bool:
    """If a value has a vote, no other value is or can be chosen in a lower ballot."""
    return all(
        not p.may_choose(ballot, other)
        for vote in p.votes()
        for ballot in range(vote.ballot)
        for other in p.candidates()
        if other != vote.value
    )
