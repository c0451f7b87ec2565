"""One model as the product and the oracle see it, and the rules by which a verdict is right."""

from copy import copy
from functools import cache, cached_property

from quorate.checker.core import Verdict

from ...codegen.lower.harness import load
from ..differential import MismatchError
from .oracle.goals import GoalOracle
from .oracle.language import Byzantine, run_module
from .oracle.search import MAX_STATES, search
from .oracle.system import ASSERTION, ERROR, System, default_parameters, marked


class Case:
    """A model's source. Methods take `bounds`: values for some of its parameters."""

    system_class = System
    load_plain = staticmethod(run_module)
    keeps_states = True
    """Whether the product has the oracle's states. A twin that does by hand what the language offers has more."""

    def __init__(self, source, folder):
        self.source, self.folder, self.original = source, folder, source
        self.plain = self.load_plain(source)
        self.numbers, self.sizes = default_parameters(self.plain.Model)
        self.goals = marked(self.plain.Model, "recovery_goal")
        self._search = cache(lambda items: search(self.system_class(self.plain, dict(items))))
        self._recovery = cache(lambda goal, items, **options: GoalOracle(self, goal, dict(items), **options))
        self._with_capacity = cache(self._with_capacity)

    @cached_property
    def model(self):
        return load(self.folder, self.source).Model

    @property
    def max_states(self):
        """The limit of the product's searches."""
        return 2 * MAX_STATES if self.keeps_states else 50 * MAX_STATES

    @property
    def is_decided(self):
        """Whether the oracle knows enough about the declared bounds."""
        return self.truth({}).exhaustive

    def twin(self, source, keeps_states):
        """Return a case in which the product runs another source, and the oracle still runs this one."""
        twin = copy(self)
        vars(twin).pop("model", None)
        twin.source, twin.keeps_states = source, keeps_states
        return twin

    def truth(self, bounds):
        """Return the oracle's result. A bound that is not an integer, as in `messages=any`, keeps its default."""
        given = {name: value for name, value in bounds.items() if type(value) is int}
        return self._search(tuple(self.system_class(self.plain, given).parameters.items()))

    def raised(self, bounds, names, by):
        """Return the bounds with some of them higher. A derived parameter changes as much as the result of its rule."""
        values = self.system_class(
            self.plain, {name: value for name, value in bounds.items() if type(value) is int}
        ).parameters
        excesses = [name for name in values if name.endswith("_excess")]
        old = {name: values[name] for name in (*self.numbers, *self.sizes, *excesses)}
        new = old | {name: old[name] + by for name in names if name in old}
        before, after = (self.system_class(self.plain, each).parameters for each in (old, new))
        overridden = [name for name in values if values[name] != before[name]]
        return new | {name: values[name] + after[name] - before[name] for name in overridden}

    def fits(self, bounds):
        system = self.system_class(self.plain, bounds)
        return all(each(system.view(system.initial)) for each in marked(self.plain.Model, "fits"))

    def higher(self, bounds, names):
        """Yield ways to raise the named parameters: each alone by one, and then all by one and two."""
        for some, by in dict.fromkeys([*(((name,), 1) for name in names), (tuple(names), 1), (tuple(names), 2)]):
            if some and self.fits(raised := self.raised(bounds, some, by)):
                yield raised

    @cached_property
    def instances(self):
        """The declared bounds, and higher ones that show a bug if the declared ones do not."""
        declared = self.raised({}, (), 0)
        if self.truth(declared).findings or not self.truth(declared).exhaustive:
            return [declared]
        clusters = [name for name, size in self.sizes.items() if size > 1]
        tried = (self.raised({}, names, 1) for names in (self.numbers, clusters))
        return [declared, *[each for each in tried if self.fits(each) and self.truth(each).findings][:1]]

    def confirm_pass(self, bounds, kind="wrong pass"):
        if findings := self.truth(bounds).findings:
            what = "a violation" if findings - {ERROR} else "an error"
            raise MismatchError(f"{kind}, misses {what}", f"at {show(bounds)} the oracle finds {sorted(findings)}")

    def confirm_finding(self, name, bounds):
        truth = self.truth(bounds)
        if truth.exhaustive and name not in truth.findings:
            details = f"reported {name} at {show(bounds)}, where the oracle finds {sorted(truth.findings)}"
            raise MismatchError("false alarm", details)

    def confirm_defaults(self):
        """Compare the declared parameters, which a mode that passes every bound would not notice."""
        found, declared = self.model().parameters, self.numbers | self.sizes
        if any(found[name] != value for name, value in declared.items()):
            raise MismatchError("wrong defaults", f"{show(found)} instead of {show(declared)}")

    def confirm_resilience(self, bounds):
        """Confirm that bounds which the product chose have more faulty processes only if they have more processes."""
        if all(bounds[name] <= size for name, size in self.sizes.items()):
            for name in self.fault_limits():
                if bounds[name] > self.numbers[name]:
                    raise MismatchError("raises the number of faulty processes alone", show(bounds))

    def fault_limits(self):
        """Return the parameters that count Byzantine processes."""
        limits = [each.at_most for each in self.plain.Model.faults if isinstance(each, Byzantine)]
        return [name for name in limits if name in self.numbers]

    def confirm_violation(self, violation, bounds):
        self.confirm_trace(ASSERTION if violation.kind == "assertion" else violation.name, violation.found, bounds)

    def confirm_trace(self, name, trace, bounds):
        """Confirm a finding at the bounds of its trace, if it has one. The trace may have raised a literal capacity."""
        if trace:
            self.on_network_of(trace).confirm_finding(name, trace.system.protocol.parameters)
        else:
            self.confirm_finding(name, bounds)

    def on_network_of(self, trace):
        """Return the case with the literal capacity that a trace has."""
        protocol = trace.system.protocol
        capacity = getattr(type(protocol).network, "capacity", None)
        return self.with_capacity(eval(str(capacity), dict(protocol.parameters)))

    def with_capacity(self, capacity):
        """Return the case with another capacity, if its own is a literal."""
        own = self.plain.Model.network.capacity
        if type(own) is not int or capacity == own:
            return self
        return self._with_capacity(own, capacity)

    def _with_capacity(self, own, capacity):
        return type(self)(self.original.replace(f"capacity={own}", f"capacity={capacity}"), self.folder)

    def confirm(self, result, *, is_reviewed=True):
        """Compare the safety verdict of a check with the oracle's, at the bounds that the result names.

        Only the review of a whole check turns a required witness that is missing into a verdict.
        """
        for violation in result.violations:
            if violation.kind != "stuck":
                self.confirm_violation(violation, result.parameters)
        if result.verdict is Verdict.HOLDS:
            self.confirm_pass(result.parameters)
            self._confirm_witnesses(result, is_reviewed)

    def _confirm_witnesses(self, result, is_reviewed):
        free = [name for name, value in result.parameters.items() if type(value) is not int]
        truth = self.truth(self.raised(result.parameters, free, 3))
        for name, is_required in truth.vacuous.items() if truth.exhaustive else ():
            if (is_required and is_reviewed) or result.properties.get(name) is Verdict.HOLDS:
                raise MismatchError("wrong pass, vacuous", f"no state at {show(result.parameters)} exercises {name}")

    def confirm_count(self, result):
        """Compare the number of states. The product may omit the history of messages, and retransmissions."""
        truth = self.truth(result.parameters)
        counts = {len(truth.states), len({state._replace(sent=None) for state in truth.states})}
        resends = any(marked(cls, "retransmission") for cls in self.system_class(self.plain, {}).owners)
        is_known = result.exhaustive and truth.exhaustive and self.keeps_states and not resends
        if is_known and result.distinct_states not in counts:
            details = f"{result.distinct_states} states at {show(result.parameters)}, the oracle has {sorted(counts)}"
            raise MismatchError("wrong number of states", details)

    def recovery(self, goal, bounds, **options):
        """Return the oracle for the goal with this name. The options are those of `GoalOracle`."""
        (method,) = [method for method in self.goals if method.__name__ == goal]
        return self._recovery(method, tuple(self.raised(bounds, (), 0).items()), **options)


def show(bounds):
    return " ".join(f"{name}={getattr(value, 'value', value)}" for name, value in bounds.items())
