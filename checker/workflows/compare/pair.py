"""Two versions of a protocol at equal bounds, with the renames between them."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from ....models.language import Protocol
from ....models.language.parameters import without_derived
from ....models.language.protocol import try_parameters
from ....models.semantics import System
from ....models.semantics.instance import Instance
from ...definitions.model import Definitions
from ...definitions.parts import infer_renames, rename, split_name
from ...ir.digest import semantic_digest
from ...ir.roles import counter_limits
from .version import Version, list_design_parameters

RAISE = 2
"""The amount by which the bounds are raised, to tell a literal limit from one that grows with a parameter."""

_SHOWN_KINDS = ("parameter", "field", "class", "item", "member", "step")


class Side(NamedTuple):
    """One version. `system` is None for a model of external processes, which a comparison does not start."""

    name: str
    definitions: Definitions
    instance: Instance
    raised: Instance | None
    system: System | None
    bounds: Mapping[str, int]
    """The bounds that its check has, which may differ from those of the comparison."""

    @classmethod
    def of(cls, version: Version, declared: Mapping[str, object]) -> Side:
        """Analyse a version whose check has the `declared` parameters. Raises: `ModelError`."""
        protocol = version.protocol
        with version.imported.activate():
            definitions = Definitions(protocol)
            for key in definitions.keys:  # they read the model's source, which needs its modules
                definitions.get(key)
            design = list_design_parameters(type(protocol))
            if definitions.program:  # such a constant only limits the length of a run
                design -= counter_limits(definitions.program)
            bounds = {name: value for name, value in declared.items() if type(value) is int and name not in design}
            higher = _raise_bounds(protocol, bounds)
            raised = Instance(higher) if higher else None
            system = System(protocol) if definitions.program else None
            return cls(version.name, definitions, system or Instance(protocol), raised, system, bounds)


def _raise_bounds(protocol: Protocol, bounds: Mapping[str, int]) -> Protocol | None:
    own = without_derived(type(protocol), protocol.parameters)
    names = [name for name in bounds if name in own and name not in protocol._clusters]
    raised = None
    for name in names:
        raised = try_parameters(raised or protocol, {name: own[name] + RAISE}) or raised
    return raised


class Pair:
    """The base and the candidate change. `renames` has the candidate's name for each renamed one of the base."""

    def __init__(self, base: Side, candidate: Side) -> None:
        self.base, self.candidate = base, candidate
        self.renames = infer_renames(base.definitions.outline, candidate.definitions.outline, {})

    @property
    def renamed(self) -> dict[str, str]:
        """The renames of all that a trace shows, in the user's words."""
        pairs = [(split_name(old), split_name(new)) for old, new in self.renames.items()]
        shown = [(old, new) for (kind, old), (_, new) in pairs if kind in _SHOWN_KINDS and old[-1] != new[-1]]
        return {".".join(old): ".".join(new) for old, new in shown}

    def has_equal_code(self) -> bool:
        """Return whether both versions have the same steps, declarations and parameters, so that no run can differ."""
        old, new = self.base.definitions.program, self.candidate.definitions.program
        if old is None or new is None or semantic_digest(old, ()) != semantic_digest(new, ()):
            return False
        old_values, new_values = (repr(dict(side.instance.protocol.parameters)) for side in (self.base, self.candidate))
        return old_values == new_values

    @property
    def raised(self) -> tuple[Instance, Instance] | None:
        """Both versions with higher bounds, if those are equal too."""
        old, new = self.base.raised, self.candidate.raised
        if old is None or new is None:
            return None
        for name in self.base.bounds:
            value = old.protocol.parameters[name]
            is_raised = value != self.base.instance.protocol.parameters[name]
            own = new.protocol.parameters.get(rename(self.renames, "parameter", name), value)
            if is_raised and own != value and name in without_derived(type(old.protocol), old.protocol.parameters):
                return None
        return old, new
