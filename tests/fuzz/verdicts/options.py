"""A mode that adds options to the default check. Without `--exactly`, none may lose a bug whose bounds it admits."""

import json
import tempfile
from contextlib import chdir
from pathlib import Path
from random import Random

from quorate.checker import Limits, Scale, check
from quorate.checker.core import ModelFailed
from quorate.testing import assert_holds

from ...support.commands import quorate
from ..differential import MismatchError
from .work import brief_goal_checks

OPTIONS = (
    {},
    {"engine": "reference"},
    {"engine": "native"},
    {"max-depth": 10_000},
    {"max-states": 10_000_000},
    {"disk": "spill"},
    {"checkpoint": "saved"},
    {"symmetry": True},
    {"any-messages": True},
    {"time-limit": 600},
)

LIMITS = ({"time": 0.1}, {"time": 1}, {"time-limit": 1}, {"max-depth": 2}, {"max-states": 3}, {"state-limit": 30})
"""With these, a check may be inconclusive."""

ARGUMENTS = (
    {},
    {"engine": "reference"},
    {"any_messages": True},
    {"limits": Limits(depth=10_000)},
    {"scale": Scale(disk="spill")},
)


def with_options(case, _=None):
    """Find a bug with the default check, and then with some of its bounds pinned, in each way to ask for a check."""
    random = Random(case.source)
    with tempfile.TemporaryDirectory(dir=case.folder) as folder, chdir(folder), brief_goal_checks():
        Path("model.py").write_text(case.source)
        default = quorate("check model.py --format json")
        if default.exit_code != 1:
            return "no violation"
        found = json.loads(default.stdout)["violation"]["trace"]["parameters"]
        declared = case.model().parameters
        numbers = sorted(name for name in declared if type(found[name]) is int)

        def choose_pins():
            # One that stays at its default leaves the most to the automatic bounds.
            kept = [name for name in numbers if found[name] == declared[name]]
            names = random.sample(kept or numbers, min(len(kept or numbers), random.randint(1, 2)))
            return {name: found[name] for name in names}

        _run_command(case, choose_pins(), random.choice(OPTIONS), (1,))
        _run_command(case, {}, random.choice(OPTIONS), (1,))
        _run_command(case, random.choice([{}, choose_pins()]), random.choice(LIMITS), (1, 3))
        _run_configuration(case, choose_pins(), random.choice(OPTIONS))
        _call_check(case, random.choice([{}, choose_pins()]), random.choice(ARGUMENTS))
        _call_assertion(case, choose_pins())
    return "violated"


def _run_command(case, pins, options, statuses):
    words = [f"-p {name}={value}" for name, value in pins.items()]
    words += [f"--{name}" if value is True else f"--{name} {value}" for name, value in options.items()]
    command = f"check model.py {' '.join(words)}"
    _confirm_status(case, command, quorate(command), statuses)


def _run_configuration(case, pins, options):
    parameters = ", ".join(f"{name} = {value}" for name, value in pins.items())
    keys = "".join(f"{name} = {json.dumps(value)}\n" for name, value in options.items())
    table = f'[[check]]\nname = "model"\nmodel = "model.py"\nparameters = {{ {parameters} }}\n{keys}'
    Path("quorate.toml").write_text(table.replace('"saved"', '"configured"'))
    _confirm_status(case, f"ci\n{table}", quorate("ci"), (1,))


def _confirm_status(case, command, outcome, statuses):
    if outcome.exit_code not in statuses:
        what = "wrong pass" if outcome.exit_code == 0 else f"exit status {outcome.exit_code}"
        raise MismatchError(f"{what} with options", f"quorate {command}\n{outcome.output}\n{case.source}")


def _call_check(case, pins, arguments):
    try:
        result = check(case.model(**pins), **arguments)
    except ModelFailed as error:
        raise MismatchError("error with arguments", f"{error.what} with {pins} {arguments}\n{case.source}") from error
    if not result.violation:
        raise MismatchError(f"{result.verdict.value} with arguments", f"{pins} {arguments}\n{result}\n{case.source}")
    used = result.violation.trace.system.protocol.parameters
    if any(used[name] != value for name, value in pins.items()):
        raise MismatchError("a pinned parameter has changed", f"{pins} became {used}\n{case.source}")


def _call_assertion(case, pins):
    try:
        assert_holds(case.model(**pins))
    except AssertionError:
        return
    raise MismatchError("wrong pass of assert_holds", f"{pins}\n{case.source}")
