"""Compile LLVM IR to object code.

This file also runs as a script in the compiler subprocess, so it imports nothing from quorate.
"""

from __future__ import annotations

import json
import os
import resource
import sys
from contextlib import suppress
from functools import cache
from importlib import import_module
from typing import Any, Literal

Optimise = Literal["quick", "full"]

LEVELS = {"quick": 0, "full": 2}
"""Optimisation levels of the code generator."""
OPTIONS = {"quick": ("-optimize-regalloc", "-enable-misched=false"), "full": ("-enable-misched=true",)}
"""Level 0 keeps every value on the stack. With a real register allocator it is nearly twice as fast."""
PASSES = {
    "quick": ("always_inliner", "sroa", "simplify_cfg"),
    "full": (
        *("always_inliner", "sroa", "simplify_cfg", "instruction_combine"),
        *("loop_simplify", "lcssa", "loop_rotate", "loop_unroll"),
        *("sroa", "sccp", "new_gvn", "simplify_cfg", "instruction_combine", "dead_code_elimination"),
    ),
}
"""LLVM's standard pipelines take twice as long and produce barely faster code."""

MAX_BASELINE_SIZE = 10**6
"""Limit on variables times basic blocks for baseline passes. The cost of SSA construction grows with both."""

EXIT_NO_LLVM = 3
EXIT_INVALID_IR = 4
LENGTH_BYTES = 8


@cache
def llvm() -> Any:
    """Import LLVM and initialise the host target. Raises: `ImportError`, `OSError`."""
    binding: Any = import_module("llvmlite.binding")  # llvmlite has no type stubs
    binding.initialize_native_target()
    binding.initialize_native_asmprinter()
    return binding


def compile_ir(module: str, optimise: Optimise) -> bytes:
    """Compile LLVM IR to a relocatable object file for the host."""
    for option in OPTIONS[optimise]:
        llvm().set_option("quorate", option)
    machine = _target_machine(LEVELS[optimise])
    parsed = llvm().parse_assembly(module)
    parsed.verify()
    parsed.triple = llvm().get_process_triple()
    parsed.data_layout = str(machine.target_data)
    if optimise == "quick":
        _skip_large_functions(parsed, module)
    passes = llvm().create_new_module_pass_manager()
    for name in PASSES[optimise]:
        getattr(passes, f"add_{name}_pass")()
    passes.run(parsed, llvm().create_pass_builder(machine, llvm().create_pipeline_tuning_options()))
    emitted: bytes = machine.emit_object(parsed)
    return emitted


def _skip_large_functions(parsed: Any, module: str) -> None:
    """Exclude functions that are too large to optimise quickly."""
    for text in module.split("\ndefine ")[1:]:
        if text.count(" = alloca ") * text.count(":\n") > MAX_BASELINE_SIZE:
            function = parsed.get_function(text[text.index("@") + 1 : text.index("(")])
            function.add_function_attribute("noinline")
            function.add_function_attribute("optnone")


def host_processor() -> tuple[str, str]:
    """Return LLVM's name for the processor that code is compiled for, and its features."""
    return llvm().get_host_cpu_name(), llvm().get_host_cpu_features().flatten()


def _target_machine(level: int) -> Any:
    cpu, features = host_processor()
    target = llvm().Target.from_default_triple()
    # The default JIT code model is needed because the loader may place sections more than 2 GiB apart.
    return target.create_target_machine(cpu=cpu, features=features, opt=level, jit=True)


def serve() -> None:
    """Compile the requests on standard input. Each reply is a signed length, negative for an error, and the data."""
    given = sys.stdin.buffer
    try:
        llvm()
    except (ImportError, OSError) as error:
        _reply(str(error).encode(), EXIT_NO_LLVM)
    for request in map(json.loads, given):
        _limit(resource.RLIMIT_DATA, request["memory"])
        module = given.read(request["size"]).decode()
        try:
            _reply(compile_ir(module, request["optimise"]), 0)
        except RuntimeError as error:
            _reply(str(error).encode(), EXIT_INVALID_IR)


def _limit(what: int, most: int) -> None:
    with suppress(ValueError, OverflowError):  # keep a stricter existing limit
        resource.setrlimit(what, (most, resource.getrlimit(what)[1]))


def _reply(data: bytes, status: int) -> None:
    sys.stdout.buffer.write((-len(data) if status else len(data)).to_bytes(LENGTH_BYTES, signed=True) + data)
    sys.stdout.buffer.flush()
    if status:
        os._exit(status)


if __name__ == "__main__":
    _limit(resource.RLIMIT_CORE, 0)
    serve()
