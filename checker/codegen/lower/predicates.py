"""The kernel that evaluates the state predicates of temporal properties."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence

from ...semantics.shape import parameters_of
from ...semantics.temporal import Atom
from .kernel.cells import sub
from .kernel.context import Context
from .kernel.values import Flat, StatePointer, bool_cell
from .methods.kernels import lower_function, new_kernel, render_kernel
from .status import DONE, FAILED, TRUE


def predicate_kernels(atoms: Sequence[Atom], context: Context) -> Iterator[str]:
    """Generate `predicate(s, m, atom)`, which evaluates one of `atoms`: 0 or 1, or more if it fails or overflows.

    The atoms of one method must be adjacent. They share a kernel, which reads their arguments from tables.
    """
    program, shape = context.program, context.system.shape
    functions = {declared.name: declared.function for declared in program.temporal}
    functions |= dict(zip(shape.constraints, program.constraints, strict=True))
    dispatch, first = ["def predicate(s: Words, m: Words, atom: Word) -> Word:", "    unpack(s, m)"], 0
    for number, (method, group) in enumerate(itertools.groupby(atoms, lambda atom: atom.method)):
        reps = [context.reps.of(parameter.domain) for parameter in parameters_of(program.cls, method, shape.resolver)]
        names = [tuple(f"a{i}_{cell}" for cell in range(rep.cells)) for i, rep in enumerate(reps)]
        kernel = new_kernel(context, writes=False)
        arguments = [Flat(rep, cells) for rep, cells in zip(reps, names, strict=True)]
        value = lower_function(kernel, functions[method], Flat(StatePointer(), (0,)), arguments)
        assert value is not None
        kernel.writer.emit(f"return {TRUE} if {bool_cell(value)} else {DONE}")
        yield from render_kernel(kernel, f"predicate{number}", list(itertools.chain(*names)))
        rows = [[c for rep, v in zip(reps, atom.arguments, strict=True) for c in rep.flatten(v)] for atom in group]
        columns = [str(context.lookup(column, sub("atom", first))) for column in zip(*rows, strict=True)]
        first += len(rows)
        dispatch += [f"    if atom < {first}:", f"        return predicate{number}({', '.join(['m', *columns])})"]
    yield from (*dispatch, f"    return {FAILED}", "", "")
