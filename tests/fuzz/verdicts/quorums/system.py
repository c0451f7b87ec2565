"""Oracles in which a process reads an explicit inbox, and a Byzantine process sends explicit lies.

Each step is tried with every inbox. A lie reaches a handler if it fits the annotation of the sender, or if the liar's
class sends that message there. A faulty process forwards the signed messages that it got to any process.
"""

from functools import cache, cached_property
from itertools import combinations, product
from typing import NamedTuple

from ..case import Case
from ..oracle.language import Byzantine, Sent, marks
from ..oracle.routes import routes
from ..oracle.system import State, Step, System, attempt, marked


class Call(NamedTuple):
    state: State
    number: int
    method: object
    arguments: tuple


class _Undecided(Exception):
    """A step asks about a message that may or may not have arrived."""


class InboxSystem(System):
    """A system that tries each step with every subset of the messages that may have arrived, lies included.

    It assumes nothing about guards, and has the same states as the product if they are monotonic.
    """

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self._lies, self._effects, self.may_forge = cache(self._lies), cache(self._effects), cache(self.may_forge)

    def first_steps(self):
        choices = [list(self._placements(each)) for each in self.model.faults if isinstance(each, Byzantine)]
        placements = (frozenset().union(*chosen) for chosen in product(*choices))
        return [Step({}, self.initial._replace(faulty=faulty), name=(faulty,)) for faulty in placements]

    def _placements(self, fault):
        refs = [ref for ref, cls in self.classes.items() if issubclass(cls, fault.of)]
        for size in range(self.domains.bound(fault.at_most) + 1):
            yield from combinations(refs, size)

    def _lies(self, faulty):
        kinds = [each for each in self.domains.names.values() if isinstance(each, type) and hasattr(each, "is_signed")]
        messages = [m for kind in kinds for m in self.domains.values(kind)]
        lies = (Sent(*each) for each in product(self.refs, self.refs, messages))
        return () if self.is_recovering else tuple(each for each in lies if each.sender in faulty)

    def _steps(self, state):
        stopped = state._replace(down=state.down | state.faulty)
        for step in (*super()._steps(stopped), *self._forged(stopped)):
            for result in self._results(*step.result) if isinstance(step.result, Call) else [step.result]:
                is_state = isinstance(result, State)
                yield step._replace(result=result._replace(down=result.down - state.faulty) if is_state else result)

    def _forged(self, state):
        lies = [(each.sender, each) for each in self._lies(state.faulty) if self.may_forge(*each)]
        for liar, (sender, to, m) in (*lies, *self._forwarded(state)):
            if to not in state.down and (liar in state.side) == (to in state.side):
                for handler, others in self._handlers(to, type(m)):
                    yield self._process_step(state, self.refs.index(to), handler, (m, sender) if others else (m,))

    def _forwarded(self, state):
        """Yield each faulty process with the signed messages that it got, addressed to any process."""
        for author, liar, m in () if self.is_recovering else state.network:
            if m.is_signed and liar in state.faulty:
                yield from ((liar, Sent(author, to, m)) for to in self.refs)

    def may_forge(self, sender, to, m):
        """Return whether a lie reaches a handler. Its annotation stops only a class that never sends the message."""
        if (self.classes[sender].__name__, type(m).__name__, self.classes[to].__name__) in self._routes:
            return True
        return any(not others or sender in self.domains.values(*others) for _, others in self._handlers(to, type(m)))

    @cached_property
    def _routes(self):
        return routes(self.module.tree)

    def _handlers(self, to, kind):
        """Yield the handlers for a message class, each with a list of the annotation of its sender, if it has one."""
        for handler in marked(self.classes[to], "receive"):
            accepted, *others = self.domains.hints(handler).values()
            if issubclass(kind, accepted):
                yield handler, others

    def _process_step(self, state, number, method, arguments):
        return Step(marks(method), Call(state, number, method, arguments))

    def _results(self, state, number, method, arguments):
        for effect in self._effects(number, state.fields[number], method, arguments, *self._inbox(state, number)):
            if isinstance(effect, tuple):
                fields = (*state.fields[:number], effect[0], *state.fields[number + 1 :])
                yield self._send(state._replace(fields=fields), effect[1])
            else:
                yield effect

    def _inbox(self, state, number):
        """Return the senders and messages that have arrived, and those that may have."""
        held = (each for each in state.network if not (self.is_recovering and each.to in state.down))
        return frozenset(), _audible((*held, *self._lies(state.faulty)), self.refs[number])

    def _effects(self, number, fields, method, arguments, arrived, possible):
        """Return the effects of a step for each inbox. Inboxes are split only on the messages that it asks about."""

        def hear(matches):
            for each in possible:
                if matches(each[1]):
                    raise _Undecided(each)
            return frozenset(sender for sender, m in arrived if matches(m))

        def run():
            process = self._process(number, fields)
            process._hear = hear
            method(process, *arguments)
            for each in process._outbox:
                self.domains.check(each.message, type(each.message))
            return self._store(number, process), tuple(process._outbox)

        try:
            return {attempt(run)}
        except _Undecided as undecided:
            inboxes, rest = (arrived, arrived.union(undecided.args)), possible.difference(undecided.args)
            return {each for some in inboxes for each in self._effects(number, fields, method, arguments, some, rest)}


def _audible(envelopes, ref):
    return frozenset((sender, m) for sender, to, m in envelopes if to is ref or m.is_signed)


class StoredInboxSystem(InboxSystem):
    """The encoding that a user would write by hand: one step for each arrival, of a message or a lie, in an inbox.

    `sent` holds the inboxes, as the receiver, sender and message of each arrival. Only tiny models fit.
    """

    def _send(self, state, outbox):
        return super()._send(state, outbox)._replace(sent=state.sent)

    def _inbox(self, state, number):
        return frozenset((sender, m) for to, sender, m in state.sent if to is self.refs[number]), frozenset()

    def _steps(self, state):
        yield from super()._steps(state)
        for ref in (ref for ref in self.refs if ref not in state.down | state.faulty):
            for sender, m in _audible((*state.network, *self._lies(state.faulty)), ref):
                if type(m) in self._asked(self.classes[ref]) and (sender in state.side) == (ref in state.side):
                    yield Step({}, state._replace(sent=state.sent | {(ref, sender, m)}))

    def _asked(self, cls):
        """Return the classes for which a process keeps an inbox."""
        return [self.domains.names[name] for name in cls.__doc__.split()[1:]] if cls.__doc__ else []


class InboxCase(Case):
    """A model that the product runs as written, and the oracle with inboxes."""

    system_class = InboxSystem
