"""A model that already uses a name keeps its meaning when the language gains that name."""

from importlib import import_module

import pytest

from quorate import invariants
from quorate.checker import check
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import System
from quorate.models import language

from ..codegen.lower.harness import load

NAMES = ("Byzantine", "RestoredDisk", "has_lost_writes", "heard", "is_faulty", "sync")
IMPORT = "from quorate.models.language import *"

MODEL = """\
from __future__ import annotations
{before}
{IMPORT}
{after}

@message
class Note:
    {message_field}: bool

class Mixin(Process):
    def {mixin}(self) -> bool:
        return True

class Node(Mixin):
    {field}: bool = durable(False)
    told: bool = volatile(False)
    {parameter}: int = parameter("{setting}")

    def {method}(self, {argument}: bool) -> bool:
        return {argument} and self.{mixin}() and self.{parameter} > 0

    @action
    def {action}(self) -> None:
        {local} = self.{method}({function}(self))
        require({local} and {constant} > 0)
        self.{field} = True
        self.broadcast(Note({message_field}=True))

    @receive
    def on_note(self, m: Note) -> None:
        self.told = m.{message_field}

class Model(Protocol):
    {cluster}: Cluster[Node] = cluster(2)
    {setting}: int = 1
    network = Bag(copies=1)
    faults = (LostDisk(times=1),)

    @invariant
    def {invariant}(self) -> bool:
        return all(each.{field} or not each.{field} for each in self.{cluster})
"""

DEFINITIONS = "def {function}(node: Node) -> bool:\n    return not node.{field}\n{constant} = 1"

USES = ("message_field", "mixin", "field", "parameter", "setting", "method", "argument", "action", "local", "cluster")
GLOBALS = ("function", "constant")


def explore(folder, place="after", **chosen):
    """Return the number of states of the model with some of its names chosen."""
    names = {use: f"own_{use}" for use in (*USES, *GLOBALS, "invariant")} | chosen
    definitions = {"before": "", "after": "", place: DEFINITIONS.format(**names)}
    model = load(folder, MODEL.format(IMPORT=IMPORT, **definitions, **names)).Model
    compile_model(model)
    system = System(model())
    assert not system.shape.hears
    assert not system.shape.syncs
    result = check(model(), exactly=True, engine="reference", threads=1)
    assert result.exhaustive
    return result.distinct_states


@pytest.fixture(scope="module")
def expected(tmp_path_factory):
    return explore(tmp_path_factory.mktemp("plain"))


@pytest.mark.parametrize("first", range(len(NAMES)))
def test_members_may_have_the_new_names(first, expected, tmp_path):
    for uses in USES[:4], USES[4:], ("invariant",):
        assert explore(tmp_path, **dict(zip(uses, NAMES[first:] + NAMES[:first], strict=False))) == expected


@pytest.mark.parametrize("place", ["before", "after"])
@pytest.mark.parametrize("first", range(len(NAMES)))
def test_a_module_may_define_them_around_a_star_import(first, place, expected, tmp_path):
    assert explore(tmp_path, place, function=NAMES[first], constant=NAMES[first - 1]) == expected


def test_a_star_import_gives_the_new_names_that_a_module_lacks():
    scope = {}
    exec(f"from os import getcwd as sync\nrank = 1\n{IMPORT}\n{IMPORT}", scope)
    assert [name for name in language.__all__ if scope[name] is not getattr(language, name)] == ["sync"]


def test_a_star_import_keeps_a_process_named_member():
    scope = {}
    exec(f"from quorate.models.language import Process\nclass Member(Process): pass\n{IMPORT}", scope)
    assert issubclass(scope["Member"], language.Process)


def test_disk_faults_leave_the_names_of_fields_free(tmp_path):
    names = {use: f"own_{use}" for use in (*USES, *GLOBALS, "invariant")}
    names |= {"field": "has_backup", "method": "lost_writes", "mixin": "backup_has_backup"}
    source = MODEL.format(IMPORT=IMPORT, before="", after=DEFINITIONS.format(**names), **names)
    system = System(load(tmp_path, source.replace("LostDisk", "RestoredDisk")).Model())
    fields = [each.name for each in system.shape.shapes["own_cluster"].fields]
    assert fields == ["has_backup", "told", "backup_has_backup_", "has_backup_", "lost_writes_"]


OWN = "from enum import Enum\nclass Timer(Enum):\n    IDLE = 0\ndef sync():\n    pass\n"


@pytest.mark.parametrize("source", ["direct", "relayed"])
def test_they_do_not_enter_through_a_star_import_of_the_users_own(source, tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(tmp_path)
    (tmp_path / f"direct_{source}.py").write_text(f"{IMPORT}\nLIMIT = 3\n")
    (tmp_path / f"relayed_{source}.py").write_text(f"from direct_{source} import *\n")
    own = load(tmp_path, f"{OWN}from {source}_{source} import *\n")
    assert (own.Timer.IDLE.value, own.sync(), own.LIMIT, own.heard) == (0, None, 3, language.heard)
    plain = load(tmp_path, f"from {source}_{source} import *\n")
    assert plain.Timer is language.Timer
    assert not hasattr(plain, "__all__")


def test_a_star_import_of_the_invariants_keeps_a_property_of_the_users_own(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(tmp_path)
    (tmp_path / "both_imports.py").write_text(f"{IMPORT}\nfrom quorate.invariants import *\n")
    for source in ("quorate.invariants", "both_imports"):
        own = load(tmp_path, f"linearizable = sync = 1\nfrom {source} import *\n")
        assert (own.linearizable, own.sync, own.monotonic_reads) == (1, 1, invariants.monotonic_reads)


@pytest.mark.parametrize(
    ("module", "count"),
    [("models.language", 80), ("invariants", 73), ("models.raft", 19), ("models.paxos", 17), ("models.zab", 30)],
)
def test_every_further_name_is_protected(module, count):
    """A new name belongs in `_LATER_NAMES`, for `star_imports.protect`. These counts must not grow."""
    exporter = import_module(f"quorate.{module}")
    assert len(set(exporter.__all__) - set(getattr(exporter, "_LATER_NAMES", ()))) == count
