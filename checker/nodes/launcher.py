"""The parent of a node program. It runs as a script in a supervised worker, so it imports nothing from quorate.

The program joins the worker's process group, which dies with quorate, even if the program hangs or has children.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys


def main(report: int, folder: str, command: list[str]) -> None:
    """Run a command, then write its status, or the reason that it cannot run, to the descriptor `report`."""
    try:
        program = subprocess.Popen(command, cwd=folder or None)
    except OSError as error:
        outcome = str(error.strerror).lower()
    else:
        os.close(0)
        os.close(1)
        outcome = str(program.wait())
    os.write(report, outcome.encode())
    os.killpg(0, signal.SIGKILL)


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2], sys.argv[3:])
