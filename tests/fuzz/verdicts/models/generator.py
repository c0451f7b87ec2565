"""The choice of features for a seed."""

from . import behaviours, properties
from .draft import Draft
from .skeleton import add_skeleton
from .stores import store

BEHAVIOURS = {
    store: 14,
    behaviours.reply: 5,
    behaviours.faults: 4,
    behaviours.retransmission: 2,
    behaviours.ranks: 2,
    behaviours.symbols: 1,
    behaviours.cluster_loop: 3,
    behaviours.restriction: 1,
}
"""The weight of each feature."""

BUGS = {
    properties.state_invariant: 2,
    properties.test_in_step: 5,
    properties.snapshot: 3,
    properties.step_invariant: 2,
    properties.history: 2,
    properties.message_invariant: 4,
}

CLAIMS = {properties.fact: 3, properties.message_fact: 1, properties.agreement: 2, properties.witness: 2}
"""The properties without a planted bug."""


def generate(seed):
    """Return the source of a module that defines the protocol `Model`."""
    draft = Draft(seed)
    add_skeleton(draft)
    return complete(draft)


def complete(draft):
    """Add behaviours and properties to a skeleton, and return its source."""

    def add(features, counts):
        for feature in draft.choices(list(features), list(features.values()), k=draft.choice(counts)):
            feature(draft)

    add(BEHAVIOURS, [1, 1, 2, 2, 3])
    has_goal, is_correct = draft.chance(0.25), draft.chance(0.2)
    if has_goal:
        add({behaviours.pause: 3, behaviours.retransmission: 2}, [0, 1, 1, 2])
        properties.recovery_goal(draft)
    add(BUGS, [0] if is_correct else [1, 1, 1, 2])
    add(CLAIMS, [1, 2] if is_correct else [0, 1])
    add({behaviours.effect_in_guard: 1}, [0, 0, 0, 0, 1])
    add({behaviours.level_in_collection: 1}, [0] * 7 + [1])
    return draft.source()
