"""CPU time and peak memory of `quorate follow` on etcd logs, relative to a baseline command.

`benchmarks/etcd/build /tmp/cluster` builds the program, and `/tmp/cluster -seed 7 -lines N` writes such a log.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess


def measure(program: str, log: str, *options: str) -> tuple[int, float, int]:
    """Return the lines, CPU seconds and peak megabytes (on Linux) of a run, which must accept the log."""
    command = [program, "follow", log, "--model", "raft.etcd", "--format", "json", *options]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None
        output = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    if status:
        raise SystemExit(f"{program} did not accept {log}")
    return json.loads(output)["lines"], usage.ru_utime + usage.ru_stime, usage.ru_maxrss // 1024


def main() -> None:
    """Print a table row for each log."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("logs", nargs="+", metavar="LOG")
    parser.add_argument("--baseline", help="another quorate executable (default: this one with --no-properties)")
    arguments = parser.parse_args()
    print("| lines | CPU s | MB | baseline CPU s | baseline MB | CPU ratio |\n|---|---|---|---|---|---|")
    for log in arguments.logs:
        lines, seconds, memory = measure("quorate", log)
        options = () if arguments.baseline else ("--no-properties",)
        _, base, base_memory = measure(arguments.baseline or "quorate", log, *options)
        print(
            f"| {lines:,} | {seconds:.1f} | {memory} | {base:.1f} | {base_memory} | {seconds / base:.1f} |", flush=True
        )


if __name__ == "__main__":
    main()
