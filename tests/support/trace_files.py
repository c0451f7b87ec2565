"""The schema of exported traces, and the replay of a stored one."""

from __future__ import annotations

import json
from pathlib import Path

from jsonschema import Draft202012Validator

from quorate.checker.semantics import System
from quorate.traces import replay, write

ITF = Draft202012Validator(json.loads((Path(__file__).parents[1] / "traces/itf-schema.json").read_text()))


def replay_on(trace, protocol):
    return replay(write(trace), System(protocol))
