"""Features that add properties. `Draft.bug` makes most of them fail only above the declared bounds."""

from .draft import about, function


def _add_method(draft, stem, decorators, *body, parameters=(), result="bool"):
    name = draft.fresh(stem)
    draft.protocol.members.append(function(name, ["self", *parameters], result, *body, decorators=decorators))
    return name


def _add_alarm(draft, role, storage):
    """Declare a field that must keep its default, and return the statement that changes it."""
    annotation, off, on = draft.choice([("bool", False, True), ("Annotated[int, Range(0, 1)]", 0, 1)])
    alarm = draft.add_field(role, draft.fresh("alarm"), annotation, off, storage)
    draft.add_invariant(role.every(f"{alarm} == {off}"))
    return f"{alarm} = {on}"


def _report(draft, role, condition):
    """Return a statement that violates a property if the condition is true."""
    if draft.chance(0.25):
        return f"assert not {condition}"
    return f"if {condition}:\n    " + _add_alarm(draft, role, "ghost" if role.cluster and draft.chance(0.3) else None)


def state_invariant(draft):
    role = draft.role()
    draft.add_invariant(role.every(f"not {draft.bug(role)}"))


def test_in_step(draft):
    """A step tests the state, before or after its updates."""
    role = draft.role()
    step = draft.choice(role.steps)
    step.body.insert(draft.choice([0, len(step.body)]), _report(draft, role, draft.bug(role)))


def snapshot(draft):
    """A step compares the values of one expression before and after its updates."""
    role = draft.role()
    step, old = draft.choice([role.steps[0], *role.steps]), draft.fresh("old")
    view, annotation = draft.choice(role.views or [(draft.choice(role.numbers), "int")])
    view = draft.helper(role, view, annotation, 0.7)
    condition = draft.bug(role, f"{old} {draft.choice(['!=', '!=', '=='])} {view}")
    step.body = [f"{old} = {view}", *step.body, _report(draft, role, condition)]


def step_invariant(draft):
    role = draft.role()
    number, later = draft.choice(role.numbers), f"after.{role.cluster}[p.id]" if role.cluster else "after"
    change = f"{about(later, number)} {draft.choice(['<', '!='])} {number}"
    decorators = ["step_invariant", *["between_crashes"] * draft.chance(0.3)]
    body = f"return {role.every(f'not {draft.bug(role, change)}')}"
    _add_method(draft, "keeps", decorators, body, parameters=["after: Model"])


def history(draft):
    """A history method notes a state, its predecessor or a message."""
    role = draft.role()
    conditions = [role.some(draft.bug(role)), about("before", role.some(draft.bug(role)))]
    condition = draft.choice(conditions + [f"not {_about_messages(draft)}" for _ in draft.messages])
    body = f"if {condition}:\n    {_add_alarm(draft, draft.protocol, 'ghost')}"
    _add_method(draft, "note", ["history"], body, parameters=["before: Model"], result="None")


def _about_messages(draft):
    messages = f"self.{draft.choice(['sent', 'sent', 'sent', 'under_way'])}({draft.choice(draft.messages)})"
    return draft.choice(
        [f"all(e.message.level <= {draft.top} for e in {messages})", f"(len({messages}) <= {draft.choice([1, 2, 4])})"]
    )


def message_invariant(draft):
    """An invariant on the messages sent or in flight."""
    if draft.messages:
        draft.add_invariant(_about_messages(draft))
    else:
        test_in_step(draft)


def fact(draft):
    """An invariant that is true at all bounds."""
    role = draft.role()
    draft.add_invariant(role.every(draft.choice(role.facts[-3:])))


def message_fact(draft):
    """An invariant on the history of messages that is true at all bounds."""
    if draft.messages:
        draft.add_invariant(f"all(e.message.level >= 0 for e in self.sent({draft.choice(draft.messages)}))")
    else:
        fact(draft)


def agreement(draft):
    """No receiver is ahead of the origin, with the lemma that makes this inductive if the protocol is correct."""
    if not draft.copies:
        fact(draft)
        return
    known = f"any({{}} <= origin.level for origin in self.{draft.origin.cluster})"
    draft.add_invariant(f"all({known.format('p.level')} for p in self.{draft.choice(draft.copies).cluster})")
    lemma = f"return all({known.format('e.message.level')} for e in self.under_way({draft.messages[0]}))"
    _add_method(draft, "helps", ["lemma"], lemma)


def witness(draft):
    """A true invariant that is vacuous unless some condition is reached."""
    role = draft.role()
    reached = _add_method(draft, "reached", [], f"return {role.some(draft.choice(role.tests[-2:]))}")
    draft.add_invariant(role.every(role.facts[0]), [f"vacuous_unless({reached}, required={draft.chance(0.8)})"])


def recovery_goal(draft):
    """A goal: the receivers catch up with the origin, or some condition becomes true."""
    origin, role, options = draft.origin, draft.role(), []
    goal = role.some(draft.choice(["self.level > 0", draft.test(role)]))
    if draft.copies and draft.chance(0.6):
        caught_up = "is_down(self) or all(self.level >= origin.level for origin in CLUSTER)"
        goal = draft.choice(draft.copies).every(caught_up).replace("CLUSTER", f"self.{origin.cluster}")
    if draft.chance(0.65):
        origin.steps[0].decorators.append("from_client")
        options.append("probe=True")
    if origin.cluster and draft.chance(0.3):
        is_up = _add_method(draft, "is_up", [], f"return {origin.every('not is_down(self)')}")
        options += [f"when={is_up}", f"down={draft.choice([0, 1])}"]
    if draft.network and draft.chance(0.3):
        options.append("reliable=True")
    _add_method(draft, "recovers", [f"recovery_goal({', '.join(options)})"], f"return {goal}")
