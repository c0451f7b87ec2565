"""A union of identities is an error that shows the supported spelling."""

from typing import Annotated

import pytest

from quorate.checker.frontend.declarations.types import Annotations
from quorate.models.language import AtMost, ModelError, Place, Process, Ref


class Worker(Process):
    pass


class Root(Process):
    pass


EITHER = Ref[Worker] | Ref[Root]


@pytest.mark.parametrize("hint", [EITHER, EITHER | None, set[EITHER], Annotated[list[EITHER], AtMost(1)]])
def test_the_advice_names_both_classes(hint):
    with pytest.raises(ModelError) as raised:
        Annotations().of(hint, Place(__file__, 1))
    assert raised.value.code == "no-such-type"
    assert "Ref[Worker | Root]" in raised.value.instead
