"""Properties and interfaces from earlier releases. Importing this module installs the adapters."""

from __future__ import annotations

import ast
import typing
from collections.abc import Callable
from functools import partial
from types import FunctionType
from typing import Any

from ..models.language import ModelError, design_rule, explanation, vacuous_unless
from ..models.language.aliases import PROPERTY_ADAPTERS, mentions, methods_using
from ..models.language.errors import place_of
from ..models.language.origins import is_bundled
from ..models.language.rewriting import rewrite
from . import decisions, logs, reads


class KeepsVotes(typing.Protocol):
    """The interface of `votes_safe`."""

    def votes(self) -> frozenset[Any]:
        """Return every vote ever cast, each with a `ballot` and a `value`."""
        ...

    def candidates(self) -> tuple[Any, ...]:
        """Return every value that may be voted for."""
        ...

    def may_choose(self, ballot: Any, value: Any) -> bool:
        """Return whether a ballot has chosen a value or still can."""
        ...


def _later_vote(p: KeepsVotes) -> bool:
    return any(vote.ballot > 0 for vote in p.votes())


@design_rule
@vacuous_unless(_later_vote)
@explanation("{vote.value} has a vote in ballot {vote.ballot}, although {other} is or can be chosen in ballot {ballot}")
def votes_safe(p: KeepsVotes) -> bool:
    """If a value has a vote, no other value is or can be chosen in a lower ballot.

    Deprecated: `proposals_safe` implies it and fails earlier.
    """
    return all(
        not p.may_choose(ballot, other)
        for vote in p.votes()
        for ballot in range(vote.ballot)
        for other in p.candidates()
        if other != vote.value
    )


def _adapt_votes_safe(cls: Any) -> Callable[..., bool] | None:
    """Omit `votes_safe` from a protocol that took it over from Paxos and cannot use it or has its own."""
    has_own = hasattr(cls, "votes_safe") or any(
        invariant is not votes_safe and getattr(invariant, "__name__", "") == "votes_safe"
        for invariant in (*cls.invariants, *cls.lemmas)
    )
    is_replaced = decisions.proposals_safe in cls.invariants and not hasattr(cls, "votes")
    return None if has_own or is_replaced else votes_safe


# `leader_logs` and `answers` used to return pairs. They now return triples that begin with the process.


class LeaderLogPairs(typing.Protocol):
    """The earlier interface of `leader_completeness`."""

    def commitments(self) -> frozenset[Any]:
        """Return the `index`, `entry` and `term` of everything ever committed."""
        ...

    def leader_logs(self) -> tuple[tuple[int, tuple[Any, ...]], ...]:
        """Return the term and the log of each leader."""
        ...


class AnswerPairs(typing.Protocol):
    """The earlier interface of `read_current`."""

    def answers(self) -> frozenset[tuple[int, int]]:
        """Return, for each answered read, the commit index at its start and the index that it returned."""
        ...


@vacuous_unless(vars(logs.leader_completeness)["__quorate_witness__"])
def leader_completeness(p: LeaderLogPairs) -> bool:
    """An entry committed in some term is in the log of every leader of a later term."""
    return all(
        log[committed.index - 1 : committed.index] == (committed.entry,)
        for term, log in p.leader_logs()
        for committed in p.commitments()
        if term > committed.term
    )


def _read_follows_commit(p: AnswerPairs) -> bool:
    return any(committed > 0 for committed, _ in p.answers())


@vacuous_unless(_read_follows_commit)
def read_current(p: AnswerPairs) -> bool:
    """A read returns a state at least as new as everything that was committed when it was invoked."""
    return all(returned >= committed for committed, returned in p.answers())


def _adapt_pairs(
    method: str, current: Callable[..., bool], earlier: Callable[..., bool], cls: Any
) -> Callable[..., bool]:
    """Choose the variant of a property that fits what `method` returns, and upgrade loops over a bundled one."""
    definition = getattr(cls, method, None)
    if not isinstance(definition, FunctionType):
        return current
    if is_bundled(definition):
        listed = [
            invariant
            for invariant in (*cls.invariants, *cls.step_invariants, *cls.lemmas)
            if mentions(invariant, method)
        ]
        for function in (*methods_using(cls, method), *listed):
            rewrite(function, partial(_unpack_triples, method))
        return current
    if not _returns_pairs(definition):
        return current
    if any(is_bundled(base) and method in vars(base) for base in cls.__mro__):
        what = f"{definition.__qualname__} returns pairs, but the method that it overrides now returns triples"
        instead = "put the process first in each tuple: (server.id, ...)"
        raise ModelError("changed-interface", what, place=place_of(definition), instead=instead)
    return earlier


def _returns_pairs(method: FunctionType) -> bool:
    try:
        items = typing.get_args(typing.get_type_hints(method).get("return"))
    except NameError:
        return False
    return bool(items) and len(typing.get_args(items[0])) == 2


def _unpack_triples(method: str, function: ast.FunctionDef) -> bool:
    changed = False
    for node in ast.walk(function):
        if isinstance(node, ast.For | ast.comprehension):
            match node.target, node.iter:
                case ast.Tuple(elts=[_, _]) as target, ast.Call(func=ast.Attribute(attr=name)) if name == method:
                    target.elts.insert(0, ast.Name("_process", ast.Store()))
                    changed = True
    return changed


vars(decisions)["votes_safe"] = votes_safe
PROPERTY_ADAPTERS[votes_safe] = _adapt_votes_safe
PROPERTY_ADAPTERS[logs.leader_completeness] = partial(
    _adapt_pairs, "leader_logs", logs.leader_completeness, leader_completeness
)
PROPERTY_ADAPTERS[reads.read_current] = partial(_adapt_pairs, "answers", reads.read_current, read_current)
