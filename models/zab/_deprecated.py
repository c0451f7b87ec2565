"""Earlier code of Zab, by which stored checkpoints identify it."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ..language import Process, Protocol, design_rule, explanation, invariant, vacuous_unless
from ..language.protocol import Extension, with_extension
from .zab import Zab, _something_committed


@design_rule
@invariant
@vacuous_unless(_something_committed)
@explanation("the transaction committed at index {committed.index} is not on the disks of a quorum")
def committed_is_durable(self: Zab) -> bool:
    """Every committed transaction is on the disks of a majority of all servers."""
    return all(2 * self.holders(committed) > len(self.servers) for committed in self.committed)


@dataclass(frozen=True)
class _CountsAllServers(Extension):
    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {"committed_is_durable": committed_is_durable}


def released_equivalent(model: type[Protocol], servers: Iterable[type[Process]]) -> type[Protocol] | None:
    """Return the model with the released code, or None if that would change its meaning."""
    methods = "committed_is_durable", "is_on_a_quorum", "holders"
    is_inherited = all(getattr(model, name, None) is vars(Zab)[name] for name in methods)
    is_majority = all(server.is_quorum is Process.is_quorum for server in servers)
    return with_extension(model, _CountsAllServers()) if is_inherited and is_majority else None
