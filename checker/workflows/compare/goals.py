"""Recovery goals as compiled predicates. A check only interprets them."""

from __future__ import annotations

from functools import reduce

from ....models.language import Crash, Protocol
from ....models.language.protocol import with_never
from ....models.language.recovery import RecoveryGoal
from ...definitions.monitors import CompiledCode
from ...frontend import compile_model
from ...strategies.vacuity.expressions import NeverWitnessed


def compile_goal(protocol: Protocol, goal: RecoveryGoal) -> tuple[CompiledCode, list[str]]:
    """Return the model with a function for a goal and one for its precondition. Raises: `ModelError`."""
    functions = [function for function in (goal.method, goal.when) if function is not None]
    nevers = []
    for number, function in enumerate(functions):
        if getattr(type(protocol), function.__name__, None) is function:
            nevers.append(NeverWitnessed(f"not self.{function.__name__}()"))
        else:
            nevers.append(NeverWitnessed(f"not part{number}(self)", ((f"part{number}", function),)))
    program = compile_model(reduce(with_never, dict.fromkeys(nevers), type(protocol)))
    # Recovery chooses processes that stay down, whichever faults the model declares.
    program = program.replaced(faults=(*program.faults, Crash(stays_down=True)))
    by_name = {declared.name: declared.function for declared in program.properties}
    return CompiledCode(program, protocol.parameters), [by_name[str(never)] for never in nevers]
