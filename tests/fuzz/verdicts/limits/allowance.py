"""Run the commands with `--allow-inconclusive`. That excuses a search which fell short, but never a failing run."""

import tempfile
from contextlib import chdir
from pathlib import Path

from ....support.commands import quorate
from ...differential import MismatchError

CONFIGURATION = '[[check]]\nname = "model"\nmodel = "model.py"\nallow-inconclusive = true\n'
EXACTLY = 'exactly = true\nengine = "reference"\n'

RED = (1, 2, 3)
"""The exit statuses of a violation, of a step beyond a declared limit, and of an open run."""


def allow_inconclusive(case, _):
    """Require that no command exits with 0 for a version that has a failing run. Return the statuses."""
    statuses = set()
    for twin in case.twins:
        if twin.broken_bounds is not None or twin.needs_author:
            statuses |= _run_commands(twin)
    return "exit " + " and ".join(map(str, sorted(statuses))) if statuses else "not red"


def _run_commands(case):
    commands = ["check model.py --allow-inconclusive", "ci"]
    configuration = CONFIGURATION
    if case.is_broken or case.needs_author:  # so the declared bounds suffice
        commands[0] += " --exactly --engine reference"
        configuration += EXACTLY
    statuses = set()
    with tempfile.TemporaryDirectory(dir=case.folder) as folder, chdir(folder):
        Path("quorate.toml").write_text(configuration)
        Path("model.py").write_text(case.source)
        for command in commands:
            statuses.add(_confirm_red(case, command, quorate(command)))
        # A proof that the solver has merely not finished may pass.
        if case.is_broken or case.needs_author:
            command = "prove model.py --no-infer --jobs 1 --allow-inconclusive"
            outcome = quorate(command)
            if "to settle" in outcome.output or "The trace:" in outcome.output:
                statuses.add(_confirm_red(case, command, outcome))
    return statuses


def _confirm_red(case, command, outcome):
    is_usage_error = outcome.exit_code == 2 and "error[outside-domain]" not in outcome.output
    if outcome.exit_code not in RED or is_usage_error:
        details = f"quorate {command}\n{outcome.output}\n{case.source}"
        raise MismatchError(f"{command.split()[0]} exits with {outcome.exit_code} for a failing run", details)
    return outcome.exit_code
