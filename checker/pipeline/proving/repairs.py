"""Look for other lemmas after a failed induction: the model's own, the saved ones that hold, and inferred ones.

Suppose that a pull request changes a handler, and one of twenty saved lemmas becomes false. The other nineteen are
tried first, since they may still suffice. Then inference starts from them. A search for a violation comes before both,
and a default check runs beside inference: a false invariant should end in a counterexample, not in a time-out.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import nullcontext
from dataclasses import replace
from functools import partial
from itertools import product
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.proofs import declared_proof, is_saved, proof_classes
from ....traces import Trace
from ...core import ModelFailed
from ...core.results.proof import IS_FALSE, Obligation, Proof, ProofOutcome
from ...engines.symbolic.deadline import Limit, Work, scale_limit
from ...engines.symbolic.prove import Prover
from ...engines.symbolic.solving.houdini import drop_reasons
from ...semantics.client_history import RECORDER_LEMMA
from .attempts import Attempts, ScopedProof, is_decided, is_inductive
from .commit_safety import CommitArgument
from .goal import ProofModel, describe_error, has_own_lemmas
from .induction import ProofAttempt, find_false_lemma
from .inference import QUORUM_SIZES, Inferred, find_gap, infer_lemmas, instances_to_sample
from .obstacles import ENCODING_ERRORS, bounds_a_list
from .scope import Scope
from .side_jobs import Heartbeat, Refuted, SideJobs
from .stops import take_step, with_failures_first, with_partial_proof, with_stops

INFERENCE_WORK = Work(400.0)
"""The limit of each pass of lemma inference. Like those below, it applies unless the user sets a time."""

SHORT_WORK = Work(25.0)
"""The limit of a search that rarely succeeds late.

It is that of each pass after the commit safety argument for a protocol with votes, and that of all passes together
if the length of a log stays bounded.
"""

GAP_WORK = Work(12.0)
"""The limit of the search for the counterexample to induction that is shown early."""

ARGUMENT_WORK = Work(30.0)
"""The limit of each obligation of the commit safety argument. Those that hold take a few seconds."""

REMAINDER_WORK = Work(10.0)
"""The limit of each obligation of the lemmas that a failed inference leaves."""


class _Searched(NamedTuple):
    """The lemmas that a search has found for all invariants, or else what it has achieved."""

    complete: Inferred | None
    remainders: list[Inferred]


class Repairs:
    """The ways to go on after a failed induction."""

    def __init__(self, attempts: Attempts) -> None:
        self._attempts = attempts
        self._goal = attempts.goal
        self._request = attempts.request
        self._status = attempts.status

    def run(self, failed: ScopedProof) -> ScopedProof:
        """Return a better result if the induction failed and the invariants seem true, and otherwise the same."""
        search = self._attempts.search
        if is_decided(failed) or is_inductive(failed.proof) or search.quick:
            return failed
        if self._attempts.is_out_of_reach(failed):
            self._search_only()
            return failed
        refutation = self._refute_own_lemma(failed)
        seeking = self._status.seeking_counterexample(partial(self._find_gap, failed))
        with seeking if self.infers else nullcontext():
            self._status.wait_for_counterexample()
            result = failed if search.thorough else self._try_other_lemmas(failed)
        if refutation is not None and not is_decided(result):
            return result._replace(proof=with_failures_first(result.proof, [refutation]))
        return result

    def _search_only(self) -> None:
        """Do the searches for a violation that come with inference, and say what is left out."""
        search = self._attempts.search
        if self.infers and not search.thorough:
            search.record(search.as_default_check())
        if not search.thorough:
            self._warn("the model is large, so neither inference nor a narrower proof was tried; --infer tries both")

    @property
    def infers(self) -> bool:
        """Whether to infer lemmas. Unasked, a named invariant of a model without lemmas gets plain induction."""
        request = self._request
        model = self._goal.extended
        if request.infer is not None:
            return request.infer
        if request.lemmas is not None or request.houdini:
            return False
        return request.invariants is None or bool(_written(model.lemmas) or declared_proof(type(model.protocol)))

    def _refute_own_lemma(self, failed: ScopedProof) -> Trace | None:
        """Return a run that violates a lemma which the user has written and the induction has failed on."""
        own = set(failed.model.lemmas) - {*failed.model.bundled_lemmas, *self._goal.saved, *failed.proof.invariants}
        if own.isdisjoint(failure.obligation.property for failure in failed.proof.failures):
            return None
        self._status.show_stage("testing the lemmas")
        trace = find_false_lemma(failed.model, [name for name in failed.proof.lemmas if name in own])
        if trace is not None and self.infers:
            self._status.tell_counterexample(trace)
        return trace

    def _find_gap(self, failed: ScopedProof) -> Trace | None:
        """Return the first counterexample to induction that the derived lemmas leave, or else the first of all."""
        proof = failed.proof
        model = failed.model
        stop = find_gap(
            model.protocol,
            proof.invariants,
            proof.lemmas,
            unbounded=failed.scope,
            limit=GAP_WORK,
            seed=self._request.seed,
            history=model.sends,
        )
        trace = stop and take_step(stop)
        return trace or next((failure.trace for failure in proof.failures if failure.trace), None)

    def _try_other_lemmas(self, failed: ScopedProof) -> ScopedProof:
        # Inherited proof classes must not break a proof for which a subclass has its own lemmas.
        if failed.model is not self._goal.plain and has_own_lemmas(self._goal):
            alone = self._attempts.repeat(failed, self._goal.plain, None, self._request.houdini)
            if is_decided(alone):
                note = Diagnostic("the inherited proof classes are not used", Code.UNUSED_LEMMAS)
                return alone._replace(notes=(*alone.notes, note))
        cached = self._without_stale_lemmas(failed)
        if is_decided(cached) or not self.infers:
            return cached
        return self._infer(cached, failed.proof.lemmas)  # a false lemma may still have a true part

    def _without_stale_lemmas(self, failed: ScopedProof) -> ScopedProof:
        """Attempt the proof with the saved lemmas that still hold, if one of them has failed."""
        request = self._request
        saved = [name for name in failed.proof.lemmas if name in self._goal.saved]
        if request.lemmas is not None or drop_reasons(failed.proof).keys().isdisjoint(saved):
            return failed
        result = self._attempts.repeat(failed, failed.model, None, [*request.houdini, *saved])
        # Otherwise the user may be working on one of them, and needs its counterexample.
        is_news = is_decided(result) or IS_FALSE in result.proof.dropped.values()
        return result if is_news else failed

    def _infer(self, failed: ScopedProof, seeds: Sequence[str]) -> ScopedProof:
        """Look for lemmas, unless a default check finds a counterexample meanwhile."""
        search = self._attempts.search
        try:
            with SideJobs(search.as_default_check, self._attempts.options.jobs) as side_jobs:
                result = self._argue_or_search(failed, seeds, side_jobs)
        except Refuted as refuted:
            search.record(refuted.evidence)
            return failed
        if side_jobs.has_checked:
            search.record(None)
        return result

    def _argue_or_search(self, failed: ScopedProof, seeds: Sequence[str], side_jobs: SideJobs) -> ScopedProof:
        """Try the argument for commit safety, and then search for lemmas about each view of the messages.

        Without a proof, add the lemmas that hold to the result.
        """
        commits = self._derive_commit_argument(failed)
        limit = self._attempts.limit(INFERENCE_WORK)
        if commits is not None and set(_written(seeds)) <= set(self._goal.saved):
            seeds = [name for name in seeds if name not in self._goal.saved]  # their ghost fields slow the search
            if commits.argument.roles.is_voted:
                limit = self._attempts.limit(SHORT_WORK)
        views = _views(failed, _written(seeds))
        instances = instances_to_sample(failed.model.protocol, self._any_clusters, failed.scope)
        lasting = [bound.name for bound in failed.kept if bound.must_stay]
        if self._request.time_limit is None and bounds_a_list(failed.model.program, lasting):
            limit = scale_limit(SHORT_WORK, 1 / len(views))
        searches = [
            (sampled, side_jobs.add(partial(self._search_lemmas, failed, seeds, sampled, view, limit)))
            for sampled, view in product(instances, views)
        ]
        remainders: list[Inferred] = []
        if commits is not None:
            failed = self._prove_commits(failed, commits, side_jobs, remainders)
            if is_decided(failed):
                return failed
            side_jobs.hurry()

        def heartbeat() -> None:
            side_jobs.heartbeat()
            self._status.poll()

        errors: list[ModelError] = []
        for sampled, search in searches:
            try:
                self._status.show_stage(f"inferring lemmas{self._describe_sizes([sampled])}")
                inferred = search.result(heartbeat)
                remainders += inferred.remainders
                if inferred.complete and (result := self._prove_inferred(failed, inferred.complete)):
                    return result
            except ModelError as error:
                errors.append(error)
        self._status.show_stage("searching for a violation")
        side_jobs.hurry()  # the verdict must not depend on how long inference took
        side_jobs.finish_check()
        self._warn(self._describe_failure(instances, errors, remainders))
        return failed._replace(proof=self._with_remainder(failed, remainders))

    @property
    def _any_clusters(self) -> list[str]:
        return [cluster.name for cluster in self._goal.plain.program.clusters if cluster.name in self._request.any]

    def _describe_sizes(self, instances: Sequence[Protocol]) -> str:
        """Return a phrase such as ` with nodes=4 or nodes=3`, or an empty one if every cluster has a fixed size."""
        if not self._any_clusters:
            return ""
        sizes = (" ".join(f"{name}={sampled.parameters[name]}" for name in self._any_clusters) for sampled in instances)
        return f" with {' or '.join(sizes)}"

    def _describe_failure(
        self, instances: Sequence[Protocol], errors: Sequence[ModelError], remainders: Sequence[Inferred]
    ) -> str:
        """Say how the searches ended, and at which sizes they sampled the clusters of any size."""
        if errors:
            return f"lemma inference failed: {describe_error(errors[0])}"
        text = "lemma inference found no proof"
        if any(remainder.is_late for remainder in remainders):
            text += " within its limit; give it more, such as --time-limit 10m"
        if self._any_clusters:
            text += f"; it sampled runs{self._describe_sizes(instances)}"
        if small := [name for name in self._any_clusters if instances[0].parameters[name] < QUORUM_SIZES[0]]:
            text += f", because the model rejects {QUORUM_SIZES[0]} to {QUORUM_SIZES[-1]} {' and '.join(small)}"
        return text

    def _derive_commit_argument(self, failed: ScopedProof) -> CommitArgument | None:
        """Return the argument if it applies. A proof class that someone wrote is repaired by the search instead."""
        plain = self._goal.plain
        invariants = failed.proof.invariants
        is_written = not all(map(is_saved, proof_classes(type(plain.protocol), invariants)))
        if is_written and self._request.lemmas is None:
            return None
        self._status.show_stage("deriving the argument for commit safety")
        try:
            return CommitArgument.derive(plain, invariants, failed.scope, self._request.seed)
        except ModelError as error:
            self._warn(f"the argument for commit safety does not fit this model: {error.what}")
            return None

    def _prove_commits(
        self, failed: ScopedProof, commits: CommitArgument, side_jobs: SideJobs, remainders: list[Inferred]
    ) -> ScopedProof:
        """Return a proof by the argument, a violation, or else the failed result with the reason."""
        if violation := commits.violation():
            return failed._replace(proof=replace(failed.proof, violation=violation))
        if commits.argument.gaps:
            side_jobs.hurry()
            side_jobs.finish_check()
            return failed._replace(proof=replace(failed.proof, argument=commits.describe_gap()))

        def progress(done: int, total: int, obligation: Obligation) -> None:
            self._attempts.options.progress(done, total, obligation)
            side_jobs.use_spare_cores()

        options = replace(self._attempts.options, progress=progress, limit=self._attempts.limit(ARGUMENT_WORK))
        try:
            model = ProofModel.compile(commits.inferred().protocol)
            result = self._attempts.repeat(failed, model, commits.required, commits.optional, options)
        except ModelFailed:
            raise
        except ModelError as error:
            self._warn(f"the argument for commit safety does not fit this model: {error.what}")
            return failed
        proof = result.proof
        if is_decided(result):
            source = commits.inferred(without=proof.dropped).source
            unused = dict.fromkeys((*failed.proof.lemmas, *self._goal.saved), "inference did not keep")
            dropped = {**unused, **failed.proof.dropped}
            return result._replace(proof=replace(proof, inferred=source, dropped=dropped))
        remainders += commits.remainders(proof)
        return failed._replace(proof=replace(failed.proof, argument=commits.describe_failure(proof)))

    def _with_remainder(self, failed: ScopedProof, remainders: Sequence[Inferred]) -> Proof:
        """Add the best that the failed inferences left: proved invariants, or else lemmas, and where they stopped."""
        proof = failed.proof
        program = failed.model.program
        for remainder in sorted(remainders, key=lambda inferred: len(inferred.invariants), reverse=True):
            lemmas = replace(proof, inferred=remainder.source, established=remainder.lemmas)
            some = self._prove_some(remainder, failed.scope) if remainder.invariants else None
            if some is not None and some.violation:
                return replace(proof, violation=some.violation)
            if some is not None and some.outcome is ProofOutcome.PROVED:
                return with_stops(with_partial_proof(lemmas, some), remainder.stops, program)
            if remainder.lemmas and not remainder.invariants and self._are_proved(remainder, failed.scope):
                return with_stops(lemmas, remainder.stops, program)
        return with_stops(proof, remainders[0].stops, program) if remainders else proof

    def _prove_some(self, found: Inferred, scope: Scope) -> Proof | None:
        """Attempt the whole proof, with its checks, of the invariants that inference did not give up."""
        goal = replace(self._goal, invariants=found.invariants)
        options = replace(self._attempts.options, unbounded=scope)
        try:
            proof = ProofAttempt(goal, ProofModel.compile(found.protocol), options, self._attempts.search).run(
                found.lemmas, ()
            )
        except ModelError as error:
            if error.code not in ENCODING_ERRORS:
                raise
            return None
        if proof.interrupted:
            raise KeyboardInterrupt
        return proof

    def _are_proved(self, found: Inferred, scope: Scope) -> bool:
        """Return whether lemmas are inductive by themselves."""
        options = replace(self._attempts.options, unbounded=scope, limit=self._attempts.limit(REMAINDER_WORK))
        try:
            prover = Prover(found.protocol, ProofModel.compile(found.protocol).program, options)
            proof = prover.prove((), prover.find_lemmas(found.lemmas))
        except ModelError:
            return False
        if proof.interrupted:
            raise KeyboardInterrupt
        return proof.outcome is ProofOutcome.PROVED

    def _search_lemmas(
        self,
        failed: ScopedProof,
        seeds: Sequence[str],
        sampled: Protocol,
        history: bool,
        limit: Limit,
        heartbeat: Heartbeat,
    ) -> _Searched:
        remainders: list[Inferred] = []
        inferred = infer_lemmas(
            failed.model.protocol,
            failed.proof.invariants,
            seeds,
            unbounded=failed.scope,
            limit=limit,
            seed=self._request.seed,
            history=history,
            lists=self._attempts.options.lists,
            sampled=sampled,
            on_failure=remainders.append,
            heartbeat=heartbeat,
        )
        return _Searched(inferred, remainders)

    def _prove_inferred(self, failed: ScopedProof, inferred: Inferred) -> ScopedProof | None:
        """Prove the lemmas that a search has found in the ordinary way."""
        proof = failed.proof
        result = self._attempts.repeat(failed, ProofModel.compile(inferred.protocol), inferred.lemmas, ())
        if not is_decided(result):
            return None
        unused = [name for name in inferred.dropped if name not in result.proof.lemmas]
        earlier = {name: why for name, why in proof.dropped.items() if name not in result.proof.lemmas}
        dropped = {**dict.fromkeys(unused, "inference did not keep"), **earlier, **result.proof.dropped}
        return result._replace(proof=replace(result.proof, inferred=inferred.source, dropped=dropped))

    def _warn(self, text: str) -> None:
        self._attempts.warnings.append(Diagnostic(text, Code.INFERENCE_FAILED))


def _written(lemmas: Sequence[str]) -> list[str]:
    """Return the lemmas that someone wrote for this protocol."""
    return [name for name in lemmas if name != RECORDER_LEMMA]


def _views(failed: ScopedProof, seeds: Sequence[str]) -> list[bool]:
    """Return for each pass of the search whether its lemmas speak of all messages sent so far."""
    if not failed.model.sends:
        return [False]
    return [False, True] if seeds and not failed.model.reads_sent else [True, False]
