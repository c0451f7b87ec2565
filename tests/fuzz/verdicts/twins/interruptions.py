"""A twin without `sync`, in which a step stops early by itself and then waits for an ordinary crash.

Unlike the result of `disks/splitting.py`, it is a model that the product can run.
"""

import ast
from copy import deepcopy
from itertools import pairwise

from ..oracle.routes import calls
from .syntax import classes, decorators, faults, fields, methods, option, parse, render, rewrite, setting

PROTOCOL = """
is_late: bool = ghost(False)

def unfinished(self) -> int:
    return sum(2 * (node.held is not None) + node.is_cut for node in self.nodes)

@history
def watch(self, before: Model) -> None:
    self.is_late = 0 < before.unfinished() <= self.unfinished()

@assume
def finishes_first(self) -> bool:
    return not self.is_late
"""
"""While a step is unfinished, only its next part or its crash can happen."""

PROCESS = """
is_cut: bool = volatile(False)
held: Note | None = durable(None)
held_from: Ref[Node] | None = durable(None)
"""

TAKE_HELD = """
m = present(self.held)
sender = present(self.held_from)
self.held = None
self.held_from = None
"""


def split_by_hand(source, _):
    """Replace the sync points of a model of the `disks` family. Only its invariants remain."""
    tree = ast.parse(source)
    if not _is_splittable(tree):
        return None
    (node,), (model,) = classes(tree, "Process"), classes(tree, "Protocol")
    helpers = {f"self.{each.name}()": each for each in methods(node) if not each.decorator_list}
    for step in methods(node, "action", "receive"):
        rewrite(step, lambda each: _inline(each, helpers))
        if "receive" in decorators(step):
            # A handler has no parameters to choose, so it leaves the message to an action.
            (action,) = parse("@action\ndef handle(self) -> None: pass")
            action.body, step.body = parse(TAKE_HELD) + step.body, parse("self.held = m\nself.held_from = sender")
            node.body.append(action)
    for step in methods(node, "action"):
        _add_cuts(step, node, is_fifo=setting(tree, "network").value.func.id == "Fifo")
    node.body = [each for each in node.body if each not in helpers.values()] + parse(PROCESS)
    for invariant in methods(model, "invariant"):
        invariant.body[:0] = parse("if self.unfinished() > 0:\n    return True")
    model.body = [each for each in model.body if each not in methods(model, "recovery_goal")] + parse(PROTOCOL)
    return render(tree)


def _is_splittable(tree):
    """Return whether the states between the parts of a step change nothing that a fault or a property sees."""
    if not calls(tree, "sync") or any(each.func.id != "Crash" or option(each, "when") for each in faults(tree)):
        return False
    (node,), (model,) = classes(tree, "Process"), classes(tree, "Protocol")
    if methods(model, "step_invariant") or "(when=" in ast.unparse(model):
        return False
    # A field that exceeds its bound would prune the cut step, although such a restart may lower it again.
    return not any(
        "kept" in ast.unparse(each) or "self.second =" in ast.unparse(each) for each in methods(node, "restart")
    )


def _inline(node, helpers):
    if isinstance(node, ast.Expr) and ast.unparse(node) in helpers:
        return deepcopy(helpers[ast.unparse(node)].body)
    return None


def _add_cuts(step, cls, is_fifo):
    """Add the parameters `point`, before which the step stops, and for each send the peers that then miss it."""
    save, stop, lost = [], ["self.is_cut = True"], []
    for field in fields(cls):
        name, storage = field.target.id, field.value.func.id
        if storage == "durable":
            save.append(f"saved_{name} = deepcopy(self.{name})")
            stop.append(f"self.{name} = deepcopy(saved_{name})")
        elif storage == "volatile":
            stop.append(f"self.{name} = {ast.unparse(field.value.args[0])}")
    save, stop = "; ".join(save), "; ".join(stop)
    end = f"if passed + 1 == point:\n    require(passed > 0); {stop}"
    last = 2 * len(calls(step, "sync")) + 1  # a loop passes its sync point twice

    def replace(node):
        match node:
            case ast.Return():
                return parse(f"{end}\nreturn")
            case ast.Expr(value=ast.Call(func=ast.Name(id="sync"))):
                return parse(f"passed += 1\nif passed == point:\n    {stop}; return\n{save}")
            case ast.Expr(value=ast.Call(func=ast.Attribute(attr="send"), args=[peer, *_])):
                lost.append(f"lost{len(lost)}")
                return parse(
                    f"if passed + 1 != point or {ast.unparse(peer)} not in {lost[-1]}:\n    {ast.unparse(node)}"
                )
            case ast.Expr(value=ast.Call(func=ast.Attribute(attr="broadcast"), args=[m], keywords=to)):
                lost.append(f"lost{len(lost)}")
                peers = "self.members(Node)" if to else "self.peers"
                send = f"if passed + 1 != point or peer not in {lost[-1]}: self.send(peer, {ast.unparse(m)})"
                return parse(f"for peer in {peers}:\n    {send}")
        return None

    rewrite(step, replace)
    suffixes = [f"require({first} <= {second})" for first, second in pairwise(lost) if is_fifo]
    step.body = parse("\n".join([*suffixes, "passed = 0", save])) + step.body + parse(end)
    step.args.args.append(ast.arg("point", ast.Name(f"Annotated[int, Range(0, {last})]")))
    step.args.args += [ast.arg(name, ast.Name("frozenset[Ref[Node]]")) for name in lost]
