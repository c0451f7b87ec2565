"""The sizes of a cluster that has Byzantine members.

A quorum of 2f + 1 is safe for 3f + 1 processes and for no more. Such a cluster therefore grows only together with its
number of faulty members. The sizes in between are tried too, but a failure there counts only if a `@fits` constraint
says that the protocol is meant for them.

A constraint may also tie the size, or the number of faulty members, to other bounds. Those then rise with the cluster.

The next size depends on `at_most`:

- If it is derived from the cluster's size, it is the next size at which that rises: 4 and 1, then 7 and 2.
- If it is a parameter that steps read, or that `@fits` relates to the size, there is one more faulty process, and the
  cluster grows in proportion: 3 and 1, then 5 and 2.
- If it is a parameter that is 0, or an expression of one parameter, and `@fits` relates it to the size, it takes its
  next value, at a size that `@fits` allows: 3 and 0, then 4 and 1.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import NamedTuple

from ....models.language import Byzantine, ModelError, Protocol
from ....models.language.arithmetic import evaluate_bound, names_in
from ....models.language.parameter_constraints import add_tied_bounds
from ....models.language.parameters import dependent_parameters, source_parameters, without_derived
from ....models.language.protocol import explicit_parameters, try_parameters
from ... import ir
from ...core import Parameters
from ...ir.callgraph import walk_reachable
from ...ir.quorums import majority_groups
from ...parameters import ParameterRole
from ...parameters.roles import loose_thresholds

MAX_GROWTH = 8
"""The most processes that one more faulty process may need."""


class Resilience(NamedTuple):
    """A cluster, and the bound on its faulty members."""

    model: type[Protocol]
    cluster: str
    at_most: str
    budget: str | None
    """The parameter to raise with the cluster, or None if `at_most` follows from its size."""
    is_declared: bool
    """Whether a `@fits` constraint relates the two."""
    limits_faulty: bool
    """Whether the constraints limit the number of faulty members, and do not merely tie the cluster to a bound."""
    pinned: frozenset[str] = frozenset()
    """The parameters that keep their values. If the cluster is one, only its number of faulty members can rise."""

    def larger(self, current: Parameters, raisable: Collection[str]) -> Parameters:
        """Return `current` with one more faulty process and the cluster that it needs, or unchanged if invalid.

        The `raisable` bounds rise too, as far as a `@fits` method needs.
        """
        if self.budget is None:
            return self._grow_by_size(current, raisable)
        size = current[self.cluster]
        faulty = self.faulty(current)
        # The first faulty process gives no proportion to keep, and may fit into the cluster as it is.
        sizes = [size + (size - 1) // faulty if faulty > 0 else size]
        if self.is_declared:
            sizes += range(size + 1, size + MAX_GROWTH + 1)
        if self.cluster in self.pinned and self._suits(faulty + 1, size):
            sizes = [size]
        for new_size in sizes:
            candidate = self._with(current, {self.cluster: new_size, self.budget: current[self.budget] + 1}, raisable)
            if candidate and self.faulty(candidate) > faulty:
                return candidate
        return current

    def _suits(self, faulty: int, size: int) -> bool:
        """Return whether a cluster has room for so many faulty members, in the proportion of the model's defaults."""
        usual = self.model().parameters
        share: int = (usual[self.cluster] - 1) // max(1, self.faulty(usual))
        return size > faulty * share

    def _grow_by_size(self, current: Parameters, raisable: Collection[str]) -> Parameters:
        """Return the size with one more faulty process, and as many processes beyond the least as `current` has."""
        size = current[self.cluster]
        faulty = self.faulty(current)
        valid: dict[int, Parameters] = {}
        least_size: dict[int, int] = {}  # for each number of faulty processes
        for new_size in range(1, size + MAX_GROWTH + 1):
            if resized := self._with(current, {self.cluster: new_size}, raisable):
                valid[new_size] = resized
                least_size.setdefault(self.faulty(resized), new_size)
        if faulty + 1 not in least_size:
            return current
        spare = size - least_size[faulty] if faulty > 0 else 0
        return valid.get(least_size[faulty + 1] + spare, current)

    def list_between(self, current: Parameters, raisable: Collection[str]) -> list[int]:
        """Return the larger sizes that the model allows, short of the one that has one more faulty process."""
        size = current[self.cluster]
        end = self._replace(pinned=frozenset()).larger(current, raisable)[self.cluster]
        if self.is_declared:  # one more correct process is worth a try even if a faulty one needs no room
            end = max(end, size + 2)
        padded = {between: self._with(current, {self.cluster: between}, raisable) for between in range(size + 1, end)}
        # A derived bound may rise sooner, at a size that lacks the spare processes of the declared one.
        return [between for between, valid in padded.items() if valid and self.faulty(valid) == self.faulty(current)]

    def is_unclaimed(self, given: Parameters, parameters: Parameters) -> bool:
        """Return whether the cluster has grown without its faulty members, and no `@fits` constraint decides that."""
        size = parameters[self.cluster]
        if size <= given[self.cluster] or self.faulty(parameters) != self.faulty(given):
            return False
        if not self.is_declared:
            return True
        # Raising `slots` to satisfy `len(self.voters) <= self.slots` does not show that the quorums suit this size.
        return not self.limits_faulty and self._with(given, {self.cluster: size}, ()) is None

    def faulty(self, parameters: Parameters) -> int:
        """Return the most faulty processes that these parameters allow."""
        return evaluate_bound(self.at_most, parameters)

    def _with(self, current: Parameters, changes: Parameters, raisable: Collection[str]) -> Parameters | None:
        tied = add_tied_bounds(self.model, current, changes, raisable)
        try:
            changed = self.model(**{**without_derived(self.model, current), **tied}).parameters
        except ModelError:
            return None
        kept = self.pinned & {self.cluster, *source_parameters(self.model, names_in(self.at_most))}
        return changed if all(changed[name] == current[name] for name in kept) else None


def find_resilience(
    program: ir.Program, protocol: Protocol, roles: Mapping[str, ParameterRole], pinned: frozenset[str]
) -> dict[str, Resilience | None]:
    """Return how each cluster that has Byzantine members or determines their number can grow. None means not at all."""
    model = type(protocol)
    found = dict[str, Resilience | None]()
    faults = [byzantine for byzantine in program.faults if isinstance(byzantine, Byzantine)]
    sources = [source_parameters(model, names_in(byzantine.at_most)) for byzantine in faults]
    for fault, own in zip(faults, sources, strict=True):
        targets = [c.name for c in program.clusters if any(issubclass(cls, fault.of) for cls in c.process.classes)]
        # Growth must not add faulty processes to a cluster that keeps its size.
        is_shared = sum(not own.isdisjoint(source) for source in sources) > 1
        growth = (
            None if is_shared or len(targets) != 1 else _growth(program, protocol, roles, targets[0], fault, pinned)
        )
        for name in (*targets, *sorted(own.intersection(model._clusters).difference(targets))):
            found[name] = growth if name in targets and name not in found else None
    return found


def _growth(
    program: ir.Program,
    protocol: Protocol,
    roles: Mapping[str, ParameterRole],
    cluster: str,
    fault: Byzantine,
    pinned: frozenset[str],
) -> Resilience | None:
    model = type(protocol)
    given = protocol.parameters
    own = without_derived(model, given).keys() - model._clusters.keys()
    names = source_parameters(model, names_in(fault.at_most))
    counts = names.difference(model._clusters)
    is_limited = any(limit.parameter == cluster and limit.most is not None for limit in program.limits)
    if is_limited or (explicit_parameters(protocol) - pinned) & {*counts, *names_in(fault.at_most)}:
        return None
    related = dependent_parameters(model, counts) if counts else names
    sizes = dependent_parameters(model, [cluster])
    in_each_fits = [_parameters_in(program, (name,)) for name in program.rules]
    is_declared = any(related & related_sizes and sizes & related_sizes for related_sizes in in_each_fits)
    limits_faulty = is_declared and not _may_all_be_faulty(protocol, cluster, fault)
    resilience = Resilience(model, cluster, str(fault.at_most), None, is_declared, limits_faulty, pinned)
    budgets = counts & own
    if not budgets:
        return resilience if cluster in names and roles[cluster] is ParameterRole.CLUSTER else None
    # Any other threshold would stay behind as the cluster grows.
    constants = {threshold.constant for threshold in loose_thresholds(program) if threshold.group == cluster}
    if len(budgets) > 1 or not constants <= budgets:
        return None
    (budget,) = budgets
    # Without a constraint, the thresholds must be seen to follow the budget or the size.
    follows = related & _parameters_in(program, program.steps) or cluster in majority_groups(program)
    constrained = {name for names in in_each_fits for name in names & own if roles.get(name) is ParameterRole.RULE}
    is_evident = follows and constrained <= budgets and fault.at_most == budget and given[budget] > 0
    return resilience._replace(budget=budget) if is_declared or is_evident else None


def _may_all_be_faulty(protocol: Protocol, cluster: str, fault: Byzantine) -> bool:
    """Return whether the constraints accept as many faulty members as the cluster has, if other parameters rise."""
    model = type(protocol)
    counts = [name for name in names_in(fault.at_most) if name not in model._clusters]
    counts += source_parameters(model, counts).difference(model._clusters)
    others = [name for name, value in protocol.parameters.items() if type(value) is int and name not in model._clusters]
    return try_parameters(protocol, dict.fromkeys(counts, protocol.parameters[cluster]), others) is not None


def _parameters_in(program: ir.Program, functions: tuple[str, ...]) -> set[str]:
    """Return the parameters and clusters that the functions read."""
    names = set[str]()
    for node in walk_reachable(program, *(program.functions[name] for name in functions)):
        if isinstance(node, ir.Parameter):
            names.add(node.name)
        elif isinstance(node, ir.Processes):
            names.update(node.clusters)
    return names
