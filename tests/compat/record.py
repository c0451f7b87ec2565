"""Record the installed quorate as a release: `python -m tests.compat.record LABEL [PREFIX...]`.

This adds the names that the manual teaches to the API snapshot, and writes the files that `releases/LABEL` lacks, or
those whose names begin with a prefix. It never removes a name or overwrites a stored file.
"""

import json
import shutil
import sys
import tempfile
from contextlib import chdir
from pathlib import Path

from click.testing import CliRunner

from quorate import checker
from quorate.checker.cli import main
from quorate.models.raft import Raft
from quorate.models.raft.lease import LeaseRaft

from .api import SECTIONS, read_snapshot, still_works

HERE = Path(__file__).parent
DEPTH = 4

TRACES = {
    "lock": "check lock.py -p crashes=1 --engine reference",
    "induction": "prove lock.py --invariant exclusive -p crashes=0 --jobs 1",
    "renamed-field": "check mutant:raft-steps-down-with-free-vote --engine reference",
    "parcels": "check parcels.py --exactly -p most=1",
    "lasso": "check door.py --exactly --engine reference",
    "stuck": "check mutant:two-phase-commit-blocks --engine reference",
    "faults": "check notary.py --engine reference",
    "timed": "check mutant:lease-lock-restarts-at-once --exactly",
}
OUTPUTS = {
    "result-holds": "check lock.py -p crashes=0 --engine reference --accept untaken-step --format json",
    "result-violated": "check lock.py -p crashes=1 --engine reference --format json",
    "proof": "prove lock.py --invariant exclusive --jobs 1 --format json",
    "replay": "replay trace-lock.json --model lock.py --format json",
    "shrink": "shrink trace-lock.json --model lock.py --format json",
    "itf": "export trace-lock.json --model lock.py --format itf",
    "script": "export trace-lock.json --model lock.py --format script",
    "script-faults": "export trace-faults.json --model notary.py --format script",
    "layout": "layout lock.py --format json",
    "list": "list peterson --format json",
    "follow-accepted": "follow lock.jsonl --model lock.py --format json",
    "follow-rejected": "follow rejected.jsonl --model lock.py --format json",
    "comparison": "compare lock.py lock.py -p clients=1 --exactly --format json",
    "mutation": "mutate lock.py -p clients=2 --exactly --any-messages --format json",
    "cost": "cost raft -p servers=2 --format json",
    "case": "ci --report jsonl=report.jsonl",
}
CHECKPOINTS = {
    "lock": "check lock.py --exactly",
    "two-phase": "check two-phase-commit -p managers=3 --exactly --symmetry",
    "raft-any": "check raft -p servers=2 -p terms=1 --exactly --any-messages",
    "candidate": "check raft --with patient.py -p servers=2 -p terms=1 --exactly",
    "paxos": "check paxos -p ballots=1 --exactly --symmetry",
    "lease": "check raft.lease -p terms=1 --exactly --any-messages",
    "timed": "check lease_lock --exactly",
    "parcels": "check parcels.py --exactly",
}
# On the command line, a depth limit would bound the network.
UNBOUNDED = {"raft-any": Raft(servers=2, terms=1), "lease": LeaseRaft(terms=1)}


def run(command):
    """Run a command line in this process."""
    return CliRunner().invoke(main, command.split(), prog_name="quorate")


def output_of(command, done):
    return Path("report.jsonl").read_text() if "--report" in command else done.stdout


def record_api():
    for section, describe in SECTIONS.items():
        file = HERE / "snapshot" / f"{section}.tsv"
        stored = read_snapshot(file)
        for key, details in describe().items():
            if section != "python":
                stored[key] = sorted({*stored.get(key, ()), *details})
            elif key not in stored or still_works(key, stored[key]):
                stored[key] = details
        file.write_text("".join("\t".join((key, *details)) + "\n" for key, details in sorted(stored.items())))


def record_files(release, prefixes):
    def missing(kind, commands, suffix=""):
        paths = {release / f"{kind}-{name}{suffix}": command for name, command in commands.items()}
        return [(path, each) for path, each in paths.items() if path.name.startswith(prefixes) and not path.exists()]

    def store(path, text):
        path.write_text(text.replace(f"{Path.cwd()}/", ""))

    for name in ("lock", "faults"):
        run(f"{TRACES[name]} --trace trace-{name}.json")
    for path, command in missing("trace", TRACES, ".json"):
        run(f"{command} --trace new.json")
        store(path, Path("new.json").read_text())
    for path, command in missing("output", OUTPUTS, ".txt"):
        done = run(command)
        assert done.exit_code in (0, 1), done.output
        store(path, output_of(command, done))
    for path, command in missing("checkpoint", CHECKPOINTS):
        if protocol := UNBOUNDED.get(path.name.removeprefix("checkpoint-")):
            checker.check(
                protocol, any_messages=True, limits=checker.Limits(depth=DEPTH), scale=checker.Scale(path.name)
            )
        else:
            run(f"{command} --checkpoint {path.name} --max-depth {DEPTH}")
        shutil.copytree(path.name, path, ignore=shutil.ignore_patterns("*.lock"))
        result = json.loads(run(f"{command} --checkpoint {path.name} --resume --format json").stdout)
        expected = {key: result[key] for key in ("verdict", "distinct_states", "depth", "resumed_depth")}
        store(path / "expected.json", json.dumps(expected) + "\n")


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    target, wanted = HERE / "releases" / sys.argv[1], tuple(sys.argv[2:])
    target.mkdir(parents=True, exist_ok=True)
    if not wanted:
        record_api()
    with tempfile.TemporaryDirectory() as work, chdir(work):
        shutil.copytree(HERE / "inputs", work, dirs_exist_ok=True)
        record_files(target, wanted or ("",))
