"""The choice of whether a protocol's retransmissions are steps.

They are actions like any other. Only an unchanged bundled protocol omits them by default, because its published state
counts and its checkpoints are those of its paper's steps.
"""

from __future__ import annotations

from dataclasses import dataclass

from ...models.language import MessageSet, Protocol
from ...models.language.protocol import Extension, as_instance_of, cluster_classes, source_class, with_extension
from ...models.language.recovery import retransmissions_of
from .lineage import is_bundled_protocol

_SETTING = "_retransmits"


@dataclass(frozen=True)
class _Retransmitting(Extension):
    is_on: bool

    def members(self, cls: type[Protocol]) -> dict[str, object]:
        return {_SETTING: self.is_on}


def declared_retransmissions(model: type[Protocol]) -> list[str]:
    """Return the step titles of the retransmissions of a protocol and its processes."""
    owners: dict[str, type] = {"": model, **{f"{name}.": cls for name, cls in cluster_classes(model).items()}}
    return [prefix + name for prefix, cls in owners.items() for name in retransmissions_of(cls)]


def takes_retransmissions(model: type[Protocol]) -> bool:
    """Return whether a protocol's retransmissions are steps of its transition system."""
    generated = model.__mro__[: model.__mro__.index(source_class(model))]
    for cls in generated:
        if _SETTING in vars(cls):
            return bool(vars(cls)[_SETTING])
    # A mutant replaces a process, and the search on an unbounded network replaces the network.
    changes = (vars(cls)["_change"] for cls in generated)
    return not (is_bundled_protocol(model) and all(isinstance(change, type | MessageSet) for change in changes))


def retransmitting(model: type[Protocol], is_on: bool = True) -> type[Protocol]:
    """Return the protocol, or a subclass of the same name, that takes or omits its retransmissions."""
    if takes_retransmissions(model) == is_on or not declared_retransmissions(model):
        return model
    return with_extension(model, _Retransmitting(is_on))


def with_retransmissions(protocol: Protocol, is_on: bool = True) -> Protocol:
    """Return an instance with the same parameters that takes or omits its retransmissions."""
    model = retransmitting(type(protocol), is_on)
    return protocol if model is type(protocol) else as_instance_of(model, protocol)
