"""One `[[check]]` table of a configuration."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from ....models.language import ModelError, Place, Protocol
from ....models.language.diagnostics import Acceptance
from ...loading.importing import ModuleScope, modules_relative_to
from ...loading.model import ModelSpec
from ...loading.model_errors import convert_model_errors
from ...pipeline.planning.commands import to_arguments
from ...pipeline.planning.plan import choose_bounds
from ...pipeline.proving.request import ProofRequest
from ...pipeline.requests.request import BoundsMode, CheckRequest
from .stops import FILE_NAME
from .values import PROOF_KEYS

_KEY_BY_ERROR_CODE = {
    "unknown-size": "size",
    "unknown-parameter": "parameters",
    "parameter-domain": "parameters",
    "does-not-fit": "parameters",
    "unknown-property": "properties",
    "unknown-design-rule": "waive",
    "not-a-design-rule": "waive",
    "unknown-step": "without",
    **dict.fromkeys(("not-external", "node-command", "node-start"), "node"),
}
"""The configuration key that each error code points to. The default is `model`."""


@dataclass(frozen=True)
class ConfiguredCheck:
    """A configured check: the model, the request and the expected outcome.

    `known` names the property expected to be violated, or is empty. `traces` is the folder of saved counterexamples.
    `folder` contains the configuration and is added to the import path. `places` maps each key to its source location.
    """

    name: str
    asked: ModelSpec
    request: CheckRequest
    start: str
    """The value of `from`, or empty."""
    known: str
    traces: Path
    folder: Path
    places: Mapping[str, Place]
    imported: ModuleScope = field(default_factory=ModuleScope, compare=False)
    proof: ProofRequest | None = None
    """The proof to attempt in place of the search that `request` describes."""
    is_strict: bool = False
    """Whether a warning fails the check, or the replay of one of its traces."""
    accepted: tuple[Acceptance, ...] = field(default=(), kw_only=True)
    """The warnings that do not fail it."""
    allows_inconclusive: bool = False
    """Whether it passes if a limit or its budget ends it without a violation."""
    settings: Mapping[str, Any] = field(default_factory=dict, compare=False)
    """The parsed value of each key that its table has."""
    configured: tuple[str, ...] = ()
    """The names of all checks of its configuration."""

    @property
    def is_exact(self) -> bool:
        """Whether the check has fixed bounds."""
        return choose_bounds(self.request) is BoundsMode.FIXED

    @property
    def command(self) -> str:
        """The equivalent command line."""
        asked = self.asked
        arguments = [
            "quorate",
            "prove" if self.proof else "check",
            asked.model,
            *(argument for candidate in asked.candidates for argument in ("--with", candidate)),
        ]
        if asked.node:
            arguments += asked.node.arguments
        if asked.size:
            arguments += ["--size", asked.size]
        if self.start:
            arguments += ["--from", self.start]
        if self.proof:
            arguments += to_arguments(CheckRequest(no_cache=self.request.no_cache), asked.parameters)
            arguments += self.proof.arguments()
        else:
            arguments += to_arguments(self.request, asked.parameters)
        if self.allows_inconclusive:
            arguments.append("--allow-inconclusive")
        if self.is_strict:
            arguments.append("--strict")
        arguments += [word for acceptance in self.accepted for word in ("--accept", str(acceptance))]
        return shlex.join(arguments)

    def protocol(self) -> Protocol:
        """Load the protocol. Raises: `ModelError`, located in the configuration unless it has its own location."""
        try:
            with convert_model_errors():
                return self._protocol
        except ModelError as error:
            self.locate(error)
            raise

    @contextmanager
    def loading(self) -> Iterator[None]:
        """Load models as this check does within the block: among its own modules, and from its folder."""
        with self.imported.activate(), modules_relative_to(self.folder):
            yield

    @cached_property
    def _protocol(self) -> Protocol:
        with self.loading():
            return self.asked.protocol()

    def sources(self) -> set[Path]:
        """Return the paths that the verdict depends on, except the configuration. Raises: as `protocol`."""
        self.protocol()
        start = [Path(re.sub(r":\d+$", "", self.start))] if self.start else []
        saved = [*self.traces.glob("*.json"), *self.traces.glob(FILE_NAME)]
        return {*start, *self.imported.files, *saved}

    def locate(self, error: ModelError) -> ModelError:
        """Point an error that has no location to the configuration key that caused it."""
        key = _KEY_BY_ERROR_CODE.get(error.code, "model")
        if self.proof:
            named = (key for key in PROOF_KEYS if error.code == "unknown-parameter" and "unbounded" in error.what)
            key = "prove" if key == "properties" else next((given for given in named if given in self.places), key)
        error.place = error.place or self.places.get(key) or self.places["name"]
        return error
