"""Actions that change both a shared field and a process get one error, which points to the manual."""

import pytest

from quorate.checker.frontend import ModelErrors, compile_model
from quorate.models.language import Cluster, Process, Protocol, Ref, action, cluster, shared, volatile

from ..manual import read


class Writer(Process):
    is_owner: bool = volatile(False)

    def resign(self) -> None:
        self.is_owner = False


class Lock(Protocol):
    writers: Cluster[Writer] = cluster(2)
    is_taken: bool = shared(False)

    @action
    def take(self, writer: Ref[Writer]) -> None:
        self.is_taken = True
        self.writers[writer].is_owner = True

    @action
    def release(self, writer: Ref[Writer]) -> None:
        self.is_taken = False
        self.writers[writer].resign()

    @action
    def reset(self, writer: Ref[Writer]) -> None:
        self.writers[writer].is_owner = False


def test_the_steps_that_use_a_store_share_one_error():
    with pytest.raises(ModelErrors) as caught:
        compile_model(Lock)
    store, other = caught.value, *caught.value.others
    assert (store.code, store.place.source().strip()) == ("foreign-field", "self.writers[writer].is_owner = True")
    assert "2 lines" in store.because
    _, heading, page = store.instead.split('"')
    assert f"## {heading}\n" in read(page.removeprefix(" in "))
    assert "docs/" not in other.instead
