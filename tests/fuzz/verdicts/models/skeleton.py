"""The frame of a protocol: its processes, the bound on `Level`, the step that chooses levels, and the network."""

from .draft import Step, function


def add_level(draft, role):
    level = draft.add_field(role, "level", "Level", 0)
    role.numbers.append(level)
    role.tests += [f"{level} > 0", f"{level} % 2 == 0"] if draft.chance(0.3) else [f"{level} > 0"]
    role.gates += [f"{level} > {draft.top}"] * 2
    role.facts.append(f"{level} >= 0")


def add_bound(draft):
    """Declare `Level`, whose bound is a parameter, an expression over one, or derived from one."""
    draft.top = draft.choice([1, 1, 1, 2])
    kind = draft.choice(["plain", "plain", "plain", "expression", "derived"])
    if kind == "derived":
        draft.add_parameter("rounds", draft.top + 1)
    draft.add_parameter("top", {"plain": draft.top, "expression": draft.top + 1}.get(kind, 'derived("rounds - 1")'))
    highest = "top - 1" if kind == "expression" else "top"
    draft.definitions["Level"] = f'Level = Annotated[int, Range(0, "{highest}")]'
    return highest


def counter(draft, role, step, highest):
    """The bound prunes a step."""
    step.body.append("self.level += 1")


def guarded_counter(draft, role, step, highest):
    """The bound appears in a guard."""
    if role.cluster:
        role.members.append('top: int = parameter("top")')
    has_room = draft.helper(role, f"self.level < self.{highest}", "bool")
    step.body += draft.choice(
        [
            [f"require({has_room})", "self.level += 1"],
            [f"if {has_room}:\n    self.level += 1"],
            [f"self.level = min(self.level + 1, self.{highest})"],
        ]
    )


def argument(draft, role, step, highest):
    """The bound limits an argument."""
    step.parameters.append("chosen: Level")
    step.body += [f"require(chosen {draft.choice(['>', '>', '>=', '!='])} self.level)", "self.level = chosen"]


def map_keys(draft, role, step, highest):
    """The bound limits the keys of a map."""
    slots = draft.add_field(role, "slots", "Map[Level, bool]", "every(False)")
    step.body += draft.choice(
        [[f"require(self.level + 1 in {slots})", "self.level += 1"], [f"self.level = max({slots})"]]
    )
    step.body.append(f"{slots}[self.level] = True")


def length(draft, role, step, highest):
    """The bound limits a sequence."""
    log = draft.add_field(role, "log", f'Annotated[list[Literal["x"]], AtMost("{highest}")]', "[]")
    step.body += [f'{log}.append("x")', f"self.level = len({log})"]


SOURCES = [counter, counter, guarded_counter, argument, argument, map_keys, length]


def add_network(draft):
    """Declare a network with finitely many states."""
    draft.network = draft.choice(["Bag", "Bag", "Bag", "Fifo", "MessageSet"])
    options = []
    if draft.network == "Bag" and draft.chance(0.6):
        options.append("copies=1")
    elif draft.network != "MessageSet":
        options.append(f"capacity={draft.add_parameter('messages', 2) if draft.chance(0.7) else 2}")
    if draft.network == "Bag" and draft.chance(0.3):
        options.append(f"duplicates={draft.add_parameter('repeats', 0) if draft.chance(0.5) else 1}")
    if draft.network != "MessageSet" and draft.chance(0.2):
        options.append("loses=True")
    draft.protocol.members.append(f"network = {draft.network}({', '.join(options)})")


def add_message(draft, stem):
    name = draft.fresh(stem)
    draft.definitions[name] = f"@message\nclass {name}:\n    level: Level"
    draft.messages.append(name)
    return name


def add_handler(draft, role, message, sender):
    keeps = draft.network == "Bag" and draft.chance(0.1)
    decorator = "receive(keeps=True)" if keeps else "receive"
    step = Step(draft.fresh("on"), [decorator], [f"m: {message}", f"sender: Ref[{sender.name}]"], level="m.level")
    role.steps.append(step)
    return step


def broadcast(draft, level, receiver):
    """Return the statement by which the origin sends a level."""
    target = "" if receiver is draft.origin else f", to={receiver.name}"
    return f"self.broadcast({draft.messages[0]}({level}){target})"


def add_link(draft, receiver):
    """Send each level of the origin to the processes of a role."""
    message = draft.messages[0] if draft.messages else add_message(draft, "Update")
    draft.origin.steps[0].body.append(broadcast(draft, "self.level", receiver))
    if receiver is not draft.origin:
        add_level(draft, receiver)
    draft.copies.append(receiver)
    add_handler(draft, receiver, message, draft.origin).body += draft.choice(
        [
            ["self.level = max(self.level, m.level)"],
            ["self.level = m.level"],
            ["if m.level > self.level:\n    self.level = m.level"],
            ["require(m.level == self.level + 1)", "self.level = m.level"],
        ]
    )


def add_skeleton(draft):
    highest = add_bound(draft)
    shape = draft.choices(["global", "silent", "peers", "followers"], [3, 3, 1, 7])[0]
    if shape != "global":
        draft.origin = draft.add_process(
            "Node", draft.choice({"peers": [2], "silent": [1, 2]}.get(shape, [1, 1, 1, 2]))
        )
    add_level(draft, draft.origin)
    draft.origin.steps.append(Step("advance", ["action"]))
    draft.choice(SOURCES)(draft, draft.origin, draft.origin.steps[0], highest)
    if shape in ("peers", "followers"):
        add_network(draft)
        size = 1 if draft.origin.size > 1 else draft.choice([1, 1, 2])
        add_link(draft, draft.origin if shape == "peers" else draft.add_process("Follower", size))
        if shape == "followers" and size == draft.origin.size and draft.chance(0.1):
            add_link(draft, draft.add_process("Learner", 1))
    for role in draft.processes:
        if role.size > 1 and draft.chance(0.3):
            role.gates.append(f"len(self.peers) >= {role.size}")
            if draft.chance(0.3):
                condition = f"return len(self.{role.cluster}) <= {role.size + 1}"
                draft.protocol.members.append(
                    function(draft.fresh("small"), ["self"], "bool", condition, decorators=["fits"])
                )
