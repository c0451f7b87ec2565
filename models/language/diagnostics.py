"""Warnings with stable codes, and the acceptance of one of them by its code. `docs/warnings.md` explains each code."""

from __future__ import annotations

import os
import re
import zlib
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from enum import StrEnum
from typing import Any, NamedTuple

from .errors import ModelError, Place, suggest_names


class Code(StrEnum):
    """The finding that a warning reports. Users write these values in their configuration, so none may change."""

    UNUSED_DEFINITION = "unused-definition"
    CHANGED_PROPERTY = "changed-property"
    MASKING_ASSUMPTION = "masking-assumption"
    UNCOMPARED_ASSUMPTION = "uncompared-assumption"
    LOOKUP_IN_GUARD = "lookup-in-guard"
    INSTANT_RESTART = "instant-restart"

    UNTAKEN_STEP = "untaken-step"
    UNTAKEN_LINE = "untaken-line"
    UNTAKEN_BRANCH = "untaken-branch"
    VACUOUS_PROPERTY = "vacuous-property"
    UNCONFIRMED_PROGRESS = "unconfirmed-progress"
    UNEXERCISED_HISTORY = "unexercised-history"
    NO_BYZANTINE_PROCESS = "no-byzantine-process"

    DEFAULT_BOUNDS = "default-bounds"  # no check gives it, but stored configurations accept it
    BOUNDED_MESSAGES = "bounded-messages"
    BOUNDED_RETRANSMISSIONS = "bounded-retransmissions"
    SKIPPED_BOUNDS = "skipped-bounds"
    UNRAISED_BOUND = "unraised-bound"
    UNDECLARED_LIMIT = "undeclared-limit"
    UNFINISHED_SEARCH = "unfinished-search"
    SIMULATED_LEADER_CHANGE = "simulated-leader-change"
    FINGERPRINT_COLLISION = "fingerprint-collision"
    ENGINE_FALLBACK = "engine-fallback"
    SYMMETRY_OFF = "symmetry-off"
    HIDDEN_ASYMMETRY = "hidden-asymmetry"
    CHANGED_START_STATE = "changed-start-state"
    RECOMPUTED_CHECKPOINT = "recomputed-checkpoint"

    PARTIAL_RECOVERY = "partial-recovery"
    RECOVERY_NEEDS_HEADROOM = "recovery-needs-headroom"
    UNTIMED_RECOVERY = "untimed-recovery"
    PARTIAL_TEMPORAL = "partial-temporal"
    BOUNDED_LOOP = "bounded-loop"
    UNTESTED_LOOP = "untested-loop"

    UNUSUAL_BOUNDS = "unusual-bounds"
    UNPROMISED_FAULT = "unpromised-fault"
    BOUNDED_LASSO = "bounded-lasso"
    IMPOSSIBLE_TRACE = "impossible-trace"
    FAILING_STEP = "failing-step"
    UNFINISHED_REPORT = "unfinished-report"
    INTERNAL_ERROR = "internal-error"

    INFERENCE_FAILED = "inference-failed"
    UNUSED_LEMMAS = "unused-lemmas"
    BOUND_KEPT = "bound-kept"
    UNPROVED_PROPERTY = "unproved-property"

    WEAKENED_TRACE = "weakened-trace"
    EARLY_STOP = "early-stop"
    MIXED_DESIGNS = "mixed-designs"
    CONSTANT_FIELD = "constant-field"

    UNKNOWN_LOSS = "unknown-loss"  # no check gives it, but stored configurations accept it

    NODE_WARNING = "node-warning"
    UNEXERCISED_NODE = "unexercised-node"
    UNRECOVERED_NODE = "unrecovered-node"
    EXPECTED_PANIC = "expected-panic"
    INCOMPLETE_LOG = "incomplete-log"
    UNCHECKED_LOG = "unchecked-log"

    UNUSED_ACCEPTANCE = "unused-acceptance"
    NEEDLESS_ACCEPTANCE = "needless-acceptance"
    OTHER = "other"
    DOUBT = "doubt"

    RARE_FALLBACK = "rare-fallback"
    NETWORK_FALLBACK = "network-fallback"


INTERNAL_CODES = Code.RARE_FALLBACK, Code.NETWORK_FALLBACK
"""The codes of fallbacks that remove no work, or follow from the design. They are no warnings of a result."""

ENGINE_FALLBACKS = Code.ENGINE_FALLBACK, Code.RARE_FALLBACK

REPLAY_CODES = Code.WEAKENED_TRACE, Code.EARLY_STOP, Code.MIXED_DESIGNS, Code.CONSTANT_FIELD
"""The codes that only the replay of a saved trace gives."""

CHECKER_LIMITS = (
    Code.UNCOMPARED_ASSUMPTION,
    Code.LOOKUP_IN_GUARD,
    Code.UNCONFIRMED_PROGRESS,
    Code.DEFAULT_BOUNDS,
    Code.UNKNOWN_LOSS,
    Code.BOUNDED_MESSAGES,
    Code.BOUNDED_RETRANSMISSIONS,
    Code.SKIPPED_BOUNDS,
    Code.UNRAISED_BOUND,
    Code.UNDECLARED_LIMIT,
    Code.UNFINISHED_SEARCH,
    Code.SIMULATED_LEADER_CHANGE,
    Code.FINGERPRINT_COLLISION,
    Code.ENGINE_FALLBACK,
    Code.SYMMETRY_OFF,
    Code.HIDDEN_ASYMMETRY,
    Code.RECOMPUTED_CHECKPOINT,
    Code.PARTIAL_RECOVERY,
    Code.RECOVERY_NEEDS_HEADROOM,
    Code.UNTIMED_RECOVERY,
    Code.PARTIAL_TEMPORAL,
    Code.BOUNDED_LOOP,
    Code.UNTESTED_LOOP,
    Code.INFERENCE_FAILED,
    Code.BOUND_KEPT,
    Code.UNPROVED_PROPERTY,
)
"""The codes that say what quorate cannot do or cannot tell. An upgrade may end one although the model is the same."""


class FailingRun(NamedTuple):
    """A run that fails, but may rest on something that the model does not declare.

    Attributes:
        finding: The failure, and what it may rest on.
        remedy: The declarations that settle it either way.
        name: The property or goal that fails, or an empty string.
        trace: The `Trace`, or None if it was not reconstructed, or is a step that no search or proof can take.
    """

    finding: str
    remedy: str
    name: str = ""
    trace: Any = None


class Diagnostic(str):
    """A warning. It is a `str` with its text, because `Result.warnings` holds strings.

    Attributes:
        code: The kind of finding.
        subject: The step, property, goal or parameter that it is about, or its cause, or an empty string.
        place: The line that is responsible, if there is one.
        is_accepted: Whether the user has accepted it, so that it fails no strict check.
        detail: The word that tells it from other findings about the same subject, or an empty string.
        run: The failing run that it reports, if any. Until the warning is accepted, the result is then no pass.
    """

    code: Code
    subject: str
    place: Place | None
    is_accepted: bool
    detail: str
    run: FailingRun | None

    def __new__(
        cls,
        text: str,
        code: Code,
        subject: str = "",
        place: Place | None = None,
        is_accepted: bool = False,
        detail: str = "",
        run: FailingRun | None = None,
    ) -> Diagnostic:
        warning = super().__new__(cls, text)
        warning.code, warning.subject, warning.place, warning.is_accepted = code, subject, place, is_accepted
        warning.detail = detail
        warning.run = run
        return warning

    def __reduce__(self) -> tuple[Any, ...]:
        return Diagnostic, (str(self), self.code, self.subject, self.place, self.is_accepted, self.detail, self.run)

    def changed(self, **attributes: Any) -> Diagnostic:
        """Return the same text with other attributes."""
        return Diagnostic(self, **(vars(self) | attributes))

    def with_text(self, text: str) -> Diagnostic:
        """Return the same finding in other words."""
        return Diagnostic(text, **vars(self))

    @property
    def name(self) -> str:
        """The text by which a user accepts it: `untaken-step:servers.timeout`, or `CODE:SUBJECT/DETAIL`."""
        return f"{self.code}:{self.path}" if self.path else str(self.code)

    @property
    def path(self) -> str:
        """The part of its name after the code."""
        return "/".join(_as_word(part) for part in (self.subject, self.detail) if part)

    def with_detail(self, detail: str) -> Diagnostic:
        """Return the same warning with a longer name."""
        whole = "/".join(_as_word(part) for part in (self.detail, detail) if part)
        return self.changed(detail=whole)

    @property
    def label(self) -> str:
        """The word that precedes it."""
        if self.code is Code.NEEDLESS_ACCEPTANCE:
            return "note"
        return "accepted" if self.is_accepted else "warning"

    @property
    def named(self) -> str:
        """Its text, followed by its name."""
        return f"{self} [{self.name}]"


def _as_word(text: str) -> str:
    """Return a text that has no spaces as it is, and any other as its first words with a checksum."""
    if " " not in text:
        return text
    return "-".join([*re.findall(r"[A-Za-z_]+", text)[:2], checksum(text)])


def checksum(text: str) -> str:
    """Return a checksum without the numbers and folders in a text, which change with the bounds and the machine."""
    words = re.sub(r"\S*/|[\d,]+", "", text)
    return f"{zlib.crc32(words.encode(errors='replace')) & 0xFFFF:04x}"


def with_distinct_names(warnings: Iterable[Diagnostic]) -> tuple[Diagnostic, ...]:
    """Lengthen each name that would also accept another of the warnings."""
    given, named, seen = list(warnings), [], Counter[str]()
    for warning in given:
        acceptance = Acceptance(warning.code, warning.path)
        if warning.code is not Code.DOUBT and sum(map(acceptance.covers, given)) > 1:
            detail = checksum(warning)
            seen[detail] += 1
            warning = warning.with_detail(detail if seen[detail] == 1 else f"{detail}-{seen[detail]}")
        named.append(warning)
    return tuple(named)


def as_diagnostics(warnings: Iterable[str]) -> tuple[Diagnostic, ...]:
    """Give a code to the plain strings that a user's program has put among the warnings of a result."""
    return tuple(each if isinstance(each, Diagnostic) else Diagnostic(each, Code.OTHER) for each in warnings)


class Acceptance(NamedTuple):
    """The warnings of one `code` that a user has accepted: those whose name starts with `subject`, or else all."""

    code: Code
    subject: str = ""

    def __str__(self) -> str:
        return f"{self.code}:{self.subject}" if self.subject else str(self.code)

    @classmethod
    def parse(cls, text: str) -> Acceptance:
        """Read `CODE` or `CODE:SUBJECT`. Raises: `ModelError`."""
        code, colon, subject = (part.strip() for part in text.strip().strip("[]").partition(":"))
        if code == Code.DOUBT:
            raise ModelError(
                "unknown-warning",
                "a doubt cannot be accepted",
                because="it makes a check inconclusive, so there is no pass to keep",
                instead="remove its cause, which the result names",
            )
        known = [str(known) for known in Code if known not in (Code.DOUBT, *INTERNAL_CODES)]
        if code not in known:
            raise ModelError("unknown-warning", f"there is no warning {code!r}", instead=suggest_names(code, known))
        if colon and not subject:
            what = f"{text!r} has no subject after its colon"
            raise ModelError("unknown-warning", what, instead=f"write {code}:SUBJECT, or {code} for every subject")
        # The brackets of a pasted name are gone, but a subject such as `faults[1]` has its own.
        return cls(Code(code), subject + "]" * (subject.count("[") - subject.count("]")))

    def covers(self, other: Diagnostic | Acceptance) -> bool:
        """Return whether it accepts a warning, or all that another acceptance does."""
        if self.code is not other.code:
            return False
        path = other.path if isinstance(other, Diagnostic) else other.subject
        return self.subject in ("", other.subject, path) or path.startswith(f"{self.subject}/")


def parse_acceptances(texts: Iterable[str] | str) -> tuple[Acceptance, ...]:
    """Read one acceptance or several. Raises: `ModelError`."""
    return tuple(dict.fromkeys(map(Acceptance.parse, [texts] if isinstance(texts, str) else texts)))


def accept_warnings(warnings: Iterable[Diagnostic], acceptances: Sequence[Acceptance]) -> tuple[Diagnostic, ...]:
    """Mark the accepted warnings."""
    marked = []
    for warning in warnings:
        is_accepted = warning.is_accepted or any(acceptance.covers(warning) for acceptance in acceptances)
        marked.append(warning.changed(is_accepted=is_accepted))
    return tuple(marked)


def add_unused(warnings: Sequence[Diagnostic], acceptances: Sequence[Acceptance]) -> tuple[Diagnostic, ...]:
    """Add a warning or a note for each acceptance that matches none of the warnings of a pass."""
    unused = []
    for acceptance in acceptances:
        is_for_others = acceptance.code in (Code.UNUSED_ACCEPTANCE, *REPLAY_CODES)
        if is_for_others or any(map(acceptance.covers, warnings)):
            continue
        alike = [warning.name for warning in warnings if warning.code is acceptance.code]
        advice = f"did you mean {alike[0]}?" if alike else "remove it"
        text = f"{acceptance} is accepted, but there is no such warning; {advice}"
        if acceptance.code in CHECKER_LIMITS:
            unused.append(Diagnostic(text, Code.NEEDLESS_ACCEPTANCE, str(acceptance), is_accepted=True))
        else:
            unused.append(Diagnostic(text, Code.UNUSED_ACCEPTANCE, str(acceptance)))
    return (*warnings, *accept_warnings(unused, acceptances))


def name_line(place: Place) -> str:
    """Return the subject of a warning about a line, which is the same on every machine: `raft.py:12`."""
    return f"{os.path.basename(place.file)}:{place.line}"


def list_unaccepted(warnings: Iterable[Diagnostic]) -> list[Diagnostic]:
    """Return the warnings that fail a strict check."""
    return [warning for warning in warnings if not warning.is_accepted]


def list_open_runs(warnings: Iterable[Diagnostic]) -> list[FailingRun]:
    """Return the failing runs that the user has not accepted. No command may pass with one."""
    return [warning.run for warning in list_unaccepted(warnings) if warning.run is not None]


def name_traces(warnings: Iterable[Diagnostic], model: str) -> tuple[Diagnostic, ...]:
    """Give the traces of the failing runs the name of their model on the command line."""
    named = []
    for warning in warnings:
        if warning.run is not None and warning.run.trace is not None:
            warning = warning.changed(run=warning.run._replace(trace=replace(warning.run.trace, model=model)))
        named.append(warning)
    return tuple(named)


def select_warnings(warnings: Iterable[Diagnostic], *codes: Code) -> list[Diagnostic]:
    """Return the warnings with these codes."""
    return [warning for warning in warnings if warning.code in codes]


def drop_warnings(warnings: Iterable[Diagnostic], code: Code, subjects: Iterable[str]) -> tuple[Diagnostic, ...]:
    """Return the warnings without those of a code that concern one of the `subjects`."""
    dropped = {(code, subject) for subject in subjects}
    return tuple(warning for warning in warnings if (warning.code, warning.subject) not in dropped)


def distinct_causes(warnings: Iterable[Diagnostic]) -> tuple[Diagnostic, ...]:
    """Return the warnings without repeats, and with only the first of those that skip bounds for the same cause.

    One with a failing run takes the place of one without.
    """
    kept: dict[object, Diagnostic] = {}
    for warning in warnings:
        has_cause = warning.code is Code.SKIPPED_BOUNDS and warning.subject
        key = (warning.code, warning.subject) if has_cause else (warning, warning.name)
        if key not in kept or (warning.run and not kept[key].run):
            kept[key] = warning
    return tuple(kept.values())
