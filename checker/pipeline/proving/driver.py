"""Answer a proof request: attempt the widest scope, search for a violation, and repair the lemmas."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic, with_distinct_names
from ....models.language.parameters import dependent_parameters
from ....models.language.proofs import declared_proof, is_saved, proof_classes, proof_ghosts
from ...core import ModelFailed, SelfCheckFailed, Statistics, Stop, StopReason, Violation
from ...core.counterexamples.keeping import Kept, find_kept_violation, keeping
from ...core.results.proof import DOES_NOT_COMPILE, IS_FALSE, Answer, Obligation, Proof
from ...core.stages import report_stage, reporting_stages
from ...engines.symbolic.prove import Progress, ProofOptions, Prover
from ...engines.symbolic.solving.houdini import drop_reasons
from ...frontend.checks.caveats import model_caveats
from ...ir import Broadcast, Send, Sent, walk
from ...runtime.resources import available_cpus
from ..building import list_failed_explanations
from ..early_end import ENDINGS, describe_ending, keeps_violations
from ..real_time import describe_impossible, repair
from .commit_safety import CommitArgument
from .goal import ProofModel, choose_goal, describe_error, has_own_lemmas, left_out
from .induction import ProofAttempt
from .inference import Inferred, infer_lemmas
from .request import ProofRequest
from .scope import Scope, Scopes, disabled_faults, fixed_limits
from .search import ViolationSearch
from .side_jobs import Heartbeat, Refuted, SideJobs
from .stops import with_partial_proof, with_stops

INFERENCE_SECONDS = 300.0
"""The time for each pass of lemma inference unless the user sets a limit."""

LAST_RESORT_SECONDS = 25.0
"""The time for each pass if the commit safety argument applies to a protocol with votes."""

ARGUMENT_SECONDS = 30.0
"""The time for each obligation of that argument unless the user sets a limit. Those that hold take a few seconds."""

REMAINDER_SECONDS = 10.0
"""The time for each obligation of the lemmas that a failed inference leaves."""

SEARCH_SECONDS = 240.0
"""The time for the search for a violation unless the user sets a limit. Its fixed work ends far sooner."""

ENCODING_ERRORS = ("no-symbolic-meaning", "too-many-values", "no-quorum-system")
"""The codes of errors that another scope may avoid."""


class _Result(NamedTuple):
    """A proof, the model and scope that it is about, and the reasons for not using wider scopes."""

    proof: Proof
    model: ProofModel
    scope: Scope
    notes: tuple[Diagnostic, ...]


class _Searched(NamedTuple):
    """The lemmas that a search has found for all invariants, or else what it has achieved."""

    complete: Inferred | None
    remainders: list[Inferred]


class ProofDriver:
    """The strategy for one request.

    `stage` receives a description of work other than solving obligations, and `search_progress` follows the search for
    a violation.
    """

    def __init__(
        self,
        protocol: Protocol,
        request: ProofRequest,
        progress: Progress = lambda done, total, obligation: None,
        stage: Callable[[str], None] = lambda description: None,
        search_progress: Callable[[Statistics], None] = lambda statistics: None,
    ) -> None:
        self._search_progress = search_progress
        self._started = time.monotonic()
        self._request, self._stage = request, stage
        self._goal = choose_goal(protocol, request)
        self._warnings = list(self._goal.notes)
        self._scopes = Scopes(self._goal.plain, request)
        jobs = request.jobs or available_cpus()
        self._options = ProofOptions((), request.any, request.k, request.seconds, request.seed, jobs, progress)
        free = (*self._scopes.widest, *request.any)
        seconds = request.time_limit or SEARCH_SECONDS
        self._search = ViolationSearch(self._goal, free, seconds, request.seed, request.jobs, report_stage)

    def run(self) -> Proof:
        """Return the proof. Raises: as `quorate.checker.prove`."""
        with reporting_stages(self._report_search) as stages, keeping(Kept()):
            try:
                return self._describe(self._find_result())
            except ENDINGS as cause:
                violation = find_kept_violation()
                if violation is None or not keeps_violations(cause, stages):
                    raise
                return self._end_early(violation, *describe_ending(cause, stages))

    def _report_search(self, statistics: Statistics) -> None:
        self._search_progress(statistics)
        self._stage("; ".join(filter(None, [statistics.news, statistics.stage or "searching for a violation"])))

    def _find_result(self) -> _Result:
        result = self._first_result()
        try:
            if not result.proof.interrupted:
                result = self._with_violation(self._repair(result) or result)
        except KeyboardInterrupt:
            result = result._replace(proof=replace(result.proof, interrupted=True))
        if result.proof.interrupted and not result.proof.violation:
            return result._replace(proof=replace(result.proof, violation=find_kept_violation()))
        return result

    def _end_early(self, violation: Violation, stop: Stop, warning: Diagnostic) -> Proof:
        """Return the proof for a violation that was confirmed before a stop or an internal error."""
        protocol = self._goal.plain.protocol
        return Proof(
            model=type(protocol).__name__,
            parameters=dict(protocol.parameters),
            invariants=tuple(self._goal.invariants),
            lemmas=(),
            outcomes=(),
            elapsed_seconds=time.monotonic() - self._started,
            interrupted=stop.reason is StopReason.INTERRUPTED,
            violation=violation,
            warnings=(warning,),
        )

    def _first_result(self) -> _Result:
        goal, request, scopes = self._goal, self._request, self._scopes.descending()
        try:
            return self._attempt(goal.extended, request.lemmas, request.houdini, scopes)
        except ModelError as error:
            if request.lemmas is None and goal.is_stale(error):
                saved = [name for name in goal.extended.lemmas if name in goal.saved]
                return self._attempt(goal.extended, None, [*request.houdini, *saved], scopes)
            if error.code not in ENCODING_ERRORS or goal.extended is goal.plain:
                raise
            note = f"the lemmas of the proof classes are not used: {describe_error(error)}"
        result = self._attempt(goal.plain, request.lemmas, request.houdini, scopes)
        return result._replace(notes=(Diagnostic(note, Code.UNUSED_LEMMAS), *result.notes))

    def _attempt(
        self,
        model: ProofModel,
        lemmas: Sequence[str] | None,
        houdini: Sequence[str],
        scopes: Sequence[Scope],
        *,
        must_encode: bool = False,
        tentative: ProofOptions | None = None,
    ) -> _Result:
        """Attempt the proof in the first scope that can be encoded and in which the solver sees no spurious failure.

        A failed induction never narrows the scope, since the narrower one may merely hide a bug. For the same
        reason, a second attempt `must_encode` its scope. Nor does a ghost field of the proof narrow it: the steps in
        which that overflows are missing from the induction. Lemmas from samples come with `tentative` options.
        """
        reasons: list[str] = []
        ghosts: list[str] = []
        while True:
            scope, *scopes = scopes
            options = replace(tentative or self._options, unbounded=scope)
            attempt = ProofAttempt(self._goal, model, options, self._search, is_tentative=tentative is not None)
            try:
                proof = attempt.run(lemmas, houdini)
            except ModelError as error:
                if error.code not in ENCODING_ERRORS or not scopes or must_encode:
                    raise
                reasons.append(describe_error(error))
                continue
            if proof or proof.violation or not scopes or not _is_inductive(proof):
                break
            try:
                if self._search.thorough or (ghosts := attempt.failing_ghosts(proof)):
                    break
            except KeyboardInterrupt:
                proof = replace(proof, interrupted=True)
                break
            first = next(outcome.obligation for outcome in proof.outcomes if outcome.answer is not Answer.PROVED)
            reasons.append(f"the lemmas do not show that {first}")
            scopes = [candidate for candidate in scopes if candidate in self._scopes.fallbacks]
        kept = ", ".join(name for name in self._scopes.widest if name not in scope)
        notes = [
            Diagnostic(f"bound kept on {kept}; without it, {why}", Code.BOUND_KEPT, kept.replace(", ", ","))
            for why in reasons[:1]
        ]
        for name in ghosts:
            text = f"the update of the proof's ghost field {name} may fail; widen its type"
            notes.append(Diagnostic(text, Code.FAILING_STEP, name))
        return _Result(proof, model, scope, tuple(notes))

    def _repair(self, failed: _Result) -> _Result | None:
        """Look for other lemmas if the induction failed and the invariants seem true."""
        if failed.proof or _is_inductive(failed.proof) or self._search.thorough:
            return None
        # Inherited proof classes must not break a proof for which a subclass has its own lemmas.
        if failed.model is not self._goal.plain and has_own_lemmas(self._goal):
            alone = self._attempt_again(failed, self._goal.plain, None, self._request.houdini)
            if alone is not None:
                note = Diagnostic("the inherited proof classes are not used", Code.UNUSED_LEMMAS)
                return alone._replace(notes=(*alone.notes, note))
        cached = self._without_stale_lemmas(failed)
        if cached.proof or cached.proof.violation:
            return cached
        if self._request.infer or self._infers_by_default():
            return self._infer(cached, failed.proof.lemmas)  # a false lemma may still have a true part
        return cached

    def _without_stale_lemmas(self, failed: _Result) -> _Result:
        """Attempt the proof with the saved lemmas that still hold, if one of them has failed."""
        request, saved = self._request, [name for name in failed.proof.lemmas if name in self._goal.saved]
        if request.lemmas is not None or drop_reasons(failed.proof).keys().isdisjoint(saved):
            return failed
        result = self._attempt_in_scope(failed, failed.model, None, [*request.houdini, *saved])
        # Otherwise the user may be working on one of them, and needs its counterexample.
        is_news = result.proof or result.proof.violation or IS_FALSE in result.proof.dropped.values()
        return result if is_news else failed

    def _infers_by_default(self) -> bool:
        """Return whether to infer lemmas unasked. A named invariant of a model without lemmas gets plain induction."""
        request, model = self._request, self._goal.extended
        if request.infer is False or request.lemmas is not None or request.houdini:
            return False
        return request.invariants is None or bool(model.lemmas or declared_proof(type(model.protocol)))

    def _infer(self, failed: _Result, seeds: Sequence[str]) -> _Result:
        """Look for lemmas, unless a default check finds a counterexample meanwhile."""
        try:
            with SideJobs(self._search.as_default_check, self._options.jobs) as side_jobs:
                return self._argue_or_search(failed, seeds, side_jobs)
        except Refuted as refuted:
            self._search.record(refuted.evidence)
            return failed

    def _argue_or_search(self, failed: _Result, seeds: Sequence[str], side_jobs: SideJobs) -> _Result:
        """Try the argument for commit safety, and then search for lemmas about each view of the messages.

        Without a proof, add the lemmas that hold to the result.
        """
        commits = self._derive_commit_argument(failed)
        seconds = self._request.time_limit or INFERENCE_SECONDS
        if commits is not None and set(seeds) <= set(self._goal.saved):
            seeds = ()  # the search is too slow on the ghost fields of a saved argument
            if commits.argument.roles.is_voted:
                seconds = self._request.time_limit or LAST_RESORT_SECONDS
        searches = [
            side_jobs.add(partial(self._search_lemmas, failed, seeds, view, seconds)) for view in _views(failed, seeds)
        ]
        remainders: list[Inferred] = []
        if commits is not None:
            failed = self._prove_commits(failed, commits, side_jobs, remainders)
            if failed.proof or failed.proof.violation:
                return failed
            side_jobs.hurry()
        errors: list[ModelError] = []
        for search in searches:
            try:
                self._stage("inferring lemmas")
                inferred = search.result(side_jobs.heartbeat)
                remainders += inferred.remainders
                if inferred.complete and (result := self._prove_inferred(failed, inferred.complete)):
                    return result
            except ModelError as error:
                errors.append(error)
        side_jobs.finish_check()
        if errors:
            self._warnings.append(
                Diagnostic(f"lemma inference failed: {describe_error(errors[0])}", Code.INFERENCE_FAILED)
            )
        elif any(remainder.is_late for remainder in remainders):
            self._warnings.append(
                Diagnostic("lemma inference found no proof within its time; raise --time-limit", Code.INFERENCE_FAILED)
            )
        else:
            self._warnings.append(Diagnostic("lemma inference found no proof", Code.INFERENCE_FAILED))
        return failed._replace(proof=self._with_remainder(failed, remainders))

    def _derive_commit_argument(self, failed: _Result) -> CommitArgument | None:
        """Return the argument if it applies. A proof class that someone wrote is repaired by the search instead."""
        plain, invariants = self._goal.plain, failed.proof.invariants
        is_written = not all(map(is_saved, proof_classes(type(plain.protocol), invariants)))
        if is_written and self._request.lemmas is None:
            return None
        self._stage("deriving the argument for commit safety")
        try:
            return CommitArgument.derive(plain, invariants, failed.scope, self._request.seed)
        except ModelError as error:
            self._warnings.append(
                Diagnostic(
                    f"the argument for commit safety does not fit this model: {error.what}", Code.INFERENCE_FAILED
                )
            )
            return None

    def _prove_commits(
        self, failed: _Result, commits: CommitArgument, side_jobs: SideJobs, remainders: list[Inferred]
    ) -> _Result:
        """Return a proof by the argument, a violation, or else the failed result with the reason."""
        if violation := commits.violation():
            return failed._replace(proof=replace(failed.proof, violation=violation))
        if commits.argument.gaps:
            side_jobs.hurry()
            side_jobs.finish_check()
            return failed._replace(proof=replace(failed.proof, argument=commits.describe_gap()))

        def progress(done: int, total: int, obligation: Obligation) -> None:
            self._options.progress(done, total, obligation)
            side_jobs.use_spare_cores()

        options = replace(self._options, progress=progress, time_limit=self._request.time_limit or ARGUMENT_SECONDS)
        try:
            model = ProofModel.compile(commits.inferred().protocol)
            result = self._attempt_in_scope(failed, model, commits.required, commits.optional, options)
        except ModelFailed:
            raise
        except ModelError as error:
            self._warnings.append(
                Diagnostic(
                    f"the argument for commit safety does not fit this model: {error.what}", Code.INFERENCE_FAILED
                )
            )
            return failed
        proof = result.proof
        if proof or proof.violation:
            source = commits.inferred(without=proof.dropped).source
            unused = dict.fromkeys((*failed.proof.lemmas, *self._goal.saved), "inference did not keep")
            dropped = {**unused, **failed.proof.dropped}
            return result._replace(proof=replace(proof, inferred=source, dropped=dropped))
        remainders += commits.remainders(proof)
        return failed._replace(proof=replace(failed.proof, argument=commits.describe_failure(proof)))

    def _with_remainder(self, failed: _Result, remainders: Sequence[Inferred]) -> Proof:
        """Add the best that the failed inferences left: proved invariants, or else lemmas, and where they stopped."""
        proof, program = failed.proof, failed.model.program
        for remainder in sorted(remainders, key=lambda inferred: len(inferred.invariants), reverse=True):
            lemmas = replace(proof, inferred=remainder.source, established=remainder.lemmas)
            some = self._prove_some(remainder, failed.scope) if remainder.invariants else None
            if some is not None and some.violation:
                return replace(proof, violation=some.violation)
            if some:
                return with_stops(with_partial_proof(lemmas, some), remainder.stops, program)
            if remainder.lemmas and not remainder.invariants and self._are_proved(remainder, failed.scope):
                return with_stops(lemmas, remainder.stops, program)
        return with_stops(proof, remainders[0].stops, program) if remainders else proof

    def _prove_some(self, found: Inferred, scope: Scope) -> Proof | None:
        """Attempt the whole proof, with its checks, of the invariants that inference did not give up."""
        goal, options = replace(self._goal, invariants=found.invariants), replace(self._options, unbounded=scope)
        try:
            proof = ProofAttempt(goal, ProofModel.compile(found.protocol), options, self._search).run(found.lemmas, ())
        except ModelError as error:
            if error.code not in ENCODING_ERRORS:
                raise
            return None
        if proof.interrupted:
            raise KeyboardInterrupt
        return proof

    def _are_proved(self, found: Inferred, scope: Scope) -> bool:
        """Return whether lemmas are inductive by themselves."""
        options = replace(self._options, unbounded=scope, time_limit=min(REMAINDER_SECONDS, self._request.seconds))
        try:
            prover = Prover(found.protocol, ProofModel.compile(found.protocol).program, options)
            proof = prover.prove((), prover.find_lemmas(found.lemmas))
        except ModelError:
            return False
        if proof.interrupted:
            raise KeyboardInterrupt
        return bool(proof)

    def _search_lemmas(
        self, failed: _Result, seeds: Sequence[str], history: bool, seconds: float, heartbeat: Heartbeat
    ) -> _Searched:
        remainders: list[Inferred] = []
        inferred = infer_lemmas(
            failed.model.protocol,
            failed.proof.invariants,
            seeds,
            unbounded=failed.scope,
            seconds=seconds,
            seed=self._request.seed,
            history=history,
            on_failure=remainders.append,
            heartbeat=heartbeat,
        )
        return _Searched(inferred, remainders)

    def _prove_inferred(self, failed: _Result, inferred: Inferred) -> _Result | None:
        """Prove the lemmas that a search has found in the ordinary way."""
        proof = failed.proof
        result = self._attempt_again(failed, ProofModel.compile(inferred.protocol), inferred.lemmas, ())
        if result is None:
            return None
        unused = [name for name in inferred.dropped if name not in result.proof.lemmas]
        earlier = {name: why for name, why in proof.dropped.items() if name not in result.proof.lemmas}
        dropped = {**dict.fromkeys(unused, "inference did not keep"), **earlier, **result.proof.dropped}
        return result._replace(proof=replace(result.proof, inferred=inferred.source, dropped=dropped))

    def _attempt_again(
        self, failed: _Result, model: ProofModel, lemmas: Sequence[str] | None, houdini: Sequence[str]
    ) -> _Result | None:
        """Return a proof or violation, if other lemmas are inductive in the scope where the first ones failed."""
        result = self._attempt_in_scope(failed, model, lemmas, houdini)
        return result if result.proof or result.proof.violation else None

    def _attempt_in_scope(
        self,
        failed: _Result,
        model: ProofModel,
        lemmas: Sequence[str] | None,
        houdini: Sequence[str],
        tentative: ProofOptions | None = None,
    ) -> _Result:
        scopes = self._scopes.descending()
        scopes = scopes[scopes.index(failed.scope) :]
        result = self._attempt(model, lemmas, houdini, scopes, must_encode=True, tentative=tentative)
        if result.proof.interrupted:
            raise KeyboardInterrupt
        return result._replace(notes=tuple(dict.fromkeys((*failed.notes, *result.notes))))

    def _with_violation(self, result: _Result) -> _Result:
        """Add a reachable violation, unless the proof is complete and the unchanged model was already searched."""
        proof, has_ghosts = result.proof, bool(proof_ghosts(type(result.model.protocol)))
        is_complete = bool(proof) and result.scope == self._scopes.widest and not self._unproved(proof)
        if proof.violation or (is_complete and (proof.unbounded_check or not has_ghosts)):
            return result
        # The cross-check ran on the model with the proof's ghost fields, whose bounds may have pruned its steps.
        evidence = self._search.quick if is_complete else self._search.thorough or _real_failure(proof)
        if isinstance(evidence, ModelFailed) and evidence.found and evidence.trace.is_impossible:
            evidence = Violation(evidence.trace.violated, "error", evidence.trace)
        if isinstance(evidence, ModelFailed):
            # A command that names invariants has always reported its failed obligation in this case.
            if proof or self._request.invariants is None:
                raise evidence
            note = Diagnostic(f"a reachable step fails: {describe_error(evidence)}", Code.FAILING_STEP)
            return result._replace(notes=(*result.notes, note))
        is_claimed = evidence and evidence.found and proof and evidence.name not in self._unproved(proof)
        if evidence and is_claimed and not has_ghosts and _is_within(evidence, proof):
            raise SelfCheckFailed(
                f"the solver proved {evidence.name}, but a run of {evidence.length} steps violates it"
            )
        return result._replace(proof=replace(proof, violation=evidence))

    def _unproved(self, proof: Proof) -> list[str]:
        """Return the invariants of a subclass that only a search examines."""
        return [name for name in self._goal.added if name not in proof.lemmas]

    def _describe(self, result: _Result) -> Proof:
        """Complete the proof's description of its scope."""
        model, proof = self._goal.plain, result.proof
        proof = replace(proof, violation=proof.violation and repair(proof.violation))
        if proof.violation:
            self._warnings += list_failed_explanations([proof.violation])
        if proof.violation and proof.violation.found and proof.violation.trace.is_impossible:
            self._warnings.append(
                Diagnostic(
                    f"{describe_impossible(proof.violation.trace)}; quorate check searches further",
                    Code.IMPOSSIBLE_TRACE,
                )
            )
            proof = replace(proof, violation=None)
            if proof:  # Its obligations do not cover this violation, and a proof without any is not proved.
                proof = replace(proof, outcomes=())
        free = dependent_parameters(type(model.protocol), (*result.scope, *proof.any))
        derived = [name for name in proof.parameters if name in free and name not in (*result.scope, *proof.any)]
        if proof and (names := ", ".join(self._unproved(proof))):
            text = f"only searched for a violation, because the default proof does not name it: {names}"
            self._warnings.append(Diagnostic(text, Code.UNPROVED_PROPERTY, names.replace(", ", ",")))
        dropped = {**proof.dropped, **dict.fromkeys(self._goal.stale, DOES_NOT_COMPILE)}
        self._warnings += _describe_stale({name: why for name, why in dropped.items() if name in self._goal.saved})
        return replace(
            proof,
            dropped=dropped,
            left_out=tuple(left_out(self._goal, (*proof.invariants, *proof.lemmas))),
            unbounded=(*result.scope, *derived),
            limits=tuple(fixed_limits(model.program, free)),
            disabled=tuple(dict.fromkeys(disabled_faults(model, free))),
            warnings=with_distinct_names(
                (*self._warnings, *proof.warnings, *result.notes, *model_caveats(model.program))
            ),
            elapsed_seconds=time.monotonic() - self._started,
        )


def _describe_stale(dropped: Mapping[str, str]) -> Iterator[Diagnostic]:
    """Yield a warning for each reason for which saved lemmas were dropped."""
    for reason in dict.fromkeys(dropped.values()):
        names = ", ".join(name for name, why in dropped.items() if why == reason)
        yield Diagnostic(f"a saved lemma that {reason} is not used: {names}", Code.UNUSED_LEMMAS, "saved")


def _views(failed: _Result, seeds: Sequence[str]) -> list[bool]:
    """Return for each pass of the search whether its lemmas speak of all messages sent so far."""
    if not _uses(failed.model, Send, Broadcast):
        return [False]
    return [False, True] if seeds and not _uses(failed.model, Sent) else [True, False]


def _uses(model: ProofModel, *kinds: type) -> bool:
    return any(isinstance(node, kinds) for node in walk(*model.program.functions.values()))


def _is_inductive(proof: Proof) -> bool:
    """Return whether the induction succeeded, so that at most the obligations that no step fails are open."""
    unproved = (outcome.obligation.part for outcome in proof.outcomes if outcome.answer is not Answer.PROVED)
    return bool(proof.outcomes) and not proof.interrupted and set(unproved) <= {"execution"}


def _real_failure(proof: Proof) -> Violation | None:
    """Return a counterexample of the solver that starts in an initial state and is not about a lemma."""
    for failure in proof.failures:
        trace = failure.trace
        if not trace or trace.from_anywhere:
            continue
        if trace.kind == "assertion" or (
            trace.kind in ("invariant", "step invariant") and trace.violated in proof.invariants
        ):
            return Violation(trace.violated, trace.kind, trace, shortest=False)
    return None


def _is_within(violation: Violation, proof: Proof) -> bool:
    """Return whether a counterexample stays within the bounds of a proof."""
    used, free = violation.trace.system.protocol.parameters, (*proof.unbounded, *proof.any)
    return all(name in free or used[name] == value for name, value in proof.parameters.items())
