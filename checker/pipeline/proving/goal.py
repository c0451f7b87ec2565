"""Choose the invariants of a proof, and add the proof classes that serve them to the model."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property, reduce

from ....invariants.recorder_lemmas import RecorderLemmas
from ....invariants.recording import ClientHistory
from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.origins import is_bundled
from ....models.language.proofs import (
    declared_proof,
    has_property,
    is_saved,
    members_of,
    omitted_members,
    proof_classes,
    with_proof,
    with_proofs_defining,
)
from ....models.language.protocol import as_instance_of
from ....models.language.recovery import recovery_goals
from ....models.language.temporal import temporal_declarations
from ...core import ModelFailed
from ...core.results.proof import LeftOut
from ...engines.symbolic.code.properties import needed_histories
from ...frontend import check_unused, compile_model
from ...ir import Broadcast, Program, Send, Sent, walk
from ...semantics.client_history import RECORDER, RECORDER_LEMMA
from .request import ProofRequest

RECORDER_SUMMARIES = {RECORDER_LEMMA: getattr(RecorderLemmas, RECORDER_LEMMA).__doc__}


@dataclass(frozen=True)
class ProofModel:
    """A protocol and its program."""

    protocol: Protocol
    program: Program

    @classmethod
    def compile(cls, protocol: Protocol) -> ProofModel:
        """Compile a protocol. Raises: `ModelError`."""
        program = compile_model(protocol)
        check_unused(program)  # a candidate change without effect would get the proof of the unchanged model
        return cls(protocol, program)

    @property
    def lemmas(self) -> list[str]:
        """The names of the lemmas, including invariants that are marked as lemmas."""
        return [*(p.name for p in self.program.invariants if p.helps), *(p.name for p in self.program.lemmas)]

    @property
    def bundled_lemmas(self) -> set[str]:
        """The names of the lemmas that come with quorate."""
        listed = {lemma.__name__: lemma for lemma in self.protocol.lemmas}
        functions = {name: listed.get(name) or getattr(type(self.protocol), name, None) for name in self.lemmas}
        return {name for name, function in functions.items() if function is not None and is_bundled(function)}

    @property
    def sends(self) -> bool:
        """Whether any step sends a message."""
        return any(isinstance(node, Send | Broadcast) for node in walk(*self.program.functions.values()))

    @property
    def reads_sent(self) -> bool:
        """Whether any code reads the messages sent so far."""
        return any(isinstance(node, Sent) for node in walk(*self.program.functions.values()))


@dataclass(frozen=True)
class ProofGoal:
    """The invariants to prove, and the notes for the user about their choice."""

    invariants: tuple[str, ...]
    plain: ProofModel
    """The user's model, with only the proof classes that define a property which the user named."""
    extended: ProofModel
    """The same model with the proof classes of the invariants."""
    notes: tuple[Diagnostic, ...]
    unnamed: tuple[str, ...] = ()
    """The invariants that the default proof does not name. They are only searched for a violation."""
    added: tuple[str, ...] = ()
    """Those of them that a subclass adds or overrides, so that its author may expect their proof."""

    @property
    def searched(self) -> tuple[str, ...]:
        """The invariants whose violation refutes the model."""
        return (*self.invariants, *self.unnamed)

    @cached_property
    def saved(self) -> tuple[str, ...]:
        """The members of the classes that `--save-lemmas` wrote for these invariants."""
        proofs = proof_classes(type(self.plain.protocol), self.invariants)
        return tuple(name for proof in proofs if is_saved(proof) for name in members_of(proof))

    @property
    def stale(self) -> tuple[str, ...]:
        """Those of the `saved` members that no longer compile."""
        return omitted_members(type(self.extended.protocol))

    def is_stale(self, error: ModelError) -> bool:
        """Return whether an error was raised by a saved lemma, which is then as good as false."""
        return isinstance(error, ModelFailed) and error.found is not None and error.found.violated in self.saved


def choose_goal(protocol: Protocol, request: ProofRequest) -> ProofGoal:
    """Decide what to prove, and on which model. Raises: `ModelError`."""
    plain = ProofModel.compile(as_instance_of(with_proofs_defining(type(protocol), request.named), protocol))
    for name in temporal_declarations(type(protocol)).keys() & request.named:
        what = f"{name} is a temporal property, which induction cannot prove"
        raise ModelError("temporal-property", what, instead=f"run quorate check with --property {name}")
    if request.invariants is None:
        invariants, notes = _default_invariants(plain)
    else:
        invariants = request.invariants
        notes = ()
    extended, skipped = add_proof_classes(plain, invariants if request.lemmas is None else ())
    declared = [invariant.name for invariant in (*plain.program.invariants, *plain.program.step_invariants)]
    unnamed = tuple(name for name in declared if request.invariants is None and name not in invariants)
    added = tuple(name for name in _own_invariants(plain) if name in unnamed)
    return ProofGoal(tuple(dict.fromkeys(invariants)), plain, extended, (*notes, *skipped), unnamed, added)


def _own_invariants(model: ProofModel) -> Iterator[str]:
    """Yield the invariants that are new or overridden since the class that declares the default proof."""
    cls = type(model.protocol)
    program = model.program
    author = next(base for base in reversed(cls.__mro__) if declared_proof(base) is declared_proof(cls))
    for name in (invariant.name for invariant in (*program.invariants, *program.step_invariants)):
        if _definitions(cls, name) != _definitions(author, name):
            yield name


def _definitions(cls: type, name: str) -> tuple[object, ...]:
    """Return a class's method of this name, and the functions of this name that it lists as invariants."""
    listed = (*getattr(cls, "invariants", ()), *getattr(cls, "step_invariants", ()))
    return getattr(cls, name, None), *(function for function in listed if getattr(function, "__name__", "") == name)


def left_out(goal: ProofGoal, proved: Collection[str]) -> Iterator[LeftOut]:
    """Yield the model's properties other than the `proved` ones. Lemmas are no claims of the model."""
    program = goal.plain.program
    cls = type(goal.plain.protocol)
    for invariant in (*program.invariants, *program.step_invariants):
        if invariant.name not in proved:
            on_step = invariant in program.step_invariants
            yield LeftOut(invariant.name, "step invariant" if on_step else "invariant", invariant.name in goal.unnamed)
    yield from (LeftOut(recovery.name, "recovery goal") for recovery in recovery_goals(cls))
    yield from (LeftOut(name, "temporal property") for name in temporal_declarations(cls))


def _default_invariants(model: ProofModel) -> tuple[Sequence[str], tuple[Diagnostic, ...]]:
    """Return those of the default proof that the model still has, or else all; and a note about missing ones."""
    program = model.program
    declared = declared_proof(type(model.protocol))
    wanted = declared.invariants if declared else [p.name for p in (*program.invariants, *program.step_invariants)]
    known = {compiled.name for compiled in program.properties}
    kept = [name for name in wanted if name in known]
    gone = [name for name in wanted if name not in known]
    if not kept:
        what = f"{program.name} has no invariant to prove"
        if gone:
            what = f"{program.name} has none of {_listed(gone)}"
        advice = "name one with --invariant" if known else "write a method marked @invariant"
        raise ModelError("no-property", what, place=program.place, instead=advice)
    if gone:
        text = f"not covered, because {program.name} no longer has them: {_listed(gone)}"
        return kept, (Diagnostic(text, Code.UNPROVED_PROPERTY, ",".join(gone)),)
    return kept, ()


def _listed(names: Sequence[str]) -> str:
    return ", ".join(names)


def add_proof_classes(model: ProofModel, names: Collection[str] | None) -> tuple[ProofModel, list[Diagnostic]]:
    """Add the proof classes for these invariants, or all for None. Return a note for each that does not fit.

    Of a class that `--save-lemmas` wrote, add the members that still compile.

    Raises: `ModelError` if a proof class is invalid even for the model that it was written for.
    """
    wanted = proof_classes(type(model.protocol), names)
    if _needs_recorder(model, names):
        wanted = (RecorderLemmas, *wanted)
    try:
        return _extend(model, wanted), []
    except ModelError:
        pass
    skipped: dict[type[Protocol], Diagnostic] = {}
    for proof in wanted:
        if not issubclass(proof, tuple(skipped)):
            try:
                model = _extend(model, [proof])
            except ModelError as error:
                if is_saved(proof):
                    model = _extend_partly(model, proof)
                    continue
                if proof is not RecorderLemmas:
                    ProofModel.compile(proof())
                text = f"the lemmas of {proof.__name__} do not fit this model: {describe_error(error)}"
                skipped[proof] = Diagnostic(text, Code.UNUSED_LEMMAS, proof.__name__)
    return model, list(skipped.values())


def _needs_recorder(model: ProofModel, names: Collection[str] | None) -> bool:
    """Return whether these properties read the history of clients. For others, its lemma would only keep a bound."""
    if not isinstance(model.protocol, ClientHistory) or RECORDER_LEMMA in model.lemmas:
        return False
    properties = [declared for declared in model.program.properties if names is None or declared.name in names]
    return any(name.rpartition(".")[2] == RECORDER for name in needed_histories(model.program, properties))


def _extend(model: ProofModel, proofs: Sequence[type[Protocol]]) -> ProofModel:
    if not proofs:
        return model
    return ProofModel.compile(as_instance_of(reduce(with_proof, proofs, type(model.protocol)), model.protocol))


def _extend_partly(model: ProofModel, proof: type[Protocol]) -> ProofModel:
    """Add those members of a proof class that compile."""

    def without(names: Collection[str]) -> Protocol:
        return as_instance_of(with_proof(type(model.protocol), proof, names), model.protocol)

    omitted = set(members_of(proof))
    for name in members_of(proof):
        with suppress(ModelError):
            compile_model(without(omitted - {name}))
            omitted.remove(name)
    protocol = without(omitted)
    return ProofModel(protocol, compile_model(protocol))


def has_own_lemmas(goal: ProofGoal) -> bool:
    """Return whether the model has lemmas that the authors of its proof classes did not know."""
    added = proof_classes(type(goal.plain.protocol), goal.invariants)
    return bool(added) and any(not any(has_property(proof, name) for proof in added) for name in goal.plain.lemmas)


def describe_error(error: ModelError) -> str:
    """Describe an error on one line."""
    return f"{error.what}, at {error.place}" if error.place else error.what
