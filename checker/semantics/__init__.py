"""The semantics of a model: states, transitions and properties over plain Python values.

This is the core interface. Engines, replay and export access a model through `System` and `PropertyEvaluator`.

Local transitions can be cached, because a process reads only its own fields, its message and the parameters.
`frontend/checks/guard_rule.py` preserves that by letting `heard` decide only whether a step is enabled. States are
immutable, so a failed guard raises `Disabled` and needs no rollback. Domains are checked at the end of a step, and
assumptions act as its last guard.

Initial states come from CPython, for the native engine too. Only proofs encode `@initial`, which is the one step that
may change several processes. An analysis of one process must therefore start from `System.initial_fields`, and not from
the defaults.
"""

from .domains import Domain, OutOfDomainError
from .evaluator import PropertyEvaluator
from .properties import Property, PropertyFailed
from .state import Envelope, State
from .steps import Cut, Interruption, Kind, Outcome, Step, StepFailed, Tried
from .system import System
from .views import View

__all__ = [
    "Cut",
    "Domain",
    "Envelope",
    "Interruption",
    "Kind",
    "OutOfDomainError",
    "Outcome",
    "Property",
    "PropertyEvaluator",
    "PropertyFailed",
    "State",
    "Step",
    "StepFailed",
    "System",
    "Tried",
    "View",
]
