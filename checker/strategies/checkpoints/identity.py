"""The identity of a checkpoint: everything that its stored states depend on, and nothing else."""

from __future__ import annotations

import hashlib
import sys
from collections.abc import Iterator
from typing import Any

from ....models.language import Byzantine, LostDisk, Process, RestoredDisk
from ...codegen.layout.packed import PackedRep
from ...codegen.layout.reps import Rep, UnionRep
from ...codegen.layout.slots import SlotRep
from ...core import Options, Problem
from ...engines.native.base.model import NativeModel
from ...ir import Program, RefT, Type, parts
from ...ir.digest import semantic_digest, value_digest
from ...ir.features import heard_classes, syncing_functions
from ...runtime.cache import source_digest
from .equivalents import as_released

ENCODING_VERSION = 1
"""Version of how values become cells and of the choice of symmetry representatives. A change needs a migration."""

SEMANTICS_REVISION = 2
"""Raised when the steps of the models in `has_revised_semantics` change although their IR does not."""

MEANING = ("model", "semantics", "design rules", "unhandled messages")
"""The entries of an identity that describe the model, as opposed to the options."""


def has_revised_semantics(program: Program) -> bool:
    """Return whether a program has sync points, forged messages or `Ref[Any]`, whose steps differ between releases."""
    if syncing_functions(program) or any(isinstance(fault, Byzantine) for fault in program.faults):
        return True
    handlers = {handler.function for process in program.processes for handler in process.handlers}
    types = [
        parameter.type for name in set(program.steps) - handlers for parameter in program.functions[name].parameters
    ]
    types += [field.type for field in program.shared]
    types += [field.type for process in program.processes for field in process.fields]
    return any(map(_has_any_ref, types))


def _has_any_ref(type_: Type) -> bool:
    return type_ == RefT(Process) or any(map(_has_any_ref, parts(type_)))


def installed_release() -> str:
    """Return a digest of quorate's source. Unlike the version number, it differs between any two releases."""
    return hashlib.sha256(b"".join(map(source_digest, ("checker", "invariants", "models")))).hexdigest()[:16]


def search_identity(program: Program, problem: Problem, options: Options, any_messages: bool) -> dict[str, str]:
    """Return the identity of a search. The keys and values are part of the checkpoint format."""
    checked = [declared.name for declared in problem.evaluator.properties]
    identity = {
        "properties": ", ".join(checked),
        "model": semantic_digest(as_released(program), checked),
        **{f"parameter {name}": str(value) for name, value in problem.system.protocol.parameters.items()},
        "without": ", ".join(sorted(problem.system.without)),
        "symmetry": ", ".join(problem.symmetry.names),
        "messages": "any" if any_messages else "bounded",
        "deadlock": "on" if options.deadlock else "off",
        "all": "on" if options.go_on else "off",
    }
    # These entries are present only where they matter, so that other stored checkpoints still match.
    if options.hash_seed:
        identity["hash seed"] = str(options.hash_seed)
    if has_revised_semantics(program):
        identity["semantics"] = str(SEMANTICS_REVISION)
    if any(isinstance(fault, LostDisk | RestoredDisk) for fault in program.faults):
        # The entry is kept if it is empty: a checkpoint without one may have had rules that exempt these faults.
        rules = [declared.name for declared in problem.evaluator.properties if declared.is_rule and declared.on_step]
        identity["design rules"] = ", ".join(rules)
    if program.hears and not heard_classes(program):
        identity["unhandled messages"] = "allowed"
    return identity


def layout_identity(program: Program, model: NativeModel) -> str:
    """Return a digest of the position of each cell and the numbering of messages in a packed state."""
    code: Any = model.code  # The engine's view of the code hides its packing.
    envelopes = code.packing.layout.envelopes
    fields = [rep for record in code.packing.layout.records.values() for _, rep in record.fields.values()]
    # The fields are named, because stored checkpoints must still match when a class gains one.
    positions = [
        *((place.word, place.shift, place.bits, place.lo) for place in code.packing.places),
        *((block.source, block.target, block.kind, block.offset, block.size) for block in envelopes.blocks),
        # The places of its slots decide the code of any other message.
        *(
            (piece.cell, piece.word, piece.shift)
            for payload in envelopes.messages
            if _has_union_or_slots(payload.rep)
            for piece in payload.code.pieces
        ),
        *(
            (piece.cell, piece.word, piece.shift)
            for rep in (*fields, *(payload.rep for payload in envelopes.messages))
            for packed in _find_packed(rep)
            for piece in packed.code.pieces
        ),
    ]
    return value_digest(
        program, (ENCODING_VERSION, sys.byteorder, code.words, code.messages_at, positions, envelopes.listed)
    )


def _find_packed(rep: Rep) -> Iterator[PackedRep]:
    if isinstance(rep, PackedRep):
        yield rep
    for part in rep.parts:
        yield from _find_packed(part)


def _has_union_or_slots(rep: Rep) -> bool:
    return isinstance(rep, UnionRep | SlotRep) or any(map(_has_union_or_slots, rep.parts))
