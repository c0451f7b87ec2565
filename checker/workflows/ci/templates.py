"""Templates for `quorate init`: a configuration, a candidate change, its test and a GitHub workflow."""

from __future__ import annotations

from collections.abc import Mapping

CONFIGURATION = "quorate.toml"
WORKFLOW = ".github/workflows/quorate.yml"


def render_templates(requirement: str) -> Mapping[str, str]:
    """Return the text of each file by its path in the repository. `requirement` is the pip argument for quorate."""
    return {
        CONFIGURATION: _CONFIGURATION,
        "protocol/cautious.py": _CANDIDATE,
        "protocol/test_cautious.py": _TEST,
        WORKFLOW: _WORKFLOW.replace("REQUIREMENT", requirement),
    }


_CONFIGURATION = """\
# The checks that `quorate ci` runs. `quorate config` shows them with all defaults.

[[check]]
name = "cautious"
model = "raft"
with = "protocol/cautious.py"
strict = true  # fail on a warning, such as a step that is never taken; `accept` lists the exceptions
"""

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
