"""Collection of configured checks as pytest items."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ..checker.loading.model_errors import relativize_error
from ..checker.pipeline.planning.plan import with_budget
from ..checker.reporting.formats import CaseOutcome
from ..checker.workflows.ci.configuration import CONFIG_FILES, load_configuration
from ..checker.workflows.ci.entry import ConfiguredCheck
from ..checker.workflows.ci.regression_traces import orphan_traces
from ..checker.workflows.ci.scheduler import run_configured_checks
from ..models.language import ModelError
from .budget import BUDGET
from .failures import report_failure, report_warnings


def collect_configuration(file: Path, parent: pytest.Collector) -> ConfigurationFile | None:
    """Return a collector for a configuration file, or None for any other file."""
    return ConfigurationFile.from_parent(parent, path=file) if file.name in CONFIG_FILES else None


class ConfigurationFile(pytest.File):
    """A collector with one item for each configured check."""

    def collect(self) -> Iterator[CheckItem]:
        """Yield the items. Raises: `CollectError` for an invalid configuration or an orphan trace."""
        try:
            configuration = load_configuration(self.path.parent)
        except ModelError as error:
            raise self.CollectError(str(relativize_error(error))) from error
        if orphans := orphan_traces(configuration):
            raise self.CollectError("\n".join(str(case.found) for case in orphans))
        for entry in configuration.entries:
            yield CheckItem.from_parent(self, name=entry.name, entry=entry)


class CheckItem(pytest.Item):
    """A configured check. As in `quorate ci`, its saved counterexamples are replayed first."""

    def __init__(self, *, entry: ConfiguredCheck, **others: Any) -> None:
        super().__init__(**others)
        self._entry = entry

    def runtest(self) -> None:
        """Raise `AssertionError` unless every replay and the check pass. An inconclusive check fails."""
        entry = replace(self._entry, request=with_budget(self._entry.request, BUDGET.seconds))
        with closing(run_configured_checks([entry], lambda names: None)) as cases:
            for case in cases:
                report_warnings(case, str(self.path), entry.places["name"].line)
                if case.outcome is not CaseOutcome.PASSED:
                    with entry.imported.activate():  # rendering a trace reads the source of the model
                        raise AssertionError(report_failure(case, entry.traces))

    def repr_failure(self, excinfo: pytest.ExceptionInfo[BaseException], style: Any = None) -> Any:
        """Return the failure message, with a traceback only for internal errors."""
        return str(excinfo.value) if excinfo.errisinstance(AssertionError) else super().repr_failure(excinfo, style)

    def reportinfo(self) -> tuple[Path, int, str]:
        """Return the location of the check in the configuration."""
        place = self._entry.places["name"]
        return Path(place.file), place.line - 1, self.name
