"""Load two versions of a protocol in isolation from each other, with the same bounds."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from ....models.language import ModelError, Protocol
from ....models.language.external import is_external, reject_external
from ....models.language.parameters import format_parameter_value, parameter_type, without_derived
from ....models.language.protocol import cluster_classes, explicit_parameters, try_parameters, with_explicit
from ....models.language.recovery import recovery_functions
from ....models.language.sources import nested_code
from ...frontend import ModelErrors, compile_model
from ...loading.importing import ModuleScope
from ...loading.model import WITH, LoadedModel, load
from ...loading.parameters import defaults, instantiate_model
from ...parameters import ParameterRole, describe_parameters
from ...strategies.bounds.facts import Bounds
from .encoding import encode_value
from .opened_files import record_opened_files
from .revision import revised


@dataclass(frozen=True)
class Version:
    """A protocol instance with its command-line name and its modules.

    `ignored_defaults` names the bounds for which it uses the base's default instead of its own.
    """

    name: str
    protocol: Protocol
    imported: ModuleScope
    ignored_defaults: tuple[str, ...] = ()

    @property
    def defaults(self) -> Mapping[str, object]:
        """The parameters of a check that sets none."""
        return defaults(type(self.protocol))


def list_design_parameters(model: type[Protocol]) -> set[str]:
    """Return the parameters that define a protocol or its goals, as opposed to those that bound its search."""
    if is_external(model):
        return {name for name, value in model._defaults.items() if parameter_type(value) is not int}
    program = compile_model(model)
    parameters = describe_parameters(program)
    roles, names = parameters.roles, set(parameters.constants)
    for function in recovery_functions([model, *cluster_classes(model).values()]):
        read = {name for code in nested_code(function.__code__) for name in code.co_names if name in model._defaults}
        names.update(name for name in read if roles.get(name, ParameterRole.RULE) is ParameterRole.RULE)
    return names


def raise_bounds(protocol: Protocol, values: Mapping[str, object]) -> Protocol | None:
    """Return a protocol with some values and, as in a check, with the bounds raised that `@fits` ties to them."""
    if (raised := try_parameters(protocol, values)) is not None or is_external(protocol):
        return raised
    return try_parameters(protocol, values, Bounds.of(compile_model(protocol), protocol).raisable_for_constraints)


def align_versions(base: Version, candidate: Version) -> tuple[Version, Version]:
    """Give both versions the bounds of the base or, if those do not suit the candidate, its parameters.

    Raises: `ModelError` if neither is possible.
    """
    explicit = explicit_parameters(base.protocol) | explicit_parameters(candidate.protocol)
    with candidate.imported.activate():
        design = list_design_parameters(type(candidate.protocol))
        protocol = try_parameters(candidate.protocol, _list_common(base.protocol, candidate.protocol, design))
    if protocol is None:
        with base.imported.activate():
            common = _list_common(candidate.protocol, base.protocol, set())
            base, protocol = replace(base, protocol=base.protocol.with_parameters(**common)), candidate.protocol
    # A check would keep a value that counts as the user's, or raise it less.
    base = replace(base, protocol=with_explicit(base.protocol, explicit & base.protocol.parameters.keys()))
    protocol = with_explicit(protocol, explicit & protocol.parameters.keys())
    return base, replace(candidate, protocol=protocol)


def _list_common(source: Protocol, target: Protocol, omitted: set[str]) -> dict[str, object]:
    """Return the integer parameters of one version that the other has too."""
    own = without_derived(type(source), source.parameters)
    names = [name for name in own if name in target.parameters and name not in omitted]
    return {name: own[name] for name in names if type(own[name]) is int and type(target.parameters[name]) is int}


@dataclass(frozen=True)
class Versions:
    """The two models to compare, process substitutions for the second, and parameters for both.

    Files of a revision are copied into `folder`, which must exist for as long as their source may be read.
    """

    base: str
    candidate: str
    candidates: tuple[str, ...]
    size: str | None
    parameters: Mapping[str, str]
    folder: Path

    def __str__(self) -> str:
        return WITH.join((self.candidate, *self.candidates))

    def protocol(self) -> tuple[Version, Version]:
        """Load both versions. Default bounds come from the base; each version keeps its own protocol constants.

        Raises: `ModelError` if a model or a parameter is invalid.
        """
        base, own = self._load(self.base, (), "base")
        candidate, others = self._load(self.candidate, self.candidates, "candidate")
        reject_external(base.model)
        reject_external(candidate.model)
        sized = base.model.size_named(self.size).parameters if self.size else {}
        given = {**sized, **base.parameters, **candidate.parameters, **self.parameters}
        old, new = defaults(base.model), defaults(candidate.model)
        # A parameter that neither version has is reported when the candidate is instantiated.
        first = instantiate_model(base.model, {name: value for name, value in given.items() if name in old})
        same = {
            name: format_parameter_value(value)
            for name, value in without_derived(base.model, first.parameters).items()
            if name in new
        }
        added = {name: value for name, value in given.items() if name not in old}
        changed = [name for name in same if name not in given and encode_value(old[name]) != encode_value(new[name])]
        with others.activate():
            constants = list_design_parameters(candidate.model).intersection(changed) if changed else set()
        second = instantiate_model(
            candidate.model, {name: same[name] for name in same if name not in constants} | added
        )
        second = with_explicit(second, given.keys() & second.parameters.keys())
        ignored = tuple(name for name in changed if name not in constants)
        return Version(self.base, first, own), Version(str(self), second, others, ignored)

    def seen(self, text: str) -> str:
        """Replace the paths of temporary copies in `text` by `REVISION:FILE`."""
        for side, model in (("base", self.base), ("candidate", self.candidate)):
            revision = revised(model)
            text = text.replace(f"{self.folder / side}{os.sep}", f"{revision.revision}:") if revision else text
        return text

    @contextmanager
    def placed(self) -> Iterator[None]:
        """Make model errors inside the block refer to `REVISION:FILE` instead of a temporary copy."""
        try:
            yield
        except ModelError as error:
            others = error.others if isinstance(error, ModelErrors) else ()
            for reported in (error, *others):
                reported.place = reported.place and replace(reported.place, file=self.seen(reported.place.file))
                reported.what, reported.instead = self.seen(reported.what), self.seen(reported.instead)
            raise

    def _load(self, model: str, candidates: tuple[str, ...], side: str) -> tuple[LoadedModel, ModuleScope]:
        """Load a model with its own module table, because the versions may have modules of the same name."""
        imported, revision = ModuleScope(), revised(model)
        if not revision:
            with imported.activate():
                return load(model, candidates), imported
        folder = self.folder / side
        model = revision.check_out(folder)
        with imported.activate(), record_opened_files() as opened:
            loaded = load(model, candidates)
        if not candidates:  # Substituted processes are meant to come from the working tree.
            revision.require_unchanged([*opened, *imported.files])
        return loaded, imported
