"""Reader for the `TraceLogger` output of etcd's raft library (version 3.7.0, built with `-tags with_tla`).

Each line holds an event name from `state_trace.go`, the server's state and possibly a message. The state is the one
before the step for deliveries and appends, and the one after it for other events.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from ..models.language import ModelError, Ref
from ..models.raft import Entry, Role, Value
from ..models.raft._etcd_members import Configuration
from .etcd_messages import MESSAGES, SEND_ACTIONS, Fields, ModelMessage
from .events import Begins, Crashes, Looks, Observation, Receives, Saves, Sent, Size, Takes

ROLES = {
    "StateFollower": Role.FOLLOWER,
    "StatePreCandidate": Role.FOLLOWER,
    "StateCandidate": Role.CANDIDATE,
    "StateLeader": Role.LEADER,
}

COMMAND = Value.nth(0)
"""The value of every entry, since the trace does not record commands."""

STARTUP_EVENTS = ("InitState", "ApplyConfChange", "BecomeFollower")

MAX_INITIAL_ENTRIES = 10_000
"""Maximum length of the log with which a server is bootstrapped."""


class EtcdLog:
    """Stateful reader for the lines of one or more servers in a cluster of `size` servers."""

    def __init__(self, size: int = 64) -> None:
        self._size = size
        self._refs: dict[str, Ref[Any]] = {}
        self._readers: dict[Ref[Any], _ServerReader] = {}
        self.term_zero_entries = 0

    def __call__(self, line: Fields) -> Iterable[Observation]:
        """Return the events of a line. Raises `ModelError` if it is not an etcd trace event."""
        if not isinstance(line, dict) or "event" not in line:
            raise _foreign_line('it has no member "event"')
        try:
            who = self.server(line["event"]["nid"])
            if who not in self._readers:
                self._readers[who] = _ServerReader(who, self)
            return list(self._readers[who].read(line["event"]))
        except KeyError as error:
            raise _foreign_line(f"{str(error)[:100]} is missing or unknown") from error

    def server(self, node: str) -> Ref[Any]:
        """Map a node ID to a process: ID n to `servers[n - 1]` if that is available, else to the first free one."""
        node = str(node)
        if node not in self._refs:
            if node == "0":
                raise _foreign_line("0 is not a valid node ID")
            used = {who.index for who in self._refs.values()}
            free = {str(index + 1): index for index in range(self._size) if index not in used}
            if not free:
                raise ModelError(
                    "unknown-process",
                    f"the log has more than {self._size} nodes: {', '.join([*self._refs, node])}",
                    instead=f"set the cluster size, including nodes that join later: -p servers={self._size + 1}",
                )
            self._refs[node] = Ref("servers", free.get(node, min(free.values())))
        return self._refs[node]

    def servers(self, nodes: Iterable[str]) -> frozenset[Ref[Any]]:
        """Map node IDs to processes."""
        return frozenset(map(self.server, nodes))

    @property
    def naming_hints(self) -> list[str]:
        """The mapping from processes to node IDs, unless the IDs are 1 to N."""
        if all(node == str(who.index + 1) for node, who in self._refs.items()):
            return []
        return [", ".join(f"{who!r} is node {node!a}" for node, who in self._refs.items())]

    def translate(self, m: Fields) -> ModelMessage:
        """Convert a message to the model's class and fields."""
        if 0 < m["index"] <= self.term_zero_entries:
            m = {**m, "logTerm": m["logTerm"] - 1}
        return MESSAGES[m["type"]](m)


read = EtcdLog


class _ServerReader:
    """Converts the lines of one server. One model step can span several lines."""

    def __init__(self, who: Ref[Any], cluster: EtcdLog) -> None:
        self._who = who
        self._cluster = cluster
        self._starting = self._has_run = self._saving = False
        self._proposals = 0
        self._logged: object = None
        self._looks: Looks | None = None
        self._previous: Fields = {}
        self._vote_request: Receives | None = None
        self._change: Fields | None = None

    def read(self, event: Fields) -> Iterator[Observation]:
        """Yield the events of a line."""
        if event["name"] == "InitState":
            if self._has_run:
                yield Crashes(self._who)
            self._starting, self._saving, self._vote_request = True, False, None
            self._change, self._proposals = None, 0
        elif self._starting and event["name"] in STARTUP_EVENTS:
            if self._has_run and event["name"] == "BecomeFollower":
                yield self._state(event)
                self._starting = False
        else:
            yield from self._implied_events(event)
            yield from self._explicit_events(event)
        self._previous = event

    def _state(self, event: Fields) -> Looks:
        state = event["state"]
        logged = state, event["role"], event["log"]
        if self._looks is None or logged != self._logged:
            fields = {
                "term": state["term"],
                "voted_for": None if str(state["vote"]) == "0" else self._cluster.server(state["vote"]),
                "commit": state["commit"],
                "role": ROLES[event["role"]],
                "log": Size(event["log"]),
            }
            self._logged, self._looks = logged, Looks(self._who, fields)
        return self._looks

    def _bootstrap(self, event: Fields) -> Begins:
        """Return the initial state of a new server, with the entries of `Bootstrap` or of a first snapshot."""
        size, term = self._previous["log"], self._previous["state"]["term"]
        if self._previous["state"]["commit"] < size or term > 1:
            raise _late_log(
                f"server {event['nid']} starts with {size} entries in term {term}",
                "the trace does not record the terms of those entries",
            )
        if size > MAX_INITIAL_ENTRIES:
            raise _late_log(
                f"server {event['nid']} starts with {size} entries", f"the limit is {MAX_INITIAL_ENTRIES:,}"
            )
        if term == 0:
            # etcd labels a first snapshot with term 1 even if the server is in term 0. In the model no entry is newer
            # than its server, so these entries get term 0, here and in messages.
            self._cluster.term_zero_entries = max(self._cluster.term_zero_entries, size)
        voters, outgoing = map(self._cluster.servers, event["conf"])
        fields = {
            "term": term,
            "log": (Entry(term, COMMAND),) * size,
            "commit": size,
            "configurations": (Configuration(size, voters, outgoing or voters),),
        }
        return Begins(self._who, fields)

    def _implied_events(self, event: Fields) -> Iterator[Observation]:
        """Yield the events that must have happened between the previous line and this one."""
        if not (self._starting or self._has_run):
            raise _late_log(f"server {event['nid']} does not start in this log", "its earlier state is unknown")
        if self._starting:
            yield self._bootstrap(event)
        if self._starting or self._saving:
            yield Saves(self._who)
        # Only the next line shows that the server survived long enough to persist a `Ready`.
        self._starting, self._has_run, self._saving = False, True, event["name"] == "Ready"
        # A vote request from a later term was ignored unless the server now becomes a follower.
        request, self._vote_request = self._vote_request, None
        if request and event["name"] == "BecomeFollower":
            yield request
        if event["role"] == "StatePreCandidate" != self._previous["role"]:
            yield Takes(self._who, "step_down", {"term": event["state"]["term"]})  # It forgets its leader.

    def _explicit_events(self, event: Fields) -> Iterator[Observation]:
        name, state = event["name"], self._state(event)
        if name == "SendAppendEntriesResponse" and event["msg"]["from"] == event["msg"]["to"]:
            yield from self._append(event)
        elif name != "Replicate" and (self._proposals or self._change):
            yield from self._requests()
        if name in ("Ready", "Commit", "BecomeLeader"):
            yield state
        elif name == "BecomeCandidate":
            yield Takes(self._who, "timeout")
            yield state
        elif name == "BecomeFollower":
            if not self._is_caused_by_message(event):
                yield Takes(self._who, "step_down", {"term": event["state"]["term"]})
                yield state
        elif name == "ApplyConfChange":
            if event["role"] == "StateLeader":
                yield state
                yield Takes(self._who, "apply_change")
        elif name == "Replicate":
            yield state
            self._proposals += 1  # All entries of a proposal are traced before the first is appended.
        elif name == "ChangeConf":
            self._change = self._change_arguments(event)
        elif name.startswith("Receive"):
            yield state
            yield from self._receive(event)
        elif name.startswith("Send"):
            yield from self._send(event["msg"], state)
        else:
            raise _foreign_line(f"the event name {name[:100]!r} is unknown")

    def _is_caused_by_message(self, event: Fields) -> bool:
        """Return whether a `BecomeFollower` is part of handling the message on the previous line."""
        previous, m = self._previous, self._previous.get("msg")
        if not m or not previous["name"].startswith("Receive") or m["term"] != event["state"]["term"]:
            return False
        return m["term"] > previous["state"]["term"] or (
            m["type"] in SEND_ACTIONS and previous["role"] != "StateLeader"
        )

    def _receive(self, event: Fields) -> Iterator[Observation]:
        m = event["msg"]
        if m["type"] in MESSAGES:
            delivery = Receives(self._who, self._cluster.server(m["from"]), *self._cluster.translate(m))
            if m["type"] == "MsgVote" and m["term"] > event["state"]["term"]:
                self._vote_request = delivery
            else:
                yield delivery

    def _send(self, m: Fields, state: Looks) -> Iterator[Observation]:
        if m["type"] in SEND_ACTIONS:
            yield state
            action, arguments = SEND_ACTIONS[m["type"]](m)
            yield Takes(self._who, action, {"to": self._cluster.server(m["to"]), **arguments})
        if m["type"] in MESSAGES:
            yield Sent(self._who, self._cluster.server(m["to"]), *self._cluster.translate(m))
        # MsgVoteResp is excluded because etcd traces it before it records the vote.
        if m["type"] in ("MsgVote", "MsgAppResp", "MsgHeartbeatResp"):
            yield state

    def _append(self, event: Fields) -> Iterator[Observation]:
        """Handle a leader's acknowledgement to itself, which is the only sign of leaving a joint configuration.

        The trace does not tell where a change is among the other entries of its proposal. First is the position at
        which the leader can apply it soonest.
        """
        has_change = not self._proposals or event["log"] - self._previous["log"] > self._proposals
        if has_change and self._change is not None:
            yield Takes(self._who, "change", {**self._change, "value": COMMAND})
        elif has_change and (not self._proposals or event["conf"][1]):
            yield Takes(self._who, "leave_joint", {"value": COMMAND})
        yield from self._requests()

    def _requests(self) -> list[Takes]:
        """End a proposal, and return the steps that append its commands."""
        count, self._proposals, self._change = self._proposals, 0, None
        return [Takes(self._who, "client_request", {"value": COMMAND})] * count

    def _change_arguments(self, event: Fields) -> Fields:
        """Return the voters after a membership change. Several changes at once need a joint configuration."""
        voters = set(event["conf"][0])
        changes = event["prop"]["cc"]["changes"]
        for change in changes:
            (voters.add if change["action"] == "AddNewServer" else voters.discard)(change["nid"])
        return {"voters": self._cluster.servers(sorted(voters)), "joint": len(changes) > 1}


def _foreign_line(because: str) -> ModelError:
    advice = "write the trace to a separate file, or give a reader with --log"
    return ModelError("foreign-line", "this line is not an etcd raft trace event", because=because, instead=advice)


def _late_log(problem: str, because: str) -> ModelError:
    return ModelError("late-log", problem, because=because, instead="use a log that starts when the cluster is created")
