"""The oracle for a split model. Nothing but a crash of the same process can happen between two parts of a step.

That crash may lose any of the last part's messages, or on a `Fifo` the last ones to each peer. Its disconnects stay in
effect. Verdicts and state counts must match in every mode.
"""

from functools import cached_property
from itertools import compress, product
from typing import NamedTuple

from ..case import Case
from ..oracle.language import Fifo, marks, run_module
from ..oracle.routes import calls
from ..oracle.system import State, Step, System, attempt, marked
from ..oracle.values import freeze, thaw
from .splitting import split

CRASH = {"crash": {}}


class Run(NamedTuple):
    """A step in progress. Its messages are sent, and its domains are checked, when it ends."""

    state: State
    number: int
    outbox: tuple = ()


class Call(NamedTuple):
    run: Run
    method: object
    arguments: tuple


class SplitSystem(System):
    """A system whose steps run all the parts of a method, or some of them and then a crash."""

    def view(self, state):
        protocol = super().view(state)
        faults = zip(self.model.faults, self.initial.budgets[1:], state.budgets[1:], strict=True)
        spent = sum(budget - left for fault, budget, left in faults if _kind(fault) != "Crash")
        protocol.disk_faults = spent - sum(self._get(state, n, "backup") is not None for n in range(len(self.refs)))
        return protocol

    def _get(self, state, number, name):
        return state.fields[number][list(self.storage[number]).index(name)]

    def _process_step(self, state, number, method, arguments):
        return Step(marks(method), Call(Run(state, number), method, arguments))

    def _steps(self, state):
        for step in super()._steps(state):
            if isinstance(step.result, Call):
                yield from (part._replace(name=step.name) for part in self._parts(state, step.marks, *step.result))
            else:
                yield step

    def _parts(self, start, kind, run, method, arguments):
        certain = len(run.outbox)
        run = self._call(run, method, arguments)
        if not isinstance(run, Run) or self._get(run.state, run.number, "paused") is None:
            yield Step(kind, self._end(run))
            return
        for index, fault in () if self.is_recovering else enumerate(self.model.faults, 1):
            if _kind(fault) == "Crash" and start.budgets[index] and self._strikes(start, fault, run.number):
                for some in self._departures(run.outbox[certain:]):
                    yield from self._crash(
                        Run(_spend(run.state, index), run.number, run.outbox[:certain] + some), fault
                    )
        yield from self._parts(start, kind, run, self.owners[run.number].resume, ())

    def _departures(self, outbox):
        """Yield each selection of a part's messages that can have left before a crash. Its disconnects all count."""
        disconnects = tuple(each for each in outbox if each.message is None)
        outbox = [each for each in outbox if each.message is not None]
        for kept in product([True, False], repeat=len(outbox)):
            blocked, has_gap = set(), False
            for each, is_kept in zip(outbox, kept, strict=True):
                if not is_kept:
                    blocked.add(each.to)
                elif each.to in blocked:
                    has_gap = True
            if not (has_gap and isinstance(self.network, Fifo)):
                yield (*disconnects, *compress(outbox, kept))

    def _crashes(self, state, index, fault):
        for number, cls in enumerate(self.classes.values()):
            spent = Run(_spend(state, index), number)
            if _kind(fault) != "RestoredDisk":
                if state.budgets[index] and self._strikes(state, fault, number):
                    yield from self._crash(spent, fault)
                continue
            if state.budgets[index] and issubclass(cls, fault.of) and self.refs[number] not in state.down:
                yield Step({}, self._end(self._call(spent, cls.back_up, ())))
            if self._strikes(state, fault, number) and (run := self._call(Run(state, number), cls.restore, ())):
                yield from self._crash(run, fault)

    def _strikes(self, state, fault, number):
        ref, protocol = self.refs[number], self.view(state)
        if not issubclass(self.classes[ref], fault.of) or ref in state.down:
            return False
        return fault.when is None or getattr(protocol, fault.when)(getattr(protocol, ref.cluster)[ref])

    def _crash(self, run, fault):
        lost = ("volatile", "durable") if _kind(fault) == "LostDisk" else ("volatile",)
        fields = zip(self.storage[run.number].items(), self.initial.fields[run.number], strict=True)
        changes = {name: thaw(default) for (name, field), default in fields if field.kind in lost}
        if _kind(fault) != "Crash" and self._records_losses:
            changes["lost"] = True
        run = self._call(run, lambda process: vars(process).update(changes), ())
        if fault.stays_down:
            yield Step(CRASH, self._end(run._replace(state=_stop(run.state, self.refs[run.number]))))
        elif restarts := marked(self.owners[run.number], "restart"):
            for arguments in product(*map(self.domains.values, self.domains.hints(restarts[0]).values())):
                yield Step(CRASH, self._end(self._call(run, restarts[0], arguments)))
        else:
            yield Step(CRASH, self._end(run))

    @cached_property
    def _records_losses(self):
        """Whether the product's states tell which processes lost writes."""
        if calls(self.module.tree, "has_lost_writes"):
            return True
        return any(_kind(f) == "RestoredDisk" or (_kind(f) == "LostDisk" and f.when) for f in self.model.faults)

    def _call(self, run, method, arguments):
        """Return the step after a method, None if a guard is false, or the way in which it fails."""

        def call():
            process, fields = self._process(run.number, run.state.fields[run.number]), list(run.state.fields)
            method(process, *arguments)
            fields[run.number] = tuple(freeze(getattr(process, name)) for name in self.storage[run.number])
            return Run(run.state._replace(fields=tuple(fields)), run.number, (*run.outbox, *process._outbox))

        return attempt(call)

    def _end(self, run):
        def end():
            hints = self.domains.hints(self.owners[run.number])
            for name, value in zip(self.storage[run.number], run.state.fields[run.number], strict=True):
                if name != "backup":
                    self.domains.check(thaw(value), hints[name])
            for each in run.outbox:
                self.domains.check(each.message, type(each.message))
            return self._send(run.state, run.outbox) if run.outbox else run.state

        return attempt(end) if isinstance(run, Run) else run


def _kind(fault):
    return type(fault).__name__


def _spend(state, index):
    return state._replace(budgets=tuple(left - (at == index) for at, left in enumerate(state.budgets)))


def _stop(state, ref):
    return state._replace(down=state.down | {ref})


class SplitCase(Case):
    """A model that the product runs as written, and the oracle after splitting it."""

    system_class = SplitSystem

    @staticmethod
    def load_plain(source):
        return run_module(split(source))
