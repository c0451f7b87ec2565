"""Entry points of the symbolic engine: inductive proofs and bounded model checking."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from ....models.language import Protocol
from ....models.language.diagnostics import parse_acceptances
from ....models.language.memo import unchanging_models
from ...core import Progress, Result
from ...core.results.proof import Obligation, Proof, ProofNews
from ..results.definitions import define_proof, define_result
from .request import ProofRequest


def prove(
    protocol: Protocol,
    invariants: Sequence[str] | None = None,
    lemmas: Sequence[str] | None = None,
    *,
    unbounded: Sequence[str] = (),
    any: Sequence[str] = (),
    k: int = 1,
    time_limit: float | None = None,
    seconds: float | None = None,
    seed: int = 0,
    jobs: int | None = None,
    houdini: Sequence[str] = (),
    infer: bool | None = None,
    strict: bool = False,
    accept: Iterable[str] = (),
    progress: Callable[[int, int, Obligation], None] = lambda done, total, obligation: None,
    stage: Callable[[str], None] = lambda description: None,
    news: Callable[[ProofNews], None] | None = None,
) -> Proof:
    """Prove by induction that invariants hold at any depth: `prove(Raft())`.

    `invariants` default to the model's default proof, or else to all. The proof also shows that no reachable step
    fails. If it does not succeed, a search looks for a real `violation`.

    Parameters passed to the protocol's constructor stay bounded. Of the others, the proof lifts the fault budgets and
    those of the default proof; for a model without one and no `invariants`, all that it can. `unbounded` names further
    parameters to lift, and `any` those whose set of processes or symbols may have any size.

    `lemmas` strengthen the induction hypothesis, and default to all that the protocol and the proof classes of the
    invariants declare. `houdini` names candidate lemmas, of which the jointly inductive ones are kept. `infer` forces
    or disables lemma inference after a failed induction. `k` is the induction depth.

    With `strict`, a warning makes the result falsy, unless you `accept` it by `CODE` or `CODE:SUBJECT`.

    Each obligation, the search and each pass of inference get `time_limit` seconds, and by default a fixed amount of
    work. After `seconds`, the whole proof ends, and is not proved. `seed` seeds the solver. `jobs` is the number of
    parallel solvers, by default one per core. `progress` follows the obligations, and `stage` other work. `news`
    receives code that cannot be encoded, each bound that is kept, and an early counterexample.

    Raises: `ModelError` if the model cannot be encoded or has no initial state; `ModelFailed` if a reachable step
    raises; `SelfCheckFailed` if the encoding and the reference engine disagree, which is an internal error.
    """
    from .driver import ProofDriver  # z3 takes a third of a second to load, which no other command should pay

    accepted = parse_acceptances(accept)  # a typo must not cost a whole proof
    request = ProofRequest(
        invariants=None if invariants is None else tuple(invariants),
        lemmas=None if lemmas is None else tuple(lemmas),
        houdini=tuple(houdini),
        infer=infer,
        unbounded=tuple(unbounded),
        any=tuple(any),
        k=k,
        time_limit=time_limit,
        seconds=seconds,
        seed=seed,
        jobs=jobs,
    )
    with unchanging_models():
        proof = ProofDriver(protocol, request, progress, stage, news=news).run()
        proof = define_proof(proof)
    return replace(proof, is_strict=strict).accept(*map(str, accepted))


def bmc(
    protocol: Protocol,
    depth: int,
    *,
    properties: Iterable[str] | None = None,
    time_limit: float | None = None,
    seed: int = 0,
    progress: Progress = lambda statistics: None,
) -> Result:
    """Search for a counterexample of at most `depth` steps with the solver: `bmc(Raft(terms=1), 8)`.

    `properties` defaults to all except lemmas. A violation has a shortest counterexample. Otherwise the result is
    *inconclusive*, since a longer one may exist. `time_limit` is in seconds.

    If the runs within the types have no violation, it takes the steps that exceed a possible limit, as `check` does.

    Raises: as `prove`.
    """
    from .bounded import BoundedCheck

    with unchanging_models():
        return define_result(BoundedCheck(protocol, depth, time_limit, seed, progress).run(properties))
