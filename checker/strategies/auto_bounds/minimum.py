"""The minimum for a pass: searches and seeded random walks that depend on the model, and not on the machine."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from itertools import islice, product

from ....models.language import Fifo
from ....models.language.never import NEVER_PREFIX
from ....models.language.protocol import explicit_parameters
from ...core import Parameters, Verdict
from ...ir import Program, walk
from ..bounds import Bounds
from ..query import SearchQuery
from ..unbounded_network import has_messages
from .jobs import BOUNDED_SPEEDUP, Job, JobResult, Purpose

MAX_GENERATED_STATES = 1_200_000
"""Generated states on an unbounded network after which a required search gives up: up to 30 s on one core."""

EXTRA_STATES = 300_000
"""The limit for the search with a fourth voter or more faults, which random walks also cover."""

NEXT_SIZE_STATES = 50_000
"""The limit for each search of a small model one or two sizes above its initial bounds."""

SMALL_MODEL_NODES = 800
"""The IR nodes up to which a model compiles fast enough to afford those searches. Paxos has about 1,000."""

WALKS = 16_384
"""The number of random walks at the bounds that find most bugs. Other bounds get a half or a quarter of it.

A quarter is the number of walks over which the native engine learns which events are rare.
"""


def plan_minimum(query: SearchQuery, bounds: Bounds, seed: int) -> list[Job]:
    """Return the jobs that a pass requires besides the initial bounds: simulations, then searches, each by priority."""
    walks: dict[tuple[object, ...], Job] = {}
    for job in _simulations(query, bounds):
        walks.setdefault(tuple(job.parameters.values()), job)
    jobs = [*walks.values(), *_leader_change(query, bounds), *_extra_search(query, bounds)]
    jobs += _next_sizes(query, bounds) if is_small(query.program) else []
    return [replace(job, seed=(seed << 32) + number) for number, job in enumerate(jobs)]


def is_small(program: Program) -> bool:
    """Return whether a model has so little code that further searches add little to a default check."""
    return next(islice(walk(*program.functions.values()), SMALL_MODEL_NODES, None), None) is None


def next_attempt(outcome: JobResult) -> Job | None:
    """Return the job that replaces a required search which the model's size or network did not allow."""
    job, result = outcome.job, outcome.result
    if outcome.bounded and (job.purpose is Purpose.NEXT_SIZE or (job.fallback and job.fallback.walks)):
        return replace(job, any_messages=False)
    is_covered = result is not None and result.exhaustive and result.verdict is not Verdict.INCONCLUSIVE
    return replace(job.fallback, seed=job.seed) if job.fallback and outcome.is_finished and not is_covered else None


def _simulations(query: SearchQuery, bounds: Bounds) -> Iterator[Job]:
    wide, narrow = bounds.widen(), bounds.widen_slightly()

    def at_size(base: Parameters, size: int, walks: int) -> list[Job]:
        resized = _resize(bounds, base, size)
        if resized is None:
            return []
        is_larger = size > 3 and all(size > bounds.given[name] for name in bounds.resizable)
        return [replace(_walks(resized, walks), is_trial=_is_unusual(bounds, size), tests_quorums=is_larger)]

    yield _walks(wide, WALKS)
    four = at_size(narrow, 4, WALKS // 2)
    yield from four
    if not four or bounds.resizable != bounds.clusters:
        even = narrow
        for name in bounds.clusters:
            even = bounds.resize(even, [name], even[name] + even[name] % 2)
        yield _walks(even, WALKS // 2)
    if bounds.rounds is not None:  # faults and long logs would distract the walks from a third leader
        third = bounds.without_faults(bounds.shorten(bounds.allow_rounds(3, values=2), 1))
        yield _walks(bounds.add_capacity(third), WALKS)
    yield _walks(bounds.widen(by=2), WALKS)
    # a smaller cluster would answer a reachability query with a degenerate example
    if not any(name.startswith(NEVER_PREFIX) for name in query.properties or ()):
        for size in (1, 2, 3):
            yield from at_size(wide, size, WALKS // 4)
    yield from at_size(narrow, 5, WALKS // 4)


def _leader_change(query: SearchQuery, bounds: Bounds) -> Iterator[Job]:
    """Yield a search with three voters and a second round, which falls back to shorter logs and then to walks."""
    wanted = bounds.allow_rounds(2)
    if wanted == bounds.given:
        return
    short, shortest = bounds.shorten(wanted, 2), bounds.without_faults(bounds.shorten(wanted, 1))
    job = replace(_walks(bounds.add_capacity(wanted), WALKS // 2), purpose=Purpose.LEADER_CHANGE)
    for parameters in [shortest] if short == shortest else [shortest, short]:
        search = replace(_search(query, parameters, MAX_GENERATED_STATES), purpose=Purpose.LEADER_CHANGE, fallback=job)
        if search.any_messages or not _exceeds_preset(bounds, parameters, MAX_GENERATED_STATES * BOUNDED_SPEEDUP):
            job = search
    yield job


def _extra_search(query: SearchQuery, bounds: Bounds) -> Iterator[Job]:
    """Yield a search with a fourth voter if shorter sequences can pay for it, or else with one more of each fault."""
    wanted = bounds.allow_rounds(2)
    shortest = bounds.shorten(wanted, 1)
    if shortest != wanted and (resized := _resize(bounds, bounds.without_faults(shortest), 4)):
        yield replace(_search(query, resized, EXTRA_STATES), is_trial=_is_unusual(bounds, 4))
    elif bounds.rounds is not None:
        one_round = bounds.shorten(bounds.allow_rounds(1), 1)
        search = _search(query, one_round, EXTRA_STATES)
        faultier = replace(bounds, any_messages=search.any_messages).add_faults(one_round)
        if faultier != one_round:
            yield replace(search, parameters=faultier)


def _next_sizes(query: SearchQuery, bounds: Bounds) -> list[Job]:
    """Return searches one and two sizes up: of all ranges at once, and of each parameter that limits without pruning.

    Raising such a parameter can also remove behaviours, so the larger search does not replace the smaller one.
    """
    explicit = explicit_parameters(bounds.protocol)
    names = [name for name in bounds.order if name not in bounds.clusters or name not in explicit]
    groups = [[name for name in names if not bounds.is_size(name)]]
    groups += [[name] for name in names if bounds.can_be_raised(name, ())]
    jobs: dict[tuple[object, ...], Job] = {}
    for group, by in product(groups, (1, 2)):
        job = _search(query, bounds.given, NEXT_SIZE_STATES)
        parameters = replace(bounds, any_messages=job.any_messages).extend(group, by)
        is_unusual = by > 1 and any(name in bounds.clusters for name in group)  # the model may not be meant for it
        if parameters != bounds.given and not is_unusual:
            job = replace(job, parameters=parameters, purpose=Purpose.NEXT_SIZE)
            jobs.setdefault(tuple(parameters.values()), job)
    return list(jobs.values())


def _resize(bounds: Bounds, base: Parameters, size: int) -> Parameters | None:
    """Return the bounds with `size` voters, or None if the model or the user rules that out."""
    resized = bounds.resize(base, bounds.resizable, size)
    return resized if any(resized[name] == size for name in bounds.resizable) else None


def _is_unusual(bounds: Bounds, size: int) -> bool:
    """Return whether the model may not be meant for that many voters."""
    return not all(0 <= size - bounds.given[name] <= 1 for name in bounds.resizable)


def _exceeds_preset(bounds: Bounds, parameters: Parameters, generated: int) -> bool:
    """Return whether a preset size within the bounds is already known to generate more states."""
    for size in type(bounds.protocol).sizes:
        counts, preset = size.symmetric or size.figures, bounds.update(bounds.given, size.parameters)
        is_valid = size.parameters.items() <= preset.items()
        if counts and counts.generated > generated and is_valid and bounds.subsumes(parameters, preset):
            return True
    return False


def _walks(parameters: Parameters, walks: int) -> Job:
    return Job(parameters, 0.0, walks=True, count=walks, purpose=Purpose.MINIMUM)


def _search(query: SearchQuery, parameters: Parameters, generated: int) -> Job:
    is_unbounded = query.any_messages and has_messages(query.program) and not isinstance(query.program.network, Fifo)
    return Job(parameters, 0.0, any_messages=is_unbounded, max_generated=generated, purpose=Purpose.MINIMUM)
