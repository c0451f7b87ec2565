"""Two versions of a protocol at equal bounds, with the renames between them."""

from __future__ import annotations

from functools import cached_property

from ....models.language.parameter_constraints import add_tied_bounds
from ....models.language.parameters import without_derived
from ....models.language.protocol import try_parameters
from ...definitions.parts import infer_renames, rename, split_name
from ...semantics.instance import Instance
from .implication.answers import Implications
from .side import Side
from .version import raise_bounds

RAISE = 2
"""The amount by which the bounds are raised, to tell a literal limit from one that grows with a parameter."""

_SHOWN_KINDS = ("parameter", "field", "class", "item", "member", "step")


class Pair:
    """The base and the candidate change. `renames` has the candidate's name for each renamed one of the base.

    If the check `is_exact`, it has no other bounds than those of the candidate.
    """

    def __init__(self, base: Side, candidate: Side, *, is_exact: bool = False) -> None:
        self.base, self.candidate, self.is_exact = base, candidate, is_exact
        self.renames = infer_renames(base.definitions.outline, candidate.definitions.outline, {})
        self.implications = Implications(base, candidate, self.renames, is_exact=is_exact)

    @property
    def renamed(self) -> dict[str, str]:
        """The renames of all that a trace shows, in the user's words."""
        pairs = [(split_name(old), split_name(new)) for old, new in self.renames.items()]
        shown = [(old, new) for (kind, old), (_, new) in pairs if kind in _SHOWN_KINDS and old[-1] != new[-1]]
        return {".".join(old): ".".join(new) for old, new in shown}

    @cached_property
    def raised(self) -> tuple[Instance, Instance]:
        """Both versions with each bound of the base raised, as far as both allow."""
        base, candidate = self.base.version, self.candidate.version
        old, new = base.protocol, candidate.protocol
        given = without_derived(type(old), old.parameters)
        bounds = [name for name in given if name in self.base.bounds and name not in old._clusters]
        for bound in bounds:
            with base.imported.activate():
                values = add_tied_bounds(type(old), old.parameters, {bound: given[bound] + RAISE}, bounds)
                higher_old = try_parameters(old, values)
            renamed = {rename(self.renames, "parameter", name): value for name, value in values.items()}
            with candidate.imported.activate():
                higher_new = raise_bounds(new, {name: renamed[name] for name in renamed if name in new.parameters})
            if higher_old and higher_new:
                old, new = higher_old, higher_new
        with base.imported.activate():
            old_instance = Instance(old)
        with candidate.imported.activate():
            return old_instance, Instance(new)
