"""The modelling language: a closed subset of typed Python.

A model is a `Protocol` with clusters of processes. Values are immutable; steps change the state by assigning fields.
quorate explores every interleaving of the declared actions, message deliveries and faults.
"""

from . import star_imports
from .decorators import (
    action,
    assume,
    between_crashes,
    constraint,
    design_rule,
    failure,
    fits,
    from_client,
    has_answer,
    history,
    initial,
    invariant,
    knows_decision,
    lemma,
    present,
    quorum,
    receive,
    require,
    restart,
    step_invariant,
    vacuous_unless,
)
from .disks import has_lost_writes, sync
from .domains import AtMost, Range
from .errors import ModelError, Place
from .explanations import explanation
from .external import External, Opaque
from .faults import Byzantine, Clocks, Crash, LostDisk, Partition, RestoredDisk, is_faulty
from .fields import durable, ghost, parameter, shared, volatile
from .networks import Bag, Fifo, MessageSet, Network
from .parameters import derived
from .phases import in_phase
from .process import Process, is_down
from .proofs import default_proof, follows_from, proof_ghosts, proof_of, uses, with_lemmas
from .protocol import Cluster, Faults, Has, Invariants, Member, Protocol, Sent, StepInvariants, cluster
from .quorums import heard
from .records import message, record
from .recovery import operator_action, recovery_goal, retransmission, timer
from .refinement import refines
from .sizes import Figures, Size, Sizes
from .temporal import Fairness, StrongFairness, WeakFairness, always_eventually, eventually, eventually_always, leads_to
from .timers import Timer, outlasts
from .values import Map, Ref, Symbol, every, only, rank

__all__ = [
    "AtMost",
    "Bag",
    "Byzantine",
    "Clocks",
    "Cluster",
    "Crash",
    "External",
    "Fairness",
    "Faults",
    "Fifo",
    "Figures",
    "Has",
    "Invariants",
    "LostDisk",
    "Map",
    "Member",
    "MessageSet",
    "ModelError",
    "Network",
    "Opaque",
    "Partition",
    "Place",
    "Process",
    "Protocol",
    "Range",
    "Ref",
    "RestoredDisk",
    "Sent",
    "Size",
    "Sizes",
    "StepInvariants",
    "StrongFairness",
    "Symbol",
    "Timer",
    "WeakFairness",
    "action",
    "always_eventually",
    "assume",
    "between_crashes",
    "cluster",
    "constraint",
    "default_proof",
    "derived",
    "design_rule",
    "durable",
    "eventually",
    "eventually_always",
    "every",
    "explanation",
    "failure",
    "fits",
    "follows_from",
    "from_client",
    "ghost",
    "has_answer",
    "has_lost_writes",
    "heard",
    "history",
    "in_phase",
    "initial",
    "invariant",
    "is_down",
    "is_faulty",
    "knows_decision",
    "leads_to",
    "lemma",
    "message",
    "only",
    "operator_action",
    "outlasts",
    "parameter",
    "present",
    "proof_ghosts",
    "proof_of",
    "quorum",
    "rank",
    "receive",
    "record",
    "recovery_goal",
    "refines",
    "require",
    "restart",
    "retransmission",
    "shared",
    "step_invariant",
    "sync",
    "timer",
    "uses",
    "vacuous_unless",
    "volatile",
    "with_lemmas",
]

_LATER_NAMES = (
    "Byzantine",
    "Clocks",
    "Member",
    "RestoredDisk",
    "Timer",
    "has_lost_writes",
    "heard",
    "is_faulty",
    "outlasts",
    "refines",
    "sync",
)
"""The names that a model may have defined for itself before the language had them, or that suit a process."""

star_imports.protect(globals(), _LATER_NAMES)
