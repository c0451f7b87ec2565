"""Detect an inherited assumption that disables other steps in a candidate change than its author meant it to.

An assumption is written for the unchanged protocol. If a change makes it forbid a crash, say, the search silently loses
the behaviours in which the change is wrong.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from random import Random
from typing import NamedTuple

from ....models.language import Protocol
from ....models.language.decorators import MethodRole, methods_with_role
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.errors import place_of
from ....models.language.protocol import source_class
from ....traces import Moment
from ....traces.display.model_values import format_source_path
from ...ir.changes import unchanged_protocols
from ...semantics import Outcome, State, Step, System
from ...semantics.lineage import is_bundled_protocol
from ...semantics.walks import advance, candidate_steps
from .walks import take_walk

WALKS = 60
"""The number of walks in the changed protocol. The unchanged one gets more, since a miss there is a false alarm."""

BASELINE_WALKS = 4 * WALKS


class Masking(NamedTuple):
    """An assumption that disables the steps with this title only in the changed protocol."""

    assumption: str
    title: str
    baseline: type[Protocol]

    @property
    def warning(self) -> Diagnostic:
        """The finding, for users."""
        place = place_of(getattr(self.baseline, self.assumption))
        where = f" ({format_source_path(place.file)}:{place.line})" if place else ""
        text = (
            f"the inherited assumption {self.assumption}{where} disables {self.title}, which it allows in "
            f"{self.baseline.__name__}, so it may hide a bug; override it to state what the change assumes"
        )
        return Diagnostic(text, Code.MASKING_ASSUMPTION, f"{self.assumption}:{self.title}", place)


def list_baselines(model: type[Protocol]) -> list[type[Protocol]]:
    """Return the protocols that a candidate change extends, and of which it keeps an assumption."""
    return [base for base in unchanged_protocols(model) if _inherited(model, base)]


def list_own_ancestors(model: type[Protocol]) -> list[type[Protocol]]:
    """Return the user's protocols that a model extends, and of which it keeps an assumption. The oldest come first."""
    ancestors = [base for base in reversed(source_class(model).__mro__[1:]) if issubclass(base, Protocol)]
    own = [base for base in ancestors if base._clusters and not is_bundled_protocol(base)]
    return [base for base in own if _inherited(model, base)]


def _inherited(model: type[Protocol], base: type[Protocol]) -> list[str]:
    return [
        name
        for name in methods_with_role(model, MethodRole.ASSUME)
        if getattr(base, name, None) is getattr(model, name)
    ]


def find_masking(protocol: Protocol, baseline: type[Protocol], without: Collection[str] = ()) -> list[Masking]:
    """Return the kinds of step that seeded walks find disabled by an assumption in the changed protocol alone.

    Raises: `ModelError` if one of the two protocols cannot run with these parameters.
    """
    known = {*baseline._clusters, *baseline._defaults}
    parameters = {name: value for name, value in protocol.parameters.items() if name in known}
    changed = System(protocol, without)
    unchanged = System(baseline(**parameters))
    masked = _only_in(changed, unchanged, _inherited(type(protocol), baseline))
    return [Masking(assumption, title, baseline) for assumption, title in masked]


def _only_in(changed: System, unchanged: System, names: Collection[str]) -> list[tuple[str, str]]:
    titles = set(unchanged.titles())
    suspects = dict[tuple[str, str], None]()
    cleared = set[tuple[str, str]]()
    for kind, run, step in _disabled_on_walks(changed, WALKS):
        assumption, title = kind
        if assumption in names and title in titles and kind not in cleared and kind not in suspects:
            if _is_disabled_after(unchanged, run, step):
                cleared.add(kind)
            else:
                suspects[kind] = None
    if not suspects:
        return []
    for kind, _, _ in _disabled_on_walks(unchanged, BASELINE_WALKS):
        suspects.pop(kind, None)
        if not suspects:
            break
    return list(suspects)


def _disabled_on_walks(system: System, walks: int) -> Iterator[tuple[tuple[str, str], Sequence[Moment], Step]]:
    """Yield an assumption with the title of a step that it disables, the run to that step, and the step."""
    random = Random(0)
    seen = set[State]()
    initial = [Moment(step, (), tried.state) for step, tried in system.attempts(None) if isinstance(tried, Outcome)]
    if not initial:
        return
    for _ in range(walks):
        walk = take_walk(system, random.choice(initial), random)
        for length, moment in enumerate(walk, 1):
            if moment.state is not None and moment.state not in seen:
                seen.add(moment.state)
                deliveries = (
                    system.moves.delivery_step(system.number(envelope.target), envelope)
                    for envelope in system.network_semantics.deliverable(moment.state.network)
                )
                for step in candidate_steps(system, moment.state, deliveries):
                    if not system.takes(step.title):
                        continue
                    for name in system.ruled_out(moment.state, step):
                        yield (name, step.title), walk[:length], step


def _is_disabled_after(system: System, run: Sequence[Moment], step: Step) -> bool:
    """Return whether another system can take the same steps, and then has `step` disabled by an assumption too."""
    state: State | None = None
    for moment in run:
        if (outcome := advance(system, state, moment.step)) is None:
            return False
        state = outcome.state
    return any(system.ruled_out(state, step))
