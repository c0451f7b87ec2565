"""Generate the source of a model from the grammar.

Fields and helpers are declared when an expression first needs them, so a model has no unused parts. A step ends by
copying its local variables to `out` fields, which makes every value that it computed part of the successor state.
"""

import itertools
import re
from dataclasses import replace
from random import Random

from hypothesis import strategies as st

from .everyday import EverydayRules
from .grammar import COMPOUNDS, CONTAINERS, HOLE, KEYS, LITERALS, RECORDS, admits, find_rules, parse_type
from .idioms import IdiomRules
from .source import (
    BASES,
    BOOL,
    BUILTIN,
    HEADER,
    INT,
    NONE,
    REF,
    STMT,
    NotApplicableError,
    Scope,
    annotate,
    default,
    is_mutable,
    optional,
    suite,
)


def programs(shrinkable=False):
    """Return a strategy for model source. Shrinkable examples cost more to draw and resemble each other more."""
    # Hypothesis mixes constants of the imported modules into integers. A seed of booleans is the same in every run.
    seeded = st.tuples(*[st.booleans()] * 40).map(bytes).map(Random)
    return (st.randoms() if shrinkable else seeded).map(lambda random: Generator(random).program())


class Generator(EverydayRules, IdiomRules):
    """The generator of one model."""

    def __init__(self, random):
        self.random = random
        self.numbers = itertools.count()
        self.fields = {}
        self.helpers = []
        self.helper_budget = 2
        self.members_of = {name: [] for name in ("module", "Value", *BASES, "Model")}
        self.payload = None
        # With few types in one model, its statements often meet in the same variables.
        self.palette = [INT, BOOL]
        for _ in range(2):
            type_ = self.new_type(2)
            self.palette += [type_, type_, *type_[1:]]
        self.hears, self.syncs = self.chance(0.15), self.chance(0.12)

    def chance(self, probability):
        return self.random.randrange(100) >= 100 * (1 - probability)

    def pick(self, options):
        options = list(options)
        if not options:
            raise NotApplicableError
        return self.random.choice(options)

    def new_name(self, prefix):
        return f"{prefix}{next(self.numbers)}"

    # Types

    def new_type(self, depth):
        if not self.chance((0, 0.2, 0.8)[depth]):
            return (self.pick(("int",) * 5 + KEYS + RECORDS),)
        head, item = self.pick((*CONTAINERS, "list", "mdict")), self.new_type(depth - 1)
        if head in ("map", "mdict", "pair"):
            return (head, (self.pick(("int", *KEYS)),), item)
        if head in ("set", "mset") and not admits("E", item):
            return ("seq", item)
        return optional(item) if head == "opt" else (head, item)

    def pick_type(self, variable="T"):
        if variable == "K" and self.chance(0.5):
            return (self.pick(KEYS[1:]),)
        return self.pick(type_ for type_ in self.palette if admits(variable, type_))

    def resolve(self, pattern, bindings):
        head, *parts = pattern
        if head.isupper():
            if head not in bindings:
                bindings[head] = self.pick_type(head)
            return bindings[head]
        parts = [self.resolve(part, bindings) for part in parts]
        return optional(*parts) if head == "opt" else (head, *parts)

    # Expressions

    def fill(self, scope, source, **bindings):
        """Fill the holes of a piece of source."""

        def fill_hole(match):
            type_ = self.resolve(parse_type(match[2]), bindings)
            return getattr(self, type_[0])(scope, *type_[1:]) if match[1] else self.generate(scope, type_)

        return HOLE.sub(fill_hole, source)

    def generate(self, scope, type_):
        """Return source of the given type."""
        is_value = admits("T", type_)
        is_leaf = scope.depth <= 0 or (is_value and self.chance(0.3))
        if (is_leaf or not is_value) and self.chance(0.8) and (name := self.variable(scope, type_)):
            return name
        return self.expand(scope, type_, LITERALS if is_leaf else COMPOUNDS)

    def expand(self, scope, type_, table):
        """Apply a rule for a type, from this table if it has one."""
        is_value = admits("T", type_)
        rules = list(find_rules(table, type_) or find_rules(LITERALS + COMPOUNDS, type_))
        while rules:
            (index,) = self.random.choices(range(len(rules)), [rule.weight for rule, _ in rules])
            rule, bindings = rules.pop(index)
            is_free = type_ == STMT or (HOLE.fullmatch(rule.source) and not is_value) or self.chance(0.15)
            try:
                return self.fill(scope if is_free else replace(scope, depth=scope.depth - 1), rule.source, **bindings)
            except NotApplicableError:
                continue
        raise NotApplicableError

    def variable(self, scope, type_):
        """Return a local variable or a field of a type, or None."""
        names = [name for name, known in scope.names.items() if known == type_]
        has_field = scope.process and admits("T", type_) and default(type_)
        if names and (not has_field or self.chance(0.7)):
            return self.pick([*names, names[-1]])
        if not has_field:
            return None
        fields = [name for name, known in self.fields.items() if known == type_]
        if not fields or (len(fields) == 1 and self.chance(0.4)):
            ints, length = self.pick(("Signed", "Signed", "Bounded", "Bounded", "Small")), self.pick((2, '"length"'))
            fields = [self.new_field("f", type_, ints, length)]
            self.fields[fields[0]] = type_
        return f"{scope.process}.{self.pick(fields)}"

    def new_field(self, prefix, type_, ints, length):
        name = self.new_name(prefix)
        self.members_of["Base"].insert(0, f"{name}: {annotate(type_, ints, length)} = durable({default(type_)})")
        return name

    def need(self, condition):
        if not condition:
            raise NotApplicableError

    def identity(self, scope):
        return f"{scope.process}.id" if scope.process else "me"

    def members(self, scope):
        return f"{scope.process}.members(Node)" if scope.process else "frozenset({me})"

    def peers(self, scope):
        self.need(scope.process)
        return f"{scope.process}.peers"

    def quorum(self, scope):
        self.need(scope.process)
        return self.fill(scope, scope.process + ".is_quorum(<set[ref]>)")

    def present(self, scope, type_):
        self.need(scope.effects and not self.syncs)
        return self.fill(scope, "present(<opt[T]>)", T=type_)

    def narrowing(self, scope):
        """Return a condition that narrows an optional or a union, and the scope in which it is true."""
        type_ = self.pick_type()
        type_ = type_ if type_ == ("union",) else optional(type_)
        name, inner = self.variable(scope, type_), scope.child()
        self.need(name)
        # The parentheses mark the entry as an expression, which cannot be assigned.
        inner.names[f"({name})"] = type_[1] if type_[0] == "opt" else ("entry",)
        if type_[0] == "opt" and self.chance(0.4):
            return name, inner
        return f"{name} is not None" if type_[0] == "opt" else f"isinstance({name}, Entry)", inner

    def narrow(self, scope, type_):
        test, inner = self.narrowing(scope)
        return f"({self.generate(inner, type_)} if {test} else {self.generate(scope, type_)})"

    def bind(self, scope, type_, unpack=True):
        """Add a loop variable to a scope. It may hide another variable, or reuse the name of an earlier loop's."""
        if unpack and type_[0] == "pair" and self.chance(0.7):
            return f"({self.bind(scope, type_[1])}, {self.bind(scope, type_[2])})"
        same = [name for name, known in scope.names.items() if known == type_ and name.isidentifier()]
        name = self.pick(same) if same and self.chance(0.1) else self.new_name("x")
        if "i" not in scope.names and self.chance(0.5):
            name = "i"
        scope.names[name] = type_
        return name

    def clause(self, scope, kind, item=None):
        item = item or self.pick_type()
        if self.chance(0.15):
            item = ("pair", self.pick_type("K"), item)
        source = self.generate(scope, (kind, item))
        return f"for {self.bind(scope, item)} in {source}"

    def comprehension(self, scope, kind, *types):
        inner, clauses = scope.child(effects=False, assigns=False), []
        for _ in range(1 + self.chance(0.15)):
            clauses.append(self.clause(inner, kind[0], types[0] if self.chance(0.4) else None))
            if self.chance(0.4):
                clauses.append(self.fill(inner, "if <test>"))
        return " ".join([": ".join(self.generate(inner, type_) for type_ in types), *clauses])

    def entries(self, scope, kind, key, value):
        inner = scope.child(effects=False, assigns=False)
        source, name = self.generate(inner, (*kind, key)), self.bind(inner, key)
        return f"{name}: {self.generate(inner, value)} for {name} in {source}"

    def key(self, scope, item, result):
        inner = scope.child(effects=False, assigns=False)
        return f"lambda {self.bind(inner, item, unpack=False)}: {self.generate(inner, result)}"

    # Helpers and inheritance

    def call(self, scope, type_):
        """Call a helper. Only finished helpers are reused, so there is no recursion."""
        usable = [
            (source, bindings)
            for source, bindings, body in self.helpers
            if body.returns == type_ and body.effects <= scope.effects and (scope.process or not body.process)
        ]
        source, bindings = self.pick(usable) if usable else self.new_helper(scope, type_)
        return self.fill(scope, source.replace("self.", f"{scope.process}."), **bindings)

    def new_helper(self, scope, type_):
        self.need(self.helper_budget)
        self.helper_budget -= 1
        name, is_method = self.new_name("h"), scope.process and (type_ == NONE or self.chance(0.7))
        bindings = {variable: self.pick_type() for variable in "TU"[: self.pick((0, 1, 1, 2))]}
        names = {variable.lower(): known for variable, known in bindings.items()}
        parameters = [f"{each}: {annotate(known)}" for each, known in names.items()]
        arguments = [f"<{variable}>" for variable in bindings]
        if self.chance(0.2):
            arguments = [f"{variable.lower()}=<{variable}>" for variable in reversed(bindings)]
        if self.chance(0.15):
            names["n"] = INT
            parameters.append("n: int = 1")
            arguments += ["n=<int>"] * self.chance(0.5)
        effects = bool(is_method and scope.effects and (type_ == NONE or self.chance(0.4)))
        body = Scope("self" if is_method else None, names, 1, effects, type_, nesting=1)
        if is_method:
            is_property = not names and type_ != NONE and self.chance(0.4)
            self.define_method(name, parameters, body, is_property)
            source = f"self.{name}" + ("" if is_property else f"({', '.join(arguments)})")
        else:
            source = self.define_function(name, parameters, arguments, body)
        self.helpers.append((source, bindings, body))
        return source, bindings

    def define_function(self, name, parameters, arguments, scope):
        """Define a plain function, a static method or a class method, and return the source of a call."""
        lines = self.body(scope.child())
        if re.search(r"\bme\b", "\n".join(lines)):
            parameters, arguments = ["me: Ref[Node]", *parameters], ["<ref>", *arguments]
        owner = self.pick(("Value", "Base")) if self.chance(0.7 if scope.returns == ("symbol",) else 0.2) else "module"
        decorator = "" if owner == "module" else self.pick(("@staticmethod\n", "@classmethod\n"))
        signature = ", ".join(["cls"] * ("class" in decorator) + parameters)
        self.members_of[owner].append(suite(f"{decorator}def {name}({signature}) -> {annotate(scope.returns)}", *lines))
        return f"{owner}.{name}({', '.join(arguments)})".removeprefix("module.")

    def define_method(self, name, parameters, scope, is_property=False):
        """Define a method in `Base`, and override it in some subclasses, which call the inherited one."""
        header = "@property\n" * is_property + f"def {name}({', '.join(['self', *parameters])})"
        owners = ["Base", *(each for each in list(BASES)[1:] if not is_property and self.chance(0.25))]
        for number, owner in enumerate(owners):
            inner, lines = scope.child(), []
            if number:
                start = f"{self.pick(owners[1 : number + 1])}, self" if self.chance(0.5) else ""
                lines = [f"super({start}).{name}({', '.join(scope.names)})"]
                if self.chance(0.15):
                    lines = [f"Base.{name}({', '.join(['self', *scope.names])})"]
                if scope.returns != NONE:
                    lines = [f"{self.new_local(inner, scope.returns)} = {lines[0]}"]
            self.members_of[owner].append(suite(f"{header} -> {annotate(scope.returns)}", *lines, *self.body(inner)))

    def body(self, scope):
        if scope.returns == NONE:
            return [self.assign(scope), *self.block(scope, 0, 1)]
        return [*self.block(scope, 0, 1), f"return {self.generate(scope, scope.returns)}"]

    def override_builtins(self):
        """Override members that the model inherits from `Process` and uses."""
        text = "\n".join(itertools.chain(*self.members_of.values()))
        for name, header in (
            ("peers", "@property\ndef peers(self) -> frozenset[Ref[Node]]"),
            ("is_quorum", "def is_quorum(self, members: frozenset[Ref[Node]]) -> bool"),
        ):
            if f".{name}" in text and self.chance(0.2):
                value = "frozenset(<set[ref]>)" if name == "peers" else "len(members) > <int>"
                self.members_of["Node"].append(
                    suite(header, self.fill(Scope(depth=0, assigns=False), f"return {value}"))
                )

    # Statements

    def block(self, scope, least, most):
        return [self.generate(scope, STMT) for _ in range(self.random.randint(least, most))]

    def new_local(self, scope, type_):
        name = self.new_name("v")
        scope.names[name] = type_
        return name

    def unshared(self, source, type_):
        """Usually copy a mutable value, because most changes of a shared one are rejected."""
        return f"deepcopy({source})" if is_mutable(type_) and admits("T", type_) and self.chance(0.6) else source

    def declare(self, scope):
        type_ = self.pick_type()
        if type_[0] == "map" and self.chance(0.3):
            type_ = ("dict", *type_[1:])
        elif self.chance(0.02):
            type_ = ("iter", type_)
        is_literal = self.chance(0.25)
        value = self.expand(scope, type_, LITERALS) if is_literal else self.generate(scope, type_)
        value = self.unshared(value, type_)
        annotation = (
            f": {annotate(type_)}" if admits("T", type_) and self.chance(0.7 if "mdict" in str(type_) else 0.2) else ""
        )
        return f"{self.new_local(scope, type_)}{annotation} = {value}"

    def declare_uniform(self, scope):
        """Declare a variable with an `every(...)` in its value."""
        key, item = self.pick_type("K"), self.pick_type()
        head = self.pick(("map", "map", "mdict"))
        table = (head, key, item)
        spelled = f"{'Map' if head == 'map' else 'dict'}[{annotate(key, 'Small')}, {annotate(item)}]"
        type_, annotation, source = self.pick(
            [
                (table, spelled, "every(<T>)"),
                (("pair", INT, table), f"tuple[int, {spelled}]", "(<int>, every(<T>))"),
                (("list", table), f"list[{spelled}]", "[every(<T>), every(<T>)]"),
                (("opt", table), f"{spelled} | None", "every(<T>) if <test> else None"),
                (("map", BOOL, table), f"Map[bool, {spelled}]", "every(every(<T>))"),
            ]
        )
        value = self.fill(scope, source, T=item)
        return f"{self.new_local(scope, type_)}: {annotation} = {value}"

    def target(self, scope, accepts=bool):
        """Return an assignable name and its type."""
        names = [(name, type_) for name, type_ in scope.names.items() if name.isidentifier() and accepts(type_)]
        # Changing what the enclosing loop or condition reads tests lazy evaluation and narrowing.
        fields = [(f"self.{name}", type_) for name, type_ in self.fields.items() if scope.effects and accepts(type_)]
        read = [each for each in names + fields if re.search(rf"(?<!for )\b{each[0]}\b", scope.header)]
        if read and self.chance(0.6):
            return self.pick(read)
        if not scope.effects or (names and self.chance(0.6)):
            return self.pick(names)
        type_ = self.pick(type_ for type_ in self.palette if accepts(type_) and default(type_))
        return self.variable(Scope(), type_), type_

    def assign(self, scope):
        name, type_ = self.target(scope)
        if type_[0] == "opt" and self.chance(0.5):
            return self.fill(scope, f"{name} = {self.pick(('None', '<T>'))}", T=type_[1])
        if type_[0] in ("map", "mdict") and name.startswith("self.") and self.chance(0.3):
            return self.fill(scope, f"{name} = every(<T>)", T=type_[-1])
        value = self.unshared(self.generate(scope, type_), type_)
        return f"{self.new_local(scope, type_)} = {name} = {value}" if self.chance(0.1) else f"{name} = {value}"

    def update(self, scope):
        name, type_ = self.target(scope, lambda type_: find_rules(COMPOUNDS, ("update", type_)))
        return f"{name} {self.generate(scope, ('update', type_))}"

    def alias(self, scope):
        """Give a value a second name, then update or assign one of the two."""
        first = self.declare(scope) + "\n" if self.chance(0.5) else ""
        name, type_ = [*scope.names.items()][-1] if first else self.target(scope, lambda type_: len(type_) > 1)
        change = self.fill(scope, "<update[T]>" if find_rules(COMPOUNDS, ("update", type_)) else "= <T>", T=type_)
        other = self.new_local(scope, type_)
        return f"{first}{other} = {name}\n{self.pick((name, other))} {change}"

    def unpack(self, scope):
        (first, one), (second, other) = (self.target(scope, lambda type_: admits("T", type_)) for _ in range(2))
        return self.fill(scope, f"{first}, {second} = <pair[T,U]>", T=one, U=other)

    def branch(self, scope):
        self.need(scope.nesting < 2)
        other = scope.child(nesting=scope.nesting + 1, depth=1)
        test, then = self.narrowing(other) if self.chance(0.3) else (self.fill(scope, "<test>"), other.child())
        text = suite(f"if {test}", *self.block(replace(then, header=test), 1, 2))
        return text + "\n" + suite("else", *self.block(other, 1, 1)) if self.chance(0.4) else text

    def declare_in_branches(self, scope):
        """Assign a new variable in both branches, unless one of them leaves."""
        type_, name = self.pick_type(), self.new_name("v")
        leave = "continue" if scope.in_loop else "return" if scope.returns == NONE else "return <U>"
        others = [f"{name} = <T>", leave, suite("if <test>", leave) + f"\n{name} = <T>"]
        others += [f"{name} = None"] * 3 * (type_[0] == "opt")
        then, other = self.random.sample([others[0], self.pick(others)], 2)
        source = f"{suite('if <test>', then)}\n{suite('else', other)}"
        text = self.fill(replace(scope, depth=1), source, T=type_, U=scope.returns)
        scope.names[name] = type_
        return text

    def loop(self, scope):
        self.need(scope.nesting < 2)
        inner = scope.child(nesting=scope.nesting + 1, in_loop=True)
        kind = "each" if self.chance(0.15) else "iter"
        header = self.clause(inner, kind)
        inner = replace(inner, depth=1, header=header)
        if kind == "each" or self.chance(0.5):
            return suite(header, *self.block(inner, 1, 2))
        # A checksum makes the number and the order of the iterations visible.
        total = self.new_local(scope, INT)
        lines = [self.fill(replace(inner, depth=0), f"{total} = ({total} * 2 + <int>) % 7"), *self.block(inner, 1, 2)]
        return f"{total} = 1\n" + suite(header, *lines)

    def jump(self, scope):
        if scope.in_loop and self.chance(0.7):
            jump = self.pick(("break", "continue"))
        elif scope.returns == NONE:
            jump = self.pick(("return", "return None", "return <@perform>"))
        else:
            jump = "return <T>"
        return self.fill(scope, suite("if <test>", jump), T=scope.returns)

    def perform(self, scope):
        self.need(scope.effects)
        return self.call(scope, NONE)

    def sync(self, scope):
        self.need(scope.effects and self.syncs)
        return "sync(self)"

    def pattern_of(self, scope, payload):
        inner = scope.child(effects=False, assigns=False, depth=1)
        inner.names["note.item"] = payload
        return self.fill(inner, "lambda note: <test>")

    def guard(self, scope):
        self.need(scope.effects and not self.syncs)  # a guard cannot follow a sync point
        if self.chance(0.5):
            return self.fill(scope, "require(<test>)")
        test, inner = self.narrowing(scope)
        scope.names.update(inner.names)
        return f"require({test})"

    def send(self, scope):
        self.need(scope.effects)
        self.payload = self.payload or self.pick_type(self.pick("EET"))
        return self.fill(scope, self.pick(("self.send(<ref>, Note(<T>))", "self.broadcast(Note(<T>))")), T=self.payload)

    # The model

    def step(self, header, scope, most):
        lines = [self.declare(scope), *self.block(scope, 0, most)]
        lines += [self.assign(scope), "sync(self)"] if self.syncs and self.chance(0.5) else []
        for name, type_ in scope.names.items():
            if name.startswith("v"):
                lines.append(self.observe(name, type_))
        self.members_of["Node"].append(suite(header, *lines))

    def observe(self, name, type_):
        """Return a statement that stores a local variable in a new field."""
        if type_[0] == "iter":
            name, type_ = f"(tuple({name}), sum(1 for _ in {name}))", ("pair", ("seq", type_[1]), INT)
        elif type_[0] == "dict":
            keys = self.generate(Scope(), ("keys", type_[1]))
            name = f"Map({{key: {name}[key] if key in {name} else None for key in {keys}}})"
            type_ = ("map", type_[1], optional(type_[2]))
        elif is_mutable(type_):
            name = f"deepcopy({name})"
        return f"self.{self.new_field('out', type_ if default(type_) else optional(type_), 'Wide', 5)} = {name}"

    def invariant(self):
        scope = Scope("node", effects=False, assigns=False)
        if self.chance(0.4):
            scope.process = self.fill(replace(scope, depth=0), "self.nodes[node.id if <bool> else only(node.peers)]")
        return self.fill(scope, f"return {self.pick(('all', 'any'))}(<bool> for node in self.nodes)")

    def quorum_steps(self):
        """Define a step that sends, and one that it may enable."""
        scope = Scope(depth=1, effects=False, assigns=False)
        self.members_of["Node"].append(suite("@action\ndef announce(self) -> None", self.send(Scope(depth=0))))
        guard = self.fill(scope.child(depth=2), "require(<enough[T]>)", T=self.payload)
        effect = f"self.{self.new_field('out', BOOL, 'Wide', 5)} = True"
        self.members_of["Node"].append(suite("@action\ndef upon(self) -> None", guard, effect))

    def faults(self):
        """Return the faults that the model's steps can notice, and define a restart method for a crash."""
        faults = ["Byzantine()"] * (self.hears and self.chance(0.5))
        if self.syncs:
            faults.append(self.pick(("Crash()", "Crash()", "Crash(stays_down=True)")))
            scope = Scope(names={"kept": BOOL}, depth=0)
            self.syncs = False  # a restart has no sync points
            if self.chance(0.5):
                self.members_of["Node"].append(
                    suite("@restart\ndef recover(self, kept: bool) -> None", self.assign(scope))
                )
        return [f"faults = ({', '.join(faults)},)"] if faults else []

    def program(self):
        """Return the source of a module that defines the protocol `Model`."""
        model = self.members_of["Model"]
        model += ["nodes: Cluster[Node] = cluster(2)", "top: int = 3", "length: int = 3"]
        names = {"a": self.pick_type("K")} if self.chance(0.25) else {}
        parameters = "".join(f", {name}: {annotate(type_, 'Small')}" for name, type_ in names.items())
        self.step(f"@action\ndef step(self{parameters}) -> None", Scope(names=names), 3)
        if self.hears:
            self.quorum_steps()
        if self.payload:
            is_signed = self.hears and self.chance(0.2)
            self.members_of["module"].append(
                suite(
                    f"@message{'(signed=True)' * is_signed}\nclass Note", f"item: {annotate(self.payload, 'Signed', 2)}"
                )
            )
            scope = Scope(names={"m.item": self.payload, "sender": REF}, depth=1)
            self.members_of["module"].append(suite("@message\nclass Memo(Note)"))
            kinds = "Note" if self.hears else self.pick(("Note", "Note | Memo"))
            self.step(f"@receive\ndef on_note(self, m: {kinds}, sender: Ref[Node]) -> None", scope, 1)
            others = () if self.hears else ("Bag(copies=1)", "Fifo(capacity=4)")
            model.append(f"network = {self.pick(('MessageSet()', *others))}")
        model += self.faults()
        if self.chance(0.25):
            model.append(suite("@invariant\ndef holds(self) -> bool", self.invariant()))
        return self.module()

    def property_program(self):
        """Return the source of a module whose `Model` has an invariant, and a step that costs nothing to compile."""
        self.hears = self.syncs = False
        model = self.members_of["Model"]
        model += ["nodes: Cluster[Node] = cluster(2)", "top: int = 3", "length: int = 3"]
        self.members_of["Node"].append(suite("@action\ndef step(self) -> None", self.observe("True", BOOL)))
        if self.chance(0.5):
            body = [self.invariant()]
        else:
            test = self.generate(Scope("node", effects=False, assigns=False), BOOL)
            body = [suite("for node in self.nodes", suite(f"if {test}", "return False")), "return True"]
        model.append(suite("@invariant\ndef holds(self) -> bool", *body))
        return self.module()

    def module(self):
        self.override_builtins()
        bases = {"Value": "Symbol, size=2", **BASES, "Model": "Protocol"}
        classes = [suite(f"class {name}({base})", *self.members_of[name]) for name, base in bases.items()]
        text = "\n".join([*self.members_of["module"], *classes, ""])
        if self.chance(0.15):
            aliases = "".join(f"my_{name} = {name}\n" for name in sorted(set(BUILTIN.findall(text))))
            text = aliases + BUILTIN.sub(r"my_\1(", text)
        return HEADER + text
