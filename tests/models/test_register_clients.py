"""A change to a register's client cannot tell of another operation or answer than the recorded one."""

import pytest

from quorate.checker import check
from quorate.models.registers.abd import ABD, User


class ForgetsRead(User):
    def end(self) -> None:
        was_read = not self.writes
        super().end()
        if was_read:
            self.value = None


class WritesNothing(User):
    def begin(self, writes: bool) -> None:
        super().begin(writes)
        self.value = None


class ReadsInstead(User):
    def begin(self, writes: bool) -> None:
        super().begin(writes)
        self.writes = False


class AnswersAtOnce(User):
    def begin(self, writes: bool) -> None:
        known = self.value
        super().begin(writes)
        if not writes and known is not None:
            self.value = known
            self.end()
            self.value = None


class ForgetsWrite(User):
    def end(self) -> None:
        was_write = self.writes
        super().end()
        if was_write:
            self.value = None


@pytest.mark.parametrize(
    ("client", "kind"),
    [
        (ForgetsRead, "assertion"),
        (WritesNothing, "assertion"),
        (ReadsInstead, "assertion"),
        (AnswersAtOnce, "assertion"),
        (ForgetsWrite, None),
    ],
)
def test_only_fields_that_the_history_lacks_may_change_after_begin_and_end(client, kind):
    result = check(ABD.with_process(client)(clients=1, servers=1, operations=2), engine="reference", exactly=True)
    assert (result.violation and result.violation.kind) == kind
