"""Validate a protocol of external processes: it needs one implementation, and may use only supported features."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from types import FunctionType

from ...models.language import Byzantine, Clocks, Crash, External, ModelError, Partition, Protocol, RestoredDisk
from ...models.language.errors import place_of
from ...models.language.external import Implementation, Packet
from ...models.language.faults import Fault
from ...models.language.hints import own_attributes
from ...models.language.origins import Origin, origin_of
from ...models.language.recovery import recovery_goals
from ...models.language.sources import nested_code
from .client_history import is_recorded_client
from .shape import Shape


def implementation_of(protocol: Protocol, classes: Sequence[type[External]]) -> Implementation:
    """Return the real code of a protocol's processes. Raises: `ModelError` unless they have one and the same."""
    given = getattr(protocol, "_node", None)
    first, *others = [given] if given else [cls.implementation for cls in classes]
    name = type(protocol).__name__
    if first is None:
        raise ModelError(
            "no-node",
            f"{name} checks real code, and no command was given to run it",
            because="a command is never read from a trace",
            instead='add --node "COMMAND", set node in quorate.toml, or call with_node(model, command)',
        )
    if not isinstance(first, Implementation):
        advice = 'write implementation = Executable("./node") or Function(reply), both from quorate.checker'
        what = f"the implementation of {name} is a {type(first).__name__}"
        raise ModelError("no-node", what, place=place_of(classes[0]), instead=advice)
    if any(other != first for other in others):
        advice = "use one program, which reads its role from the member `cluster` of the input `start`"
        raise ModelError(
            "external-unsupported", f"the clusters of {name} have different implementations", instead=advice
        )
    return first


def _reject_unanswered_client(cls: type) -> None:
    """Raise `ModelError` for an external client none of whose methods records an answer."""
    if not (issubclass(cls, External) and is_recorded_client(cls)) or hasattr(cls, "_reports_answers"):
        return
    own_classes = [base for base in cls.__mro__ if origin_of(base) is not Origin.INVARIANT]
    functions = [
        member for base in own_classes for member in own_attributes(base).values() if isinstance(member, FunctionType)
    ]
    functions += [value for function in functions for value in function.__globals__.values() if _is_helper(value)]
    if not any("respond" in code.co_names for function in functions for code in nested_code(function.__code__)):
        raise ModelError(
            "external-unsupported",
            f"{cls.__name__} records operations, but none of its steps calls respond",
            place=place_of(cls),
            because="a step ends with self.call(...), and the node's answer comes after that",
            instead="check black_box.register, or derive the protocol from quorate.models.black_box.Service[Object]",
        )


def _is_helper(value: object) -> bool:
    return isinstance(value, FunctionType) and origin_of(value) is not Origin.INVARIANT


def validate_external(shape: Shape) -> None:
    """Raise `ModelError` if the protocol uses a feature that external processes do not have."""
    model = type(shape.protocol)
    titles = [fault.title for fault in model.faults]
    unsupported: Mapping[str, object] = {
        "a cluster of modelled processes": any(not issubclass(cls, External) for cls in shape.classes.values()),
        "an action of the protocol": shape.actions,
        "an @initial method": shape.initials,
        "a recovery goal": recovery_goals(model),
        "a Partition fault, which adds nothing to the delay of messages": any(
            isinstance(fault, Partition) for fault in model.faults
        ),
        "a Byzantine fault": any(isinstance(fault, Byzantine) for fault in model.faults),
        "timers with durations": Clocks.title in titles,
        "a RestoredDisk fault": any(isinstance(fault, RestoredDisk) for fault in model.faults),
        # The entries above have better words for today's kinds. This one refuses any that is added later.
        "a fault that is no crash": any(isinstance(f, Fault) and not isinstance(f, Crash) for f in model.faults),
        "a fault with a condition": any(isinstance(fault, Crash) and fault.when for fault in model.faults),
        "a @restart method with parameters": any(process.restart_parameters for process in shape.shapes.values()),
        "a call of heard or sync": shape.hears or shape.syncs,
        "a call of has_lost_writes": any(process.disk.lost_writes for process in shape.shapes.values()),
        "two faults of one kind": len(set(titles)) < len(titles),
        "a handler other than deliver": any(
            (kind, handler.name, handler.keeps) != (Packet, "deliver", False)
            for process in shape.shapes.values()
            for kind, handler in process.handlers.items()
        ),
    }
    for cls in shape.classes.values():
        _reject_unanswered_client(cls)
    for feature, is_used in unsupported.items():
        if is_used:
            what = f"{model.__name__} has external processes, so it cannot have {feature}"
            raise ModelError("external-unsupported", what, place=place_of(model), instead="remove it")
