"""Resolve the MODEL command-line argument to a protocol."""

from __future__ import annotations

import importlib
import re
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING, Any

from ...models.language import ModelError, Process, Protocol
from ...models.language.errors import suggest_names
from ...models.language.parameters import without_derived
from ...models.language.protocol import cluster_classes
from ...models.language.refinement import refinements_of
from ...traces import Recording, recorded_parameters
from . import bundled
from .importing import can_import, find_import_folder, get_module_folder, import_file, import_module, shared_imports
from .name_clashes import find_module_files
from .namesakes import require_own_imports
from .parameters import instantiate_model
from .suggestions import did_you_mean

if TYPE_CHECKING:
    from ...models.language.external import Implementation


@dataclass(frozen=True)
class LoadedModel:
    """A protocol class, the name it was loaded by, and the parameters that the name implies."""

    name: str
    model: type[Protocol]
    parameters: Mapping[str, object] = field(default_factory=dict)

    def with_node(self, node: Implementation | None) -> LoadedModel:
        """Return the model with this code, if any, behind its external processes. Raises: `ModelError` without such."""
        if node is None:
            return self
        from ..nodes.implementations import with_node

        return replace(self, model=with_node(self.model, node))


@dataclass(frozen=True)
class ModelSpec:
    """A model as specified on the command line: MODEL, candidate changes, a named size and `-p` overrides.

    If `begin` is a trace to start from, its parameters are the defaults. `node` is the code of external processes.
    """

    model: str
    candidates: tuple[str, ...]
    size: str | None
    parameters: Mapping[str, str]
    begin: Recording | None = None
    node: Implementation | None = None

    def __str__(self) -> str:
        return WITH.join((self.model, *self.candidates))

    @property
    def names_all_bounds(self) -> bool:
        """Whether all bounds are specified, by a named size or by a mutant's own parameters."""
        return bool(self.size or self.model.startswith(bundled.MUTANT_PREFIX))

    @property
    def is_stuck_mutant(self) -> bool:
        """Whether the model is a mutant whose bug only the recovery check finds."""
        if not self.model.startswith(bundled.MUTANT_PREFIX):
            return False
        from ...models.mutants import STUCK_MUTANTS

        return self.model.removeprefix(bundled.MUTANT_PREFIX).lower().replace("_", "-") in STUCK_MUTANTS

    def protocol(self) -> Protocol:
        """Load and instantiate the protocol.

        Raises: `ModelError` if loading fails, or for an unknown size or parameter.
        """
        from .excess import with_named_excess  # listing the models needs no compiler

        loaded = load(self.model, self.candidates).with_node(self.node)
        named = {*self.parameters, *(self.begin.header.parameters if self.begin else ())}
        loaded = replace(loaded, model=with_named_excess(loaded.model, named))
        sized = loaded.model.size_named(self.size).parameters if self.size else {}
        recorded = recorded_parameters(self.begin.header, loaded.model) if self.begin else {}
        needed = {name: value for name, value in loaded.parameters.items() if name not in recorded}
        return instantiate_model(
            loaded.model, {**without_derived(loaded.model, recorded), **sized, **needed, **self.parameters}
        )


@dataclass(frozen=True)
class ClassKind[T]:
    """A base class to search modules for, with the nouns to use in error messages."""

    cls: type[T]
    noun: str
    nouns: str
    base: str


PROTOCOL = ClassKind(Protocol, "protocol", "protocols", "quorate.models.language.Protocol")
PROCESS = ClassKind(Process, "process", "processes", "a process of the model")

WITH = " --with "
"""The separator before each candidate change in a model name."""


def load(name: str, candidates: Sequence[str] = ()) -> LoadedModel:
    """Load the named protocol and apply candidate changes to its processes. This executes their modules.

    Raises: `ModelError` if the name is unknown or ambiguous, an import fails, or a candidate change extends no process
    of the protocol.
    """
    with shared_imports(find_import_folder(own) for own in (name, *candidates) if not is_bundled(own)):
        loaded = (
            _load_mutant(name) if name.startswith(bundled.MUTANT_PREFIX) else LoadedModel(name, _load_protocol(name))
        )
        for candidate in candidates:
            process = _select_class(*_import_named(candidate, PROCESS), PROCESS)
            if not is_bundled(candidate):
                require_own_imports(find_import_folder(candidate), list_model_classes(loaded.model))
            loaded = replace(loaded, name=f"{loaded.name}{WITH}{candidate}", model=loaded.model.with_process(process))
    return loaded


def list_model_classes(model: type[Protocol]) -> list[type]:
    """Return a protocol, its processes and their base classes."""
    return [base for cls in (model, *cluster_classes(model).values()) for base in cls.__mro__]


def load_recorded(name: str, candidates: Sequence[str] = ()) -> LoadedModel:
    """Load the model named in a trace file. Raise `ModelError` if that would import user code."""
    model, *recorded = name.split(WITH)
    if is_bundled(model) and (candidates or all(map(bundled.is_qualified, recorded))):
        return load(model, candidates or recorded)
    raise ModelError(
        "needs-model",
        f"the trace was recorded from {name}, which is not a bundled model",
        because="loading a model executes its code, so files named in a trace are never imported automatically",
        instead=f"give the model: {shlex.join(options_for(name))}",
    )


def options_for(name: str) -> list[str]:
    """Return the command-line options needed to load a trace's model. A bundled model needs none."""
    model, *candidates = name.split(WITH)
    named = [] if is_bundled(model) else ["--model", model]
    return [*named, *(word for candidate in candidates for word in ("--with", candidate))]


def is_bundled(name: str) -> bool:
    """Return whether `name` refers to a bundled model."""
    module, _, class_name = name.partition(":")
    if bundled.is_qualified(name):
        return True
    is_later = bundled.canonical(module) in bundled.LATER_NAMES
    if class_name and is_later and find_module_files(module, get_module_folder()):
        return False
    return name.startswith(bundled.MUTANT_PREFIX) or bundled.canonical(module) in bundled.names()


def _load_protocol(name: str) -> type[Protocol]:
    module, where, class_name = _import_named(name, PROTOCOL)
    usual = bundled.default_protocol(module) if is_bundled(name) and not class_name else None
    return usual or _select_class(module, where, class_name, PROTOCOL)


def _import_named(name: str, kind: ClassKind[Any]) -> tuple[ModuleType, str, str]:
    """Import `module[:Class]` and return the module, its name as given, and the class name if any."""
    match = re.fullmatch(r"(.+?)(?::(\w+))?", name)
    where, class_name = (match[1], match[2] or "") if match else (name, "")
    if where.endswith(".py") or "/" in where:
        return import_file(Path(where)), where, class_name
    known = bundled.names().get(bundled.canonical(where))
    if known is not None and is_bundled(name):
        return importlib.import_module(known), where, class_name
    if not class_name or not can_import(where):
        raise _unknown_model_error(name) if kind is PROTOCOL else _missing_file_error(name)
    return import_module(where), where, class_name


def _select_class[T](module: ModuleType, where: str, class_name: str, kind: ClassKind[T]) -> type[T]:
    own = bundled.defined_subclasses(module, kind.cls)
    if class_name:
        return _find_class(module, where, class_name, kind)
    if kind is PROTOCOL:
        own = _without_specifications(own)
    if len(own) == 1:
        return next(iter(own.values()))
    if not own:
        alone = kind is PROTOCOL and bundled.defined_subclasses(module, Process)
        advice = (
            f"name its protocol first: MODEL --with {where}" if alone else f"define a class that extends {kind.base}"
        )
        raise ModelError("unknown-model", f"{where} defines no {kind.noun}", instead=advice)
    choices = ", ".join(f"{where}:{name}" for name in own)
    what = f"{where} defines {len(own)} {kind.nouns}"
    raise ModelError("several-models", what, instead=f"name one of {choices}")


def _without_specifications(classes: dict[str, Any]) -> dict[str, Any]:
    """Leave out the protocols that another one refines and their bases, unless they refine one themselves."""
    refined = [refinement.spec.cls for cls in classes.values() for refinement in refinements_of(cls).values()]
    parts = {base for spec in refined for base in spec.__mro__}
    return {name: cls for name, cls in classes.items() if cls not in parts or refinements_of(cls)}


def _find_class[T](module: ModuleType, where: str, class_name: str, kind: ClassKind[T]) -> type[T]:
    attribute = getattr(module, class_name, None)
    if isinstance(attribute, type) and issubclass(attribute, kind.cls) and attribute is not kind.cls:
        return attribute
    advice = suggest_names(class_name, list(bundled.defined_subclasses(module, kind.cls)))
    raise ModelError("unknown-model", f"{where} has no {kind.noun} {class_name}", instead=advice)


def _unknown_model_error(name: str) -> ModelError:
    known = [m.name for m in (*bundled.everything(external=True, refinements=True), *bundled.mutants())]
    advice = did_you_mean(name, known, "run quorate list to see the bundled models, or give a file")
    return ModelError("unknown-model", f"there is no model {name}", instead=advice)


def _missing_file_error(name: str) -> ModelError:
    advice = "name a file, and the class in it if there are several: eager.py:EagerServer"
    return ModelError("unknown-model", f"there is no file or module {name}", instead=advice)


def _load_mutant(name: str) -> LoadedModel:
    from ...models.mutants import MUTANTS, STUCK_MUTANTS  # slow to import and rarely needed

    mutants, short = {**MUTANTS, **STUCK_MUTANTS}, name.removeprefix(bundled.MUTANT_PREFIX)
    mutant = mutants.get(short.lower().replace("_", "-"))
    if mutant is None:
        known = [f"{bundled.MUTANT_PREFIX}{known_name}" for known_name in mutants]
        advice = did_you_mean(name, known, "run quorate list --mutants to see their names")
        raise ModelError("unknown-model", f"there is no mutant {short}", instead=advice)
    return LoadedModel(name, mutant.protocol, mutant.parameters)
