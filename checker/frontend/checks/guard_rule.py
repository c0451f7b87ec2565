"""The guard rule: `heard` may only decide whether a step is enabled, and more messages may never disable it.

The engines let a process hear every message that has been sent. A real one may have received any subset of them. The
rule makes both the same: a step that is enabled or fails with some messages has the same outcome with more.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, partial

from ....models.language import ModelError
from ... import ir
from ...ir.callgraph import direct_callees, fields_written, walk_reachable
from ...ir.features import HEARD, heard_class, hearing_functions
from ...ir.monotonicity import TrendAnalysis, is_always_true
from ...ir.quorums import countable
from ...ir.routes import sending_clusters
from ...ir.signs import Signs
from ...ir.trends import CONSTANT, DOWN, UP, Trend, join
from ...semantics.facts import Limit
from ..errors import make_error
from ..expressions.evaluation import deferred_parts
from ..iteration_order.analysis import source_text
from ..iteration_order.loops import assigned_locals
from ..iteration_order.skipping import find_failures
from .effects import Effect, describe_effect
from .identities import may_have_wrong_cluster, symmetric_names
from .totality import Totality


def check_guard_rule(program: ir.Program) -> tuple[ir.Program, list[ModelError]]:
    """Return the program with the limits and doubts of its uses of `heard`, and the uses that break the rule."""
    doubts: dict[str, ir.Place] = {}
    hearing, errors, limits = hearing_functions(program), dict[object, ModelError](), list[Limit]()
    if hearing:
        for cluster in program.clusters:
            (process,) = (declared for declared in program.processes if declared.type == cluster.process)
            for step in process.steps:
                if step not in hearing or step == process.restart:
                    continue
                rule = _GuardRule(program, cluster.name, program.functions[step], hearing)
                rule.result(step)
                for error in rule.errors:  # one mistake often has several consequences
                    errors.setdefault(error.place and (error.place.file, error.place.line), error)
                limits += rule.totality.limits
                if rule.doubt:
                    doubts[step] = rule.doubt
    checked = program.replaced(limits=tuple(dict.fromkeys(limits)), doubtful_guards=tuple(doubts.items()))
    return checked, list(errors.values())


def list_doubtful_iterables(program: ir.Program) -> Iterator[ir.Expr]:
    """Yield those of the quantifiers in doubtful steps that more messages can end before a lookup.

    If only a negative index or a key of a computed map is in doubt, the `any` or `all` evaluates every item and the
    search decides. Any other doubt makes the reference engine run the step with every subset of the messages.
    """
    steps = (program.functions[name] for name, _ in program.doubtful_guards)
    for quantifier in walk_reachable(program, *steps):
        if not isinstance(quantifier, ir.Quantified) or is_always_true(quantifier):
            continue
        inside = list(walk_reachable(program, *deferred_parts(quantifier)))
        has_lookup = any(isinstance(node, ir.SeqItem | ir.MapItem) for node in inside)
        if has_lookup and any(isinstance(node, HEARD) for node in inside):
            yield from (clause.iterable for clause in quantifier.generators)


class _GuardRule(TrendAnalysis):
    """The check of one step of the processes in a cluster."""

    def __init__(self, program: ir.Program, cluster: str, step: ir.Function, hearing: frozenset[str]) -> None:
        changed = fields_written(program, *_up_to_last_use(step.body, hearing))
        super().__init__(program, Signs(program, step.name, changed))
        self.errors: list[ModelError] = []
        self.doubt: ir.Place | None = None
        """A lookup whose failure more messages may hide, which only the search can rule out."""
        self.totality = Totality(program, self.signs)
        self._cluster = cluster
        self._senders = cache(partial(sending_clusters, program, receiver=cluster))
        self._partial: dict[tuple[str, bool], set[int]] = {}

    def source(self, expr: ir.Expr) -> Trend:
        if not isinstance(expr, HEARD):
            return CONSTANT
        return Trend(UP, clusters=self._senders(heard_class(expr).cls), cause=expr)

    def inspect(self, function: ir.Function, node: ir.Node, operands: Sequence[Trend], control: Trend) -> None:
        match node:
            case ir.Require():
                self._check_guard(node, operands[0], control)
            case ir.Assign(targets=targets):
                for target, value in zip(targets, operands, strict=True):
                    if isinstance(target, ir.ToField):
                        self._check_effect(node, describe_effect(target), value, control)
            case ir.Assert():
                self._check_effect(node, "has an assertion", join(operands), control)
            case ir.HeardWhere(condition=condition):
                nodes = walk_reachable(self.program, condition)
                if operands[1] or any(isinstance(inner, Effect | ir.Heard | ir.HeardWhere) for inner in nodes):
                    self.errors.append(make_error("heard-pattern", condition.place))
            case ir.Expr():
                self._check_members(node, operands)
                self._check_failure(function, node, operands, control)
            case _ if isinstance(node, Effect):
                self._check_effect(node, describe_effect(node), join(operands), control)

    def _check_guard(self, guard: ir.Require, condition: Trend, control: Trend) -> None:
        if not control.times(DOWN).rises():
            self._report_branch(guard, "has a guard", control)
        elif not condition.rises():
            cause = condition.cause or guard
            self.errors.append(make_error("heard-not-monotone", cause.place, use=_quote(cause), advice=_advice(cause)))

    def _check_effect(self, node: ir.Node, does: str, value: Trend, control: Trend) -> None:
        if control:
            self._report_branch(node, does, control)
        elif value:
            self.errors.append(make_error("heard-escapes", node.place, does=does))

    def _report_branch(self, node: ir.Node, does: str, control: Trend) -> None:
        test = control.cause or node
        self.errors.append(make_error("heard-branch", test.place, line=str(node.place.line), does=does))

    def _check_members(self, node: ir.Expr, operands: Sequence[Trend]) -> None:
        """Report an operation that fails for the senders of some cluster."""
        match node:
            case ir.Majority():
                senders = operands[1].clusters
                foreign = senders - (countable(self.program) if len(senders) == 1 else set()) - {self._cluster}
            case ir.MapItem(value=ir.Expr(type=ir.MapT(key=ir.RefT() as key) as whole)):
                foreign = operands[1].clusters - symmetric_names(self.program, key)
                if isinstance(whole, ir.DictT):
                    foreign = frozenset()
            case _:
                return
        if foreign:
            self.errors.append(make_error("heard-foreign", node.place, use=_quote(node), cluster=min(foreign)))

    def _check_failure(self, function: ir.Function, node: ir.Expr, operands: Sequence[Trend], control: Trend) -> None:
        deciding = operands[1:] if isinstance(node, ir.Arithmetic) else operands
        if isinstance(node, ir.SeqItem | ir.MapItem):
            deciding = [operands[0].outline(), operands[1]]
        if not control and not any(deciding):
            return
        is_likely = self._may_fail(function, node, is_strict=False) or isinstance(node, ir.Nth)
        # A failure that more messages can prevent would go unnoticed, so even an unlikely one counts.
        can_be_hidden = any(deciding) or not control.rises()
        if not control.rises() and may_have_wrong_cluster(self.program, function, node, join(operands).clusters):
            self.doubt = self.doubt or node.place
        if not is_likely and not (can_be_hidden and self._may_fail(function, node, is_strict=True)):
            return
        if not any(deciding) and self.totality.shows(function, node, join(operands).clusters):
            return
        if is_likely:
            self.errors.append(make_error("heard-may-fail", node.place, use=_quote(node)))
        elif self.doubt is None:
            self.doubt = node.place

    def _may_fail(self, function: ir.Function, node: ir.Expr, *, is_strict: bool) -> bool:
        key = function.name, is_strict
        if key not in self._partial:
            self._partial[key] = set(map(id, find_failures(self.program, function, self.signs if is_strict else None)))
        return id(node) in self._partial[key]


def _up_to_last_use(body: Sequence[ir.Stmt], hearing: frozenset[str]) -> Sequence[ir.Stmt]:
    """Return a step's statements up to the last one that the answer of `heard` can affect."""
    affected, count = set[str](), 0
    for number, stmt in enumerate(body, 1):
        nodes = list(ir.walk(stmt))
        asks = any(isinstance(node, HEARD) for node in nodes) or not hearing.isdisjoint(direct_callees(stmt))
        if asks or any(isinstance(node, ir.Local) and node.name in affected for node in nodes):
            if any(isinstance(node, ir.Return) for node in nodes):
                return body
            affected |= assigned_locals(node for node in nodes if isinstance(node, ir.Stmt))
            count = number
    return body[:count]


def _quote(node: ir.Node) -> str:
    text = source_text(node).strip()
    return f"`{text}`" if text else "this expression"


def _advice(cause: ir.Node) -> str:
    match cause:
        case ir.Equal():
            return "compare with >=, as in len(heard(...)) >= k or heard(...) >= members"
        case ir.Sum() | ir.Arithmetic(op=ir.ArithmeticOp.MULTIPLY | ir.ArithmeticOp.DIVIDE):
            return "use weights that cannot be negative: give them a range from 0, or write max(0, weight)"
        case ir.Not() | ir.Order() | ir.SetOperation() | ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT):
            return (
                "require only that messages have arrived; a process can always act as if one had not, so a timeout "
                "needs no guard"
            )
    return (
        "use len(...) >= k, in, |, &, any, sum or is_quorum; to choose a value from the messages, make it a parameter "
        "of the action and require that it was heard"
    )
