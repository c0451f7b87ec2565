"""Accidental overrides are reported at the user's definition and name the overridden attribute."""

import textwrap

import pytest

from quorate.checker.frontend import ModelErrors, compile_model
from quorate.models.raft import Raft

from ..support.expression_models import load
from ..support.python_semantics import source_of
from ..tiers import thin

HEADER = "from quorate.models.language import *\nfrom quorate.models.raft import *\n"


def candidate(folder, body, base="Server"):
    cls = load(folder, f"{HEADER}class Mine({base}):\n{textwrap.indent(body, '    ')}\n").Mine
    return Raft.with_process(cls) if base == "Server" else cls


def compile_error(model):
    with pytest.raises(ModelErrors) as raised:
        compile_model(model)
    return raised.value


@thin(sample=2)
@pytest.mark.parametrize(
    ("body", "overridden", "code"),
    [
        ("def accept(self) -> None: pass", "Server.accept", "wrong-arguments"),
        ("@action\ndef accept(self, a: bool, b: bool) -> None: pass", "Server.accept", "wrong-arguments"),
        ("def accept(self, *, m: AppendEntries) -> None: pass", "Server.accept", "wrong-arguments"),
        ("def accept(self, m: Vote) -> None: pass", "Server.accept", "type-mismatch"),
        ("def accept(self, value): pass", "Server.accept", "missing-annotation"),
        ("def agrees(self, m: AppendEntries) -> None: pass", "Server.agrees", "optional-misuse"),
        ("def leads(self) -> None: pass", "Server.leads", "optional-misuse"),
        ("def timeout(self) -> bool: return True", "Server.timeout", "step-result"),
        ("def on_vote(self) -> None: pass", "Server.on_vote", "handler-signature"),
        ("def is_quorum(self) -> bool: return True", "Process.is_quorum", "wrong-arguments"),
        ("accept: bool = durable(False)", "Server.accept", "hidden-method"),
        ("accept = 3", "Server.accept", "hidden-method"),
        ("@property\ndef accept(self) -> bool: return True", "Server.accept", "hidden-method"),
        ("@staticmethod\ndef accept() -> None: pass", "Server.accept", "hidden-method"),
        ("def log(self) -> None: pass", "Server.log", "plain-default"),
        ("term: Term = ghost(0)", "Server.term", "ghost-in-guard"),
        ("def was_committed(self) -> bool: return True", "Raft.was_committed", "wrong-arguments"),
        ("def commitments(self) -> int: return 0", "Raft.commitments", "not-a-collection"),
    ],
)
def test_incompatible_override_is_reported_once_at_its_definition(body, overridden, code, tmp_path):
    error = compile_error(candidate(tmp_path, body, "Raft" if overridden.startswith("Raft") else "Server"))
    assert (error.code, error.place.source().strip(), error.others) == (code, body.splitlines()[-1], ())
    assert overridden in error.what


def test_override_of_a_base_in_the_same_file_is_reported(tmp_path):
    base = "class Base(Strict):\n    def twice(self) -> int: return 2 * self.level()\nStrict = Base\n"
    override = "def level(self, n: int) -> int: return n"
    source = source_of(f"self.out = self.twice()\n--- module\n{base}--- process\n{override}\n")
    error = compile_error(load(tmp_path, source).Model)
    assert error.place.source().strip() == override
    assert "Strict.level" in error.what


def test_unrelated_error_in_an_override_keeps_its_location(tmp_path):
    body = "def accept(self, request: AppendEntries) -> None:\n    super().accept(request)\n    self.typo = 1"
    error = compile_error(candidate(tmp_path, body))
    assert (error.code, error.place.source().strip()) == ("undeclared-field", "self.typo = 1")


def test_different_signature_compiles_if_callers_accept_it(tmp_path):
    body = "def accept(self, request: AppendEntries, eager: bool = True) -> bool: return eager"
    assert "Mine.accept" in compile_model(candidate(tmp_path, body)).functions
