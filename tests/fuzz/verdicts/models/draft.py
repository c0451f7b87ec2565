"""A protocol under construction, and its source."""

import re
from collections import Counter
from dataclasses import dataclass, field
from random import Random
from textwrap import indent

from quorate.models import language

HELPERS = ("method", "static method", "function")


def function(name, parameters, result, *body, decorators=()):
    """Return the source of a function."""
    head = [f"@{each}" for each in decorators] + [f"def {name}({', '.join(parameters)}) -> {result}:"]
    return "\n".join([*head, block(*body)])


def block(*lines):
    return indent("\n".join(lines) or "pass", "    ")


def about(name, text):
    """Return an expression over `self` as one over another variable."""
    return re.sub(r"\bself\b", name, text)


@dataclass
class Step:
    """An action or handler. Its body has the expression `level`, whose value is a `Level`."""

    name: str
    decorators: list
    parameters: list = field(default_factory=list)
    body: list = field(default_factory=list)
    level: str = "self.level"

    @property
    def is_action(self):
        return "action" in self.decorators

    def source(self):
        return function(self.name, ["self", *self.parameters], "None", *self.body, decorators=self.decorators)


@dataclass
class Role:
    """A process class or, without a `cluster`, the protocol itself.

    Features communicate through its lists of expressions over `self`, which never raise.
    """

    name: str
    cluster: str = ""
    size: int = 1
    members: list = field(default_factory=list)
    steps: list = field(default_factory=list)
    numbers: list = field(default_factory=list)
    """Integers that are never negative."""
    tests: list = field(default_factory=list)
    """Conditions on the state."""
    gates: list = field(default_factory=list)
    """Conditions that can be true only above the declared bounds."""
    views: list = field(default_factory=list)
    """Immutable values, each with its annotation."""
    facts: list = field(default_factory=list)
    """Conditions that are always true."""

    def every(self, condition):
        """Return the protocol's expression for: the condition is true in every process."""
        return f"all({about('p', condition)} for p in self.{self.cluster})" if self.cluster else condition

    def some(self, condition):
        return f"any({about('p', condition)} for p in self.{self.cluster})" if self.cluster else condition

    def source(self):
        parts = [*sorted(self.members, key=lambda text: "def " in text), *(step.source() for step in self.steps)]
        return f"class {self.name}({'Process' if self.cluster else 'Protocol'}):\n" + block(*parts)


class Draft(Random):
    """A protocol, and the seeded source of the choices that build it."""

    def __init__(self, seed):
        super().__init__(seed)
        self.protocol = Role("Model")
        self.processes = []
        self.definitions = {}
        """The module's types and functions, by name."""
        self.listed = []
        """The functions in the protocol's `invariants`."""
        self.messages = []
        """The message classes. Each has the field `level`."""
        self.top = 1
        """The highest `Level` within the declared bounds."""
        self.network = ""
        self.origin = self.protocol
        """The role whose first step chooses the levels."""
        self.copies = []
        """The roles that receive the levels of `origin`."""
        self._numbers = Counter()

    def chance(self, probability):
        return self.random() < probability

    def fresh(self, stem):
        """Return a new name."""
        self._numbers[stem] += 1
        return f"{stem}{self._numbers[stem]}"

    def role(self):
        """Choose a role that has a `level`."""
        return self.choice([self.origin, *self.copies])

    def add_process(self, name, size):
        role = Role(name, f"{name.lower()}s", size)
        self.processes.append(role)
        self.protocol.members.append(f"{role.cluster}: Cluster[{name}] = cluster({size})")
        return role

    def add_field(self, role, name, annotation, default, storage=None):
        """Declare a field and return the expression that reads it."""
        storage = storage or (self.choice(["durable", "durable", "volatile"]) if role.cluster else "shared")
        role.members.append(f"{name}: {annotation} = {storage}({default})")
        return f"self.{name}"

    def add_parameter(self, name, value):
        self.protocol.members.append(f"{name}: int = {value}")
        return f'"{name}"'

    def test(self, role):
        """Choose a condition on the fields of a role. Recent features offer the likeliest ones."""
        if self.chance(0.2):
            left, right = self.choice(role.numbers), self.choice([*role.numbers, "0", "1"])
            return f"{left} {self.choice(['==', '!=', '<', '>='])} {right}"
        (test,) = self.choices(role.tests, range(1, len(role.tests) + 1))
        return f"not ({test})" if self.chance(0.4) else test

    def bug(self, role, test=None):
        """Choose the condition of a bug. Most can be true only above the declared bounds."""
        test = test or self.test(role)
        return f"({self.choice(role.gates)} and ({test}))" if self.chance(0.9) else f"({test})"

    def helper(self, role, expression, annotation, probability=0.3):
        """Return an expression over `self`, or with this probability the call of a new helper that returns it."""
        if not self.chance(probability):
            return expression
        name, kind = self.fresh("helper"), self.choice([*HELPERS, "function", "property"])
        if kind in ("method", "property"):
            decorators = [kind] * (kind == "property")
            role.members.append(function(name, ["self"], annotation, f"return {expression}", decorators=decorators))
            return f"self.{name}" if decorators else f"self.{name}()"
        source = function(name, [f"owner: {role.name}"], annotation, f"return {about('owner', expression)}")
        if kind == "function":
            self.definitions[name] = source
            return f"{name}(self)"
        role.members.append(f"@staticmethod\n{source}")
        return f"self.{name}(self)"

    def add_invariant(self, condition, decorators=()):
        """Declare an invariant of the protocol, as a method or as a listed function."""
        name, condition = self.fresh("holds"), self.helper(self.protocol, condition, "bool", 0.2)
        if decorators or self.chance(0.6):
            decorators = ["invariant", *decorators]
            self.protocol.members.append(function(name, ["self"], "bool", f"return {condition}", decorators=decorators))
        else:
            self.definitions[name] = function(name, ["state: Model"], "bool", f"return {about('state', condition)}")
            self.listed.append(name)

    def source(self):
        classes = [role.source() for role in (*self.processes, self.protocol)]
        listed = f"\n    invariants = ({', '.join(self.listed)},)" if self.listed else ""
        body = "\n\n".join([*self.definitions.values(), *classes]) + listed
        used = sorted(set(re.findall(r"\w+", body)).intersection(language.__all__))
        imports = ["__future__ import annotations", "enum import Enum, Flag", "typing import Annotated, Literal"]
        imports.append(f"quorate.models.language import {', '.join(used)}")
        return "".join(f"from {each}\n" for each in imports) + f"\n{body}\n"
