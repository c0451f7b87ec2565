"""Link the packed search or the walks with a model's code, as machine code or as Python."""

from quorate.checker.codegen.dialect import compile_module, interpret
from quorate.checker.codegen.dialect.intrinsics import Words
from quorate.checker.engines.native.base.linker import (
    NativeProgram,
    entry_points,
    is_for_walks,
    load_program,
    program_source,
    worker_offsets,
)
from quorate.checker.engines.native.base.memory import Region
from quorate.checker.engines.native.packed.linking import PACKED_KERNELS
from quorate.checker.engines.native.walks.linking import WALK_KERNELS


def kernels_for(code):
    return WALK_KERNELS if is_for_walks(code) else PACKED_KERNELS


def compile_program(code):
    search = kernels_for(code)
    return load_program(compile_module(*program_source(code, search)), code, search)


def interpret_program(code):
    search = kernels_for(code)
    functions = interpret(*program_source(code, search)[:3])
    kernels = {name: on_words(functions[label]) for name, (label, _) in entry_points(code, search).items()}
    return NativeProgram(worker_offsets(code), **kernels)


def on_words(function):
    # `Words` only indexes its list, so the memoryview of a region works too.
    return lambda *given: function(*(Words(each.cells) if isinstance(each, Region) else each for each in given))
