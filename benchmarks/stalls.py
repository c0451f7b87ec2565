"""Count the stalls whose explanation names a line that the fix changes.

    python -m benchmarks.stalls [NAME ...] [--traces FOLDER]

The stalls are those of `cases/stalls` and the mutants that miss a recovery goal. A fix is the twin of a case, or the
removal of a mutant. It changes the lines of the methods that it replaces. With `--traces`, each counterexample is found
only once, and replayed from that folder afterwards.
"""

from __future__ import annotations

import argparse
import inspect
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path
from types import FunctionType
from typing import NamedTuple

from quorate.checker import Result, check, check_for, replay
from quorate.checker.loading.model import load
from quorate.models.language import Protocol
from quorate.models.language.recovery import recovery_goals
from quorate.models.mutants import STUCK_MUTANTS
from quorate.traces.moments import Reason, StallPart

from .cases import CASES_FOLDER

HELD_OUT = (
    "fragment_out_of_order",
    "lock_never_released",
    "raft-stays-joint",
    "raft-waits-for-lost-snapshot",
    "raft-candidate-ignores-pre-vote",
    "tendermint-waits-for-all",
    "zab-refuses-to-start",
)
"""The stalls on which the explanation must not be tuned."""


class Stall(NamedTuple):
    """A model, the search for its stuck state, and the methods that its fix replaces. Those are None without a fix."""

    name: str
    model: type[Protocol]
    search: Callable[[], Result]
    replaced: Sequence[FunctionType] | None


def list_stalls() -> Iterator[Stall]:
    """Yield the cases, and then the mutants."""
    for file in sorted((CASES_FOLDER / "stalls").glob("[a-z]*.py")):
        if not file.stem.endswith("_fixed"):
            model, twin = load(str(file), []).model, file.with_stem(f"{file.stem}_fixed")
            search = partial(check_for, model(), properties=[goal.name for goal in recovery_goals(model)])
            yield Stall(file.stem, model, search, list(_list_overridden(twin)) if twin.exists() else None)
    for name, mutant in STUCK_MUTANTS.items():
        goals = [str(mutant.breaks)]
        search = partial(check, mutant.instance(), properties=goals, recovery=True, exactly=True, symmetry=True)
        yield Stall(name, mutant.protocol, search, list(filter(inspect.isfunction, vars(mutant.changed).values())))


def _list_overridden(twin: Path) -> Iterator[FunctionType]:
    module = inspect.getmodule(load(str(twin), []).model)
    for _, cls in inspect.getmembers(module, inspect.isclass):
        if inspect.getmodule(cls) is module:
            yield from filter(inspect.isfunction, (getattr(cls.__base__, name, None) for name in vars(cls)))


def is_inside(reason: Reason, method: FunctionType) -> bool:
    """Return whether a reason has a line of a method."""
    if method.__name__.startswith("__") or Path(reason.file).name != Path(method.__code__.co_filename).name:
        return False
    lines, first = inspect.getsourcelines(method)
    return first <= reason.line < first + len(lines)


def explain(stall: Stall, folder: Path | None) -> tuple[Sequence[Reason], float]:
    """Return the reasons of a stall, and the CPU seconds of a replay with them. Raises: `SystemExit` if it is gone."""
    saved = folder / f"{stall.name}.json" if folder else None
    if saved and saved.exists():
        text = saved.read_text(encoding="utf-8")
    elif violation := stall.search().violation:
        text = violation.trace.export("json")
    else:
        raise SystemExit(f"{stall.name} does not get stuck")
    if saved:
        saved.parent.mkdir(parents=True, exist_ok=True)
        saved.write_text(text, encoding="utf-8")
    started = time.process_time()
    return replay(text, stall.model).why, time.process_time() - started


def main() -> None:
    """Print a row for each stall, and the counts."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").split("\n")[0])
    parser.add_argument("names", nargs="*", metavar="NAME", help="a case or a mutant (default: all)")
    parser.add_argument("--traces", type=Path, metavar="FOLDER", help="where to keep the counterexamples")
    arguments = parser.parse_args()
    stalls = {stall.name: stall for stall in list_stalls()}
    if unknown := [name for name in arguments.names if name not in stalls]:
        parser.error(f"there is no stall {unknown[0]}; choose from {', '.join(stalls)}")
    print("| stall | stopped by | experiment | names the fix | CPU s to replay |\n|---|---|---|---|--:|")
    answers: dict[str, list[bool]] = {"tuned on": [], "held out": []}
    for name in arguments.names or stalls:
        reasons, seconds = explain(stalls[name], arguments.traces)
        causes = [reason for reason in reasons if reason.part is StallPart.OBSTACLE]
        experiment = "".join(reason.expression for reason in reasons if reason.part is StallPart.EXPERIMENT)
        answer, replaced = "it has none", stalls[name].replaced
        if replaced is not None:
            is_named = any(is_inside(cause, method) for cause in causes for method in replaced)
            answers["held out" if name in HELD_OUT else "tuned on"].append(is_named)
            answer = "yes" if is_named else "no"
        first = f"`{causes[0].summary}`" if causes else ""
        print(f"| `{name}` | {first} | {experiment} | {answer} | {seconds:.1f} |", flush=True)
    for group, named in answers.items():
        print(f"\n{group}: {sum(named)} of {len(named)}")


if __name__ == "__main__":
    main()
