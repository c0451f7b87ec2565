"""Searches at neighbouring bounds that share one compilation."""

from contextlib import suppress

from quorate.checker.core import Ceiling, ModelFailed, Options
from quorate.checker.strategies.exhaustive import explore
from quorate.checker.strategies.problem import build_problem
from quorate.models.language import ModelError

from ..programs import compile_once
from ..zoo.agreement import comparable_fields


def neighbours(model):
    """Return instances with each flexible parameter lower and higher, and with all of them higher."""
    protocol = model()
    given = {name: protocol.parameters[name] for name in sorted(Ceiling(compile_once(model), ()).rules.flexible)}
    changes = [{}, *({name: value + by} for name, value in given.items() for by in (-1, 1))]
    instances = []
    for change in (*changes, {name: value + 1 for name, value in given.items()}) if given else ():
        with suppress(ModelError):
            build_problem(compile_once(model), instance := protocol.with_parameters(**change), None, deadlock=True)
            instances.append(instance)
    return instances


def ceiling_of(protocols):
    return Ceiling(compile_once(type(protocols[0])), [each.parameters for each in protocols])


def search(protocol, engine, ceiling=None, **options):
    compiled = build_problem(compile_once(type(protocol)), protocol, None, deadlock=True, symmetry=True)
    try:
        return comparable_fields(explore(engine, compiled, Options(threads=1, ceiling=ceiling, **options)))
    except ModelFailed as failed:
        return str(failed), failed.trace.moments


def check_neighbours(model, stride=1, **options):
    """Assert that the code for a ceiling agrees with the reference engine at every `stride`th neighbour."""
    protocols = neighbours(model)
    ceiling = ceiling_of(protocols or [model()])
    for protocol in protocols[::-stride]:  # the last has all bounds raised
        assert search(protocol, "native", ceiling, **options) == search(protocol, "reference", **options)
