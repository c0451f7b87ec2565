"""The warnings that recovery adds to a result."""

from __future__ import annotations


def own_warnings(result):
    """Return the warnings without those about the changes that a module keeps for other tests."""
    return [each for each in result.warnings if "is in no cluster" not in each]
