"""Earlier code of the lease model, by which stored checkpoints identify it."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ..language import Process, Protocol, assume
from ..language.protocol import Extension, with_extension
from .lease import LeaseRaft, LeaseServer


@assume
def leases_end_first(self: LeaseRaft) -> bool:
    """A lease never depends on a follower whose election timer has expired."""
    return all(leader.term in self.servers[voter].leaders_heard for leader in self.servers for voter in leader.lease)


@dataclass(frozen=True)
class _ReadsTheField(Extension):
    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {"leases_end_first": leases_end_first}


def released_equivalent(model: type[Protocol], servers: Iterable[type[Process]]) -> type[Protocol] | None:
    """Return the model with the released code, or None if that would change its meaning."""
    own = LeaseServer.unexpired_terms
    is_same = all(getattr(server, "unexpired_terms", own) is own for server in servers)
    is_inherited = getattr(model, "leases_end_first", None) is LeaseRaft.leases_end_first
    return with_extension(model, _ReadsTheField()) if is_inherited and is_same else None
