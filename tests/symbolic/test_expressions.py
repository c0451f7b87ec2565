"""Symbolic execution agrees with the IR evaluator on constant and symbolic states."""

from __future__ import annotations

from pathlib import Path
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import ir
from quorate.checker.engines.symbolic.code.statements import EXPRESSIONS, STATEMENTS
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.frontend import compile_model
from quorate.models.language import Protocol

from ..examples import examples
from ..support.expression_models import REFS, drawn_probes, load, source
from ..support.expression_models import drawn_fields as drawn_node
from ..support.ir_nodes import kinds
from ..tiers import thin
from .corpus import ACTIONS, PREDICATES, protocol_of, random_fields
from .function_oracle import Plain, run_concrete, run_symbolic

SETTINGS = ((), ("top",), ("top", "most"))
SEEDS = st.integers(0, 10_000)


def test_every_ir_node_has_an_encoder() -> None:
    assert (set(EXPRESSIONS), set(STATEMENTS)) == (kinds(ir.Expr), kinds(ir.Stmt))


FUNCTIONS = [
    *(f"Corpus.predicate_{i}" for i in range(len(PREDICATES))),
    *(f"Corpus.action_{i}" for i in range(len(ACTIONS))),
]


@pytest.fixture(scope="module")
def corpus(tmp_path_factory: pytest.TempPathFactory) -> Protocol:
    return protocol_of(tmp_path_factory.mktemp("corpus"))


@pytest.fixture(scope="module", params=SETTINGS, ids=lambda free: "+".join(free) or "bounded")
def context(request: pytest.FixtureRequest, corpus: Protocol) -> EncodingContext:
    return EncodingContext(compile_model(corpus), dict(corpus.parameters), frozenset(request.param))


@thin("top+most-1")
@pytest.mark.parametrize("seed", range(2))
def test_corpus_matches_the_evaluator_on_symbolic_fields(context: EncodingContext, corpus: Protocol, seed: int) -> None:
    asked = {name: symbolic for name in FUNCTIONS if (symbolic := run_symbolic(context, name, None))}
    assert len(FUNCTIONS) - len(asked) == {0: 0, 1: 6, 2: 10}[len(context.free)]
    for number, (name, symbolic) in enumerate(asked.items()):
        own = random_fields(corpus, Random(1000 * seed + number))
        symbolic.require(own, run_concrete(context, own, name, None))


@given(SEEDS)
@examples(10)
def test_corpus_folds_on_constant_fields(corpus: Protocol, seed: int) -> None:
    own, known = random_fields(corpus, Random(seed)), EncodingContext(compile_model(corpus), dict(corpus.parameters))
    for name in FUNCTIONS:
        symbolic = run_symbolic(known, name, None, own)
        assert symbolic is None or symbolic.matches(run_concrete(known, own, name, None)) is True, name


def random_context(seed: int, folder: Path) -> tuple[EncodingContext, list[str]]:
    """Compile a process with one random expression per method."""
    probes = drawn_probes(Random(seed))
    text = source(probes).replace("Range(0, 3)", 'Range(0, "top")')
    protocol = load(folder, text.replace("cluster(3)", "cluster(3)\n    top: int = 3")).Drawn()
    names = [f"Node.probe_{i}" for i in range(len(probes))]
    return EncodingContext(compile_model(protocol), dict(protocol.parameters)), names


def random_process(context: EncodingContext, rng: Random) -> Plain:
    names = [field.name for field in context.class_of(REFS[0]).fields]
    return dict(zip(names, drawn_node(rng), strict=True))


@thin(sample=6)
@pytest.mark.parametrize("free", [frozenset(), frozenset({"top"})], ids=["bounded", "open"])
@pytest.mark.parametrize("seed", range(6))
def test_random_expressions_match_the_evaluator(seed: int, free: frozenset[str], tmp_path: Path) -> None:
    known, names = random_context(seed, tmp_path)
    context, rng = EncodingContext(known.program, known.parameters, free), Random(seed)
    for name in names:
        symbolic, own = run_symbolic(context, name, REFS[0]), random_process(context, rng)
        if symbolic:
            symbolic.require(own, run_concrete(context, own, name, REFS[0]))


@thin(sample=8)
@pytest.mark.parametrize("seed", range(20))
def test_random_expressions_fold_on_constant_fields(seed: int, tmp_path: Path) -> None:
    context, names = random_context(seed, tmp_path)
    for number, name in enumerate(names):
        own = random_process(context, Random(number))
        symbolic = run_symbolic(context, name, REFS[0], own)
        assert symbolic is None or symbolic.matches(run_concrete(context, own, name, REFS[0])) is True, name
