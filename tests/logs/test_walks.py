"""Logs generated from random walks of the bundled models."""

from __future__ import annotations

import itertools
import random
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import cache
from typing import Any

import pytest

from quorate.checker.semantics import Domain, System
from quorate.logs import Looks, Observation, Receives, Sent, Takes
from quorate.logs.merge import LogMerger
from quorate.logs.validator import LogValidator
from quorate.traces.stored.values import get_record_fields

from ..support.logged_models import MODELS
from ..tiers import thin
from .generation import random_walk, safe_prefix, walk_events
from .helpers import first_rejected, split

each_model = pytest.mark.parametrize("system", [pytest.param(each, id=each.name) for each in MODELS], indirect=True)


@pytest.fixture
def system(request: pytest.FixtureRequest) -> System:
    return load_system(request.param.name)


@cache
def load_system(name: str) -> System:
    found = next(each for each in MODELS if each.name == name)
    return System(found.model(**found.parameters))


@cache
def runs(system: System) -> list[list[Observation]]:
    return [list(walk_events(system, safe_prefix(system, random_walk(system, 40, seed)))) for seed in range(4)]


def logs(system: System, times: int = 1) -> Iterator[tuple[random.Random, list[Observation]]]:
    """Yield each generated log `times` times, with different random generators."""
    for seed, events in enumerate(runs(system) * times):
        yield random.Random(seed), events


def is_accepted(system: System, events: list[Observation]) -> bool:
    return first_rejected(system.protocol, events) is None


@thin(sample=8)
@each_model
def test_complete_log_is_accepted(system: System) -> None:
    assert all(is_accepted(system, events) for _, events in logs(system))


@thin(sample=8)
@each_model
def test_partial_log_is_accepted(system: System) -> None:
    for rng, events in logs(system):
        assert is_accepted(system, list(omit_details(events, rng)))


@thin(sample=8)
@each_model
def test_per_process_logs_are_accepted(system: System) -> None:
    for rng, events in logs(system):
        for kept in (events, list(omit_details(events, rng))):
            validator = LogValidator(system.protocol)
            merger = LogMerger(shuffled_logs(kept, rng), validator)
            assert all(validator.validate(event) for _, event in merger) or merger.guessed


@thin(sample=8)
@each_model
def test_most_mutated_logs_are_rejected(system: System) -> None:
    tried = [mutate(system, events, rng) for rng, events in logs(system, 3)]
    changed = [events for events in tried if events]
    rejected = [events for events in changed if not is_accepted(system, events)]
    assert len(rejected) >= 0.8 * len(changed) > 0


@pytest.mark.parametrize("name", ["toys:ToyPaxos", "toys:ToyRaft"])
def test_violation_is_found_at_the_same_step_as_by_the_reference_engine(name: str) -> None:
    system = load_system(name)
    walks = (random_walk(system, 40, seed) for seed in range(100))
    walk = next(walk for walk in walks if safe_prefix(system, walk) != walk)
    expected = len(list(walk_events(system, safe_prefix(system, walk))))
    assert first_rejected(system.protocol, walk_events(system, walk)) == expected


def omit_details(events: list[Observation], rng: random.Random) -> Iterator[Observation]:
    """Drop about 30% of the logged fields, states and sends."""

    def some(values: Mapping[str, Any]) -> dict[str, Any]:
        return {name: value for name, value in values.items() if rng.random() < 0.7}

    for event in events:
        if isinstance(event, Receives):
            yield replace(event, fields=some(event.fields))
        elif not isinstance(event, Looks | Sent):
            yield event
        elif rng.random() < 0.7:
            yield replace(event, fields=some(event.fields))


def shuffled_logs(events: list[Observation], rng: random.Random) -> list[list[Observation]]:
    """Return one log per process, in random order."""
    parts = split(events)
    rng.shuffle(parts)
    return parts


def mutate(system: System, events: list[Observation], rng: random.Random) -> list[Observation]:
    """Change one value in a log. Return an empty list if the chosen event has no alternative."""
    at = rng.randrange(len(events))
    event = events[at]
    known = dict(getattr(event, "arguments" if isinstance(event, Takes) else "fields", {}))
    if not known:
        return []
    name = rng.choice(list(known))
    domain = domains_of(system, event)[name]
    others = [value for value in itertools.islice(domain.values(), 100) if value != known[name]]
    return [*events[:at], with_values(event, {**known, name: rng.choice(others)}), *events[at + 1 :]] if others else []


def with_values(event: Observation, values: dict[str, Any]) -> Observation:
    if isinstance(event, Takes):
        return replace(event, arguments=values)
    assert isinstance(event, Looks | Sent | Receives)
    return replace(event, fields=values)


def domains_of(system: System, event: Observation) -> dict[str, Domain]:
    shape = system.shape.shapes[event.who.cluster]
    match event:
        case Looks():
            named = shape.fields
        case Takes(_, action):
            named = next(method.parameters for method in shape.actions if method.name == action)
        case Receives(who, _, message) | Sent(_, who, message):
            named = get_record_fields(system.shape.shapes[who.cluster].accepts[message])
        case _:
            named = ()
    return {each.name: each.domain for each in named}
