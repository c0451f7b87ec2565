"""Make the variant of a protocol that has room beyond some parameters, for a check or for a trace that one found."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping

from ...models.language import Protocol
from ...models.language.excess import NETWORK, Excess, excess_of, name_excess
from ...models.language.external import is_external
from ...models.language.faults import forging_faults
from ...models.language.protocol import explicit_parameters, with_explicit, with_extension
from .. import ir
from ..frontend import compile_model
from ..ir.features import heard_classes
from ..ir.type_bounds import state_types, walk_types
from ..parameters.reads import ParameterReads
from ..semantics.domains import RecordDomain
from ..semantics.shape import Shape

ROOMS = (1, 4, 16, 64, 256)
"""The excesses that are tried in turn, until one suffices for each single step."""


def with_excess(protocol: Protocol, amounts: Mapping[str, int], keys: Collection[str] = ()) -> Protocol:
    """Return an instance whose values may exceed each of these parameters by its amount.

    The keys of its maps exceed only those among the `keys`. Raises: `ModelError`.
    """
    model = _make_variant(type(protocol), amounts.keys(), keys)
    excesses = {name_excess(model, name): amount for name, amount in amounts.items()}
    return with_explicit(model(**{**protocol.parameters, **excesses}), explicit_parameters(protocol))


def with_named_excess(model: type[Protocol], parameters: Collection[str]) -> type[Protocol]:
    """Return the variant that has the excesses among some parameters, or the model itself. Raises: `ModelError`."""
    names = (*model._clusters, *model._parameter_names, NETWORK)
    return _make_variant(model, [name for name in names if name_excess(model, name) in parameters])


def _make_variant(model: type[Protocol], names: Collection[str], keys: Collection[str] = ()) -> type[Protocol]:
    earlier = dict(excess_of(model).parameters)
    if earlier.keys() >= set(names):
        return model
    parameters = tuple((name, name_excess(model, name)) for name in sorted({*earlier, *names}))
    if is_external(model):
        return with_extension(model, Excess(parameters, _list_records_of_inputs(model), keys=tuple(sorted(keys))))
    program = compile_model(model)
    nodes = list(ir.walk(*program.functions.values(), *program.processes, *program.shared))
    full_keys = ParameterReads(program).full_keys
    enumerated = walk_types([*_list_enumerated_types(program, nodes), *full_keys])
    records = sorted({type_.cls.__name__ for type_ in enumerated if isinstance(type_, ir.RecordT)})
    return with_extension(model, Excess(parameters, tuple(records), bool(full_keys), tuple(sorted(keys))))


def _list_records_of_inputs(model: type[Protocol]) -> tuple[str, ...]:
    """Return the records in the arguments of the actions of external nodes, which have no IR."""
    actions = [action for process in Shape(model()).shapes.values() for action in process.actions]
    pending = [argument.domain for action in actions for argument in action.parameters]
    records = set[str]()
    while pending:
        domain = pending.pop()
        pending += domain.parts
        if isinstance(domain, RecordDomain):
            records.add(domain.cls.__name__)
    return tuple(sorted(records))


def _list_enumerated_types(program: ir.Program, nodes: Collection[ir.Node]) -> Iterator[ir.Type]:
    """Yield the types of arguments, of `domain`, of the keys of maps, and of the messages that can be forged."""
    chosen = set(program.steps)
    if forging_faults(program.faults):
        yield from heard_classes(program)
    else:
        chosen -= {handler.function for process in program.processes for handler in process.handlers}
    for name in chosen:
        yield from (variable.type for variable in program.functions[name].parameters)
    for type_ in state_types(program):
        if type(type_) is ir.MapT:
            yield type_.key
    for node in nodes:
        if isinstance(node, ir.Domain):
            yield node.type
