"""Templates for `quorate init`: a configuration, a GitHub workflow, and an example of a change with its test."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import PurePath

from .configuration import quote_string

CONFIGURATION = "quorate.toml"
WORKFLOW = ".github/workflows/quorate.yml"


def render_templates(requirement: str, model: str | None = None) -> Mapping[str, str]:
    """Return the text of each file by its path in the repository. `requirement` is the pip argument for quorate.

    With a `model`, which is relative to the repository, the configuration checks that, and there is no example.
    """
    workflow = {WORKFLOW: _WORKFLOW.replace("REQUIREMENT", requirement)}
    if model is not None:
        return {CONFIGURATION: _INTRODUCTION + format_check(model), **workflow}
    return {
        CONFIGURATION: _INTRODUCTION + _EXAMPLE_CHECK + _STRICT,
        "protocol/cautious.py": _CANDIDATE,
        "protocol/test_cautious.py": _TEST,
        **workflow,
    }


def format_check(model: str, header: str = "[[check]]") -> str:
    """Return the table of a strict check of a model, which is named after its class or else its file."""
    name = PurePath(model).name.rpartition(":")[2].removesuffix(".py")
    return f"{header}\nname = {quote_string(name)}\nmodel = {quote_string(model)}\n{_STRICT}"


_INTRODUCTION = "# The checks that `quorate ci` runs. `quorate config` shows them with all defaults.\n\n"

_EXAMPLE_CHECK = """\
[[check]]
name = "cautious"
model = "raft"
with = "protocol/cautious.py"
"""

_STRICT = "strict = true  # fail on a warning, such as a step that is never taken; `accept` lists the exceptions\n"

_CANDIDATE = '''\
"""A candidate change to Raft: a stricter voting rule than the paper's."""

from quorate.models.raft import RequestVote, Server


class CautiousServer(Server):
    """A server that never votes for a candidate whose log claims an entry of the term that it stands for."""

    def is_up_to_date(self, m: RequestVote) -> bool:
        """Add a sanity check to the paper's rule. Return True instead to see `quorate ci` fail."""
        return super().is_up_to_date(m) and m.last_term < m.term
'''

_TEST = '''\
"""Run the same check as `quorate ci` from pytest."""

from cautious import CautiousServer

from quorate.models.raft import Raft
from quorate.testing import assert_holds


def test_cautious_server_is_safe() -> None:
    assert_holds(Raft.with_process(CautiousServer)(), strict=True)
'''

_WORKFLOW = """\
name: protocols
on: [push, pull_request, merge_group]
permissions:
  contents: read
jobs:
  quorate:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # --compare needs the merge base
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - run: pip install REQUIREMENT
      - run: quorate ci --report github ${GITHUB_BASE_REF:+"--compare=origin/$GITHUB_BASE_REF"}
          ${QUEUE_BASE:+"--compare=$QUEUE_BASE"}
        env:
          QUEUE_BASE: ${{ github.event.merge_group.base_sha }}  # a merge queue does not set GITHUB_BASE_REF
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: traces
          path: traces
          include-hidden-files: true  # for .stops
"""
