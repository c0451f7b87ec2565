"""Direct calls of Z3's C API for the operations on terms that the encoder repeats most.

Z3's Python layer converts each argument in Python, and makes a second call to ask for an error. Together that takes
several times as long as the operation. The functions here take and return the *addresses* of terms. Z3 shares equal
terms, so an address identifies a term for as long as some object keeps it alive.
"""

from __future__ import annotations

import ctypes
import struct
from collections.abc import Collection, Iterable, Sequence
from typing import Any, ClassVar

import z3

from ..deadline import Cost, spend

Address = int

BOOLEAN, INTEGER = z3.BoolSort(), z3.IntSort()

_CONTEXT = z3.main_ctx()
_HANDLE = ctypes.c_void_p(_CONTEXT.ref().value)
_POINTER, _NUMBER, _BYTES = ctypes.c_void_p, ctypes.c_uint, ctypes.c_char_p


class _Name(ctypes.c_char_p):
    """A string argument. All other bytes are arrays of addresses."""


def _direct(wrapper: Any, result: Any, *arguments: Any) -> Any:
    """Return the C function behind one of Z3's wrappers. It keeps the interpreter's lock, so it must be brief."""
    try:
        function = ctypes.cast(wrapper.__defaults__[-1].f, _POINTER).value
    except AttributeError, IndexError, TypeError, ctypes.ArgumentError:  # that argument is private to Z3
        function = None
    if function is None:
        return _through_wrapper(wrapper, result, arguments)
    return ctypes.PYFUNCTYPE(result, _POINTER, *arguments)(function)


def _through_wrapper(wrapper: Any, result: Any, kinds: Sequence[Any]) -> Any:
    """Return a slower function with the signature of a direct call, which uses only the public wrapper."""
    # Terms are released while Python exits, when the globals of this module may be gone.
    context, pointer, array, term = _CONTEXT.ref(), _POINTER, _BYTES, z3.Ast

    def convert(kind: Any, value: Any) -> Any:
        if kind is array:
            return (term * (len(value) // ctypes.sizeof(pointer))).from_buffer_copy(value)
        if kind is pointer and isinstance(value, int):
            return pointer(value)
        return value

    def call(_: object, *values: Any) -> Any:
        returned = wrapper(context, *map(convert, kinds, values, strict=False))
        return returned.value if result is pointer else returned

    return call


_keep = _direct(z3.Z3_inc_ref, None, _POINTER)
_release = _direct(z3.Z3_dec_ref, None, _POINTER)
_error_code = _direct(z3.Z3_get_error_code, _NUMBER)
_kind = _direct(z3.Z3_get_ast_kind, _NUMBER, _POINTER)
_symbol = _direct(z3.Z3_get_app_decl, _POINTER, _POINTER)
_symbol_kind = _direct(z3.Z3_get_decl_kind, _NUMBER, _POINTER)
_count_operands = _direct(z3.Z3_get_app_num_args, _NUMBER, _POINTER)
_operand = _direct(z3.Z3_get_app_arg, _POINTER, _POINTER, _NUMBER)
_sort = _direct(z3.Z3_get_sort, _POINTER, _POINTER)
_assert = _direct(z3.Z3_solver_assert, None, _POINTER, _POINTER)
_fresh = _direct(z3.Z3_mk_fresh_const, z3.Ast, _Name, _POINTER)
_apply = _direct(z3.Z3_mk_app, z3.Ast, _POINTER, _NUMBER, _BYTES)
_substitute = _direct(z3.Z3_substitute, z3.Ast, _POINTER, _NUMBER, _BYTES, _BYTES)
_not = _direct(z3.Z3_mk_not, z3.Ast, _POINTER)
_ite = _direct(z3.Z3_mk_ite, z3.Ast, _POINTER, _POINTER, _POINTER)

AND = _direct(z3.Z3_mk_and, z3.Ast, _NUMBER, _BYTES)
OR = _direct(z3.Z3_mk_or, z3.Ast, _NUMBER, _BYTES)
EQUAL = _direct(z3.Z3_mk_eq, z3.Ast, _POINTER, _POINTER)
LESS = _direct(z3.Z3_mk_lt, z3.Ast, _POINTER, _POINTER)
AT_LEAST = _direct(z3.Z3_mk_ge, z3.Ast, _POINTER, _POINTER)


class _Released:
    """A term that is released directly. The class holds what that needs, since Python clears modules when it exits."""

    ast: Any
    ctx: Any
    _release: ClassVar[Any] = staticmethod(_release)
    _handle: ClassVar[Any] = _HANDLE

    def __del__(self) -> None:
        if self.ctx.ctx is not None:
            self._release(self._handle, self.ast)


class _Formula(_Released, z3.BoolRef):  # type: ignore[misc]  # Z3 has no types
    pass


class _Number(_Released, z3.ArithRef):  # type: ignore[misc]  # Z3 has no types
    pass


class _Member(_Released, z3.ExprRef):  # type: ignore[misc]  # Z3 has no types
    pass


_CLASSES = {z3.Z3_BOOL_SORT: _Formula, z3.Z3_INT_SORT: _Number, z3.Z3_REAL_SORT: _Number}

_sorts: dict[Address, tuple[z3.SortRef, type[z3.ExprRef]]] = {}
"""The sorts seen so far, each with the class of its terms. An entry keeps the address from being reused."""


def _own(cls: type[z3.ExprRef], ast: z3.Ast) -> Any:
    """Return an object that keeps a new term alive. Raises: `z3.Z3Exception` if Z3 could not make the term."""
    if not ast:
        raise _last_error()
    spend(Cost.TERM)
    _keep(_HANDLE, ast)
    term = object.__new__(cls)
    term.ast = ast
    term.ctx = _CONTEXT
    return term


def _pointer(address: Address) -> z3.Ast:
    pointer = z3.Ast.__new__(z3.Ast)
    pointer.value = address
    return pointer


def _last_error() -> Any:
    return z3.Z3Exception(z3.Z3_get_error_msg(_CONTEXT.ref(), _error_code(_HANDLE)))


def _array(addresses: Collection[Address]) -> bytes:
    return struct.pack(f"{len(addresses)}P", *addresses)


def _addresses(terms: Iterable[z3.ExprRef]) -> bytes:
    return _array([term.ast.value for term in terms])


def _describe_sort(address: Address) -> tuple[z3.SortRef, type[z3.ExprRef]]:
    """Return the sort of a term, and the class for terms of that sort."""
    key = _sort(_HANDLE, address)
    if key not in _sorts:
        sort = z3.ExprRef(_pointer(address), _CONTEXT).sort()
        _sorts[key] = sort, _CLASSES.get(sort.kind(), _Member)
    return _sorts[key]


def sort_of_term(term: z3.ExprRef) -> z3.SortRef:
    """Return the sort of a term. Equal sorts give the same object."""
    return _describe_sort(term.ast.value)[0]


def has_sort(term: z3.ExprRef, sort: z3.SortRef) -> bool:
    """Return whether a term has this sort."""
    return bool(_sort(_HANDLE, term.ast) == sort.ast.value)


def term_at(address: Address) -> Any:
    """Return the term at an address. A quantifier or a numeral gets the class of any other term of its sort."""
    return _own(_describe_sort(address)[1], _pointer(address))


def operator_at(address: Address) -> int | None:
    """Return the `Z3_OP_*` code of a term, or None for a quantifier, a bound variable or a numeral."""
    if _kind(_HANDLE, address) != z3.Z3_APP_AST:
        return None
    code: int = _symbol_kind(_HANDLE, _symbol(_HANDLE, address))
    return code


def symbol_at(address: Address) -> Address:
    """Return the address of the function or constant that a term with an operator applies."""
    symbol: Address = _symbol(_HANDLE, address)
    return symbol


def operands_at(address: Address) -> list[Address]:
    """Return the operands of a term with an operator. They live as long as it does."""
    return [_operand(_HANDLE, address, i) for i in range(_count_operands(_HANDLE, address))]


def is_number_at(address: Address) -> bool:
    """Return whether a term is an exact integer or a real number."""
    return _describe_sort(address)[1] is _Number


def make_connective(connective: Any, operands: Collection[Address]) -> z3.BoolRef:
    """Apply `AND` or `OR`."""
    return _own(_Formula, connective(_HANDLE, len(operands), _array(operands)))


def make_relation(relation: Any, one: z3.ExprRef, other: z3.ExprRef) -> z3.BoolRef:
    """Apply `EQUAL`, `LESS` or `AT_LEAST` to terms of the same sort."""
    return _own(_Formula, relation(_HANDLE, one.ast, other.ast))


def make_negation(formula: Address) -> z3.BoolRef:
    """Negate a formula without simplifying it."""
    return _own(_Formula, _not(_HANDLE, formula))


def make_conditional(test: z3.BoolRef, then: z3.ExprRef, other: z3.ExprRef) -> Any:
    """Return `then if test else other` for terms of the same sort."""
    cls = _describe_sort(then.ast.value)[1]
    return _own(cls, _ite(_HANDLE, test.ast, then.ast, other.ast))


def make_application(function: z3.FuncDeclRef, arguments: Sequence[z3.ExprRef]) -> Any:
    """Apply a function to terms of the right sorts."""
    return _own_any(_apply(_HANDLE, function.ast, len(arguments), _addresses(arguments)))


def make_fresh(sort: z3.SortRef, label: str) -> Any:
    """Return a constant that differs from all others."""
    return _own_any(_fresh(_HANDLE, label.encode(), sort.ast))


def substitute(term: z3.ExprRef, old: Sequence[z3.ExprRef], new: Sequence[z3.ExprRef]) -> Any:
    """Replace terms simultaneously."""
    assert len(old) == len(new)
    cls = _describe_sort(term.ast.value)[1]
    return _own(cls, _substitute(_HANDLE, term.ast, len(old), _addresses(old), _addresses(new)))


def _own_any(ast: z3.Ast) -> Any:
    if not ast:
        raise _last_error()
    return _own(_describe_sort(ast.value)[1], ast)


def add_assertion(solver: z3.Solver, formula: Address) -> None:
    """Add a formula to a solver. Raises: `z3.Z3Exception`."""
    _assert(_HANDLE, solver.solver, formula)
    if _error_code(_HANDLE) != z3.Z3_OK:
        raise _last_error()
