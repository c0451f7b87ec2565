"""A trace: the steps of one run of a model, with the state after each, and what it shows."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Any, Literal

from ..models.language import ModelError
from ..models.language.errors import near
from ..models.language.phases import Phase
from ..models.language.protocol import candidates, written
from ..models.semantics import Envelope, State, Step, System
from ..models.semantics import Kind as StepKind
from .canvas import image
from .canvas import written as as_markup

if TYPE_CHECKING:
    import networkx

Kind = Literal["invariant", "step invariant", "assertion", "deadlock", "error", "run"]
"""What a trace shows: a violated property of a sort, a mistake in the model, or (`run`) nothing in particular."""


ASSUMED = Step(StepKind.ASSUMED, "assumed")
"""How a trace begins whose first state is not initial, but any that satisfies some properties."""


@dataclass(frozen=True)
class Moment:
    """A step, what it sent, and the state it led to: None if the step failed, which only the last one can."""

    step: Step
    sent: tuple[Envelope, ...]
    state: State | None


@dataclass(frozen=True)
class Reason:
    """One link in why a property is false: an expression of the source, and the values of its quantified variables."""

    expression: str
    file: str
    line: int
    bindings: tuple[tuple[str, str], ...] = ()


@dataclass(frozen=True)
class Trace:
    """The moments of a run, the initial state first, and the property that its end violates.

    `violated` is the name of the property; for an assertion or a mistake in the model, the place in the source.
    `model` is how the model was named on the command line, empty if it was not.

    A counterexample to induction begins with the step `ASSUMED` instead, in a state that need not be reachable.
    `assumes` names the properties that it then satisfies, as does every other state but the last.

    `watched` are expressions in which `self` is the protocol, such as `max(s.term for s in self.servers)`: whatever
    shows the trace shows their values too.
    """

    system: System
    moments: tuple[Moment, ...]
    kind: Kind = "run"
    violated: str = ""
    why: tuple[Reason, ...] = ()
    model: str = ""
    assumes: tuple[str, ...] = ()
    watched: tuple[str, ...] = ()

    def __str__(self) -> str:
        return self.export("text").rstrip("\n")

    def __repr__(self) -> str:
        shown = " ".join(filter(None, (self.kind, self.violated)))
        return f"<trace of {type(self.system.protocol).__name__}: {shown}, length={self.length}>"

    def _repr_html_(self) -> str:
        from .export.text import title

        return as_markup(image(self.export("svg"), title(self)))

    def _repr_mimebundle_(self, **chosen: object) -> dict[str, str]:
        """What a notebook may choose from: the drawing, and the steps as text where it has no room for one."""
        return {"text/html": self._repr_html_(), "text/plain": str(self)}

    def export(self, form: str) -> str:
        """The trace in another format, such as `text`, `html`, `svg`, `mermaid`, or `json`, which replays.

        Errors: `ModelError` for a format that is none, and for a history if the protocol keeps none.
        """
        from .export import EXPORTERS

        if form not in EXPORTERS:
            raise ModelError("unknown-format", f"there is no format {form}", instead=near(form, list(EXPORTERS)))
        return EXPORTERS[form](self)

    @property
    def from_anywhere(self) -> bool:
        """Whether the first state is any that satisfies the assumed properties, and need not be reachable."""
        return self.moments[0].step == ASSUMED

    @property
    def length(self) -> int:
        """The number of steps, the choice of the first state not counted."""
        return len(self.moments) - 1

    @property
    def module(self) -> str:
        """The module that the protocol is defined in."""
        return type(self.system.protocol).__module__

    @property
    def name(self) -> str:
        """How to name the model on the command line: as it was, or `module:Class`."""
        protocol = type(self.system.protocol)
        classes = (written(protocol), *candidates(protocol))
        return self.model or " --with ".join(f"{cls.__module__}:{cls.__qualname__}" for cls in classes)

    @cached_property
    def steps(self) -> list[dict[str, Any]]:
        """The moments as a trace file has them, plain JSON: most ways to show a trace begin here."""
        from .format import encode_moment

        return [encode_moment(self.system, number, moment) for number, moment in enumerate(self.moments)]

    @cached_property
    def phases(self) -> tuple[Phase | None, ...]:
        """The phase that each moment belongs to, as the model says with `@in_phase`; None where it says nothing."""
        from .phases import phases

        return phases(self)

    @cached_property
    def values(self) -> list[dict[str, str]]:
        """After each step the values of what is `watched`, in words. Errors: `ModelError` for what is no expression."""
        from .watching import Watch

        watch = Watch(self.system, self.watched)
        return [watch.after(moment.state) for moment in self.moments]

    def to_networkx(self, flat: bool = False) -> networkx.MultiDiGraph[int]:
        """The path of states as a graph: nodes are step numbers, edges are steps.

        With `flat` every attribute is a string, a number or a bool, as GraphML and its kin need.
        """
        from .graph import path

        return path(self, flat)

    def causality(self) -> networkx.MultiDiGraph[int]:
        """The happens-before graph (Lamport, "Time, Clocks, and the Ordering of Events", 1978).

        Nodes are steps; edges lead from each event of a process to its next, and from sending to receiving.
        """
        from .graph import causality

        return causality(self)
