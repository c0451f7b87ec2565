"""Dispatch tables cover every IR node, and the verifier rejects malformed programs."""

import copy
import pickle

import pytest

from quorate.checker import ir
from quorate.checker.frontend import compile_model
from quorate.checker.frontend.expressions import dispatch as expressions
from quorate.checker.frontend.statements import dispatch as statements
from quorate.checker.ir import printer
from quorate.checker.ir.verify import IllegalProgram, verify
from quorate.models.language import Place, Process
from quorate.models.toys import ToyPaxos

from ..support.ir_nodes import kinds
from . import evaluator

HERE = Place("nowhere", 1)


def test_each_expression_is_printed_and_evaluated() -> None:
    assert set(printer.EXPRESSIONS) == set(evaluator.EXPRESSIONS) == kinds(ir.Expr)


def test_each_statement_is_printed_and_evaluated() -> None:
    assert set(printer.STATEMENTS) == set(evaluator.STATEMENTS) == kinds(ir.Stmt)


def test_front_end_tables_are_keyed_by_ast_classes() -> None:
    assert all(kind.__module__ == "ast" for kind in (*expressions.TRANSLATORS, *statements.TRANSLATORS))


def yes() -> ir.Expr:
    return ir.Literal(HERE, ir.Bool(), True)


def number(value: int) -> ir.Expr:
    return ir.Literal(HERE, ir.Int(), value)


ILLEGAL = [
    (ir.Require(HERE, number(1)), "a condition is a bool"),
    (ir.If(HERE, number(1), (), ()), "a test is a bool"),
    (ir.Require(HERE, ir.Equal(HERE, ir.Bool(), number(1), yes())), "comparison operands have the same type"),
    (ir.Require(HERE, ir.Not(HERE, ir.Bool(), number(1))), "not takes a bool"),
    (
        ir.Assign(HERE, (ir.ToLocal(HERE, ir.Bool(), "x"),), (number(1),)),
        "an assigned value has the type of its target",
    ),
    (ir.Require(HERE, ir.Local(HERE, ir.Bool(), "nobody")), "a local that is read is bound"),
    (ir.Return(HERE, number(1)), "a returned value has the return type"),
    (ir.Perform(HERE, ir.Call(HERE, ir.NoneT(), ("nobody",), None, ())), "a function that is called exists"),
    (ir.Require(HERE, ir.Parameter(HERE, ir.Bool(), "nobody")), "a parameter that is read is declared"),
    (ir.Send(HERE, number(1), number(1)), "a message is sent to an identity"),
    (ir.Disconnect(HERE, number(1)), "disconnect takes an identity"),
    (ir.Disconnect(HERE, ir.Self(HERE, ir.RefT(Process))), "only a Fifo has connections"),
]


@pytest.mark.parametrize(("stmt", "rule"), ILLEGAL, ids=[rule for _, rule in ILLEGAL])
def test_verifier_names_the_violated_rule(stmt: ir.Stmt, rule: str) -> None:
    program = compile_model(ToyPaxos)
    name = "ToyProposer.propose"
    spoilt = program.functions[name].replaced(body=(stmt,))
    with pytest.raises(IllegalProgram, match=f"nowhere:1:1: {rule}") as raised:
        verify(program.replaced(functions={**program.functions, name: spoilt}))
    assert raised.value.rule == rule


def test_a_walk_and_a_hash_leave_no_trace_in_a_node_or_its_copies() -> None:
    yes, no = (ir.Literal(HERE, ir.Bool(), value) for value in (True, False))
    node = ir.Return(HERE, yes)
    stored = pickle.dumps(node)
    assert list(ir.walk(node)) == list(ir.walk(node)) == [node, yes]
    assert hash(node) == hash(ir.Return(HERE, yes))
    assert pickle.dumps(node) == stored
    assert node == copy.copy(node) == ir.Return(HERE, yes)
    assert list(ir.walk(node.replaced(value=no)))[1:] == [no]


@pytest.mark.parametrize(("items", "named"), [((), {}), ((HERE, None, None), {}), ((HERE, None), {"value": None})])
def test_a_node_takes_each_field_once(items, named) -> None:
    with pytest.raises(TypeError):
        ir.Return(*items, **named)
