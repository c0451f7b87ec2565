"""The generator's rules for `raise`, `combinations`, `Counter`, `deque` and `:=` in a generator."""

import re
from dataclasses import replace

from .source import BOOL, INT, suite


class IdiomRules:
    """A part of `generator.Generator`."""

    def fail(self, scope):
        error = self.pick(("AssertionError", "ValueError(<int>)", 'AssertionError(f"got { <int> }")'))
        inner = scope.child(depth=1, effects=False, assigns=False)
        return self.fill(inner, suite("if <test> and <test>", f"raise {error}"))

    def pairs(self, scope, type_):
        """Return a test of the combinations of an unordered collection. It usually treats both items alike."""
        inner = scope.child(depth=1, effects=False, assigns=False)
        source, first, second = self.generate(inner, ("sized", type_)), self.new_name("x"), self.new_name("x")
        inner.names = {first: type_, second: type_}
        test = self.fill(inner, self.pick(("<bool>", f"({first} == <T>)")), T=type_)
        swapped = re.sub(rf"\b({first}|{second})\b", lambda name: first if name[0] == second else second, test)
        operator = self.pick(("and", "or", "==", "!=", "<", "&"))
        return f"({test} {operator} {swapped}) for {first}, {second} in combinations({source}, 2)"

    def bound_item(self, scope, type_):
        """Return a generator whose item starts with `:=`."""
        inner, name = scope.child(effects=False, assigns=False), self.new_name("w")
        clause, value = self.clause(inner, "iter"), self.generate(inner, type_)
        inner.names[f"({name})"] = type_
        return f"({name} := {value}) {self.pick(('and', 'or'))} {self.generate(inner, BOOL)} {clause}"

    def witness(self, scope):
        """Use the item at which `any` or `all` stops."""
        self.need(scope.nesting < 2)
        type_, name = self.pick_type("E"), self.new_name("w")
        inner = scope.child(depth=1, effects=False, assigns=False)
        clause, value = self.clause(inner, "iter", type_), self.generate(inner, type_)
        test = self.fill(inner, f"{self.pick(('any', 'not all'))}(({name} := {value}) != <T> {clause})", T=type_)
        start = self.generate(replace(scope, depth=0), type_)
        result = self.new_local(scope, type_)
        return f"{result} = {start}\n" + suite(f"if {test}", f"{result} = {name}")

    def count(self, scope):
        name, inner = self.new_name("t"), replace(scope, depth=1)
        lines = [self.pick(("{} = Counter()", "{} = Counter(<each[K]>)")), "{}[<K>] += <int>"]
        lines += self.random.sample(["{}[<K>] -= 1", "{}[<K>] = <int>", "{}[<K>] += 1"], 1)
        read = self.pick(("{}[<K>] + len({})", "{}.total()", "sum(n > 0 for n in {}.values())"))
        text = self.fill(inner, "\n".join([*lines, read]).replace("{}", name), K=self.pick_type("K"))
        return self._store_last(scope, text, INT)

    def queue(self, scope):
        name, type_, inner = self.new_name("t"), self.pick_type("E"), replace(scope, depth=1)
        changes = ["{}.append(<T>)", "{}.appendleft(<T>)", "{}.popleft()", "{}.pop()", "{}.extend(<iter[T]>)"]
        lines = ["{} = deque(<iter[T]>)", *self.random.sample(changes, 2), "list({})"]
        return self._store_last(scope, self.fill(inner, "\n".join(lines).replace("{}", name), T=type_), ("list", type_))

    def _store_last(self, scope, text, type_):
        statements, _, value = text.rpartition("\n")
        return f"{statements}\n{self.new_local(scope, type_)} = {value}"
