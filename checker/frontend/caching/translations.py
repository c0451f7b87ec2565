"""`compile_model`, which reuses the IR of a model whose fingerprint has not changed, in memory and on disk."""

from __future__ import annotations

import hashlib
import io
import operator
import pickle
import sys
from collections.abc import Sequence
from contextlib import suppress
from types import FunctionType, MappingProxyType
from typing import Any, NoReturn

from ....models.language import Map, Protocol
from ....models.language.external import reject_external
from ....models.language.literals import StringLiteral
from ....models.language.memo import once_per_check, unchanging_models
from ... import ir
from ...ir.facts import find_facts
from ...ir.provenance import MAX_PROGRAMS, record_key
from ...runtime.cache import Cache, default_folder, source_digest, sources_are_current
from ...semantics.facts import ModelFacts, set_facts
from .fingerprint import Fingerprint, fingerprint_of

_SOURCES = (
    "models/language",
    "checker/semantics",
    "checker/ir",
    "checker/parameters",
    "checker/frontend",
    "checker/core",
    "checker/reduction",
)
"""The parts of the checker that shape the IR, or the input of the engines."""

_LIBRARY = __name__.partition(".")[0]

_recent: dict[str, tuple[Sequence[object], ir.Program, ModelFacts]] = {}
"""The latest translations by key, each with the objects that it may refer to."""


def compile_model(model: Protocol | type[Protocol]) -> ir.Program:
    """Compile a protocol to an IR program.

    If only its retransmissions cannot be compiled, the program lacks them and says so in `uncompiled`.

    Raises:
        ModelError: The first error in source order. A `ModelErrors` has the rest in `others`.
    """
    reject_external(model)
    cls = model if isinstance(model, type) else type(model)
    program, facts = translation_of(cls)
    set_facts(cls, facts)
    return program


@once_per_check
def translation_of(cls: type[Protocol]) -> tuple[ir.Program, ModelFacts]:
    """Return the program and the facts of a protocol class that is not external. Raises: as `compile_model`."""
    inputs = fingerprint_of(cls)
    return _reuse_or_translate(cls, inputs) if inputs else _translate(cls)


def _reuse_or_translate(cls: type[Protocol], inputs: Fingerprint) -> tuple[ir.Program, ModelFacts]:
    checker = b"".join(map(source_digest, _SOURCES)) + f"{sys.version} {sys.flags.optimize}".encode()
    key = hashlib.blake2b(inputs.digest + checker, digest_size=20).hexdigest()
    known = _recent.pop(key, None)
    # A module that is loaded again has the same fingerprint, but other classes.
    if known and all(map(operator.is_, known[0], inputs.objects, strict=False)):
        program, facts = known[1:]
    else:
        cache = Cache(default_folder())
        stored = cache.get(f"{key}-ir")
        if stored and sources_are_current():
            program, facts = _Reader(stored, inputs.objects).load()
        else:
            program, facts = _translate(cls)
            # The error in a retransmission may come from the depth of the stack.
            if program.uncompiled or not inputs.has_current_files():
                return program, facts
            if cache.folder and sources_are_current():
                with suppress(pickle.PicklingError, TypeError, RecursionError):
                    cache.put(f"{key}-ir", _Writer(inputs.objects).write((program, facts)))
    _recent[key] = inputs.objects, program, facts
    for oldest in list(_recent)[:-MAX_PROGRAMS]:
        _recent.pop(oldest, None)
    record_key(program, key)
    return program, facts


def _translate(cls: type[Protocol]) -> tuple[ir.Program, ModelFacts]:
    from ..compile import translate  # most of the front end, which a cached model does not need

    with unchanging_models():
        program = translate(cls)
        return program, find_facts(program)


class _Writer(pickle.Pickler):
    """A pickler that refers to the model's own objects by position, since their names may be missing or ambiguous."""

    def __init__(self, objects: Sequence[object]) -> None:
        self._buffer = io.BytesIO()
        self._positions = {id(known): position for position, known in enumerate(objects)}
        super().__init__(self._buffer, pickle.HIGHEST_PROTOCOL)

    def write(self, value: object) -> bytes:
        self.dump(value)
        return self._buffer.getvalue()

    def reducer_override(self, value: Any) -> Any:
        # Unlike `persistent_id`, this is not called for each string, number and built-in container.
        position = self._positions.get(id(value))
        if position is not None:
            return _model_object, (position,)
        if type(value) is MappingProxyType:
            return _read_only, (dict(value),)
        if type(value) is Map:  # without its cached hash, which holds only in this process
            return Map, (dict(value),)
        if isinstance(value, type | FunctionType) and not _is_fixed(value):
            raise pickle.PicklingError(f"the fingerprint does not cover {value!r}")
        return NotImplemented


def _is_fixed(definition: type | FunctionType) -> bool:
    """Return whether a name has the same meaning in every process with the same key."""
    return f"{definition.__module__}.".startswith(("builtins.", "copyreg.", *_PACKAGES)) or (
        isinstance(definition, type) and issubclass(definition, StringLiteral)
    )


_PACKAGES = tuple(f"{_LIBRARY}.{folder.replace('/', '.')}." for folder in _SOURCES)


def _model_object(position: int) -> NoReturn:
    """Stand for one of the model's own objects in a pickle. `_Reader` puts a lookup in the place of this function."""
    raise pickle.UnpicklingError(f"only a _Reader knows the object at position {position}")


def _read_only(items: dict[str, object]) -> MappingProxyType[str, object]:
    return MappingProxyType(items)


class _Reader(pickle.Unpickler):
    def __init__(self, data: bytes, objects: Sequence[object]) -> None:
        super().__init__(io.BytesIO(data))
        self._objects = objects

    def find_class(self, module: str, name: str) -> Any:
        if (module, name) == (__name__, _model_object.__name__):
            return self._objects.__getitem__
        return super().find_class(module, name)
