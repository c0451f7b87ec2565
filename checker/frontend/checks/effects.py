"""Side-effect analysis, and the restrictions on properties, histories, quorum rules and parameter constraints."""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Iterator

from ....models.language import ModelError
from ....models.language.fields import StorageClass
from ... import ir
from ...ir.callgraph import entry_points, reachable_functions, walk_reachable
from ..errors import make_error
from ..iteration_order.analysis import source_text

Effect = ir.ToField | ir.Send | ir.Broadcast | ir.Disconnect | ir.Require | ir.Sync


def find_effects(program: ir.Program, *names: str) -> Iterator[Effect]:
    """Yield every field assignment, send, disconnect, sync point and guard in these functions and their callees."""
    for function in reachable_functions(program, *names):
        yield from (node for node in ir.walk(*function.body) if isinstance(node, Effect))


def check_effects(program: ir.Program) -> Iterator[ModelError]:
    """Report misplaced side effects. Properties must be pure, and histories may write only protocol ghost fields."""
    for prop in (*program.properties, *program.assumptions, *program.temporal):
        names = [prop.function, *([prop.witness] if prop.witness else [])]
        yield from _check_pure(program, prop.name, *names)
    for name in (*program.constraints, *(condition.function for condition in program.fault_conditions)):
        yield from _check_pure(program, name.rpartition(".")[2], name)
    yield from _check_comprehensions(program)
    yield from _check_evaluation_order(program)
    yield from _merge_store_errors(program, [*_check_process_calls(program), *_check_process_fields(program)])
    ghosts = {field.name for field in program.shared if field.keeping is StorageClass.GHOST}
    for name in program.histories:
        if not program.functions[name].parameters:
            details = {"function": name.rpartition(".")[2], "protocol": program.cls.__name__}
            yield make_error("history-signature", program.functions[name].place, **details)
        yield from _changes_previous_state(program, name)
        for effect in _own_effects(program, name):
            if not isinstance(effect, ir.ToField) or effect.name not in ghosts:
                details = {"function": name.rpartition(".")[2], "does": describe_effect(effect)}
                yield make_error("history-effect", effect.place, **details)


def _changes_previous_state(program: ir.Program, history: str) -> Iterator[ModelError]:
    """Report helpers with side effects that a history may call on the state before the step."""
    for call in walk_reachable(program, program.functions[history]):
        match call:
            case ir.Call(owner=ir.Expr(type=ir.ProtocolT()) as owner) if not isinstance(owner, ir.Self):
                for effect in itertools.islice(find_effects(program, *call.functions), 1):
                    details = {
                        "function": history.rpartition(".")[2],
                        "does": f"{describe_effect(effect)} other than through self",
                    }
                    yield make_error("history-effect", call.place, **details)


def _check_pure(program: ir.Program, title: str, *names: str) -> Iterator[ModelError]:
    for effect in find_effects(program, *names):
        advice = "compute the value and return it"
        if isinstance(effect, ir.Require):
            advice = "make the condition part of the result; present(x) is a guard too, so test x is not None"
        yield make_error(
            "property-side-effect", effect.place, property=title, does=describe_effect(effect), advice=advice
        )


def _own_effects(program: ir.Program, name: str) -> Iterator[Effect]:
    """Yield the effects of a protocol method, except changes to processes, which are reported separately."""
    for function in reachable_functions(program, name):
        effects = (node for node in ir.walk(*function.body) if isinstance(node, Effect))
        of_process = isinstance(function.owner, ir.ProcessT)
        yield from (effect for effect in effects if not of_process or isinstance(effect, ir.Require))


def _check_comprehensions(program: ir.Program) -> Iterator[ModelError]:
    """Report effectful calls in comprehensions, where order and short-circuiting decide whether they run."""
    for function in reachable_functions(program, *program.steps, *program.histories):
        generated = [node for node in ir.walk(*function.body) if isinstance(node, _COMPREHENSIONS)]
        for call in {call.place: call for call in ir.walk(*generated) if isinstance(call, ir.Call)}.values():
            for effect in find_effects(program, *call.functions):
                helper = call.functions[0].rpartition(".")[2]
                yield make_error("effect-in-passing", call.place, helper=helper, does=describe_effect(effect))
                break


def _check_evaluation_order(program: ir.Program) -> Iterator[ModelError]:
    """Report effectful calls that the IR would evaluate twice, or in a different order than Python."""
    for function in reachable_functions(program, *program.steps, *program.histories):
        nodes = list(ir.walk(*function.body))
        moved = (node for node in nodes if isinstance(node, _REORDERED) and not _is_in_order(node))
        suspects = [
            *ir.walk(*(part for node in moved for part in ir.children(node))),
            *(call for node in nodes if isinstance(node, ir.Stmt) for call in _repeated_calls(node)),
        ]
        for call in {node.place: node for node in suspects if isinstance(node, ir.Call)}.values():
            for effect in itertools.islice(find_effects(program, *call.functions), 1):
                helper = call.functions[0].rpartition(".")[2]
                yield make_error("effect-out-of-order", call.place, helper=helper, does=describe_effect(effect))


def _repeated_calls(statement: ir.Stmt) -> list[ir.Call]:
    """Return the calls that occur several times in the expressions of a statement."""
    nodes = ir.walk(*(child for child in ir.children(statement) if isinstance(child, ir.Expr)))
    calls = [node for node in nodes if isinstance(node, ir.Call)]
    counts = Counter((call.place, call.functions) for call in calls)
    return [call for call in calls if counts[call.place, call.functions] > 1]


_REORDERED = (ir.Call, ir.MakeRecord, ir.MakeMap, ir.Replace, ir.Send, ir.Broadcast)


def _is_in_order(node: ir.Node) -> bool:
    """Return whether operands are evaluated in source order. Literals, including defaults, are ignored."""
    if isinstance(node, ir.Broadcast):
        return isinstance(node.to, ir.Peers | ir.Members)  # Python reads an overridden `peers` after the message
    places = [(part.place.line, part.place.column) for part in ir.children(node) if not isinstance(part, ir.Literal)]
    return places == sorted(places)


_COMPREHENSIONS = (ir.Quantified, ir.Sum, ir.ExtremeOf, ir.OnlyOf, ir.SetOf, ir.SeqOf, ir.MapOf)


def _merge_store_errors(program: ir.Program, errors: list[ModelError]) -> Iterator[ModelError]:
    """Yield one error for all the actions that change both a shared field and a process, and the other errors.

    Such a model treats its shared fields as a store that the processes call, and one redesign corrects every line.
    """
    if not errors:
        return
    places = set[ir.Place]()
    for action in program.actions:
        is_of_protocol = isinstance(program.functions[action].owner, ir.ProtocolT)
        if is_of_protocol and any(map(_assigns_own_field, _own_effects(program, action))):
            places.update(node.place for node in walk_reachable(program, program.functions[action]))
    mixed = {error.place: error for error in errors if error.place is not None and error.place in places}
    yield from (error for error in errors if error.place not in mixed)
    if mixed:
        first, *others = sorted(mixed, key=lambda place: (place.file, place.line, place.column))
        because = "a step changes either the shared fields or one process"
        if others:
            because += f"; {len(mixed)} lines have this problem"
        yield ModelError(mixed[first].code, mixed[first].what, place=first, because=because, instead=_STORE_ADVICE)


_STORE_ADVICE = (
    "move the shared fields to a process that answers requests; "
    'see "Model a store that every process calls" in docs/databases.md'
)


def _assigns_own_field(effect: Effect) -> bool:
    return isinstance(effect, ir.ToField) and effect.process is None


def _check_process_calls(program: ir.Program) -> Iterator[ModelError]:
    """Report protocol steps that call a process method with side effects. Those for initial states may assign."""
    for function, call in _process_calls(program, *program.actions, *program.histories):
        yield from _check_process_call(program, function, call, "foreign-effect", (ir.Require,))
    for function, call in _process_calls(program, *program.initial):
        yield from _check_process_call(program, function, call, "initial-effect", (ir.Require, ir.ToField))


def _process_calls(program: ir.Program, *steps: str) -> Iterator[tuple[ir.Function, ir.Call]]:
    """Yield the calls by which these steps of the protocol enter a process, each with its caller."""
    for function in reachable_functions(program, *steps):
        if isinstance(function.owner, ir.ProcessT):
            continue
        for call in ir.walk(*function.body):
            if isinstance(call, ir.Call) and call.owner is not None and isinstance(call.owner.type, ir.ProcessT):
                yield function, call


def _check_process_call(
    program: ir.Program, caller: ir.Function, call: ir.Call, code: str, allowed: tuple[type[Effect], ...]
) -> Iterator[ModelError]:
    effects = [effect for effect in find_effects(program, *call.functions) if not isinstance(effect, allowed)]
    if effects:
        helper = call.functions[0].rpartition(".")[2]
        details = {"function": _method_name(caller), "helper": helper, "does": describe_effect(effects[0])}
        yield make_error(code, call.place, **details)


def _check_process_fields(program: ir.Program) -> Iterator[ModelError]:
    """Report assignments to a process from outside, except for those that only `@initial` methods reach."""
    others = [name for name in entry_points(program) if name not in program.initial]
    for effect in find_effects(program, *others):
        if isinstance(effect, ir.ToField) and effect.process is not None:
            details = {"target": source_text(effect), "owner": ir.describe(effect.process.type)}
            yield make_error("foreign-field", effect.place, initial=", or in an @initial method", **details)


def describe_effect(effect: Effect) -> str:
    """Describe an effect as a verb phrase."""
    match effect:
        case ir.ToField(name=name):
            return f"assigns the field {name}"
        case ir.Require():
            return "has a guard"
        case ir.Disconnect():
            return "breaks a connection"
        case ir.Sync():
            return "has a sync point"
    return "sends a message"


def check_quorums(program: ir.Program) -> Iterator[ModelError]:
    """Report quorum rules that are not predicates on a set, or that depend on the state."""
    for function in program.functions.values():
        if function.quorum:
            problem = _describe_bad_signature(function)
            if problem:
                details = {"method": _method_name(function), "problem": problem, "protocol": program.name}
                yield make_error("quorum-signature", function.place, **details)
            yield from _check_stateless(program, function)


def _method_name(function: ir.Function) -> str:
    return function.name.rpartition(".")[2]


def _describe_bad_signature(function: ir.Function) -> str:
    if not isinstance(function.owner, ir.ProtocolT):
        return "it is not a method of a protocol"
    if len(function.parameters) != 1:
        return f"it takes {len(function.parameters)} arguments, not one set"
    (taken,) = function.parameters
    if not isinstance(taken.type, ir.SetT):
        return f"it takes {ir.describe(taken.type)}, not a set"
    if isinstance(function.returns, ir.Bool):
        return ""
    return f"it returns {ir.describe(function.returns)}, not bool"


def _check_stateless(program: ir.Program, rule: ir.Function) -> Iterator[ModelError]:
    for function in reachable_functions(program, rule.name):
        for node in ir.walk(*function.body):
            reads = _describe_state_access(node)
            if reads:
                yield make_error("quorum-of-state", node.place, method=_method_name(rule), reads=reads)


def _describe_state_access(node: ir.Node) -> str:
    match node:
        case ir.ReadField(name=name):
            return f"reads the field {name}"
        case ir.Sent() | ir.UnderWay():
            return "reads the network"
        case ir.IsDown():
            return "asks whether a process is down"
        case ir.IsFaulty():
            return "asks whether a process is faulty"
    return describe_effect(node) if isinstance(node, Effect) else ""


def check_parameter_constraints(program: ir.Program) -> Iterator[ModelError]:
    """Report `@fits` methods that are not predicates on parameters and cluster sizes."""
    for rule in (program.functions[name] for name in program.rules):
        if rule.parameters or not isinstance(rule.returns, ir.Bool):
            problem = f"takes {rule.parameters[0].name}" if rule.parameters else f"returns {ir.describe(rule.returns)}"
            yield make_error("fits-signature", rule.place, method=_method_name(rule), does=problem)
        for function in reachable_functions(program, rule.name):
            counts = [node.value for node in ir.walk(*function.body) if isinstance(node, ir.Length)]
            for node in ir.walk(*function.body):
                looks = _describe_non_parameter(node, counts)
                if looks:
                    yield make_error("fits-of-state", node.place, method=_method_name(rule), looks=looks)


def _describe_non_parameter(node: ir.Node, counts: list[ir.Expr]) -> str:
    """Describe a use of anything but parameters, or return "". The operands of `len` in `counts` are allowed."""
    match node:
        case ir.Processes():
            return "" if any(node is count for count in counts) else "reads processes"
        case ir.Domain():
            return "iterates over a domain"
    return _describe_state_access(node)
