"""The generator's rules for changes in place, accumulation, `match`, `while`, `:=` and nested functions."""

import re
from dataclasses import replace

from .grammar import COMPOUNDS, MUTABLE, find_rules
from .source import INT, annotate, is_mutable, optional, suite

# Bodies of a loop over `k, v` that update the dict `d`. The front end decides whether the order matters.
TALLIES = (
    "d[v] = d.get(v, <small>) + <small>",
    "d[v] = d.get(v, 0) - k",
    "d.setdefault(v, 0)\nd[v] += k",
    "d[v] = max(d.get(v, <small>), k)",
    "if v in d:\n    d[v] += k\nelse:\n    d[v] = k",
    "if v not in d or k < d[v]:\n    d[v] = k",
    "d[v] = 1",
    "d[v] = d.get(v, k) + 1",
)
REBUILT = ("", "if <bool>:\n    d = OTHER\n", "d = d if <bool> else OTHER\n", "for _ in range(2):\n    d = OTHER\n")
DICT_READS = ("len(DICT)", "sum(DICT.values())", "sum(DICT[each] - each for each in DICT)", "DICT.get(1, -1)")
EXTREMES = (
    "if best is None or x > best:\n    best = x",
    "if best is None:\n    best = x\nelif best >= x:\n    best = x",
    "best = x if best is None else min(x, best)",
)
# Values of different types that Python compares by content.
ALIKE = (
    ("<ballot>", "(<int>, <int>)"),
    ("<opt[ballot]>", "(<small>, <phase>)"),
    ("<opt[phase]>", "<bool>"),
    ("<bool>", "<opt[int]>"),
)


class EverydayRules:
    """A part of `generator.Generator`."""

    def location(self, scope, accepts):
        """Return a variable, a field or a part of one that can be changed in place, and its type."""
        if self.chance(0.9):  # parameters and loop variables usually have a second name
            scope = replace(scope, names={name: type_ for name, type_ in scope.names.items() if name.startswith("v")})
        name, type_ = self.target(scope, lambda type_: type_[0] in (*MUTABLE, "map") and accepts(type_))
        while (
            type_[0] in ("list", "mdict", "map") and type_[-1][0] in MUTABLE and accepts(type_[-1]) and self.chance(0.6)
        ):
            step = "[<index>]" if type_[0] == "list" else "[<K>]"
            if type_[0] == "mdict" and self.chance(0.5):
                step = ".setdefault(<K>, <T>)"
            name, type_ = name + self.fill(replace(scope, depth=0), step, K=type_[1], T=type_[-1]), type_[-1]
        return name, type_

    def mutate(self, scope):
        """Change a collection in place. Sometimes it has a second name, or a loop is iterating over it."""
        name, type_ = self.location(scope, bool)
        before, inner = "", replace(scope, depth=1)
        if self.chance(0.1):
            before = f"{self.new_local(scope, type_)} = {name}{self.pick(('', '.copy()'))}\n"
        elif self.chance(0.2):
            owner, name = name, self.new_local(scope, type_)
            before = f"{name} = {owner}\n" + "".join(f"{each}\n" for each in self.block(scope, 0, self.chance(0.3)))
        return before + self.change(inner, name, type_)

    def change(self, inner, name, type_):
        if type_[0] != "mset" and find_rules(COMPOUNDS, ("update", type_[-1])) and self.chance(0.2):
            index = self.generate(inner, ("index",) if type_[0] == "list" else type_[1])
            return f"{name}[{index}] {self.generate(inner, ('update', type_[-1]))}"
        rules = find_rules(COMPOUNDS, ("change", type_))
        ((rule, bindings),) = self.random.choices(rules, [rule.weight for rule, _ in rules])
        source = rule.source
        if is_mutable(type_[-1]) and self.chance(0.6):
            source = source.replace("<T>", "deepcopy(<T>)")
        return self.fill(inner, source.replace("{}", "\0"), **bindings).replace("\0", name)

    def change_items(self, scope):
        """Change each item of a collection through the variable of a loop."""
        name, type_ = self.location(scope, lambda each: each[0] != "mset" and each[-1][0] in MUTABLE)
        item, key = self.new_name("e"), self.new_name("k")
        forms = (("{1}", "{2}"), ("{0}, {1}", "enumerate({2})"))
        if type_[0] != "list":
            forms = (("{1}", "{2}.values()"), ("{0}, {1}", "{2}.items()"))
        header = "for {} in {}".format(*self.pick(forms)).format(key, item, name)
        return suite(header, self.change(replace(scope, depth=0, effects=False, assigns=False), item, type_[-1]))

    def rename(self, source, *names):
        """Give the variables of a template new names. Return the source and the new name of the first variable."""
        new = {name: self.new_name(name) for name in names}
        return re.sub(rf"\b({'|'.join(names)})\b", lambda match: new[match[1]], source), new[names[0]]

    def tally(self, scope):
        """Count or group the values of a dict."""
        entries = self.variable(scope, ("mdict", INT, INT))
        self.need(entries)
        body, read = self.pick(TALLIES).replace("<small>", self.pick("012")), "d.get(<int>, -1)"
        if self.chance(0.25):
            body, read = "d.setdefault(v, set()).add(k)", "len(d.get(<int>, set()))"
        loop, name = self.rename(f"d = {{}}\n{suite('for k, v in ENTRIES.items()', body)}", "d", "k", "v")
        result = self.fill(replace(scope, depth=0), read.replace("d.get", f"{name}.get"))
        return f"{loop.replace('ENTRIES', entries)}\n{self.new_local(scope, INT)} = {result}"

    def filtered_copy(self, scope):
        """Build a local dict by a comprehension, perhaps again in a branch or a loop, and read it."""
        entries = self.variable(scope, ("mdict", INT, INT))
        self.need(entries)
        first, second = (f"{{k: v for k, v in ENTRIES.items() if {each} != {self.pick('012')}}}" for each in "kv")
        lines = f"d = {first}\n" + self.pick(REBUILT).replace("OTHER", second)
        source, name = self.rename(lines, "d", "k", "v")
        result = self.pick(DICT_READS).replace("DICT", name)
        filled = self.fill(replace(scope, depth=0), source.replace("ENTRIES", entries))
        return f"{filled}{self.new_local(scope, INT)} = {result}"

    def running_extreme(self, scope):
        type_ = (self.pick(("int", "int", "ballot", "entry", "phase")),)
        items = self.fill(replace(scope, depth=1), "<set[T]>", T=type_)
        loop, name = self.rename(f"best = None\n{suite('for x in ITEMS', self.pick(EXTREMES))}", "best", "x")
        return f"{loop.replace('ITEMS', items)}\n{self.new_local(scope, optional(type_))} = {name}"

    def search(self, scope):
        """Return a `for` loop with `else`, whose variables are read after it."""
        type_, item, found = self.pick_type(), self.new_name("x"), self.new_name("r")
        inner = scope.child(depth=1, assigns=False)
        header, default = self.fill(inner, f"for {item} in <seq[T]>", T=type_), self.generate(inner, type_)
        inner.names[item] = type_
        body = suite(self.fill(inner, "if <test>"), f"{found} = {item}", "break")
        result = f"{self.new_local(scope, type_)} = {self.pick((found, found, item))}"
        return f"{suite(header, body)}\n{suite('else', f'{found} = {default}')}\n{result}"

    def compare_contents(self, scope):
        one, other = self.random.sample(self.pick(ALIKE), 2)
        form = self.pick(("({} == {})", "({} != {})", "({} in [{}])", "({} not in {{{}}})"))
        return self.fill(scope, form.format(one, other).replace("<small>", self.pick("012")))

    def take(self, scope, type_):
        """Return an expression that changes a collection and has the value of an item."""
        self.need(scope.assigns)
        name, whole = self.location(scope, lambda each: each[0] in ("list", "mdict") and each[-1] == type_)
        calls = (
            ("pop()", "pop(<index>)") if whole[0] == "list" else ("pop(<K>)", "pop(<K>, <T>)", "setdefault(<K>, <T>)")
        )
        return f"{name}." + self.fill(replace(scope, depth=0), self.pick(calls), K=whole[1], T=type_)

    def walrus(self, scope, type_):
        self.need(scope.assigns)
        known = [name for name, each in scope.names.items() if each == type_ and re.fullmatch(r"v\d+", name)]
        return f"({self.pick([*known, self.new_name('w')])} := {self.generate(scope, type_)})"

    def capture(self, scope, type_):
        name = self.new_name("c")
        scope.names[name] = type_
        return name

    def match(self, scope):
        self.need(scope.nesting < 2)
        type_, cases = self.pick_type(), []
        subject = self.generate(replace(scope, depth=1), type_)
        for _ in range(self.random.randint(1, 3)):
            inner = scope.child(nesting=scope.nesting + 1, depth=1)
            pattern = self.generate(replace(inner, depth=9), ("pattern", type_))
            guard = self.fill(inner, " if <test>") if self.chance(0.3) else ""
            cases.append(suite(f"case {pattern}{guard}", *self.block(inner, 1, 1)))
            if re.fullmatch(r"_|c\d+", pattern) and not guard:
                break
        return suite(f"match {subject}", *cases)

    def repeat(self, scope):
        """Return a `while` loop that counts its iterations, and so usually ends soon."""
        self.need(scope.nesting < 2)
        count, inner = self.new_name("n"), scope.child(nesting=scope.nesting + 1, in_loop=True, depth=1)
        test = self.fill(inner, "<test>")
        text = suite(f"while {count} < 3 and {test}", f"{count} += 1", *self.block(replace(inner, header=test), 1, 2))
        if self.chance(0.3):
            text += "\n" + suite("else", *self.block(scope.child(nesting=scope.nesting + 1, depth=1), 1, 1))
        return f"{count} = 0\n{text}\n{self.new_local(scope, INT)} = {count}"

    def unpack_star(self, scope):
        type_ = self.pick_type()
        source = self.fill(scope, self.pick(("<seq[T]>", "<list[T]>")), T=type_)
        targets = [self.new_local(scope, type_), "*" + self.new_local(scope, ("list", type_))]
        return f"{', '.join(self.random.sample(targets, 2))} = {source}"

    def nested_function(self, scope):
        """Define a function that reads outer variables, perhaps change one of them, and call it."""
        name, taken, result = self.new_name("g"), self.pick_type(), self.pick_type()
        parameter, inner = self.new_name("p"), scope.child(depth=1, effects=False, assigns=False)
        inner.names[parameter] = taken
        header = f"def {name}({parameter}: {annotate(taken)}) -> {annotate(result)}"
        lines = [suite(header, f"return {self.generate(inner, result)}"), *self.block(scope, 0, 1)]
        call = self.fill(scope, f"{name}(<T>)", T=taken)
        return "\n".join([*lines, f"{self.new_local(scope, result)} = {call}"])
