"""Generated models that combine message fields, ways of sending, queries and faults."""

import re
from typing import NamedTuple

from hypothesis import strategies as st

from .harness import HEAD


class Field(NamedTuple):
    """A type; values in terms of the arguments `x` and `who`, the later ones ill-typed for some; and tests of `v`."""

    type: str
    values: tuple[str, ...]
    tests: tuple[str, ...]


FIELDS = (
    Field("Small", ("x", "self.level", "x - 1", "x + 1"), ("v == x", "v > self.level", "v < 0")),
    Field("bool", ("x == 0", "True"), ("v", "v == (x > 0)")),
    Field("Small | None", ("x", "None", "x + 1 if x else None"), ("v is None", "v is not None and v >= x")),
    Field("Ref[Process]", ("who", "self.id"), ("v == who", "v != self.id")),
    Field("frozenset[Small]", ("frozenset({x})", "frozenset({x, x + 1})"), ("x in v", "len(v) > x + 1")),
    Field('Annotated[tuple[Small, ...], AtMost("top")]', ("(x,)", "()", "(x, x)"), ("len(v) > x", "x in v")),
    Field("Annotated[int, Range(0, 40)]", ("40 - x", "x", "x * 41"), ("v % 39 == x", "v > 40 - x")),
)
SENDS = (
    "self.broadcast(m)",
    "self.broadcast(m, to=Node)",
    "self.broadcast(m, to=Process)",
    "self.send(who, m)",
    "self.send(self.id, m); self.broadcast(m)",
)
GUARDS = ("len({}) >= 1", "len({}) >= 2", "who in {}", "any(each != self.id for each in {})")
FAULTS = ("Byzantine()", "Byzantine(at_most=2, of=Node)", "Byzantine(of=Other)", "Crash()", "Crash(stays_down=True)")

_MODEL = """
Small = Annotated[int, Range(0, "top")]

@message(signed={signed})
class Note:
    a: {a}
    b: {b}

class Node(Process):
    level: Small = durable(0)

    @action
    def tell(self, x: Small, who: Ref[Process]) -> None:
        m = Note({sent})
        {send}

    @action
    def exactly(self, x: Small, who: Ref[Process]) -> None:
        require({exactly})
        self.level = x
        sync(self)
        self.level = 0 if x else 1

    @action
    def like(self, x: Small, who: Ref[Process]) -> None:
        require({like})
        self.level = x
{handler}
class Other(Node):
    pass

class Drawn(Protocol):
    nodes: Cluster[Node] = cluster(2)
    others: Cluster[Other] = cluster(1)
    top: int = 1
    network = MessageSet()
    faults = ({faults})
"""
_HANDLER = """
    @receive
    def on_note(self, m: Note, sender: Ref[Process]) -> None:
        require(len(heard(self, m)) >= 2)
        self.level = 1 - self.level
"""


class Source(NamedTuple):
    """A module with the protocol `Drawn`, and whether to compile it for higher bounds."""

    text: str
    raised: bool


@st.composite
def sources(draw):
    def one(options):
        return draw(st.sampled_from(options))

    a, b, signed = one(FIELDS), one(FIELDS[:4]), draw(st.booleans())
    tests = [re.sub(r"\bv\b", f"m.{name}", one(each.tests)) for name, each in (("a", a), ("b", b))]
    text = _MODEL.format(
        signed=signed,
        a=a.type,
        b=b.type,
        sent=f"{a.values[0]}, {b.values[0]}",
        send=one(SENDS),
        exactly=one(GUARDS).format(f"heard(self, Note({one(a.values)}, {one(b.values)}))"),
        like=one(GUARDS).format(f"heard(self, Note, where=lambda m: ({tests[0]}) {one(('and', 'or'))} ({tests[1]}))"),
        handler="" if signed else one(("", _HANDLER)),
        faults="".join(f"{each}, " for each in (one(FAULTS[:3]), one(FAULTS[3:])) if draw(st.integers(0, 3))),
    )
    return Source(HEAD + text, draw(st.booleans()))
