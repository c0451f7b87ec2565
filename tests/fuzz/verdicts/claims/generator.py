"""Models with one trap for automatic bounds, a waiver or an expected violation.

Examples are a parameter that steps compute with, and a second assertion.
"""

from ..models import behaviours, properties
from ..models.draft import Draft, Step, function
from ..models.skeleton import add_handler, add_message, add_skeleton, broadcast


def window(draft):
    """A step computes with a parameter, and goes wrong when the level overtakes it."""
    role, size = draft.origin, draft.top + draft.choice([3, 4])
    draft.add_parameter("slots", size)
    if role.cluster:
        role.members.append('slots: int = parameter("slots")')
    spot = draft.add_field(role, "spot", 'Annotated[int, Range(0, "slots")]', 0, "durable" if role.cluster else None)
    kept = ["self.level % self.slots", "min(self.level, self.slots - 1)", "self.level * (self.level < self.slots)"]
    role.steps[0].body.append(f"{spot} = {draft.choice(kept)}")
    draft.add_invariant(role.every(f"self.level == 0 or {spot} == self.level"))


def lone_restarts(draft):
    """A process that has a handler but nobody to hear from counts its restarts."""
    draft.protocol.members[:] = [each for each in draft.protocol.members if not each.startswith("network")]
    draft.protocol.members.append("network = Bag(copies=1)")
    role, most = draft.add_process("Hermit", 1), draft.choice([4, 5])
    count = draft.add_field(role, "restarts", f"Annotated[int, Range(0, {most})]", 0, "durable")
    message = add_message(draft, "Hello")
    body = f"{count} = min({count} + 1, {most})", f"self.broadcast({message}(0))"
    role.members.append(function("recover", ["self"], "None", *body, decorators=["restart"]))
    add_handler(draft, role, message, role)
    draft.protocol.members.append(f"faults = (Crash(times={draft.add_parameter('crashes', 1)}, of=Hermit),)")
    draft.add_invariant(role.every(f"{count} < {most}"))


def lost_disks(draft):
    """The protocol survives the one lost disk that it allows, but not two."""
    if not draft.copies:
        return
    role = draft.add_process("Store", 2)
    kept = draft.add_field(role, "is_intact", "bool", False, "durable")
    used = draft.add_field(role, "was_filled", "bool", False, "ghost")
    role.steps.append(Step("fill", ["action"], body=[f"{kept} = True", f"{used} = True"]))
    draft.protocol.members.append(f"faults = (LostDisk(times={draft.add_parameter('lost', 1)}, of=Store),)")
    draft.add_invariant(role.some(f"{kept} or not {used}"))


def assertions(draft):
    """Two assertions, of which the first fails."""
    for number, condition in enumerate(["self.level != 0", f"self.level != {draft.choice([1, 1, 9])}"]):
        draft.origin.steps.append(Step(f"inspect{number}", ["action"], body=[f"assert {condition}"]))


def dead_rule(draft):
    """A design rule has the required witness, which may be unreachable. Another property may be violated."""
    role, name = draft.origin, draft.fresh("reached")
    reached = f"return {role.some(f'self.level == {draft.choice([1, 40, 40])}')}"
    draft.protocol.members.append(function(name, ["self"], "bool", reached))
    draft.add_invariant(role.every(role.facts[0]), ["design_rule", f"vacuous_unless({name}, required=True)"])
    draft.add_invariant(role.every(draft.choice(["self.level == 0", role.facts[0]])))


def early_error(draft):
    """An invariant raises an error until a message has been sent."""
    if not draft.copies:
        return
    behaviours.reply(draft)
    divisor = f"len(self.sent({draft.messages[-1]}))"
    body = f"share = 1 // {divisor} if {draft.origin.some('self.level > 0')} else 0", "return True"
    draft.protocol.members.append(function("shares", ["self"], "bool", *body, decorators=["invariant"]))


def resends(draft):
    """A retransmission, and an invariant that a wrong one breaks."""
    behaviours.retransmission(draft)
    properties.agreement(draft)


def counts_replies(draft):
    """The origin counts replies, which is wrong only on a network that repeats them."""
    behaviours.reply(draft)
    draft.add_invariant(draft.origin.every(f"not ({draft.origin.tests[-1]} and {draft.choice(draft.origin.gates)})"))


def tight_capacity(draft):
    """A violation needs more messages in flight than a literal capacity allows."""
    if not draft.copies:
        return
    draft.protocol.members[:] = [each for each in draft.protocol.members if not each.startswith("network")]
    draft.protocol.members.append("network = Bag(copies=1, capacity=1)")
    draft.origin.steps.append(Step("announce", ["action"], body=[broadcast(draft, "0", draft.copies[0])]))
    draft.add_invariant(f"len(self.under_way({draft.messages[0]})) < 2")


def constant_rule(draft):
    """An invariant reads only a parameter, so that the checks beside the native engine evaluate it once."""
    draft.add_invariant(f"self.top != {draft.choice([1, 2, 9])}")
    properties.state_invariant(draft)


TRAPS = [window, lone_restarts, lost_disks, assertions, dead_rule, early_error, resends, counts_replies]
TRAPS += [tight_capacity, constant_rule]


def generate(seed):
    """Return the source of a module that defines the protocol `Model`."""
    draft = Draft(seed)
    add_skeleton(draft)
    TRAPS[seed % len(TRAPS)](draft)
    if not draft.listed and not any("@invariant" in each for each in draft.protocol.members):
        properties.fact(draft)
    return draft.source()
