"""The request for a proof that every entry point builds: the command line, `quorate.toml` and Python."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class ProofRequest:
    """A user's options; see `quorate.checker.prove`. The default request is plain `quorate prove MODEL`."""

    invariants: tuple[str, ...] | None = None
    lemmas: tuple[str, ...] | None = None
    houdini: tuple[str, ...] = ()
    infer: bool | None = None
    unbounded: tuple[str, ...] = ()
    any: tuple[str, ...] = ()
    k: int = 1
    time_limit: float | None = None
    seconds: float | None = None
    seed: int = 0
    jobs: int | None = None

    @property
    def named(self) -> tuple[str, ...]:
        """The properties that the user named, in any role."""
        return (*(self.invariants or ()), *(self.lemmas or ()), *self.houdini)

    def arguments(self) -> Iterator[str]:
        """Yield the arguments of `quorate prove` for the options that a configuration can set."""
        for name in self.invariants or ():
            yield from ("--invariant", name)
        values = {
            "--unbounded": ",".join(self.unbounded),
            "--any": ",".join(self.any),
            "--time-limit": _format_seconds(self.time_limit),
            "--time": _format_seconds(self.seconds),
            "--seed": self.seed,
            "--jobs": self.jobs,
        }
        for option, value in values.items():
            if value:
                yield from (option, str(value))


def _format_seconds(seconds: float | None) -> str:
    return f"{seconds:f}".rstrip("0").rstrip(".") if seconds else ""
