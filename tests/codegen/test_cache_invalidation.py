"""An edited model never reuses stale machine code."""

from __future__ import annotations

from itertools import repeat
from pathlib import Path

import pytest

from quorate.checker import Verdict, check
from quorate.checker.codegen.dialect.cache import Cache
from quorate.checker.core import Options, Problem, symmetry_of
from quorate.checker.engines.native.running import compile_native
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import PropertyEvaluator, System

from .lower import harness
from .lower.harness import HEAD, load

MODEL = """
class Few:
    class Role(Enum):
        R = 1
        G = 2


class Many:
    class Role(Enum):
        R = 1
        G = 2
        B = 3


Role = Few.Role
LIMIT = 3


def double(n: int) -> int:
    return n + n


class Value(Symbol, size=2):
    pass


@message
class Ask:
    n: bool


class A(Process):
    n: Annotated[int, Range(0, 9)] = durable(0)
    few: Few.Role = durable(Few.Role.R)
    many: Many.Role = durable(Many.Role.R)

    @action
    def go(self, role: Role, friend: Ref[A], v: Value) -> None:
        require(len(self.members(A)) > self.n)
        self.n = min(double(self.n) + 1, LIMIT)
        self.send(friend, Ask(role is Role.R))

    @receive
    def on_ask(self, ask: Ask) -> None:
        self.n = 0


class B(Process):
    n: Annotated[int, Range(0, 9)] = durable(0)

    @receive
    def on_ask(self, ask: Ask) -> None:
        self.n = 1


class Drawn(Protocol):
    a: Cluster[A] = cluster(2)
    b: Cluster[B] = cluster(1)
    top: int = 2
    network = Bag(copies=1, capacity=2)
    faults = (Crash(of=A),)

    @invariant
    def few(self) -> bool:
        return all(p.n <= self.top for p in self.b)
"""
CROWD = """
class A(Process):
    bad: bool = durable(False)


class B(Process):
    bad: bool = durable(False)
    looked: bool = durable(False)

    @action
    def look(self) -> None:
        self.looked = True
        self.bad = len(self.members(A)) == 2


class Drawn(Protocol):
    a: Cluster[A] = cluster(1)
    b: Cluster[B] = cluster(1)

    @invariant
    def never(self) -> bool:
        return all(not p.bad for p in self.b)
"""
CHANGES = {
    "what a class derives from": ("class B(Process)", "class B(A)"),
    "which of two enums of one name is meant": ("Role = Few", "Role = Many"),
    "the members of an enum": ("G = 2\n\n\nclass Many", "G = 2\n        Y = 3\n\n\nclass Many"),
    "the value of a name outside": ("LIMIT = 3", "LIMIT = 4"),
    "a helper outside": ("return n + n", "return n + n + n"),
    "the size of a symbol": ("size=2", "size=3"),
    "the fields of a message": ("    n: bool\n", "    n: bool\n    more: Value | None = None\n"),
    "who may be chosen": ("friend: Ref[A]", "friend: Ref[B]"),
    "who may crash": ("Crash(of=A)", "Crash(of=B)"),
    "how long that lasts": ("Crash(of=A)", "Crash(of=A, stays_down=True)"),
    "what a crash forgets": ("= durable(0)", "= volatile(0)"),
    "a default": ("= durable(0)", "= volatile(1)"),
    "a bound": ("Range(0, 9)", "Range(0, 8)"),
    "a parameter": ("top: int = 2", "top: int = 1"),
    "the size of a cluster": ("cluster(1)", "cluster(2)"),
    "how many copies the network keeps": ("copies=1", "copies=2"),
    "how many messages it holds": ("capacity=2", "capacity=3"),
    "a property": ("p.n <= self.top", "p.n < self.top"),
}


@pytest.fixture(autouse=True)
def in_place(monkeypatch: pytest.MonkeyPatch) -> None:
    """Reuse one module name, as editing a file does."""
    monkeypatch.setattr(harness, "NUMBERS", repeat("edited"))


def key(text: str, folder: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Return the cache key that a model looks up."""

    class Asked(Exception):
        pass

    def asked(_: Cache, key: str) -> None:
        raise Asked(key)

    protocol = load(folder, HEAD + text).Drawn()
    program, system = compile_model(protocol), System(protocol)
    problem = Problem(system, PropertyEvaluator(system), symmetry_of(system, program.asymmetric))
    with monkeypatch.context() as patch:
        patch.setattr(Cache, "get", asked)
        with pytest.raises(Asked) as caught:
            compile_native(program, problem, Options())
    return str(caught.value)


def test_different_models_have_different_keys(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    texts = {"nothing": MODEL, **{what: MODEL.replace(*change) for what, change in CHANGES.items()}}
    keys = {what: key(text, tmp_path, monkeypatch) for what, text in texts.items()}
    assert len(set(keys.values())) == len(keys)
    assert key(MODEL, tmp_path, monkeypatch) == keys["nothing"]


def test_changed_base_class_invalidates_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("QUORATE_CACHE_DIR", str(tmp_path / "cache"))
    assert check(load(tmp_path, HEAD + CROWD).Drawn(), exactly=True).verdict is Verdict.HOLDS
    assert (
        check(load(tmp_path, HEAD + CROWD.replace("B(Process)", "B(A)")).Drawn(), exactly=True).verdict
        is Verdict.VIOLATED
    )
