"""A certificate needs 2f + 1 signatures. With a fifth witness, two certificates share only the faulty one."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Byzantine,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    derived,
    durable,
    heard,
    invariant,
    message,
    parameter,
    require,
)

Digest = Annotated[int, Range(0, 1)]


@message
class Signature:
    digest: Digest


class Witness(Process):
    signed: Digest | None = durable(None)

    @action
    def sign(self, digest: Digest) -> None:
        require(self.signed is None)
        self.signed = digest
        self.broadcast(Signature(digest), to=Auditor)


class Auditor(Process):
    f: int = parameter("f")
    certified: frozenset[Digest] = durable(frozenset())

    @action
    def certify(self, digest: Digest) -> None:
        require(len(heard(self, Signature(digest))) > 2 * self.f)
        self.certified |= {digest}


class Notary(Protocol):
    witnesses: Cluster[Witness] = cluster(4)
    auditors: Cluster[Auditor] = cluster(1)
    f: int = derived("(witnesses - 1) // 3")
    network = MessageSet()
    faults = (Byzantine(at_most="f", of=Witness),)

    @invariant
    def one_certificate(self) -> bool:
        return all(len(auditor.certified) <= 1 for auditor in self.auditors)
