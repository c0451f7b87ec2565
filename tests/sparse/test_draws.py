"""The collections from which an argument is drawn, for guards in several spellings."""

import pytest

from quorate.checker.semantics import System

from ..codegen.lower.harness import load
from ..fuzz.drawn_arguments import MODEL


def sources(body, folder):
    source = MODEL.format(helper="m in self.done", body="\n".join(8 * " " + line for line in body.split("; ")))
    drawn = [possible["m"] for _, _, possible in System(load(folder, source).Model()).shape.facts.draws]
    return {each.field for found in drawn for each in found}


@pytest.mark.parametrize(
    ("body", "fields"),
    [
        ("require(m in self.mail)", {"mail"}),
        ("self.need(m)", {"done"}),
        ("require(m not in self.done and self.bag.get(m, 0) > 0)", {"bag"}),
        ("require(m in self.queue or m in self.inbox[m.to])", {"queue", "inbox"}),
        ("require(m in self.done if m in self.bag else m in self.queue)", {"bag", "queue"}),
        ("require(self.bag.get(m, 1) > 0)", set()),
        ("require(2 // m.term > 0 and m in self.mail)", set()),
        ("assert m.term > 0; require(m in self.mail)", set()),
        ("self.done.add(m); require(m in self.done)", set()),
    ],
)
def test_sources(body, fields, tmp_path):
    assert sources(body, tmp_path) == fields
