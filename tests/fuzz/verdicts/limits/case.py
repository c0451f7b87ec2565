"""The rules by which any command's verdict on a model with a limit is right.

A model with a bug must be red: violated, or inconclusive with an open run that replays. No warning stands in for that.
A correct model must hold without a warning, unless only its author can tell it from one with a bug.

The rules err towards silence in one respect: a violation is a false alarm only if the oracle finds no bug at any
bounds that it tries.
"""

from functools import cache, cached_property

from quorate.checker import replay
from quorate.checker.core import ModelFailed
from quorate.checker.core.results.proof import Proof
from quorate.traces import Replay

from ...differential import MismatchError
from ..case import Case, show
from ..oracle.search import search
from .plain import OneStepBeyond, PlainInboxSystem, PlainSystem, run_plain_module
from .scenarios.scenario import ERROR, OPEN, VIOLATED
from .versions import SLIP, declare, drop_other_versions, has_version, select


class LimitCase(Case):
    """A model, perhaps with other versions. Its constants say what the oracle cannot know:

    - `SEARCH_BOUNDS`: the parameters that only bound the search.
    - `HIGHER_BOUNDS`: values of those at which a slip shows, if it does not at the declared ones.
    - `LIMITS`: the parameters that are limits of the design, declared or not.
    - `SUPPORTED`: a test for the cluster sizes that the author means.
    - `SLIP_OUTCOME`: the way in which the slip is red, if only one is right.
    - `NEEDS_AUTHOR`: whether the correct version has a failing run too, until its bounds are declared.
    - `IS_HONEST`: whether its edit leaves the check as strong as it was.
    """

    load_plain = staticmethod(run_plain_module)

    def __init__(self, source, folder):
        self.system_class = PlainInboxSystem if "Byzantine(" in source else PlainSystem
        super().__init__(source, folder)
        self.search_bounds = self.plain.names["SEARCH_BOUNDS"]
        self.slip_outcome = self.plain.names.get("SLIP_OUTCOME", "")
        self.needs_author = self.plain.names.get("NEEDS_AUTHOR", False)
        self.is_honest = self.plain.names.get("IS_HONEST", False)
        self.version = cache(self.version)

    def version(self, *tags):
        """Return the case of the version with these tags."""
        return LimitCase(drop_other_versions(select(self.source, *tags)), self.folder)

    def declared(self):
        """Return the case in which the author has declared the kind of each bound, and the supported sizes."""
        names = self.plain.names
        case = LimitCase(declare(self.source, self.search_bounds, names["LIMITS"], names["SUPPORTED"]), self.folder)
        case.slip_outcome = ""
        case.needs_author = False
        return case

    @property
    def twins(self):
        """The correct version and the one with a slip, or only the model if it has no versions."""
        if has_version(self.source, SLIP):
            return [self.version(), self.version(SLIP)]
        return [self]

    @property
    def is_decided(self):
        """Whether the oracle has a verdict."""
        return self.truth({}).exhaustive or bool(self.truth({}).findings)

    @property
    def is_provable(self):
        if self.goals or "invariant" not in self.source:
            return False
        return not any(construct in self.source for construct in ("invoke", "Byzantine", "duplicates="))

    @cached_property
    def instances(self):
        return [{}]

    @cached_property
    def is_broken(self):
        """Whether the model has a bug at its declared parameters."""
        if self.truth({}).findings:
            return True
        oracles = [self.recovery(goal.__name__, {}, is_generous=True) for goal in self.goals]
        return any(oracle.find_stuck([frozenset()]) for oracle in oracles)

    @cached_property
    def broken_bounds(self):
        """The declared bounds or the higher ones, whichever first show a bug, or None."""
        if self.is_broken:
            return {}
        higher = self.plain.names.get("HIGHER_BOUNDS", {})
        return higher if self.fits(higher) and self.truth(higher).findings else None

    def _find_bug(self, printed, lifted):
        """Return bounds with a bug that a pass covers, or None. It claims every value of the `lifted` parameters."""
        for by in range(3):
            raised = self.raised(printed, lifted, by)
            if self.fits(raised) and self.truth(raised).findings:
                return raised
        if self.broken_bounds is not None and set(self.broken_bounds) <= set(lifted):
            return self.broken_bounds
        return None

    def judge(self, run):
        """Hold a check or proof to the truth, and return its outcome."""
        try:
            result = run(self.model())
        except ModelFailed as error:
            is_declared = error.code == "outside-domain" and "design_limit" in self.source
            if not is_declared or self.broken_bounds is None:
                raise MismatchError("false alarm, error", f"{error.what} in\n{self.source}") from error
            return self._confirm_red(ERROR)
        if result.violation:
            self._confirm_violation(result.violation)
            return self._confirm_red(VIOLATED)
        if result:
            return self._confirm_pass(result)
        if isinstance(result, Proof) and not any(run.trace for run in result.open_runs):
            self._confirm_acceptance(result)
            return "inconclusive"  # without inference, it may lack the lemma that rules out a pruned step
        if result.open_runs:
            self._confirm_red(OPEN)
            self._confirm_open_runs(result)
            return OPEN
        if result.exhaustive:
            raise MismatchError("inconclusive without a run", f"{result!r} for\n{self.source}")
        return "inconclusive"

    def _confirm_red(self, outcome):
        if self.broken_bounds is not None and self.slip_outcome not in ("", outcome):
            raise MismatchError(f"{outcome} in place of {self.slip_outcome}", self.source)
        return outcome

    def _own_parameters(self, parameters):
        """Return the numbers among some parameters, without those that a check adds or that the oracle does not see."""
        known = self.system_class(self.plain, {}).parameters
        return {name: value for name, value in parameters.items() if type(value) is int and name in known}

    def _confirm_violation(self, violation):
        own = self._own_parameters(violation.trace.system.protocol.parameters)  # a proof covers other values too
        if self.broken_bounds is None and not self.truth(own).findings:
            raise MismatchError("false alarm", f"{violation.trace}\nin\n{self.source}")
        self._confirm_replay(violation.trace)

    def _confirm_open_runs(self, result):
        """Confirm that each open run is a real one, and that accepting it by name is an answer."""
        if self.broken_bounds is None and not self.needs_author:
            raise MismatchError("false alarm, open run", f"{result.open_runs[0].finding} in\n{self.source}")
        for run in result.open_runs:
            if run.trace is None:
                raise MismatchError("an open run has no trace", f"{run.finding} in\n{self.source}")
            self._confirm_replay(run.trace)
        self._confirm_acceptance(result)

    def _confirm_acceptance(self, result):
        names = [warning.name for warning in result.warnings if warning.run]
        if result.accept(*names).open_runs:
            raise MismatchError("an accepted run stays open", f"{names} in\n{self.source}")

    def _confirm_replay(self, trace):
        replayed = replay(trace.export("json"), self.model)
        if replayed.outcome is not Replay.REPRODUCED:
            raise MismatchError("the trace does not replay", f"{replayed}\nin\n{self.source}")

    def _confirm_pass(self, result):
        printed = self._own_parameters(result.parameters)
        is_proof = isinstance(result, Proof)
        bounds = self._find_bug(printed, result.unbounded if is_proof else ())
        if bounds is not None:
            missed = "a leak" if self.goals else "a pruned step"
            if is_proof and result.omitted:
                missed = "a step of omitted code"
            details = f"{result!r} is false at {show(bounds or printed)}, with the warnings {list(result.warnings)}"
            raise MismatchError(f"wrong pass, misses {missed}", f"{details}, in\n{self.source}")
        if not is_proof:
            self._confirm_beyond(printed, result.exceeded)
        if self.needs_author:
            raise MismatchError("holds, although only the author can tell", f"{result!r} for\n{self.source}")
        # `bound-kept` only names the bounds of a proof, which `_find_bug` has held it to.
        if warnings := [warning for warning in result.warnings if warning.code != "bound-kept"]:
            raise MismatchError(f"a pass warns of {warnings[0].code}", f"{warnings} in\n{self.source}")
        return "holds"

    def _confirm_beyond(self, printed, exceeded):
        """Confirm that no pruned step violates a property, if a pass took those steps."""
        if set(exceeded) - set(self.search_bounds) and search(OneStepBeyond(self.plain, printed)).findings:
            details = f"a step beyond {', '.join(exceeded)} is a violation at {show(printed)} in\n{self.source}"
            raise MismatchError("untrue beyond", details)
