"""Error codes and message templates of the front end."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import NamedTuple

from ...models.language import ModelError, Place
from ...models.language.errors import suggest_names


class ErrorTemplate(NamedTuple):
    """Format strings for an error's summary, reason and suggested fix."""

    what: str
    because: str = ""
    instead: str = ""


ERROR_TEMPLATES: Mapping[str, ErrorTemplate] = MappingProxyType(
    {
        # declarations
        "no-default": ErrorTemplate(
            "{owner}.{field} has no initial value",
            "a field declares its initial value and whether it survives a crash",
            "write {field}: {type} = {value}",
        ),
        "plain-default": ErrorTemplate(
            "{owner}.{field} is not declared durable or volatile",
            "a field declares its initial value and whether it survives a crash",
            "write {field}: {type} = durable(...) if it is on disk, volatile(...) if it is in memory",
        ),
        "mutable-default": ErrorTemplate(
            "the initial value of {field} is a {type}, but its annotation is not",
            "the annotation decides which methods the value has in every later step",
            "{advice}",
        ),
        "missing-annotation": ErrorTemplate(
            "{name} has no annotation",
            "the checker takes the possible values from the annotation",
            "annotate it: {example}",
        ),
        "redeclared-type": ErrorTemplate(
            "{field} is redeclared as {new}, but is {old} in {base}",
            "the methods of {base} rely on the original type",
            "keep the type; the default and the durability may change",
        ),
        "handwritten-sending": ErrorTemplate(
            "{owner} overrides the built-in {method}",
            "the compiled engines would ignore the override",
            "override its callers, or rename your method",
        ),
        "hidden-method": ErrorTemplate(
            "{owner}.{name} overrides the method {base}.{name} with a value of type {actual}",
            "only a method can override a method, and only a property a property",
            "rename it, or define it as in {base}, without other decorators; to disable a step, use require(False)",
        ),
        "no-domain": ErrorTemplate(
            "{type} is not a finite domain",
            "the checker enumerates the values of every field, parameter and message",
            'bound it: Annotated[int, Range(0, "terms")], Annotated[list[Entry], AtMost("entries")]',
        ),
        "no-such-type": ErrorTemplate(
            "the type {type} is not supported in a model",
            "the checker must be able to list and compare the values",
            "use bool, int, an Enum, a Literal of strings or consecutive ints, Ref, a Symbol, a record, "
            "A | B of records, X | None, list, tuple, set, frozenset, dict or Map",
        ),
        "unhashable-member": ErrorTemplate(
            "{type} cannot be a member of a set or a key",
            "it contains a list, set or dict, which Python cannot hash",
            "use a tuple or frozenset in its place",
        ),
        "handwritten-equality": ErrorTemplate(
            "{owner} defines the special method {method}",
            "the checker compares and tests values field by field, and would ignore it",
            "remove it, or give it an ordinary name and call it explicitly",
        ),
        "handwritten-making": ErrorTemplate(
            "{owner} defines the special method {method}",
            "records and processes consist only of their declared fields",
            "remove it, and compute derived values in a helper",
        ),
        "not-a-record": ErrorTemplate(
            "{record} {problem}",
            "every field of a record must be immutable and take part in equality",
            "use @dataclass(frozen=True), or @message if it is sent, and give fields only a type and a default",
        ),
        "compared-processes": ErrorTemplate(
            "processes cannot be compared or hashed",
            "the same process is a different object before and after a step",
            "compare identities, as in a.id == b.id, or compare fields",
        ),
        "class-parameter": ErrorTemplate(
            "{name} is the default of a parameter, not its value in this run",
            "a run can override the default",
            'use self.{attribute} in the protocol; a process declares {attribute}: {type} = parameter("{attribute}")',
        ),
        "unknown-parameter": ErrorTemplate(
            "{owner}.{field} refers to the parameter {parameter}, which {protocol} does not declare",
            "a process takes its parameters from its protocol",
            "{near}",
        ),
        "parameter-kind": ErrorTemplate(
            "{owner}.{field} refers to the parameter {parameter}, which has the unsupported type {actual}",
            "process parameters must be scalars",
            "declare an int, a bool or an Enum in {protocol}",
        ),
        "parameter-type": ErrorTemplate(
            "{owner}.{field} has type {actual}, but the parameter {protocol}.{parameter} has type {wanted}",
            "the process receives the value of the protocol's parameter",
            'write {field}: {type} = parameter("{parameter}")',
        ),
        "mixed-parameter": ErrorTemplate(
            "{name} is not the same parameter in {owners}",
            "the attribute must refer to one parameter in every possible class of the receiver",
            "bind it to the same parameter, or call a method that each class defines",
        ),
        "mixed-arguments": ErrorTemplate(
            "{call} binds its arguments differently in {owners}",
            "a call passes the same positional arguments to the method of every class",
            "give these methods the same parameters with the same defaults",
        ),
        "assigned-parameter": ErrorTemplate(
            "cannot assign to the parameter {target}",
            "parameters are constant during a run",
            "store the changing value in a field",
        ),
        "two-handlers": ErrorTemplate(
            "{owner} has two handlers for {message}: {first} and {second}",
            "each message class has one handler per process",
            "merge the handlers, or use two message classes",
        ),
        "no-handler": ErrorTemplate(
            "no @receive method handles {message} in {receivers}",
            "a message without a handler would stay in flight forever",
            "write a handler, ask for it with heard(...), or send it to a class that does",
        ),
        "no-network": ErrorTemplate(
            "{protocol} sends messages but declares no network",
            "the network defines message loss, duplication, reordering and capacity",
            'write network = Bag(copies=1), network = Fifo(capacity="messages") or network = MessageSet()',
        ),
        "no-connections": ErrorTemplate(
            "the network of {protocol}, a {network}, has no connections to break",
            "it delivers messages independently, and may delay or drop any of them",
            "write network = Fifo() for a connection between each pair of processes, or remove the call",
        ),
        "handler-signature": ErrorTemplate(
            "{method} has an invalid signature for a message handler",
            "a handler takes a message and, optionally, the sender",
            "write def {method}(self, m: Vote, sender: Ref[Server]) -> None",
        ),
        "property-signature": ErrorTemplate(
            "{property} is not {kind}: {problem}",
            "",
            "write def {property}({signature}) -> bool",
        ),
        "union-inside": ErrorTemplate(
            "cannot convert {actual} to {wanted}",
            "a record converts to a union only directly, or as an item of a set or sequence",
            "annotate the value with the union type where it is created",
        ),
        "not-in-each": ErrorTemplate(
            "{value} may have type {record}, which has no field {name} of the same type as {other}.{name}",
            "only fields common to all classes of a union can be read",
            "narrow the type first: isinstance({value}, {other})",
        ),
        "kept-in-queue": ErrorTemplate(
            "the handler of {message} uses keeps=True, but the network of {protocol} is a Fifo",
            "the message would block the queue forever",
            "use a Bag, or store the message in a field and read it in an @action",
        ),
        "two-properties": ErrorTemplate(
            "{protocol} has two properties named {property}, one of them at {other}",
            "checks, traces and proofs identify properties by name",
            "rename one of them",
        ),
        "quorum-signature": ErrorTemplate(
            "{method} is not a valid @quorum method: {problem}",
            "a quorum rule is a predicate on a set",
            "write def {method}(self, some: frozenset[Acceptor]) -> bool in {protocol}",
        ),
        "quorum-of-state": ErrorTemplate(
            "the @quorum method {method} {reads}",
            "any two quorums must intersect, even if they are formed in different states",
            "use only the set and the parameters",
        ),
        "fits-signature": ErrorTemplate(
            "the @fits method {method} {does}",
            "a parameter constraint is a predicate that is evaluated once, before any state exists",
            "write def {method}(self) -> bool",
        ),
        "fits-of-state": ErrorTemplate(
            "the @fits method {method} {looks}",
            "a parameter constraint is a predicate that is evaluated once, before any state exists",
            "use only parameters and cluster sizes, such as len(self.servers)",
        ),
        "property-side-effect": ErrorTemplate(
            "{property} {does}",
            "a property must not have side effects",
            "{advice}",
        ),
        "history-effect": ErrorTemplate(
            "the @history method {function} {does}",
            "recording history must not change the protocol's behaviour",
            "write only ghost fields of the protocol",
        ),
        "history-signature": ErrorTemplate(
            "the @history method {function} has no parameter for the state before the step",
            "",
            "write def {function}(self, before: {protocol}) -> None",
        ),
        "proof-effect": ErrorTemplate(
            "the @history method {function} of a proof assigns the model's field {name}",
            "a proof must not change what the model's properties and assumptions read",
            "write only ghost fields that a proof class declares",
        ),
        "bad-premise": ErrorTemplate(
            "{property} follows from {name}, which is not a lemma declared before it",
            "a lemma or invariant may rely only on earlier lemmas, so that no reasoning is circular",
            "{advice}",
        ),
        "no-queues": ErrorTemplate(
            "under_way(..., skip=...) needs a Fifo network, but {protocol} has a {network}",
            "only a Fifo keeps its messages in order",
            "remove skip, or declare network: Network = Fifo()",
        ),
        "foreign-effect": ErrorTemplate(
            "{function} calls the process method {helper}, which {does}",
            "a protocol step may change only the protocol's fields; a process changes only in its own steps",
            "use a shared field, or make it an action of the process",
        ),
        "initial-effect": ErrorTemplate(
            "the @initial method {function} calls the process method {helper}, which {does}",
            "it can only assign fields: no process has taken a step yet, and the network is empty",
            "set a field here, and let an action of the process send the message while that field is set",
        ),
        "process-initial": ErrorTemplate(
            "@initial is not allowed on the process method {owner}.{method}",
            "an initial state describes the whole system",
            "remove the decorator, and call {method} from an @initial method of {protocol}, such as "
            "def start(self, first: Ref[{owner}]) -> None",
        ),
        "effect-out-of-order": ErrorTemplate(
            "{helper} {does}, and this expression would evaluate it twice or out of order",
            "keyword arguments, map displays and chained comparisons match Python only without side effects",
            "assign the result to a local variable first",
        ),
        "effect-in-passing": ErrorTemplate(
            "{helper} {does}, and is called for each item of a collection",
            "it is unspecified which items are evaluated, and in which order",
            "call a helper without side effects, or write a for loop",
        ),
        "no-process-offers": ErrorTemplate(
            "no process of {protocol} implements {interface}",
            "{property} applies to processes that define {members}",
            "add the missing members to a process class, or remove the property",
        ),
        "no-recorded-client": ErrorTemplate(
            "{protocol} records a client history, but has no cluster of those clients",
            "",
            "declare a cluster of the class in ClientHistory[...]",
        ),
        "missing-method": ErrorTemplate(
            "{protocol} has no method {name}, which a property that it lists needs", "", "define it: {description}"
        ),
        "bad-setting": ErrorTemplate("{setting} must be {wanted}, got {actual}"),
        "unknown-bound": ErrorTemplate("{name} in the bound {bound} is not a parameter of {protocol}", "", "{near}"),
        "process-property": ErrorTemplate(
            "@{mark} is not allowed on the process method {owner}.{method}",
            "properties and histories describe the whole system",
            "move it to {protocol} and iterate over the cluster",
        ),
        "protocol-handler": ErrorTemplate(
            "@{mark} is not allowed on the protocol method {owner}.{method}",
            "only processes receive messages",
            "make it a method of the process that receives the message",
        ),
        "protocol-restart": ErrorTemplate(
            "@{mark} is not allowed on the protocol method {owner}.{method}",
            "only processes crash and restart",
            "make it a method of the process that restarts",
        ),
        "two-restarts": ErrorTemplate(
            "{owner} has two @restart methods: {first} and {second}",
            "a process restarts once per crash, and their order would be undefined",
            "merge them, or override {first} and call super().{first}()",
        ),
        "step-result": ErrorTemplate(
            "the step {method} returns {actual}",
            "the return value of a step would be ignored",
            "write -> None, or use @invariant if it is a property",
        ),
        "no-clusters": ErrorTemplate(
            "the cluster {name} does not declare its process class",
            "",
            "write {name}: Cluster[Server] = cluster(3)",
        ),
        # names
        "unknown-name": ErrorTemplate("{name} is not defined here", "", "{near}"),
        "unknown-attribute": ErrorTemplate("{owner} has no {name}", "", "{near}"),
        "unknown-call": ErrorTemplate(
            "{name} cannot be called in a model",
            "only the model's own functions and some of Python's can be compiled",
            "{advice}",
        ),
        "undeclared-field": ErrorTemplate(
            "{owner} does not declare the field {name}",
            "the state consists only of declared fields",
            "{near}",
        ),
        "mutable-global": ErrorTemplate(
            "{name} is a mutable {type}",
            "it outlives the step, and the checker cannot tell here that it never changes",
            "make it a tuple, a frozenset or a Map, or a field",
        ),
        # immutability
        "in-place": ErrorTemplate(
            "cannot modify a {type} in place",
            "only a list, a set, a dict and the values of a Map can change",
            "{advice}",
        ),
        "mutable-expected": ErrorTemplate(
            "{name} is declared with a {kind}, but this value may have another type",
            "Python would keep that type, which lacks the methods of a {kind}",
            "write {kind}(...) around the value",
        ),
        "foreign-field": ErrorTemplate(
            "cannot assign to {target} outside {owner}",
            "a step may assign only fields of self, and a property may assign none",
            "assign it in a method of {owner}{initial}",
        ),
        "not-assignable": ErrorTemplate("cannot assign to {target}", "", "assign a field of self or a local variable"),
        # types
        "type-mismatch": ErrorTemplate("{name} expects {wanted}, got {actual}"),
        "no-common-type": ErrorTemplate(
            "{left} and {right} have no common type", "an expression must have the same type in every state"
        ),
        "never-equal": ErrorTemplate("{left} can never equal {right}", "", "compare values of the same type"),
        "not-bool": ErrorTemplate("expected a bool, got {actual}", "", "{advice}"),
        "optional-misuse": ErrorTemplate(
            "{call} is used as a condition, but returns no value",
            "its result is always None, which is false",
            "return a bool, or make the call on its own line",
        ),
        "no-order": ErrorTemplate("{values} have no order", "{reason}", "{advice}"),
        "no-operator": ErrorTemplate("unsupported operand types: {left} {operator} {right}", "", "{advice}"),
        "no-index": ErrorTemplate("{actual} does not support this subscript", "", "{advice}"),
        "no-tuple": ErrorTemplate(
            "{value} is used as a tuple",
            "{kind} does not produce a tuple, so Python cannot compare or concatenate the result with one",
            "write tuple({value})",
        ),
        "gone-through": ErrorTemplate(
            "the iterator {name} is already consumed",
            "the result of {kind} can be iterated over only once",
            "write {name} = tuple({kind}(...))",
        ),
        "not-a-collection": ErrorTemplate("{actual} is not iterable", "", "use a set, a sequence, a map or a range"),
        "wrong-arguments": ErrorTemplate("{function} expects {wanted}, got {actual}"),
        # control
        "recursion": ErrorTemplate(
            "{function} calls itself{through}",
            "every step must have a static bound on its length",
            "use for, or all, any, sum, max over a generator",
        ),
        "outside-subset": ErrorTemplate("{construct} is not supported in a model", "{reason}", "{advice}"),
        "no-value": ErrorTemplate(
            "{function} does not always return a value",
            "some path ends without a return statement",
            "return a value on every path",
        ),
        # forbidden dependencies
        "order-dependent": ErrorTemplate(
            "cannot show that the result is independent of the order of {iterable}",
            "the iteration order of a set or map is unspecified",
            "{advice}",
        ),
        "ghost-in-guard": ErrorTemplate(
            "{function} reads the ghost state {name}",
            "ghost state exists for properties and must not affect the protocol's behaviour",
            "use {name} only in properties and to update ghost fields",
        ),
        "guard-after-change": ErrorTemplate(
            "this guard is always false after the assignment to {field} on line {line}",
            "a guard sees the assignments that the step has already made",
            "write require(...) above the assignment",
        ),
        "fault-in-step": ErrorTemplate(
            "{function} asks whether a process is down",
            "a step cannot observe a crash; a real process only notices that messages stop",
            "use is_down(...) only in properties, history methods and recovery goals",
        ),
        "faulty-in-step": ErrorTemplate(
            "{function} asks whether a process is faulty",
            "a correct process cannot tell who is Byzantine",
            "use is_faulty(...) only in properties, history methods and recovery goals",
        ),
        "lost-writes-in-step": ErrorTemplate(
            "{function} asks whether a process has lost writes, or reads its backup",
            "a process cannot tell a lost or restored disk from one that it never wrote",
            "use has_lost_writes(...) and backups only in properties, history methods and the conditions of faults",
        ),
        "forged-messages": ErrorTemplate(
            "{function}(...) cannot see the messages of Byzantine processes",
            "they count as sent without being stored",
            "write {function}(..., correct_only=True) for those of correct processes",
        ),
        # quorum receive and sync points
        "heard-network": ErrorTemplate(
            "heard(...) needs a MessageSet, but {protocol} has a {network}",
            "only a MessageSet keeps every message that has been sent",
            "write network = MessageSet(), or receive the messages with @receive",
        ),
        "heard-argument": ErrorTemplate(
            "heard expects a message, or a message class with an optional where=, got {actual}",
            "",
            "write heard(self, Vote(1)) or heard(self, Vote, where=lambda m: m.round == 1), with Vote a @message",
        ),
        "heard-pattern": ErrorTemplate(
            "where= has a side effect or a guard, or depends on heard(...)",
            "it is unspecified for which messages it is evaluated",
            "test only the message and the fields; for a nested quorum, write any(... for value in ...) around both",
        ),
        "heard-place": ErrorTemplate(
            "heard(...) is reached from {function}, which is {role}",
            "which messages a process has received is known only to the guards of its own actions and handlers",
            "require it in an action that records the outcome in a field; a property can also use sent(...)",
        ),
        "heard-not-monotone": ErrorTemplate(
            "{use} may make a guard false when more messages arrive",
            "heard(...) has every message sent so far, but a real process may have received only some",
            "{advice}",
        ),
        "heard-escapes": ErrorTemplate(
            "this line {does}, using the result of heard(...)",
            "heard(...) has every message sent so far, so it may only decide whether a step is enabled",
            "make the value a parameter of the action and require that it was heard, as in "
            "require(voters <= heard(...)); or collect the messages with @receive",
        ),
        "heard-branch": ErrorTemplate(
            "heard(...) decides here whether line {line} runs, which {does}",
            "heard(...) has every message sent so far, so the case in which fewer have arrived would be lost",
            "write require(...) with this condition, and make the other case an action without it",
        ),
        "heard-may-fail": ErrorTemplate(
            "{use} may fail, and heard(...) decides whether it does",
            "heard(...) has every message sent so far, so a failure with fewer would be missed",
            "compute it before the guard, test its index or value first, or use get(key, default) or default=",
        ),
        "heard-foreign": ErrorTemplate(
            "{use} fails for a process of {cluster}, which heard(...) may contain",
            "that cluster can send or forge the message",
            "count only some senders: heard(...) & self.members(Voter); or override is_quorum",
        ),
        "heard-subclass": ErrorTemplate(
            "heard(...) looks for {message}, but the model also uses its subclass {subclass}",
            "heard counts only messages of the exact class",
            "give both a common base class that is never sent, and write heard(self, A) | heard(self, B)",
        ),
        "nested-signature": ErrorTemplate(
            "the field {field} of {message} contains the signed message {signed}",
            "a forged {message} could then contain a {signed} that its author never sent",
            "send only the statement, such as a round and value, and require len(heard(self, {signed}(...))) >= k",
        ),
        "forwarded-signature": ErrorTemplate(
            "a Byzantine process could forward this signed {message} to a handler of {receiver}",
            "forwarding is modelled only for heard(...), so those deliveries would be missed",
            "use heard(...) in place of the handler, or broadcast it to every {receiver} on a MessageSet",
        ),
        "sync-place": ErrorTemplate(
            "sync(...) is reached from {function}, which is {role}",
            "only an action or handler of a process writes to its disk and can be interrupted",
            "remove it, or move it to the action or handler that makes the write",
        ),
        "guard-after-sync": ErrorTemplate(
            "this guard can run after the sync point {sync}",
            "a step that has reached the disk cannot be disabled any more",
            "move the guard before the first sync(self), or write if ...: return",
        ),
        "no-clocks": ErrorTemplate(
            "{protocol} has timers, but {count} Clocks among its faults",
            "the order in which timers expire depends on how far their clocks can drift apart",
            "declare it once, in percent: faults: Faults = (Clocks(drift=1), ...)",
        ),
        "timer-place": ErrorTemplate(
            "a timer cannot be in {where}", "a timer runs in one field, on the clock of one process", "{advice}"
        ),
        "timer-default": ErrorTemplate(
            "the timer {name} must be a Timer | None that starts as None",
            "only a step can start a timer, and it becomes None when it expires",
            "write {name}: Timer | None = volatile(None), and start it in an action or a @restart method",
        ),
        "timer-map-default": ErrorTemplate(
            "each timer of {name} must be a Timer | None that starts as None",
            "only a step can start a timer, and it becomes None when it expires",
            "write {name}: Map[Ref[Peer], Timer | None] = volatile(every(None))",
        ),
        "timer-start": ErrorTemplate(
            "a timer is started {where}",
            "a timer starts on the clock of the process that takes the step",
            "write self.lease = Timer(duration) in an action, a handler or a method that they call",
        ),
        "timer-copy": ErrorTemplate(
            "this may copy a running timer to {name}, but the entries of a map share theirs with nothing",
            "an entry can only be started with Timer(duration), stopped with None, and tested",
            "leave the timer where it is, and note in a set of peers for whom it counts",
        ),
        "timer-read": ErrorTemplate(
            "timers cannot be compared, collected or inspected",
            "a model sees only whether a timer runs, and not its deadline or its remaining time",
            "test it with `is None`; to act before it expires, start a shorter timer with it",
        ),
        "outlasts-place": ErrorTemplate(
            "outlasts(...) is used outside a lemma or invariant that is a method of the protocol",
            "it states what the checker knows about deadlines, which no process can observe",
            "test whether a timer runs with `is not None`",
        ),
        "fault-condition": ErrorTemplate(
            "{fault}(when=...) names {method}, which {problem}",
            "the condition of a fault is a protocol method that takes the process",
            'write def may_fail(self, process: {process}) -> bool, and when="may_fail"',
        ),
        "network-in-guard": ErrorTemplate(
            "{function} reads the messages in flight",
            "a step can observe only fields and the message that it receives, not the whole network",
            "use under_way(...) only in properties and to update ghost fields",
        ),
    }
)


def suggest_name(name: str, known: Sequence[str]) -> str:
    """Suggest a similar name. Return "" if none is close and there are too many to list."""
    advice = suggest_names(name, list(known))
    return advice if advice.startswith("did you mean") or len(known) <= _MAX_LISTED_NAMES else ""


_MAX_LISTED_NAMES = 12


def make_error(code: str, place: Place, **details: str) -> ModelError:
    """Build the error for a code by filling in its templates."""
    what, because, instead = (text.format(**details) for text in ERROR_TEMPLATES[code])
    return ModelError(code, what, place=place, because=because, instead=instead)


def unsupported(place: Place, construct: str, reason: str, advice: str) -> ModelError:
    """Return the error for a construct that cannot be translated exactly."""
    return make_error("outside-subset", place, construct=construct, reason=reason, advice=advice)


def unknown_keys(place: Place, problem: str) -> ModelError:
    """Return the error for an `every(...)` whose keys no type gives."""
    return ModelError(
        "unknown-call",
        f"cannot tell which keys every(...) has: {problem}",
        place=place,
        because="it takes them from the declared type of a field, parameter, result or variable",
        instead="declare it, as in votes: Map[Node, bool] = every(False), or name the keys: Map({k: 0 for k in ...})",
    )


class ModelErrors(ModelError):
    """Several independent model errors. The exception describes the first, and `others` has the rest in order."""

    def __init__(self, found: list[ModelError]) -> None:
        first, *others = found
        super().__init__(first.code, first.what, place=first.place, because=first.because, instead=first.instead)
        self.others = tuple(others)
