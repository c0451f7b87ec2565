"""`is_quorum` tests for a majority of the cluster that the identities belong to, on every engine."""

import pytest

from quorate.checker import bmc, check, prove
from quorate.checker.frontend import compile_model
from quorate.checker.ir.quorums import majority_groups
from quorate.models.language import (
    Cluster,
    MessageSet,
    ModelError,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    heard,
    invariant,
    message,
    require,
)


@message
class Consent:
    pass


class Juror(Process):
    consents: bool = durable(False)

    @action
    def consent(self) -> None:
        self.consents = True
        self.broadcast(Consent(), to=Judge)


class Judge(Process):
    has_ruled: bool = durable(False)

    @action
    def rule(self) -> None:
        require(self.is_quorum(heard(self, Consent())))
        self.has_ruled = True


class Trial(Protocol):
    judges: Cluster[Judge] = cluster(1)
    jurors: Cluster[Juror] = cluster(4)
    network = MessageSet()

    @invariant
    def needs_a_majority(self) -> bool:
        agreed = frozenset(each.id for each in self.jurors if each.consents)
        return all(judge.is_quorum(agreed) or not judge.has_ruled for judge in self.judges)


class Counted(Trial):
    @invariant
    def counts_jurors(self) -> bool:
        agreed = frozenset(each.id for each in self.jurors if each.consents)
        return all(judge.is_quorum(agreed) == (len(agreed) >= 3) for judge in self.judges)

    @invariant
    def never_rules(self) -> bool:
        return not any(judge.has_ruled for judge in self.judges)


class Clerk(Process):
    names: frozenset[Ref[Process]] = durable(frozenset())

    @action
    def note(self, name: Ref[Process]) -> None:
        self.names |= {name}

    @action
    def count(self) -> None:
        require(self.is_quorum(self.names))


class Mixed(Protocol):
    clerks: Cluster[Clerk] = cluster(1)
    others: Cluster[Judge] = cluster(2)
    network = MessageSet()

    @invariant
    def is_small(self) -> bool:
        return all(len(each.names) <= 3 for each in self.clerks)


class Witness(Process):
    pass


class Usher(Process):
    is_ready: bool = durable(False)

    @action
    def call(self, witness: Ref[Witness]) -> None:
        self.is_ready = self.is_quorum(frozenset({witness}))


class TwoBenches(Protocol):
    ushers: Cluster[Usher] = cluster(1)
    east: Cluster[Witness] = cluster(1)
    west: Cluster[Witness] = cluster(3)

    @invariant
    def is_possible(self) -> bool:
        return sum(each.is_ready for each in self.ushers) <= 1


class TwoJuries(Trial):
    spares: Cluster[Juror] = cluster(1)


SEARCHES = {
    "reference": lambda protocol, **options: check(protocol, engine="reference", exactly=True, **options),
    "native": lambda protocol, **options: check(protocol, engine="native", exactly=True, **options),
    "tables": lambda protocol, **options: check(protocol, engine="native", any_messages=True, exactly=True, **options),
    "bmc": lambda protocol, **options: bmc(protocol, depth=4, **options),
}


@pytest.mark.parametrize("search", SEARCHES.values(), ids=SEARCHES)
def test_three_of_four_members_of_another_cluster_are_a_quorum(search):
    assert not search(Counted(), properties=["needs_a_majority", "counts_jurors"]).violations
    assert search(Counted(), properties=["never_rules"]).violation.length == 4


@pytest.mark.parametrize("search", ["reference", "native", "bmc"])
@pytest.mark.parametrize("model", [Mixed, TwoBenches])
def test_an_ambiguous_majority_is_an_error_with_a_line(model, search):
    with pytest.raises(ModelError, match="foreign-quorum") as raised:
        SEARCHES[search](model())
    assert "test_foreign_quorums.py" in str(raised.value)


def test_a_guard_that_may_hear_two_clusters_is_rejected():
    with pytest.raises(ModelError, match="heard-foreign"):
        compile_model(TwoJuries())


@pytest.mark.parametrize("any_size", [[], ["jurors"]])
def test_a_proof_counts_the_other_cluster(any_size):
    assert prove(Proved(), any=any_size)


class Proved(Trial):
    @invariant
    def consent_is_recorded(self) -> bool:
        return all(self.jurors[each.sender].consents for each in self.sent(Consent))


def test_automatic_bounds_resize_the_cluster_that_is_counted():
    assert majority_groups(compile_model(Trial())) == {"jurors"}
