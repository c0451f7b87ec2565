"""The modelling language: a closed subset of typed Python.

A model is a `Protocol` with clusters of processes. Values are immutable; steps change the state by assigning fields.
quorate explores every interleaving of the declared actions, message deliveries and faults.

New names of the language are functions, which cannot clash with a model's fields. These constructs lower to existing
mechanisms, so that engines need no special case:

- A step that a crash interrupts is a function that `ir/cuts.py` derives. Each engine chooses the unsent messages at its
  `Interrupt`.
- Timers are ghost fields, actions, a history method and an assumption, which `semantics/timers` generates as Python.
- A client history is ghost fields and a history method of the base classes in `invariants/recording.py`, whose
  subscripts supply the types.
- A specification or a sequential object is functions from a tuple of its fields to the next, at the user's source
  positions (`specifications/functions.py`).
- A refinement mapping is a history method, two ghost flags and one invariant, so that no selection of properties can
  leave out the initial states (`specifications/mapping.py`).
- Forwarding is an action that asks `heard` for the signed message, and for one that only Byzantine processes send.
- `raise` is a failing assertion. The reference engine then reports the real exception.
- A second name of a collection is a change of its owner, which the alias analysis checks.
- A message subclass is another copy of the handler.
"""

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
from .limits import design_limit, search_bound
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
    "design_limit",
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
    "search_bound",
    "shared",
    "step_invariant",
    "sync",
    "timer",
    "uses",
    "vacuous_unless",
    "volatile",
    "with_lemmas",
]
