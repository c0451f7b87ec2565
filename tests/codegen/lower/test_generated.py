"""Differential tests of lowering on generated protocols."""

from __future__ import annotations

import tempfile

from hypothesis import given

from ...examples import examples
from ...reference.family import Drawn, protocols
from ...reference.wide import Wide, wide_protocols
from ...support.generated_protocols import protocol_of
from .harness import check_lowering


@examples(60)
@given(protocols())
def test_single_class_protocols_match_reference(drawn: Drawn) -> None:
    with tempfile.TemporaryDirectory() as folder:
        harness = check_lowering(protocol_of(drawn, folder), 60)
    assert not harness.asked


@examples(60)
@given(wide_protocols())
def test_protocols_with_faults_and_history_match_reference(drawn: Wide) -> None:
    with tempfile.TemporaryDirectory() as folder:
        harness = check_lowering(protocol_of(drawn, folder), 60)
    assert not harness.asked
