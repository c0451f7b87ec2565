"""The atoms of lemma inference, on every type in the zoo."""

import ast
import re
from random import Random

import pytest

from quorate.checker import ir
from quorate.checker.core import SelfCheckFailed
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.inference.derivation import derive_templates
from quorate.checker.inference.grammar import Grammar
from quorate.checker.inference.samples import Sampler
from quorate.checker.inference.subjects import Subjects
from quorate.checker.inference.templates import Template
from quorate.checker.inference.terms import SELF, Clause, Namespace, atom
from quorate.checker.inference.wording import break_lines, describe, lemma_name
from quorate.checker.ir.timers import declared
from quorate.checker.semantics.timers.timing import PREFIX
from quorate.models.language.protocol import model_globals

from ..programs import compile_once
from ..tiers import thin
from ..zoo import ZOO


@thin(sample=20)
@pytest.mark.parametrize("name", ZOO)
def test_every_field_has_atoms_that_can_be_evaluated_and_written(name):
    protocol, program = ZOO[name].model(), compile_once(ZOO[name].model)
    context = EncodingContext(program.replaced(widened_ref=None), dict(protocol.parameters))
    grammar = Grammar(context, Namespace(model_globals(type(protocol))), frozenset(), history=False)
    views = Sampler(protocol, Random(0)).sample(30)[-3:]
    read, clusters = set(), [Subjects(grammar, each) for each in program.clusters]
    for template in (*(each for each in grammar.templates() if not each.cost), *derive_templates(clusters)):
        assert len({loop.variable for loop in template.loops}) == len(template.loops)
        for view in views:
            template.rows(view.protocol)
        read.update(re.findall(r"\.(\w+)", " ".join(each.text for each in (*template.atoms, *template.loops))))
        clause = Clause(template.loops, tuple((each, True) for each in template.atoms[:2]), template.title)
        body = "\n".join(break_lines(clause.text, 50))
        (method,) = ast.parse(f'def {lemma_name(clause)}():\n """{describe(clause)}"""\n return ({body})').body
        assert ast.unparse(method.body[1].value) == ast.unparse(ast.parse(clause.text))
    fields = (*program.shared, *(field for process in program.processes for field in process.fields))
    assert [(each.name, ir.describe(each.type)) for each in declared(fields) if each.name not in read] == []
    assert not any(name.startswith(PREFIX) for name in read)  # A lemma cannot name the ghost fields of timers.


def test_an_atom_that_cannot_be_evaluated_is_an_internal_error():
    template = Template(Namespace({}), (), lambda: [atom("{0} is Role.LEADER", "", SELF)], 0, 1)
    with pytest.raises(SelfCheckFailed, match="Role"):
        template.rows(object())


def test_an_error_in_a_helper_only_makes_an_atom_undefined():
    names = Namespace({"helper": lambda state: state.missing})
    template = Template(names, (), lambda: [atom("helper({0})", "", SELF)], 0, 1)
    assert template.rows(object()) == [(0, 0)]
