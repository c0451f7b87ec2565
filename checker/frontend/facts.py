"""Translate a model only to learn its facts, for callers that run it without compiling it, such as replay."""

from __future__ import annotations

from ...models.language import ModelError, Protocol
from ...models.semantics.facts import ModelFacts
from ..ir.facts import find_facts
from .collect import DeclarationCollector
from .compile import ProgramBuilder
from .functions import FunctionCompiler
from .source import SourceIndex
from .types import Annotations


def translate_for_facts(model: type[Protocol]) -> ModelFacts:
    """Return the facts of the functions that can be translated, without the whole-program checks."""
    annotations, sources = Annotations(), SourceIndex()
    try:
        compiler = FunctionCompiler(DeclarationCollector(model, annotations, sources).symbols(), annotations, sources)
        facts = find_facts(ProgramBuilder(compiler).program())
    except ModelError as error:
        return ModelFacts(calls_sent=False, error=error.what)
    return facts._replace(error=compiler.errors[0].what) if compiler.errors else facts
