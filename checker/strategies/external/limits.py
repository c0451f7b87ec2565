"""Decide which bounds of a protocol with external nodes may be limits of the design. It has no IR to tell.

    size: Annotated[int, Range(0, "slots")] = durable(0)        # a node reports it
    return all(node.size <= self.slots for node in self.nodes)  # an invariant

A node never learns a parameter, so a higher value gives it real room. But it also moves this invariant, which no value
of `slots` can then break. So a bound is doubtful if the description's own code may read it.

A needless doubt costs a second check, and a missing one hides bugs. So every mention of the name counts as a read.
"""

from __future__ import annotations

import dis
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from types import FunctionType, ModuleType

from ....models.language import Protocol
from ....models.language.fields import ParameterDescriptor
from ....models.language.hints import own_attributes
from ....models.language.limits import declared_bounds, declared_limits
from ....models.language.origins import Origin, is_bundled, origin_of
from ....models.language.parameters import dependent_parameters, source_parameters
from ....models.language.protocol import cluster_classes
from ....models.language.refinement import refinements_of
from ....models.language.sources import function_of, nested_code

_IMPORT = "import"

_READ_ANY = frozenset({"domain", "parameters", _IMPORT})
"""The members through which code may read a parameter without its name, and code that is loaded only later."""


def list_read_parameters(model: type[Protocol]) -> frozenset[str]:
    """Return the undeclared parameters and clusters whose values the user's code may depend on."""
    parameters = {*model._parameter_names, *model._clusters}
    names = set(_list_mentions(model, set()))
    for refinement in refinements_of(model).values():
        names.update(_list_mentions(refinement.spec.cls, set()))
    for process in cluster_classes(model).values():
        names |= set(_list_mentions(process, set())) - _list_fields(process)
    if names & _READ_ANY:
        names = parameters
    # Nearly all code lists a cluster, which says nothing about the parameters that are derived from its size.
    sources = source_parameters(model, names & set(model._parameter_names)) - model._clusters.keys()
    read = dependent_parameters(model, sources) | (names & parameters)
    return read - declared_bounds(model) - declared_limits(model)


def _list_fields(process: type) -> set[str]:
    """Return the names that a method of this process means as its own fields."""
    return set(getattr(process, "_declared", ()))


def _list_mentions(value: object, seen: set[object]) -> Iterator[str]:
    """Yield the names and strings in the user's code of a class, a function or a list of them, and in its helpers."""
    if isinstance(value, tuple | list | set | frozenset):
        for item in value:
            yield from _list_mentions(item, seen)
    elif isinstance(value, dict):
        yield from _list_mentions([rule for rule in value.values() if isinstance(rule, FunctionType | partial)], seen)
    elif isinstance(value, ParameterDescriptor):
        yield value.name
    elif isinstance(value, partial):
        yield from _list_mentions(value.func, seen)
    elif isinstance(value, type):
        for base in value.__mro__:
            if base not in seen and not is_bundled(base):
                seen.add(base)
                yield from _list_mentions(list(own_attributes(base).values()), seen)
    elif (function := function_of(value)) is not None and function not in seen:
        seen.add(function)
        yield from _list_mentions_in_function(function, seen)


def _list_mentions_in_function(function: FunctionType, seen: set[object]) -> Iterator[str]:
    # A decorator or a factory keeps the user's function or the name of a parameter in its closure.
    captured = list[object]()
    for cell in function.__closure__ or ():
        with suppress(ValueError):  # the cell is empty
            captured.append(cell.cell_contents)
    yield from (value for value in captured if isinstance(value, str))
    yield from _list_mentions([value for value in captured if not isinstance(value, type)], seen)
    if origin_of(function) is not Origin.USER:
        return
    codes = list(nested_code(function.__code__))
    names = {name for code in codes for name in code.co_names}
    yield from names
    operations = {instruction.opname for code in codes for instruction in dis.get_instructions(code)}
    if "IMPORT_NAME" in operations:
        yield _IMPORT
    yield from (constant for code in codes for constant in code.co_consts if isinstance(constant, str))
    for name in names:
        helper = function.__globals__.get(name)
        if isinstance(helper, ModuleType):
            helper = [vars(helper).get(member) for member in names]
        yield from _list_mentions(helper, seen)
