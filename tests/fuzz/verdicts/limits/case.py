"""The truth about a model with a limit: the same code on plain Python values, which no type prunes."""

import re
from functools import cached_property

from quorate.checker import check, check_for, prove, replay
from quorate.checker.core import ModelFailed

from ...differential import MismatchError
from ..case import Case
from ..oracle.language import run_module
from ..oracle.system import System
from ..work import brief_goal_checks


def run_without_types(source):
    """Run the oracle's lines of a model, with no end to the types that name its limit."""
    source = re.sub(r"(?m)^.*# product\n", "", source).replace("# oracle: ", "")
    source = re.sub(r'(Range\(0, |AtMost\()"\w+"', r'\1float("inf")', source)
    return run_module(source.replace("design_limit(", "("))


class LargerSystem(System):
    effort = 4


class LimitCase(Case):
    system_class = LargerSystem
    load_plain = staticmethod(run_without_types)

    @property
    def is_decided(self):
        """Whether the oracle has a verdict. A slip may let a counter grow for ever."""
        return self.truth({}).exhaustive or bool(self.truth({}).findings)

    @cached_property
    def instances(self):
        return [{}]

    @cached_property
    def is_broken(self):
        oracles = [self.recovery(goal.__name__, {}, is_generous=True) for goal in self.goals]
        return bool(self.truth({}).findings) or any(oracle.find_stuck([frozenset()]) for oracle in oracles)

    def judge(self, run):
        """Hold a check or proof to the truth, and replay its counterexample."""
        try:
            result = run(self.model())
        except ModelFailed as error:
            if not (self.is_broken and error.code == "outside-domain" and "design_limit" in self.source):
                raise MismatchError("false alarm, error", error.what) from error
            return "error"
        if result.violation:
            used = result.violation.trace.system.protocol.parameters  # a proof covers other values too
            own = {name: value for name, value in used.items() if not name.endswith("_excess")}
            if not (self.is_broken or self.truth(own).findings):
                raise MismatchError("false alarm", str(result.violation.trace))
            replayed = replay(result.violation.trace.export("json"), self.model)
            if replayed.outcome != "reproduced":
                raise MismatchError("the trace does not replay", str(replayed))
            return "violated"
        if result and self.is_broken:
            raise MismatchError(f"wrong pass, misses {'a leak' if self.goals else 'a pruned step'}", self.source)
        if result and [warning for warning in result.warnings if warning.code == "undeclared-limit"]:
            return "holds with a warning"
        return "holds" if result else "inconclusive"


def exactly(case, _, engine="reference"):
    options = {"exactly": True, "engine": engine, "threads": 1, "recovery": bool(case.goals)}
    return case.judge(lambda protocol: check(protocol, **options))


def automatic(case, _):
    with brief_goal_checks():
        return case.judge(lambda protocol: check_for(protocol, threads=1))


def proof(case, _):
    return case.judge(lambda protocol: prove(protocol, infer=False, jobs=1))
