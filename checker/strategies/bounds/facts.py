"""The facts about a protocol's parameters: which may change, and what each one bounds. `adjust.py` changes them.

Raft's `terms` only limits a range, so it may rise and fall. A `quorum` that steps compare with is part of the design,
and never changes. `crashes` and `messages` are raised in ways of their own. Each of these is a role.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from ....models.language import Protocol
from ....models.language.arithmetic import names_in
from ....models.language.memo import once_per_check
from ....models.language.parameters import dependent_parameters, source_parameters, without_derived
from ....models.language.protocol import explicit_parameters
from ... import ir
from ...core import ANY, Parameters, SearchResult
from ...ir.actors import find_actors, member_field_types
from ...parameters import ParameterRole, describe_parameters
from ...parameters.literal_bounds import LiteralBound, literal_bounds
from ...parameters.rounds import round_bound
from ...parameters.subjects import (
    counted_groups,
    counter_bounds,
    history_only_bounds,
    item_count_bounds,
    length_bounds,
    mailbox_bounds,
    message_only_bounds,
    voter_groups,
)
from ...parameters.uses import IN_STEPS, SILENT, ParameterUses, Use
from ...semantics.client_history import is_recorded_client
from .byzantine_sizes import Resilience, find_resilience
from .indirect import list_indirect_bounds

FIXED_BY_FAULTS = "the number of Byzantine members cannot rise with it"


@dataclass(frozen=True)
class Bounds:
    """A protocol's parameters and the role of each.

    Protocol constants and single-process clusters never change, except for a `lone_client`. A bound is lowered only if
    it merely prunes, and the user did not set it. With `any_messages`, parameters that only bound messages are ignored.
    Cluster sizes change only if `grows` is set, which it cannot be when a start state fixes the set of processes.
    """

    program: ir.Program = field(repr=False)
    protocol: Protocol
    roles: Mapping[str, ParameterRole]
    uses: ParameterUses
    on_messages: tuple[str, ...]
    """The parameters that only bound messages."""
    any_messages: bool = False
    grows: bool = True
    majorities: Collection[str] = ()
    """The groups of which a step computes a majority."""
    plain_roles: Mapping[str, ParameterRole] = field(default_factory=dict)
    """The further role of the symbols and ranges that count as clusters because they vote."""
    lengths: Collection[str] = ()
    """The bounds on sequences, such as logs."""
    rounds: str | None = None
    """The bound on the round number, such as the term or ballot."""
    followers: Collection[str] = ()
    """The derived bounds that change only with the parameters of their rule, so that the two stay consistent."""
    counters: Collection[str] = ()
    """The bounds that a run can use up, because they bound a number or a sequence that steps read."""
    totals: Collection[str] = ()
    """The bounds on shared fields alone, such as the count of all requests."""
    item_counts: Collection[str] = ()
    """The bounds on a count of the items that were added to sequences."""
    byzantine: Mapping[str, Resilience] = field(default_factory=dict)
    """The clusters with Byzantine members that can grow."""
    literals: Sequence[LiteralBound] = ()
    times: Collection[str] = ()
    """The durations of timers, and the accuracy of clocks."""
    fixed_rounds: str | None = None
    """The bound on the round number, if it counts as a protocol constant."""
    reasons: Mapping[str, str] = field(default_factory=dict)
    """The reason, printed in the summary, for each cluster size or bound that is treated as a protocol constant."""
    pinned: frozenset[str] = frozenset()
    """The parameters that keep the user's values. They keep their roles, so that the others are treated as usual."""
    deadlock: bool = False
    """Whether deadlocks are checked, so that even a guard's limit does more than prune."""

    @classmethod
    @once_per_check
    def of(
        cls, program: ir.Program, protocol: Protocol, *, grows: bool = True, pinned: frozenset[str] = frozenset()
    ) -> Bounds:
        """Return the bounds of a protocol, given its compiled program."""
        uses = ParameterUses(program)
        majorities = voter_groups(program)
        indirect = list_indirect_bounds(program, protocol, uses)
        parameters = describe_parameters(program, indirect)
        roles = parameters.roles
        # a model without processes represents its servers as symbols or numbers
        numbered = {name for name in counted_groups(program, program.steps) if roles.get(name) is ParameterRole.BOUND}
        voters = (name for name in majorities if roles.get(name) is ParameterRole.SYMBOLS or name in numbered)
        plain_roles = {name: roles[name] for name in voters}
        roles |= dict.fromkeys(plain_roles, ParameterRole.CLUSTER)
        found = find_resilience(program, protocol, roles, pinned)
        byzantine = {name: resilience for name, resilience in found.items() if resilience}
        roles |= dict.fromkeys(found, ParameterRole.RULE) | dict.fromkeys(byzantine, ParameterRole.CLUSTER)
        rounds = round_bound(program, [name for name, role in roles.items() if role is ParameterRole.BOUND])
        sources = [name for name in indirect if roles[name] is ParameterRole.BOUND]
        own = without_derived(type(protocol), protocol.parameters)
        reasons = {name: parameters[name].fixed_because for name in roles if parameters[name].fixed_because}
        reasons |= {name: FIXED_BY_FAULTS for name in found if name not in byzantine}
        reasons |= dict.fromkeys(pinned, "pinned")
        bounds = cls(
            program,
            protocol,
            roles,
            uses,
            on_messages=message_only_bounds(program),
            grows=grows,
            majorities=majorities,
            plain_roles=plain_roles,
            lengths=length_bounds(program),
            rounds=rounds,
            followers=dependent_parameters(type(protocol), sources) - own.keys(),
            counters=counter_bounds(program, member_field_types(program)),
            totals=history_only_bounds(program),
            item_counts=item_count_bounds(program),
            byzantine=byzantine,
            literals=literal_bounds(program),
            times=parameters.times,
            reasons=reasons,
            pinned=pinned,
        )
        return replace(bounds, fixed_rounds=None if rounds else round_bound(program, bounds.fixed))

    @property
    def declared(self) -> Parameters:
        """The parameters with which the check begins: the model's defaults, and the values that the user set."""
        return self.protocol.parameters

    @property
    def ignored_by_network(self) -> tuple[str, ...]:
        """The parameters that an unbounded network ignores."""
        return self.on_messages if self.any_messages else ()

    @cached_property
    def fixed(self) -> tuple[str, ...]:
        """The parameters that are never raised, because the model's logic reads them or they are pinned."""
        growing = (resilience for name, resilience in self.byzantine.items() if name in self.raisable)
        raised = source_parameters(
            type(self.protocol), (name for resilience in growing for name in names_in(resilience.at_most))
        )
        constants = (name for name in self.names_with_role(ParameterRole.RULE) if name not in raised)
        return (*constants, *(name for name in self.roles if name in self.pinned))

    @cached_property
    def lone_client(self) -> str | None:
        """The cluster of the only process whose operations are recorded. It takes a second one for two to overlap."""
        clusters = self.program.clusters
        clients = [cluster.name for cluster in clusters if is_recorded_client(cluster.process.classes[0])]
        if sum(self.declared[name] for name in clients) != 1:
            return None
        return next(name for name in clients if self.declared[name])

    def is_single(self, cluster: str) -> bool:
        """Return whether a cluster stands for one particular process, such as a coordinator."""
        return self.declared[cluster] <= 1 and cluster != self.lone_client and cluster not in self.plain_roles

    @cached_property
    def raisable(self) -> tuple[str, ...]:
        """The raisable parameters, most cost-effective first. Excludes faults that the protocol does not tolerate."""
        clusters = (
            name for name in self.names_with_role(ParameterRole.CLUSTER) if self.grows and not self.is_single(name)
        )
        others = (ParameterRole.FAULTS, ParameterRole.CAPACITY, ParameterRole.BOUND, ParameterRole.SYMBOLS)
        return (*(name for role in others for name in self.names_with_role(role)), *clusters)

    @property
    def clusters(self) -> list[str]:
        """The clusters whose size can change."""
        return [name for name in self.raisable if self.roles[name] is ParameterRole.CLUSTER]

    @property
    def resizable(self) -> list[str]:
        """The clusters that suit any size: they decide by majority, and the user did not set their size."""
        kept = {*explicit_parameters(self.protocol), *self.byzantine}
        return [name for name in self.clusters if name in self.majorities and name not in kept]

    @property
    def all_correct(self) -> list[str]:
        """The Byzantine clusters that have no faulty member until they grow."""
        return [
            name
            for name, resilience in self.byzantine.items()
            if name in self.raisable and resilience.faulty(self.declared) <= 0
        ]

    @property
    def allows_any_crashes(self) -> bool:
        """Whether a search may stop counting crashes."""
        return bool(self.program.faults) and self.pinned.isdisjoint(self.uses.used_as([Use.FAULTS]))

    @property
    def raisable_lengths(self) -> list[str]:
        """The bounds on sequences that are no protocol constants."""
        return [name for name in self.names_with_role(ParameterRole.BOUND) if name in self.lengths]

    @property
    def items(self) -> list[str]:
        """The bounds on the items of sequences. The number of symbols is one if a log may hold each of them."""
        symbols = (name for name in self.names_with_role(ParameterRole.SYMBOLS) if name in self.lengths)
        return [*self.raisable_lengths, *symbols]

    @cached_property
    def capacities(self) -> tuple[str, ...]:
        """The limits on messages: those of the network, and those of the mailboxes in shared fields."""
        in_fields = mailbox_bounds(self.program)
        ranges = (name for name in self.names_with_role(ParameterRole.BOUND) if name in in_fields)
        return *self.names_with_role(ParameterRole.CAPACITY), *ranges

    @property
    def members(self) -> list[str]:
        """The parameters that count the symbols or numbers which act in place of processes."""
        return find_actors(self.program).sizes

    @property
    def budgets(self) -> list[str]:
        """The bounds on the events of a whole run, such as requests or timeouts. Other bounds need them to grow too."""
        totals = (name for name in self.names_with_role(ParameterRole.BOUND) if name in self.totals)
        return [name for name in totals if name not in (self.rounds, *self.lengths) and not self.is_index(name)]

    @property
    def other_ranges(self) -> list[str]:
        """The bounds on ranges, apart from the rounds, the lengths and the budgets."""
        known = self.rounds, *self.lengths, *self.budgets
        return [name for name in self.names_with_role(ParameterRole.BOUND) if name not in known]

    @property
    def round_counters(self) -> list[str]:
        """The bound on the round number or, if no step shows which one that is, the bounds of all counters."""
        if self.rounds:
            return [self.rounds]
        return [name for name in self.other_ranges if name in self.counters]

    @property
    def computed(self) -> list[str]:
        """The bounds that steps compute with, such as the size of a ring. A higher value covers no lower one."""
        return [name for name in self.raisable if name in self._in_steps and name not in self.clusters]

    @property
    def thresholds(self) -> list[str]:
        """The protocol constants that steps compute with and that a counter may pass, such as the size of a queue."""
        sizes = self.uses.used_as([Use.SIZE, Use.FAULTS])
        return [name for name in self.fixed if name in self._in_steps and name not in (*sizes, *self.times)]

    @cached_property
    def _in_steps(self) -> frozenset[str]:
        return frozenset(use.parameter for use in self.uses.all if use.use in IN_STEPS and not use.widens)

    @cached_property
    def only_pruning(self) -> frozenset[str]:
        """The parameters of which a higher value has every behaviour, and every violation, of a lower one."""
        return self.uses.only_pruning(deadlock=self.deadlock)

    @cached_property
    def raisable_for_constraints(self) -> tuple[str, ...]:
        """The bounds that may rise along with another, if a `@fits` constraint ties them to it.

        With `tickets <= sheets`, a third ticket needs a third sheet. Only a bound that merely prunes may follow like
        that, because the search then loses no behaviour.
        """
        return tuple(name for name in self.raisable if name in self.only_pruning and name not in self.clusters)

    @cached_property
    def interchangeable(self) -> tuple[str, ...]:
        """The numbers of symbols and of symmetric processes. If one more is never used, neither are further ones."""
        symbols = (name for name in self.names_with_role(ParameterRole.SYMBOLS) if name in self.only_pruning)
        clusters = (name for name in self.clusters if name not in (*self.program.asymmetric, *self.byzantine))
        counted = {*self.majorities, *counted_groups(self.program, self.program.functions)}
        return tuple(name for name in (*symbols, *clusters) if name not in counted)

    def keeping(self, names: Collection[str]) -> Bounds:
        """Return these bounds with some treated as protocol constants."""
        return replace(self, roles={**self.roles, **dict.fromkeys(names, ParameterRole.RULE)})

    def is_index(self, name: str) -> bool:
        """Return whether a range may number processes, in which case the model need not work with fewer."""
        return name not in self.lengths and Use.MAP_KEY in self.uses.of(name)

    def names_with_role(self, role: ParameterRole) -> tuple[str, ...]:
        """Return the parameters with a role, except those that are pinned, follow another or the network ignores."""
        # The number of Byzantine members rises through their cluster, even if that keeps its size.
        ignored = (*self.ignored_by_network, *self.followers, *self.pinned.difference(self.byzantine))
        return tuple(name for name, actual in self.roles.items() if actual is role and name not in ignored)

    def can_be_raised(self, name: str, cut: Collection[str]) -> bool:
        """Return whether a higher value could add states, given the bounds in `cut` that pruned a search.

        A bound that pruned no step is large enough, unless it also limits something else, such as an argument.
        """
        return name in self.uses.limiting(cut)

    def left_unraised(self, cut: Collection[str], raisable: Collection[str]) -> tuple[str, ...]:
        """Return the parameters that could add states to a search, but are not among those that are `raisable` now.

        They are the bounds whose next value the model rejects, and the constants that limit a step. A result that has
        any must not claim that higher values change nothing.
        """
        in_behaviour = self.uses.used_as(SILENT - {Use.PROPERTY, Use.SIZE}) | self.uses.behind(cut)
        rejected = (name for name in self.raisable if name not in raisable and self.can_be_raised(name, cut))
        in_behaviour |= {name for name in self.pinned if self.can_be_raised(name, cut)}
        return (*rejected, *(name for name in self.fixed if name in in_behaviour))

    def is_size(self, name: str) -> bool:
        """Return whether a parameter counts faults, values or processes, and is no range or capacity."""
        return self.roles[name] not in (ParameterRole.BOUND, ParameterRole.CAPACITY)

    def of_search(self, search: SearchResult) -> Parameters:
        """Return parameters that repeat a search. A bound that it ignored is the initial one, or 1 if that is 0."""
        ignored = {name: self.declared[name] for name, value in search.parameters.items() if value is ANY}
        allowed = {name: 1 for name, value in ignored.items() if not value and name not in self.on_messages}
        return {**search.parameters, **ignored, **allowed}
