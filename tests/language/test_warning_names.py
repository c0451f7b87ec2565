"""The name of a warning accepts no other warning of its result."""

from hypothesis import given
from hypothesis import strategies as st

from quorate.models.language.diagnostics import Acceptance, Code, Diagnostic, with_distinct_names

from ..examples import examples

WARNINGS = st.builds(
    Diagnostic,
    st.sampled_from(["one", "another", "line 1", "line 2"]),
    st.sampled_from([Code.ENGINE_FALLBACK, Code.VACUOUS_PROPERTY]),
    st.sampled_from(["", "safe", "safe.part", "faults[1]", "a set is too wide", "a set is too deep"]),
    detail=st.sampled_from(["", "grant", "renew"]),
)


@examples(600)
@given(st.lists(WARNINGS, max_size=6))
def test_each_name_accepts_only_its_own_warning(warnings):
    named = with_distinct_names(warnings)
    for position, warning in enumerate(named):
        acceptance = Acceptance.parse(f"[{warning.name}]")
        assert [number for number, other in enumerate(named) if acceptance.covers(other)] == [position]
        assert Acceptance(warning.code).covers(warning)
        assert Acceptance(warning.code, warning.subject).covers(warning)


def test_a_subject_with_spaces_has_the_same_name_on_every_machine():
    texts = "a set has 70 bits, at /a/model.py:3", "a set has 1,700 bits, at /b/model.py:9", "a set has no order"
    here, elsewhere, other = (Diagnostic("", Code.ENGINE_FALLBACK, text).name for text in texts)
    assert here == elsewhere != other
