"""Input histories, and the errors for two of them that should give the same reply and do not."""

from __future__ import annotations

import json
from collections.abc import Sequence
from itertools import combinations
from typing import Any

from ....models.language import ModelError
from ....models.language.external import Connection, NodePanicked, canonical_json
from ...nodes.program import with_log
from ...semantics.node_protocol import BadReply, Reply, excerpt, format_request, parse_reply

History = tuple[Any, str]
"""The earlier history, or None, and the last input. Histories share their prefixes."""

Summary = dict[str, str]

SENT_FROM = "the messages of "

REPETITIONS = 20
"""The number of reruns of a history that tell a nondeterministic node from an incomplete state key."""


def list_inputs(history: History | None) -> list[str]:
    """Return the inputs of a history, oldest first."""
    lines = []
    while history is not None:
        history, line = history
        lines.append(line)
    return lines[::-1]


def find_lasting_fault(
    connection: Connection, nodes: int, histories: Sequence[History], warnings: Sequence[str]
) -> ModelError | None:
    """Return the error for histories that end with one input in states of one key, but gave different replies.

    Return None if the difference does not repeat. The node's `warnings` may name the cause.
    """
    by_request = {format_request(list_inputs(history)): history for history in histories}
    replies = {}
    for request in by_request:
        connection.close()  # a program may keep state between requests by mistake
        seen = [_ask(connection, nodes, request) for _ in range(1 + REPETITIONS)]
        replies[request] = usual = max(seen, key=seen.count)
        if len(others := [reply for reply in seen if reply != usual]) > 1:
            observed = f"two replies to one request: {_compare(usual, others[0])}"
            return not_deterministic(request, "\n    ".join([observed, *warnings]))
    for one, other in combinations(by_request, 2):
        if replies[one] != replies[other] and _have_one_key(connection, nodes, by_request[one], by_request[other]):
            difference = _compare(replies[one], replies[other])
            return ModelError(
                "incomplete-key",
                "the node's `hidden` is incomplete: two states with equal `fields` and `hidden` behave differently",
                because=f"the last input of these requests gives {difference}\n{one}\n{other}",
                instead="find the variable that differs before the last input, and add it to `hidden`",
            )
    return None


def find_shared_slots(connection: Connection, nodes: int, history: History, other_start: str) -> ModelError | None:
    """Return the error for a node whose last input always gets another reply if a second slot is used before it."""
    start, *inputs = list_inputs(history)
    usual = _ask(connection, nodes, format_request([start, *inputs]))
    first = format_request([f'{start[:-1]},"slot":1}}', *inputs[:-1]])
    second = format_request([f'{other_start[:-1]},"slot":2}}'])
    resumed = format_request(['{"input":"resume","slot":1}', *inputs[-1:]])
    for _ in range(REPETITIONS):
        if isinstance(connection.ask([first, second])[-1], NodePanicked):
            return None
        if (reply := _ask(connection, nodes, resumed)) == usual:
            return None
    observed = f"another reply after a second slot was used: {_compare(usual, reply)}"
    return not_deterministic("\n".join([first, second, resumed]), observed)


def _have_one_key(connection: Connection, nodes: int, *histories: History) -> bool:
    """Return whether the histories have one key before their last inputs. A rare reply may have merged them."""
    earlier = (_ask(connection, nodes, format_request(list_inputs(history))) for history, _ in histories)
    first, second = (
        {name: text for name, text in reply.items() if name not in ("sent", "unsynced") and SENT_FROM not in name}
        for reply in earlier
    )
    return first == second


def describe_unrepeated(request: str, first: Summary, second: Summary, log: str) -> str:
    """Show two replies to one request, and the node's standard error."""
    lines = [
        f"the node gave a reply that it did not repeat: {_compare(first, second)}",
        f"the request was {request}",
        *(f"{title} reply: {_format(reply)}" for title, reply in (("one", first), ("the other", second))),
    ]
    return "\n    ".join([*lines, with_log("the node's log", log) if log.strip() else "the node logged nothing"])


def not_deterministic(request: str, observed: str) -> ModelError:
    """Return the error for a node whose reply depends on more than its inputs."""
    return ModelError(
        "nondeterministic-node",
        f"the node is not deterministic: it gave {observed}",
        because=f"the request was\n{request}",
        instead="remove clocks, random numbers, threads, the order of hash maps, and state that outlives a request; "
        "with `resume`, check that slots share nothing",
    )


def _ask(connection: Connection, nodes: int, request: str) -> Summary:
    (line,) = connection.ask([request])
    try:
        if isinstance(line, NodePanicked):
            return summarise(None)
        return summarise(parse_reply(line, nodes)) | _name_sending_lines(line)
    except BadReply as bad:
        raise bad.error([request[1:-1]]) from None


def _name_sending_lines(line: bytes) -> Summary:
    """Return the messages of a valid reply by the line that sends them, if it has those."""
    sent: dict[str, list[Any]] = {}
    for message in sorted(json.loads(line)["sent"] or (), key=lambda message: message["to"]):
        if message.get("line"):
            sent.setdefault(f"{SENT_FROM}{message['line']}", []).append([message["to"], message["body"]])
    return {name: canonical_json(messages) for name, messages in sent.items()}


def summarise(reply: Reply | None) -> Summary:
    """Return the parts of a reply, or of a panic, as text."""
    if reply is None:
        return {"outcome": "a panic"}
    fields = {name: canonical_json(value) for name, value in reply.fields.items()}
    sent = canonical_json([{"to": to, "body": json.loads(body)} for to, body in reply.sent])
    hidden = str(reply.hidden).removeprefix("'")
    return {"outcome": "a reply", **fields, "sent": sent, "unsynced": str(reply.unsynced), "hidden": hidden}


def _format(summary: Summary) -> str:
    return (
        " ".join(f"{excerpt(name)}={excerpt(value)}" for name, value in summary.items() if name != "outcome")
        or "a panic"
    )


def _compare(one: Summary, other: Summary) -> str:
    names = [name for name in one | other if one.get(name) != other.get(name)]
    name = next((name for name in names if name.startswith(SENT_FROM)), names[0])
    return f"{excerpt(name)} {excerpt(one.get(name, 'nothing'))}, then {excerpt(other.get(name, 'nothing'))}"
