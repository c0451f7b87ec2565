"""No test in this folder changes a model."""

import pytest


@pytest.fixture(autouse=True)
def _share_analyses(unchanging):
    pass
