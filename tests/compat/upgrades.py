"""Regenerate `checker/definitions/upgrades.json`: `python -m tests.compat.upgrades`.

Run it after rewriting a bundled property or goal, provided that the new one says no less. It compares the definitions
that each release stores in a trace with today's.
"""

import json
import subprocess
import sys

from quorate.benchmarks.builds import ROOT, environment_for, export
from quorate.checker.definitions.model import Definitions
from quorate.checker.definitions.parts import NO_RENAMES, Definition, Part, list_changes
from quorate.checker.definitions.stored import REWRITTEN_FORMS
from quorate.checker.definitions.upgrades import TABLE, identify_difference
from quorate.checker.loading.bundled import everything

RELEASES = ("542dae43", "36ad632b", "4b5b9c30")
"""The releases whose traces have definitions."""

LIST_DEFINITIONS = """
import json
from quorate.checker.definitions.model import Definitions
from quorate.checker.loading.bundled import everything
for bundled in everything():
    definitions = Definitions(bundled.model(), has_witnesses=False)
    for kind, name in definitions.keys:
        if kind in ("property", "recovery goal"):
            parts = definitions.get((kind, name)).parts + definitions.list_steps()
            print(json.dumps([bundled.name, kind, name, parts, sorted(definitions.outline.known)]))
"""


def list_released(release):
    command = [sys.executable, "-P", "-c", LIST_DEFINITIONS]
    output = subprocess.check_output(command, env=environment_for(export(release), ROOT / "build/cache"), text=True)
    return map(json.loads, output.splitlines())


def main():
    today = {bundled.name: Definitions(bundled.model(), is_stored=True) for bundled in everything()}
    table = {}
    for release in RELEASES:
        for model, kind, name, parts, known in list_released(release):
            if model not in today or (kind, name) not in today[model].keys:
                continue
            parts = tuple(Part(*part[:-1], REWRITTEN_FORMS.get(part[-1], part[-1])) for part in parts)
            old = Definition(parts, frozenset(known).union(*(part.names for part in parts)))
            parts = today[model].get((kind, name)).parts + today[model].list_steps()
            new = Definition(parts, today[model].outline.known.union(*(part.names for part in parts)))
            for changed in filter(None, list_changes(old, new, NO_RENAMES)):
                table[identify_difference(name, changed)] = name
    TABLE.write_text(json.dumps(dict(sorted(table.items(), key=lambda row: row[::-1])), indent=0) + "\n")


if __name__ == "__main__":
    main()
