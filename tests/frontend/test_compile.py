"""Compilation of classes: inheritance, source lookup, types of locals and symmetry."""

import importlib.util
import sys
import textwrap
from pathlib import Path
from types import ModuleType

import pytest

from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.frontend import ModelErrors, compile_model
from quorate.checker.ir import Program
from quorate.checker.ir.printer import show, show_expr
from quorate.models.language import ModelError, Protocol

PRELUDE = """\
from __future__ import annotations

import typing
from dataclasses import replace
from enum import Enum
from typing import Annotated, Any

from quorate.models.language import *

Term = Annotated[int, Range(0, "terms")]


class Value(Symbol, size="values"):
    pass


@message
class Ping:
    term: Term


"""

SERVER = """\
class Server(Process):
    term: Term = durable(0)
    vote: Ref[Server] | None = durable(None)
    votes: frozenset[Ref[Server]] = volatile(frozenset())
    values: frozenset[Value] = volatile(frozenset())
    {body}


class Model(Protocol):
    servers: Cluster[Server] = cluster(3)
    terms: int = 1
    values: int = 1
    network = Bag(copies=1)
"""


def load(folder: Path, name: str, text: str) -> ModuleType:
    file = folder / f"{name}.py"
    file.write_text(text)
    spec = importlib.util.spec_from_file_location(name, file)
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module
    spec.loader.exec_module(module)
    return module


def model(folder: Path, body: str, *, words: str = PRELUDE, name: str = "model") -> type[Protocol]:
    indented = textwrap.indent(textwrap.dedent(body), "    ").strip()
    found: type[Protocol] = load(folder, name, words + SERVER.format(body=indented)).Model
    return found


def compiled(folder: Path, body: str) -> Program:
    return compile_model(model(folder, body))


def text_of(program: Program, function: str) -> str:
    text = next(part for part in show(program).split("\n\n") if part.startswith(f"def {function}("))
    return text.strip().partition("\n")[2].replace("  ", "")


def test_class_and_instance_compile_to_the_same_program(tmp_path: Path) -> None:
    cls = model(tmp_path, "pass")
    assert show(compile_model(cls)) == show(compile_model(cls(terms=2)))


def test_subclass_in_another_file_overrides_methods_and_fields(tmp_path: Path) -> None:
    base = """
    @action
    def step(self) -> None:
        require(self.may())
        self.term += 1

    def may(self) -> bool:
        return False
    """
    model(tmp_path, base, name="base_model")
    other = """
    from base_model import *
    from base_model import Model as Old, Server as OldServer
    from quorate.models.language import *


    class Server(OldServer):
        term: Term = volatile(1)

        def step(self) -> None:
            super().step()
            self.votes = frozenset()

        def may(self) -> bool:
            return not super().may()


    class Model(Old):
        servers: Cluster[Server] = cluster(2)
    """
    program = compile_model(load(tmp_path, "other_model", textwrap.dedent(other)).Model)
    assert program.processes[0].actions == ("Server.step",)
    assert text_of(program, "Server.step") == "do Server.step@Server(self)\nself.votes = {}"
    assert text_of(program, "Server.may") == "return (not Server.may@Server(self))"
    assert program.functions["Server.step"].place.file.endswith("other_model.py")
    assert program.functions["Server.step@Server"].place.file.endswith("base_model.py")
    fields = {f.name: f for f in program.processes[0].fields}
    assert (fields["term"].keeping.value, list(fields)) == ("volatile", ["term", "vote", "votes", "values"])


def test_functions_with_the_same_name_stay_distinct(tmp_path: Path) -> None:
    load(tmp_path, "elsewhere", "def small(x: int) -> bool:\n    return x < 9\n")
    inside = "class In{0}:\n    @staticmethod\n    def small(x: int) -> bool:\n        return x < {0}\n\n"
    words = [PRELUDE, "import elsewhere\n\n", *(inside.format(number) for number in range(3))]
    words += ["def small(x: int) -> bool:\n    return elsewhere.small(x)\n\n"]
    calls = "small(1) and In0.small(1) and In1.small(1) and In2.small(1)"
    step = f"@action\ndef step(self) -> None:\n    require({calls})"
    program = compile_model(model(tmp_path, step, words="".join(words)))
    bodies = sorted(text_of(program, name) for name in program.functions if name.endswith("small"))
    assert bodies == [*(f"return (x < {number})" for number in (0, 1, 2, 9)), "return elsewhere.small(x)"]


def test_wrapped_function_uses_the_defaults_of_the_wrapper(tmp_path: Path) -> None:
    wrapping = """
    import functools

    def bounded(f):
        @functools.wraps(f)
        def made(x: int, most: int = 1) -> bool:
            return f(x, most)
        return made

    @bounded
    def few(x: int, most: int = 5) -> bool:
        return x < most

    """
    words = PRELUDE + textwrap.dedent(wrapping)
    program = compile_model(model(tmp_path, "@action\ndef step(self) -> None:\n    require(few(0))", words=words))
    assert text_of(program, "Server.step") == "require few(0, 1)"


def test_process_classes_with_the_same_name_stay_distinct(tmp_path: Path) -> None:
    load(tmp_path, "elsewhere", PRELUDE + SERVER.format(body="pass").replace("Term = durable(0)", "Term = durable(1)"))
    cluster = "servers: Cluster[Server] = cluster(3)"
    both = f"{cluster}\n    others: Cluster[elsewhere.Server] = cluster(1)"
    text = f"import elsewhere\n{SERVER.format(body='pass')}".replace(cluster, both)
    made = EncodingContext(
        compile_model(load(tmp_path, "both", PRELUDE + text).Model), {"servers": 1, "others": 1}, frozenset()
    )
    firsts = [show_expr(made.class_of(ref).fields[0].default) for ref in made.refs]
    assert firsts == ["0", "1"]


def test_override_of_a_handler_is_a_handler(tmp_path: Path) -> None:
    body = "@receive\ndef on_ping(self, m: Ping) -> None:\n    pass"
    text = PRELUDE + SERVER.format(body=textwrap.indent(body, "    ").strip()).replace("class Server(P", "class Old(P")
    over = "class Server(Old):\n    def on_ping(self, m) -> None:\n        self.term = m.term\n\n\nclass Model"
    program = compile_model(load(tmp_path, "overriding", text.replace("class Model", over)).Model)
    assert [(str(h.message), h.function) for h in program.processes[0].handlers] == [("Ping", "Server.on_ping")]
    assert text_of(program, "Server.on_ping") == "self.term = m.term"


def test_local_is_widened_to_hold_all_assigned_values(tmp_path: Path) -> None:
    body = """
    @action
    def step(self) -> None:
        x = None
        if self.term > 0:
            x = self.id
        self.vote = x
        found = frozenset()
        found |= {self.id}
        self.votes = found
    """
    program = compiled(tmp_path, body)
    assert "x: ref Server? = None" in text_of(program, "Server.step")
    assert "found: set[ref Server] = {}" in text_of(program, "Server.step")


def test_narrowed_optional_is_unwrapped(tmp_path: Path) -> None:
    body = """
    @action
    def step(self) -> None:
        vote = self.vote
        require(vote is not None and vote != self.id)
        self.votes = frozenset({vote})

    @action
    def until_assigned(self) -> None:
        if self.vote is None:
            return
        self.votes |= {self.vote}
        self.vote = None
        known = self.vote in (None, self.id)
        require(known)

    @action
    def chosen(self) -> None:
        self.votes = frozenset(v for v in (self.vote, None) if v is not None)
    """
    program = compiled(tmp_path, body)
    assert "self.votes = {vote!}" in text_of(program, "Server.step")
    assert "self.votes = (self.votes | {self.vote!})" in text_of(program, "Server.until_assigned")
    assert "known: bool = (self.vote in [None, (self.id as ref Server?)])" in text_of(program, "Server.until_assigned")
    assert text_of(program, "Server.chosen") == "self.votes = {v! for v in [self.vote, None] if (not (v == None))}"


def test_assignment_in_a_helper_invalidates_narrowing(tmp_path: Path) -> None:
    body = """
    @action
    def step(self) -> None:
        require(self.vote is not None)
        self.forget()
        self.votes = self.votes if self.vote == self.id else frozenset()

    def forget(self) -> None:
        self.vote = None
    """
    assert "self.vote!" not in text_of(compiled(tmp_path, body), "Server.step")


def test_function_is_specialised_for_argument_types(tmp_path: Path) -> None:
    words = PRELUDE + "def size(items: Any) -> int:\n    return len(items)\n\n\n"
    body = "@action\ndef step(self) -> None:\n    require(size(self.votes) > size((1, 2)))"
    program = compile_model(model(tmp_path, body, words=words))
    assert {"size[set[ref Server]]", "size[(int, int)]"} <= set(program.functions)


def test_errors_are_sorted_in_source_order(tmp_path: Path) -> None:
    body = "@action\ndef second(self) -> None:\n    self.b = 1\n\n@action\ndef first(self) -> None:\n    self.a = 1"
    with pytest.raises(ModelErrors) as raised:
        compiled(tmp_path, body)
    errors = [(each.code, each.place.source().strip()) for each in (raised.value, *raised.value.others)]
    assert errors == [("undeclared-field", "self.b = 1"), ("undeclared-field", "self.a = 1")]


def test_error_in_a_helper_is_reported_once(tmp_path: Path) -> None:
    body = """
    @action
    def one(self) -> None:
        self.helper()

    @action
    def two(self) -> None:
        self.helper()

    def helper(self) -> None:
        self.nothing = 1
    """
    with pytest.raises(ModelErrors) as raised:
        compiled(tmp_path, body)
    assert raised.value.others == ()


def test_model_without_a_source_file_is_rejected() -> None:
    module = ModuleType("nowhere")
    sys.modules["nowhere"] = module
    exec(PRELUDE + SERVER.format(body="pass"), vars(module))
    with pytest.raises(ModelError) as raised:
        compile_model(module.Model)
    assert raised.value.code == "no-source"


@pytest.mark.parametrize(
    "body",
    [
        "@invariant\n    @vacuous_unless(lambda self: self.is_on)\n    def safe(self) -> bool:\n        return True",
        "safe = invariant(lambda self: self.is_on)",
    ],
)
def test_a_lambda_is_not_blamed_on_a_changed_file(tmp_path: Path, body: str) -> None:
    text = f"{PRELUDE}\nclass Lamp(Protocol):\n    is_on: bool = shared(False)\n\n    {body}\n"
    with pytest.raises(ModelError, match="write it with def") as raised:
        compile_model(load(tmp_path, "lamp", text).Lamp)
    assert "lambda" in raised.value.place.source()


def test_source_changed_after_import_is_rejected(tmp_path: Path) -> None:
    cls = model(tmp_path, "@action\ndef step(self) -> None:\n    self.term = 1")
    file = tmp_path / "model.py"
    file.write_text(file.read_text().replace("self.term = 1", "self.term = 2"))
    with pytest.raises(ModelError, match=r"Server\.step") as raised:
        compile_model(cls)
    assert raised.value.code == "no-source"


SYMMETRY = [
    ("require(rank(self.id) == 0)", {"servers"}),
    ("self.values = frozenset({Value.nth(0)})", {"Value"}),
    ("require(all(v != self.id for v in self.votes))", set()),
    ("for v in self.votes:\n        self.send(v, Ping(1))", set()),
    ("x = self.votes if self.term > 0 else None\n    require(x is None)", set()),
]


@pytest.mark.parametrize(("line", "names"), SYMMETRY)
def test_symmetry_breaking_in_steps_is_detected(tmp_path: Path, line: str, names: set[str]) -> None:
    body = f"@action\ndef step(self) -> None:\n    {line}\n\n@receive\ndef on_ping(self, m: Ping) -> None:\n    pass"
    assert compiled(tmp_path, body).asymmetric == names


LOOP = "found = False\n        for s in self.servers:\n            {}\n        return found"
SOME = "tuple(s.term for s in self.servers if s.term > 0)"
PROPERTIES = [
    ("return all(s.term >= 0 for s in self.servers)", set()),
    ("return all(t in self.logs() for t in self.logs())", set()),
    ("return self.logs()[0] == 0", {"servers"}),
    ("return self.logs() == ()", {"servers"}),
    ("return self.servers[self.someone()].term == 0", {"servers"}),
    ("servers = self.servers\n        return all(a.term == b.term for a, b in zip(servers, self.servers))", set()),
    ("return all(i >= s.term for i, s in enumerate(self.servers))", {"servers"}),
    (LOOP.format("if s.term > 0: found = True; break"), set()),
    (LOOP.format("found = True\n            if s.term > 0: break"), set()),
    (LOOP.format("if s.term > 0: found = True\n            if s.vote is None: break"), {"servers"}),
    (LOOP.format("if s.term > 0: return True\n            if s.vote is None: break"), {"servers"}),
    ("return all(a == s.term for a, s in zip(self.logs(), self.servers))", set()),
    (f"return all(a == b for a, b in zip(self.logs(), {SOME}))", {"servers"}),
    (f"some = {SOME}\n        return all(a == b for a, b in zip(some, some))", {"servers"}),
    ("return all(s.vote is None for s, v in zip(self.servers, self.domain(Value)))", {"servers", "Value"}),
    ("return tuple(s.term for s in self.servers for v in self.domain(Value)) == ()", {"servers", "Value"}),
    ("return self.either()[0] == 0", {"servers", "Value"}),
    (
        "some = ()\n        for n in (0, 1):\n            if some == ():\n                some = self.logs()\n"
        "        return True",
        {"servers"},
    ),
]


@pytest.mark.parametrize(("line", "names"), PROPERTIES)
def test_symmetry_breaking_in_properties_is_detected(tmp_path: Path, line: str, names: set[str]) -> None:
    methods = f"""
    @invariant
    def holds(self) -> bool:
        {line}

    def logs(self) -> tuple[Term, ...]:
        return tuple(s.term for s in self.servers)

    def either(self) -> tuple[int, ...]:
        if all(s.term > 0 for s in self.servers):
            return tuple(0 for v in self.domain(Value))
        return tuple(1 for s in self.servers)

    def someone(self) -> Ref[Server]:
        return self.domain(Server)[0]
    """
    text = PRELUDE + SERVER.format(body="pass") + textwrap.indent(textwrap.dedent(methods), "    ")
    assert compile_model(load(tmp_path, "with_property", text).Model).asymmetric == names


def test_constants_with_equal_repr_stay_distinct(tmp_path: Path) -> None:
    role = """
    class Role(Enum):
        LOW, HIGH = range(2)

        def __repr__(self) -> str:
            return "Role"

    """
    methods = """
    role: Role = shared(Role.LOW)

    @action
    def choose(self) -> None:
        for s in self.servers:
            if s.term == 0:
                self.role = Role.LOW
            else:
                self.role = Role.HIGH
    """
    text = (
        PRELUDE + textwrap.dedent(role) + SERVER.format(body="pass") + textwrap.indent(textwrap.dedent(methods), "    ")
    )
    assert compile_model(load(tmp_path, "alike", text).Model).asymmetric == {"servers"}


QUORUMS = """
class Base(Protocol):
    servers: Cluster[Server] = cluster(3)
    terms: int = 1
    values: int = 1

    @quorum
    def is_quorum(self, some: frozenset[Value]) -> bool:
        return 2 * len(some) > self.values

    def is_large(self, some: frozenset[Value]) -> bool:
        return len(some) > 1

    @lemma
    def asked(self) -> bool:
        everything = frozenset(self.domain(Value))
        return self.is_quorum(everything) and self.is_large(everything)


class Unmarked(Base):
    def is_quorum(self, some: frozenset[Value]) -> bool:
        return len(some) > 0 and super().is_quorum(some)


class Marked(Base):
    @quorum
    def is_large(self, some: frozenset[Value]) -> bool:
        return super().is_large(some)


class Beside:
    def is_quorum(self, some: frozenset[Value]) -> bool:
        return len(some) == self.values


class Mixed(Beside, Base):
    pass
"""


def test_override_of_a_quorum_rule_is_a_quorum_rule(tmp_path: Path) -> None:
    module = load(tmp_path, "quorums", PRELUDE + SERVER.format(body="pass") + QUORUMS)
    rules = {
        name: {f.name for f in compile_model(getattr(module, name)).functions.values() if f.quorum}
        for name in ("Base", "Unmarked", "Marked", "Mixed")
    }
    assert rules == {
        "Base": {"Base.is_quorum"},
        "Unmarked": {"Unmarked.is_quorum", "Unmarked.is_quorum@Base"},
        "Marked": {"Marked.is_quorum", "Marked.is_large"},
        "Mixed": {"Mixed.is_quorum"},
    }


def test_override_of_a_lemma_is_a_lemma(tmp_path: Path) -> None:
    over = "\n\nclass Over(Base):\n    def asked(self) -> bool:\n        return True\n"
    module = load(tmp_path, "lemmas", PRELUDE + SERVER.format(body="pass") + QUORUMS + over)
    program = compile_model(module.Over)
    assert ([p.function for p in program.lemmas], program.invariants) == (["Over.asked"], ())


def test_method_can_be_a_vacuity_witness(tmp_path: Path) -> None:
    body = """
    def somebody_voted(self) -> bool:
        return any(server.votes for server in self.servers)

    @invariant
    @vacuous_unless(somebody_voted)
    def fine(self) -> bool:
        return True
"""
    text = PRELUDE + SERVER.format(body="pass") + body
    (fine,) = compile_model(load(tmp_path, "witnessed", text).Model).invariants
    assert fine.witness == "Model.somebody_voted"
