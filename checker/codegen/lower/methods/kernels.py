"""Helpers that wrap model functions in kernels."""

from __future__ import annotations

from collections.abc import Sequence

from .....models.language import Place
from .... import ir
from ..kernel.context import Context
from ..kernel.frame import InlineFrame, Kernel
from ..kernel.values import Value
from ..kernel.writer import Writer
from .calls import inline_function
from .expressions import EXPRESSIONS
from .statements import STATEMENTS

NO_LOCATION = Place("", 0)


def new_kernel(context: Context, writes: bool, owner: str = "") -> Kernel:
    """Create an empty kernel. `owner` is the cluster of the acting process."""
    return Kernel(
        context, EXPRESSIONS, STATEMENTS, Writer(read_only=not writes), writes, owner, compact=context.compact
    )


def new_frame(kernel: Kernel, name: str) -> InlineFrame:
    """Create a frame for generated code that belongs to no model function."""
    return InlineFrame(kernel, None, ir.Function(NO_LOCATION, name, None, (), ir.NoneT(), ()))


def render_kernel(kernel: Kernel, name: str, parameters: Sequence[str]) -> list[str]:
    """Return the source of a kernel that takes the scratch memory `m` followed by word parameters."""
    words = "".join(f", {parameter}: Word" for parameter in parameters)
    return [*kernel.writer.text(f"def {name}(m: Words{words}) -> Word:"), "", ""]


def lower_function(kernel: Kernel, function: str, owner: Value | None, arguments: Sequence[Value]) -> Value | None:
    """Inline a model function into a kernel."""
    result = kernel.context.program.functions[function]
    return inline_function(new_frame(kernel, function), result, owner, arguments)
