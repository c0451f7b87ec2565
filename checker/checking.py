"""Check a protocol: explore all of its states, or take random walks through them."""

from __future__ import annotations

from collections.abc import Iterable

from ..models.language import Protocol
from ..traces import Source
from .engines import Engine, explorer, run_by
from .native.engine import NativeExplorer
from .problem import CompiledProblem, asking, compile_problem
from .search import Kept, Limits, Options, Progress, Result, Scale
from .unbounded import freely_if_possible


def check(
    protocol: Protocol,
    *,
    properties: Iterable[str] | None = None,
    never: str | None = None,
    symmetry: bool = False,
    deadlock: bool = False,
    without: Iterable[str] = (),
    begin: Source | None = None,
    go_on: bool = False,
    any_messages: bool = False,
    limits: Limits | None = None,
    scale: Scale | None = None,
    engine: Engine = "auto",
    threads: int | None = None,
    cached: bool = True,
    progress: Progress = lambda statistics: None,
) -> Result:
    """Explore every state of a protocol within its bounds: `check(Raft(servers=3, terms=2))`.

    `properties` names those to check, by default all but the lemmas. `never` is an expression in the model's own words,
    such as `"any(s.role is Role.LEADER for s in self.servers)"`: the counterexample is a shortest run to a state that
    satisfies it; it is checked alone unless `properties` are named.
    `symmetry` merges states that differ only in the names of interchangeable processes and symbols; `deadlock` reports
    a state without successors; `without` names steps that are never taken, `("servers.timeout", "crash")`; `go_on`
    finds a shortest counterexample for each property, not just for the first that breaks; `limits` end a run
    *inconclusive*.
    `begin` is a trace at whose last state the search begins, instead of the initial ones: its steps are taken again,
    and what is found is one run with them. Then *holds* speaks of what can be reached from there, and of nothing else.
    With `any_messages` the bounds on messages are not used: any number is under way, each received any number of times
    or never; what is found there is a run of the protocol with as many as it takes, perhaps not the shortest. States
    are merged under symmetry anyway. Where messages have to be bounded the result says why.
    `engine` is `native` (machine code, with all cores or so many `threads`; what was compiled is kept on disk if
    `cached`), `reference` (the model's Python, the meaning of a run), or `auto`: native where the model allows it.
    `scale` gives the native one checkpoints, a disk or a cluster; it then ends the level in which it finds something.
    Errors: `ModelError` if it is no model, or has nothing to check; its subclass `ModelFailed`, with a trace, if it
    fails while it runs; `SelfCheckFailed` if a counterexample does not replay, which is our own fault.
    """
    options = Options((limits or Limits()).begun(), deadlock, go_on, progress, threads, cached)
    kept = Kept.of(begin)
    protocol, names = asking(protocol, properties, never)
    asked = compile_problem(protocol, names, deadlock=deadlock, symmetry=symmetry, without=without, begin=kept)
    if scale is not None:
        from .scaling import check_at  # with numpy, which takes longer to load than a small check does

        return check_at(scale, engine, asked, options, any_messages=any_messages)

    def run(compiled: CompiledProblem, bounded: str = "") -> Result:
        return run_by(engine, compiled, options, explorer, NativeExplorer).result()

    return freely_if_possible(asked, run, options) if any_messages else run(asked)
