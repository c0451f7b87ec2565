"""The differences between two versions of a protocol, in a form that tests can compare."""

from __future__ import annotations

from quorate.checker.core import Limits
from quorate.checker.semantics import System
from quorate.checker.workflows.compare.difference import Difference, differences
from quorate.checker.workflows.compare.lockstep import Lockstep
from quorate.models.language import Protocol


def find_differences(base: Protocol, candidate: Protocol) -> list[Difference]:
    lockstep = Lockstep(System(base), System(candidate), (), Limits(), lambda statistics: None)
    assert lockstep.run() == ""
    return differences(lockstep, ("base", "candidate"))


def summarise(base: Protocol, candidate: Protocol) -> list[tuple[str, int, str, str]]:
    found = find_differences(base, candidate)
    refused = ((each.base.refused.split(": ")[0], each.candidate.refused.split(": ")[0]) for each in found)
    return [(each.title, each.length, *why) for each, why in zip(found, refused, strict=True)]
