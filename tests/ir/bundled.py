"""The bundled protocols and a sample of their mutants."""

import importlib
import pkgutil

import quorate.models
from quorate.models.language import Protocol
from quorate.models.language.external import is_external
from quorate.models.mutants import MUTANTS, Mutant

_NO_MODELS = ("quorate.models.language", "quorate.models.semantics", "quorate.models.mutants")
MUTANT_STRIDE = 4


def bundled() -> list[type[Protocol]]:
    """Return every bundled protocol class that has an IR, except mutants, ordered by module name."""
    names = [m.name for m in pkgutil.walk_packages(quorate.models.__path__, "quorate.models.")]
    models = [name for name in names if not name.startswith(_NO_MODELS) and "._" not in name]
    modules = [importlib.import_module(name) for name in models]
    found = [v for m in modules for v in vars(m).values() if isinstance(v, type) and v.__module__ == m.__name__]
    return [cls for cls in found if issubclass(cls, Protocol) and not is_external(cls)]


def some_mutants() -> dict[str, Mutant]:
    """Return a sample of mutants for slow tests. Most differ from their protocol by only a few lines."""
    return {name: MUTANTS[name] for name in sorted(MUTANTS)[::MUTANT_STRIDE]}


def title(cls: type[Protocol]) -> str:
    """Return a short name such as `classic.peterson.Peterson`."""
    return f"{cls.__module__.removeprefix('quorate.models.').rpartition('tests.')[2]}.{cls.__name__}"
