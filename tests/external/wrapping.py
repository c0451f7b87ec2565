"""Turn a generated model into real code and a description of it, which together must behave like the model."""

import inspect
import sys
import types
from enum import Enum

from quorate.checker import with_node
from quorate.checker.semantics import Kind, Step, StepFailed
from quorate.checker.semantics import domains as d
from quorate.checker.semantics.faults import FaultEffect
from quorate.checker.semantics.local_transitions import Effect
from quorate.checker.semantics.node_protocol import from_json
from quorate.models.language import Crash, Ref, Symbol, action, durable
from quorate.models.language.decorators import MethodRole, methods_with_role
from quorate.models.language.protocol import cluster_classes
from quorate.models.language.recovery import recovery_goals
from quorate.traces.stored.states import decode_envelope, encode_envelope

NEVER_BLOCKED = """
    @assume
    def never_blocked(self) -> bool:
        return not any(each.blocked for name in self._clusters for each in getattr(self, name))
"""
"""A step that the model does not take is no step of the node either, so the properties must not see it."""


def load(source, name):
    module = sys.modules[name] = types.ModuleType(name)
    exec(compile(source, f"<{name}>", "exec"), vars(module))
    return module


def can_wrap(source, system):
    """Return whether a model uses only what external nodes have."""
    shape, model = system.shape, type(system.protocol)
    handlers = [handler for each in shape.shapes.values() for handler in each.handlers.values()]
    return not (
        shape.actions
        or recovery_goals(model)
        or any(handler.keeps for handler in handlers)
        or any(type(fault) is not Crash or fault.stays_down for fault in model.faults)
        or len(model.faults) > 1
        or any(word in source for word in ("sent(", "under_way(", "@retransmission"))
    )


def to_json(domain, value, refs):
    def each(parts, values):
        return [to_json(part, item, refs) for part, item in zip(parts, values, strict=False)]

    match domain:
        case _ if value is None:
            return None
        case d.OptionalDomain():
            return to_json(domain.item, value, refs)
        case d.DictDomain():
            present = [(key, domain.unbox(item)) for key, item in value.items() if item is not None]
            return [each((domain.index, domain.value), pair) for pair in present]
        case d.MapDomain():
            return [to_json(domain.item, value[key], refs) for key in domain.keys]
        case d.SetDomain():
            return [to_json(domain.item, item, refs) for item in sorted(value, key=domain.item.key)]
        case d.SequenceDomain():
            return [to_json(domain.item, item, refs) for item in value]
        case d.TupleDomain():
            return each(domain.items, value)
        case d.UnionDomain():
            return {"type": type(value).__name__, **to_json(domain.of(value), value, refs)}
        case d.RecordDomain():
            names = domain.field_names
            return dict(zip(names, each(domain.items, [getattr(value, name) for name in names]), strict=True))
    if isinstance(value, Ref | Symbol | Enum):
        return refs.index(value) if isinstance(value, Ref) else value.index if isinstance(value, Symbol) else value.name
    return value


def as_function(system):
    """Return a node that runs the model's processes. It reports a step that is disabled or pruned as `blocked`."""
    refs, moves = system.refs, system.moves

    def take(number, fields, given):
        ref, shape = refs[number], system.shape.shapes[refs[number].cluster]
        if given["input"] == "receive":
            move = moves.receipt(number, fields, decode_envelope(system, given["body"], ""))
        elif given["input"] == "crash":
            move = moves.crash(Step(Kind.CRASH, "crash", ref), number, fields, FaultEffect(None, ref, True))
        else:
            method = next(each for each in shape.actions if each.name == given["input"])
            arguments = tuple(from_json(each.domain, given[each.name], refs) for each in method.parameters)
            move = moves.action(Step(Kind.ACTION, method.name, ref, arguments), number, fields)
        if move and isinstance(move[1], StepFailed):
            raise move[1].cause
        return move and move[1]

    def reply(history):
        number = history[0]["node"]
        shape = system.shape.shapes[refs[number].cluster]
        done = Effect(shape.initial)
        for given in history[1:]:
            done = take(number, done.fields, given) if isinstance(done, Effect) else None
        fields, sent, _ = done if isinstance(done, Effect) else Effect(shape.initial)
        reported = {
            each.name: to_json(each.domain, value, refs) for each, value in zip(shape.fields, fields, strict=True)
        }
        return {
            "sent": [{"to": refs.index(each.target), "body": encode_envelope(system, each)} for each in sent],
            "fields": {**reported, "blocked": int(not isinstance(done, Effect))},
            "hidden": None,
        }

    return reply


def wrap(source, system, name):
    """Return the model's protocol with external processes, whose fields and properties are the model's own."""
    source = source.replace("(Process):", "(External):\n    blocked: Blocked = durable(0)")
    source = source.replace("class Model(Protocol):", "class Model(Protocol):\n    no_block: int = 0" + NEVER_BLOCKED)
    prelude = "from typing import Annotated\nfrom quorate.models.language import External, Range, assume, durable\n"
    future = "from __future__ import annotations\n"
    source = future + prelude + 'Blocked = Annotated[int, Range(0, "no_block")]\n' + source.replace(future, "")
    model = load(source, name).Model
    for cls in set(cluster_classes(model).values()):
        cls._declared = {field: durable(declared.default) for field, declared in cls._declared.items()}
        for method in (*methods_with_role(cls, MethodRole.RECEIVE), *methods_with_role(cls, MethodRole.RESTART)):
            if method in vars(cls):
                delattr(cls, method)
        for method in methods_with_role(cls, MethodRole.ACTION):
            setattr(cls, method, _forwarding(method, getattr(cls, method)))
    return with_node(model, as_function(system))()


def _forwarding(name, method):
    signature = inspect.signature(method)

    def forward(self, *arguments):
        self.call(name, **dict(zip(list(signature.parameters)[1:], arguments, strict=True)))

    forward.__signature__, forward.__annotations__, forward.__wrapped__ = signature, method.__annotations__, method
    return action(forward)
