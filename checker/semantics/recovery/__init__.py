"""Recoverability: whether a goal is still reachable from a state once faults stop."""

from .checker import RecoveryChecker
from .scope import UNRESTRICTED, RecoveryBounds, RecoveryScope
from .search import Undecided
from .stuck import Stuck

__all__ = ["UNRESTRICTED", "RecoveryBounds", "RecoveryChecker", "RecoveryScope", "Stuck", "Undecided"]
