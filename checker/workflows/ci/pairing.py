"""Load a configured check together with its version in an earlier commit."""

from __future__ import annotations

from typing import NamedTuple

from ....models.language import ModelError
from ...pipeline.planning.plan import is_exact
from ..compare.opened_files import record_opened_files
from ..compare.pair import Pair
from ..compare.revision import list_changed_inputs
from ..compare.side import Side
from ..compare.version import Version, align_versions
from .base import BaseTree
from .entry import ConfiguredCheck


class LoadedPair(NamedTuple):
    """Both versions at equal bounds, and the `ignored` files that they share."""

    pair: Pair
    ignored: list[str]


def load_pair(old: ConfiguredCheck, new: ConfiguredCheck, base: BaseTree) -> LoadedPair:
    """Load and analyse both versions. Raises: `ModelError`."""
    with base.entered(), record_opened_files() as opened:
        old_protocol = old.protocol()
        inputs = [file.absolute() for file in (*opened, *old.imported.files)]
    if changed := list_changed_inputs(base.top, base.commit, inputs):
        raise ModelError("mixed-revisions", f"the base reads {changed[0]} from the working tree, where it has changed")
    new_protocol = new.protocol()
    versions = Version(old.name, old_protocol, old.imported), Version(new.name, new_protocol, new.imported)
    before, now = align_versions(*versions)
    with base.entered():
        old_side = Side.of(before, old_protocol.parameters)
    has_exact_bounds = not new.proof and is_exact(new_protocol, new.request)
    pair = Pair(old_side, Side.of(now, new_protocol.parameters), is_exact=has_exact_bounds)
    return LoadedPair(pair, base.files.list_ignored(inputs))
