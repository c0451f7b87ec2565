"""The options of one induction."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ....traces import Trace
from ...core.results.proof import Obligation
from .deadline import Limit

Progress = Callable[[int, int, Obligation], None]
"""Callback that receives the number of finished obligations, their total and a pending one."""


@dataclass(frozen=True)
class ProofOptions:
    """Proof options; see `quorate.checker.prove`."""

    unbounded: tuple[str, ...] = ()
    any: tuple[str, ...] = ()
    k: int = 1
    limit: Limit = None
    seed: int = 0
    jobs: int = 1
    progress: Progress = lambda done, total, obligation: None
    gives_up: Callable[[str], bool] = lambda name: False
    """Called with the property of each failed obligation of a large proof. If it returns true, the induction ends."""
    on_counterexample: Callable[[Trace], None] = lambda trace: None
    """Called with each counterexample to induction of a large proof that goes on."""
    suspects: frozenset[str] = frozenset()
    """The steps whose obligations come first. For `gives_up`, one of these has failed if it is merely hard."""
    omits: bool = False
    """Whether to leave out the statements that need a lifted bound. Nothing is then shown about their failures."""
    lists: bool = True
    """Whether to encode comprehensions, counts and searches over unbounded collections."""
    on_encoding: Callable[[str], None] = lambda description: None
    """Called regularly while the model is encoded, with the part that is being encoded."""
    on_encoded: Callable[[], None] = lambda: None
    """Called once the steps and the hypothesis are encoded."""
