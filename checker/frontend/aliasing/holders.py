"""The state of the alias analysis: which variables, fields and temporaries hold which objects."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence

from ....models.language import ModelError
from ....models.language.errors import JOINER
from ... import ir
from ..errors import make_error, unsupported
from . import objects as ob
from .objects import PLAIN, Object, Value

Holder = tuple[object, str]
"""A scope and a name. The scope is a frame, the class of a field, or a token for a temporary value."""

Environment = dict[Holder, Value]


class Holders:
    """An environment in which every other holder is plain. Reading an invalid holder adds to `errors`."""

    def __init__(self) -> None:
        self.held: Environment = {}
        self.errors: list[ModelError] = []

    def get(self, holder: Holder) -> Value:
        """Return the value of a holder, valid or not."""
        return self.held.get(holder, PLAIN)

    def set(self, holder: Holder, value: Value) -> None:
        """Give a holder a new value."""
        if value == PLAIN:
            self.held.pop(holder, None)
        else:
            self.held[holder] = value

    def read(self, holder: Holder, place: ir.Place) -> Value:
        """Return the value of a holder, and report what has invalidated it."""
        value = self.get(holder)
        marks = value.select("consumed", "changed", "outdated") if value is not PLAIN else frozenset()
        if not marks:
            return value
        self.errors += [_explain(mark, holder, place) for mark in sorted(marks, key=str)]
        self.set(holder, value._replace(objects=value.objects - marks))
        return self.get(holder)

    def take(self, holder: Holder, place: ir.Place) -> Value:
        """Read a temporary for the last time."""
        value = self.read(holder, place)
        self.held.pop(holder, None)
        return value

    def holding(self, identity: object) -> list[Holder]:
        """Return the holders that contain or depend on an object."""
        return [h for h, value in self.held.items() if any(found.identity == identity for _, found in ob.walk(value))]

    def invalidate(self, identity: object, mark: Object, spared: Collection[Holder] = ()) -> None:
        """Mark the holders of an object as unreadable."""
        for holder in self.holding(identity):
            if holder not in spared:
                self.held[holder] = self.held[holder]._replace(objects=self.held[holder].objects | {mark})

    def join(self, environments: Sequence[Environment]) -> bool:
        """Merge the paths that meet here, and return whether there are any."""
        holders = dict.fromkeys(holder for environment in environments for holder in environment)
        self.held = {h: ob.either(*(environment.get(h, PLAIN) for environment in environments)) for h in holders}
        return bool(environments)

    def repeat(self, iteration: Callable[[], bool]) -> None:
        """Run a loop body until no new sharing appears. It returns whether another iteration can follow."""
        while True:
            before = dict(self.held)
            self.join([before, self.held] if iteration() else [before])
            if _sharing(self.held) <= _sharing(before):
                return

    def alternatives[T](self, evaluate: Callable[[T], Value], choices: Sequence[T]) -> Value:
        """Evaluate each choice from the current environment, and merge the outcomes."""
        if len(choices) == 1:
            return evaluate(choices[0])
        before, after, holder = self.held, [], (object(), "")
        for choice in choices:
            self.held = dict(before)
            self.set(holder, evaluate(choice))
            after.append(self.held)
        self.join(after)
        return self.held.pop(holder, PLAIN)


class Frame:
    """One activation of a function.

    `exits` collects the environments at `return`, `break` and `continue`. `loops` has the holder of each running loop
    by the variable with its current key or index. `is_foreign` means that `self` may be the state before the step.
    `copied` has the fields of a specification that the function has copied.
    """

    def __init__(self, function: ir.Function, is_foreign: bool) -> None:
        self.function = function
        self.is_foreign = is_foreign
        self.exits: dict[type, list[Environment]] = {ir.Return: []}
        self.loops: dict[str, Holder] = {}
        self.copied: set[str] = set()


def _sharing(environment: Environment) -> set[frozenset[tuple[Holder, ob.Path, str]]]:
    """Return the groups of places that share an object. Unlike identities, these are finite in number."""
    groups: dict[object, set[tuple[Holder, ob.Path, str]]] = {}
    for holder, value in environment.items():
        for path, (kind, identity) in ob.walk(value):
            groups.setdefault((holder, path) if identity is None else identity, set()).add((holder, path, kind))
    return set(map(frozenset, groups.values()))


def _explain(mark: Object, holder: Holder, place: ir.Place) -> ModelError:
    name = holder[1].partition("$")[0]
    if not isinstance(mark.identity, ir.Place):
        return make_error("gone-through", place, name=name, kind=str(mark.identity))
    if mark.kind == "outdated":
        return unsupported(
            mark.identity,
            "an assignment that an unfinished generator depends on",
            f"Python evaluates the generator in {name} only when its next item is needed",
            "write tuple(...) around the generator, or move its expressions into the loop",
        )
    if isinstance(holder[0], type):
        name, (reason, advice) = f"self.{name}", _SHARED_WITH_FIELD
    else:
        if name.startswith(("_t_", f"result{JOINER}")):
            name = OPERAND
        reason, advice = _SHARED.get(name, _SHARED_WITH_VARIABLE)
    return shared_error(mark.identity, reason.format(name), advice.format(name))


def shared_error(place: ir.Place, reason: str, advice: str) -> ModelError:
    """Return the error for a change of an object that has two names."""
    return unsupported(place, "an in-place change of a shared list, set or dict", reason, advice)


LOOP, OPERAND, OUTBOX = "the loop", "an earlier operand", "a sent message"
_DEEP = "(copy.deepcopy if the change is to a nested collection)"
_SHARED_WITH_FIELD = (
    "Python also changes {0}, which refers to the same object",
    f"to change the field, start from {{0}}, as in {{0}}[key].add(x); to leave it as it is, change a .copy() {_DEEP}",
)
_SHARED_WITH_VARIABLE = (
    "Python also changes {0}, which refers to the same object and is used later",
    f"give {{0}} a .copy() where it gets its value {_DEEP}, or finish using it before this line",
)
_SHARED = {
    LOOP: (
        "a loop is iterating over it",
        "iterate over a .copy(), or loop over the keys or indices and change items through the collection",
    ),
    OPERAND: (
        "an earlier operand refers to the same object",
        "use a .copy() there, or make the change on its own line",
    ),
    OUTBOX: ("it is part of a message that this step has sent", f"put a .copy() in the message {_DEEP}"),
}
