"""Derive the facts that the semantics needs from a program."""

from __future__ import annotations

import re

from ...models.language.faults import forging_faults
from ...models.language.forwarding import FORWARDED
from ..semantics.facts import ModelFacts
from .draws import find_draws
from .expressions import Sent
from .features import heard_classes, syncing_functions
from .program import Program
from .routes import accepted_messages
from .unions import variants
from .walk import walk

_OVERRIDDEN = re.compile(r"\.(\w+)@(\w+)")
"""The name of an overridden method in the IR: `Model.method@Base`."""


def find_facts(program: Program) -> ModelFacts:
    """Return the facts of a program, which has only the functions that the checker can run."""
    processes = {declared.type: declared for declared in program.processes}
    clusters = {cluster.name: processes[cluster.process] for cluster in program.clusters}
    syncing = syncing_functions(program)
    messages: set[type] = set()
    if program.hears:
        messages.update(record.cls for record in heard_classes(program))
        messages.update(record.cls for process in program.processes for record in accepted_messages(program, process))
    forgers = []
    if forging_faults(program.faults):
        forgers = [(name, h.message.cls, h.forgers) for name, process in clusters.items() for h in process.handlers]
    forwarded = []
    for name, process in clusters.items():
        for action in process.actions:
            if action.endswith(f".{FORWARDED}"):
                message = program.functions[action].parameters[0]
                forwarded.append((name, tuple(variant.cls for variant in variants(message.type))))
    draws = []
    for owner, actions in {"": program.actions, **{name: own.actions for name, own in clusters.items()}}.items():
        for action in actions:
            if sources := find_draws(program, action):
                draws.append((owner, action.rpartition(".")[2], sources))
    return ModelFacts(
        calls_sent=any(isinstance(node, Sent) for node in walk(*program.functions.values())),
        overridden_calls=frozenset(call for name in program.functions for call in _OVERRIDDEN.findall(name)),
        hears=program.hears,
        messages=frozenset(messages),
        syncing=frozenset(name for name, process in clusters.items() if not syncing.isdisjoint(process.steps)),
        forgers=tuple(forgers),
        forwarded=tuple(forwarded),
        asks_lost_writes=program.asks_lost_writes,
        assigns_items=program.assigns_items,
        loops=program.loops,
        reorderings=program.reorderings,
        doubtful_steps=frozenset(step.rpartition(".")[2] for step, _ in program.doubtful_guards),
        draws=tuple(draws),
        error=program.uncompiled.what if program.uncompiled else "",
        is_without_retransmissions=program.uncompiled is not None,
        limits=program.limits,
        timing=program.timing,
        fillings=program.fillings,
    )
