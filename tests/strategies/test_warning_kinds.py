"""Warnings are recognised by their kind, whatever their text."""

import pickle
from dataclasses import replace

from quorate.checker import check
from quorate.checker.core import Verdict
from quorate.checker.core.results.claims import merge_usage
from quorate.checker.core.results.vacuity import describe_idle, describe_vacuous
from quorate.checker.core.runs import Log, Outcome, Search
from quorate.checker.runtime.serialisation import serialise
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.models.language.diagnostics import Code, Diagnostic, select_warnings

from ..support.ruled_counter import Counter
from .plans import bounds_of


def test_kind_survives_the_return_from_a_worker():
    warnings = pickle.loads(serialise((Diagnostic("add was never taken", Code.OTHER), describe_idle("add"))))
    assert warnings[0] == warnings[1]
    assert [each.subject for each in select_warnings(warnings, Code.UNTAKEN_STEP)] == ["add"]


def test_earlier_search_withdraws_only_the_warnings_that_it_refutes():
    result = check(Counter(most=1), engine="reference", exactly=True)
    properties = {"exercised": Verdict.HOLDS, "vacuous": Verdict.INCONCLUSIVE}
    earlier = replace(result, actions={"taken": 1, "idle": 0}, properties=properties, warnings=("at most 2 copies",))
    kept = ("at most 4 copies", describe_idle("idle", "may never be taken"), describe_vacuous("vacuous"))
    warnings = (describe_idle("taken"), *kept, describe_vacuous("exercised"))
    later = replace(result, properties=dict.fromkeys(properties, Verdict.INCONCLUSIVE), warnings=warnings)
    log = Log([Outcome(Search(result.parameters, ""), earlier)])
    assert merge_usage(later, log, build_scope(bounds_of(Counter(most=1)))).warnings == kept
