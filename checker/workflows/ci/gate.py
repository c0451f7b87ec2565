"""Compare each configured check with its version at the merge base, and fail on a weakening that is not accepted."""

from __future__ import annotations

import json
import shlex
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from ....models.language import ModelError, Place
from ....models.language.diagnostics import Diagnostic
from ....models.language.external import is_external
from ....models.language.protocol import cluster_classes
from ....traces.display.model_values import pluralise
from ...core import Limits
from ...definitions.model import Definitions
from ...definitions.parts import digest_of
from ...loading.bundled import MUTANT_PREFIX
from ...loading.importing import importable_from
from ...loading.model import load
from ...loading.model_errors import convert_model_errors
from ...reporting.formats import ChangeReview, NextStep, ReportCase, WeakeningReport
from ...runtime.cache import caching_on_disk
from ...runtime.machine_failure import exposing_machine_failures
from ...runtime.stop import StopReason
from ..compare.definitions import match_definitions
from ..compare.review import list_violated, review_change, start_lockstep
from ..compare.version import raise_bounds
from ..compare.weakening import Weakening
from .acceptances import list_added, list_unaccepted, make_acceptance
from .base import BaseTree
from .configuration import Acceptance, Configuration
from .entry import ConfiguredCheck
from .lost_traces import describe_deletion, list_lost_traces, list_saved_traces
from .next_steps import advise_on_deleted, with_next_step
from .pairing import load_pair
from .settings import list_set_parameters, list_weaker_settings
from .stops import FILE_NAME

LOCKSTEP_STATES = 3_000
"""The states in which both versions are compared step by step. The other comparisons do not depend on a search."""


class _Outcome(NamedTuple):
    """The weakenings of one check, and what else the comparison has to say."""

    weakenings: Sequence[Weakening]
    notes: Sequence[str] = ()
    proved: Sequence[Weakening] = ()
    is_compared: bool = True
    warnings: tuple[Diagnostic, ...] = ()
    trace_files: Sequence[Path] = ()
    """The saved traces of the base."""


def compare_with_base(configuration: Configuration, base: BaseTree) -> Iterator[ReportCase]:
    """Yield a case for each check of the base, or a single one if the base has no usable configuration."""
    reporter = _Reporter(configuration, base)
    if errors := list(_list_invalid(configuration)):
        yield from errors
        return
    try:
        old = base.load_configuration(configuration.file.parent)
    except ModelError as error:
        what = f"cannot be compared, since that of the base is invalid: {base.show(error.what)}"
        yield reporter.report(
            configuration.file.name, None, _Outcome([Weakening(what, _digest_version(configuration.entries))])
        )
        return
    if old is None:
        yield reporter.report(
            configuration.file.name, None, _Outcome([], ["the base has no checks"], is_compared=False)
        )
        return
    reporter.forget(old.accepted)
    old_names = {entry.name for entry in old.entries}
    unmatched = [entry for entry in configuration.entries if entry.name not in old_names]
    for before in old.entries:
        same = [entry for entry in configuration.entries if entry.name == before.name]
        # A check may have been renamed. The new one of its model is its likeliest successor.
        candidates = same or sorted(unmatched, key=lambda entry: entry.asked.model != before.asked.model)
        outcomes = [(entry, _compare_checks(before, entry, base)) for entry in candidates]
        kept = [pair for pair in outcomes if not pair[1].weakenings]
        kept += [pair for pair in outcomes if same or pair[0].asked.model == before.asked.model]
        if kept:
            unmatched = [entry for entry in unmatched if entry is not kept[0][0]]
            yield reporter.report(kept[0][0].name, *kept[0])
        else:
            yield reporter.report(before.name, None, _Outcome([Weakening("removed the check")]))


def _list_invalid(configuration: Configuration) -> Iterator[ReportCase]:
    """Yield an error for each model that does not compile. That is no weakening, and no one can accept it."""
    for entry in configuration.entries:
        try:
            protocol = entry.protocol()
            with entry.imported.activate(), convert_model_errors(), caching_on_disk(not entry.request.no_cache):
                Definitions(protocol)
        except ModelError as error:
            what = f"cannot be compared: {error.what}"
            problem = ModelError(error.code, what, place=entry.locate(error).place)
            yield with_next_step(ReportCase(f"{entry.name} against the base", entry.command, problem, 0.0), entry)


class _Reporter:
    """The acceptances that the change itself has added."""

    def __init__(self, configuration: Configuration, base: BaseTree) -> None:
        self._configuration, self._base = configuration, base
        self._accepted = list(configuration.accepted)
        self._started = time.monotonic()

    def forget(self, earlier: Sequence[Acceptance]) -> None:
        """Ignore the acceptances of the base, which were for an earlier change."""
        self._accepted = list_added(self._accepted, earlier)

    def report(self, name: str, entry: ConfiguredCheck | None, outcome: _Outcome) -> ReportCase:
        """Return the case for one check."""
        unaccepted = list_unaccepted(name, outcome.weakenings, outcome.proved, self._accepted)
        table = self._configuration.format_acceptance(make_acceptance(name, unaccepted)) if unaccepted else ""
        reports = [
            WeakeningReport(each.text, each.details, each.is_certain) for each in unaccepted or outcome.weakenings
        ]
        place = entry.places["name"] if entry else Place(str(self._configuration.file), 1)
        revision = self._base.revision
        review = ChangeReview(tuple(reports), tuple(outcome.notes), place, table, outcome.is_compared, outcome.warnings)
        command = shlex.join(["quorate", "ci", "--only-kept", "--compare", revision])
        seconds, self._started = time.monotonic() - self._started, time.monotonic()
        remedy = NextStep("to compare again, once it is undone or accepted", command) if unaccepted else None
        if deleted := self._list_deleted(outcome.trace_files, unaccepted):
            remedy = advise_on_deleted(deleted, self._base.commit[:12])
        case = ReportCase(f"{name} against {revision}", command, review, seconds, remedy=remedy, place=place)
        return replace(case, is_strict=entry.is_strict).accept(entry.accepted) if entry else case

    def _list_deleted(self, traces: Sequence[Path], weakenings: Sequence[Weakening]) -> list[Path]:
        """Return the traces whose deletion is among the weakenings, and their record of stops if that is gone too."""
        deleted = [trace for trace in traces if describe_deletion(trace.name) in weakenings]
        records = {trace.with_name(FILE_NAME) for trace in deleted}
        return [*deleted, *(file for file in records if (self._base.folder / file).exists() and not file.exists())]


def _compare_checks(old: ConfiguredCheck, new: ConfiguredCheck, base: BaseTree) -> _Outcome:
    renamed: dict[str, str] = {}
    try:
        with (
            exposing_machine_failures(f"cannot compare {new.name}"),
            convert_model_errors(),
            caching_on_disk(not new.request.no_cache),
        ):
            outcome, renamed = _compare_models(old, new, base)
    except ModelError as error:
        outcome = _Outcome([Weakening(f"cannot be compared: {base.show(error.what)}", _digest_version([new]))])
    now_set = list_set_parameters(new)
    with base.entered():
        old_traces = list_saved_traces(old)
        weakenings = [*outcome.weakenings, *list_weaker_settings(old, new, renamed, now_set)]
    if old.asked.begin and new.asked.begin and old.asked.begin.steps != new.asked.begin.steps:
        weakenings.append(Weakening(f"changed the trace {new.start}, from which it starts", new.asked.begin.steps))
    weakenings += list_lost_traces(old_traces, list_saved_traces(new), renamed)
    return outcome._replace(weakenings=weakenings, trace_files=[old.traces / trace.file for trace in old_traces])


def _digest_version(entries: Sequence[ConfiguredCheck]) -> object:
    """Return the settings and the source of some checks. Where nothing is compared, any later edit may weaken them."""
    files = {file for entry in entries for file in entry.imported.files}
    sources = sorted(digest_of(file.read_text("utf-8", "replace")) for file in files if file.is_file())
    return [json.dumps(entry.settings, sort_keys=True, default=str) for entry in entries], sources


def _compare_models(old: ConfiguredCheck, new: ConfiguredCheck, base: BaseTree) -> tuple[_Outcome, dict[str, str]]:
    """Return the outcome for the models, and the new names of what a configuration can name. Raises: `ModelError`."""
    pair, protocols, ignored = load_pair(old, new, base)
    before = pair.base.version
    is_same = pair.has_equal_code()
    lockstep = None if is_same else start_lockstep(pair, Limits(states=LOCKSTEP_STATES).begun(), lambda counts: None)
    stop = lockstep.run() if lockstep else None
    if stop and stop.reason is StopReason.INTERRUPTED:
        raise KeyboardInterrupt

    def find_bug() -> str:
        explicit = {name: protocols[1].parameters[name] for name in new.request.explicit & pair.base.bounds.keys()}
        request = replace(new.request, expected=new.known, checkpoint=None, resume=False)
        with base.entered():
            with before.imported.activate():
                checked = replace(before, protocol=raise_bounds(protocols[0], explicit) or protocols[0])
            violated = [] if is_external(checked.protocol) else list_violated(checked, request)
        return next((name for name in violated if name != new.known), "")

    review = review_change(pair, lockstep, find_bug, new.request)
    notes = [*review.remarks, *(f"both versions read {name}, which Git ignores" for name in ignored)]
    if lockstep and (stop or lockstep.divergences):
        notes.append(f"both versions ran in lockstep through {pluralise(lockstep.statistics.distinct, 'state')}")
    renamed = pair.renamed | {key[1]: own[1] for key, own in match_definitions(pair).items() if key != own}
    proved = [judged.weakening for judged in review.proved]
    weakenings = [*review.weakenings, *_list_abandoned(old, new)]
    return _Outcome(weakenings, notes, proved, warnings=review.warnings), renamed


def _list_abandoned(old: ConfiguredCheck, new: ConfiguredCheck) -> Iterator[Weakening]:
    """Yield the models and candidate changes that still exist, but that the check has given up for others."""
    model = type(new.protocol())
    with new.imported.activate():
        checked = {base for cls in (model, *cluster_classes(model).values()) for base in cls.__mro__}
    attempts: list[tuple[str, tuple[str, ...]]] = [(old.asked.model, ())]
    attempts += [(new.asked.model, (candidate,)) for candidate in old.asked.candidates]
    for name, candidates in attempts:
        own = candidates[0] if candidates else name
        if own in (new.asked.model, *new.asked.candidates) or own.startswith(MUTANT_PREFIX):
            continue
        with suppress(ModelError), new.imported.activate(), importable_from(new.folder), convert_model_errors():
            loaded = load(name, candidates).model
            classes = cluster_classes(loaded).values() if candidates else [loaded]
            if not checked.issuperset(classes):
                yield Weakening(f"no longer checks {Path(own).as_posix()}, which still exists")
