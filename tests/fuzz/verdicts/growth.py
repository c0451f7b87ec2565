"""Stored searches that begin with one slot for each collection and for the network, and are stopped and resumed."""

from random import Random
from tempfile import TemporaryDirectory

from quorate.checker import Limits, Scale, check

from ...shards.growing import with_slots
from ...support.sparse import all_sparse
from ...zoo.agreement import comparable, comparable_fields
from ..differential import MismatchError


def stored_growth(case, bounds):
    """Require the counts and traces of the reference engine, and the verdict of the oracle."""
    random, protocol = Random(case.source), case.model(**bounds)
    options = {"exactly": True, "threads": 1, "symmetry": random.random() < 0.5, "go_on": random.random() < 0.5}
    limits = Limits(states=case.max_states)
    expected = check(protocol, engine="reference", limits=limits, **options)
    if not expected.exhaustive and (options["go_on"] or not expected.violations):
        return "too large"
    with TemporaryDirectory() as folder, with_slots(1, messages=1) as growths, all_sparse(estimates=False):
        scale, depth = Scale(disk=folder, shards=random.randint(1, 3)), 0
        if random.random() < 0.7:
            first = Scale(folder, shards=random.randint(1, 3))
            depth = check(protocol, scale=first, limits=Limits(depth=random.randint(1, 4)), **options).usage.checkpoint
            scale = Scale(folder, resume=True, shards=scale.shards)
        result = check(protocol, scale=scale, **options)
    case.confirm(result)
    # Only machine code can fall back, so the warnings may differ.
    found, wanted = (comparable(comparable_fields(each)) | {"warnings": ()} for each in (result, expected))
    if found != wanted:
        names = [name for name in wanted if found.get(name) != wanted[name]]
        raise MismatchError("a search that has grown differs", f"in {names}, after the growths {growths}")
    if result.usage.resumed != depth:
        raise MismatchError("a search was not resumed", f"at depth {result.usage.resumed}, not {depth}")
    return f"{result.verdict.value} after a conversion" if any(growths) else result.verdict.value
