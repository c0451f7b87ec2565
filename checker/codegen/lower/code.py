"""Entry point of lowering: generate a model's kernels and the metadata that the engine needs."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import replace

from ... import ir
from ...core import Reduction, Symmetry
from ...semantics import PropertyEvaluator, System
from ..interfaces.packed_steps import SAMPLES, hash_keys
from ..layout.pack import Packing
from ..layout.state import StateLayout
from .disagreement import disagreement_kernels
from .errors import NotNative
from .kernel.context import Context
from .kernel.sites import SITE
from .packed_code import Code
from .parts import Parts
from .properties import collect_properties, property_kernels
from .rounds import gradual_kernels, stale_timer_kernel
from .steps.isolated import isolate
from .steps.moves import MoveBuilder
from .steps.network import network_kernels
from .steps.step import StepBuilder
from .table_packing import has_many_slots, table_kernels
from .unbounded import unbounded_kernels

_TOO_DEEP = "its branches are nested too deeply"


def lower_model(
    program: ir.Program,
    system: System,
    evaluator: PropertyEvaluator,
    symmetry: Symmetry | None = None,
    slots: int = 16,
    reduction: Reduction | None = None,
    hash_seed: int = 0,
    graph_kernels: Callable[[Context], Iterable[str]] | None = None,
    *,
    walks: bool = False,
    isolated: bool = False,
    brief: bool = False,
    prunes_overflow: bool = False,
    counters: Collection[str | int] = (),
    is_gradual: bool = False,
    may_pool: bool = False,
) -> Code:
    """Lower a model to kernel source, for a search or only for random `walks`.

    `graph_kernels` generates the additional kernels of a search that stores its edges, for which steps are labelled.
    `isolated` adds those of a search on interned states, if the model allows one. `brief` code compiles sooner.
    `prunes_overflow`, `counters` and `is_gradual` come from a `Focus`, and `may_pool` is that of `network_layout`.
    Raises: the model error `NotNative` or `NoLayout` if the model is unsupported.
    """
    for _, place in program.doubtful_guards:
        raise NotNative("this lookup might fail if heard(...) had fewer messages; test its index or key first", place)
    if reduction is not None and not reduction.envelopes:
        reduction = None  # The model sends no messages.
    layout = StateLayout(system, program, slots, reduction.envelopes if reduction else None, may_pool=may_pool)
    packing = Packing(layout)
    context = Context(program, system, layout, compact=walks, prunes_overflow=prunes_overflow)
    context.packs_parts = walks or (brief and bool(layout.envelopes.blocks))
    context.packs_by_table = has_many_slots(layout, packs_parts=context.packs_parts)
    asked = collect_properties(program, evaluator)
    if walks:
        asked = replace(asked, witnesses=())
    try:
        given = context, packing, len(asked.on_steps)
        steps = MoveBuilder(*given) if walks else StepBuilder(*given, labelled=graph_kernels is not None, brief=brief)
        packs = _pack_kernels(context, packing)
        lines = [packs, *network_kernels(context), *property_kernels(context, packing, asked), *steps.text()]
        if graph_kernels:
            lines += graph_kernels(context)
    except RecursionError:
        raise NotNative(_TOO_DEEP, program.place) from None
    if any(line.startswith("    " * 99) for line in lines):  # Python's parser limits indentation depth.
        raise NotNative(_TOO_DEEP, program.place)
    lines += context.probes.kernels(packing.words)
    if walks:
        lines += stale_timer_kernel(program, packing, counters)
    if is_gradual and isinstance(steps, MoveBuilder):
        lines += gradual_kernels(program, packing, counters, steps.actors.count)
        lines += disagreement_kernels(steps.actors.fields)
    keys = hash_keys(hash_seed)
    if reduction:
        lines += unbounded_kernels(context, packing, reduction, steps.history, bool(asked.on_steps), keys["HASH_START"])
    if symmetry is not None and symmetry.names and not walks:
        from .symmetry import symmetry_kernels  # other searches start sooner without it

        lines += symmetry_kernels(context, symmetry)
    isolation, more = isolate(context, packing, steps, asked, symmetry) if isolated and not walks else (None, [])
    lines += [*more, *context.helper_lines]
    moves = steps.constants if isinstance(steps, MoveBuilder) else {}
    return Code(
        packing.words,
        packing.messages_at,
        reduction is not None and reduction.observed != 0,
        max(1, steps.most),
        context.probes.row(2 * len(steps.titles), packing.words),
        tuple(steps.titles),
        tuple(context.bounds),
        tuple(p.name for p in asked.on_states),
        tuple(p.name for p in asked.on_steps),
        tuple(p.name for p in asked.witnesses),
        "\n".join(lines) + "\n",
        {SAMPLES: context.probes.samples, SITE: context.site, **keys, **moves},
        context.tables,
        packing,
        tuple(context.sites),
        isolation=isolation,
    )


def _pack_kernels(context: Context, packing: Packing) -> str:
    if context.packs_by_table:
        return "\n".join(table_kernels(context, packing))
    return Parts(context, packing).text() if context.packs_parts else packing.text()
