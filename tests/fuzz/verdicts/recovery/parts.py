"""The parts of a protocol with a recovery goal. Each has its own processes, bounds and messages."""

from ..models.draft import Step

NETWORKS = (
    "MessageSet()",
    "MessageSet()",
    "Bag(copies=1)",
    "Bag(copies=1, capacity=2)",
    'Bag(copies=1, capacity="messages")',
    "Fifo(capacity=2)",
)
"""Most have one copy of each message, because the oracle cannot exhaust a network that resends fill forever."""

SMALL_BAGS = (
    "Bag(capacity=1)",
    "Bag(capacity=2)",
    "Bag(capacity=2)",
    'Bag(capacity="messages")',
    'Bag(capacity="messages", duplicates="duplicates")',
)


def _action(role, name, *body, marks=(), parameters=()):
    step = Step(name, ["action", *marks], list(parameters), list(body))
    role.steps.append(step)
    return step


def _handler(role, message, *body):
    role.steps.append(Step(f"on_{message.lower()}", ["receive"], [f"m: {message}"], list(body)))


def _count_in(draft, role, step, storage, highest):
    """Count the runs of a step in a literal range, which the declared bounds must not exhaust."""
    step.body.append(draft.add_field(role, "runs", f"Annotated[int, Range(0, {highest})]", 0, storage) + " += 1")


def _add_budget(draft, role, alias, bound):
    """Give each process a budget that `@initial` sets, and return the statements that use one unit."""
    draft.add_field(role, "left", alias, 0, "durable")
    draft.start.body.append(
        f"for {role.name.lower()} in self.{role.cluster}:\n    {role.name.lower()}.left = self.{bound}"
    )
    return ["require(self.left > 0)", "self.left -= 1"]


def _maybe_name(draft, bound):
    if draft.chance(0.45):
        draft.headroom.append(bound)


def heartbeats(draft):
    """A standby that takes over once it gets no heartbeats, and a primary that may send them without its disk."""
    draft.add_network(*NETWORKS)
    primary, standby = draft.add_process("Primary", 1), draft.add_process("Standby", draft.choice([1, 1, 1, 2]))
    draft.add_field(primary, "has_disk", "bool", True, "durable")
    draft.add_field(standby, "is_active", "bool", False)
    _action(primary, "lose_disk", "require(self.has_disk)", "self.has_disk = False", marks=["failure"])
    take_over = _action(standby, "take_over", "require(not self.is_active)", "self.is_active = True", marks=["timer"])
    if draft.chance(0.3):
        _add_plain_beat(draft, primary, standby)
    else:
        _add_numbered_beat(draft, primary, standby)
    if draft.chance(0.5):
        primary.steps[-1].body.insert(0, "require(self.has_disk)")
    if draft.chance(0.25):
        _add_epochs(draft, primary, standby, take_over)
    if draft.chance(0.9):
        _add_timer_rule(draft, primary)
    if draft.chance(0.25):
        draft.options["down"] = 1
        draft.preconditions.append(standby.some("not is_down(self)"))
    can_write = primary.some("self.has_disk and not is_down(self)")
    draft.conditions.append(f"{can_write} or {standby.some('self.is_active')}")


def _add_plain_beat(draft, primary, standby):
    draft.add_message("Beat")
    _handler(standby, "Beat", draft.add_field(standby, "has_heard", "bool", False) + " = True")
    mark = draft.choice(["action", "retransmission"])
    primary.steps.append(Step("beat", [mark], body=["self.broadcast(Beat(), to=Standby)"]))


def _add_numbered_beat(draft, primary, standby):
    draft.add_counter("Serial", "beats")
    draft.add_message("Beat", "serial: Serial")
    draft.add_field(primary, "serial", "Serial", 0, "durable")
    draft.add_field(standby, "latest", "Serial", 0)
    _handler(standby, "Beat", "self.latest = max(self.latest, m.serial)")
    beat = _action(primary, "beat", "self.serial += 1", "self.broadcast(Beat(self.serial), to=Standby)")
    limit = draft.choice(["pruned", "pruned", "guard", "argument", "budget"])
    if limit == "guard":
        primary.members.append('beats: int = parameter("beats")')
        beat.body.insert(0, "require(self.serial < self.beats)")
    elif limit == "argument":
        beat.parameters.append("serial: Serial")
        beat.body.insert(0, "require(serial == self.serial + 1)")
    elif limit == "budget":
        beat.body[:0] = _add_budget(draft, primary, "Serial", "beats")
    if draft.chance(0.2):
        _count_in(draft, primary, beat, "ghost", draft.choice([1, 2]))
    _maybe_name(draft, "beats")


def _add_epochs(draft, primary, standby, take_over):
    """Add a step that a bound prunes, but that sends nothing, so that it must reset no timer."""
    draft.add_counter("Epoch", "epochs", draft.choice([0, 1]))
    role = draft.choice([primary, standby])
    draft.add_field(role, "epoch", "Epoch", 0, "durable")
    if role is standby:
        take_over.body.append("self.epoch += 1")
    else:
        _action(primary, "compact", f"self.epoch += {draft.choice([1, 7])}")


def _add_timer_rule(draft, primary):
    rule = draft.choice(
        [
            primary.some("self.id in senders"),
            primary.some("self.id in senders"),
            "len(senders) > 0",
            primary.some("self.id in senders and self.has_disk"),
            primary.some("self.has_disk"),
        ]
    )
    parameters = "process: Process", "senders: frozenset[Ref[Primary]]"
    draft.options["resets_timer"] = draft.add_method("gets_heartbeats", rule, *parameters)


def roles(draft):
    """Replicas of which `@initial` makes one the leader. It may stay down, and there may be no failover."""
    replica = draft.add_process("Replica", draft.choice([2, 2, 3]))
    is_backup = draft.chance(0.25)  # the leader is then the one that has the default
    field = draft.add_field(replica, "is_backup" if is_backup else "is_leader", "bool", False)
    leads = f"not {field}" if is_backup else field
    draft.start.parameters.append("first: Ref[Replica]")
    if is_backup:
        draft.start.body.append("for replica in self.replicas:\n    replica.is_backup = replica.id != first")
    else:
        draft.start.body.append("self.replicas[first].is_leader = True")
    draft.add_field(replica, "is_dirty", "bool", False)
    _action(replica, "write", f"require({leads})", "self.is_dirty = True")
    _action(replica, "flush", "self.is_dirty = False")
    if draft.chance(0.4):
        marks = [draft.choice(["timer", "timer", "operator_action"])]
        _action(replica, "promote", f"{field} = {not is_backup}", marks=marks)
    draft.options["down"] = draft.choice([1, 1, 1, 2])
    if draft.chance(0.4):
        draft.preconditions.append(
            replica.every(f"not is_down(self) or not ({draft.choice([leads, 'self.is_dirty'])})")
        )
    goals = [
        replica.every(f"not is_down(self) or not ({leads})"),
        replica.some(f"{leads} and not is_down(self)"),
        replica.some(leads),
        replica.every("not self.is_dirty"),
    ]
    draft.conditions.append(draft.choice(goals))


def lock(draft):
    """An action of the protocol that waits until no holder has a lock, which one that is down may keep."""
    holder = draft.add_process("Holder", draft.choice([1, 2]))
    draft.add_field(holder, "has_lock", "bool", False)
    draft.add_field(draft.protocol, "is_migrated", "bool", False)
    _action(holder, "acquire", "self.has_lock = True")
    _action(holder, "release", "self.has_lock = False")
    is_free = holder.every("not self.has_lock")
    _action(draft.protocol, "migrate", f"require({is_free})", "self.is_migrated = True")
    if draft.chance(0.2):
        draft.start.parameters.append("is_locked: bool")
        draft.start.body.append("for holder in self.holders:\n    holder.has_lock = is_locked")
    if draft.chance(0.2):
        draft.preconditions.append(holder.every("not (is_down(self) and self.has_lock)"))
    draft.options.setdefault("down", 1)
    draft.conditions.append(draft.choice(["self.is_migrated", "self.is_migrated", is_free]))


def slots(draft):
    """A log that needs an open slot, and whose slots are all sealed or all freed at once."""
    draft.add_counter("Slot", "slots")
    log = draft.add_process("Log", 1)
    for name in ("has_entry", "has_wasted"):
        draft.add_field(log, name, "bool", False, "durable")
    draft.add_field(log, "slot", "Slot", 0, "durable")
    is_open, close = draft.choice([_add_slot_map, _add_slot_map, _add_slot_set])(draft, log)
    _action(log, "append", f"require({is_open})", "self.has_entry = True")
    if draft.chance(0.6):
        _action(log, "skip", "self.slot += 1")
    else:
        _action(log, "seek", "self.slot = slot", parameters=["slot: Slot"])
    if draft.chance(0.6):
        _action(log, "waste", f"require({is_open})", close, "self.has_wasted = True")
    _maybe_name(draft, "slots")
    draft.conditions.append(log.every("self.has_entry or is_down(self)"))


def _add_slot_map(draft, log):
    """Return the test whether the current slot is open, and the statement that closes it."""
    name, opened = draft.choice([("is_sealed", False), ("is_free", True)])
    default = draft.chance(0.5)
    field = draft.add_field(log, name, "Map[Slot, bool]", f"every({default})", "durable")
    place = draft.choice(["initial", "initial", "step", "step", "nowhere"])
    if place == "initial":
        value = draft.choice([not default, not default, "fill"])
        if value == "fill":
            draft.start.parameters.append("fill: bool")
        draft.start.body.append(f"for log in self.logs:\n    log.{name} = every({value})")
    elif place == "step":
        draft.add_field(log, "is_filled", "bool", False, "durable")
        _action(log, "fill", "require(not self.is_filled)", "self.is_filled = True", f"{field} = every({not default})")
    return f"{field}[self.slot] == {opened}", f"{field}[self.slot] = {not opened}"


def _add_slot_set(draft, log):
    name = draft.choice(["sealed", "free"])
    field = draft.add_field(log, name, "set[Slot]", "set()", "durable")
    if draft.chance(0.8):
        draft.start.body.append(f"for log in self.logs:\n    log.{name} = set(self.domain(Slot))")
    if name == "free":
        return f"self.slot in {field}", f"{field}.discard(self.slot)"
    return f"self.slot not in {field}", f"{field}.add(self.slot)"


def toggle(draft):
    """A switch that a repeated message would jam, and a burst of jobs that may not fit the declared network."""
    draft.add_network(*SMALL_BAGS)
    client, switch = draft.add_process("Client", 1), draft.add_process("Switch", 1)
    jobs, up_to_two = draft.choice([2, 3, 3, 3]), "Annotated[int, Range(0, 2)]"
    draft.add_message("Toggle")
    draft.add_message("Job", f"number: Annotated[int, Range(1, {jobs})]")
    draft.add_field(client, "stage", up_to_two, 0, "durable")
    draft.add_field(switch, "toggles", up_to_two, 0, "durable")
    draft.add_field(switch, "jobs", f"set[Annotated[int, Range(1, {jobs})]]", "set()", "durable")
    send = "self.broadcast(Toggle(), to=Switch)"
    _action(client, "toggle", "require(self.stage == 0)", "self.stage = 1", send)
    burst = "for number in range(1, count + 1):\n    self.broadcast(Job(number), to=Switch)"
    sizes = f"count: Annotated[int, Range({draft.choice([1, 1, 1, jobs])}, {jobs})]"
    _action(client, "submit", "require(self.stage == 1)", "self.stage = 2", burst, parameters=[sizes])
    if draft.chance(0.15):
        client.steps.append(Step("resend", ["retransmission"], body=["require(self.stage == 1)", send]))
    _handler(switch, "Toggle", draft.choice(["self.toggles = min(2, self.toggles + 1)"] * 3 + ["self.toggles = 1"]))
    _handler(switch, "Job", "self.jobs.add(m.number)")
    if draft.chance(0.3):
        _action(switch, "drain", "self.jobs = set()")
    draft.conditions.append(switch.every(f"self.toggles < 2 and len(self.jobs) < {jobs}"))


def election(draft):
    """A candidate that can win only in some terms, and may count its timeouts in a literal range."""
    terms = draft.choice([1, 1, 2])
    draft.add_counter("Term", "terms", terms)
    candidate = draft.add_process("Candidate", 1)
    draft.add_field(candidate, "term", "Term", 0, "durable")
    draft.add_field(candidate, "leads", "bool", False)
    time_out = _action(candidate, "time_out", "self.term += 1", "self.leads = False", marks=["timer"])
    can_win = draft.choice([*[f"< {terms + 1}"] * 3, f"< {terms}", f"> {terms + 1}", "% 2 == 0", "% 3 == 0"])
    _action(candidate, "win", f"require(not self.leads and self.term {can_win})", "self.leads = True")
    if draft.chance(0.8):
        storage = draft.choice(["ghost", "ghost", "durable"])
        _count_in(draft, candidate, time_out, storage, terms + draft.choice([0, 1, 1, 2, 2]))
    _maybe_name(draft, "terms")
    draft.conditions.append(candidate.some("self.leads or is_down(self)"))


def mirror(draft):
    """A writer whose updates reach a mirror only if they are kept, sent again, or followed by new ones."""
    draft.add_network(*NETWORKS)
    draft.add_counter("Version", "versions")
    draft.add_message("Update", "version: Version")
    writer, copy = draft.add_process("Writer", 1), draft.add_process("Mirror", 1)
    draft.add_field(writer, "version", "Version", 0, "durable")
    draft.add_field(copy, "version", "Version", 0)
    send = "self.broadcast(Update(self.version), to=Mirror)"
    _action(writer, "write", "self.version += 1", send, marks=["from_client"])
    if draft.chance(0.5):
        writer.steps.append(Step("resend", ["retransmission"], body=[send]))
    is_next = "if m.version == self.version + 1:\n    self.version = m.version"
    _handler(copy, "Update", draft.choice(["self.version = max(self.version, m.version)", is_next]))
    for option in draft.choice([[], ["idle"], ["idle", "reliable"], ["probe"], ["reliable"]]):
        draft.options[option] = True
    draft.conditions.append("all(is_down(m) or m.version >= w.version for m in self.mirrors for w in self.writers)")


def retries(draft):
    """A task that can be undone, with a budget of attempts that counts down."""
    draft.add_counter("Attempts", "attempts", draft.choice([1, 2]))
    worker = draft.add_process("Worker", 1)
    draft.add_field(worker, "is_done", "bool", False)
    spend = _add_budget(draft, worker, "Attempts", "attempts")
    _action(worker, "attempt", "require(not self.is_done)", *spend, "self.is_done = True")
    undo = _action(worker, "undo", "require(self.is_done)", "self.is_done = False", marks=["failure"])
    if draft.chance(0.3):
        undo.body.append(draft.add_field(worker, "is_broken", "bool", False) + " = True")
        worker.steps[0].body.insert(0, "require(not self.is_broken)")
    _maybe_name(draft, "attempts")
    draft.conditions.append(worker.every("self.is_done or is_down(self)"))
