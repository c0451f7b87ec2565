"""Explanation of violations: the subexpression that failed, and its values.

The property's source is parsed with `ast` and re-evaluated piece by piece on the violating state.
"""

from .explain import explain
from .sending import explain_field
from .stop import StopSite, explain_assertion, explain_failure, explain_guard

__all__ = ["StopSite", "explain", "explain_assertion", "explain_failure", "explain_field", "explain_guard"]
