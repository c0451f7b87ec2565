"""Generated slips: the edits of `mutate` to the properties, monitors and premises of the models in `sources`.

`mutate` leaves out ghost writes, by an analysis of its own. What it leaves out is the oracle for what a monitor is.
"""

import ast

from quorate.checker.workflows.mutation.mistakes import EditKind, Mistake, MistakeFinder, fix_results, substitute

GHOSTS = "printed", "has_reprinted", "highest"
PREDICATES = (
    *("prints_once", "keeps_results", "finishes", "is_idle", "has_work", "begins"),
    *("may_crash", "is_orderly", "is_small"),
)
RECORDING_CALLS = "note", "invoke", "respond"

NO_SLIPS = (
    "on_done: `m.ticket <= self.sent_up_to` becomes `m.ticket < self.sent_up_to`",
    "note: `ticket > 0` is always true",
    "note: `ticket in self.printed` is always true",
    "note: `ticket > 0` becomes `ticket >= 0`",
    "may_crash: `all((printer.newest <= self.jobs for printer in self.printers))` is always true",
    "is_orderly: `all((desk.done_up_to <= desk.sent_up_to for desk in self.desks))` is always true",
    "is_small: `desk.sent_up_to < 3` becomes `desk.sent_up_to <= 3`",
    "is_small: `all((desk.sent_up_to < 3 for desk in self.desks))` is always true",
    "remember: `desk.done_up_to > self.highest` becomes `desk.done_up_to >= self.highest`",
    "prints_once: `printer.newest >= 0` is always true",
    "prints_once: `not any((printer.has_reprinted for printer in self.printers if printer.newest >= 0))` "
    "is always false",
    "keeps_results: `desk.done_up_to >= self.highest` becomes `desk.done_up_to > self.highest`",
    "keeps_results: `all((desk.done_up_to >= self.highest for desk in after.desks))` is always false",
    "begins: `desk.tray in ('upper', 'lower')` is always true",
)
"""The edits after which a claim is stronger, a premise weaker, or either the same. `test_rewrites.py` confirms each."""


def list_mistakes(function):
    """Return the edits of a function that do not touch the protocol."""

    def find(ghosts, *nodes):
        return [mistake for node in nodes for mistake in MistakeFinder(ghosts, (), ()).find(node)]

    mistakes = find((), *function.body)
    if function.name in PREDICATES:
        return [*mistakes, *fix_results(function)]
    if function.name != "start":
        in_protocol = [mistake.node for mistake in find(GHOSTS, *function.body)]
        mistakes = [mistake for mistake in mistakes if mistake.node not in in_protocol]
    for node in ast.walk(function):
        if isinstance(node, ast.Assert):
            mistakes += find((), node.test)
        elif isinstance(node, ast.Expr) and ast.unparse(node).startswith(
            tuple(f"self.{name}(" for name in RECORDING_CALLS)
        ):
            mistakes.append(Mistake(EditKind.ASSIGNMENT, node, [ast.Pass()], f"`{ast.unparse(node)}` is omitted"))
    return mistakes


def list_pull_requests(source):
    """Yield the description and the source of each edit."""

    def functions(tree):
        return [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]

    for number, function in enumerate(functions(ast.parse(source))):
        for mistake in list_mistakes(function):
            tree = ast.parse(source)
            substitute(functions(tree)[number], mistake.node, mistake.replacements[0])
            yield f"{function.name}: {mistake.description}", ast.unparse(tree)
