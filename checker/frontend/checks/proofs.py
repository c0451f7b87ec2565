"""Check the declarations that serve proofs: premises of lemmas, and the history methods of proof classes."""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language import ModelError
from ....models.language.decorators import MethodRole, methods_with_role
from ....models.language.hints import own_attributes
from ....models.language.proofs import proof_ghosts, proof_members
from ... import ir
from ...ir.callgraph import reachable_functions
from ..errors import make_error, suggest_name


def check_proof_histories(program: ir.Program) -> Iterator[ModelError]:
    """Report history methods of a proof that write the model's own ghost fields, which its properties read."""
    added, ghosts = proof_members(program.cls), proof_ghosts(program.cls)
    for history in program.histories:
        method = history.rpartition(".")[2]
        if method not in added:
            continue
        for function in reachable_functions(program, history):
            for node in ir.walk(*function.body):
                if isinstance(node, ir.ToField) and node.name not in ghosts:
                    yield make_error("proof-effect", node.place, function=method, name=node.name)


def check_premises(program: ir.Program) -> Iterator[ModelError]:
    """Report premises that are not lemmas declared earlier. This order excludes circular reasoning."""
    methods = list(dict.fromkeys(name for base in reversed(program.cls.__mro__) for name in own_attributes(base)))
    listed = {invariant.__name__ for invariant in (*program.cls.invariants, *program.cls.lemmas)}
    lemmas = [*(invariant for invariant in program.invariants if invariant.helps), *program.lemmas]
    lemmas.sort(key=lambda lemma: -1 if lemma.name in listed else methods.index(lemma.name))
    names = [lemma.name for lemma in lemmas]
    broken = set(methods_with_role(program.cls, MethodRole.LEMMA)).difference(names)  # these have their own errors
    for prop in (*program.properties, *program.assumptions):
        earlier = names[: names.index(prop.name)] if prop.name in names else names * (prop in program.invariants)
        for premise in prop.premises:
            if premise not in earlier and premise not in broken:
                near = suggest_name(premise, earlier) if earlier and premise not in names else ""
                advice = near or "name only lemmas that are declared above this lemma or invariant"
                yield make_error("bad-premise", prop.place, property=prop.name, name=premise, advice=advice)
