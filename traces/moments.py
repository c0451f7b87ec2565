"""The elements of a trace."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Literal, NamedTuple, Protocol

from ..checker.semantics import Envelope, Outcome, State, Step, System
from ..checker.semantics import Kind as StepKind

Kind = Literal["invariant", "step invariant", "assertion", "deadlock", "stuck", "temporal", "error", "run"]
"""The kind of violation at the end of a trace. `error` is a model error; `run` means no violation.

A `stuck` trace ends in a state from which a recovery goal is unreachable. A `temporal` trace is a lasso.
"""


ASSUMED = Step(StepKind.ASSUMED, "assumed")
"""Step 0 of a trace that starts in an assumed state instead of an initial one."""


@dataclass(frozen=True)
class Moment:
    """A step with its sent messages and resulting state. `state` is None if the step failed, ending the trace."""

    step: Step
    sent: tuple[Envelope, ...]
    state: State | None

    @classmethod
    def of(cls, step: Step, outcome: Outcome) -> Moment:
        """Return the moment of a step that succeeded."""
        return cls(step, outcome.sent, outcome.state)


class Evidence(NamedTuple):
    """The messages that a step relies on without taking them from the network.

    `heard` is a minimal set that satisfies its `heard` guards. `forged` has the messages of faulty processes among
    those, and the one that it receives.
    """

    heard: tuple[Envelope, ...] = ()
    forged: tuple[Envelope, ...] = ()


NO_EVIDENCE = Evidence()


class StallPart(Enum):
    """The role of a reason in the story of a stall."""

    ATTEMPT = auto()
    STATE = auto()
    GOAL = auto()
    OBSTACLE = auto()
    """A test that is most likely to be the cause."""
    EXPERIMENT = auto()
    """The outcome of recovery without that test."""
    OTHER_OBSTACLE = auto()


class Attempt(NamedTuple):
    """The run by which a stuck state gets furthest towards its goal, in a `system` with raised bounds."""

    system: System
    moments: tuple[Moment, ...]


@dataclass(frozen=True)
class Reason:
    """A source expression that contributes to a violation.

    `bindings` holds the values of its variables and operands. `value` is its truth value, or None if that is unknown or
    the reason is not a condition. `sentence` says the same in the protocol's terms, if there is an `@explanation`.
    `part` is its place in the story of a stall, and `attempt` the run that it summarises there.
    """

    expression: str
    file: str
    line: int
    bindings: tuple[tuple[str, str], ...] = ()
    value: bool | None = field(default=None, compare=False)
    sentence: str = field(default="", compare=False)
    part: StallPart | None = field(default=None, compare=False)
    attempt: Attempt | None = field(default=None, compare=False, repr=False)

    @property
    def summary(self) -> str:
        """The expression with its truth value, if known: `a.id == b.id is false`."""
        if self.value is None:
            return self.expression
        ambiguous = re.search(r"\b(is|not|and|or)\b", self.expression)
        return f"{f'({self.expression})' if ambiguous else self.expression} is {str(self.value).lower()}"


def find_sentence(reasons: Iterable[Reason]) -> str:
    """Return the sentence of the `@explanation` behind some reasons, or an empty string."""
    return next((reason.sentence for reason in reasons if reason.sentence), "")


class Execution(Protocol):
    """The part of a trace that determines its message flow."""

    @property
    def system(self) -> System: ...

    @property
    def moments(self) -> tuple[Moment, ...]: ...

    @property
    def evidence(self) -> tuple[Evidence, ...]: ...

    @property
    def from_anywhere(self) -> bool: ...
