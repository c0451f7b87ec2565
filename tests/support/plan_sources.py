"""The source of a model for the fuzzer of default checks."""

from ..fuzz.plans.generator import TRAPS, generate


def source_of(trap):
    return generate([each.__name__ for each in TRAPS].index(trap))
