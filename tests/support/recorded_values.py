"""An oracle for explanations: the value that each expression has while the reference engine runs a step.

The model's functions are compiled again with every expression wrapped in a call that records it. Nothing is evaluated
a second time, and no code is shared with the explainer but the formatting of values.
"""

import ast
import builtins
import gc
import re
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path
from types import CodeType, FunctionType
from typing import NamedTuple
from unittest.mock import patch

from quorate.checker.semantics import StepFailed
from quorate.checker.semantics.recovery.stall import find_stall
from quorate.traces.display.model_values import order_values, show
from quorate.traces.explanation.causes import analyse_steps
from quorate.traces.explanation.stalls.experiments import Laboratory, follow_moves
from quorate.traces.explanation.stalls.obstacles import format_call
from quorate.traces.replaying.recovery import recovery_checker
from quorate.traces.replaying.violations import explained, find_property

RECORDED = (ast.BoolOp, ast.Compare, ast.Call, ast.UnaryOp, ast.BinOp, ast.IfExp, ast.NamedExpr, ast.Constant)
PLACES = (ast.Name, ast.Attribute, ast.Subscript)
REFUSALS = ("ignores", "refuses", "only answers", "cuts short")


class Evaluation(NamedTuple):
    """One evaluation of an expression. Those of its parts begin at the index `first`."""

    file: str
    line: int
    text: str
    truth: bool
    shown: str
    first: int


class Recorder(ast.NodeTransformer):
    """Turns `e` into `_note(file, line, "e", _count(), e)`."""

    def __init__(self, file):
        self.file = Path(file).name

    def visit(self, node):
        if isinstance(node, ast.pattern | ast.JoinedStr | ast.arguments):
            return node
        if not (isinstance(node, RECORDED) or (isinstance(node, PLACES) and isinstance(node.ctx, ast.Load))):
            return super().visit(node)
        labels = [ast.Constant(label) for label in (self.file, node.lineno, ast.unparse(node))]
        if isinstance(node, ast.Compare) and len(node.ops) > 1:  # a reason may name one link of the chain
            sides = [ast.unparse(side) for side in (node.left, *node.comparators)]
            links = [
                ast.Compare(parse(left, node), [op], [parse(right, node)])
                for left, op, right in zip(sides, node.ops, sides[1:], strict=False)
            ]
            node = ast.copy_location(ast.BoolOp(ast.And(), [ast.copy_location(link, node) for link in links]), node)
        return ast.copy_location(call("_note", *labels, call("_count"), self.generic_visit(node)), node)

    def visit_For(self, node):
        """A set may be visited in any order. A reason names the first witness in sorted order."""
        self.generic_visit(node)
        node.iter = call("_sorted", node.iter)
        return node

    def visit_comprehension(self, node):
        return self.visit_For(node)

    def visit_Expr(self, node):
        return node if isinstance(node.value, ast.Constant) else self.generic_visit(node)  # a docstring stays one

    def visit_AnnAssign(self, node):
        node.value = node.value and self.visit(node.value)
        return node


class Forcer(ast.NodeTransformer):
    """Gives the `if` statements of some lines a fixed outcome, after their tests have run."""

    def __init__(self, outcomes):
        self.outcomes = outcomes

    def visit_If(self, node):
        if node.lineno in self.outcomes:
            outcome = self.outcomes[node.lineno]
            node.test = ast.BoolOp(ast.Or() if outcome else ast.And(), [node.test, ast.Constant(outcome)])
        return self.generic_visit(node)


def call(name, *arguments):
    return ast.Call(ast.Name(name, ast.Load()), list(arguments), [])


def parse(text, place):
    node = ast.parse(f"({text})", mode="eval").body
    for part in ast.walk(node):
        ast.copy_location(part, place)
    return node


@cache
def compile_recording(file):
    """Return the recording version of each function of a file, by its name and line."""
    return compile_functions(file, Recorder(file))


def compile_functions(file, transformer):
    tree = ast.fix_missing_locations(transformer.visit(ast.parse(Path(file).read_text())))
    codes, todo = {}, [compile(tree, file, "exec")]
    while todo:
        code = todo.pop()
        codes[code.co_qualname, code.co_firstlineno] = code
        todo += [constant for constant in code.co_consts if isinstance(constant, CodeType)]
    return codes


def list_functions():
    """Return every function, also those that `gc.freeze` hides."""
    is_frozen = gc.get_freeze_count() > 0
    if is_frozen:
        gc.collect()  # or the garbage would be frozen too
        gc.unfreeze()
    functions = [found for found in gc.get_objects() if type(found) is FunctionType]
    if is_frozen:
        gc.freeze()
    return functions


@contextmanager
def recording(reasons):
    """Record the files of the reasons. Yield a function that runs some code and returns its evaluations."""
    evaluations = []

    def note(file, line, text, first, value):
        shown = "" if callable(value) else show(value)
        evaluations.append(Evaluation(file, line, text, bool(value), shown, first))
        return value

    def record(run, *arguments):
        evaluations.clear()
        with suppress(StepFailed):
            run(*arguments)
        return list(evaluations)

    def in_order(values):
        return order_values(values) if isinstance(values, set | frozenset) else values

    files = tuple({reason.file.lstrip("./") for reason in reasons if reason.file})
    functions = list_functions()
    originals = {function: function.__code__ for function in functions if function.__code__.co_filename.endswith(files)}
    with patch.multiple(builtins, create=True, _note=note, _count=evaluations.__len__, _sorted=in_order):
        try:
            for function, code in originals.items():
                function.__code__ = compile_recording(code.co_filename).get(
                    (code.co_qualname, code.co_firstlineno), code
                )
            yield record
        finally:
            for function, code in originals.items():
                function.__code__ = code


def normalise(text):
    try:
        return ast.unparse(ast.parse(f"({text})", mode="eval"))
    except SyntaxError:  # a label, such as `first difference`
        return text


def is_confirmed(reason, evaluations):
    """Return whether one evaluation of a reason's condition had its truth value, and all the values beside it."""
    text, file = normalise(reason.expression), Path(reason.file).name
    for last, evaluation in enumerate(evaluations):
        if (evaluation.file, evaluation.line) != (file, reason.line):
            continue
        if (evaluation.text, evaluation.truth) == (text, reason.value):
            parts, earlier = evaluations[evaluation.first : last], evaluations[:last]
            own = {ast.unparse(part) for part in ast.walk(ast.parse(text)) if isinstance(part, ast.expr)}
            if all(has_value(name, shown, parts if name in own else earlier) for name, shown in list_values(reason)):
                return True
        if (f"{evaluation.text} is not None", evaluation.shown, reason.value) == (text, "None", False):  # `present`
            return True
    return False


def list_values(reason):
    """Yield each expression that a reason gives a value, with the fields in `nodes[0] (term=1)` apart."""
    for name, shown in reason.bindings:
        process = re.fullmatch(r"(\w+\[\d+\]) \((.*)\)", shown)
        if process:
            yield name, process[1]
            for field, value in re.findall(
                r"(?:^|, )(\w+(?:\(\))?)=(\w+(?:\[\d+\])?)(?=, |$)", strip_nested(process[2])
            ):
                yield f"{name}.{field}", value
        elif name not in ("blocks", "message", *REFUSALS) and not re.match(r"\[\w+\[\d+\]", shown):
            yield normalise(name), shown.partition(", from ")[0]


def strip_nested(text):
    while (shorter := re.sub(r"\([^()]+\)|\{[^{}]*\}", "?", text)) != text:
        text = shorter
    return text


def has_value(name, shown, evaluations):
    """An operand that the run has skipped has no recorded value to contradict."""
    values = {as_list(evaluation.shown) for evaluation in evaluations if evaluation.text == name}
    return not values or as_list(shown) in values


def as_list(shown):
    """A reason writes a tuple as its declared type has it, which the run does not know."""
    return shown.replace(",)", ")").replace("(", "[").replace(")", "]")


def run_step(system, state, step, inbox=None):
    """Run a step on the reference engine, past its caches."""
    if step.process is None:
        return system.take(state, step)
    number, inbox = system.number(step.process), inbox or system.inbox(state, step.process)
    return system.moves.call(step, number, state.processes[number], inbox.hear(system.shape) if inbox else None)


def decides(line, handler, observe, *, skipped=()):
    """Return whether the result of `observe` depends on the `if` in a line of a handler, which is compiled again.

    If several tests each suffice for an outcome, the lines of the others are `skipped` in both runs.
    """
    code = handler.__code__

    def observe_with(outcome):
        codes = compile_functions(code.co_filename, Forcer(dict.fromkeys(skipped, False) | {line: outcome}))
        handler.__code__ = codes[code.co_qualname, code.co_firstlineno]
        try:
            return observe()
        finally:
            handler.__code__ = code

    return observe_with(True) != observe_with(False)


def run_property(trace):
    checked = find_property(trace.system, trace.violated)
    moments = trace.moments[-2:] if checked.on_step else trace.moments[-1:]
    return checked.function(*(checked.argument(trace.system.filled_view(moment.state)) for moment in moments))


def compare_trace(trace):
    """Return each condition that a trace prints with `-v`, and whether the run confirms it."""
    causes, why = analyse_steps(trace), list_conditions(explained(trace).why)
    notes = {
        number: list_conditions(reason for decision in causes.list_tests(number) for reason in decision.reasons)
        for number in causes.analyses
    }
    if trace.kind == "assertion":
        notes[trace.length], why = [*notes[trace.length], *why], []
    compared = []
    with recording([*why, *(reason for reasons in notes.values() for reason in reasons)]) as record:
        for number, reasons in notes.items():
            run = record(run_step, trace.system, trace.moments[number - 1].state, trace.moments[number].step)
            compared += [(reason, is_confirmed(reason, run)) for reason in reasons]
        if why and trace.kind != "stuck":
            run = record(run_property, trace)
            compared += [(reason, is_confirmed(reason, run)) for reason in why]
    return compared + (compare_stall(trace, why) if trace.kind == "stuck" else [])


def list_conditions(reasons):
    return [reason for reason in reasons if reason.value is not None]


def compare_stall(trace, reasons):
    """Confirm each test by the very steps that it is said to stop, one by one, and the others by the goal."""
    stuck = recovery_checker(trace.system, trace.violated, trace.recovery).find_stuck(trace.moments[-1].state)
    recovery, stall = stuck.search.system, find_stall(stuck.search, stuck.start)
    end, system = stall.ends[0], recovery.system
    laboratory, attempt = Laboratory(recovery), follow_moves(recovery, stuck.start[0], stall.moves)
    runs = [*laboratory.survey(stall.ends), *laboratory.survey(stuck.start, attempt)]
    steps = [(run.situation.step, run.situation.node) for run in runs]
    compared = []
    with recording(reasons) as record:

        def run(step, node):
            inbox = step.process and recovery.hearings(node)[system.number(step.process)].inbox
            return record(run_step, system, recovery.decode(node), step, inbox)

        runs = [[record(recovery.goal.method, recovery.predicates.load(recovery.decode(end), stuck.down).protocol)]]
        for reason in reasons:
            labels = [shown for name, shown in reason.bindings if name in ("blocks", *REFUSALS)]
            if labels:  # a reason without one is a part of the test before it
                calls = re.split(r"(?<=\)), (?=(?:\w+\[\d+\] )?[a-z_]+\()", labels[0])
                runs = [
                    [run(step, node) for step, node in steps if format_call(system, step) == named] for named in calls
                ]
            compared += [(reason, any(is_confirmed(reason, one) for one in of_call)) for of_call in runs]
    return compared
