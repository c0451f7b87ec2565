"""The retransmissions of a protocol. They are actions like any other.

Only two variants lack them: the one whose cost is measured, and the one that is compiled if they cannot be.
"""

from __future__ import annotations

from dataclasses import dataclass

from ...models.language import Protocol
from ...models.language.protocol import Extension, cluster_classes, with_extension
from ...models.language.recovery import retransmissions_of

_SETTING = "_retransmits"


@dataclass(frozen=True)
class _NoRetransmissions(Extension):
    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {_SETTING: False}


def declared_retransmissions(model: type[Protocol]) -> list[str]:
    """Return the step titles of the retransmissions of a protocol and its processes."""
    owners: dict[str, type] = {"": model, **{f"{name}.": cls for name, cls in cluster_classes(model).items()}}
    return [prefix + name for prefix, cls in owners.items() for name in retransmissions_of(cls)]


def takes_retransmissions(model: type[Protocol]) -> bool:
    """Return whether a protocol's retransmissions are steps of its transition system."""
    return getattr(model, _SETTING, True)


def omit_retransmissions(model: type[Protocol]) -> type[Protocol]:
    """Return a subclass of the same name without the retransmissions, or the protocol itself if it has none."""
    if not (takes_retransmissions(model) and declared_retransmissions(model)):
        return model
    return with_extension(model, _NoRetransmissions())
