"""Compare the functions of cut steps, as the IR interpreter runs them, with the reference engine."""

import itertools
from collections import Counter

from quorate.checker.semantics import Interruption, Kind, Outcome
from quorate.models.language import ModelError
from quorate.models.language.decorators import Disabled

from .evaluator import EvaluatorState, run


def world_of(system, program, state):
    """Return a state of the reference engine as one of the interpreter."""
    shapes = system.shape.shapes
    processes = {
        ref: dict(zip((each.name for each in shapes[ref.cluster].fields), fields, strict=True))
        for ref, fields in zip(system.refs, state.processes, strict=True)
    }
    sent = frozenset(system.network_semantics.contents(state.network))
    return EvaluatorState(program, system.protocol.parameters, {}, processes, sent, faulty=system.faulty(state))


def compare_cut_steps(system, program, cuts, state):
    """Check every interruption of every step in a state, and return their number."""
    world, attempts, compared = world_of(system, program, state), dict(system.attempts(state)), 0
    for step, tried in attempts.items():
        if step.kind not in (Kind.ACTION, Kind.RECEIVE) or step.crash or not step.process:
            continue
        process = world.class_of(step.process)
        names = [h.function for h in process.handlers if step.envelope and h.message.cls is type(step.arguments[0])]
        (name,) = names or [each for each in process.actions if each.endswith(f".{step.name}")]
        points = len(system.sync_points(state, step))
        assert not points or any(cut.step == name for cut in cuts)
        for cut in (each for each in cuts if each.step == name):
            assert cut.points is None or points <= cut.points
            if isinstance(tried, Outcome):
                counted = run(world, cut.count, step.process, step.arguments)
                assert counted == (points, world.processes[step.process], (), frozenset())
            fault = next(i for i, f in enumerate(program.faults) if f.title == "crash" and f.stays_down != cut.restarts)
            choices = system.shape.restart_choices(step.process) if cut.restarts else [()]
            for point, chosen in itertools.product(range(-1, points + 2), choices):
                expected = attempts.get(step._replace(crash=Interruption(point, fault, chosen)))
                try:
                    actual = run(world, cut.function, step.process, (*step.arguments, point, *chosen))
                except Disabled:
                    assert expected is None
                except ModelError, AssertionError:
                    assert isinstance(expected or tried, Exception)
                else:
                    assert expected is not None
                    if isinstance(expected, Outcome):
                        assert tuple(actual.fields.values()) == expected.state.processes[system.number(step.process)]
                        assert Counter(actual.sends) == Counter((each.target, each.message) for each in expected.sent)
                        compared += 1
    return compared
