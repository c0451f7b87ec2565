"""The type of the steps that `ModelMachine` passes to the code under test."""

from ...checker.semantics import Step

__all__ = ["Step"]
