"""Models with one given step, for the comparison of the engines with CPython."""

import re

from ..fuzz.source import HEADER, suite

FIELDS = {
    "flag": "bool = durable(False)",
    "small": "Small = durable(0)",
    "signed": "Signed = durable(0)",
    "bounded": "Bounded = durable(0)",
    "maybe": "Signed | None = durable(None)",
    "smalls": "Annotated[tuple[Small, ...], AtMost(2)] = durable(())",
    "signeds": "Annotated[tuple[Signed, ...], AtMost(2)] = durable(())",
    "maybes": "Annotated[tuple[Small | None, ...], AtMost(2)] = durable(())",
    "log": 'Annotated[tuple[Small, ...], AtMost("length")] = durable(())',
    "terms": 'Annotated[tuple[Bounded, ...], AtMost("length")] = durable(())',
    "some": "frozenset[Small] = durable(frozenset())",
    "many": "frozenset[Bounded] = durable(frozenset())",
    "table": "Map[Small, Signed] = durable(every(0))",
    "shifted": "Map[Annotated[int, Range(1, 3)], Signed] = durable(every(0))",
    "total": "Map[Bounded, Signed] = durable(every(0))",
    "out": "Wide | None = durable(None)",
    "out_seq": "Annotated[tuple[Wide | None, ...], AtMost(5)] = durable(())",
    "out_set": "frozenset[Wide | None] = durable(frozenset())",
    "out_map": "Map[Small, Wide | None] = durable(every(None))",
    "out_symbol": "Value | None = durable(None)",
}


def model(body, *members):
    body = re.sub(rf"\b({'|'.join(FIELDS)})\b", r"self.\1", body)
    fields = [f"{name}: {rest}" for name, rest in FIELDS.items() if re.search(rf"\b{name}\b", body)]
    node = suite("class Node(Process)", *fields, body)
    parameters = ("nodes: Cluster[Node] = cluster(2)", "top: int = 3", "length: int = 3")
    protocol = suite("class Model(Protocol)", *parameters, *members)
    return "\n".join((HEADER, suite("class Value(Symbol, size=2)"), node, protocol, ""))


def action(body):
    helper = suite("def reset(self) -> int", "signed = 0", "return 1") + "\n"
    return helper * ("reset" in body) + suite("@action\ndef step(self) -> None", body)
