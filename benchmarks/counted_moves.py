"""Run the command line, and count the moves that machine code leaves to CPython.

    python -P benchmarks/counted_moves.py FILE check model.py

FILE gets a byte for each such move, from all workers. This runs as a script, so that it works with the Python of
another checkout, from 0.6.0 on.
"""

from __future__ import annotations

import os
import sys
from typing import Any
from unittest.mock import patch

from quorate.checker.__main__ import main as run_command
from quorate.checker.engines.native.tables.local_tables import LocalTables


def main() -> None:
    """Run the command that follows the name of the file."""
    file = os.open(sys.argv.pop(1), os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    decide = LocalTables.decide

    def count_and_decide(*arguments: Any) -> int:
        os.write(file, b".")
        return decide(*arguments)

    with patch.object(LocalTables, "decide", count_and_decide):
        run_command()


if __name__ == "__main__":
    main()
