"""Logs held against a model, from their first line to their last, or to the first that nothing explains."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from enum import Enum

from ..models.language import ModelError, Protocol
from ..traces import Trace
from ..traces.why import explain_failure
from .coverage import Coverage, coverage
from .ledger import Ledger
from .limits import TooMuch
from .order import Order
from .plain import Plain
from .readers import Reader, shipped_for
from .reading import Reading
from .refusal import Refusal, refusal
from .runs import latest_run
from .sense import mistake
from .words import Observation


class Verdict(Enum):
    """What became of a log: the model does what it says, or not; or it cannot be found out."""

    ACCEPTED = "accepted"
    REFUSED = "refused"
    INCONCLUSIVE = "inconclusive"


@dataclass(frozen=True)
class Followed:
    """How far logs were followed, and what the first line is that the model does not explain.

    `lines` are those that were read, `observations` what they say. `reason` is why a run decides nothing, and `instead`
    what to do about it. `trace` is the end of the run that the model took, as far as its steps go in one order.
    """

    verdict: Verdict
    logs: tuple[str, ...]
    lines: int
    observations: int
    refusal: Refusal | None = None
    trace: Trace | None = None
    reason: str = ""
    instead: str = ""
    coverage: Coverage | None = None
    warnings: tuple[str, ...] = ()
    model: str = ""
    interrupted: bool = False


def follow(
    logs: Sequence[str],
    protocol: Protocol,
    reader: Reader | None = None,
    unlogged: Iterable[str] = (),
    grows: bool = False,
    ends: tuple[type[BaseException], ...] = (KeyboardInterrupt,),
) -> Followed:
    """Follow logs through a model: one, or several without a common clock.

    Without a reader, that of the model is taken if one ships with it, else each line says it in the words themselves.
    Steps that are `unlogged` are looked for where they are missed. A log that `grows` is waited for until one of `ends`
    is raised. Errors: `ModelError` for a log that cannot be read, or that names what the model has not.
    """
    run = Run(logs, protocol, reader, frozenset(unlogged), grows)
    try:
        return run.followed()
    except ends as end:
        if not grows:
            return replace(run.undecided(str(end) or "interrupted"), interrupted=isinstance(end, KeyboardInterrupt))
    return run.finished()


class Run:
    """One run through some logs, which can be asked at any time how far it is."""

    def __init__(
        self, logs: Sequence[str], protocol: Protocol, reader: Reader | None, unlogged: frozenset[str], grows: bool
    ) -> None:
        self._ledger = Ledger(protocol, unlogged)
        chosen = reader or shipped_for(protocol) or Reader(Plain(self._ledger.words))
        self._readings = [Reading(name, chosen, grows) for name in logs]
        self._order = Order(self._readings, self._ledger.post)
        self._searches = bool(unlogged)
        self._observations = 0
        self._is_busy = False

    def followed(self) -> Followed:
        """Go on to the end, or to what nothing explains. Errors: as `follow`."""
        try:
            refused = next((each for each in self._order if not self._explained(*each)), None)
        except TooMuch as limit:
            return self.undecided(limit.why, limit.instead)
        return self.accepted() if refused is None else self._refused(*refused)

    def _explained(self, reading: Reading, seen: Observation) -> bool:
        self._ledger.post.reading = reading
        self._is_busy = True
        try:
            found = self._ledger.follow(seen)
            self._observations += found
            self._is_busy = False
            return found
        except TooMuch:
            raise
        except ModelError as error:
            raise reading.here(error) from error
        except Exception as error:
            raise reading.here(mistake(self._ledger, seen) or _failed(error)) from error

    def finished(self) -> Followed:
        """What came of growing logs, if they end here."""
        self._end()
        return self.accepted() if self._is_busy else self.followed()

    def _end(self) -> None:
        """Wait for no line any more."""
        for reading in self._readings:
            reading.ends = True

    # -- how far it is -------------------------------------------------------------------------------------------------

    def accepted(self) -> Followed:
        """All that was read is explained; if that is nothing at all, it says nothing."""
        if self._observations:
            return self._told(Verdict.ACCEPTED)
        return self.undecided(
            "no line says anything of a process", "look whether the reader knows the lines of this log"
        )

    def undecided(self, reason: str, instead: str = "") -> Followed:
        """The run ends without a verdict."""
        return replace(self._told(Verdict.INCONCLUSIVE), reason=reason, instead=instead)

    def _refused(self, reading: Reading, seen: Observation) -> Followed:
        wrong = mistake(self._ledger, seen)
        if wrong is not None:
            raise reading.here(wrong)
        self._end()
        forgot = self._ledger.post.guessed  # before hints look for more
        found = replace(self._told(Verdict.REFUSED), trace=latest_run(self._ledger))
        found = replace(found, refusal=refusal(self._ledger, reading, seen))
        if self._searches:
            return replace(found, verdict=Verdict.INCONCLUSIVE, reason=_SEARCHED)
        if self._order.guessed or forgot:
            reason = _GUESSED if self._order.guessed else _FORGOT
            return replace(found, verdict=Verdict.INCONCLUSIVE, reason=reason, instead=_TELL_MESSAGES)
        return found

    def _told(self, verdict: Verdict) -> Followed:
        shown = coverage(self._ledger)
        warnings = [f"{each.place} is cut off, and left out" for each in self._readings if each.cut]
        if self._observations and not any(shown.compared.values()):
            warnings.append("the log tells no value of any field, so that nothing was compared")
        warnings += (f"the log may break the assumption {name}: {_ALONE}" for name in self._ledger.shape.assumptions)
        names = tuple(each.name for each in self._readings)
        lines = sum(each.line for each in self._readings)
        return Followed(verdict, names, lines, self._observations, coverage=shown, warnings=tuple(warnings))


_ALONE = "each process is followed alone, and it speaks of all at once"
_SEARCHED = "no steps were found that the log leaves out and that would explain it; there may be some"
_GUESSED = "the logs have no common clock, and several messages can be the one that a process received"
_FORGOT = (
    "a process may have received a message from long ago that is not known any more, and not the latest one like it"
)
_TELL_MESSAGES = "log all fields of the messages that are received"


def _failed(error: Exception) -> ModelError:
    stop = explain_failure(error)[0]
    return ModelError(
        "failed-model",
        f"the model raised {type(error).__name__}: {error}" + (f" at {stop.file}:{stop.line}" if stop.line else ""),
        because="it has no answer to what the log says",
        instead="raise the parameter that bounds the keys of a map, if that is what is missing, or mend the model",
    )
