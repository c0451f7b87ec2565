"""The minimum for a pass: searches and seeded random walks that depend on the model, and not on the machine."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import count, islice, product

from ....models.language import Byzantine, Fifo
from ....models.language.memo import once_per_check
from ....models.language.never import NEVER_PREFIX
from ....models.language.protocol import explicit_parameters
from ....models.semantics.lineage import is_unchanged_bundled
from ...core import Ceiling, Parameters, Verdict
from ...ir import Program, walk
from ...ir.features import heard_classes
from ..bounds import Bounds
from ..query import SearchQuery
from ..unbounded_network import has_messages
from .jobs import MAX_WALK_STEPS, Job, JobResult, Purpose
from .thin import Point, balanced_series, thin_series, untested_series

MAX_GENERATED_STATES = 1_200_000
"""Generated states on an unbounded network after which a required search gives up."""

BOUNDED_FACTOR = 8
"""The factor on that limit for a bounded network, which needs more states for the same bounds."""

GROWTH = 12
"""The factor by which higher bounds of a series are expected to multiply the work on an unbounded network."""

NEXT_SIZE_STATES = 50_000
"""The limit for each search of a small model one or two sizes above its initial bounds."""

SMALL_MODEL_NODES = 800
"""The IR nodes up to which a model compiles fast enough to afford those searches. Paxos has about 1,000."""

WALKS = 16_384
"""The number of random walks at the bounds that find most bugs. Other bounds get a half or a quarter of it.

A quarter is the number of walks over which the native engine learns which events are rare.
"""

COSTLY_WALK_DIVISOR = 3
"""The divisor of the walks of a model whose steps choose among many forged messages or quorums."""


def plan_minimum(query: SearchQuery, bounds: Bounds, seed: int) -> list[Job]:
    """Return the jobs that a pass requires besides the initial bounds: simulations, then searches, each by priority."""
    walks: dict[tuple[object, ...], Job] = {}
    for job in _simulations(query, bounds):
        walks.setdefault(tuple(job.parameters.values()), job)
    jobs = [*walks.values(), *_leader_change(query, bounds)]
    jobs += _series(query, bounds, balanced_series(bounds), Purpose.MINIMUM)
    jobs += _next_sizes(query, bounds) if is_small(query.program) and not has_costly_steps(query.program) else []
    thin = [*thin_series(bounds), *(() if is_unchanged_bundled(type(query.protocol)) else untested_series(bounds))]
    jobs += (job for points in thin for job in _series(query, bounds, points, Purpose.THIN))
    if has_costly_steps(query.program):
        jobs = _economise(jobs)
    return [replace(job, seed=(seed << 32) + number) for number, job in enumerate(jobs)]


@once_per_check
def has_costly_steps(program: Program) -> bool:
    """Return whether steps call `heard` or take forged messages, which makes them several times slower."""
    return bool(heard_classes(program)) or any(isinstance(fault, Byzantine) for fault in program.faults)


def _economise(jobs: Iterable[Job]) -> list[Job]:
    """Return the jobs with fewer walks and lower limits, and without a search that an earlier series repeats."""
    searched: list[Parameters] = []

    def cheaper(job: Job) -> Job:
        job = replace(job, count=job.count // COSTLY_WALK_DIVISOR, fallback=job.fallback and cheaper(job.fallback))
        return replace(job, max_generated=min(job.max_generated, MAX_GENERATED_STATES), later=())

    def series(first: Job) -> Iterator[Job]:
        members = [first, *first.later]
        if any(not job.walks and job.parameters in searched for job in members):
            members = [job for job in members if job.walks]  # its later searches are larger still
        searched.extend(job.parameters for job in members if not job.walks)
        yield from (replace(cheaper(job), later=tuple(map(cheaper, members[1:]))) for job in members[:1])

    return [job for first in jobs for job in series(first)]


def after_initial(job: Job, initial: JobResult) -> Job | None:
    """Return a job, or what replaces it if the search at the initial bounds shows that it cannot finish."""
    # Only an exhaustive search rules out a bug in the change of leader, and an unfinished one may still find it.
    if job.purpose is Purpose.LEADER_CHANGE or _is_open(job, initial):
        return job
    return after_initial(replace(job.later[0], later=job.later[1:], seed=job.seed), initial) if job.later else None


def lowest_walks(bounds: Bounds, seed: int) -> Iterator[Job]:
    """Yield ever larger simulations at the initial bounds and below, for a model whose state space explodes.

    Most steps of such a model do not lead to its bug, so the walks are long and have as few choices as possible.
    """
    lowest = {tuple(each.values()): each for each in (bounds.lowest(0), bounds.lowest(1), bounds.given)}
    for number, (turn, parameters) in enumerate((turn, each) for turn in count(1) for each in lowest.values()):
        job = Job(parameters, 0.0, walks=True, count=turn * WALKS // 8, is_trial=parameters != bounds.given)
        yield replace(job, steps=4 * MAX_WALK_STEPS, seed=(seed << 32) + 2**15 + number)


def plan_ceilings(query: SearchQuery, bounds: Bounds, minimum: Iterable[Job]) -> dict[bool, Ceiling]:
    """Return the ceilings of the searches and of the simulations, by the value of `Job.walks`."""
    planned = list(planned_jobs(minimum))
    # Costly steps get much slower in a wide layout, and the initial search may be the only one that they allow.
    searched = [bounds.given, *(j.parameters for j in planned if not (j.walks or has_costly_steps(query.program)))]
    walked = [bounds.lowest(0), *(job.parameters for job in planned if job.walks)]
    return {False: Ceiling(query.program, searched), True: Ceiling(query.program, walked)}


def planned_jobs(jobs: Iterable[Job]) -> Iterator[Job]:
    """Yield the jobs with all that may follow or replace them."""
    for job in jobs:
        yield job
        yield from planned_jobs([*job.later, *filter(None, [job.fallback])])


def is_small(program: Program) -> bool:
    """Return whether a model has so little code that further searches add little to a default check."""
    return next(islice(walk(*program.functions.values()), SMALL_MODEL_NODES, None), None) is None


def next_attempt(outcome: JobResult) -> Job | None:
    """Return the next job of a series, or the one that replaces a search which the model did not allow."""
    job, result = outcome.job, outcome.result
    if job.later:
        rest = list(_open_jobs(outcome)) if outcome.is_finished else []
        return replace(rest[0], later=tuple(rest[1:]), seed=job.seed) if rest else None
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

    yield _walks(wide, WALKS if bounds.rounds is None else WALKS // 4)  # the balanced series has the rest
    four = at_size(narrow, 4, WALKS // 2)
    yield from four
    if not four or bounds.resizable != bounds.clusters:
        even = narrow
        for name in (name for name in bounds.clusters if name not in bounds.byzantine):
            even = bounds.resize(even, [name], even[name] + even[name] % 2)
        yield _walks(even, WALKS // 2)
    yield _walks(bounds.widen(by=2), WALKS)
    # a smaller cluster would answer a reachability query with a degenerate example
    if not any(name.startswith(NEVER_PREFIX) for name in query.properties or ()):
        for size in (1, 2, 3):
            yield from at_size(wide, size, WALKS // 4)
    yield from at_size(narrow, 5, WALKS // 4)
    for name in filter(bounds.byzantine.__contains__, bounds.clusters):
        padded = bounds.byzantine[name].padded(type(bounds.protocol), narrow)
        for larger in (padded, bounds.increase(narrow, name)):
            yield replace(_walks(larger, WALKS // 4), is_trial=larger[name] > bounds.given[name] + 1)


def _leader_change(query: SearchQuery, bounds: Bounds) -> Iterator[Job]:
    """Yield a search with three voters and a second round, which falls back to shorter logs and then to walks."""
    wanted = bounds.allow_rounds(2)
    if wanted == bounds.given:
        return
    short, shortest = bounds.shorten(wanted, 2), bounds.without_faults(bounds.shorten(wanted, 1))
    job = replace(_walks(bounds.add_capacity(wanted), WALKS // 2), purpose=Purpose.LEADER_CHANGE)
    for parameters in [shortest] if short == shortest else [shortest, short]:
        search = replace(_search(query, parameters, MAX_GENERATED_STATES), purpose=Purpose.LEADER_CHANGE, fallback=job)
        if search.any_messages or not _exceeds_preset(bounds, parameters, MAX_GENERATED_STATES * BOUNDED_FACTOR):
            job = search
    yield job


def _series(query: SearchQuery, bounds: Bounds, points: Iterable[Point], purpose: Purpose) -> list[Job]:
    """Return the first job of a series, unless the initial bounds include all its points."""
    jobs: dict[tuple[object, ...], Job] = {}
    for point in points:
        job = _search(query, point.parameters, point.unbounded, point.bounded / point.unbounded)
        ignored = {name: bounds.given[name] for name in bounds.on_messages if job.any_messages}
        if bounds.subsumes(bounds.given, {**point.parameters, **ignored}):
            continue
        if point.covers is not None:
            job = replace(_walks(point.parameters, 3 * WALKS // 4), covers=point.covers)
        elif point.walks:
            job = replace(_walks(bounds.add_capacity(point.parameters), WALKS // 2), covers=point.parameters)
        is_resized = any(point.parameters[name] > max(3, bounds.given[name]) for name in bounds.resizable)
        job = replace(job, purpose=purpose, is_trial=is_resized and _is_unusual(bounds, 4))
        job = replace(job, must_finish=is_unchanged_bundled(type(query.protocol)))
        jobs.setdefault((job.walks, *point.parameters.values()), replace(job, any_crashes=job.moves_schedule))
    return [replace(first, later=tuple(jobs.values())[1:]) for first in islice(jobs.values(), 1)]


def _open_jobs(outcome: JobResult) -> Iterator[Job]:
    """Yield the later jobs of a series that are still worth running."""
    too_large: list[Parameters] = []
    for job in outcome.job.later:
        is_further = job.must_finish and any(_is_within(each, job.parameters) for each in too_large)
        if _is_open(job, outcome, GROWTH**2 if is_further else GROWTH):
            yield job
        elif not job.walks and not _is_within(job.parameters, outcome.job.parameters):
            too_large.append(job.parameters)


def _is_open(job: Job, earlier: JobResult, growth: int = GROWTH) -> bool:
    """Return whether a job is still worth running after an earlier one of its series."""
    if earlier.job.walks or earlier.invalid is not None:
        return True
    result, done, is_unbounded = earlier.result, earlier.job.parameters, earlier.job.any_messages
    # walks have more room for messages than a search on a bounded network
    own = job.covers if job.covers is not None and is_unbounded else job.parameters
    is_complete = result is not None and result.exhaustive
    if is_complete and _is_within(own, done):
        return False
    if job.walks or not _is_within(done, own):
        return True
    if result is None or not is_complete:
        return False
    # only a bounded network is searched breadth-first, so that even an unfinished search covers all short runs
    return not is_unbounded or growth * result.generated_states <= job.max_generated


def _is_within(lower: Parameters, higher: Parameters) -> bool:
    return all(value == higher[name] or value < higher[name] for name, value in lower.items())


def _next_sizes(query: SearchQuery, bounds: Bounds) -> list[Job]:
    """Return searches one and two sizes up: of all ranges at once, and of each parameter that limits without pruning.

    Raising such a parameter can also remove behaviours, so the larger search does not replace the smaller one.
    """
    explicit = explicit_parameters(bounds.protocol)
    names = [name for name in bounds.order if name not in bounds.clusters or name not in {*explicit, *bounds.byzantine}]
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


def _search(query: SearchQuery, parameters: Parameters, generated: int, factor: float = BOUNDED_FACTOR) -> Job:
    is_unbounded = query.any_messages and has_messages(query.program) and not isinstance(query.program.network, Fifo)
    job = Job(parameters, 0.0, any_messages=is_unbounded, max_generated=generated, purpose=Purpose.MINIMUM)
    return replace(job, bounded_factor=factor)
