"""The IR is reused only for an unchanged model, in memory and on disk."""

import sys
from importlib import import_module, invalidate_caches
from pathlib import Path
from unittest.mock import patch

import pytest
from click.testing import CliRunner

from quorate.checker import Verdict, check, shrink
from quorate.checker.cli import main
from quorate.checker.frontend import compile as frontend
from quorate.checker.frontend import compile_model
from quorate.checker.frontend.caching import translations
from quorate.checker.frontend.caching.fingerprint import fingerprint_of
from quorate.checker.ir.printer import show
from quorate.checker.ir.provenance import model_key
from quorate.checker.loading.model import load
from quorate.checker.semantics import facts
from quorate.models.language import Map, MessageSet, ModelError, Process
from quorate.models.raft import Raft, Server, raft

from ..tiers import thin

MODEL = """
from __future__ import annotations
import os
from enum import Enum
from pathlib import Path
from typing import Annotated, ClassVar, Literal, NamedTuple
from quorate.models.language import *
import cached_helper
from cached_helper import *
HERE = Path(__file__).parent
{top}

class Counter(Process):
    n: Annotated[int, Range(0, {bound})] = durable(0)
    {members}

    @action
    def count(self) -> None:
        {before}
        require(self.n < {limit})
        self.n += 1

class Model(Protocol):
    counters: Cluster[Counter] = cluster(1)

    @invariant
    def small(self) -> bool:
        return all(c.n <= 2 for c in self.counters)
{bottom}
"""
DEFAULTS = {"top": "", "bound": "9", "members": "", "before": "", "limit": "9", "bottom": "", "helper": ""}
ENVIRONMENT = 'int(os.environ["CACHED_LIMIT"])'
MAKER = "def make(k):\n    def limit(self) -> int:\n        return k\n    return limit\n"
LIMIT = "self.limit()"

# Each model holds if the helper's @, the environment variable and the data file are 2, and fails if they are 3.
CACHED = {
    "imported constant": {"helper": "LIMIT = @", "limit": "LIMIT"},
    "attribute of a module": {"helper": "LIMIT = @", "limit": "cached_helper.LIMIT"},
    "imported helper": {"helper": "def limit() -> int:\n    return @", "limit": "limit()"},
    "environment variable": {"top": f"LIMIT = {ENVIRONMENT}", "limit": "LIMIT"},
    "data file": {"top": 'LIMIT = int((HERE / "limit.txt").read_text())', "limit": "LIMIT"},
    "item of a list": {"top": f"LIMITS = [0, {ENVIRONMENT}]", "limit": "LIMITS[1]"},
    "value of a dict": {"top": f"LIMITS = {{1: {ENVIRONMENT}}}", "limit": "LIMITS[1]"},
    "member of a set": {"top": f"LIMITS = frozenset({{1, {ENVIRONMENT}}})", "limit": "max(LIMITS)"},
    "field of a record": {
        "top": f"@record\nclass R:\n    k: Annotated[int, Range(0, 5)]\nC = R({ENVIRONMENT})",
        "limit": "C.k",
    },
    "value of an enum": {"top": f"import enum\nclass E(enum.IntEnum):\n    K = {ENVIRONMENT}", "limit": "E.K"},
    "class attribute": {"members": f"K: ClassVar[int] = {ENVIRONMENT}", "limit": "self.K"},
    "attribute of a plain class": {"top": f"class Config:\n    K = {ENVIRONMENT}", "limit": "Config.K"},
    "default argument": {"top": f"K = {ENVIRONMENT}\ndef f(k: int = K) -> int: return k\ndel K", "limit": "f()"},
    "closure": {"top": MAKER, "members": f"limit = make({ENVIRONMENT})", "limit": LIMIT},
    "patched method": {"top": MAKER, "bottom": f"Counter.limit = make({ENVIRONMENT})", "limit": LIMIT},
    "class made at run time": {
        "top": MAKER,
        "members": "limit = make(0)",
        "limit": LIMIT,
        "bottom": (
            f"class Child(Counter):\n    limit = make({ENVIRONMENT})\n"
            "Model = type('Model', (Model.with_process(Child),), {'__module__': __name__})"
        ),
    },
    "name in an annotation": {"top": f"LIMIT = {ENVIRONMENT}", "bound": "LIMIT"},
    "object in an annotation": {"top": f"class C: ...\nc = C()\nc.k = {ENVIRONMENT}", "bound": "c.k"},
    "call in an annotation": {"helper": "K = @\ndef of(m): return m.K", "bound": "of(cached_helper)"},
    "alias in a method": {
        "top": f"K = Annotated[int, Range(0, {ENVIRONMENT})]",
        "members": "\n    @action\n    def jump(self, k: K) -> None:\n        self.n = k",
        "limit": "0",
    },
}
UNCACHED = {
    "environment in an annotation": {"bound": ENVIRONMENT},
    "file in an annotation": {"bound": 'int((HERE / "limit.txt").read_text())'},
    "open in a helper": {
        "top": 'F = str(HERE / "limit.txt")\ndef k():\n    with open(F) as f: return int(f.read())',
        "bound": "k()",
    },
    "import in a helper": {
        "top": f"def k():\n    import os as o\n    return {ENVIRONMENT.replace('os', 'o')}",
        "bound": "k()",
    },
    "computed name": {"top": f"K2 = {ENVIRONMENT}\ndef k(): return globals()['K' + str(2)]", "bound": "k()"},
    "memoised helper": {"top": f"import functools\nK = {ENVIRONMENT}\nk = functools.cache(lambda: K)", "bound": "k()"},
}


class Project:
    """A model and its helper module in a folder, loaded as a new process would load them."""

    def __init__(self, folder, monkeypatch):
        self.folder, self.monkeypatch = folder, monkeypatch
        monkeypatch.syspath_prepend(folder)
        monkeypatch.setenv("QUORATE_CACHE_DIR", str(folder / "cache"))
        monkeypatch.setattr("quorate.checker.runtime.cache._IMPORTED_AT", float("inf"))

    def load(self, value=2, **parts):
        parts = DEFAULTS | parts
        self.forget()
        self.monkeypatch.setenv("CACHED_LIMIT", str(value))
        (self.folder / "limit.txt").write_text(str(value))
        (self.folder / "cached_helper.py").write_text(parts["helper"].replace("@", str(value)))
        (self.folder / "cached_model.py").write_text(MODEL.format(**parts))
        invalidate_caches()
        return import_module("cached_model")

    def forget(self):
        # The command line imports a file under a generated name, which differs if that name is taken.
        for name in [name for name in sys.modules if "cached_helper" in name or "cached_model" in name]:
            del sys.modules[name]

    @property
    def entries(self):
        return list((self.folder / "cache").glob("*-ir.native"))


@pytest.fixture
def project(tmp_path, monkeypatch):
    made = Project(tmp_path, monkeypatch)
    yield made
    made.forget()


@pytest.fixture
def translated():
    with patch.object(frontend, "translate", wraps=frontend.translate) as spy:
        yield spy


@pytest.mark.parametrize("parts", CACHED.values(), ids=CACHED)
def test_a_changed_input_is_translated_again(project, translated, parts):
    first = show(compile_model(project.load(2, **parts).Model))
    assert show(compile_model(project.load(2, **parts).Model)) == first
    assert translated.call_count == 1
    changed = project.load(3, **parts).Model
    assert compile_model(changed) == frontend.translate(changed)
    assert translated.call_count == 3
    assert len(project.entries) == 2


@pytest.mark.parametrize("case", ["imported helper", "data file", "alias in a method", "patched method"])
def test_a_changed_input_changes_the_verdict(project, case):
    models = (project.load(value, **CACHED[case]).Model for value in (2, 2, 3, 2))
    violated = [check(model(), engine="native", exactly=True).verdict is Verdict.VIOLATED for model in models]
    assert violated == [False, False, True, False]


@pytest.mark.parametrize("parts", UNCACHED.values(), ids=UNCACHED)
def test_a_model_that_reads_outside_input_is_not_cached(project, parts):
    program = compile_model(project.load(**parts).Model)
    assert program.processes[0].fields[0].type.hi == 2
    assert model_key(program) is None
    assert not project.entries


EDITS = {
    "constant": lambda module: setattr(module, "LIMIT", 3),
    "list": lambda module: module.LIMITS.append(3),
    "method": lambda module: setattr(module.Counter, "limit", module.make(3)),
    "closure": lambda module: setattr(module.Counter.limit.__closure__[0], "cell_contents", 3),
    "default": lambda module: setattr(module.zero, "__defaults__", (1,)),
    "alias of a parameter": lambda module: setattr(module, "K", module.Wide),
    "alias of a local variable": lambda module: setattr(module, "Local", module.Wide),
    "shadowed built-in": lambda module: setattr(module, "max", min),
    "network": lambda module: setattr(module.Model, "network", MessageSet()),
}
EDITED = {
    "top": MAKER + "LIMIT, LIMITS = 2, [1]\nK = Local = Annotated[int, Range(0, 1)]\n"
    "Wide = Annotated[int, Range(0, 3)]\n"
    "def zero(k: int = 0) -> int:\n    return k",
    "members": "limit = make(2)\n    @action\n    def jump(self, k: K) -> None:\n        self.n = k",
    "before": "seen: dict[Local, bool] = {}; seen[0] = True",
    "limit": "LIMIT + max(LIMITS) + self.limit() + zero() + len(seen)",
}


@pytest.mark.parametrize("edit", EDITS.values(), ids=EDITS)
def test_a_change_in_memory_is_noticed(project, edit):
    module = project.load(**EDITED)
    before = compile_model(module.Model)
    assert compile_model(module.Model()) is before
    edit(module)
    after = compile_model(module.Model)
    assert after != before
    assert model_key(after) != model_key(before)


def test_a_patch_of_a_bundled_protocol_changes_its_fingerprint(monkeypatch):
    digests = {fingerprint_of(Raft).digest}
    for owner, name in ((raft, "Term"), (raft, "len"), (Server, "is_quorum"), (Process, "helper")):
        with monkeypatch.context() as patched:
            patched.setattr(owner, name, bool, raising=False)
            digests.add(fingerprint_of(Raft).digest)
    assert len(digests) == 5
    assert fingerprint_of(Raft).digest in digests


def test_a_file_edited_after_its_import_is_still_refused(project):
    module = project.load()
    compile_model(module.Model)
    file = Path(module.__file__)
    file.write_text(file.read_text().replace("<= 2", "<= 3"))
    with pytest.raises(ModelError) as error:
        compile_model(module.Model)
    assert error.value.code == "no-source"


def test_a_stored_program_refers_to_the_new_classes_and_gives_the_same_facts_and_warnings(project, translated):
    parts = {
        "top": "@message\nclass M:\n    kind: Literal['a', 'b']",
        "members": "def spare(self): ...\n    @receive\n    def on(self, m: M) -> None: require(rank(self.id) == 0)",
        "before": "self.send(self.id, M('a'))",
        "bottom": "    network = Bag()\n    @invariant\n    def few(self) -> bool: return len(self.sent(M)) < 2",
        "limit": "2",
    }
    first = check(project.load(**parts).Model(), engine="reference", symmetry=True, exactly=True)
    model = project.load(**parts).Model
    second = check(model(), engine="reference", symmetry=True, exactly=True)
    assert translated.call_count == 1
    assert (second.verdict, second.distinct_states, second.warnings) == (
        first.verdict,
        first.distinct_states,
        first.warnings,
    )
    assert any("spare" in each for each in second.warnings)
    assert facts._KNOWN[model].calls_sent
    assert compile_model(model) == frontend.translate(model)


def test_a_check_without_the_cache_neither_reads_nor_writes_it(project, translated):
    check(project.load(limit="2").Model(), engine="reference", cached=False, exactly=True)
    assert not project.entries
    check(project.load(limit="2").Model(), engine="reference", exactly=True)
    assert len(project.entries) == 1
    check(project.load(limit="2").Model(), engine="reference", cached=False, exactly=True)
    assert translated.call_count == 3


def test_shrinking_without_the_cache_writes_nothing(project):
    found = check(project.load().Model(), engine="reference", cached=False, exactly=True).violation
    translations._recent.clear()
    assert shrink(found, cached=False).length == 3
    assert not (project.folder / "cache").exists()


COMMANDS = [
    "check cached_model.py --exactly",
    "simulate cached_model.py --walks 5",
    "prove cached_model.py --jobs 1",
    "bmc cached_model.py --depth 4",
    "replay bug.json --model cached_model.py",
    "shrink bug.json --model cached_model.py",
    "export bug.json --model cached_model.py --format svg",
    "compare cached_model.py cached_model.py --exactly",
    "graph cached_model.py",
    "layout cached_model.py",
    "ir cached_model.py",
    "ci",
]


@thin(sample=2)
@pytest.mark.parametrize("command", COMMANDS, ids=lambda command: command.split()[0])
def test_every_command_uses_the_cache_unless_told_not_to(command, project, monkeypatch):
    def run(words):
        project.forget()
        translations._recent.clear()
        done = CliRunner().invoke(main, words.split())
        assert done.exit_code in (0, 1), done.output
        return done.exit_code

    monkeypatch.chdir(project.folder)
    project.load(limit="3")
    Path("quorate.toml").write_text('[[check]]\nname = "it"\nmodel = "cached_model.py"\nexactly = true\n')
    run("check cached_model.py --exactly --engine reference --no-cache --trace bug.json")
    status = run(f"{command} --no-cache")
    assert not Path("cache").exists()
    assert run(command) == status
    assert project.entries
    with patch.object(frontend, "lower_protocol", side_effect=AssertionError("translated again")):
        assert run(command) == status


@pytest.mark.parametrize("kind", ["exactly", "prove"])
def test_a_configured_check_without_the_cache_writes_nothing(kind, project, monkeypatch):
    monkeypatch.chdir(project.folder)
    project.load(limit="3")
    entry = f'[[check]]\nname = "it"\nmodel = "cached_model.py"\n{kind} = true\nno-cache = true\n'
    Path("quorate.toml").write_text(entry)
    for _ in range(2):  # the second run replays the trace that the first has saved
        project.forget()
        assert CliRunner().invoke(main, ["ci"]).exit_code == 1
    assert not Path("cache").exists()


def test_facts_come_from_the_cache_and_follow_an_edit(project, translated):
    plain, syncing = {}, {"members": "\n    @action\n    def flush(self) -> None:\n        sync(self)"}
    found = [facts.facts_of(project.load(**parts).Model).syncing for parts in (plain, syncing, plain, syncing)]
    assert found == [frozenset(), {"counters"}] * 2
    assert translated.call_count == 2


@pytest.mark.parametrize("damage", [lambda file: file.chmod(0o666), lambda file: file.write_bytes(b"?")])
def test_an_untrusted_entry_is_ignored(project, translated, damage):
    compile_model(project.load().Model)
    damage(*project.entries)
    compile_model(project.load().Model)
    assert translated.call_count == 2


@pytest.mark.parametrize(
    ("owner", "name", "value"), [(translations, "source_digest", str.encode), (sys, "version", "4")]
)
def test_another_checker_or_python_translates_again(project, translated, owner, name, value):
    compile_model(project.load().Model)
    with patch.object(owner, name, value):
        compile_model(project.load().Model)
    assert translated.call_count == 2


def test_only_another_network_keeps_a_key(project):
    model = project.load().Model
    program, other = compile_model(model), model.with_network(MessageSet())
    assert model_key(program.replaced(cls=other, network=other.network)) not in (None, model_key(program))
    assert model_key(program.replaced(invariants=())) is None


@thin(sample=2)
@pytest.mark.parametrize("name", ["paxos", "raft", "raft.membership", "multi_paxos", "viewstamped", "zab"])
def test_a_bundled_protocol_is_stored_exactly(project, translated, name):
    protocol = load(name).model
    translations._recent.clear()
    first = compile_model(protocol)
    translations._recent.clear()
    second = compile_model(protocol)
    assert translated.call_count == 1
    assert second is not first
    assert second == first


def test_a_stored_map_does_not_keep_its_hash():
    table = Map({"a": 1})
    table._hash = 7  # as in a process with another hash seed
    assert hash(translations._Reader(translations._Writer(()).write(table), ()).load()) == hash(Map({"a": 1}))
