"""`@refines`: a protocol implements a specification, which is a protocol without processes."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from types import FunctionType
from typing import TYPE_CHECKING, Any

from .decorators import REFINEMENT_PREFIX
from .errors import ModelError, place_of
from .fields import FieldDeclaration
from .hints import add_annotation
from .inheritance import DeferredMember
from .limits import share_limits
from .protocol import Protocol

if TYPE_CHECKING:
    from .specifications.mapping import Refinement

Method = Callable[..., None]


def refines(
    spec: type[Protocol], /, *, from_ghosts: Collection[str] = (), unused: Collection[str] = (), **types: Any
) -> Callable[[Method], RefinementMapping]:
    """Declare a refinement mapping, `def is_log(self, spec: Log) -> None`, which assigns every field of `spec`.

    It becomes an invariant: the protocol starts as the specification does, and each step leaves those fields as they
    are or changes them as one action does. Parameters are shared by name. A keyword says what a Symbol class, enum or
    record of the specification stands for: `Node=Ref[Server]`.

    A pass warns about a field that comes only from ghosts, unless it is in `from_ghosts`. It also warns about an action
    that no step matches and a field that never changes, unless they are in `unused`.
    """
    if not (isinstance(spec, type) and issubclass(spec, Protocol)):
        what = "@refines expects a subclass of Protocol"
        raise ModelError("refinement", what, place=place_of(spec), instead="write @refines(Specification)")
    waivers = [(names,) if isinstance(names, str) else tuple(names) for names in (from_ghosts, unused)]
    return lambda mapping: RefinementMapping(spec, types, _with_parameters(mapping, "self", "spec"), *waivers)


class RefinementMapping(DeferredMember):
    """A mapping in the body of a class. It gives way to its invariant when the protocol class is made."""

    def __init__(
        self,
        spec: type[Protocol],
        types: Mapping[str, Any],
        mapping: FunctionType,
        from_ghosts: Collection[str] = (),
        unused: Collection[str] = (),
    ) -> None:
        self._spec, self._types, self._mapping = spec, types, mapping
        self._waivers = from_ghosts, unused
        self._named_steps: FunctionType | None = None

    def steps(self, method: Method) -> RefinementMapping:
        """Name the abstract steps of each step: `def log_steps(self, after: Raft, spec: Log) -> None` calls actions.

        One step may then stand for several, and the checker need not try every argument.
        """
        self._named_steps = _with_parameters(method, "self", "after", "spec")
        return self

    def expand(self, cls: Any, name: str) -> None:
        """Add the generated members to a protocol class."""
        from .specifications.mapping import Refinement  # other models start sooner without it

        if not issubclass(cls, Protocol):
            what = f"@refines is in {cls.__name__}, which is not a protocol"
            raise ModelError("refinement", what, place=place_of(self._mapping), instead="move it to the protocol")
        if name != self._mapping.__name__ and self._named_steps and name == self._named_steps.__name__:
            if name in vars(cls):
                delattr(cls, name)
            return
        refinement = Refinement(cls, name, self._spec, self._types, self._mapping, self._named_steps)
        refinement.waive(*self._waivers)
        share_limits(self._spec, cls)
        for member_name, member in refinement.list_members(REFINEMENT_PREFIX):
            setattr(cls, member_name, member)
            if isinstance(member, FieldDeclaration):
                add_annotation(cls, member_name, bool)
        cls._refinements = {**vars(cls).get("_refinements", {}), name: refinement}
        cls._replaced_types = (*vars(cls).get("_replaced_types", ()), *refinement.spec.replaced.items())


def _with_parameters(method: object, *names: str) -> FunctionType:
    if not isinstance(method, FunctionType) or method.__code__.co_argcount != len(names):
        name = getattr(method, "__name__", "name")
        what = f"{name} must be a plain method with the parameters {', '.join(names)}"
        advice = f"write def {name}({', '.join(names)}) -> None"
        raise ModelError("refinement", what, place=place_of(method), instead=advice)
    return method


def refinements_of(cls: type[Protocol]) -> dict[str, Refinement]:
    """Return the refinements of a protocol by name, except those that a subclass has overridden."""
    found: dict[str, Refinement] = {}
    for base in reversed(cls.__mro__):
        for name in found.keys() & vars(base).keys():
            del found[name]
        found |= vars(base).get("_refinements", {})
    return found


def replaced_types(cls: type[Protocol]) -> dict[type, Any]:
    """Return the types of specifications that stand for types of this model. Raises: `ModelError` on a conflict."""
    replaced: dict[type, Any] = {}
    for base in cls.__mro__:
        for own, hint in vars(base).get("_replaced_types", ()):
            if replaced.setdefault(own, hint) != hint:
                what = f"the refinements of {cls.__name__} replace {own.__name__} by different types"
                raise ModelError("refinement", what, place=place_of(base), instead="check them in separate subclasses")
    return replaced
