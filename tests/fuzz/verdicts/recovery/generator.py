"""Protocols of one or two parts, each of which adds a condition to the recovery goal, and may or may not get stuck.

The oracle replays one trace for each state. So two traces must not meet in a state if they differ at higher bounds, as
filling a map would with setting each of its keys. A part that could do both records which it did.
"""

from ..models.draft import Draft, Step, function
from . import parts

PARTS = {
    parts.heartbeats: 6,
    parts.roles: 3,
    parts.lock: 2,
    parts.slots: 3,
    parts.toggle: 4,
    parts.election: 4,
    parts.mirror: 3,
    parts.retries: 2,
}
"""The weight of each part."""


class GoalDraft(Draft):
    """A protocol with the pieces of its `@initial` method and of its goal."""

    def __init__(self, seed):
        super().__init__(seed)
        self.start = Step("start", ["initial"])
        self.conditions, self.preconditions, self.headroom = [], [], []
        self.options = {}
        """The other arguments of the goal, as source."""

    def add_counter(self, alias, bound, value=1):
        """Declare a parameter, and a type for the numbers up to it."""
        self.definitions[alias] = f"{alias} = Annotated[int, Range(0, {self.add_parameter(bound, value)})]"

    def add_message(self, name, *fields):
        self.definitions[name] = f"@message\nclass {name}:\n    " + "\n    ".join(fields or ["pass"])

    def add_network(self, *choices):
        """Choose the network, unless another part has."""
        if self.network:
            return
        self.network = self.choice(choices)
        for name, value in (("messages", 2), ("duplicates", 0)):
            if f'"{name}"' in self.network:
                self.add_parameter(name, value)
        self.protocol.members.append(f"network = {self.network}")

    def add_method(self, name, condition, *parameters, decorators=()):
        """Declare a predicate of the protocol, and return its name."""
        source = function(name, ["self", *parameters], "bool", f"return {condition}", decorators=decorators)
        self.protocol.members.append(source)
        return name


def _add_goal(draft):
    if draft.chance(0.1):
        draft.options.setdefault("down", 1)
    if draft.preconditions:
        draft.options["when"] = draft.add_method("is_due", " and ".join(draft.preconditions))
    if draft.headroom:
        draft.options["headroom"] = tuple(draft.headroom)
    options = ", ".join(f"{name}={value}" for name, value in draft.options.items())
    goal = " and ".join(f"({condition})" for condition in draft.conditions)
    draft.add_method("recovers", goal, decorators=[f"recovery_goal({options})"])


def generate(seed):
    """Return the source of a module that defines the protocol `Model`."""
    draft = GoalDraft(seed)
    chosen = dict.fromkeys(draft.choices(list(PARTS), list(PARTS.values()), k=draft.choice([1, 1, 2])))
    for part in chosen:
        part(draft)
    if draft.chance(0.2):
        draft.protocol.members.append(f"faults = (Crash(times=1, stays_down={draft.chance(0.3)}),)")
    if draft.start.body:
        draft.protocol.steps.append(draft.start)
    # Without an invariant there is no search for safety, which is what claims any number of messages.
    draft.add_method("has_processes", f"len(self.{draft.processes[0].cluster}) > 0", decorators=["invariant"])
    _add_goal(draft)
    return f'"""Parts: {", ".join(part.__name__ for part in chosen)}."""\n{draft.source()}'
