"""Run the command line on a model whose design rules are deleted, as if its author had written only guarantees.

    python -m benchmarks.without_rules check raft --with figure8.py

Unlike a waived rule, a deleted one cannot guide the search. The deletion changes the classes of this process.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from itertools import pairwise

from quorate.checker.__main__ import main
from quorate.checker.loading.model import load
from quorate.models.language import Protocol
from quorate.models.language.decorators import is_design_rule


def load_arguments(arguments: Sequence[str]) -> type[Protocol]:
    """Load the model of a command line: its first argument, with each `--with`."""
    return load(arguments[0], [name for flag, name in pairwise(arguments) if flag == "--with"]).model


def delete_rules(model: type[Protocol]) -> None:
    """Remove every design rule from a protocol and its bases."""
    methods = {name for base in model.__mro__ for name, member in vars(base).items() if is_design_rule(member)}
    for base in model.__mro__:
        for name in methods & vars(base).keys():
            delattr(base, name)
        for name in {"invariants", "step_invariants", "lemmas"} & vars(base).keys():
            setattr(base, name, tuple(invariant for invariant in vars(base)[name] if not is_design_rule(invariant)))


if __name__ == "__main__":
    delete_rules(load_arguments(sys.argv[2:]))
    main()
