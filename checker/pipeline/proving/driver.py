"""Answer a proof request: attempt the widest scope, search for a violation, and repair the lemmas.

Take a lock service whose `epochs` the user has not set. The first attempt lifts that bound and uses the declared
lemmas. If the induction fails, a search looks for a real violation, since no lemma can repair a false invariant. Only
then does `repairs.py` try other lemmas. If the model cannot be encoded without the bound, the proof keeps it and warns.
If it can only because a filter or a search is encoded, and no proof results, `fallback.py` tries without.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic, FailingRun, with_distinct_names
from ....models.language.parameters import dependent_parameters
from ....models.language.proofs import proof_ghosts
from ...core import LimitExceeded, Limits, ModelFailed, SelfCheckFailed, Statistics, Stop, StopReason, Violation
from ...core.counterexamples.keeping import Kept, find_kept_violation, keeping
from ...core.results.proof import DOES_NOT_COMPILE, Proof, ProofNews, ProofOutcome
from ...core.stages import report_stage, reporting_stages
from ...core.watchdog import enforce_time_limit
from ...engines.symbolic.deadline import STUCK_SECONDS, Work
from ...engines.symbolic.prove import Progress, ProofOptions
from ...frontend.checks.caveats import model_caveats
from ...runtime.deadline import NEVER, Deadline
from ...runtime.resources import available_cpus
from ..checks.real_time import describe_impossible, repair
from ..results.building import list_failed_explanations
from ..results.early_end import ENDINGS, describe_ending, keeps_violations
from .attempts import Attempts, ScopedProof
from .fallback import is_better, is_final, may_differ, widen_either_way, without_lists
from .goal import choose_goal, describe_error, left_out
from .obstacles import ENCODING_ERRORS
from .omitting import prove_only_by_omitting
from .repairs import SHORT_WORK, Repairs
from .request import ProofRequest
from .scope import Scopes, disabled_faults, fixed_limits
from .search import ViolationSearch
from .status import ProofStatus

OBLIGATION_WORK = Work(60.0)
"""The limit of each obligation unless the user sets a time."""

BACKSTOP_SECONDS = 1.0
"""The delay after the time for the whole proof, before a signal ends a stage that reports no progress."""


class ProofDriver:
    """The strategy for one request.

    `stage` receives a description of work other than solving obligations, and `search_progress` follows the search for
    a violation. `news` receives what the user can act on before the end.
    """

    def __init__(
        self,
        protocol: Protocol,
        request: ProofRequest,
        progress: Progress = lambda done, total, obligation: None,
        stage: Callable[[str], None] = lambda description: None,
        search_progress: Callable[[Statistics], None] = lambda statistics: None,
        news: Callable[[ProofNews], None] | None = None,
    ) -> None:
        self._search_progress = search_progress
        self._started = time.monotonic()
        self._request = request
        self._deadline = NEVER if request.seconds is None else Deadline(request.seconds, self._started)
        self._status = ProofStatus(progress, stage, news, self._deadline)
        self._goal = choose_goal(protocol, request)
        self._warnings = list(self._goal.notes)
        self._scopes = Scopes(self._goal.plain, request)
        jobs = request.jobs or available_cpus()
        limit = OBLIGATION_WORK if request.time_limit is None else request.time_limit
        options = ProofOptions((), request.any, request.k, limit, request.seed, jobs, self._status.show_obligation)
        options = replace(options, on_encoding=self._status.show_encoding)
        if request.infer is False and not request.houdini:
            # The user is writing lemmas, and need not wait for the other obligations. Inference picks its own state.
            options = replace(options, on_counterexample=self._status.tell_first_counterexample)
        free = (*self._scopes.widest, *request.any)
        seconds = request.time_limit or STUCK_SECONDS
        self._search = ViolationSearch(self._goal, free, seconds, request.seed, request.jobs, report_stage)
        self._attempts = Attempts(
            self._goal, request, self._scopes, options, self._search, self._status, self._warnings
        )

    def run(self) -> Proof:
        """Return the proof. Raises: as `quorate.checker.prove`."""
        try:
            proof = self._run_keeping_violations()
        except KeyboardInterrupt, LimitExceeded:
            if not self._deadline.is_over:
                raise
            protocol = self._goal.plain.protocol
            proof = Proof.stopped(type(protocol).__name__, protocol.parameters, tuple(self._goal.invariants))
        if not self._deadline.is_over:
            return proof
        # A stage that the deadline has cut short may have looked complete, so nothing after it is proved.
        reason = Stop.at_time(self._deadline.seconds)
        elapsed = self._deadline.elapsed
        return replace(self._status.interrupted(proof), interrupted=False, out_of_time=reason, elapsed_seconds=elapsed)

    def _run_keeping_violations(self) -> Proof:
        seconds = self._request.seconds
        backstop = Limits() if seconds is None else Limits(seconds=seconds + BACKSTOP_SECONDS, since=self._started)
        with reporting_stages(self._report_search) as stages, keeping(Kept()):
            try:
                with enforce_time_limit(backstop):
                    self._status.show_encoding("the model")
                    result = self._find_result()
                return self._describe(result)
            except ENDINGS as cause:
                violation = find_kept_violation()
                if violation is None or not keeps_violations(cause, stages):
                    raise
                return self._end_early(violation, *describe_ending(cause, stages))

    def _report_search(self, statistics: Statistics) -> None:
        self._search_progress(statistics)
        self._status.show_stage(
            "; ".join(filter(None, [statistics.news, statistics.stage or "searching for a violation"]))
        )

    def _find_result(self) -> ScopedProof:
        try:
            first = self._start(self._attempts)
        except ModelError as error:
            fallback = without_lists(self._attempts, None)
            start = self._start_if_encodable(fallback) if error.code in ENCODING_ERRORS else None
            if start is None:
                raise
            self._warnings = fallback.warnings
            return self._finish(fallback, start)
        try:
            is_last = is_final(self._attempts, first) or self._attempts.is_out_of_reach(first)
            if is_last or self._search.quick or not may_differ(self._attempts, first):
                return self._finish(self._attempts, first)
            return self._finish_or_fall_back(first)
        except KeyboardInterrupt:
            return self._interrupted(first)

    def _finish_or_fall_back(self, first: ScopedProof) -> ScopedProof:
        """Finish the first attempt, or else one that encodes no lists. Raises: `KeyboardInterrupt`."""
        attempts = self._attempts
        fallback = without_lists(attempts, first)
        start = self._start_if_encodable(fallback)
        if start is None:
            return self._finish(attempts, first)
        if start.proof.interrupted:
            raise KeyboardInterrupt
        if start.proof.outcome is ProofOutcome.PROVED:
            # With saved lemmas, a proof takes seconds. It must not wait minutes for a wider one in every run.
            attempts = replace(attempts, most_seconds=SHORT_WORK.seconds)
            if not first.proof.failures:  # inference needs a counterexample, and the solver has found none
                attempts = replace(attempts, request=replace(attempts.request, infer=False))
        try:
            result = self._finish(attempts, first)
        except ModelError as error:
            if error.code not in ENCODING_ERRORS:
                raise
            result = first
        if is_final(attempts, result):
            return result
        other = self._finish(fallback, start)
        if other.proof.interrupted:
            return self._interrupted(result)
        if not is_better(other, result):
            return result
        self._warnings = fallback.warnings
        return other

    def _start(self, attempts: Attempts) -> ScopedProof:
        """Attempt the proof with the declared lemmas. Raises: `ModelError`."""
        try:
            return self._first_result(attempts)
        except ModelError as error:
            partial = prove_only_by_omitting(attempts) if error.code in ENCODING_ERRORS else None
            if partial is None:
                raise
            return partial

    def _start_if_encodable(self, attempts: Attempts) -> ScopedProof | None:
        try:
            return self._start(attempts)
        except ModelError as error:
            if error.code not in ENCODING_ERRORS:
                raise
            return None

    def _finish(self, attempts: Attempts, result: ScopedProof) -> ScopedProof:
        """Repair the lemmas, search for a violation, and lift the bounds that only needless code keeps."""
        if result.proof.interrupted:
            return self._interrupted(result)
        repairs = Repairs(attempts)
        try:
            result = self._with_violation(repairs.run(result))
            return widen_either_way(attempts, result, infers=repairs.infers)
        except KeyboardInterrupt:
            return self._interrupted(result)

    def _interrupted(self, result: ScopedProof) -> ScopedProof:
        proof = self._status.interrupted(result.proof)
        return result._replace(proof=replace(proof, violation=proof.violation or find_kept_violation()))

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

    def _first_result(self, attempts: Attempts) -> ScopedProof:
        goal = self._goal
        request = self._request
        scopes = self._scopes.descending()
        try:
            return attempts.run(goal.extended, request.lemmas, request.houdini, scopes)
        except ModelError as error:
            if request.lemmas is None and goal.is_stale(error):
                saved = [name for name in goal.extended.lemmas if name in goal.saved]
                return attempts.run(goal.extended, None, [*request.houdini, *saved], scopes)
            if error.code not in ENCODING_ERRORS or goal.extended is goal.plain:
                raise
            note = f"the lemmas of the proof classes are not used: {describe_error(error)}"
        result = attempts.run(goal.plain, request.lemmas, request.houdini, scopes)
        return result._replace(notes=(Diagnostic(note, Code.UNUSED_LEMMAS), *result.notes))

    def _with_violation(self, result: ScopedProof) -> ScopedProof:
        """Add a reachable violation, unless the proof is complete and the unchanged model was already searched."""
        proof = result.proof
        if proof.outcome is ProofOutcome.VIOLATED:
            return result
        is_proved = proof.outcome is ProofOutcome.PROVED
        has_ghosts = bool(proof_ghosts(type(result.model.protocol)))
        covers_all = result.scope == self._scopes.widest and not proof.omitted and not self._unproved(proof)
        if not (is_proved and covers_all):
            evidence = self._search.thorough or _real_failure(proof)
        elif has_ghosts and not proof.unbounded_check:
            # The cross-check ran on the model with the proof's ghost fields, whose bounds may have pruned its steps.
            evidence = self._search.quick
        else:
            return result
        if isinstance(evidence, ModelFailed) and evidence.found and evidence.trace.is_impossible:
            evidence = Violation(evidence.trace.violated, "error", evidence.trace)
        if isinstance(evidence, ModelFailed):
            # A command that names invariants reports its failed obligation in this case, and scripts rely on that.
            if is_proved or self._request.invariants is None:
                raise evidence
            finding = f"a reachable step fails: {describe_error(evidence)}"
            run = FailingRun(finding, "correct that step", trace=evidence.found)
            note = Diagnostic(finding, Code.FAILING_STEP, run=run)
            return result._replace(notes=(*result.notes, note))
        if evidence is not None and is_proved and not has_ghosts and self._contradicts(evidence, proof):
            raise SelfCheckFailed(
                f"the solver proved {evidence.name}, but a run of {evidence.length} steps violates it"
            )
        return result._replace(proof=replace(proof, violation=evidence))

    def _contradicts(self, violation: Violation, proof: Proof) -> bool:
        """Return whether a successful proof claims that this violation cannot happen."""
        if violation.found is None or violation.name in self._unproved(proof):
            return False
        if violation.kind == "assertion" and proof.omitted:
            return False
        return _is_within(violation, proof)

    def _unproved(self, proof: Proof) -> list[str]:
        """Return the invariants that only a search examines."""
        return [name for name in self._goal.unnamed if name not in proof.lemmas]

    def _with_unfinished_search(self, proof: Proof) -> Proof:
        """Return a complete proof, with the reason that its other invariants were searched only in part, if any.

        A model may be too large for any search, which is why it has a proof. But a lack of time must not make a pass.
        """
        names = ", ".join(self._unproved(proof))
        if not names or not self._search.stops:
            return proof
        stop = self._search.stops[0]
        text = f"the search for a violation of {names} did not finish: {stop}"
        if stop.reason is not StopReason.STATES:
            return replace(proof, unfinished_search=text)
        self._warnings.append(Diagnostic(text, Code.UNFINISHED_SEARCH, "invariants"))
        return proof

    def _describe(self, result: ScopedProof) -> Proof:
        """Complete the proof's description of its scope."""
        model = self._goal.plain
        proof = result.proof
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
            # Its obligations do not cover this violation, and a proof without any is not proved.
            if proof.outcome is ProofOutcome.PROVED:
                proof = replace(proof, outcomes=())
        free = dependent_parameters(type(model.protocol), (*result.scope, *proof.any))
        derived = [name for name in proof.parameters if name in free and name not in (*result.scope, *proof.any)]
        added = [name for name in self._unproved(proof) if name in self._goal.added]
        if proof.outcome is ProofOutcome.PROVED and (names := ", ".join(added)):
            text = f"only searched for a violation, because the default proof does not name it: {names}"
            self._warnings.append(Diagnostic(text, Code.UNPROVED_PROPERTY, names.replace(", ", ",")))
        if proof.outcome is ProofOutcome.PROVED:
            proof = self._with_unfinished_search(proof)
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
            is_final=True,
        )


def _describe_stale(dropped: Mapping[str, str]) -> Iterator[Diagnostic]:
    """Yield a warning for each reason for which saved lemmas were dropped."""
    for reason in dict.fromkeys(dropped.values()):
        names = ", ".join(name for name, why in dropped.items() if why == reason)
        yield Diagnostic(f"a saved lemma that {reason} is not used: {names}", Code.UNUSED_LEMMAS, "saved")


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
    used = violation.trace.system.protocol.parameters
    free = (*proof.unbounded, *proof.any)
    return all(name in free or used[name] == value for name, value in proof.parameters.items())
