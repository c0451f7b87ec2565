"""General models with an `@initial` method that assigns fields of processes, in ways that may depend on their order."""

from ..models import generator as general
from ..models.draft import Draft, block, function
from ..models.skeleton import add_skeleton

OF_ONE = (
    "{p}.is_marked = True",
    "{p}.is_marked = not {q}.is_marked",
    "{p}.is_marked = {p}.id == first",
    "{p}.level = height",
    "{p}.level += 1",
    "{p}.level = {q}.level",
    "{p}.level, {q}.level = height, {p}.level",
    "{p}.boss = first",
    "{p}.boss = {q}.id",
    "{p}.friends.add({q}.id)",
    "{p}.friends |= {{first}}",
    "{p}.friends = set({p}.peers)",
    "{p}.friends = {q}.friends.copy()",
    "{p}.friends = {q}.friends",
    "{p}.friends = chosen",
    "{p}.promote(height)",
    "{p}.follow({q})",
    "self.appoint({p}, first)",
    "demote({p})",
    "self.starter = {p}.id",
    "require({p}.boss != first)",
)
"""Statements about a process `p`, and perhaps another `q`."""

TESTS = ("{p}.id != first", "{p}.id in chosen", "{q}.is_marked", "{p}.level > 0", "height > 0", "{p}.boss is None")


def _statements(draft, role, processes, depth=0):
    lines = []
    for _ in range(draft.choice([1, 2, 3] if depth == 0 else [1, 1, 2])):
        names = {"p": draft.choice([processes[-1], *processes]), "q": draft.choice(processes)}
        kind = draft.choices(["plain", "branch", "loop"], [4, 1, 3 if depth == 0 else 0.3])[0]
        if kind == "plain" or depth > 2:
            lines.append(draft.choice(OF_ONE).format(**names))
        elif kind == "branch":
            body = _statements(draft, role, processes, depth + 1)
            if len(processes) > 2 and draft.chance(0.2):
                body.append(draft.choice(["break", "continue"]))
            lines.append(f"if {draft.choice(TESTS).format(**names)}:\n{block(*body)}")
        else:
            lines.append(_loop(draft, role, processes, depth))
    return lines


def _loop(draft, role, processes, depth):
    name, cluster = draft.fresh("node"), f"self.{role.cluster}"
    head, copies, process = draft.choice(
        [
            (f"for {name} in {cluster}:", [], name),
            (f"for {name} in {cluster}:", [], name),
            (f"for {name} in {cluster}[first].peers:", [], f"{cluster}[{name}]"),
            (f"for {name}_id in {cluster}[first].peers:", [f"{name} = {cluster}[{name}_id]"], name),
        ]
    )
    return f"{head}\n{block(*copies, *_statements(draft, role, [*processes, process], depth + 1))}"


def add_start(draft):
    role = draft.choice(draft.processes)
    ref = f"Ref[{role.name}]"
    role.tests += [draft.add_field(role, "is_marked", "bool", False)] * 2
    role.tests.append(draft.add_field(role, "boss", f"{ref} | None", None) + " == self.id")
    role.tests.append("self.id in " + draft.add_field(role, "friends", f"set[{ref}]", "set()"))
    draft.add_field(draft.protocol, "starter", f"{ref} | None", None)
    promote = "if height > self.level:\n    self.level = height", "self.is_marked = True"
    role.members.append(function("promote", ["self", "height: Level"], "None", *promote))
    follow = "self.boss = other.id", "self.is_marked = other.is_marked"
    role.members.append(function("follow", ["self", f"other: {role.name}"], "None", *follow))
    appoint = ["self", f"node: {role.name}", f"boss: {ref}"]
    draft.protocol.members.append(function("appoint", appoint, "None", "node.boss = boss"))
    draft.definitions["demote"] = function("demote", [f"node: {role.name}"], "None", "node.is_marked = False")
    body = ["chosen = {first, second}"]
    body += _statements(draft, role, [f"self.{role.cluster}[second]", f"self.{role.cluster}[first]"])
    parameters = ["self", f"first: {ref}", f"second: {ref}", "height: Level"]
    draft.protocol.members.append(function("start", parameters, "None", *body, decorators=["initial"]))


def generate(seed):
    """Return the source of a module that defines the protocol `Model`."""
    for attempt in range(seed, 2**64, 2**32):
        draft = Draft(attempt)
        add_skeleton(draft)
        if any(role.size > 1 for role in draft.processes):
            break
    add_start(draft)
    return general.complete(draft)
