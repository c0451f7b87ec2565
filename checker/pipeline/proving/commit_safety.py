"""Derive the argument for commit safety for a goal, and describe how it failed."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from ....models.language import Protocol
from ....models.language.parameters import dependent_parameters, without_derived
from ....models.language.protocol import model_globals
from ...core import Finding, Options, Problem, Violation, reconstruct_trace, symmetry_of
from ...core.counterexamples.keeping import Kept, keeping
from ...core.results.proof import Answer, FailedArgument, Proof
from ...engines.symbolic.context import EncodingContext
from ...engines.symbolic.solving.houdini import drop_reasons
from ...engines.symbolic.solving.obligations import POSTPONED
from ...inference import source
from ...inference.commits.argument import Argument
from ...inference.commits.derivation import derive_argument
from ...inference.commits.roles import reads_commits
from ...inference.grammar import Grammar
from ...inference.terms import Namespace
from ...semantics import PropertyEvaluator, State, System
from ...strategies.traces.shrinking import shrink_violation
from .goal import ProofModel
from .inference import Inferred, extended_by, without_additions


@dataclass(frozen=True)
class CommitArgument:
    """The argument for a model's invariants."""

    model: ProofModel
    argument: Argument

    @classmethod
    def derive(
        cls, model: ProofModel, invariants: Sequence[str], unbounded: Sequence[str], seed: int
    ) -> CommitArgument | None:
        """Return the argument, or None if the invariants are not about a leader's commits. Raises: `ModelError`."""
        protocol = model.protocol
        if not reads_commits(model.program, invariants):
            return None
        names = Namespace(model_globals(type(protocol)))
        free = dependent_parameters(type(protocol), tuple(unbounded))
        grammar = Grammar(EncodingContext(model.program, dict(protocol.parameters), free), names, frozenset(), True)

        def extend(members: str) -> Protocol:
            return extended_by(protocol, members, source.globals_used(members, names))

        argument = derive_argument(protocol, grammar, invariants, seed, extend)
        return None if argument is None else cls(model, argument)

    @property
    def required(self) -> list[str]:
        """The lemmas without which the argument fails."""
        return [lemma.name for lemma in self.argument.lemmas if not lemma.is_optional]

    @property
    def optional(self) -> list[str]:
        """The lemmas that may be dropped."""
        return [lemma.name for lemma in self.argument.lemmas if lemma.is_optional]

    def inferred(self, without: Collection[str] = ()) -> Inferred:
        """Return the model with the ghosts and all but some lemmas."""
        protocol = self.model.protocol
        names = self.argument.grammar.names
        members = self.argument.source(without)
        lemmas = tuple(lemma.name for lemma in self.argument.lemmas if lemma.name not in without)
        extended = extended_by(protocol, members, source.globals_used(members, names))
        return Inferred(extended, lemmas, source.with_imports(members, names, type(protocol)), ())

    def remainders(self, proof: Proof) -> list[Inferred]:
        """Return the argument for the other invariants, if no lemma has failed but only some invariants."""
        failed = drop_reasons(proof)
        others = tuple(name for name in proof.invariants if name not in failed)
        if not others or not failed or not set(failed) <= set(proof.invariants):
            return []
        repeated = [lemma for lemma, goal in self.argument.goals.items() if goal in failed]
        return [replace(self.inferred([*proof.dropped, *repeated]), invariants=others)]

    def violation(self) -> Violation | None:
        """Return a sampled run that violates one of the model's own invariants."""
        for gap in self.argument.gaps:
            if gap.lemma in self.argument.goals.values():
                protocol = self._at_sampled_bounds(self.model.protocol)
                path = [without_additions(state, self.argument.sampled, protocol) for state in gap.path]
                return _shortened(protocol, gap.lemma, path, self.model.protocol)
        return None

    def describe_gap(self) -> FailedArgument:
        """Describe the first step of the argument that samples refute."""
        gap = self.argument.gaps[0]
        run = None
        if gap.path:
            protocol = self._at_sampled_bounds(self.inferred().protocol)
            with keeping(Kept(is_reported=False)):  # it refutes a lemma of ours, and none of the model's invariants
                run = _shortened(protocol, gap.lemma, gap.path, self.model.protocol).found
        doubts = tuple(dict.fromkeys(self.argument.doubts))
        return FailedArgument(self._roles, f"it is false that {gap.what}", doubts, run)

    def describe_failure(self, proof: Proof) -> FailedArgument:
        """Describe the first obligation that the solver did not prove, and the lemmas that it had to drop."""
        meanings = {lemma.name: lemma.meaning for lemma in self.argument.lemmas}
        unproved = [outcome for outcome in proof.outcomes if outcome.answer is not Answer.PROVED]
        first = min(unproved, key=lambda outcome: (outcome.reason == POSTPONED, outcome.answer is Answer.UNKNOWN))
        obligation = first.obligation
        if obligation.property in meanings:
            step = obligation.action or "the initial state"
            broken = f"the lemmas do not show that after {step}, {meanings[obligation.property]}"
        else:
            broken = f"the lemmas do not show that {obligation}"
        if first.answer is Answer.UNKNOWN:
            broken += " (undecided)"
        dropped = [name for name in proof.dropped if name not in self.argument.goals]
        doubts = (*self.argument.doubts, *(f"it is not proved that {meanings[name]}" for name in dropped))
        return FailedArgument(self._roles, broken, tuple(dict.fromkeys(doubts)))

    @property
    def _roles(self) -> str:
        return self.argument.roles.describe()

    def _at_sampled_bounds(self, protocol: Protocol) -> Protocol:
        return protocol.with_parameters(**without_derived(type(protocol), self.argument.sampled.parameters))


def _shortened(protocol: Protocol, name: str, path: Sequence[State], declared: Protocol) -> Violation:
    """Return the violation of a property at the end of a path, with bounds no lower than the `declared` ones."""
    system = System(protocol)
    problem = Problem(system, PropertyEvaluator(system, [name]), symmetry_of(system, wanted=False))
    *earlier, last = path
    finding = Finding("invariant", name, earlier[-1] if earlier else None, last, path=tuple(earlier), shortest=False)
    trace = reconstruct_trace(finding, problem)
    found = Violation(name, "invariant", trace, shortest=False)
    return shrink_violation(found, declared.parameters, Options())
