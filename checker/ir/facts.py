"""Derive the facts that the semantics needs from a program."""

from __future__ import annotations

from ...models.semantics.facts import ModelFacts, set_facts
from .expressions import Sent
from .program import Program
from .walk import walk


def find_facts(program: Program) -> ModelFacts:
    """Return the facts of a program, which has only the functions that the checker can run."""
    return ModelFacts(calls_sent=any(isinstance(node, Sent) for node in walk(*program.functions.values())))


def record_facts(program: Program) -> None:
    """Give a program's facts to the semantics, so that the model is not translated again for them."""
    set_facts(program.cls, find_facts(program))
