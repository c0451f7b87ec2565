"""The states and steps of a model. Every state has the history of sent messages, and retransmissions are steps."""

from functools import cache, lru_cache, partial
from itertools import combinations, product
from traceback import walk_tb
from typing import NamedTuple, get_args

from .language import Cluster, Declared, Disabled, Fifo, LostDisk, MessageSet, Partition, identity, marks
from .values import Domains, Overflow, Pruned, freeze, thaw

STORAGE = ("durable", "volatile", "ghost", "shared")
ASSERTION, ERROR, PRUNED = "an assertion", "an error", "pruned"


class FailedAssertion(str):
    """`ASSERTION`, with the `line` that failed."""


class State(NamedTuple):
    fields: tuple
    """The fields of each process, then those of the protocol."""
    network: tuple
    sent: frozenset
    budgets: tuple
    """The remaining duplicates, then the remaining occurrences of each fault."""
    down: frozenset = frozenset()
    side: frozenset = frozenset()
    """During a partition, the side without the first process."""
    faulty: frozenset = frozenset()


class Step(NamedTuple):
    """A step's decorators and its result: a state, or else `ASSERTION`, `ERROR` or `PRUNED`."""

    marks: dict
    result: State | str
    receivers: frozenset = frozenset()
    name: tuple = ()
    """The key that matches the step across bounds. Steps that differ only in a choice of the oracle may share it."""


class Action(NamedTuple):
    """The name of an action. Its `actor` is None if it belongs to the protocol."""

    actor: object
    method: object
    arguments: tuple


@lru_cache
def declared(cls, *kinds):
    return {name: each for name, each in vars(cls).items() if isinstance(each, Declared) and each.kind in kinds}


@lru_cache
def marked(cls, *names):
    return [each for each in vars(cls).values() if any(name in marks(each) for name in names)]


def default_parameters(model):
    """Return the integer parameters that are not derived, and the sizes of the clusters."""
    numbers = {name: value for name, value in vars(model).items() if type(value) is int and name[0] != "_"}
    return numbers, {name: each.value for name, each in declared(model, "cluster").items()}


def attempt(function, *arguments):
    """Return the result of model code, None if a guard is false, or the way in which it fails."""
    try:
        return function(*arguments)
    except Disabled:
        return None
    except Pruned:
        return PRUNED
    except AssertionError as error:
        failure = FailedAssertion(ASSERTION)
        *_, (_, failure.line) = walk_tb(error.__traceback__)
        return failure
    except ArithmeticError, AttributeError, LookupError, TypeError, ValueError:
        return ERROR


class System:
    """A model at given parameters. During recovery there are no faults, histories or limits on the network."""

    effort = 1
    """The factor on the limits of a search."""
    stops_at_finding = False
    domains_class = Domains

    def __init__(self, module, changes, is_recovering=False, is_widened=False):
        self.module, self.model, self.is_recovering = module, module.Model, is_recovering
        numbers, self.sizes = default_parameters(self.model)
        self.parameters = {**numbers, **self.sizes, **changes}
        for name, rule in declared(self.model, "derived").items():
            self.parameters.setdefault(name, eval(rule.value, dict(self.parameters)))
        self.classes = {}
        self.domains = self.domains_class(module.names, self.parameters, self.classes, is_widened)
        for name in self.sizes:
            (cls,) = get_args(self.domains.hints(self.model)[name])
            self.classes |= {identity(name, index): cls for index in range(self.parameters[name])}
        self.refs, self.owners = list(self.classes), [*self.classes.values(), self.model]
        self.storage = [declared(cls, *STORAGE) for cls in self.owners]
        self.network = self.model.network
        budgets = (self.network.duplicates, *(fault.times for fault in self.model.faults))
        fields = tuple(map(self._defaults, range(len(self.owners))))
        self.initial = State(fields, (), frozenset(), tuple(map(self.domains.bound, budgets)))
        self._actions = [list(self._choices(cls)) for cls in self.owners]
        self._run_process, self._shown, self._order = cache(self._run_process), cache(self._process), cache(repr)

    @property
    def initials(self):
        return list(dict.fromkeys(step.result for step in self.first_steps()))

    def first_steps(self):
        """Return a step for each way to reach an initial state."""
        steps = []
        for method in marked(self.model, "initial"):
            for arguments in product(*map(self.domains.values, self.domains.hints(method).values())):
                steps.append(Step({}, attempt(self._start, method, arguments), name=(method, arguments)))
        if not steps:
            return [Step({}, self.initial)]
        return [step for step in steps if step.result not in (None, PRUNED)]

    def _start(self, method, arguments):
        processes = [self._process(number, fields) for number, fields in enumerate(self.initial.fields[:-1])]
        protocol = self.view(self.initial)
        for name in self.sizes:
            setattr(protocol, name, Cluster(process for process in processes if process.id.cluster == name))
        method(protocol, *arguments)
        owners = enumerate([*processes, protocol])
        return self.initial._replace(fields=tuple(self._store(number, owner) for number, owner in owners))

    def _defaults(self, number):
        hints = self.domains.hints(self.owners[number])
        return tuple(freeze(self.domains.initial(f.value, hints[name])) for name, f in self.storage[number].items())

    def _choices(self, cls):
        for method in marked(cls, "action", "retransmission"):
            for arguments in product(*map(self.domains.values, self.domains.hints(method).values())):
                yield method, arguments

    def _load(self, number, fields, /, **others):
        owner = self.owners[number]()
        vars(owner).update(zip(self.storage[number], map(thaw, fields), strict=True), _loaded=fields, **others)
        return owner

    def _store(self, number, owner):
        hints, fields = self.domains.hints(type(owner)), []
        for (name, field), before in zip(self.storage[number].items(), owner._loaded, strict=True):
            value = self.domains.initial(getattr(owner, name), hints[name])
            try:
                self.domains.check(value, hints[name])
            except Overflow:
                if not (self.is_recovering and field.kind == "ghost"):
                    raise
                # A real process has no ghosts, so the step goes on. Stopping the ghost keeps the search finite.
                value = before
            fields.append(freeze(value))
        return tuple(fields)

    def _process(self, number, fields, is_down=False, is_faulty=False):
        given = {name: self.parameters[p.value] for name, p in declared(self.owners[number], "parameter").items()}
        context = {"id": self.refs[number], "_classes": self.classes, "_outbox": [], "_is_down": is_down}
        return self._load(number, fields, **given, **context, _is_faulty=is_faulty)

    def view(self, state):
        """Return a state as an instance of the protocol."""
        processes = [
            self._shown(n, state.fields[n], ref in state.down, ref in state.faulty) for n, ref in enumerate(self.refs)
        ]
        clusters = {name: Cluster(each for each in processes if each.id.cluster == name) for name in self.sizes}
        context = {"_sent": state.sent, "_under_way": state.network, "_domain": self.domains.values}
        return self._load(-1, state.fields[-1], **{**self.parameters, **clusters}, **context)

    def steps(self, state):
        """Yield the enabled steps."""
        for step in self._steps(state):
            if isinstance(step.result, State) and not self.is_recovering:
                step = step._replace(result=attempt(self._finish, state, step.result))
            if step.result is not None:
                yield step

    def _finish(self, before, after):
        if histories := marked(self.model, "history"):
            after = self._run_protocol(after, [(method, (self.view(before),)) for method in histories])
        return after if all(holds(self.view(after)) for holds in marked(self.model, "assume")) else None

    def _run_protocol(self, state, calls):
        protocol = self.view(state)
        for method, arguments in calls:
            method(protocol, *arguments)
        return state._replace(fields=(*state.fields[:-1], self._store(-1, protocol)))

    def _steps(self, state):
        for method, arguments in self._actions[-1]:
            result = attempt(self._run_protocol, state, [(method, arguments)])
            yield Step(marks(method), result, name=Action(None, method, arguments))
        for number, ref in enumerate(self.refs):
            for method, arguments in () if ref in state.down else self._actions[number]:
                step = self._process_step(state, number, method, arguments)
                if step.result is not None:
                    yield step._replace(name=Action(ref, method, arguments))
        for index in range(len(state.network)):
            yield from self._deliveries(state, index)
        if not self.is_recovering:
            yield from self._losses(state)
            for index, fault in enumerate(self.model.faults, 1):
                yield from (self._partitions if isinstance(fault, Partition) else self._crashes)(state, index, fault)

    def _run_process(self, number, fields, method, arguments):
        def run():
            process = self._process(number, fields)
            method(process, *arguments)
            after = self._store(number, process)
            for each in process._outbox:
                self.domains.check(each.message, type(each.message))
            return after, process._outbox

        return attempt(run)

    def _process_step(self, state, number, method, arguments):
        effect = self._run_process(number, state.fields[number], method, arguments)
        if not isinstance(effect, tuple):
            return Step(marks(method), effect)
        fields, outbox = effect
        state = state._replace(fields=_replaced(state.fields, number, fields))
        if not outbox:
            return Step(marks(method), state)
        return Step(marks(method), self._send(state, outbox), frozenset(sent.to for sent in outbox))

    def _send(self, state, outbox):
        # The messages of a step use the new connection, even those that precede the disconnect.
        broken = [{each.sender, each.to} for each in outbox if each.message is None]
        outbox = [each for each in outbox if each.message is not None]
        network = [each for each in state.network if {each.sender, each.to} not in broken]
        is_fifo = isinstance(self.network, Fifo)
        copies, capacity = self.domains.bound(self.network.copies), self.domains.bound(self.network.capacity)
        for each in outbox:
            if copies is None or network.count(each) < copies:
                network.append(each)
                held = sum(not is_fifo or other[:2] == each[:2] for other in network)
                if capacity is not None and held > capacity and not self.is_recovering:
                    return PRUNED
        network.sort(key=lambda each: self._order(each[:2] if is_fifo else each))
        return state._replace(network=tuple(network), sent=state.sent.union(() if self.is_recovering else outbox))

    def _deliveries(self, state, index):
        sender, to, m = state.network[index]
        is_behind = isinstance(self.network, Fifo) and index and state.network[index - 1][:2] == (sender, to)
        if is_behind or to in state.down or (sender in state.side) != (to in state.side):
            return
        for handler in marked(self.classes[to], "receive"):
            accepted, *others = self.domains.hints(handler).values()
            if isinstance(m, accepted):
                arguments = (m, sender) if others else (m,)
                deliver = partial(self._process_step, number=self.refs.index(to), method=handler, arguments=arguments)
                name = (handler, *_place(state.network, index))
                if isinstance(self.network, MessageSet) or marks(handler)["receive"].get("keeps"):
                    yield deliver(state)._replace(name=name)
                    continue
                others_in_flight = state.network[:index] + state.network[index + 1 :]
                yield deliver(state._replace(network=others_in_flight))._replace(name=name)
                if state.budgets[0] and not self.is_recovering:
                    yield deliver(_spend(state, 0))._replace(name=("duplicate", *name))

    def _losses(self, state):
        for index, first in enumerate(state.network if self.network.loses else ()):
            later = state.network[index + 1 :]
            kept = (each for each in later if not isinstance(self.network, Fifo) or each[:2] != first[:2])
            name = ("loss", *_place(state.network, index))
            yield Step({}, state._replace(network=(*state.network[:index], *kept)), name=name)

    def _partitions(self, state, index, _):
        if state.side:
            yield Step({}, state._replace(side=frozenset()), name=("partition", ()))
        elif state.budgets[index]:
            for size in range(1, len(self.refs)):
                for side in combinations(self.refs[1:], size):
                    yield Step({}, _spend(state, index)._replace(side=frozenset(side)), name=("partition", side))

    def _crashes(self, state, index, fault):
        lost = ("volatile", "durable") if isinstance(fault, LostDisk) else ("volatile",)
        for number, (ref, cls) in enumerate(self.classes.items()):
            if state.budgets[index] and issubclass(cls, fault.of) and ref not in state.down:
                after = self.reset(_spend(state, index), ref, declared(cls, *lost))
                if fault.stays_down:
                    after = after._replace(down=state.down | {ref})
                elif restart := marked(cls, "restart"):
                    after = self._process_step(after, number, restart[0], ()).result
                yield Step({"crash": {}}, after, name=("crash", index, ref))

    def reset(self, state, ref, names):
        """Return the state with the defaults in some fields of a process."""
        number = self.refs.index(ref)
        values = zip(self.storage[number], self.initial.fields[number], state.fields[number], strict=True)
        fields = tuple(default if name in names else value for name, default, value in values)
        return state._replace(fields=_replaced(state.fields, number, fields))


def _place(network, index):
    """Identify a message in flight without its contents, which may depend on the bounds."""
    sender, to, m = network[index]
    earlier = sum(other[:2] == (sender, to) and type(other.message) is type(m) for other in network[:index])
    return sender, to, type(m), earlier


def _replaced(items, index, item):
    return (*items[:index], item, *items[index + 1 :])


def _spend(state, index):
    return state._replace(budgets=_replaced(state.budgets, index, state.budgets[index] - 1))
