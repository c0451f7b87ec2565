"""A model for the series of raised bounds."""

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    require,
)

Reign = Annotated[int, Range(0, "reigns")]


class Baron(Process):
    reign: Reign = durable(0)
    crowned: Reign = durable(0)
    scroll: Annotated[tuple[bool, ...], AtMost("lines")] = durable(())
    audits: Annotated[int, Range(0, "inquests")] = durable(0)

    @action
    def revolt(self) -> None:
        require(self.crowned >= self.reign)
        self.reign += 1

    @action
    def crown(self) -> None:
        require(self.crowned < self.reign and self.is_quorum(self.peers | {self.id}))
        self.crowned = self.reign

    @action
    def decree(self) -> None:
        self.scroll += (True,)

    @action
    def audit(self) -> None:
        self.audits += 1


class Realm(Protocol):
    """A model that shares no name with a bundled protocol."""

    barons: Cluster[Baron] = cluster(2)
    reigns: int = 1
    lines: int = 1
    decrees: int = 1
    revolts: int = 1
    inquests: int = 0
    decreed: Annotated[int, Range(0, "decrees")] = ghost(0)
    revolted: Annotated[int, Range(0, "revolts + 1")] = ghost(0)

    @history
    def count(self, before: Realm) -> None:
        self.decreed = sum(len(each.scroll) for each in self.barons)
        self.revolted += sum(1 for old, new in zip(before.barons, self.barons, strict=True) if old.reign != new.reign)

    @invariant
    def sound(self) -> bool:
        return all(each.crowned <= each.reign and not self.is_bug(each) for each in self.barons)

    def is_bug(self, baron: Baron) -> bool:
        return False
