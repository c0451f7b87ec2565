"""The store that forked workers share."""

import os
import signal

import pytest

from quorate.checker.runtime.pool import run_forked
from quorate.checker.runtime.shared_store import SharedStore
from quorate.checker.runtime.supervisor import WorkerLost


def in_worker(function):
    return next(run_forked(lambda: [function()]))


def give_up():
    raise TimeoutError


def test_entry_of_a_worker_reaches_its_parent_and_later_workers():
    store = SharedStore()
    in_worker(lambda: store.put("code", b"\0" * 100_000))
    assert in_worker(lambda: store.get("code")) == store.get("code") == b"\0" * 100_000
    assert store.get("other") is None


def test_entry_that_was_cut_short_is_not_returned():
    store = SharedStore()
    in_worker(lambda: store.put("code", b"x" * 100))
    os.ftruncate(store._file, os.fstat(store._file).st_size - 10)
    assert store.get("code") is None
    store.put("later", b"y" * 100)
    assert (store.get("code"), store.get("later")) == (None, b"y" * 100)


def test_worker_waits_only_for_the_same_key():
    store = SharedStore()

    def enter(key):
        with store.exclusive(key, give_up):
            return "entered"

    with store.exclusive("code", give_up):
        assert in_worker(lambda: enter("other")) == "entered"
        with pytest.raises(TimeoutError):
            in_worker(lambda: enter("code"))
    assert in_worker(lambda: enter("code")) == "entered"


def test_dead_worker_releases_its_key():
    store = SharedStore()

    def die():
        with store.exclusive("code", give_up):
            os.kill(os.getpid(), signal.SIGKILL)

    with pytest.raises(WorkerLost):
        in_worker(die)
    with store.exclusive("code", give_up):
        assert store.get("code") is None


def test_store_without_a_file_keeps_its_own_entries(monkeypatch, tmp_path):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path / "missing"))
    store = SharedStore()
    with store.exclusive("code", give_up):
        store.put("code", b"x")
    assert store.get("code") == b"x"
