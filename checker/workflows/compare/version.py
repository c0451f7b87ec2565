"""Load two versions of a protocol in isolation from each other, with the same bounds."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from ....models.language import ModelError, Protocol
from ....models.language.external import reject_external
from ....models.language.parameters import format_parameter_value, without_derived
from ....models.semantics.retransmissions import takes_retransmissions, with_retransmissions
from ...frontend import ModelErrors, compile_model
from ...ir.roles import protocol_constants
from ...loading.importing import ModuleScope
from ...loading.model import WITH, LoadedModel, load
from ...loading.parameters import defaults, instantiate_model
from .encoding import encode_value
from .revision import record_opened_files, revised


@dataclass(frozen=True)
class Version:
    """A protocol instance with its command-line name and its modules.

    `ignored_defaults` names the bounds for which it uses the base's default instead of its own.
    """

    name: str
    protocol: Protocol
    imported: ModuleScope
    ignored_defaults: tuple[str, ...] = ()


@dataclass(frozen=True)
class Versions:
    """The two models to compare, process substitutions for the second, and parameters for both.

    Files of a revision are copied into `folder`, which must exist for as long as their source may be read.
    """

    base: str
    candidate: str
    candidates: tuple[str, ...]
    size: str | None
    parameters: Mapping[str, str]
    folder: Path

    def __str__(self) -> str:
        return WITH.join((self.candidate, *self.candidates))

    def protocol(self) -> tuple[Version, Version]:
        """Load both versions. Default bounds come from the base; each version keeps its own protocol constants.

        Raises: `ModelError` if a model or a parameter is invalid.
        """
        base, own = self._load(self.base, (), "base")
        candidate, others = self._load(self.candidate, self.candidates, "candidate")
        reject_external(base.model)
        reject_external(candidate.model)
        sized = base.model.size_named(self.size).parameters if self.size else {}
        given = {**sized, **base.parameters, **candidate.parameters, **self.parameters}
        old, new = defaults(base.model), defaults(candidate.model)
        # A parameter that neither version has is reported when the candidate is instantiated.
        first = instantiate_model(base.model, {name: value for name, value in given.items() if name in old})
        same = {
            name: format_parameter_value(value)
            for name, value in without_derived(base.model, first.parameters).items()
            if name in new
        }
        added = {name: value for name, value in given.items() if name not in old}
        changed = [name for name in same if name not in given and encode_value(old[name]) != encode_value(new[name])]
        with others.activate():
            constants = protocol_constants(compile_model(candidate.model)).intersection(changed) if changed else set()
        second = instantiate_model(
            candidate.model, {name: same[name] for name in same if name not in constants} | added
        )
        ignored = tuple(name for name in changed if name not in constants)
        if takes_retransmissions(type(first)) != takes_retransmissions(type(second)):
            with own.activate():  # only a bundled protocol omits them, which is no difference between the versions
                first = with_retransmissions(first)
            with others.activate():
                second = with_retransmissions(second)
        return Version(self.base, first, own), Version(str(self), second, others, ignored)

    def seen(self, text: str) -> str:
        """Replace the paths of temporary copies in `text` by `REVISION:FILE`."""
        for side, model in (("base", self.base), ("candidate", self.candidate)):
            revision = revised(model)
            text = text.replace(f"{self.folder / side}{os.sep}", f"{revision.revision}:") if revision else text
        return text

    @contextmanager
    def placed(self) -> Iterator[None]:
        """Make model errors inside the block refer to `REVISION:FILE` instead of a temporary copy."""
        try:
            yield
        except ModelError as error:
            others = error.others if isinstance(error, ModelErrors) else ()
            for reported in (error, *others):
                reported.place = reported.place and replace(reported.place, file=self.seen(reported.place.file))
                reported.what, reported.instead = self.seen(reported.what), self.seen(reported.instead)
            raise

    def _load(self, model: str, candidates: tuple[str, ...], side: str) -> tuple[LoadedModel, ModuleScope]:
        """Load a model with its own module table, because the versions may have modules of the same name."""
        imported, revision = ModuleScope(), revised(model)
        if not revision:
            with imported.activate():
                return load(model, candidates), imported
        folder = self.folder / side
        folder.mkdir()
        model = revision.check_out(folder)
        with imported.activate(), record_opened_files() as opened:
            loaded = load(model, candidates)
        if not candidates:  # Substituted processes are meant to come from the working tree.
            revision.require_unchanged([*opened, *imported.files])
        return loaded, imported
