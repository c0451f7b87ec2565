"""The modes that prove the invariants."""

from random import Random

from quorate.checker import prove
from quorate.checker.core.results.proof import Answer
from quorate.models import language
from quorate.models.language.proofs import with_lemmas

from ..differential import MismatchError
from .oracle.system import marked

PROOF_SECONDS = 5
"""The solver's limit. A proof that reaches it is only counted."""


def with_conjectures(case):
    """Return the model with two copies of each invariant as hinted lemmas, and their names.

    If an invariant fails only above the bounds, its copies are dropped late, after other answers have relied on them.
    """
    invariants = [method.__name__ for method in marked(case.plain.Model, "invariant")]
    random, names = Random(case.source), ["stays"]
    members = ["@lemma\ndef stays(self) -> bool:\n    return True"]
    copies = [f"copy_{number}" for number in range(2 * len(invariants))]
    for name, invariant in zip(copies, invariants * 2, strict=True):
        hint = f"@uses({random.choice(copies)!r})"
        if random.random() < 0.5:
            hint = f"@follows_from({random.choice(names)!r})"
        members.append(f"@lemma\n{hint}\ndef {name}(self) -> bool:\n    return self.{invariant}()")
        names.append(name)
    decorators = {name: getattr(language, name) for name in ("lemma", "uses", "follows_from")}
    return with_lemmas(case.model, "\n\n".join(members), decorators), names


def proof(case, bounds, *, any_size=False, infer=False, hinted=False):
    """Prove the invariants. The oracle must find no violation with the lifted bounds raised by 1 or 2."""
    model, houdini = with_conjectures(case) if hinted else (case.model, ())
    groups = [name for name, size in case.sizes.items() if size > 1] + ["values"] * ("values" in case.numbers)
    sizes = groups if any_size else ()
    result = prove(model(), houdini=houdini, any=sizes, infer=infer, jobs=1, time_limit=PROOF_SECONDS)
    if result.violation:
        case.confirm_violation(result.violation, bounds)
    elif result:
        for each in (bounds, *case.higher(bounds, (*result.unbounded, *result.any))):
            case.confirm_pass(each, "false proof")
    return "unknown" if result.answer is Answer.UNKNOWN else result.outcome.value


def log_proof(case, bounds):
    """Prove a model of the `logs` family. Its bugs are too deep for the oracle, so it says whether it has one."""
    has_fault = case.plain.names["HAS_FAULT"]
    result = prove(case.model(), jobs=1, time_limit=PROOF_SECONDS)
    if result and has_fault:
        raise MismatchError("false proof, misses a fault", result.inferred)
    if result.violation and not has_fault:
        raise MismatchError("false alarm", result.violation.name)
    return f"{result.outcome.value} {'with' if has_fault else 'without'} a fault"
