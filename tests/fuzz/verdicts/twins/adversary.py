"""A twin without a `Byzantine` fault, in which ordinary actions lie."""

import ast

from ..oracle.routes import calls, routes
from .syntax import classes, expression, faults, fields, messages, methods, option, parse, render, rewrite, setting


def lie_by_hand(source, _):
    """Let a process of the `quorums` family defect, and then send any message and forward the signed ones.

    Lies would use the capacity of a `Bag` or `Fifo`, and help a recovery goal. So it needs a `MessageSet`, and only
    the invariants remain.
    """
    tree = ast.parse(source)
    fault = next((each for each in faults(tree) if each.func.id == "Byzantine"), None)
    if fault is None or setting(tree, "network").value.func.id != "MessageSet":
        return None
    faults(tree).remove(fault)
    processes, (model,) = classes(tree, "Process"), classes(tree, "Protocol")
    liars = [cls for cls in processes if option(fault, "of", "Process") in ("Process", cls.name)]
    lies = {cls.name: "\n".join(_lies(tree, cls)) for cls in liars}
    for cls in processes:
        for step in methods(cls, "action", "receive"):
            step.body[:0] = parse("require(not self.is_liar)")
        if cls in liars:
            cls.body += parse(f"{_defection(cls)}\n{lies[cls.name]}")
        cls.body += parse("is_liar: bool = durable(False)")
    for kind in messages(tree):
        if "signed=True" in ast.unparse(kind):
            _add_forwarding(tree, kind)
    rewrite(model, _ask_field)
    clusters = [each.target.id for each in fields(model) if ast.unparse(each.value).startswith("cluster(")]
    total = " + ".join(f"sum(each.is_liar for each in self.{name})" for name in clusters)
    limit = ast.literal_eval(option(fault, "at_most"))
    limit = f"self.{limit}" if isinstance(limit, str) else limit
    model.body = [each for each in model.body if each not in methods(model, "recovery_goal")]
    model.body += parse(f"@assume\ndef few_lie(self) -> bool:\n    return {total} <= {limit}")
    return render(tree)


def _defection(cls):
    """Return the action that makes a liar. As in a faulty process, its fields are the initial ones."""
    stored = [each for each in fields(cls) if each.value.func.id != "parameter"]
    is_initial = " and ".join(f"self.{each.target.id} == {ast.unparse(each.value.args[0])}" for each in stored)
    return f"@action\ndef defect(self) -> None:\n    require({is_initial})\n    self.is_liar = True"


def _lies(tree, liar):
    """Yield an action for each class of message that some process would accept from a liar."""
    for kind in (each.name for each in messages(tree)):
        receivers = [cls.name for cls in classes(tree, "Process") if _accepts(tree, cls, kind, liar.name)]
        if receivers:
            sends = "; ".join(f"self.broadcast(m, to={name})" for name in receivers)
            yield f"@action\ndef lie_{kind.lower()}(self, m: {kind}) -> None:\n    require(self.is_liar); {sends}"


def _accepts(tree, receiver, kind, liar):
    for handler in _handlers(receiver, kind):
        senders = [ast.unparse(each.annotation.slice) for each in handler.args.args[2:]]
        return not senders or senders[0] in ("Any", "Process", liar) or (liar, kind, receiver.name) in routes(tree)
    return any(ast.unparse(call.args[1]).startswith(kind) for call in calls(receiver, "heard"))


def _handlers(cls, kind):
    return [each for each in methods(cls, "receive") if ast.unparse(each.args.args[1].annotation) == kind]


def _add_forwarding(tree, kind):
    """Let a liar pass on a signed message that its handler gets, to every process of its class and so to the author."""
    for cls in classes(tree, "Process"):
        for handler in _handlers(cls, kind.name):
            if len(handler.args.args) < 3:
                handler.args.args.append(ast.arg("sender", ast.Name("Ref[Any]")))
            # A message cannot contain a signed one, so the copy has its fields and its author.
            (copy,) = parse(f"@message\nclass Forwarded{kind.name}:\n    author: Ref[Any]")
            copy.body += fields(kind)
            tree.body.insert(tree.body.index(kind), copy)
            values = ", ".join(f"m.{each.target.id}" for each in fields(kind))
            forward = f"self.broadcast({copy.name}(sender, {values}), to={cls.name})"
            (second,) = parse(f"@receive\ndef on_forwarded(self, copy: {copy.name}) -> None: pass")
            second.body = parse(f"m = {kind.name}({values.replace('m.', 'copy.')})") + handler.body
            handler.body = parse(f"if self.is_liar:\n    {forward}; return") + handler.body
            cls.body.append(second)


def _ask_field(node):
    if isinstance(node, ast.Call) and ast.unparse(node.func) == "is_faulty":
        return expression(f"{ast.unparse(node.args[0])}.is_liar")
    return None
