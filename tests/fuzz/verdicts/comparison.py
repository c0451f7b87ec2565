"""Run modes on one model and on its variants, and collect the failures."""

import re
import traceback
from collections import Counter
from dataclasses import dataclass, field
from random import Random
from typing import NamedTuple

from quorate.checker.core import ModelFailed
from quorate.models.language import ModelError

from ..differential import MismatchError
from .case import Case
from .modes import MODES, RAISE_BOUNDS
from .oracle.system import ERROR
from .variants import TWINS, VARIANTS
from .work import counted_work

DECIDED = ("holds", "holds, complete", "violated", "violated, requires", "proved", "error")
VARIANT_MODES = ("exactly", "exactly", "unbounded", "prove", "symmetry", "automatic")
"""The modes that run on variants, each as often as it is listed."""
TWIN_MODES = ("native", "native-unbounded", "native-symmetry", "command", "command")
"""The costly modes, of which each twin gets one. A twin with other states gets the first."""
RECOVERY_MODES = ("recovery-unbounded", "recovery-automatic")
"""The modes that only the `recovery` family gets by default."""


class Failure(NamedTuple):
    """A wrong verdict or a crash. Running `mode` on `source` with the same seed repeats it."""

    mode: str
    what: str
    details: str
    source: str

    @property
    def kind(self):
        return f"{self.mode}: {self.what}"


@dataclass
class Comparison:
    counts: Counter = field(default_factory=Counter)
    """The number of runs, by mode and outcome."""
    failures: list = field(default_factory=list)

    def run(self, case, mode):
        """Run a mode, and return its outcome at each set of bounds, or None if it failed."""
        outcomes = []
        for bounds in case.instances[: 1 if mode in RAISE_BOUNDS else None]:
            try:
                outcomes.append(_outcome(case, mode, bounds))
            except Exception as error:
                self.failures.append(Failure(mode, *_describe(error), case.source))
                return None
            self.counts[f"{mode}: {outcomes[-1]}"] += 1
        return outcomes

    def run_variant(self, case, variant, seed, known):
        """Run one mode on a variant. It must satisfy the oracle, and reach the verdict of the original."""
        other = Case(VARIANTS[variant](case.source, seed), case.folder)
        assert _summary(other) == _summary(case), f"the {variant} model means something else:\n{other.source}"
        order = Random(f"{seed} {variant}").sample(VARIANT_MODES, len(VARIANT_MODES))
        mode = next(each for each in order if MODES[each][1](case) and MODES[each][1](other))
        self._run_both(case, other, variant, mode, known)

    def run_twin(self, case, name, seed, known):
        """Run a mode on a twin, given as `TWIN/MODE`. Its failures hold the original, from which it is made again."""
        twin, mode = name.split("/")
        source = TWINS[twin].respell(case.source, seed)
        if source and MODES[mode][1](case):
            if mode not in known:
                known[mode] = self.run(case, mode)
            own = Comparison()
            own._run_both(case, case.twin(source, TWINS[twin].keeps_states), twin, mode, known)
            self.counts += own.counts
            for failure in own.failures:
                details = failure.details if source in failure.details else f"{failure.details}\nfor\n{source}"
                self.failures.append(Failure(name, failure.what, details, case.source))

    def _run_both(self, case, other, variant, mode, known):
        before = known[mode] if mode in known else self.run(case, mode)
        after = before and self.run(other, mode)
        if not after:
            return
        is_too_large = not other.keeps_states and "inconclusive" in after
        if is_too_large or not _are_comparable({*before, *after}):
            self.counts[f"{variant}: {'undecided' if after == before else f'{before[0]} became {after[0]}'}"] += 1
        elif after == before:
            self.counts[f"{variant}: same verdict"] += 1
        else:
            details = f"{mode} gives {before}, but {after} for\n{other.source}"
            self.failures.append(Failure(variant, f"{mode} changes its verdict", details, case.source))


def _are_comparable(outcomes):
    """Return whether no outcome comes from a rejection, or from the time limit of the solver or of its search."""
    is_open = any(each.startswith(("rejected", "unknown")) for each in outcomes)
    return not is_open and outcomes != {"violated", "not proved"}


def _summary(case):
    truth = case.truth({})
    return truth.exhaustive and (len(truth.states), len(truth.findings), len(truth.vacuous))


def _outcome(case, mode, bounds):
    try:
        return MODES[mode][0](case, bounds)
    except ModelFailed as failed:
        case.confirm_trace(ERROR, failed.found, bounds)
        return "error"
    except ModelError as error:
        return f"rejected ({error.code})"


def _describe(error):
    if isinstance(error, MismatchError):
        return error.args
    # The frames of a forked worker are only text.
    *_, (module, function) = re.findall(r'(\w+)\.py", line \d+, in (\S+)', text := traceback.format_exc())
    return f"{type(error).__name__} in {module}.{function}", "\n".join(text.splitlines()[-24:])


LAYOUTS = "sparse", "packed", "wide"


def choose_modes(seed):
    """Return the modes for a seed. Machine code takes longer to compile than all the others take to run."""
    native = [mode for mode in MODES if mode.startswith("native")]
    layouts = [mode for mode in MODES if mode.startswith(LAYOUTS)]
    costly = (
        "native",
        *LAYOUTS,
        "command",
        "starved",
        "lean",
        "limits",
        "edits",
        "paths",
        "recovery-listed",
        *RECOVERY_MODES,
    )
    cheap = [mode for mode in MODES if not mode.startswith((*costly, "options"))]
    turns = [*native, "starved", *layouts, "edits", "paths", "options", "lean"]
    return [*cheap, *VARIANTS, turns[(seed - 24) % len(turns)]]


def choose_recovery_modes(seed):
    """Return the modes for a seed of the `recovery` family."""
    modes = ["exactly", "recovery", *RECOVERY_MODES]
    if seed % 4 == 0:
        modes.append("recovery-native")
    if seed % 4 == 2:
        modes.append("recovery-listed")
    if seed % 24 == 1:
        modes.append("native-automatic-recovery")
    return modes


def choose_limit_modes(seed):
    """Return the modes for a seed of the `limits` family."""
    return ["limits", ("limits-native", "limits-automatic", "limits-prove")[seed % 3]]


def choose_scenario_modes(seed):
    """Return the modes for a seed of the `scenarios` family: every command, but not always the costly ones."""
    modes = ["limits", "limits-automatic", "limits-prove", "limits-replay", "limits-stopped"]
    modes += ["limits-declared", "limits-added", "limits-allowed"]
    modes += ["limits-gate", "limits-gate-split", "limits-gate-honest"]
    if seed % 3 == 0:
        modes.append("limits-native")
    if seed % 3 == 1:
        modes.append("limits-options")
    if seed % 21 == 1:
        modes.append("limits-stopped-automatic")
    if seed % 21 == 2:
        modes.append("limits-stopped-prove")
    return modes


def choose_handover_modes(seed):
    """Return the modes for a seed of the `handovers` family."""
    modes = ["limits", "limits-automatic", "limits-prove", "limits-replay"]
    modes += ["limits-declared", "limits-added", "limits-allowed"]
    if seed % 6 == 0:
        modes.append("limits-native")
    if seed % 6 == 1:
        modes.append("limits-stopped")
    return modes


def choose_size_modes(_):
    """Return the modes of the `sizes` family, which all try other cluster sizes."""
    return ["limits-automatic", "limits-declared", "limits-added", "limits-allowed"]


def choose_twin_modes(seed):
    """Return the modes of a campaign for twins. A default check that passes takes the longest, so it is rare."""
    random = Random(f"{seed} twins")
    modes = ["exactly", "native", "recovery", "command"]
    if random.random() < 0.25:
        modes.append("command-pass")
    for name, twin in TWINS.items():
        if twin.keeps_states:
            modes += [f"{name}/exactly", f"{name}/recovery", f"{name}/{random.choice(TWIN_MODES)}"]
        else:
            modes.append(f"{name}/{TWIN_MODES[0]}")
    return modes


def compare(source, seed, modes, folder, case_class=Case):
    """Run those of the modes and variants that apply to a model. `seed` selects the variants."""
    comparison, case, known = Comparison(Counter(models=1)), case_class(source, folder), {}
    if not case.is_decided:
        comparison.counts["models too large for the oracle"] += 1
        return comparison
    place = "within" if case.truth({}).findings else "only above" if len(case.instances) > 1 else "not near"
    comparison.counts[f"models with a bug {place} the declared bounds"] += 1
    with counted_work():
        for mode in modes:
            if mode in VARIANTS:
                comparison.run_variant(case, mode, seed, known)
            elif "/" in mode:
                comparison.run_twin(case, mode, seed, known)
            elif MODES[mode][1](case):
                known[mode] = comparison.run(case, mode)
    return comparison
