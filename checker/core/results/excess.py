"""The warnings about the steps that exceed a parameter which may be a limit of the design."""

from __future__ import annotations

from collections.abc import Collection

from ....models.language import Protocol
from ....models.language.diagnostics import Code, Diagnostic, FailingRun
from ....models.language.errors import place_of_attribute
from ....models.language.excess import NETWORK, name_excess
from ....models.language.excuses import ExcusingModel
from ....models.language.refinement import refinements_of
from ....traces import Trace
from ....traces.display.model_values import format_changes
from .omissions import describe_steps


def describe_excess(protocol: Protocol, names: Collection[str]) -> Diagnostic:
    """Explain the parameters that a counterexample has and its model lacks."""
    excesses = " and ".join(name_excess(type(protocol), name) for name in sorted(names))
    text = f"the model prunes the steps that exceed {_list(names)}, so the check added {excesses} to take them"
    return _make_warning(protocol, names, f"{text}; {advise_on_kind(protocol, names)}", Code.UNUSUAL_BOUNDS)


def warn_beyond(protocol: Protocol, names: Collection[str], finding: str) -> Diagnostic:
    """Return the warning of a pass that does not cover all the steps which these parameters prune."""
    text = f"if steps may exceed {_list(names)}, {finding}; {advise_on_kind(protocol, names)}"
    return _make_warning(protocol, names, text, Code.UNDECLARED_LIMIT)


def warn_of_overrun(protocol: Protocol, names: Collection[str], finding: str, trace: Trace | None) -> Diagnostic:
    """Return the open run that exceeds these parameters and fails or, without a trace, cannot be checked."""
    if trace is not None:
        used = trace.system.protocol.parameters
        if " (with " not in finding:  # an error at raised bounds names them itself
            finding += format_changes({name: used[name] for name in protocol.parameters}, protocol.parameters)
    name = trace.violated if trace else ""
    run = FailingRun(f"if steps may exceed {_list(names)}, {finding}", advise_on_kind(protocol, names), name, trace)
    warning = warn_beyond(protocol, names, finding).changed(run=run)
    return warning.with_text(f"{warning}. {describe_steps(trace)}") if trace else warning


def find_outgrown_specification(trace: Trace, exceeded: Collection[str] = ()) -> str:
    """Return the name of the specification whose types alone forbid the last step, or an empty string.

    Only literal upper ends count, and the ends that name an `exceeded` parameter.
    """
    refinement = refinements_of(type(trace.system.protocol)).get(trace.violated)
    if refinement is None or not trace.length:
        return ""
    before, after = (trace.system.new_view().load(moment.state) for moment in trace.moments[-2:] if moment.state)
    with ExcusingModel("comparing a step with the specification"):  # its code need not work with such a value
        if refinement.is_step_with_wider_types(before, after, exceeded):
            return refinement.spec.cls.__name__
    return ""


def advise_on_kind(protocol: Protocol, names: Collection[str]) -> str:
    """Return the declarations that settle whether one of these parameters is a limit of the design."""
    parameters = sorted(name for name in names if name in protocol._defaults)
    if parameters:
        name = parameters[0]
        default = repr(protocol._defaults[name])
        return (
            f"declare `{name}: int = design_limit({default})` if the protocol must keep to it, "
            f"or `search_bound({default})` if it only bounds the search"
        )
    if NETWORK in names:
        return "a capacity only bounds the search, so model a full buffer with a field and a guard"
    return "give the type a parameter of its own, declared with design_limit or search_bound"


def _list(names: Collection[str]) -> str:
    return " or ".join("the network's capacity" if name == NETWORK else name for name in sorted(names))


def _make_warning(protocol: Protocol, names: Collection[str], text: str, code: Code) -> Diagnostic:
    return Diagnostic(text, code, ",".join(sorted(names)), place_of_attribute(type(protocol), min(names)))
