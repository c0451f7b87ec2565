"""The Python entry points. Each one only translates its arguments into a request."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ...models.language import Protocol
from ...models.language.protocol import explicit_parameters
from ...traces import Source
from ..core import Limits, Progress, Result, Scale, WalkOptions
from ..runtime.cache import caching_on_disk
from ..strategies.exhaustive import Engine
from .execute import run_check
from .requests.request import BoundsMode, CheckRequest, NetworkMode, Origin
from .results.definitions import define_result


def check(
    protocol: Protocol,
    *,
    properties: Iterable[str] | None = None,
    waive: Iterable[str] = (),
    never: str | None = None,
    symmetry: bool = False,
    deadlock: bool = False,
    recovery: bool = False,
    without: Iterable[str] = (),
    begin: Source | None = None,
    go_on: bool = False,
    any_messages: bool = False,
    exactly: bool = False,
    limits: Limits | None = None,
    scale: Scale | None = None,
    engine: Engine = "auto",
    threads: int | None = None,
    cached: bool = True,
    hash_seed: int = 0,
    progress: Progress = lambda statistics: None,
    waive_rules: bool = False,
) -> Result:
    """Check a protocol at its parameters, and then at higher bounds: `check(Raft(servers=3))`.

    The first search explores the given bounds to their end, and the result has its counts. After its pass, the default
    check of `check_for` follows, with recovery goals. It keeps the parameters that you set. `exactly` leaves it out.
    `symmetry`, `any_messages`, `engine`, `scale` and the limits on depth and states apply to the first search.

    `properties` selects the properties, by default all except lemmas. `never` is an expression over the model, such as
    `"any(s.role is Role.LEADER for s in self.servers)"`; the counterexample is a shortest trace to a state where it is
    true. It is checked alone unless you name `properties`. `deadlock` reports states without successors. `go_on`
    continues after a violation, to find one counterexample for each property. `recovery` also checks that the
    recovery goals stay reachable from every state. `waive` names design rules to skip, and `waive_rules` skips all.

    `without` disables steps, such as `("servers.timeout", "crash")`. `begin` is a trace whose last state replaces the
    initial states; the verdict then covers only the states reachable from there. `symmetry` merges states that differ
    by a permutation of interchangeable processes or symbols. `any_messages` selects the unbounded network, which
    delivers each message any number of times or never. It implies symmetry, and its counterexamples may not be the
    shortest. If the model does not allow it, `Result.bounded` gives the reason.

    Reaching one of the `limits` makes the result inconclusive. `engine` is `native` (machine code on `threads` threads,
    cached on disk if `cached`), `reference` (the model's Python), or `auto` (native where possible). Another
    `hash_seed` gives independent fingerprints. `scale` adds checkpoints, disk storage or a cluster; such a search
    finishes the level in which it finds a violation.

    Raises: `ModelError` if the model is invalid or has nothing to check; its subclass `ModelFailed`, with a trace, if
    a step raises; `SelfCheckFailed` on an internal error.
    """
    request = replace(
        _request(protocol, properties, never, without, begin, limits, threads, cached),
        bounds=BoundsMode.FIXED if exactly else None,
        network=NetworkMode.UNBOUNDED if any_messages else NetworkMode.BOUNDED,
        exactly=exactly,
        symmetry=symmetry,
        waive=tuple(waive),
        waive_rules=waive_rules,
        deadlock=deadlock,
        recovery=recovery,
        keep_going=go_on,
        engine=engine,
        hash_seed=hash_seed,
    )
    if scale is not None:
        request = replace(request, checkpoint=scale.checkpoint, resume=scale.resume, disk=scale.disk)
        request = replace(request, cluster=scale.cluster, shards=scale.shards or (None if scale.cluster else 1))
    return _run(protocol, request, progress)


def check_for(
    protocol: Protocol,
    seconds: float | None = None,
    *,
    properties: Iterable[str] | None = None,
    waive: Iterable[str] = (),
    never: str | None = None,
    without: Iterable[str] = (),
    begin: Source | None = None,
    deadlock: bool = False,
    recovery: bool | None = None,
    go_on: bool = False,
    any_messages: bool = True,
    limits: Limits | None = None,
    threads: int | None = None,
    cached: bool = True,
    seed: int = 0,
    hash_seed: int = 0,
    cluster: str | None = None,
    progress: Progress = lambda statistics: None,
    waive_rules: bool = False,
    state_limit: int | None = None,
) -> Result:
    """Check a protocol with increasing bounds, as `quorate check` does: `check_for(Raft(), 60)`.

    By default it does a fixed amount of work; `seconds` replaces that with a time budget. The check explores the given
    bounds exhaustively, then raises one at a time, while simulating at much wider bounds. It ends early if no higher
    bound can add states. *Holds* covers the state space at the result's `parameters`; `coverage` lists what else was
    tried. A counterexample is shrunk to the lowest parameters found, which takes a few more seconds.

    Recovery goals are checked too, unless `recovery` is False or other arguments restrict the check.

    Without `any_messages`, message bounds are raised like the others. `limits` sets the memory limit and the start of
    the clock. `seed` selects other bounds and walks. A `cluster`, named as in `Scale`, simulates on all its cores.
    `state_limit` stops each search at about that many distinct states; if a pass needs it, the result is inconclusive.
    The other arguments and the exceptions are those of `check`.
    """
    request = replace(
        _request(protocol, properties, never, without, begin, limits, threads, cached),
        bounds=BoundsMode.AUTOMATIC,
        network=NetworkMode.UNBOUNDED if any_messages else NetworkMode.BOUNDED,
        seconds=seconds,
        state_limit=state_limit,
        time_limit=None,
        waive=tuple(waive),
        waive_rules=waive_rules,
        deadlock=deadlock,
        recovery=recovery is True,
        no_recovery=recovery is False,
        keep_going=go_on,
        seed=seed,
        hash_seed=hash_seed,
        cluster=cluster,
    )
    return _run(protocol, request, progress)


def simulate(
    protocol: Protocol,
    *,
    walks: int = 1000,
    steps: int = 100,
    seed: int = 0,
    wider: bool = False,
    properties: Iterable[str] | None = None,
    never: str | None = None,
    without: Iterable[str] = (),
    begin: Source | None = None,
    limits: Limits | None = None,
    engine: Engine = "auto",
    threads: int | None = None,
    cached: bool = True,
    progress: Progress = lambda statistics: None,
) -> Result:
    """Take `walks` random walks of at most `steps` steps each; the same seed and engine give the same walks.

    The verdict is *violated* or *inconclusive*, since simulation is not exhaustive. With `wider`, three quarters of
    the walks use higher bounds than the protocol's. Each walk has its own random preference among actions, and the
    native engine steers walks towards rare events. `distinct_states` counts visited states,
    `generated_states` steps, and `depth` the states of the longest walk. A counterexample is shrunk as by `shrink`.
    The other arguments and the exceptions are those of `check`.
    """
    request = replace(
        _request(protocol, properties, never, without, begin, limits, threads, cached),
        bounds=BoundsMode.AUTOMATIC if wider else BoundsMode.FIXED,
        walks=WalkOptions(walks, steps, seed),
        engine=engine,
    )
    return _run(protocol, request, progress)


def _run(protocol: Protocol, request: CheckRequest, progress: Progress) -> Result:
    result = run_check(protocol, request, progress)
    with caching_on_disk(not request.no_cache):
        return define_result(result)


def _request(
    protocol: Protocol,
    properties: Iterable[str] | None,
    never: str | None,
    without: Iterable[str],
    begin: Source | None,
    limits: Limits | None,
    threads: int | None,
    cached: bool,
) -> CheckRequest:
    return CheckRequest(
        explicit=explicit_parameters(protocol),
        properties=None if properties is None else tuple(properties),
        never=never,
        without=tuple(without),
        begin=begin,
        threads=threads,
        no_cache=not cached,
        origin=Origin.PYTHON,
    ).with_limits(limits)
