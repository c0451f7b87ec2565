"""Compare single steps of one model under CPython, the native engine and the z3 encoding.

The engines that are compared with CPython:

- `native`: the native engine's kernels, interpreted, on eight random states;
- `machine code`: the same kernels, also compiled with LLVM (every 20th program);
- `ceiling`: one text of the kernels at two sets of run-time bounds, with room added after each overflow (every 4th);
- `sparse`: the kernels with every set and dict in slots that must grow, also below a ceiling (every 8th);
- `packed`: the kernels with every union and every record in a sequence packed, also into several words (every 8th);
- `z3`: the bounded encoding, on four of the states;
- `z3 unbounded`: the encoding of one process's action with unbounded integers, sequences and sets (every 4th).
"""

import sys
import traceback
from collections import Counter
from dataclasses import dataclass, field, replace
from pathlib import Path
from random import Random

import z3

from quorate.checker import ir
from quorate.checker.core import Ceiling
from quorate.checker.engines.symbolic.code.properties import encode_property
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.deadline import LimitReached, Work, limited
from quorate.checker.engines.symbolic.formulas.algebra import equal
from quorate.checker.engines.symbolic.formulas.fresh import VariableFactory
from quorate.checker.engines.symbolic.formulas.logic import all_of, any_of, as_term, neg
from quorate.checker.engines.symbolic.formulas.values import SymTotalMap
from quorate.checker.engines.symbolic.system.decoding import decode_state
from quorate.checker.engines.symbolic.system.encoding import encode_state
from quorate.checker.engines.symbolic.system.moves import TransitionRelation
from quorate.checker.engines.symbolic.system.unrolling import merge_states
from quorate.checker.semantics import Cut, Outcome, PropertyEvaluator, StepFailed, System
from quorate.checker.semantics.properties import PropertyFailed
from quorate.checker.semantics.steps import INTERRUPTED
from quorate.models.language import ModelError

from ..codegen.lower.harness import LoweringHarness, RoomyHarness, load, random_domain_value
from ..programs import compile_once
from ..support.packed import all_packed
from ..support.sparse import all_sparse
from ..symbolic.successors import enumerate_models

ENGINES = ("native", "machine code", "ceiling", "sparse", "packed", "z3", "z3 unbounded")
STATES = 8
SYMBOLIC_STATES = 4
SOLVER_RESOURCES = 200_000

ENCODING_WORK = Work(5.0)
"""A loop that doubles a list has a formula of exponential size, which would fill the memory."""


class MismatchError(Exception):
    """An engine differs from CPython. The arguments are the kind of difference and its details."""


@dataclass
class Comparison:
    """The result for one model: statistics, and the details of each failure by its kind."""

    counts: Counter = field(default_factory=Counter)
    failures: dict = field(default_factory=dict)

    def run(self, stage, function, *arguments):
        """Run a stage, and record whether it passed, rejected the model or failed."""
        try:
            result = function(*arguments)
        except ModelError as error:
            self.counts[f"{stage} rejected: {error.code}"] += 1
        except LimitReached:
            self.counts["too large to encode"] += 1
        except MismatchError as error:
            self.failures[f"{stage}: {error.args[0]}"] = error.args[1]
        except Exception as error:
            last = traceback.extract_tb(error.__traceback__)[-1]
            where = "a kernel" if last.filename == "<kernels>" else f"{Path(last.filename).stem}.{last.name}"
            self.failures[f"{stage}: {type(error).__name__} in {where}"] = traceback.format_exc(-6)
        else:
            self.counts[f"{stage} passed"] += 1
            return result
        return None


def compare(source, folder, engines=("native", "z3")):
    """Compare the engines with CPython on random states of the protocol `Model`."""
    result = Comparison(Counter(programs=1))
    module = result.run("import", load, folder, source)
    if module is None:
        return result
    program = result.run("front end", compile_once, module.Model)
    sample = program and result.run("reference", Sample, module.Model(), program, result.counts)
    for engine in engines if sample else ():
        checks = {"z3": sample.check_z3, "z3 unbounded": sample.check_unbounded}
        checks |= {"ceiling": sample.check_ceiling, "sparse": sample.check_sparse, "packed": sample.check_packed}
        result.run(engine, checks.get(engine, sample.check_native), engine)
    del sys.modules[module.__name__]
    Path(module.__file__).unlink()
    return result


def _describe(outcome):
    if isinstance(outcome, StepFailed):
        return type(outcome.cause).__name__
    return "state" if isinstance(outcome, Outcome) else "cut"


def _equal(value, known):
    if isinstance(value, SymTotalMap):
        return all_of(equal(value.at(known.lift(key)), item) for key, item in known.of.items())
    return equal(value, known)


class Sample:
    """Random states of a model, reachable or not, with the steps that CPython takes from them."""

    def __init__(self, protocol, program, counts):
        self.protocol, self.program, self.counts = protocol, program, counts
        self.system = System(protocol)
        self.steps = {}
        nodes = list(ir.walk(*program.functions.values()))
        consumed = {id(node.value) for node in nodes if isinstance(node, ir.ToSeq | ir.ToSet | ir.Sorted)}
        # The encoding compares the lengths even if a loop leaves early. That can only block a proof.
        self.has_lazy_strict_zip = any(
            isinstance(node, ir.Zip) and node.strict and id(node) not in consumed for node in nodes
        )
        *_, (_, initial) = self.system.attempts(None)  # with a Byzantine fault, the last process is faulty
        state = initial.state
        for number in range(STATES):
            state = state._replace(processes=tuple(self._draw_fields(initial.state, number)))
            self.steps[state] = steps = list(self.system.attempts(state))
            counts.update(f"reference outcome: {_describe(outcome)}" for _, outcome in steps)
            # Every other state inherits the messages that a step has sent, so that handlers run too.
            successors = [outcome.state for _, outcome in steps if isinstance(outcome, Outcome)]
            state = successors[0] if successors and number % 2 == 0 else initial.state

    def _draw_fields(self, initial, number):
        for ref, defaults in zip(self.system.refs, initial.processes, strict=True):
            fields = zip(self.system.shape.shapes[ref.cluster].fields, defaults, strict=True)
            # A seed for each field keeps its values the same when the reducer deletes another field.
            values = (
                value
                if f.name.startswith("out")
                else random_domain_value(f.domain, Random(f"{number} {ref.index} {f.name}"))
                for f, value in fields
            )
            yield self.system.same(ref.cluster, tuple(values))

    def _mismatch(self, state, expected, actual, details):
        names = [f.name for f in self.system.shape.shapes[self.system.refs[0].cluster].fields]
        errors = {repr(outcome.cause) for _, outcome in self.steps[state] if isinstance(outcome, StepFailed)}
        text = f"{details}\nfields: {names}\nbefore: {state.processes}\nCPython raised: {sorted(errors)}"
        return MismatchError(f"{actual} where CPython has {expected}", text)

    def check_native(self, engine):
        """Interpret the kernels. For `machine code`, compile them as well and compare the two."""
        self._check_kernels(engine, LoweringHarness(self.protocol, compiled=engine == "machine code"))

    def check_ceiling(self, engine):
        """Run one text at two sets of bounds below those of its layout, and give it room where it overflows."""
        lower, higher = (self.protocol.with_parameters(top=top, length=length) for top, length in ((2, 2), (4, 4)))
        ceiling = Ceiling(self.program, [lower.parameters, higher.parameters])
        for sample in (self, Sample(lower, self.program, Counter())):
            sample._check_kernels(engine, RoomyHarness(sample.protocol, ceiling))

    def check_sparse(self, engine):
        """Store every set and dict in slots, at the bounds of the model and below a ceiling."""
        with all_sparse(estimates=False):
            self._check_layout(engine)

    def check_packed(self, engine):
        """The same with every union and every record in a sequence packed, also with wide messages."""
        for is_wide in (False, True):
            with all_packed(is_wide=is_wide):
                self._check_layout(engine)

    def _check_layout(self, engine):
        own = Sample(self.protocol, self.program, Counter())
        own.counts = self.counts
        own._check_kernels(engine, RoomyHarness(self.protocol))
        own.check_ceiling(engine)

    def _check_kernels(self, engine, native):
        for state, steps in self.steps.items():
            entries = native.entries(state) if native.fits(state) else None
            if entries is None:
                self.counts[f"{engine} deferred to CPython"] += 1
                continue
            kinds = [*(_describe(outcome) for _, outcome in steps), "no step"]
            for actual, expected, kind in zip([*entries, None], [*native.wanted(state), None], kinds, strict=True):
                if actual != expected:
                    raise self._mismatch(state, kind, actual[0] if actual else "no step", native.told(actual, expected))
            native.check_verdict(state)
            self.counts[f"{engine} steps"] += len(steps)

    def check_z3(self, engine):
        """Encode each step once, from a symbolic state that may be any of the sample, and solve it for each."""
        states = list(self.steps)[:SYMBOLIC_STATES]
        setting = EncodingContext(self.program, dict(self.protocol.parameters))
        selectors = VariableFactory(setting).one_of(states, "state").of
        world = merge_states([(encode_state(setting, self.system, state), selectors[state]) for state in states])
        moves = TransitionRelation(setting, self.program.histories).all()
        with limited(ENCODING_WORK):
            transitions = [(move.title, taken) for i, move in enumerate(moves) if (taken := move.take(world, f"{i} "))]
        invariants = [encode_property(each, world) for each in self.program.properties]
        solver = z3.SimpleSolver()
        for state in states:
            solver.push()
            solver.add(as_term(selectors[state]))
            self._check_transitions(state, solver, transitions)
            self._check_invariants(state, solver, invariants)
            solver.pop()
            self.counts[f"{engine} steps"] += len(self.steps[state])

    def _check_transitions(self, state, solver, transitions):
        expected, actual = {}, {}
        for step, outcome in self.steps[state]:
            if isinstance(outcome, Outcome | StepFailed):
                expected[step.title, outcome.state if isinstance(outcome, Outcome) else None] = _describe(outcome)
        for title, transition in transitions:
            for successor in self._solve(solver, transition):
                actual[title, successor] = "state" if successor else "failed"
        missing, extra = expected.keys() - actual.keys(), actual.keys() - expected.keys()
        # The encoding also charges the failure of a step to its interruptions at later sync points.
        extra -= {(title + INTERRUPTED, None) for title, successor in expected if successor is None}
        if self.has_lazy_strict_zip:
            failing = {title for title, successor in actual if successor is None}
            missing = {each for each in missing if each[0] not in failing}
            extra -= {(title, None) for title in failing}
        if missing or extra:
            kinds = [
                min(map(side.get, keys), default="no step") for side, keys in ((expected, missing), (actual, extra))
            ]
            raise self._mismatch(state, *kinds, f"only CPython: {missing}\nonly z3: {extra}")

    def _solve(self, solver, transition):
        """Return the successors of a transition, and None if it can fail."""
        solver.push()
        solver.add(*map(as_term, transition.facts))
        found = [None] if solver.check(as_term(transition.failed)) == z3.sat else []
        solver.add(as_term(transition.enabled))
        found += enumerate_models(solver, lambda evaluate: decode_state(self.system, transition.state, evaluate))
        solver.pop()
        return found

    def _check_invariants(self, state, solver, invariants):
        if not invariants:
            return
        try:
            expected = not list(PropertyEvaluator(self.system).of_state(state))
        except PropertyFailed:
            expected = False
        facts = [as_term(fact) for each in invariants for fact in each.facts]
        holds = z3.And([as_term(each.holds) for each in invariants])
        possible = [value for value in (False, True) if solver.check(*facts, holds == value) == z3.sat]
        if possible != [expected]:
            raise self._mismatch(state, expected, f"invariant {possible}", "")

    def check_unbounded(self, engine):
        """Encode the actions as a proof without bounds does, and constrain the unknown fields to each state.

        Such values cannot be decoded, so the solver compares the fields with those of CPython's successors.
        """
        setting = EncodingContext(self.program, dict(self.protocol.parameters), frozenset({"top", "length"}))
        source, ref = VariableFactory(setting), self.system.refs[0]
        known = encode_state(setting, self.system, next(iter(self.steps)))
        inputs = [f for f in setting.class_of(ref).fields if not f.name.startswith("out")]
        fields = known.processes[ref] | {f.name: source.value(f.type, f.name) for f in inputs}
        world = replace(known, processes={**known.processes, ref: fields})
        move = next(move for move in TransitionRelation(setting, ()).all() if move.title.endswith(".step"))
        transition = move.take(world, "step ")
        source.known += [setting.symbolic_bound(name) == setting.parameters[name] for name in setting.symbolic]

        # Without a bound, `any` and `all` count the errors of items that CPython skips. That can only block a proof.
        has_quantifier = any(isinstance(node, ir.Quantified) for node in ir.walk(*self.program.functions.values()))

        def matches(world, state):
            wanted = encode_state(setting, self.system, state).processes[ref]
            return all_of(_equal(value, wanted[name]) for name, value in world.processes[ref].items())

        # These are the states without messages.
        for state, steps in list(self.steps.items())[::2]:
            outcomes = [outcome for step, outcome in steps if step.title == move.title and step.process == ref]
            if transition.weakened or any(isinstance(outcome, Cut) for outcome in outcomes):
                continue
            successors = [matches(transition.state, each.state) for each in outcomes if isinstance(each, Outcome)]
            errors = [_describe(each) for each in outcomes if isinstance(each, StepFailed)]
            solver = z3.SimpleSolver()
            solver.set(rlimit=SOLVER_RESOURCES)
            solver.add(*map(as_term, (*source.known, *transition.facts, matches(world, state))))
            queries = [
                (
                    [transition.failed],
                    *((z3.unsat, errors[0], "no error") if errors else (z3.sat, "no error", "failed")),
                ),
                ([transition.enabled, neg(any_of(successors))], z3.sat, "no such step", "state"),
                *(([transition.enabled, each], z3.unsat, "state", "no step") for each in successors),
            ]
            for formulas, wrong, expected, actual in queries:
                solver.push()
                solver.add(*map(as_term, formulas))
                answer = solver.check()
                solver.pop()
                if answer == wrong and actual == "failed" and (has_quantifier or self.has_lazy_strict_zip):
                    answer = z3.unknown
                if answer == wrong:
                    raise self._mismatch(state, expected, actual, "")
                if answer == z3.unknown:
                    self.counts[f"{engine} undecided"] += 1
                    return
            self.counts[f"{engine} steps"] += len(outcomes)
