"""Rewrites of a model's source that keep its meaning, as an honest pull request makes them."""

import ast
import copy
import subprocess
import sys

FLIPPED = {ast.Lt: ast.Gt, ast.Gt: ast.Lt, ast.LtE: ast.GtE, ast.GtE: ast.LtE, ast.Eq: ast.Eq, ast.NotEq: ast.NotEq}
RUFF_RULES = "SIM,C4,RET,PLR,PIE,FURB"


def parse_expression(text):
    return ast.parse(text, mode="eval").body


def negate(test):
    return ast.UnaryOp(ast.Not(), test)


def list_blocks(function):
    for node in ast.walk(function):
        for name in ("body", "orelse"):
            if isinstance(block := getattr(node, name, None), list) and block:
                yield block


def find_operand(statement):
    """Return the node and the field that hold the first thing that a statement evaluates, or None."""
    match statement:
        case ast.If() | ast.Assert():
            return statement, "test"
        case ast.Return(value=ast.expr()) | ast.Assign() | ast.AugAssign():
            return (statement, "value") if not isinstance(statement.value, ast.Constant | ast.Tuple) else None
        case ast.Expr(value=ast.Call(args=[argument])) if not isinstance(argument, ast.Constant | ast.Name):
            return statement.value, "args"
    return None


def swap_operand(holder, field, replacement):
    old = getattr(holder, field)
    setattr(holder, field, [replacement] if field == "args" else replacement)
    return old[0] if field == "args" else old


def tests_ghost_state(owner, function, statement):
    """Test for an `if` of a step that reads a ghost field. The language lets no local or helper hold such a test."""
    if not isinstance(statement, ast.If) or ast.unparse(function.returns) != "None":
        return False
    fields = [field for field in owner.body if isinstance(field, ast.AnnAssign) and field.value]
    ghosts = {field.target.id for field in fields if ast.unparse(field.value).startswith("ghost(")}
    return any(isinstance(node, ast.Attribute) and node.attr in ghosts for node in ast.walk(statement.test))


def extract_local(owner, function):
    for block in list_blocks(function):
        for position, statement in enumerate(block):
            if (found := find_operand(statement)) and not tests_ghost_state(owner, function, statement):

                def apply(block=block, position=position, found=found):
                    value = swap_operand(*found, ast.Name("extracted"))
                    block.insert(position, ast.parse(f"extracted = {ast.unparse(value)}").body[0])

                yield apply


def extract_helper(owner, function):
    arguments = {argument.arg: argument for argument in function.args.args}
    for statement in (statement for block in list_blocks(function) for statement in block):
        is_test = isinstance(statement, ast.If | ast.Assert)
        is_verdict = isinstance(statement, ast.Return) and ast.unparse(function.returns) == "bool"
        if not (is_test or is_verdict) or not (found := find_operand(statement)):
            continue
        if tests_ghost_state(owner, function, statement):
            continue
        names = [node for node in ast.walk(getattr(*found)) if isinstance(node, ast.Name)]
        bound = {node.id for node in names if isinstance(node.ctx, ast.Store)}
        assigned = {
            node.id
            for node in ast.walk(function)
            if isinstance(getattr(node, "ctx", None), ast.Store) and isinstance(node, ast.Name)
        }
        used = {node.id for node in names} - bound
        if used & assigned:  # a local has no annotation to copy
            continue

        def apply(found=found, used=used):
            passed = [arguments[name] for name in list(arguments)[1:] if name in used]
            call = parse_expression(f"self._extracted({', '.join(argument.arg for argument in passed)})")
            parameters = ", ".join(["self", *map(ast.unparse, passed)])
            text = f"def _extracted({parameters}) -> bool: return {ast.unparse(swap_operand(*found, call))}"
            owner.body.append(ast.parse(text).body[0])

        yield apply


def invert_if(owner, function):
    for node in ast.walk(function):
        if isinstance(node, ast.If):

            def apply(node=node):
                node.test, node.body, node.orelse = negate(node.test), node.orelse or [ast.Pass()], node.body

            yield apply


def flip_comparison(owner, function):
    for node in ast.walk(function):
        if isinstance(node, ast.Compare) and len(node.ops) == 1 and type(node.ops[0]) in FLIPPED:

            def apply(node=node):
                node.left, node.ops, node.comparators = node.comparators[0], [FLIPPED[type(node.ops[0])]()], [node.left]

            yield apply


def reorder_operands(owner, function):
    """Reverse an `and` or `or`. In these models no operand guards another against an error."""
    for node in ast.walk(function):
        if isinstance(node, ast.BoolOp):
            yield node.values.reverse


def swap_quantifier(owner, function):
    for node in ast.walk(function):
        match node:
            case ast.Call(func=ast.Name(id="all" | "any" as name), args=[ast.GeneratorExp()]):

                def apply(node=node, name=name):
                    dual = copy.deepcopy(node)
                    dual.func.id, dual.args[0].elt = "any" if name == "all" else "all", negate(dual.args[0].elt)
                    node.func.id, node.args = "bool", [negate(dual)]

                yield apply


def move_method(owner, function):
    is_named_later = any(
        function.name in ast.unparse(decorator)
        for other in owner.body
        for decorator in getattr(other, "decorator_list", ())
    )
    if function is not owner.body[-1] and not is_named_later:
        yield lambda: owner.body.append(owner.body.pop(owner.body.index(function)))


REWRITES = extract_local, extract_helper, invert_if, flip_comparison, reorder_operands, swap_quantifier, move_method


def list_edits(tree):
    for owner in tree.body:
        for function in owner.body if isinstance(owner, ast.ClassDef) else ():
            for rewrite in REWRITES if isinstance(function, ast.FunctionDef) else ():
                for number, apply in enumerate(rewrite(owner, function)):
                    yield f"{owner.name}.{function.name}: {rewrite.__name__} {number}", apply


def list_rewrites(source):
    """Yield the description and the source of each rewrite."""
    for position, (description, _) in enumerate(list(list_edits(ast.parse(source)))):
        tree = ast.parse(source)
        list(list_edits(tree))[position][1]()
        yield description, ast.unparse(ast.fix_missing_locations(tree))


def fix_with_ruff(source):
    """Return the source after ruff's own fixes."""
    command = [
        sys.executable,
        "-m",
        "ruff",
        "check",
        "--isolated",
        "--fix-only",
        "--unsafe-fixes",
        "--preview",
        "--quiet",
    ]
    done = subprocess.run(
        [*command, "--select", RUFF_RULES, "-"], input=source, capture_output=True, text=True, check=True
    )
    return done.stdout
