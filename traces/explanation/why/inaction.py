"""The test by which a step changes no field, and at most answers."""

from __future__ import annotations

from functools import partial

from .experiments import Experiments
from .statements import RECEIVED, Executed, StepRecord


def find_cause_of_inaction(record: StepRecord, experiments: Experiments) -> Executed | None:
    """Return the test whose other branch makes the step of a `record` act, if there is one."""
    branches = record.branches
    acts = partial(_acts, record)
    cause = experiments.find_cause(branches[-1:], acts)
    if cause is None and record.sends:  # it has served the message, so most of its tests are routine
        cause = experiments.find_cause(branches, partial(_updates, record))
    elif cause is None:
        cause = experiments.find_cause(branches, acts)
        # The other branch may need what the test asks for, such as a key.
        cause = cause or experiments.find_cause(branches, lambda other: other.has_failed)
    if cause is None:
        return None
    # Of several independent causes, the one that keeps the content of the message out says most.
    independent = [test for test in branches[: branches.index(cause) + 1] if test not in cause.tests]
    return experiments.find_cause(independent, partial(_stores_message, record)) or cause


def _acts(record: StepRecord, other: StepRecord) -> bool:
    """Return whether another run changes a field, sends a new kind of message, or takes in one that was dropped."""
    answers = {type(message) for _, message, _ in record.sends}
    if other.values != record.values or any(type(message) not in answers for _, message, _ in other.sends):
        return True
    if answers:
        return False
    # A jump keeps the values for which the test has failed, so the branch may assign what is there already.
    new = [write for name, write in other.assignments.items() if name not in record.assignments]
    return bool(_list_tested(record, other)) or any(RECEIVED in write.inputs for write in new)


def _updates(record: StepRecord, other: StepRecord) -> bool:
    """Return whether another run changes fields, but not by a needless update, as on a new term that is the own one."""
    return other.values != record.values and _list_tested(record, other) <= other.writes.keys()


def _stores_message(record: StepRecord, other: StepRecord) -> bool:
    """Return whether another run stores something from the message, and its test has not judged that to be stale."""
    return not _list_tested(record, other) and any(RECEIVED in write.inputs for write in other.writes.values())


def _list_tested(record: StepRecord, other: StepRecord) -> set[str]:
    """Return the fields that only another run assigns, under a test of their own value: `if m.term > self.term`."""
    tested = {name for name, write in other.assignments.items() if name in write.tested_inputs}
    return tested - record.assignments.keys()
