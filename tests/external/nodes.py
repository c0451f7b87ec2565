"""Descriptions and nodes for the tests: a lock that two clients ask each other for, and the tutorial's Raft server."""

import shlex
import sys
from pathlib import Path
from typing import Annotated

from quorate.checker import with_node
from quorate.models.language import (
    Cluster,
    Crash,
    External,
    MessageSet,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    ghost,
    invariant,
    require,
    vacuous_unless,
)

RAFT = (Path(__file__).parents[2] / "adapters" / "python" / "node.py").read_text()

RAFT_BUGS = {
    "votes-twice": ("self.voted_for in (None, sender) and ", ""),
    "votes-for-any-log": (" and is_up_to_date:", ":"),
    "forgets-vote": ("self.commit = 0\n", "self.commit, self.voted_for = 0, None\n"),
    "commits-old-terms": (" and self.term_at(index) == self.term:", ":"),
    "truncates-always": ("if self.log[index : index + 1] != [entry]:", "if True:"),
    "skips-consistency-check": (" or self.term_at(index) != term:", ":"),
    "obeys-old-leaders": ('if message["term"] == self.term:', "if True:"),
}

VERSION_1 = [('"version": 2,', ""), ('event["value"]', '"x" if event == {"input": "request"} else 1 / 0')]


class Voter(External):
    """A node that may stand once, and wins with the vote of the other."""

    optional_inputs = {"resign": ("resigned",)}  # noqa: RUF012
    idle_inputs = ("crash",)  # all its state is durable

    won: bool = durable(False)
    resigned: bool = durable(False)
    tries: Annotated[int, Range(0, "tries")] = ghost(0)

    @action
    def stand(self) -> None:
        require(not self.won)
        self.tries += 1
        self.call("stand")

    @action
    def resign(self) -> None:
        self.call("resign")


def someone_won(election) -> bool:
    return any(voter.won for voter in election.voters)


class Election(Protocol):
    voters: Cluster[Voter] = cluster(2)
    tries: int = 1
    crashes: int = 0
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    @vacuous_unless(someone_won, required=True)
    def one_winner(self) -> bool:
        return sum(voter.won for voter in self.voters) <= 1


ELECTION = """
import json, sys

def reply(history):
    me, vote, won, sent = history[0]["node"], None, False, []
    for each in history[1:]:
        kind, sent = each["body"]["type"] if "body" in each else each["input"], []
        if kind == "stand" and vote in (None, me):
            vote, sent = me, [{"to": 1 - me, "body": {"type": "Ask"}}]
        elif kind == "Ask":
            vote = each["from"] if vote is None else vote
            sent = [{"to": each["from"], "body": {"type": "Answer", "yes": vote == each["from"]}}]
        elif kind == "Answer":
            won = won or each["body"]["yes"]
        elif kind == "crash":
            pass
    answer = {"sent": sent, "fields": {"won": won}, "hidden": vote}
    return answer

if __name__ == "__main__":
    for line in sys.stdin:
        print(json.dumps(reply(json.loads(line))), flush=True)
"""

ALWAYS_YES = ('vote == each["from"]}', "True}")
FORGETS = ("            pass", "            vote = None")
RETURN = "    return answer"


def edited(source, *edits):
    for old, new in edits:
        assert old in source
        source = source.replace(old, new)
    return source


def function(source, *edits):
    namespace = {"__name__": "node"}
    exec(edited(source, *edits), namespace)
    return namespace["reply"]


def command(path, source, *edits):
    """Write a node, and return the command that runs it."""
    Path(path).write_text(edited(source, *edits))
    return shlex.join([sys.executable, "-IS", str(path)])


def election(*edits, model=Election, **parameters):
    return with_node(model, function(ELECTION, *edits))(**parameters)
