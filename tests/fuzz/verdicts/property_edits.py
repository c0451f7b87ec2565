"""The gate's proofs about edited properties that ignore the values of types, against the results in CPython.

The gate asks `is_related` only about a property that is too large to encode. No such model could be sampled well, so
this fuzzer asks it directly.
"""

import ast
from collections import Counter, defaultdict
from functools import partial
from itertools import islice, pairwise
from random import Random

from quorate.checker.definitions.parts import NO_RENAMES
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import PropertyFailed, System
from quorate.checker.semantics.properties import evaluate_predicate, properties
from quorate.checker.workflows.compare.implication.queries import Relation
from quorate.checker.workflows.compare.implication.refactorings import is_related
from quorate.checker.workflows.compare.implication.transplant import Constants, Transplant, Undecided
from quorate.checker.workflows.mutation.mistakes import MistakeFinder, fix_results, substitute
from quorate.models.language import ModelError
from quorate.traces.stored.states import decode_state, encode_state

from ...codegen.lower.harness import load, random_domain_value
from ...definitions.rewrites import REWRITES
from ..differential import MismatchError
from .edits import iterate_states

EDITS = 4
STATES = 30
PROPERTY_MARKS = "invariant", "step_invariant", "lemma"

FORBIDDEN = {
    Relation.STRONGER: {(False, True)},
    Relation.WEAKER: {(True, False)},
    Relation.EQUAL: {(False, True), (True, False)},
}
"""The results of the base and the candidate that refute each relation."""

LOST_ERRORS = {(None, False), (None, True)}
"""The results that refute them all: only the base raises an error."""

NAMES = [("all", "any"), ("min", "max"), ("self", "after"), ("sent", "under_way"), ("keys", "values")]
OPERATORS = [
    (ast.And, ast.Or),
    (ast.Add, ast.Sub),
    (ast.Mult, ast.FloorDiv),
    (ast.BitAnd, ast.BitOr),
    (ast.Eq, ast.NotEq),
    (ast.In, ast.NotIn),
    (ast.Is, ast.IsNot),
]
OPPOSITES = {one: other for pair in (*NAMES, *OPERATORS) for one, other in (pair, pair[::-1])}


def swap(node, first, second):
    vars(node).update({first: getattr(node, second), second: getattr(node, first)})


def confuse(function):
    """Yield the edits that keep the shape of the code. They show whether two operations share a symbol."""
    for node in (node for statement in function.body for node in ast.walk(statement)):
        match node:
            case ast.Name(id=name) if name in OPPOSITES:
                yield partial(setattr, node, "id", OPPOSITES[name])
            case ast.Attribute(attr=name) if name in OPPOSITES:
                yield partial(setattr, node, "attr", OPPOSITES[name])
            case ast.BoolOp(op=op) | ast.BinOp(op=op) if type(op) in OPPOSITES:
                yield partial(setattr, node, "op", OPPOSITES[type(op)]())
            case ast.Compare(ops=[op]) if type(op) in OPPOSITES:
                yield partial(setattr, node, "ops", [OPPOSITES[type(op)]()])
            case ast.Constant(value=bool(value)):
                yield partial(setattr, node, "value", not value)
            case ast.Constant(value=int(value)):
                yield partial(setattr, node, "value", value + 1)
        match node:
            case ast.BinOp():
                yield partial(swap, node, "left", "right")
            case ast.IfExp():
                yield partial(swap, node, "body", "orelse")
            case ast.Slice():
                yield partial(swap, node, "lower", "upper")
            case ast.Call(args=[_, _] as parts) | ast.Tuple(elts=[_, _] as parts):
                yield parts.reverse


def list_predicates(tree):
    """Return each property and each method that one may call, with its class."""
    owners = [node for node in tree.body if isinstance(node, ast.ClassDef)]
    methods = [(owner, node) for owner in owners for node in owner.body if isinstance(node, ast.FunctionDef)]
    found = [pair for pair in methods if any(ast.unparse(mark) in PROPERTY_MARKS for mark in pair[1].decorator_list)]
    for _, function in found:  # grows while it is read
        named = {node.attr for node in ast.walk(function) if isinstance(node, ast.Attribute)}
        found += [pair for pair in methods if pair[1].name in named and pair not in found]
    return found


def list_edits(tree):
    """Yield a function for each edit of a property: the mistakes of `mutate`, confusions and honest rewrites."""
    for owner, function in list_predicates(tree):
        for mistake in (*MistakeFinder((), (), ()).find(function), *fix_results(function)):
            yield partial(substitute, function, mistake.node, mistake.replacements[0])
        yield from confuse(function)
        for rewrite in REWRITES:
            yield from rewrite(owner, function)


def draw_edits(source, count, random):
    """Yield the source after each of some edits."""
    total = len(list(list_edits(ast.parse(source))))
    for position in random.sample(range(total), min(count, total)):
        tree = ast.parse(source)
        list(list_edits(tree))[position]()
        yield ast.unparse(ast.fix_missing_locations(tree))


def draw_states(system, random):
    """Return the first reachable states, and some with their networks and any values in the fields."""

    def draw(fields):
        return tuple(random_domain_value(field.domain, random) for field in fields)

    reached = list(islice(iterate_states(system), STATES // 3))
    drawn = []
    for state in random.choices(reached, k=STATES) if reached else ():
        processes = tuple(draw(system.shape.shapes[ref.cluster].fields) for ref in system.refs)
        drawn.append(state._replace(shared=draw(system.shape.fields), processes=processes))
    return [*reached, *drawn]


def evaluate(system, encoded):
    """Return the results of each property, with None where it raises. A step leads from each state to the next."""
    states = [decode_state(system, state, "") for state in encoded]
    before, after = system.new_view(), system.new_view()
    declared, results = properties(system.shape), defaultdict(list)
    for state, successor in pairwise([*states, *states[:1]]):
        before.load(state)
        after.load(successor)
        for each in declared:
            views = (before, after) if each.on_step else (before,)
            try:
                results[each.name].append(evaluate_predicate(each.name, each.function, *map(each.argument, views)))
            except PropertyFailed:
                results[each.name].append(None)
    return results


def list_proved(old, new, name):
    """Return the relations that are proved between the versions of a property in two programs."""
    before, now = (next(each.function for each in program.properties if each.name == name) for program in (old, new))
    transplant = Transplant(old, new, NO_RENAMES, Constants({}))
    try:
        copy = transplant.copy(before)
    except Undecided:
        return []
    return [relation for relation in Relation if is_related(transplant.program, copy, new.functions[now], relation)]


def judge_property_edits(source, make, folder, count):
    """Count the edits of a source by the answers of the solver and of CPython. Raises: `MismatchError`."""
    random, counts = Random(source), Counter()
    base = make(load(folder, source))
    old, system = compile_model(base), System(base)
    encoded = [encode_state(system, state) for state in draw_states(system, random)]
    before = evaluate(system, encoded)
    for text in draw_edits(source, count, random):
        try:
            candidate = make(load(folder, text))
            new = compile_model(candidate)
            now = evaluate(System(candidate), encoded)
        except ModelError:
            continue
        for name in before:
            results = list(zip(before[name], now[name], strict=True))
            proved = list_proved(old, new, name)
            for relation in proved:
                for state, result in zip(encoded, results, strict=True):
                    if result in FORBIDDEN[relation] | LOST_ERRORS:
                        details = f"{name} is {result[0]} and then {result[1]} in {state}\nafter the edit to\n{text}"
                        raise MismatchError(f"a property is wrongly proved {relation.name.lower()}", details)
            differs = not FORBIDDEN[Relation.EQUAL].isdisjoint(results)
            counts[("proved" if proved else "unproved") + (", and differs" if differs else "")] += 1
    return counts


def edited_properties(case, bounds):
    """Require that a proved relation between two versions of a property holds in each state."""
    judge_property_edits(case.source, lambda module: module.Model(**bounds), case.folder, EDITS)
