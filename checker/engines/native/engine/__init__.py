"""Multithreaded breadth-first search and simulation in machine code."""

from .explorer import NativeExplorer
from .model import NativeModel
from .program import compile_program, interpret_program, load_program, program_source, program_units
from .walker import NativeWalker
