"""The gate's proofs about edited steps, against the successors that the reference engine gives.

The edits are those of `mutate`, in both directions, and rewrites. After a green edit, no state may lack a successor
that it had before, whether or not that state is reachable.
"""

import ast
import json
import re
from collections import Counter
from itertools import islice
from random import Random

from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, StepFailed, System
from quorate.checker.semantics.traversal import BreadthFirst
from quorate.checker.workflows.mutation.mistakes import MistakeFinder, substitute
from quorate.models.language import ModelError
from quorate.traces.stored.states import decode_state, encode_state

from ...codegen.lower.harness import load
from ...compare.pairs import review
from ...definitions.rewrites import list_rewrites
from ..differential import MismatchError

EDITS = 3
MAX_STATES = 150
STEP_MARKS = "action", "receive", "restart"


def iterate_states(system):
    def successors(state):
        outcomes = (tried for _, tried in system.attempts(state) if isinstance(tried, Outcome))
        return [outcome.state for outcome in outcomes if system.within(outcome.state)]

    return filter(None, BreadthFirst([None], successors))


def list_steps(tree):
    functions = (node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef))
    return [each for each in functions if any(ast.unparse(mark).startswith(STEP_MARKS) for mark in each.decorator_list)]


def list_mistakes(source):
    """Yield the source after each edit that `mutate` would make to a step. A ghost flag may be set more often."""
    ghosts = re.findall(r"(\w+): .* = ghost\(", source)
    for number, step in enumerate(list_steps(ast.parse(source))):
        for mistake in MistakeFinder(ghosts, (), ()).find(step):
            tree = ast.parse(source)
            substitute(list_steps(tree)[number], mistake.node, mistake.replacements[0])
            yield ast.unparse(tree)


def sample_states(system, random):
    """Return the first reachable states, and as many that mix their fields, which need not be reachable."""
    reached = list(islice(iterate_states(system), MAX_STATES))

    def mix(owners):
        return tuple(random.choice(values) for values in zip(*owners, strict=True))

    mixed = []
    for state in reached:
        processes = tuple(mix(each.processes[number] for each in reached) for number in range(len(state.processes)))
        mixed.append(state._replace(shared=mix(each.shared for each in reached), processes=processes))
    return [*reached, *mixed]


def spell_state(encoded):
    """Return a text that does not depend on the order of the declarations, by which messages are listed."""
    network = encoded["network"]
    network["messages"].sort(
        key=lambda each: (each["src"], each["dst"], "" if network["kind"] == "fifo" else repr(each))
    )
    encoded["ever_sent"].sort(key=repr)
    return json.dumps(encoded, sort_keys=True)


def list_successors(system, state):
    """Return the encoded states after a state, or None if a step fails there."""
    attempts = [tried for _, tried in system.attempts(state)]
    if any(isinstance(tried, StepFailed) for tried in attempts):
        return None
    others = (tried.state for tried in attempts if isinstance(tried, Outcome) and tried.state != state)
    return {spell_state(encode_state(system, other)) for other in others}


def find_lost_step(base, candidate, random):
    """Return a state, and a successor that it has only in the base."""
    old, new = System(base), System(candidate)
    for state in sample_states(old, random):
        encoded = encode_state(old, state)
        before, now = list_successors(old, state), list_successors(new, decode_state(new, encoded, ""))
        if before is not None and now is not None and before - now:
            return encoded, min(before - now)
    return None


def judge_edits(source, make, folder, count):
    """Count the edits of a source by the answers of the gate and the oracle. Raises: `MismatchError`."""
    random, counts = Random(source), Counter()
    mistakes, rewrites = list(list_mistakes(source)), [text for _, text in list_rewrites(source)]
    for edits in (mistakes, rewrites):
        for text in random.sample(edits, min(count, len(edits))):
            try:
                versions = [make(load(folder, each)) for each in (source, text)]
                compile_model(versions[1])
            except ModelError:
                continue
            # Most mistakes loosen a step. Undoing one adds a guard.
            for base, candidate in (versions, versions[::-1]) if edits is mistakes else (versions,):
                is_green = not review(base, candidate, is_exact=True).weakenings
                lost = find_lost_step(base, candidate, random)
                if is_green and lost:
                    order = "to" if base is versions[0] else "from"
                    raise MismatchError("green although a step is lost", f"{lost}\nafter the edit {order}\n{text}")
                counts["green" if is_green else "red, and a step is lost" if lost else "red"] += 1
    return counts


def edited_steps(case, bounds):
    """Require that a green edit keeps each successor of each state."""
    counts = judge_edits(case.source, lambda module: module.Model(**bounds), case.folder, EDITS)
    return "green and red" if counts["green"] and counts["red, and a step is lost"] else "one answer"
