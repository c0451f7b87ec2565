"""Incremental evaluation of history variables, assumptions and properties along an execution."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

from ..checker.semantics import OutOfDomainError, Step
from ..checker.semantics.mutable import freezing
from ..checker.semantics.properties import properties
from ..checker.semantics.shape import Shape
from ..models.language.decorators import Disabled
from .budget import FREE_SIZE, Budget, OverBudget, size_of
from .domain_checks import update_check
from .equivalents import equivalent_history, equivalent_property
from .global_state import GlobalState, Mismatch
from .limits import SearchLimitError
from .messages import MessageIndex
from .network import LogNetwork
from .remaining_code import RemainingCode
from .tracking import DROPPED, Query, TrackingView

_SKIPPED = object()
_UNAVAILABLE = object()


@dataclass(slots=True, eq=False)
class _Computation:
    """A function of the views, with its latest result and the fields and queries that the result depends on."""

    name: str
    function: Callable[[], Any]
    kind: str = "invariant"
    exempts: Callable[[Step], bool] = lambda step: False
    fields: int = 0
    queries: Sequence[Query] = ()
    is_stale: bool = True
    result: Any = None
    skipped: int = 0


class PropertyMonitor:
    """Checks every state and move, but runs a property again only if a value that it read has changed.

    A property that exceeds its budget is skipped until it has credit again. A history variable cannot skip a step, so
    it is dropped instead, and properties can no longer read it.

    Set `partial_history` if the log does not determine the protocol's own fields or the earlier messages.
    `saw_part_of_network` names the computations that read messages in flight after a live run dropped some.
    """

    def __init__(self, shape: Shape, network: LogNetwork, messages: MessageIndex, unlimited: bool = False) -> None:
        self.budget = Budget(unlimited)
        self._remaining = RemainingCode(type(shape.protocol), (field.name for field in shape.fields))
        self.partial_history = bool(shape.actions or shape.initials)
        self.saw_part_of_network: set[str] = set()
        self._cut_short: set[str] = set()
        self._shape = shape
        self._before = before = TrackingView(shape, network, messages)
        self._after = after = TrackingView(shape, network, messages, before.end_bit)
        self._freeze = [freezing(field.domain) for field in shape.fields]
        self._field_checks = [update_check(field.domain) for field in shape.fields]
        self._equivalents = {name: equivalent_history(type(shape.protocol), name) for name in shape.histories}
        self._histories = [_Computation(n, partial(self._run_history, n), "history") for n in shape.histories]
        self._checks = [_Computation(n, getattr(after.protocol, n), "assumption") for n in shape.assumptions]
        for p in properties(shape):
            if p.on_step:
                function = partial(p.function, p.argument(before), p.argument(after))
                self._checks.append(_Computation(p.name, function, "step invariant", p.exempts))
            elif not p.lemma:
                self._checks.append(_Computation(p.name, partial(equivalent_property(p.function), p.argument(after))))
        self._computations = [*self._histories, *self._checks]

    def check(self, before: GlobalState | None, after: GlobalState) -> Mismatch | None:
        """Update the history variables of `after` in place, and return a violation if there is one.

        A conclusive violation takes precedence. `before` is None for the model's initial state.
        """
        self._invalidate(self._before.show(before or after) | self._after.show(after))
        self.budget.states += 1
        doubtful = None
        computations = self._computations if before else self._checks
        for computation in computations:
            if computation.kind == "history":
                if not self._record(computation, after):
                    continue
            elif computation.kind == "step invariant" and (
                after.move is None or (after.move.call.fault and computation.exempts(after.move.to_fault_step()))
            ):
                continue
            else:
                is_valid = computation.result is True and not (computation.is_stale or computation.queries)
                if is_valid or not self._is_violated(computation):
                    continue
            mismatch = self._mismatch(computation)
            # Otherwise the search could get past a violation by retrying until the property is skipped.
            self.budget.suspended = True
            if not mismatch.doubt or mismatch.code == "assumption":
                return mismatch
            doubtful = doubtful or mismatch
        return doubtful

    def skipped(self) -> dict[str, int]:
        """Return the number of states in which each property was skipped, if there are any."""
        return {check.name: check.skipped for check in self._checks if check.skipped}

    def unchecked(self) -> list[str]:
        """Return the properties that missed a state or a part of one, and the history methods that may have."""
        return sorted({*self.skipped(), *self._cut_short, *self.saw_part_of_network})

    def abandoned(self) -> tuple[str, ...]:
        """Return the properties whose latest evaluation needed a dropped history variable."""
        return tuple(check.name for check in self._checks if check.result is _UNAVAILABLE)

    def _invalidate(self, changed_fields: int) -> None:
        if changed_fields:
            for computation in self._computations:
                if computation.fields & changed_fields:
                    computation.is_stale = True

    def _record(self, history: _Computation, after: GlobalState) -> bool:
        """Apply a history method to a state, and return whether it failed."""
        updates = self._evaluate(history)
        if isinstance(updates, Exception):
            return True
        for index, value in updates.items():
            if value is not after.shared[index]:
                after.shared = tuple([updates.get(index, value) for index, value in enumerate(after.shared)])
                self._invalidate(self._after.show(after))
                break
        return False

    def _is_violated(self, check: _Computation) -> bool:
        result = self._evaluate(check)
        if result is _SKIPPED or result is _UNAVAILABLE:
            check.skipped += 1
            return False
        return not result or isinstance(result, Exception)

    def _evaluate(self, computation: _Computation) -> Any:
        """Return the result of a computation in the current states, or the exception that it raises."""
        budget, before, after = self.budget, self._before, self._after
        if not computation.is_stale and not (computation.result is _SKIPPED and budget.allows(computation.name)):
            for get, value, _ in computation.queries:
                if (current := get()) is not value and current != value:
                    break
            else:
                return computation.result
        before.allows_large = after.allows_large = computation.kind == "history" or budget.allows(computation.name)
        try:
            computation.result = budget.run(computation.name, computation.function)
        except OverBudget:
            computation.result = _UNAVAILABLE if after.allows_large else _SKIPPED
        except SearchLimitError:
            raise
        except Exception as error:
            computation.result = error
        if before.largest or after.largest:
            budget.charge(computation.name, max(before.largest, after.largest))
        if before.saw_part_of_network or after.saw_part_of_network:
            self.saw_part_of_network.add(computation.name)
            self.partial_history |= computation.kind == "history"
        computation.fields, computation.is_stale = before.fields_read | after.fields_read, False
        computation.queries = before.queries + after.queries
        if before.fields_read or before.queries or before.largest or before.saw_part_of_network:
            before.reset()
        after.reset()
        return computation.result

    def _run_history(self, name: str) -> dict[int, Any]:
        """Run a history method, and return the new values of the fields that it accessed, by index."""
        fields = self._shape.fields
        dropped = {}
        # Only the original's code tells what else must be dropped.
        if self._equivalents and DROPPED in self._after.state.shared:
            self._equivalents.clear()
        try:
            if equivalent := self._equivalents.get(name):
                equivalent(self._after.protocol, self._before.protocol)
            else:
                getattr(self._after.protocol, name)(self._before.protocol)
        except Disabled:
            pass
        except OverBudget as error:
            self._cut_short.add(name)
            names = self._remaining.names(error.__traceback__ and error.__traceback__.tb_next)
            dropped = {i: DROPPED for i, f in enumerate(fields) if f.name in names}
        finally:
            new = self._after.take_shared()
        return {i: self._update(name, i, value) for i, value in new.items() if i not in dropped} | dropped

    def _update(self, history: str, index: int, value: Any) -> Any:
        """Return the checked new value of a history variable, or `DROPPED` if it or its method is over budget."""
        old, value = self._after.state.shared[index], self._freeze[index](value)
        if old is DROPPED or value == old:
            return old
        size = size_of(value)
        if size > FREE_SIZE and not (self.budget.allows(index) and self.budget.allows(history)):
            return DROPPED
        self.budget.charge(index, size)
        return self._field_checks[index](old, value)

    def _reads_history(self, computation: _Computation) -> bool:
        shared = self._before.shared_fields | self._after.shared_fields
        return bool(computation.fields & shared) or any(query.is_history for query in computation.queries)

    def _mismatch(self, computation: _Computation) -> Mismatch:
        name, result = computation.name, computation.result
        outcome = f"raised {result!r}" if isinstance(result, Exception) else "is violated"
        if computation.skipped:
            outcome += " (it was skipped in earlier states; --every-state finds the first violation)"
        doubt = ""
        if isinstance(result, Exception) and not isinstance(result, AssertionError | OutOfDomainError):
            doubt = f"{name} cannot be evaluated on this log"
        elif name in self.saw_part_of_network:
            doubt = f"{name} depends on undelivered messages that a live run has dropped"
        elif self.partial_history and self._reads_history(computation):
            doubt = f"{name} depends on protocol fields or earlier messages that the log does not determine"
        code = "assumption" if computation.kind == "assumption" else "property"
        return Mismatch(code, f"{computation.kind} {name} {outcome}", name, state=self._after.state, doubt=doubt)
