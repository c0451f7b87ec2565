"""Declarations for inductive proofs: a model's default proof, and the lemmas and ghost state that only proofs see."""

from __future__ import annotations

import ast
import hashlib
import textwrap
import typing
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import reduce
from types import FunctionType
from typing import Any

from .decorators import MethodRole, history, lemma, method_role
from .errors import ModelError, Place, place_of, suggest_names
from .fields import FieldDeclaration, StorageClass, ghost
from .hints import annotated_names, expand_aliases, own_attributes
from .inheritance import PROPERTY_LISTS
from .needs import Need, declare_need
from .parsing import register_source
from .protocol import Extension, Protocol, model_globals, with_extension
from .recovery import recovery_goals
from .sources import function_of
from .temporal import temporal_declarations
from .values import Ref

_DEFAULT = "__quorate_default_proof__"
_PROVES = "__quorate_proves__"
_USES = "__quorate_uses__"
_PREMISES = "__quorate_premises__"

SAVED = "Lemmas that `quorate prove` inferred."
"""The start of the docstring of the proof class that `--save-lemmas` writes."""

ProofRegistry = dict[tuple[str, str], type[Protocol]]
"""Proof classes by module and name, so that reloading a file replaces its classes."""

_REGISTERED: ProofRegistry = {}


@dataclass(frozen=True)
class DefaultProof:
    """The invariants that `prove` covers unless told otherwise, and the parameters whose bounds it lifts."""

    invariants: tuple[str, ...]
    unbounded: tuple[str, ...]


def default_proof[P: type[Protocol]](*invariants: str, unbounded: Sequence[str] = ()) -> Callable[[P], P]:
    """Declare a model's default proof: `@default_proof("agreement", unbounded=["ballots"])`.

    `quorate prove` proves these invariants unless others are named. It lifts the bounds of the `unbounded` parameters
    unless the user sets them. A subclass inherits the declaration and may replace it.
    """
    _require_names("default_proof", invariants)
    names = (unbounded,) if isinstance(unbounded, str) else tuple(unbounded)

    def declare(cls: P) -> P:
        _require_protocol("default_proof", cls)
        _require_properties("default_proof", cls, invariants)
        for name in names:
            if not isinstance(name, str) or name not in cls._defaults:
                what = f"the default proof of {cls.__name__} lifts {name!r}, which is not one of its parameters"
                advice = f"choose from {', '.join(cls._defaults)}" if cls._defaults else "remove it"
                raise ModelError("bad-proof", what, place=place_of(cls), instead=advice)
        setattr(cls, _DEFAULT, DefaultProof(invariants, names))
        return cls

    return declare


def declared_proof(cls: type[Protocol]) -> DefaultProof | None:
    """Return the default proof that a model declares or inherits."""
    return getattr(cls, _DEFAULT, None)


def proof_of[P: type[Protocol]](*invariants: str) -> Callable[[P], P]:
    """Declare a *proof class*: a subclass of a model that holds the lemmas for these invariants.

    It may add only ghost fields, `@history` methods, `@lemma` methods and helpers, and may extend other proof classes.
    `prove` adds them to the model, or to any subclass of it, when one of the invariants or lemmas is requested.
    `check` of the model does not see them.
    """
    _require_names("proof_of", invariants)

    def declare(cls: P) -> P:
        _require_protocol("proof_of", cls)
        # Saved lemmas are a cache, so a change of the model must not keep its file from loading.
        if not is_saved(cls):
            _require_properties("proof_of", cls, invariants)
        model = _model_of(cls)
        for name, value in _own_members(cls).items():
            _require_proof_member(cls, name, value)
            if any(hasattr(base, name) for base in cls.__bases__) and not is_saved(cls):
                raise _changes_model(cls, f"overrides {name}", place_of(value))
        for name in annotated_names(cls):
            if name not in vars(cls):
                raise _changes_model(cls, f"annotates {name}, which is not a new ghost field")
        if temporal_declarations(cls).keys() - temporal_declarations(model).keys():
            raise _changes_model(cls, "declares a temporal property")
        if len(recovery_goals(cls)) != len(recovery_goals(model)):
            raise _changes_model(cls, "declares a recovery goal")
        setattr(cls, _PROVES, invariants)
        _REGISTERED[cls.__module__, cls.__qualname__] = cls
        return cls

    return declare


@contextmanager
def scoped_proofs(own: ProofRegistry, modules: Collection[str]) -> Iterator[None]:
    """Register the proof classes `own` for this block only, and add to them those that `modules` declare in it."""
    before = dict(_REGISTERED)
    _REGISTERED.update(own)
    try:
        yield
    finally:
        own.update((key, cls) for key, cls in _REGISTERED.items() if key[0] in modules and before.get(key) is not cls)
        for key in own:
            _REGISTERED.pop(key, None)
        _REGISTERED.update((key, before[key]) for key in own if key in before)


def follows_from[F: Callable[..., Any]](*lemma_names: str) -> Callable[[F], F]:
    """Hint that a lemma or invariant follows from lemmas declared before it: `@follows_from("votes_are_safe")`.

    The prover first tries to derive it from those alone. Otherwise it may assume them in the state after each step.
    """
    _require_names("follows_from", lemma_names)

    def mark(function: F) -> F:
        declare_need(function, "@follows_from", Need.PROPERTY)
        vars(function)[_PREMISES] = (*lemma_names, *premises_of(function))
        return function

    return mark


def uses[F: Callable[..., Any]](*lemma_names: str) -> Callable[[F], F]:
    """Hint which other lemmas show that steps preserve a lemma: `@uses("votes_bind")`.

    The prover tries those alone before it tries all. The hint affects only the speed of a proof.
    """
    _require_names("uses", lemma_names)

    def mark(function: F) -> F:
        declare_need(function, "@uses", Need.PROPERTY)
        vars(function)[_USES] = (*lemma_names, *getattr(function, _USES, ()))
        return function

    return mark


def used_lemmas(cls: type[Protocol], name: str) -> tuple[str, ...]:
    """Return the lemmas that `@uses` names on a model's property."""
    listed = (
        function for function in (*cls.lemmas, *cls.invariants, *cls.step_invariants) if function.__name__ == name
    )
    return getattr(next(listed, None) or getattr(cls, name, None), _USES, ())


def premises_of(function: object) -> tuple[str, ...]:
    """Return the lemmas that `@follows_from` names on a function."""
    return getattr(function, _PREMISES, ())


def is_proof_class(cls: type) -> bool:
    """Return whether this class is itself decorated with `@proof_of`."""
    return _PROVES in vars(cls)


def is_saved(proof: type) -> bool:
    """Return whether `--save-lemmas` wrote a class."""
    return (vars(proof).get("__doc__") or "").startswith(SAVED)


def members_of(proof: type[Protocol]) -> tuple[str, ...]:
    """Return the names that a proof class itself declares, with the lemmas last."""
    lemmas = lemmas_of(proof)
    return (*(name for name in _own_members(proof) if name not in lemmas), *lemmas)


def proved_by(proof: type[Protocol]) -> tuple[str, ...]:
    """Return the invariants that a proof class is declared for."""
    return getattr(proof, _PROVES, ())


def lemmas_of(proof: type[Protocol]) -> tuple[str, ...]:
    """Return the lemmas that a proof class itself declares."""
    return tuple(name for name, value in vars(proof).items() if method_role(value) is MethodRole.LEMMA)


def proof_classes(cls: type[Protocol], names: Collection[str] | None = None) -> tuple[type[Protocol], ...]:
    """Return the proof classes that a model inherits but does not contain yet, bases first.

    With `names`, return only those for one of these invariants or lemmas, and their bases.
    """
    known = [proof for base in reversed(cls.__mro__) for proof in _REGISTERED.values() if _model_of(proof) is base]
    asked = [proof for proof in known if names is None or _serves(proof, names)]
    needed = dict.fromkeys(base for proof in asked for base in reversed(proof.__mro__) if is_proof_class(base))
    present = {source_of_members(base) for base in cls.__mro__}
    return tuple(proof for proof in needed if proof not in present)


def _serves(proof: type[Protocol], names: Collection[str]) -> bool:
    """Return whether a proof class is for one of these properties. One for a renamed invariant may be for any."""
    if names and not all(has_property(proof, name) for name in proved_by(proof)):
        return True
    return not {*proved_by(proof), *lemmas_of(proof)}.isdisjoint(names)


def with_proof(cls: type[Protocol], proof: type[Protocol], without: Collection[str] = ()) -> type[Protocol]:
    """Return a subclass of the same name with the members that a proof class itself declares, `without` some.

    Raises: `ModelError` (code `proof-name-clash`) if `cls` already uses one of their names.
    """
    return with_extension(cls, _ProofMembers(proof, frozenset(without)))


def with_proofs_defining(cls: type[Protocol], names: Collection[str]) -> type[Protocol]:
    """Add the proof classes that define those of the lemmas or ghost fields `names` which the model lacks."""
    missing = {name for name in names if not hasattr(cls, name) and not has_property(cls, name)}
    available = proof_classes(cls)
    owners = [proof for proof in available if not missing.isdisjoint(_own_members(proof))]
    return reduce(with_proof, (proof for proof in available if any(issubclass(own, proof) for own in owners)), cls)


def has_property(cls: type[Protocol], name: str) -> bool:
    """Return whether a model lists or declares an invariant, step invariant or lemma of this name."""
    return name in _property_names(cls)


def _property_names(cls: type[Protocol]) -> list[str]:
    lists = (getattr(cls, kind) for kind in PROPERTY_LISTS)
    listed = [getattr(function, "__name__", "") for items in lists if isinstance(items, tuple) for function in items]
    roles = MethodRole.INVARIANT, MethodRole.STEP_INVARIANT, MethodRole.LEMMA
    return listed + [
        name for base in cls.__mro__ for name, member in vars(base).items() if method_role(member) in roles
    ]


def with_lemmas(cls: type[Protocol], source: str, names: Mapping[str, Any]) -> type[Protocol]:
    """Return a subclass of the same name with the ghost fields, history methods and lemmas of a class body.

    `source` may be indented. It sees the model's globals and `names`, whose values must be hashable and picklable.

    Raises: `ModelError` if the source is invalid, could change the behaviour, or uses a name that `cls` has.
    """
    return with_extension(cls, _SourceMembers(textwrap.dedent(source).strip("\n"), tuple(sorted(names.items()))))


def proof_members(cls: type[Protocol]) -> frozenset[str]:
    """Return the names of all the members that proof classes and `with_lemmas` added to a model."""
    added = (base for base in cls.__mro__ if is_proof_class(base) or isinstance(vars(base).get("_change"), Extension))
    return frozenset(name for base in added for name in _own_members(base))


def proof_ghosts(cls: type[Protocol]) -> frozenset[str]:
    """Return the ghost fields that proof classes and `with_lemmas` added to a model."""
    return proof_members(cls).intersection(cls._declared)


def omitted_members(cls: type[Protocol]) -> tuple[str, ...]:
    """Return the members of proof classes that `with_proof` left out of a model."""
    changes = (vars(base).get("_change") for base in cls.__mro__)
    return tuple(sorted(name for change in changes if isinstance(change, _ProofMembers) for name in change.without))


def source_of_members(cls: type) -> type:
    """Return the class whose body declares the members of `cls`: the proof class if they were copied from one."""
    change = vars(cls).get("_change")
    return change.proof if isinstance(change, _ProofMembers) else cls


@dataclass(frozen=True)
class _ProofMembers(Extension):
    proof: type[Protocol]
    without: frozenset[str] = frozenset()

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return _copy_members(self.proof, cls, None, self.without)


@dataclass(frozen=True)
class _SourceMembers(Extension):
    source: str
    names: tuple[tuple[str, Any], ...]

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        text = f"class Lemmas:\n{textwrap.indent(self.source or 'pass', '    ')}\n"
        file = f"<lemmas-{hashlib.sha256(text.encode()).hexdigest()[:12]}>"
        language = {member.__name__: member for member in (ghost, history, lemma, follows_from, Ref)}
        scope = {**language, cls.__name__: cls, **model_globals(cls), **dict(self.names)}
        try:
            tree = ast.parse(text, file)
            register_source(file, text, tree)
            made: dict[str, type] = {}
            exec(compile(tree, file, "exec", dont_inherit=True), scope, made)
        except (SyntaxError, NameError) as error:
            raise ModelError("bad-proof", f"the generated lemmas are invalid: {error}") from error
        for name, value in _own_members(made["Lemmas"]).items():
            _require_proof_member(made["Lemmas"], name, value)
        return _copy_members(made["Lemmas"], cls, scope)


def _copy_members(
    holder: type, cls: type[Protocol], scope: dict[str, Any] | None, without: Collection[str] = ()
) -> dict[str, object]:
    """Return the members of `holder` for a subclass of `cls`, with annotations that need no module to resolve."""
    members = {name: value for name, value in _own_members(holder).items() if name not in without}
    fields = [name for name in annotated_names(holder) if name not in without]
    for name in members:
        if hasattr(cls, name) or name in Protocol.__annotations__:
            raise ModelError(
                "proof-name-clash",
                f"{cls.__name__} and {holder.__name__} both define {name}",
                place=place_of(getattr(cls, name, None)),
                because="a proof never replaces a member of the model",
                instead="rename one of them",
            )
    try:
        hints = typing.get_type_hints(holder, scope, include_extras=True) if fields else {}
    except NameError as error:
        what = f"an annotation of {holder.__name__} names {error.name}, which is not defined"
        raise ModelError("unknown-name", what, place=place_of(holder), instead="define it or import it") from error
    return {**members, "__annotations__": {name: expand_aliases(hints[name]) for name in fields}}


def _own_members(cls: type) -> dict[str, Any]:
    """Return what a class body defines, without the attributes that Python and `Protocol` add."""
    return {
        name: value
        for name, value in own_attributes(cls).items()
        if name not in _BOOKKEEPING and (not name.startswith("__") or _is_method(value))
    }


_BOOKKEEPING = ("_parameter_names", "_as_written", "_source_verified", "_change")


def _is_method(value: object) -> bool:
    return isinstance(value, FunctionType | classmethod | staticmethod)


def _model_of(proof: type[Protocol]) -> type[Protocol]:
    """Return the model that a proof class extends, directly or through other proof classes."""
    model, *others = (base for base in proof.__mro__[1:] if not is_proof_class(base))
    if model is Protocol or not issubclass(model, Protocol) or any(other not in model.__mro__ for other in others):
        what = f"the proof class {proof.__name__} does not extend exactly one model"
        advice = f"write class {proof.__name__}(Model), or extend other proof classes of that model"
        raise ModelError("bad-proof", what, place=place_of(proof), instead=advice)
    return model


def _require_proof_member(cls: type, name: str, value: object) -> None:
    """Raise `ModelError` unless a member is a ghost field, a history method, a lemma or a helper."""
    if isinstance(value, FieldDeclaration) and value.keeping is StorageClass.GHOST:
        return
    function = function_of(value)
    if function is None:
        raise _changes_model(cls, f"sets {name}, which is neither a ghost field nor a method")
    if (role := method_role(function)) not in (None, MethodRole.HISTORY, MethodRole.LEMMA):
        raise _changes_model(cls, f"declares {name} with @{role.name.lower()}", place_of(function))
    if "__class__" in function.__code__.co_freevars:
        raise _changes_model(cls, f"uses super() in {name}", place_of(function))


def _changes_model(cls: type, does: str, place: Place | None = None) -> ModelError:
    return ModelError(
        "bad-proof",
        f"the proof class {cls.__name__} {does}",
        place=place or place_of(cls),
        because="a proof must be about the unchanged model",
        instead="add only new ghost fields, @history methods, @lemma methods and helpers",
    )


def _require_names(decorator: str, names: Sequence[object]) -> None:
    if not names or not all(isinstance(name, str) for name in names):
        what = f"@{decorator} expects one or more names in quotes"
        place = next(filter(None, map(place_of, names)), None)
        raise ModelError("bad-proof", what, place=place, instead=f'write @{decorator}("name", ...)')


def _require_properties(decorator: str, cls: type[Protocol], names: Sequence[str]) -> None:
    known = _property_names(cls)
    for name in names:
        if name not in known:
            what = f"@{decorator} names {name}, which is not a property of {cls.__name__}"
            raise ModelError("unknown-property", what, place=place_of(cls), instead=suggest_names(name, known))


def _require_protocol(decorator: str, cls: object) -> None:
    if not (isinstance(cls, type) and issubclass(cls, Protocol)):
        what = f"@{decorator} applies only to a protocol class"
        raise ModelError("bad-proof", what, place=place_of(cls), instead="put it above the class that extends Protocol")
