"""Count the corrected protocols from bug reports that `prove` can encode without bounds. No solver runs."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from enum import StrEnum
from pathlib import Path
from typing import NamedTuple

from quorate.checker.engines.symbolic.deadline import LimitReached, Work
from quorate.checker.engines.symbolic.prove import ProofOptions
from quorate.checker.pipeline.proving.goal import choose_goal, describe_error
from quorate.checker.pipeline.proving.obstacles import ENCODING_ERRORS, list_omissions
from quorate.checker.pipeline.proving.request import ProofRequest
from quorate.checker.pipeline.proving.scope import Scopes
from quorate.models.language import ModelError, Protocol

from .without_rules import load_arguments

FOLDERS = ("held_out", "stalls", "standalone", "unproved/sampled")

LEFT_OUT = {
    "missed_leader_epoch": "a variant of a bundled protocol",
    "leak_with_backlog": "not from a bug report",
    "casper_surround_vote": "not from a bug report",
    "diem_skipped_rounds": "not from a bug report",
    "jolteon_any_two_chain": "not from a bug report",
    "streamlet_by_depth": "not from a bug report",
    "streamlet_two_epochs": "not from a bug report",
}

FILES = {
    name: file
    for folder in FOLDERS
    for file in sorted((Path(__file__).parent / "cases" / folder).glob("*_fixed.py"))
    if (name := file.stem.removesuffix("_fixed")) not in LEFT_OUT
}
"""The protocols that stand for those of users."""

ENCODING_WORK = Work(20.0)


class Coverage(StrEnum):
    """The extent to which a model can be encoded."""

    WHOLE = "encodes"
    PARTIAL = "omits code"
    NONE = "does not encode"
    UNDECIDED = "undecided"
    NO_INVARIANT = "has no invariant"


class Encoding(NamedTuple):
    """The coverage of a model, with the first omitted statement or the first code that cannot be omitted."""

    coverage: Coverage
    obstacle: str = ""


def encode(protocol: Protocol, *, lists: bool) -> Encoding:
    """Encode the steps and the invariants of a plain proof in its widest scope."""
    request = ProofRequest()
    try:
        goal = choose_goal(protocol, request)
    except ModelError as error:
        if error.code != "no-property":
            raise
        return Encoding(Coverage.NO_INVARIANT)
    options = ProofOptions(Scopes(goal.plain, request).widest, limit=ENCODING_WORK, lists=lists)
    try:
        omissions = list_omissions(goal.plain, goal.invariants, options)
    except LimitReached:
        return Encoding(Coverage.UNDECIDED)
    except ModelError as error:
        if error.code not in ENCODING_ERRORS:
            raise
        return Encoding(Coverage.NONE, describe_error(error))
    if omissions:
        return Encoding(Coverage.PARTIAL, describe_error(omissions[0].error))
    return Encoding(Coverage.WHOLE)


def take_census(names: Sequence[str]) -> Iterator[str]:
    """Yield the lines of a table with a row for each protocol, and then of one with the counts."""
    yield "| model | without `lists` | first obstacle | with `lists` | first obstacle |\n" + "|---" * 5 + "|"
    counts = {False: Counter[Coverage](), True: Counter[Coverage]()}
    for name in names:
        protocol = load_arguments([str(FILES[name])])()
        cells = []
        for lists, count in counts.items():
            encoding = encode(protocol, lists=lists)
            count[encoding.coverage] += 1
            cells += [encoding.coverage, encoding.obstacle]
        yield f"| `{name}` | {' | '.join(cells)} |"
    yield f"\n| of {len(names)} | without `lists` | with `lists` |\n" + "|---" * 3 + "|"
    for coverage in Coverage:
        yield f"| {coverage} | {counts[False][coverage]} | {counts[True][coverage]} |"
