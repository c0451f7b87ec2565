"""States record the message history exactly if the model calls `sent`."""

from __future__ import annotations

import pickle
import subprocess
import sys
from collections.abc import Callable

import pytest

from quorate.checker import Verdict, check
from quorate.checker.semantics import System
from quorate.models.language import (
    Bag,
    Cluster,
    Fifo,
    Invariants,
    MessageSet,
    ModelError,
    Network,
    Process,
    Protocol,
    StepInvariants,
    action,
    cluster,
    constraint,
    durable,
    invariant,
    message,
    receive,
    require,
    shared,
    vacuous_unless,
)
from quorate.models.two_phase_sites import Prepare, TwoPhaseSites


@message
class Ping:
    pass


class Node(Process):
    """Sends repeatedly, and has an unrelated field named `sent`."""

    sent: bool = durable(False)

    @action
    def ping(self) -> None:
        """Ping the others."""
        self.broadcast(Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        pass


class Pinging(Protocol):
    """Two nodes that ping each other for ever."""

    nodes: Cluster[Node] = cluster(2)
    network: Network = Bag(copies=1)
    invariants: Invariants = ()
    step_invariants: StepInvariants = ()

    @invariant
    def unset(self) -> bool:
        """Reads a field of the name `sent`."""
        return not any(n.sent for n in self.nodes)


def _silent(p: Protocol) -> bool:
    return not p.sent(Ping)


def silent(p: Protocol) -> bool:
    """Calls `sent` through a helper."""
    return _silent(p)


def stays_silent(before: Protocol, after: Protocol) -> bool:
    """A step invariant that is a function."""
    return not after.sent(Ping)


@vacuous_unless(_silent)
def anything(p: Protocol) -> bool:
    """Calls `sent` only in its witness."""
    return True


class ByHelper(Pinging):
    invariants: Invariants = (silent,)


class ByHelperOverASet(ByHelper):
    network: Network = MessageSet()


class ByStep(Pinging):
    step_invariants: StepInvariants = (stays_silent,)


class ByProperty(Pinging):
    @property
    def quiet(self) -> bool:
        return not self.sent(Ping)

    @invariant
    def silent(self) -> bool:
        return self.quiet


class Helpers:
    @staticmethod
    def silent(p: Protocol) -> bool:
        return not p.sent(Ping)


def in_a_class(p: Protocol) -> bool:
    """Calls `sent` through a static method."""
    return Helpers.silent(p)


class ByClass(Pinging):
    invariants: Invariants = (in_a_class,)


def _loud(p: Protocol) -> bool:
    return True


def either(name: str, ask: Callable[[Protocol], bool]) -> Callable[[Protocol], bool]:
    """Return a new invariant that shares its code object with the others."""

    def made(p: Protocol) -> bool:
        return ask(p)

    made.__name__ = name
    return made


class ByFactory(Pinging):
    """Only one of several closures over the same code calls `sent`."""

    invariants: Invariants = (either("one", _loud), either("two", _silent), either("three", _loud))


class ByWitness(Pinging):
    invariants: Invariants = (anything,)


@pytest.mark.parametrize("protocol", [ByHelper, ByHelperOverASet, ByStep, ByProperty, ByClass, ByFactory])
def test_indirect_call_of_sent_is_detected(protocol: type[Protocol]) -> None:
    result = check(protocol(), exactly=True)
    assert result.violation is not None
    assert result.violation.length == 1


def test_call_of_sent_in_a_witness_is_detected() -> None:
    # Each of the two nodes has not sent, has a message in flight, or has had it delivered.
    assert check(ByWitness(), exactly=True).distinct_states == 9


def test_field_named_sent_does_not_enable_the_history() -> None:
    result = check(Pinging(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.distinct_states == 4


class Guarded(Pinging):
    """On a `MessageSet`, a protocol action may call `sent`."""

    network: Network = MessageSet()
    told: bool = shared(False)

    @action
    def tell(self, silent: bool) -> None:
        require(silent == (not self.sent(Ping)))
        require(not silent)
        self.told = True

    @invariant
    def untold(self) -> bool:
        return not self.told


def test_guard_can_read_sent_messages() -> None:
    result = check(Guarded(), exactly=True)
    assert result.violation is not None
    assert result.violation.length == 2


# Where the call is, and what its receiver is named


def by_imported_name(cluster: Protocol) -> bool:
    """CPython compiles a method call differently if the receiver has the name of an import."""
    return not cluster.sent(Ping)


class ByImportedName(Pinging):
    invariants: Invariants = (by_imported_name,)


class ByStaticMethod(Pinging):
    @staticmethod
    def pings(p: Protocol) -> int:
        return len(p.sent(Ping))

    @invariant
    def silent(self) -> bool:
        return self.pings(self) == 0


class ByConstraint(Pinging):
    @constraint
    def few(self) -> bool:
        return len(self.sent(Ping)) < 2


@pytest.mark.parametrize("network", [Bag(copies=1), Fifo(capacity=1), MessageSet()], ids=repr)
@pytest.mark.parametrize("protocol", [ByImportedName, ByStaticMethod])
def test_every_spelling_of_the_call_sees_the_history(protocol, network):
    assert check(protocol.with_network(network)(), engine="reference", exactly=True).violation.length == 1


def _after_one_step(system):
    [(_, first)] = system.initial()
    return system.filled_view(next(system.successors(first.state))[1].state).protocol


@pytest.mark.parametrize("protocol", [ByImportedName, ByStaticMethod, ByWitness, ByConstraint])
def test_model_that_was_never_compiled_has_its_history(protocol):
    class Fresh(protocol):
        pass

    assert len(_after_one_step(System(Fresh())).sent(Ping)) == 1


def test_history_does_not_depend_on_the_order_of_imports():
    program = (
        "from quorate.checker.semantics import System\n"
        "import sys; assert 'quorate.checker.frontend' not in sys.modules\n"
        "from quorate.models.language.never import NeverInvariant\n"
        "from quorate.models.language.protocol import with_never\n"
        "from quorate.models.two_phase_sites import TwoPhaseSites as model\n"
        "assert not System(model()).keeps_sent\n"
        "assert System(with_never(model, NeverInvariant('len(self.sent(Prepare)) > 1'))()).keeps_sent"
    )
    subprocess.run([sys.executable, "-P", "-c", program], check=True)


def test_subclass_with_the_name_of_a_bundled_protocol_is_not_taken_for_it():
    def is_quiet(p: Protocol) -> bool:
        return not p.sent(Prepare)

    names = {"__module__": TwoPhaseSites.__module__, "__qualname__": TwoPhaseSites.__qualname__}
    assert System(type("TwoPhaseSites", (TwoPhaseSites,), {**names, "invariants": (is_quiet,)})()).keeps_sent


def test_never_expression_enables_the_history():
    result = check(Pinging(), never="len(self.sent(Ping)) == 2", engine="reference", exactly=True)
    assert result.violation.length == 2
    assert System(pickle.loads(pickle.dumps(result.violation.trace.system.protocol))).keeps_sent


def test_sent_without_a_history_raises():
    with pytest.raises(ModelError, match="only if a step, property or history method") as raised:
        _after_one_step(System(Pinging())).sent(Ping)
    assert raised.value.code == "no-history"


def test_message_set_is_its_own_history():
    assert len(_after_one_step(System(Pinging.with_network(MessageSet())())).sent(Ping)) == 1


class OutsideTheLanguage(Pinging):
    @invariant
    def silent(self) -> bool:
        return not getattr(self, "sent")(Ping)  # noqa: B009  # the call must be outside the subset


def test_call_that_cannot_be_compiled_raises():
    with pytest.raises(ModelError, match="does not compile"):
        _after_one_step(System(OutsideTheLanguage())).silent()
