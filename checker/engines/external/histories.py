"""Input histories, and the errors for two of them that should give the same reply and do not."""

from __future__ import annotations

import json
from collections.abc import Sequence
from itertools import combinations
from typing import Any

from ....models.language import ModelError
from ....models.language.external import Connection, NodePanicked, canonical_json
from ....models.semantics.node_protocol import BadReply, excerpt, format_request, parse_reply

History = tuple[Any, str]
"""The earlier history, or None, and the last input. Histories share their prefixes."""

REPETITIONS = 20
"""The number of reruns of a history that tell a nondeterministic node from an incomplete state key."""


def list_inputs(history: History | None) -> list[str]:
    """Return the inputs of a history, oldest first."""
    lines = []
    while history is not None:
        history, line = history
        lines.append(line)
    return lines[::-1]


def explain_difference(connection: Connection, nodes: int, histories: Sequence[History]) -> ModelError:
    """Return the error for histories that end with one input in states of one key, but gave different replies."""
    requests = list(dict.fromkeys(format_request(list_inputs(each)) for each in histories))
    replies = {}
    for request in requests:
        connection.close()  # a program may keep state between requests by mistake
        first = replies[request] = _summarise(connection, nodes, request)
        for _ in range(REPETITIONS):
            if (again := _summarise(connection, nodes, request)) != first:
                return not_deterministic(request, f"two replies to one request: {_compare(first, again)}")
    for one, other in combinations(requests, 2):
        if replies[one] != replies[other]:
            difference = _compare(replies[one], replies[other])
            return ModelError(
                "incomplete-key",
                "the node's `hidden` is incomplete: two states with equal `fields` and `hidden` behave differently",
                because=f"the last input of these requests gives {difference}\n{one}\n{other}",
                instead="find the variable that differs before the last input, and add it to `hidden`",
            )
    return not_deterministic(requests[0], "a reply that it did not repeat")


def not_deterministic(request: str, observed: str) -> ModelError:
    """Return the error for a node whose reply depends on more than its inputs."""
    return ModelError(
        "nondeterministic-node",
        f"the node is not deterministic: it gave {observed}",
        because=f"the request was\n{request}",
        instead="remove clocks, random numbers, threads, the order of hash maps, and state that outlives a request; "
        "with `resume`, check that slots share nothing",
    )


def _summarise(connection: Connection, nodes: int, request: str) -> dict[str, str]:
    (line,) = connection.ask([request])
    if isinstance(line, NodePanicked):
        return {"outcome": "a panic"}
    try:
        reply = parse_reply(line, nodes)
    except BadReply as bad:
        raise bad.error([request[1:-1]]) from None
    fields = {name: canonical_json(value) for name, value in reply.fields.items()}
    sent = canonical_json([{"to": to, "body": json.loads(body)} for to, body in reply.sent])
    hidden = str(reply.hidden).removeprefix("'")
    return {"outcome": "a reply", **fields, "sent": sent, "unsynced": str(reply.unsynced), "hidden": hidden}


def _compare(one: dict[str, str], other: dict[str, str]) -> str:
    name = next(name for name in one | other if one.get(name) != other.get(name))
    return f"{excerpt(name)} {excerpt(one.get(name, 'nothing'))}, then {excerpt(other.get(name, 'nothing'))}"
