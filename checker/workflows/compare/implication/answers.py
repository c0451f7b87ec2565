"""The solver's answers about the definitions of two versions. It is loaded only when some digest has changed."""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum, auto
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple

from .....models.language.memo import unchanging_models
from .....models.language.parameters import without_derived
from .....models.language.protocol import try_parameters
from ....definitions.model import Key
from ....definitions.parts import Renames, rename
from ....parameters import describe_parameters
from ..encoding import encode_value
from ..side import Side
from ..steps.edits import Aspect, StepEdit

if TYPE_CHECKING:
    from .decision import Decider
    from .instances import Instances
    from .step_proofs import StepProver
    from .transplant import Constants


class Answer(Enum):
    """Whether a change says at least as much as the base."""

    PROVED = auto()
    REFUTED = auto()
    UNKNOWN = auto()


class Decision(NamedTuple):
    """An answer, with the counterexample or the reason that there is none. A proof may hold only `within` bounds."""

    answer: Answer
    lines: tuple[str, ...] = ()
    within: dict[str, int] | None = None


class Implications:
    """The answers for two versions. Those for a check that `is_exact` may hold only at its bounds."""

    def __init__(self, base: Side, candidate: Side, renames: Renames, *, is_exact: bool) -> None:
        self._base, self._candidate, self._renames, self._is_exact = base, candidate, renames, is_exact
        self._decisions: dict[tuple[Key, Key], Decision] = {}

    def decide(self, old_key: Key, new_key: Key) -> Decision:
        """Return whether a claim is at least as strong as it was, or a premise at least as weak."""
        if (old_key, new_key) not in self._decisions:
            self._decisions[old_key, new_key] = self._ask(lambda: self._decider.prove(old_key, new_key))
        return self._decisions[old_key, new_key]

    def decide_kept(self, ghost: str, step: str) -> Decision:
        """Return whether a new step leaves a ghost all that the steps of the base leave it."""
        return self._ask(lambda: self._decider.prove_kept(ghost, step))

    def decide_step(self, edit: StepEdit, aspect: Aspect) -> Decision:
        """Return whether an edited step does what it did."""
        return self._ask(lambda: self._step_prover.prove(edit, aspect))

    def _ask(self, prove: Callable[[], None]) -> Decision:
        if self._base.definitions.program is None or self._candidate.definitions.program is None:
            return Decision(Answer.UNKNOWN, ("the model is not compiled",))
        from .instances import Refuted
        from .transplant import Undecided

        with self._candidate.version.imported.activate(), unchanging_models():
            instances = self._instances
            instances.bounded.clear()
            try:
                prove()
            except Refuted as refuted:
                return Decision(Answer.REFUTED, refuted.lines)
            except Undecided as undecided:
                return Decision(Answer.UNKNOWN, (str(undecided),))
        return Decision(Answer.PROVED, within=dict(instances.bounded))

    @cached_property
    def _instances(self) -> Instances:
        from .instances import Instances

        side = self._candidate
        assert side.definitions.program is not None
        compared = side.version.protocol
        checked = try_parameters(compared, without_derived(type(compared), side.bounds)) or compared
        return Instances(side.definitions.program, checked, self._list_claimed(), is_exact=self._is_exact)

    def _list_claimed(self) -> list[str]:
        """Return the parameters whose bounds are claims in either version. A change may delete the only read of one."""
        old, new = self._base.definitions.program, self._candidate.definitions.program
        assert old is not None
        assert new is not None
        before, now = describe_parameters(old), describe_parameters(new)
        names = {rename(self._renames, "parameter", name) for name in before.doubtful | before.limits}
        return sorted(now.doubtful | now.limits | (names & now.kinds.keys()))

    @cached_property
    def _decider(self) -> Decider:
        from .decision import Decider, Subject

        base = Subject(self._base.definitions, self._base.version.imported.activate)
        candidate = Subject(self._candidate.definitions, self._candidate.version.imported.activate)
        return Decider(base, candidate, self._renames, self._constants, self._instances)

    @cached_property
    def _step_prover(self) -> StepProver:
        from .step_proofs import StepProver

        old, new = self._base.definitions.program, self._candidate.definitions.program
        assert old is not None
        assert new is not None
        # The bounds of an exact check may be raised later, when nobody remembers a guard that only larger ones fail.
        others = self._instances.at_other_sizes() if self._is_exact else None
        return StepProver((old, new), self._renames, self._constants, self._instances, others)

    @cached_property
    def _constants(self) -> Constants:
        from .transplant import Constants

        old, new = self._base.version.protocol, self._candidate.version.protocol
        changed = {}
        for name, value in old.parameters.items():
            own = rename(self._renames, "parameter", name)
            if own in new.parameters:  # both have the same bounds, so what differs is a constant
                is_constant = encode_value(value) != encode_value(new.parameters[own])
            else:
                is_constant = name not in self._base.bounds
            if is_constant:
                changed[name] = value
        values = without_derived(type(old), changed)
        return Constants(values, derived=frozenset(changed.keys() - values))
