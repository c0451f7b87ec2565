"""Lower kernel source to an LLVM IR module."""

from __future__ import annotations

import ast
import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence

from .body import FunctionBuilder, LoweringRules, ModuleSymbols
from .calls import CALLS, DECLARATIONS, DIVISIONS
from .errors import IllegalKernel
from .expressions import BITS, TESTS, VALUES
from .intrinsics import wrap
from .llvm import mangle
from .locals import locals_of
from .signatures import functions_of, signatures_of
from .statements import STATEMENTS

FORMS = LoweringRules(VALUES, TESTS, BITS, STATEMENTS, CALLS)
INLINE_LINES = 60
INLINE_NESTED_LINES = 130
INLINE_ONCE_LINES = 400

METERED_WORK = 12
"""The estimated instructions above which a function is metered. In a shorter one, that would cost too much."""

BOUNDS = "BOUNDS"
"""The table that is filled when the code is loaded, so that the code does not depend on its contents."""

SIZES = "SIZES"
"""The table that one unit defines for another, which gives it no values and so does not depend on them."""


def lower(
    text: str, constants: Mapping[str, int], tables: Mapping[str, tuple[int, ...]], exports: Collection[str]
) -> str:
    """Return the LLVM IR for kernel source, making `exports` callable.

    A function whose body is `...` is only declared. Code that is loaded together with this must export it.

    Raises: `IllegalKernel` for unsupported code.
    """
    functions = functions_of(text)
    names = ModuleSymbols(
        {name: str(wrap(x)) for name, x in constants.items()},
        {name: len(values) for name, values in tables.items()},
        signatures_of(functions),
    )
    _check_names(names, exports)
    declared = [_declare(function.name, names) for function in functions if _is_declaration(function)]
    bodies = [_body(function, names) for function in functions if not _is_declaration(function)]
    inlined = _inlined(bodies, exports)
    parts = [_emit_function(body, names, body.name in exports, body.name in inlined) for body in bodies]
    return mangle("\n".join([DECLARATIONS, *declared, *_tables(tables), DIVISIONS, *parts]))


_CALLED = re.compile(r"([\w\x80-\U0010ffff]+)\(")
"""The name in a call. `\\w` alone lacks the combining marks that an identifier may have."""


def without_unused(text: str, exports: Collection[str]) -> str:
    """Return kernel source without the functions that no export can reach, such as `pack` in the code for walks."""
    head, *functions = re.split(r"^(?=def )", text, flags=re.MULTILINE)
    by_name = {function[len("def ") : function.index("(")]: function for function in functions}
    used, pending = set[str](), list(exports)
    while pending:
        if (name := pending.pop()) in by_name and name not in used:
            used.add(name)
            pending += set(_CALLED.findall(by_name[name]))
    return "".join([head, *(function for name, function in by_name.items() if name in used)])


def _check_names(names: ModuleSymbols, exports: Iterable[str]) -> None:
    taken = Counter([*names.constants, *names.tables, *names.functions, *CALLS, "range"])
    for name, times in taken.items():
        if times > 1:
            raise IllegalKernel(f"the name {name} is taken")
    for name in exports:
        if name not in names.functions:
            raise IllegalKernel(f"there is no kernel {name} to export")


def _is_declaration(function: ast.FunctionDef) -> bool:
    match function.body:
        case [ast.Expr(ast.Constant(value))]:
            return value is ...
    return False


def _declare(name: str, names: ModuleSymbols) -> str:
    return f"declare i64 @{name}({', '.join(parameter.type for parameter in names.functions[name])}) nounwind"


def _body(function: ast.FunctionDef, names: ModuleSymbols) -> FunctionBuilder:
    body = FunctionBuilder(function.name, FORMS, names)
    body.words, body.pointers = locals_of(function, names.functions[function.name])
    body.metered(function.body, body.reserve_line(), least=METERED_WORK)
    return body


def _inlined(bodies: Sequence[FunctionBuilder], exports: Collection[str]) -> set[str]:
    """Return the functions that have one caller, or that stay short with their own callees inlined."""
    by_name = {body.name: body for body in bodies}
    calls = Counter(name for body in bodies for name in body.called)
    copied = dict.fromkeys(exports, 0)

    def copied_lines(name: str) -> int:
        if name not in by_name:  # it is only declared
            return 0
        if name not in copied:
            copied[name] = 0  # for a recursive call
            own = len(by_name[name].lines) + 1
            whole = own + sum(map(copied_lines, by_name[name].called))
            is_short = own <= INLINE_LINES and whole <= INLINE_NESTED_LINES
            copied[name] = whole if is_short or (calls[name] == 1 and own <= INLINE_ONCE_LINES) else 0
        return copied[name]

    return set(filter(copied_lines, by_name))


def _emit_function(body: FunctionBuilder, names: ModuleSymbols, is_exported: bool, is_inlined: bool) -> str:
    linkage = "dso_local " if is_exported else "internal "
    return body.text(names.functions[body.name], linkage, " alwaysinline" if is_inlined else "")


def _tables(tables: Mapping[str, Sequence[int]]) -> list[str]:
    return [f"@table.{name} = {_table(name, values)}, align 8" for name, values in tables.items()]


def _table(name: str, values: Sequence[int]) -> str:
    array = f"[{len(values)} x i64]"
    if name == BOUNDS:
        return f"dso_local externally_initialized global {array} zeroinitializer"
    if name == SIZES and not values:
        return f"external constant {array}"
    linkage = "dso_local" if name == SIZES else "private unnamed_addr"
    return f"{linkage} constant {array} [{', '.join(f'i64 {wrap(x)}' for x in values)}]"
