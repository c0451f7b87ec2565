"""Print, as JSON, the time that each search of a check with automatic bounds takes before its first state.

It is a script, so that the Python of another checkout can run it. Only searches at a cluster size that an earlier one
has used are listed: the first at each size has to compile.
"""

from __future__ import annotations

import json
import sys
from typing import Any
from unittest.mock import patch


def main() -> None:
    """Check Raft and observe its jobs."""
    from quorate.checker import check_for
    from quorate.checker.strategies.auto_bounds.search import AutoBoundsSearch
    from quorate.models.raft import Raft

    handle, sizes, seconds = AutoBoundsSearch._handle_result, set[tuple[int, bool]](), list[float]()

    def observe(search: AutoBoundsSearch, outcome: Any) -> None:
        job = outcome.job
        if outcome.result is not None and outcome.result.exhaustive and not job.walks:
            size = job.parameters["servers"], job.any_messages
            seconds.extend([outcome.setup_seconds] * (size in sizes))
            sizes.add(size)
        handle(search, outcome)

    with patch.object(AutoBoundsSearch, "_handle_result", observe):
        result = check_for(Raft(), recovery=False)
    json.dump({"verdict": result.verdict.value, "start_seconds": seconds}, sys.stdout)


if __name__ == "__main__":
    main()
