"""A door that may swing for ever. Stored files depend on this model: do not change its meaning."""

from quorate.models.language import Protocol, action, eventually_always, shared


class Door(Protocol):
    is_open: bool = shared(False)

    @action
    def swing(self) -> None:
        self.is_open = not self.is_open

    @eventually_always
    def stays_shut(self) -> bool:
        return not self.is_open
