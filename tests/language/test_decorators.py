"""No decorator is ignored in silence: alone, it takes effect, or the check refuses it or warns."""

import inspect

import pytest

from quorate.checker import Verdict, bmc, check, prove, simulate
from quorate.models import language
from quorate.models.language import ModelError
from quorate.models.language.recovery import RecoveryRole, recovery_roles

from ..codegen.lower.harness import load

MODEL = """\
from __future__ import annotations
from quorate.models.language import *

@message
class Ping:
    pass

class Idle(Protocol):
    is_set: bool = shared(False)

def is_reached(model: Model) -> bool:
    return True

class Mixin:
    pass
{mixin}

class Base(Process):
    is_on: bool = durable(False)

    @action
    def toggle(self) -> None:
        self.is_on = not self.is_on
{base}

class Node(Mixin, Base):
    pass
{process}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network = Bag(copies=1)

    @invariant
    def someone_is_off(self) -> bool:
        return sum(node.is_on for node in self.nodes) < 3

    def is_waiting(self) -> bool:
        return True
{protocol}
"""

STEP = "def marked(self) -> None:\n        require(True)"
HANDLER = "def marked(self, m: Ping) -> None:\n        pass"
PREDICATE = "def marked(self) -> bool:\n        return False"
STEP_PREDICATE = "def marked(self, after: Model) -> bool:\n        return False"

ROLES = {
    "action": STEP,
    "always_eventually": PREDICATE,
    "assume": PREDICATE,
    "constraint": PREDICATE,
    "eventually": PREDICATE,
    "eventually_always": PREDICATE,
    "fits": PREDICATE,
    "history": "def marked(self, before: Model) -> None:\n        pass",
    "initial": STEP,
    "invariant": PREDICATE,
    "leads_to(whenever=is_waiting)": PREDICATE,
    "lemma": PREDICATE,
    "receive": HANDLER,
    "recovery_goal()": PREDICATE,
    "refines(Idle)": "def marked(self, spec: Idle) -> None:\n        spec.is_set = True",
    "restart": STEP,
    "retransmission": STEP,
    "step_invariant": STEP_PREDICATE,
}
"""The decorators that give a method its role, each with a method that suits it."""

OF_PROCESSES = ("action", "receive", "restart", "retransmission")
OF_PROTOCOLS = tuple(role for role in ROLES if role not in ("receive", "restart"))

NEEDS = {
    "between_crashes": "step_invariant",
    "design_rule": "invariant",
    "failure": "action",
    "follows_from('someone_is_off')": "lemma",
    "from_client": "action",
    "in_phase('vote')": "action",
    "operator_action": "action",
    "timer": "action",
    "uses('someone_is_off')": "lemma",
    "vacuous_unless(is_reached)": "invariant",
}
"""The decorators that need a role, each with one that suits it."""

OF_PROCESS_HELPERS = ("has_answer", "knows_decision")
OF_CALLED_HELPERS = ("explanation('it is false')", "quorum")
OF_CLASSES = ("default_proof", "message", "proof_of", "record")
NO_DECORATORS = (
    *("cluster", "derived", "design_limit", "durable", "every", "ghost", "has_lost_writes", "heard", "is_down"),
    *("is_faulty", "only", "outlasts", "parameter", "present", "proof_ghosts", "rank", "require", "search_bound"),
    *("shared", "sync", "volatile", "with_lemmas"),
)

PLACES = ("process", "base", "mixin", "protocol")


def method(*decorators, code=STEP):
    return "".join(f"    @{decorator}\n" for decorator in decorators) + f"    {code}"


def build(folder, **methods):
    source = MODEL.format(**dict.fromkeys(PLACES, "") | methods)
    if "leads_to" in methods.get("process", ""):
        source = source.replace("whenever=is_waiting", "whenever=is_reached")
    return load(folder, source).Model


def run(model):
    return check(model(), exactly=True, engine="reference", threads=1)


def refusal(action):
    with pytest.raises(ModelError) as raised:
        action()
    return raised.value


def is_called_unused(result):
    return any(warning.code == "unused-definition" and "marked" in str(warning) for warning in result.warnings)


def test_every_function_of_the_language_is_classified_here():
    known = (*ROLES, *NEEDS, *OF_PROCESS_HELPERS, *OF_CALLED_HELPERS, *OF_CLASSES, *NO_DECORATORS)
    functions = [name for name in language.__all__ if inspect.isfunction(getattr(language, name))]
    assert sorted(name.partition("(")[0] for name in known) == sorted(functions)


@pytest.mark.parametrize("place", ["process", "protocol"])
@pytest.mark.parametrize("role", ROLES)
def test_a_role_alone_takes_effect_or_is_refused(role, place, tmp_path):
    def attempt():
        return run(build(tmp_path, **{place: method(role, code=ROLES[role])}))

    if role not in (OF_PROCESSES if place == "process" else OF_PROTOCOLS):
        refusal(attempt)
    elif role == "fits":
        assert refusal(attempt).code == "does-not-fit"
    elif role in ("assume", "constraint"):
        assert refusal(attempt).code == "no-initial-state"
    else:
        assert not is_called_unused(attempt())


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("decorator", NEEDS)
def test_a_decorator_without_its_role_is_refused(decorator, place, tmp_path):
    model = build(tmp_path, **{place: method(decorator, code=ROLES[NEEDS[decorator]])})
    error = refusal(lambda: run(model))
    assert error.code == "missing-role"
    assert decorator in error.place.source()


@pytest.mark.parametrize("decorator", NEEDS)
def test_a_decorator_with_its_role_is_accepted_in_either_order(decorator, tmp_path):
    role = NEEDS[decorator]
    if decorator.startswith("follows_from"):
        decorator = "follows_from('first')"
    first = method("lemma", code=PREDICATE.replace("marked", "first"))
    for order in (decorator, role), (role, decorator):
        result = run(build(tmp_path, protocol=f"{first}\n{method(*order, code=ROLES[role])}"))
        assert "marked" in (*result.actions, *result.properties) or role == "lemma"


@pytest.mark.parametrize("decorator", OF_PROCESS_HELPERS)
def test_a_cost_helper_belongs_in_a_process(decorator, tmp_path):
    assert not is_called_unused(run(build(tmp_path, process=method(decorator, code=PREDICATE))))
    for misplaced in {"protocol": method(decorator, code=PREDICATE)}, {"process": method("action", decorator)}:
        model = build(tmp_path, **misplaced)
        assert refusal(lambda model=model: run(model)).code == "missing-role"


@pytest.mark.parametrize("decorator", OF_CALLED_HELPERS)
def test_a_decorated_helper_that_nothing_calls_is_reported(decorator, tmp_path):
    assert is_called_unused(run(build(tmp_path, protocol=method(decorator, code=PREDICATE))))
    changed = build(tmp_path, process=method(decorator, code=PREDICATE))
    assert refusal(lambda: run(changed)).code == "not-in-the-model"


@pytest.mark.parametrize(
    "command",
    [
        lambda protocol: check(protocol, exactly=True),
        lambda protocol: check(protocol, exactly=True, engine="native"),
        lambda protocol: simulate(protocol, walks=1),
        lambda protocol: bmc(protocol, depth=1),
        lambda protocol: prove(protocol),
    ],
    ids=["default", "native", "simulate", "bmc", "prove"],
)
def test_every_engine_refuses_it(command, tmp_path):
    model = build(tmp_path, process=method("failure"))
    assert refusal(lambda: command(model())).code == "missing-role"


@pytest.mark.parametrize(
    "methods",
    [
        {"base": method("action"), "process": method("failure")},
        {"base": method("failure"), "process": method("action")},
        {"base": method("action"), "mixin": method("failure")},
        {"base": method("action", "failure"), "process": method()},
        {"process": method("retransmission", "in_phase('vote')")},
        {"base": method("action", "failure"), "process": method("receive", code=HANDLER)},
    ],
)
def test_the_role_may_come_from_another_class_or_decorator(methods, tmp_path):
    assert run(build(tmp_path, **methods)).verdict is Verdict.HOLDS


def test_an_override_does_not_hide_a_missing_role(tmp_path):
    model = build(tmp_path, base=method("failure"), process=method())
    assert refusal(lambda: run(model)).code == "missing-role"


@pytest.mark.parametrize("decorator", ["failure", "from_client", "timer", "operator_action", "retransmission"])
def test_a_handler_is_no_action(decorator, tmp_path):
    model = build(tmp_path, process=method("receive", decorator, code=HANDLER))
    assert refusal(lambda: run(model)).code == "missing-role"


@pytest.mark.parametrize(
    "pair", [("action", "receive"), ("invariant", "assume"), ("failure", "from_client"), ("timer", "operator_action")]
)
def test_decorators_that_would_replace_each_other_are_refused(pair, tmp_path):
    for order in pair, pair[::-1]:
        assert refusal(lambda order=order: build(tmp_path, protocol=method(*order))).code == "two-roles"


def test_a_retransmission_is_a_timer_in_either_order(tmp_path):
    for order in ("timer", "retransmission"), ("retransmission", "timer"):
        assert recovery_roles(build(tmp_path, protocol=method(*order))) == {"marked": RecoveryRole.TIMER}


@pytest.mark.parametrize(
    "pair", [("recovery_goal()", "recovery_goal(probe=True)"), ("vacuous_unless(is_reached)", "vacuous_unless(bool)")]
)
def test_a_second_goal_or_witness_on_one_method_is_refused(pair, tmp_path):
    assert refusal(lambda: build(tmp_path, protocol=method(*pair, code=PREDICATE))).code == "two-roles"


@pytest.mark.parametrize(
    "outside",
    [
        "@invariant\ndef is_small(self: Model) -> bool:\n    return False",
        "@record\nclass Entry:\n    @invariant\n    def is_small(self) -> bool:\n        return False",
    ],
    ids=["in the module", "in a record"],
)
def test_a_property_outside_its_class_is_refused(outside, tmp_path):
    error = refusal(lambda: run(build(tmp_path, protocol=f"\n{outside}")))
    assert (error.code, "is_small belongs to no protocol" in error.what) == ("not-in-the-model", True)
