"""Translate a model only to learn its facts, for callers that run it without compiling it, such as replay."""

from __future__ import annotations

from ...models.language import ModelError, Protocol
from ...models.language.external import is_external
from ...models.language.timers import RunningTimer
from ..ir.facts import find_facts
from ..semantics.facts import ModelFacts
from .caching.translations import translation_of


def translate_for_facts(model: type[Protocol]) -> ModelFacts:
    """Return the facts of a protocol class, from the cache of translations if it compiles."""
    if is_external(model):
        return _external_facts(model)
    try:
        program, facts = translation_of(model)
    except ModelError as error:
        return _partial_facts(model, error)
    if program.uncompiled:
        return _partial_facts(model, facts)
    return facts


def _external_facts(model: type[Protocol]) -> ModelFacts:
    """Return the facts of a model with external processes. Raises: `ModelError` for a setting of the wrong type."""
    from .declarations.settings import check_setting_types  # a cached model does not need these
    from .declarations.source import SourceIndex

    check_setting_types(model, SourceIndex(), is_compiled=False)
    return _partial_facts(model, None)


def _partial_facts(model: type[Protocol], compiled: ModelFacts | ModelError | None) -> ModelFacts:
    """Return the facts of the functions that can be translated, with only the checks of `heard` and `sync`.

    The others may do anything. Sync points, forgeries and item assignments are therefore assumed everywhere, and
    `heard`, `sent` and `has_lost_writes` raise an error unless they are known to be used. `compiled` is the outcome of
    the whole translation, which an external model lacks.
    """
    from .compile import check_step_rules, lower_protocol  # most of the front end, which a cached model does not need

    unknown = ModelFacts(syncing=frozenset(() if is_external(model) else model._clusters), assigns_items=True)
    try:
        program, compiler = lower_protocol(model)
    except ModelError as error:
        return unknown._replace(error=error.what)
    program, refusals = check_step_rules(program)
    facts = find_facts(program)._replace(refusal=next(iter(refusals), None))
    has_timers = RunningTimer in compiler.annotations.records
    if not compiler.errors and not has_timers:
        return facts
    # Guards are checked, and timers lowered, only if they are compiled.
    if facts.hears or has_timers:
        if isinstance(compiled, ModelFacts):
            return compiled
        facts = facts._replace(refusal=facts.refusal or compiled)
    if not compiler.errors:
        return facts
    syncing = frozenset(model._clusters) if compiler.notes.syncing else unknown.syncing
    return facts._replace(syncing=syncing, forgers=(), draws=(), assigns_items=True, error=compiler.errors[0].what)
