"""The kernel dialect: a Python subset over 64-bit words that can be interpreted or compiled."""

from .cache import Cache, default_folder, engine_key, key_of
from .compile import Build, ProgramSource, compile_module
from .compiler import CompilerProcess, borrow_compiler, reusing_compiler, start_compiler_early
from .errors import IllegalKernel
from .interpret import interpret
from .intrinsics import Word, Words, kernel
from .machine import MachineCode
from .source import collect_globals, source_of

__all__ = [
    "Build",
    "Cache",
    "CompilerProcess",
    "IllegalKernel",
    "MachineCode",
    "Word",
    "Words",
    "borrow_compiler",
    "collect_globals",
    "compile_module",
    "default_folder",
    "engine_key",
    "interpret",
    "kernel",
    "key_of",
    "reusing_compiler",
    "source_of",
    "start_compiler_early",
]
