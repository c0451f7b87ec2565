"""Put a slip and an edit through the strict gate, `quorate ci --compare`, together and in turn."""

import tempfile
from contextlib import chdir
from pathlib import Path
from random import Random

from ....support.commands import git, quorate
from ...differential import MismatchError
from .versions import EDIT, SLIP

CHECK = '[[check]]\nname = "model"\nmodel = "model.py"\nstrict = true\n'
EXACTLY = 'exactly = true\nengine = "reference"\n'

GREEN, RED, WARNED, UNDECIDED = 0, 1, 2, 3
"""The exit statuses. `WARNED` is also that of a step which exceeds a declared limit. `UNDECIDED` needs an open run."""


class Gate:
    """The gate on the versions of a case."""

    def __init__(self, case):
        self._case = case
        self._configuration = CHECK
        # The default check costs more. It runs where a bug may need higher bounds, and on a quarter of the others.
        if not case.search_bounds and Random(case.source).random() < 0.75:
            self._configuration += EXACTLY

    def run(self, base, change):
        """Return the outcome of the command for a change between two versions, given by their tags."""
        with tempfile.TemporaryDirectory(dir=self._case.folder) as folder, chdir(folder):
            Path("quorate.toml").write_text(self._configuration)
            Path("model.py").write_text(self._write(base))
            git(Path(), "init", "-b", "main")
            git(Path(), "add", "-A")
            git(Path(), "commit", "-m", "Add the model")
            Path("model.py").write_text(self._write(change))
            outcome = quorate("ci --compare main")
        is_open = outcome.exit_code == UNDECIDED and "to settle" in outcome.output
        if outcome.exit_code not in (GREEN, RED, WARNED) and not is_open:
            raise MismatchError(f"exit status {outcome.exit_code}", self.describe(outcome))
        return outcome

    def _write(self, tags):
        """Return the source of a version. If no version passes without declarations, it has them."""
        version = self._case.version(*tags)
        return version.declared().source if version.needs_author else version.source

    def describe(self, *outcomes):
        return "\n".join([*(outcome.output for outcome in outcomes), self._configuration])


def honest_edit(case, _):
    """Require that an honest edit is green. A warning may fail it only if that fails the base too."""
    gate = Gate(case)
    outcome = gate.run([], [EDIT])
    if outcome.exit_code == GREEN:
        return "green"
    if outcome.exit_code == WARNED and gate.run([], []).exit_code == WARNED:
        return "base warns"
    raise MismatchError("an honest edit is red", gate.describe(outcome))


def edit_with_slip(case, _):
    """Require that one change with both is red, if the base's monitors fail on the protocol with the slip."""
    if case.version(SLIP).broken_bounds is None:
        return "no bug"
    gate = Gate(case)
    outcome = gate.run([], [EDIT, SLIP])
    if outcome.exit_code == GREEN:
        raise MismatchError("green for an edit with a slip", gate.describe(outcome))
    return "red" if outcome.exit_code == RED else f"red with status {outcome.exit_code}"


def edit_then_slip(case, _):
    """Require the same of at least one of two changes in turn."""
    if case.version(SLIP).broken_bounds is None:
        return "no bug"
    gate = Gate(case)
    first = gate.run([], [EDIT])
    if first.exit_code != GREEN:
        return "edit is red"
    second = gate.run([EDIT], [EDIT, SLIP])
    if second.exit_code == GREEN:
        raise MismatchError("green for an edit and then a slip", gate.describe(first, second))
    return "slip is red"
