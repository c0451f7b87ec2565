"""Features that add fields and steps to a protocol. Each does nothing if the protocol lacks what it needs."""

from .draft import Step, about, block, function
from .skeleton import add_handler, add_message, broadcast

COUNT = "Annotated[int, Range(0, 2)]"


def _first_handler(role):
    return next(step for step in role.steps if not step.is_action)


def reply(draft):
    """The receivers answer, and the origin counts the answers, collects their senders or only asserts."""
    if not draft.copies:
        return
    origin, receiver, message = draft.origin, draft.choice(draft.copies), add_message(draft, "Reply")
    _first_handler(receiver).body.append(f"self.send(sender, {message}(m.level))")
    step, kind = add_handler(draft, origin, message, receiver), draft.choice(["count", "count", "quorum", "assert"])
    if kind == "count":
        count = draft.add_field(origin, draft.fresh("count"), COUNT, 0)
        step.body.append(f"{count} = min({count} + 1, 2)")
        origin.numbers.append(count)
        origin.tests += [f"{count} > 1", f"{count} > self.level"]
    elif kind == "quorum":
        voters = draft.add_field(origin, draft.fresh("voters"), f"set[Ref[{receiver.name}]]", "set()")
        step.body.append(f"if m.level == self.level:\n    {voters}.add(sender)")
        majority = f"2 * len({voters}) > len(self.members({receiver.name}))"
        origin.tests.append(f"self.is_quorum({voters})" if receiver is origin else majority)
    else:
        step.body.append("assert m.level >= 0")


def faults(draft):
    """Crashes, lost disks and partitions. A process may count its restarts."""
    if not draft.processes or any(each.startswith("faults") for each in draft.protocol.members):
        return
    role, budget = draft.choice(draft.processes), draft.choice([0, 0, 1])
    times = draft.add_parameter("crashes", budget) if draft.chance(0.8) else 1
    kinds = ["Crash({})", "Crash({})", "Crash({}, stays_down=True)", "LostDisk({}, promised=True)"]
    declared = [draft.choice(kinds).format(f"times={times}" + f", of={role.name}" * draft.chance(0.7))]
    if draft.network and draft.chance(0.25):
        declared = [f"Partition(times={times})", *declared[: draft.chance(0.3)]]
    draft.protocol.members.append(f"faults = ({', '.join(declared)},)")
    if draft.chance(0.5):
        restarts = draft.add_field(role, "restarts", COUNT, 0, "durable")
        body = f"{restarts} = min({restarts} + 1, 2)"
        role.members.append(function("recover", ["self"], "None", body, decorators=["restart"]))
        role.gates += [f"{restarts} > {1 if times == 1 else budget}"] * 2


def retransmission(draft):
    """The origin repeats its level, or by mistake sends one that it never sent."""
    if not draft.copies:
        return
    level = draft.choice(["self.level"] * 3 + ["self.level + 1", "self.level - 1"])
    if level != "self.level" and draft.chance(0.5):
        level = f"{level} if self.level > {draft.top} else self.level"
    body = [broadcast(draft, level, receiver) for receiver in draft.copies]
    guard = "require(self.level > 0)"
    draft.origin.members.append(
        function(draft.fresh("resend"), ["self"], "None", guard, *body, decorators=["retransmission"])
    )


def ranks(draft):
    """A step depends on the rank of its process or of a sender, whose annotation may name the wrong class."""
    role = draft.role()
    if not role.cluster:
        return
    step = draft.choice(role.steps)
    who = "self.id" if step.is_action else "sender"
    if who == "sender" and draft.chance(0.4):
        step.parameters[1] = f"sender: Ref[{role.name}]"
    first = draft.add_field(role, draft.fresh("first"), "bool", False)
    step.body.append(f"{first} = rank({who}) == {draft.choice([0, 1])}")
    role.tests.append(first)


def symbols(draft):
    """A step chooses among interchangeable values."""
    if "Value" in draft.definitions:
        return
    role, size = draft.role(), draft.choice([1, 2])
    draft.definitions["Value"] = f"class Value(Symbol, size={draft.add_parameter('values', size)}):\n    pass"
    picked = draft.add_field(role, "picked", "frozenset[Value]", "frozenset()")
    role.steps.append(Step("pick", ["action"], ["value: Value"], [f"{picked} |= {{value}}"]))
    role.tests.append(f"bool({picked})")
    if size == 1:
        role.gates.append(f"any(one != other for one in {picked} for other in {picked})")


def cluster_loop(draft):
    """An action of the protocol loops over a cluster, with guards, assertions and exits in any order."""
    if not draft.processes:
        return
    role = max(draft.processes, key=lambda each: each.size)
    done = draft.add_field(draft.protocol, draft.fresh("done"), "bool", False)

    def test():
        return draft.choice([about("process", draft.test(role))] * 2 + [role.every(draft.test(role))])

    leave = draft.choice(["require({})"] * 4 + ["if {}:\n    break", "if {}:\n    continue", "if {}:\n    return"])
    gate = role.some(draft.choice(role.gates)) if draft.chance(0.5) else "True"
    body = [leave.format(about("process", draft.test(role))), f"assert not {gate} or ({test()})"]
    loop = f"for process in self.{role.cluster}:\n" + block(*body[:: draft.choice([1, 1, 1, -1])])
    draft.protocol.steps.append(Step(draft.fresh("sweep"), ["action"], body=[loop, f"{done} = True"]))


def pause(draft):
    """An operator pauses the origin, which then refuses or ignores its first step. A timer may end the pause."""
    role, step = draft.origin, draft.origin.steps[0]
    paused = draft.add_field(role, draft.fresh("paused"), "bool", False)
    step.body = draft.choice([[f"require(not {paused})", *step.body], [f"if not {paused}:\n" + block(*step.body)]])
    guards = [f"require({draft.choice(role.gates)})"] * draft.chance(0.4)
    mark = draft.choice(["operator_action", "failure"])
    role.steps.append(Step(draft.fresh("halt"), ["action", mark], body=[*guards, f"{paused} = True"]))
    if draft.chance(0.5):
        role.steps.append(Step(draft.fresh("resume"), ["action", "timer"], body=[f"{paused} = False"]))
    role.tests.append(paused)


def restriction(draft):
    """A constraint or an assumption that the initial state satisfies."""
    role = draft.role()
    condition = role.every(f"self.level < {draft.top + draft.choice([1, 2])} or ({draft.test(role)})")
    mark = draft.choice(["constraint", "assume"])
    draft.protocol.members.append(
        function(draft.fresh("within"), ["self"], "bool", f"return {condition}", decorators=[mark])
    )


def effect_in_guard(draft):
    """The body of a step moves into a helper that a guard calls."""
    role = draft.role()
    step, name = draft.choice(role.steps), draft.fresh("tries")
    result = draft.choice(["True", "self.level % 4 < 3", "self.level * self.level >= 0", draft.test(role)])
    role.members.append(function(name, ["self", *step.parameters], "bool", *step.body, f"return {result}"))
    call = f"self.{name}({', '.join(each.partition(':')[0] for each in step.parameters)})"
    step.body = [draft.choice([f"require({call})", f"require({call})", f"require(self.level >= 0 and {call})"])]


def level_in_collection(draft):
    """The origin sends its level in a collection. A step that the bound prunes then needs room in the message."""
    if not draft.copies:
        return
    name, receiver = draft.fresh("Collected"), draft.choice(draft.copies)
    annotation, value = draft.choice(
        [
            ("frozenset[Level]", "frozenset({self.level})"),
            ('Annotated[tuple[Level, ...], AtMost("top")]', "(0,) * self.level"),
        ]
    )
    draft.definitions[name] = f"@message\nclass {name}:\n    levels: {annotation}"
    draft.origin.steps[0].body.append(f"self.broadcast({name}({value}), to={receiver.name})")
    count = draft.add_field(receiver, draft.fresh("count"), "bool", False)
    add_handler(draft, receiver, name, draft.origin).body.append(f"{count} = len(m.levels) > 0")
