"""The ways to get a verdict from the product.

A mode takes a `Case` and bounds, raises `MismatchError` if the oracle refutes the verdict, and otherwise returns it.

A wrong pass, a false alarm and a crash are failures in every mode. A mode's docstring says what else it requires. The
prefix `native-` runs a mode in machine code, and `sparse-`, `packed-` and `wide-` do so with another layout. A seed
runs only one of the modes that compile machine code.
"""

from functools import partial

from ...support.packed import all_packed
from ...support.sparse import all_sparse
from .automatic_modes import automatic, starved, with_lean_bounds
from .claims import modes as claims
from .command import command
from .edits import edited_steps
from .growth import stored_growth
from .limits import modes as limit_modes
from .options import with_options
from .oracle.system import ERROR, marked
from .paths import compare_paths
from .proof_modes import log_proof, proof
from .property_edits import edited_properties
from .recovery_modes import automatic_recovery, brief_automatic_recovery, listed_recovery, native_recovery, recovery
from .search_modes import (
    any_crashes,
    ceiling,
    exactly,
    has_crash_bound,
    has_groups,
    has_messages,
    interned,
    same_orbits,
    sampled,
    short_turn,
    shrink,
    sweep,
    symmetry,
    unbounded,
    vacuity,
    wide_unbounded,
)
from .shrinking import shrink_automatic
from .walk_modes import views, walks


def sparse(mode, case, bounds):
    """Run a mode with every set and dict in slots. For half of the models those have to grow."""
    with all_sparse(estimates=len(case.source) % 2 == 0):
        return mode(case, bounds)


def packed(mode, case, bounds, is_wide=False):
    """Run a mode with every union and every record in a sequence packed.

    If `is_wide`, messages have several words, and states are packed by tables.
    """
    with all_packed(is_wide=is_wide):
        return mode(case, bounds)


wide = partial(packed, is_wide=True)


def _has_records(case):
    return "@record" in case.source


def _has_collections(case):
    return "set[" in case.source or "dict[" in case.source


def _always(case):
    return True


def _has_goals(case):
    return bool(case.goals)


def _stays_small(case):
    """Return whether a mode that raises bounds ends soon: its search finds a bug, or the states grow slowly."""
    truth = case.truth(case.raised({}, case.numbers, 1))
    return truth.exhaustive or bool(truth.findings)


def _is_provable(case):
    model = case.plain.Model
    return bool(model.invariants or marked(model, "invariant", "step_invariant")) and _stays_small(case)


def _has_invariant_methods(case):
    return bool(marked(case.plain.Model, "invariant")) and _stays_small(case)


def _has_bug(case):
    return bool(case.truth(case.instances[-1]).findings - {ERROR})


def _has_violation(case):
    findings = case.truth({}).findings
    return bool(findings) and ERROR not in findings


def edited_code(case, bounds):
    """Judge the gate's proofs about edits of properties and of steps. The outcome is that of the steps."""
    edited_properties(case, bounds)
    return edited_steps(case, bounds)


MODES = {
    "exactly": (exactly, _always),
    "symmetry": (symmetry, has_groups),
    "unbounded": (unbounded, has_messages),
    "short-turn": (short_turn, lambda case: "Fifo(" in case.source and has_messages(case)),
    "any-crashes": (any_crashes, has_crash_bound),
    "recovery": (recovery, _has_goals),
    "recovery-unbounded": (partial(recovery, any_messages=True), lambda case: _has_goals(case) and has_messages(case)),
    "recovery-automatic": (brief_automatic_recovery, _has_goals),
    "shrink": (shrink, lambda case: "is_faulty(" in case.source or "heard(" in case.source),
    "automatic": (automatic, _stays_small),
    "shrink-automatic": (shrink_automatic, lambda case: _stays_small(case) and _has_bug(case)),
    "lean": (with_lean_bounds, _stays_small),
    "starved": (starved, _stays_small),
    "vacuity": (vacuity, lambda case: not case.truth({}).findings),
    "subclass": (claims.subclass, _always),
    "patched": (claims.patched, _always),
    "waive": (claims.waive, claims.rules_of),
    "expect": (claims.expect, _always),
    "prove": (proof, _is_provable),
    "prove-any": (partial(proof, any_size=True), lambda case: has_groups(case) and _is_provable(case)),
    "prove-inferred": (partial(proof, infer=True), _is_provable),
    "prove-hinted": (partial(proof, hinted=True), _has_invariant_methods),
    "prove-logs": (log_proof, lambda case: "HAS_FAULT" in case.plain.names),
    "native": (partial(exactly, engine="native"), _always),
    "native-symmetry": (partial(symmetry, engine="native"), has_groups),
    "native-unbounded": (partial(unbounded, engine="native"), has_messages),
    "native-interned": (interned, has_messages),
    "native-sweep": (sweep, has_messages),
    "native-any-crashes": (partial(any_crashes, engine="native"), has_crash_bound),
    "native-ceiling": (ceiling, lambda case: bool(case.numbers)),
    "native-sampled": (sampled, has_messages),
    "recovery-native": (native_recovery, _has_goals),
    "recovery-listed": (listed_recovery, lambda case: _has_goals(case) and has_messages(case)),
    "native-automatic-recovery": (automatic_recovery, lambda case: _has_goals(case) and _stays_small(case)),
    "native-walks": (walks, _always),
    "native-views": (views, _always),
    "sparse": (partial(sparse, partial(exactly, engine="native")), _has_collections),
    "sparse-symmetry": (partial(sparse, same_orbits), lambda case: _has_collections(case) and has_groups(case)),
    "sparse-unbounded": (
        partial(sparse, partial(unbounded, engine="native")),
        lambda case: _has_collections(case) and has_messages(case),
    ),
    "sparse-ceiling": (partial(sparse, ceiling), lambda case: _has_collections(case) and bool(case.numbers)),
    "sparse-recovery": (partial(sparse, native_recovery), lambda case: _has_collections(case) and _has_goals(case)),
    "sparse-walks": (partial(sparse, walks), _has_collections),
    "sparse-views": (partial(sparse, views), _has_collections),
    "packed-views": (partial(packed, views), _has_records),
    "packed": (partial(packed, partial(exactly, engine="native")), _has_records),
    "packed-recovery": (partial(packed, native_recovery), lambda case: _has_records(case) and _has_goals(case)),
    "wide": (partial(wide, partial(exactly, engine="native")), has_messages),
    "wide-symmetry": (partial(wide, same_orbits), lambda case: has_messages(case) and has_groups(case)),
    "wide-unbounded": (wide_unbounded, has_messages),
    "wide-stored": (partial(wide_unbounded, is_stored=True), has_messages),
    "wide-sweep": (partial(wide, sweep), has_messages),
    "wide-sampled": (partial(wide, sampled), has_messages),
    "wide-walks": (partial(wide, walks), has_messages),
    "wide-views": (partial(wide, views), has_messages),
    "sparse-stored": (stored_growth, lambda case: _has_collections(case) or has_messages(case)),
    "edits": (edited_code, _always),
    "paths": (compare_paths, _always),
    **limit_modes.MODES,
    "options": (with_options, lambda case: _stays_small(case) and _has_bug(case)),
    "command": (command, _has_violation),
    "command-pass": (command, lambda case: not case.truth({}).findings and _stays_small(case)),
}
"""Each mode, and the models to which it applies."""

RAISE_BOUNDS = (
    "automatic",
    "recovery-automatic",
    "native-automatic-recovery",
    "shrink-automatic",
    "lean",
    "starved",
    "prove",
    "prove-any",
    "prove-inferred",
    "prove-hinted",
    "prove-logs",
    "options",
    "command",
    "command-pass",
)
"""The modes that start from the declared bounds and must cover higher ones by themselves."""
