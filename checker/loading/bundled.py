"""Discovery of the bundled models."""

from __future__ import annotations

import importlib
import os
import pkgutil
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from types import ModuleType

from ... import models
from ...models import classic
from ...models.language import Protocol
from ...models.language.external import is_external
from ...models.language.inheritance import most_derived
from ...models.language.proofs import is_proof_class

REFINEMENTS = "refinements"
"""The family of the protocols with a refinement mapping. Its members leave their short names to the originals."""

BLACK_BOX = "black_box"
"""The family of the checks of any real nodes. Its members have no short names, which users' own modules may have."""

FAMILIES = (BLACK_BOX, REFINEMENTS, "byzantine", "paxos", "raft", "registers", "viewstamped", "zab", "classic")
"""The packages of related models."""

EXTENSION_PREFIXES = ("raft.", "zab.", f"{REFINEMENTS}.", f"{BLACK_BOX}.")
"""Families whose members extend one protocol and are listed with its name as a prefix."""

LATER_NAMES = ("committed_log", "lease_lock", "timed_lease")
"""The names by which a stored trace or an earlier commit can mean a module of the user, with `module:Class`."""

MUTANT_PREFIX = "mutant:"
"""The prefix of mutant names."""


@dataclass(frozen=True)
class BundledModel:
    """A bundled model with its command-line name, one-line summary and parameters.

    For a mutant, `breaks` gives the violated property and the length of the counterexample.
    """

    name: str
    model: type[Protocol]
    about: str
    parameters: Mapping[str, object] = field(default_factory=dict)
    breaks: str = ""


def names() -> dict[str, str]:
    """Map each bundled name to its module. A family member has a qualified name and, if it is free, a short one."""
    own = _modules()
    families = {family: _modules(family) for family in FAMILIES}
    long = {f"{family}.{name}": module for family, members in families.items() for name, module in members.items()}
    del families[BLACK_BOX]
    short = {name: module for members in families.values() for name, module in members.items()}
    return long | short | own


def _modules(*family: str) -> dict[str, str]:
    """List the modules of `models` or of a family, without importing it."""
    folders = [os.path.join(folder, *family) for folder in models.__path__]
    names = sorted(m.name for m in pkgutil.iter_modules(folders) if not m.ispkg)
    return {name: ".".join((models.__name__, *family, name)) for name in names if not name.startswith("_")}


def is_qualified(name: str) -> bool:
    """Return whether a name is that of a bundled class in Python, such as `quorate.models.raft.raft:Raft`."""
    module, _, class_name = name.partition(":")
    parts = module.split(".")
    is_module = all(part.isidentifier() for part in parts) and parts[-1] != "py"  # a file is anybody's code
    return is_module and class_name.isidentifier() and module.startswith(f"{models.__name__}.")


def canonical(name: str) -> str:
    """Normalise a name to lower case with underscores."""
    return name.replace("-", "_").lower()


def with_processes(name: str) -> str:
    """Return the name of the process-based variant of a global specification, or `name` if there is none."""
    return {"two_phase_commit": "two_phase_sites"}.get(canonical(name), name)


def defined_subclasses[T](module: ModuleType, kind: type[T]) -> dict[str, type[T]]:
    """Return the public subclasses of `kind` that a module defines, by name and in definition order.

    Proof classes count only in a module without a model, and then only the most derived ones.
    """
    classes = ((name, value) for name, value in vars(module).items() if isinstance(value, type))
    subclasses = {
        name: cls
        for name, cls in classes
        if issubclass(cls, kind) and cls.__module__ == module.__name__ and not name.startswith("_")
    }
    shown = [cls for cls in subclasses.values() if not is_proof_class(cls)] or most_derived(list(subclasses.values()))
    return {name: cls for name, cls in subclasses.items() if cls in shown}


def default_protocol(module: ModuleType) -> type[Protocol] | None:
    """Return the module's only protocol, or the one named after the module."""
    protocols = defined_subclasses(module, Protocol)
    stem = module.__name__.rpartition(".")[2].replace("_", "")
    alike = [cls for name, cls in protocols.items() if name.lower() == stem]
    chosen = list(protocols.values()) if len(protocols) == 1 else alike
    return chosen[0] if chosen else None


def everything(*, external: bool = False, refinements: bool = False) -> Iterator[BundledModel]:
    """Import and yield the bundled models, with the classic examples last.

    `external` adds those that need a node, and `refinements` those that only add a refinement mapping to another.
    """
    for module, name in sorted(_listed_names().items(), key=_listing_order):
        if name.startswith(f"{REFINEMENTS}.") and not refinements:
            continue
        models = _models_in(importlib.import_module(module), name)
        yield from (bundled for bundled in models if external or not is_external(bundled.model))


def _listed_names() -> dict[str, str]:
    """Map each module to its listed name: qualified for an extension, short otherwise."""
    shortest = {module: name for name, module in names().items()}
    extensions = {module: name for name, module in names().items() if name.startswith(EXTENSION_PREFIXES)}
    return shortest | {module: name for module, name in extensions.items() if not _is_family_base(name)}


def _is_family_base(name: str) -> bool:
    family, _, member = name.partition(".")
    return family == member


def _listing_order(named: tuple[str, str]) -> tuple[bool, str]:
    module, _ = named
    return module.startswith(classic.__name__), module


def _models_in(module: ModuleType, name: str) -> Iterator[BundledModel]:
    bare = default_protocol(module)
    alone = len(defined_subclasses(module, Protocol)) == 1
    for title, cls in defined_subclasses(module, Protocol).items():
        about = module.__doc__ if alone else cls.__doc__
        yield BundledModel(name if cls is bare else f"{name}:{title}", cls, first_line(about))


def first_line(text: str | None) -> str:
    """Return the first line of a docstring."""
    return (text or "").strip().partition("\n")[0]


def mutants() -> Iterator[BundledModel]:
    """Yield every bundled mutant with the parameters that expose its bug."""
    from ...models.mutants import MUTANTS, STUCK_MUTANTS

    for mutant in (*MUTANTS.values(), *STUCK_MUTANTS.values()):
        breaks = f"{mutant.breaks} after {mutant.length} steps" if mutant.breaks else "nothing"
        yield BundledModel(f"{MUTANT_PREFIX}{mutant.name}", mutant.protocol, mutant.summary, mutant.parameters, breaks)
