"""One version of a protocol, analysed for a comparison."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from ....models.language.limits import declared_limits
from ....models.language.memo import unchanging_models
from ...definitions.model import Definitions
from ...parameters import ParameterKind, describe_parameters
from ...semantics import System
from ...semantics.instance import Instance
from .version import Version, list_design_parameters


class Side(NamedTuple):
    """One version. `system` is None for a model of external processes, which a comparison does not start."""

    version: Version
    definitions: Definitions
    instance: Instance
    system: System | None
    bounds: Mapping[str, int]
    """The bounds that its check has, which may differ from those of the comparison."""
    kinds: Mapping[str, ParameterKind]

    @classmethod
    def of(cls, version: Version, declared: Mapping[str, object]) -> Side:
        """Analyse a version whose check has the `declared` parameters. Raises: `ModelError`."""
        protocol = version.protocol
        with version.imported.activate(), unchanging_models():
            definitions = Definitions(protocol)
            for key in definitions.keys:  # they read the model's source, which needs its modules
                definitions.get(key)
            design = list_design_parameters(type(protocol))
            kinds = dict.fromkeys(declared_limits(type(protocol)), ParameterKind.DECLARED_LIMIT)
            if definitions.program:
                found = describe_parameters(definitions.program)
                design -= found.run_lengths
                kinds.update(found.kinds)
            bounds = {name: value for name, value in declared.items() if type(value) is int and name not in design}
            system = System(protocol) if definitions.program else None
            return cls(version, definitions, system or Instance(protocol), system, bounds, kinds)
