"""Quorum abstraction for groups of any size: any two quorums intersect.

Each `@quorum` method is tested exhaustively on small groups before this axiom is assumed. The majorities of a cluster
have a second axiom. A process class that overrides `is_quorum` is encoded as its code, and neither axiom speaks of it.

That axiom gives each majority two members, unless the cluster has only one.
"""

from __future__ import annotations

import copy
import itertools
from collections.abc import Iterator
from typing import Any

import z3

from .....models.language import ModelError, Protocol, Symbol
from .....models.language.parameters import override_parameters
from .... import ir
from ....ir import types as t
from ....semantics import System
from ....semantics.resolve import Resolver
from ..code.frame import SymbolicFrame
from ..context import EncodingContext
from . import values as v
from .algebra import contains
from .logic import Formula, conj, exists, forall, implies


def as_quorum(f: SymbolicFrame, function: ir.Function, some: v.Set) -> Formula:
    """Encode that a set contains a quorum.

    Quorums are an uninterpreted sort, which avoids quantifying over sets and stays in the decidable fragment: Padon,
    Losa, Sagiv and Shoham, "Paxos made EPR", OOPSLA 2017, section 4.1. Each `@quorum` method has its own sort, because
    quorums of different methods need not intersect.
    """
    return _contains_quorum(membership(function.name, f.context.sort(member_type(function))), some)


def as_majority(cluster: str, some: v.Set) -> Formula:
    """Encode that a set contains a majority of a cluster of any size."""
    return _contains_quorum(membership(cluster, z3.DeclareSort(cluster)), some)


def membership(name: str, members: z3.SortRef) -> z3.FuncDeclRef:
    """Return the relation between members and the quorums of one quorum system."""
    return z3.Function("in", members, z3.DeclareSort(f"Quorum of {name}"), z3.BoolSort())


def _contains_quorum(belongs: z3.FuncDeclRef, some: v.Set) -> Formula:
    member, quorum = z3.FreshConst(belongs.domain(0), "member"), z3.FreshConst(belongs.domain(1), "quorum")
    return exists([quorum], forall([member], implies(belongs(member, quorum), contains(some, member))))


def _intersection(belongs: z3.FuncDeclRef) -> Formula:
    (one, other), shared = z3.Consts("one other", belongs.domain(1)), z3.Const("shared", belongs.domain(0))
    return forall([one, other], exists([shared], conj(belongs(shared, one), belongs(shared, other))))


def _two_members(belongs: z3.FuncDeclRef) -> Formula:
    """Encode that each quorum has two members, unless the group has only one.

    Intersection alone allows a single process to be a quorum, by belonging to every other one. A candidate's own vote
    could then elect it. That is false of majorities, but a `@quorum` method may well name such a process.
    """
    one, other = z3.Consts("one other", belongs.domain(0))
    quorum = z3.Const("quorum", belongs.domain(1))
    has_two = exists([one, other], conj(belongs(one, quorum), belongs(other, quorum), one != other))
    return implies(exists([one, other], one != other), forall([quorum], has_two))


def axioms(context: EncodingContext) -> list[Formula]:
    """Return the axioms of each abstracted `@quorum` method, and of the majorities of each cluster of any size."""
    methods = [membership(function.name, context.sort(member_type(function))) for function in quorum_methods(context)]
    majorities = [membership(name, z3.DeclareSort(name)) for name in sorted(context.any_clusters)]
    return [*map(_intersection, (*methods, *majorities)), *map(_two_members, majorities)]


def quorum_methods(context: EncodingContext) -> list[ir.Function]:
    """Return the `@quorum` methods over groups of any size."""
    marked = [function for function in context.program.functions.values() if function.quorum]
    return [function for function in marked if context.is_unbounded_symbol(member_type(function))]


def member_type(function: ir.Function) -> t.SymbolT:
    """Return the member type of a `@quorum` method's argument."""
    set_ = function.parameters[0].type
    assert isinstance(set_, t.SetT)
    assert isinstance(set_.item, t.SymbolT)
    return set_.item


MAX_TESTED_MEMBERS = 6
"""The largest group on which the quorum axioms are tested, using all pairs of subsets."""


def require_quorums(context: EncodingContext, protocol: Protocol) -> Iterator[str]:
    """Test each abstracted `@quorum` method, and yield a description of the axioms assumed for it.

    Raises: `ModelError` if an axiom fails for a group of up to `MAX_TESTED_MEMBERS` members.
    """
    for function in quorum_methods(context):
        cls = member_type(function).cls
        for count in range(1, MAX_TESTED_MEMBERS + 1):
            _test_axioms(function, cls, count, _resize(protocol, str(cls.size), count))
        yield (
            f"any two sets that satisfy {function.name.rpartition('.')[2]} intersect, and a superset of a quorum"
            f" is a quorum (tested on every set of up to {MAX_TESTED_MEMBERS} {cls.size})"
        )


def _resize(protocol: Protocol, size: str, count: int) -> Protocol:
    """Return a view with `count` members. Fields may be invalid at that size, but quorum methods read none."""
    system, sized = System(protocol), copy.copy(protocol)
    sized.parameters = override_parameters(type(protocol), protocol.parameters, **{size: count})
    vars(sized).update({name: sized.parameters[name] for name in type(protocol)._defaults})
    resolver = Resolver(sized.parameters, system.shape.members, type(system.protocol))
    system.shape.protocol, system.shape.resolver = sized, resolver
    return system.new_view().protocol


def _test_axioms(function: ir.Function, cls: type[Symbol], count: int, protocol: Protocol) -> None:
    all_members = [cls.nth(i) for i in range(count)]
    sets = [frozenset(some) for n in range(count + 1) for some in itertools.combinations(all_members, n)]
    quorums = [some for some in sets if is_quorum(function, protocol, some)]
    if not quorums:
        raise _quorum_error(function, f"no subset of {_show(frozenset(all_members))} is a quorum")
    for one, other in itertools.combinations(quorums, 2):
        if not one & other:
            raise _quorum_error(function, f"the quorums {_show(one)} and {_show(other)} do not intersect")
    for one in quorums:
        for more in sets:
            if one < more and more not in quorums:
                raise _quorum_error(function, f"{_show(one)} is a quorum but its superset {_show(more)} is not")


def is_quorum(function: ir.Function, protocol: Protocol, some: frozenset[Any]) -> bool:
    """Call a `@quorum` method. Raises: `ModelError` if it raises."""
    assert function.quorum is not None
    try:
        return function.quorum(protocol, some)
    except Exception as error:
        raise _quorum_error(function, f"the @quorum method raises {error!r} for {_show(some)}") from error


def _show(some: frozenset[Any]) -> str:
    return "{" + ", ".join(sorted(map(repr, some))) + "}"


def _quorum_error(function: ir.Function, what: str) -> ModelError:
    return ModelError(
        "no-quorum-system",
        what,
        place=function.place,
        because="--any assumes that a quorum exists, that any two intersect, and that a superset of a quorum is one",
        instead="prove the property for a fixed size, without --any",
    )
