"""Compare each configured check with its version at the merge base, and fail on a change that is not accepted."""

from __future__ import annotations

import json
import os
import shlex
import time
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from ....models.language import ModelError, Place
from ....models.language.protocol import cluster_classes
from ....traces import Replayed
from ....traces.stored.steps import title_of
from ...definitions.model import Definitions
from ...definitions.parts import digest_of
from ...loading.bundled import MUTANT_PREFIX
from ...loading.model import list_model_classes, load
from ...loading.model_errors import convert_model_errors
from ...reporting.formats import ChangeReview, NextStep, ReportCase, WeakeningReport
from ...runtime.cache import caching_on_disk
from ...runtime.machine_failure import exposing_machine_failures
from ..compare.definitions import match_definitions
from ..compare.review import review_change
from ..compare.steps.changes import Stops
from ..compare.weakening import Weakening
from ..saved_traces import read_saved_trace
from .acceptances import list_added, list_unaccepted, make_acceptance
from .accepting import accept_steps
from .base import BaseTree
from .configuration import Acceptance, Configuration
from .entry import ConfiguredCheck
from .lost_traces import describe_deletion, list_lost_traces, list_saved_traces
from .next_steps import advise_on_deleted, with_next_step
from .pairing import load_pair
from .settings import list_set_parameters, list_weaker_settings
from .stops import FILE_NAME


class _Outcome(NamedTuple):
    """The weakenings of one check, and what else the comparison has to say."""

    weakenings: Sequence[Weakening]
    notes: Sequence[str] = ()
    proved: Sequence[Weakening] = ()
    is_compared: bool = True
    trace_files: Sequence[Path] = ()
    """The saved traces of the base."""


def compare_with_base(
    configuration: Configuration, base: BaseTree, replays: Sequence[ReportCase], *, accepts_steps: bool
) -> Iterator[ReportCase]:
    """Yield a case for each check of the base, or a single one if the base has no usable configuration.

    `replays` has those of the saved traces. If it `accepts_steps`, it writes the tables for the changed steps.
    """
    reporter = _Reporter(configuration, base, accepts_steps=accepts_steps)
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
        outcomes = [(entry, _compare_checks(before, entry, base, _list_stops(entry, replays))) for entry in candidates]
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


def _list_stops(entry: ConfiguredCheck, replays: Sequence[ReportCase]) -> Stops:
    """Return the fixed traces of a check, by the step that is now impossible, or first does something else."""
    stops = defaultdict[str, list[str]](list)
    for case in replays:
        replayed, file = case.found, Path(case.name)
        if not (isinstance(replayed, Replayed) and replayed.is_gone and file.parent == entry.traces):
            continue
        steps, shown = read_saved_trace(file).steps, Path(os.path.relpath(file, entry.folder)).as_posix()
        verbs = {replayed.differs_from: "first differs", replayed.step if replayed.reason else None: "stops"}
        for number, verb in verbs.items():
            if number is not None and number < len(steps):
                stops[title_of(steps[number])].append(f"the saved trace {shown} {verb} at it")
    return stops


class _Reporter:
    """The acceptances that the change itself has added."""

    def __init__(self, configuration: Configuration, base: BaseTree, *, accepts_steps: bool) -> None:
        self._configuration, self._base, self._accepts_steps = configuration, base, accepts_steps
        self._accepted = list(configuration.accepted)
        self._started = time.monotonic()

    def forget(self, earlier: Sequence[Acceptance]) -> None:
        """Ignore the acceptances of the base, which were for an earlier change."""
        self._accepted = list_added(self._accepted, earlier)

    def report(self, name: str, entry: ConfiguredCheck | None, outcome: _Outcome) -> ReportCase:
        """Return the case for one check."""
        if self._accepts_steps:
            self._accepted = accept_steps(self._configuration, name, outcome.weakenings, outcome.proved, self._accepted)
        unaccepted = list_unaccepted(name, outcome.weakenings, outcome.proved, self._accepted)
        table = self._configuration.format_acceptance(make_acceptance(name, unaccepted)) if unaccepted else ""
        reports = [
            WeakeningReport(each.text, each.line, each.details, each.is_certain)
            for each in unaccepted or outcome.weakenings
        ]
        place = entry.places["name"] if entry else Place(str(self._configuration.file), 1)
        revision = self._base.revision
        review = ChangeReview(tuple(reports), tuple(outcome.notes), place, table, outcome.is_compared)
        command = shlex.join(["quorate", "ci", "--only-kept", "--compare", revision])
        seconds, self._started = time.monotonic() - self._started, time.monotonic()
        remedy = NextStep("to compare again, once it is undone or accepted", command) if unaccepted else None
        if unaccepted and all(weakening.is_step for weakening in unaccepted):
            remedy = NextStep("if that is intended", f"{command} --accept-steps")
        if deleted := self._list_deleted(outcome.trace_files, unaccepted):
            remedy = advise_on_deleted(deleted, self._base.commit[:12])
        return ReportCase(f"{name} against {revision}", command, review, seconds, remedy=remedy, place=place)

    def _list_deleted(self, traces: Sequence[Path], weakenings: Sequence[Weakening]) -> list[Path]:
        """Return the traces whose deletion is among the weakenings, and their record of stops if that is gone too."""
        deleted = [trace for trace in traces if describe_deletion(trace.name) in weakenings]
        records = {trace.with_name(FILE_NAME) for trace in deleted}
        return [*deleted, *(file for file in records if (self._base.folder / file).exists() and not file.exists())]


def _compare_checks(old: ConfiguredCheck, new: ConfiguredCheck, base: BaseTree, stops: Stops) -> _Outcome:
    renamed: dict[str, str] = {}
    try:
        with (
            exposing_machine_failures(f"cannot compare {new.name}"),
            convert_model_errors(),
            caching_on_disk(not new.request.no_cache),
        ):
            outcome, renamed = _compare_models(old, new, base, stops)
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


def _compare_models(
    old: ConfiguredCheck, new: ConfiguredCheck, base: BaseTree, stops: Stops
) -> tuple[_Outcome, dict[str, str]]:
    """Return the outcome for the models, and the new names of what a configuration can name. Raises: `ModelError`."""
    pair, ignored = load_pair(old, new, base)
    review = review_change(pair, stops=stops)
    notes = [*review.remarks, *(f"both versions read {name}, which Git ignores" for name in ignored)]
    renamed = pair.renamed | {key[1]: own[1] for key, own in match_definitions(pair).items() if key != own}
    proved = [judged.weakening for judged in review.proved]
    weakenings = [*review.weakenings, *_list_abandoned(old, new)]
    if pair.base.system is None:
        from .real_code import list_weaker_nodes  # other checks start sooner without it

        weakenings += list_weaker_nodes(old, new, base)
    return _Outcome(weakenings, notes, proved), renamed


def _list_abandoned(old: ConfiguredCheck, new: ConfiguredCheck) -> Iterator[Weakening]:
    """Yield the models and candidate changes that still exist, but that the check has given up for others."""
    model = type(new.protocol())
    with new.imported.activate():
        checked = set(list_model_classes(model))
    attempts: list[tuple[str, tuple[str, ...]]] = [(old.asked.model, ())]
    attempts += [(new.asked.model, (candidate,)) for candidate in old.asked.candidates]
    for name, candidates in attempts:
        own = candidates[0] if candidates else name
        if own in (new.asked.model, *new.asked.candidates) or own.startswith(MUTANT_PREFIX):
            continue
        with suppress(ModelError), new.loading(), convert_model_errors():
            loaded = load(name, candidates).model
            classes = cluster_classes(loaded).values() if candidates else [loaded]
            if not checked.issuperset(classes):
                yield Weakening(f"no longer checks {Path(own).as_posix()}, which still exists")
