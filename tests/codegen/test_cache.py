"""Object cache: lookup, integrity, permissions and eviction."""

from __future__ import annotations

import os
import stat
import subprocess
import sys
import tempfile
from importlib import metadata
from pathlib import Path

import pytest

from quorate.checker.codegen.dialect import backend
from quorate.checker.codegen.dialect import cache as caches
from quorate.checker.codegen.dialect.cache import Cache, default_folder, key_of
from quorate.checker.runtime import cache as storage
from quorate.models.language import ModelError


def only_file(folder: Path) -> Path:
    (file,) = folder.iterdir()
    return file


def test_entry_round_trips(tmp_path: Path) -> None:
    Cache(tmp_path / "new" / "folder").put("k", b"code")
    assert Cache(tmp_path / "new" / "folder").get("k") == b"code"
    assert Cache(tmp_path / "new" / "folder").get("other") is None


def test_put_overwrites_entry(tmp_path: Path) -> None:
    cache = Cache(tmp_path)
    cache.put("k", b"old")
    cache.put("k", b"new")
    assert cache.get("k") == b"new"
    assert len(list(tmp_path.iterdir())) == 1


def test_cache_without_folder_stays_empty() -> None:
    cache = Cache(None)
    cache.put("k", b"code")
    assert cache.get("k") is None


@pytest.mark.parametrize("position", [0, 5, 20, 60, 80, -1])
def test_corrupt_entry_is_deleted(tmp_path: Path, position: int) -> None:
    cache = Cache(tmp_path)
    cache.put("k", b"code" * 100)
    data = bytearray(only_file(tmp_path).read_bytes())
    data[position] ^= 1
    only_file(tmp_path).write_bytes(data)
    assert cache.get("k") is None
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize("length", [0, 3, 20, 50, 57, 100])
def test_truncated_entry_is_deleted(tmp_path: Path, length: int) -> None:
    cache = Cache(tmp_path)
    cache.put("k", b"code" * 100)
    only_file(tmp_path).write_bytes(only_file(tmp_path).read_bytes()[:length])
    assert cache.get("k") is None
    assert list(tmp_path.iterdir()) == []


def test_renamed_entry_is_ignored(tmp_path: Path) -> None:
    cache = Cache(tmp_path)
    cache.put("k", b"code")
    only_file(tmp_path).rename(tmp_path / "other.native")
    assert cache.get("other") is None


@pytest.mark.parametrize("mode", [0o666, 0o660, 0o622])
def test_entry_writable_by_others_is_ignored(tmp_path: Path, mode: int) -> None:
    cache = Cache(tmp_path)
    cache.put("k", b"code")
    only_file(tmp_path).chmod(mode)
    assert cache.get("k") is None


def test_entry_owned_by_another_user_is_ignored(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    cache = Cache(tmp_path)
    cache.put("k", b"code")
    assert cache.get("k") is not None
    monkeypatch.setattr(os, "geteuid", lambda: only_file(tmp_path).stat().st_uid + 1)
    assert cache.get("k") is None


def test_symlink_is_not_followed(tmp_path: Path) -> None:
    cache = Cache(tmp_path / "a")
    cache.put("k", b"code")
    (tmp_path / "b").mkdir()
    (tmp_path / "b" / "k.native").symlink_to(only_file(tmp_path / "a"))
    assert Cache(tmp_path / "b").get("k") is None


def test_entries_are_private(tmp_path: Path) -> None:
    Cache(tmp_path / "c").put("k", b"code")
    assert stat.S_IMODE((tmp_path / "c").stat().st_mode) == 0o700
    assert stat.S_IMODE(only_file(tmp_path / "c").stat().st_mode) == 0o600


def test_uncreatable_folder_is_tolerated(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    cache = Cache(tmp_path / "file" / "folder")
    cache.put("k", b"code")
    assert cache.get("k") is None


@pytest.mark.parametrize("function", ["mkdir", "mkstemp", "replace", "utime"])
def test_write_errors_are_tolerated(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, function: str) -> None:
    def refused(*_: object, **__: object) -> None:
        raise PermissionError

    Cache(tmp_path).put("k", b"code")
    owner = {"mkdir": Path, "mkstemp": tempfile}.get(function, os)
    monkeypatch.setattr(owner, function, refused)
    Cache(tmp_path).put("other", b"code")
    assert Cache(tmp_path).get("k") == b"code"
    assert [p.suffix for p in tmp_path.iterdir() if not p.name.startswith("other")] == [".native"]


def test_least_recently_used_entry_is_evicted(tmp_path: Path) -> None:
    cache = Cache(tmp_path, most=3500)
    for number, key in enumerate("abc"):
        cache.put(key, bytes(1000))
        os.utime(tmp_path / f"{key}.native", (number, number))
    assert cache.get("a") is not None  # now the most recently used
    cache.put("d", bytes(1000))
    assert {p.stem for p in tmp_path.iterdir()} == {"a", "c", "d"}


def test_oversized_entry_is_evicted(tmp_path: Path) -> None:
    cache = Cache(tmp_path, most=500)
    cache.put("a", bytes(1000))
    assert cache.get("a") is None


def test_stale_temporary_files_are_deleted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    cache = Cache(tmp_path)
    with monkeypatch.context() as killed:
        killed.setattr(os, "replace", lambda *_: None)
        cache.put("old", b"code")
        old = only_file(tmp_path)
        cache.put("new", b"code")
    (new,) = set(tmp_path.iterdir()) - {old}
    os.utime(old, (0, 0))
    cache.put("k", b"code")
    assert set(tmp_path.iterdir()) == {tmp_path / "k.native", new}


@pytest.mark.parametrize("size", [10, 5000])
@pytest.mark.parametrize(
    "name", ["model.py", "tmpab12cd34", "notes.native", f"{'a' * 40}.native", ".quorate-x.partial"]
)
def test_other_files_are_kept_and_do_not_count(tmp_path: Path, name: str, size: int) -> None:
    cache = Cache(tmp_path, most=2500)
    cache.put("a", bytes(1000))
    os.utime(only_file(tmp_path), (0, 0))
    (tmp_path / name).write_bytes(b"x" * size)
    os.utime(tmp_path / name, (1, 1))
    cache.put("b", bytes(1000))
    assert {p.name for p in tmp_path.iterdir()} == {name, "a.native", "b.native"}


def test_a_users_copy_of_an_entry_is_kept(tmp_path: Path) -> None:
    cache = Cache(tmp_path, most=1500)
    cache.put("a", bytes(1000))
    copy = only_file(tmp_path).rename(tmp_path / "backup.native")
    os.utime(copy, (0, 0))
    cache.put("b", bytes(1000))
    assert copy.exists()


SHARED = """
import sys
import tempfile
from pathlib import Path
from quorate.checker.codegen.dialect.cache import Cache
cache, me = Cache(Path(sys.argv[1]), most=20_000), sys.argv[2].encode()
for n in range(300):
    cache.put(f"k{n % 5}", (me + str(n % 5).encode()) * 1000)
    found = cache.get(f"k{n * 3 % 5}")
    assert found is None or found in [(who + str(n * 3 % 5).encode()) * 1000 for who in (b"x", b"y")]
"""


def test_two_processes_share_a_folder(tmp_path: Path) -> None:
    command = [sys.executable, "-c", SHARED, str(tmp_path)]
    processes = [subprocess.Popen([*command, name]) for name in ("x", "y")]
    assert [p.wait() for p in processes] == [0, 0]
    assert all(Cache(tmp_path).get(f"k{n}") for n in range(5))
    assert len(list(tmp_path.iterdir())) == 5


def test_the_environment_sets_the_size(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("QUORATE_CACHE_MIB", "3")
    assert Cache(tmp_path).most == 3 << 20
    monkeypatch.setenv("QUORATE_CACHE_MIB", "1G")
    with pytest.raises(ModelError, match="QUORATE_CACHE_MIB"):
        Cache(tmp_path)


def test_a_key_depends_on_every_part() -> None:
    keys = [
        key_of(),
        key_of(""),
        key_of("ab"),
        key_of("a", "b"),
        key_of("b", "a"),
        key_of(b"\xff"),
        key_of("a", "b", ""),
    ]
    assert len(set(keys)) == len(keys)
    assert key_of("a", b"b") == key_of("a", "b")


@pytest.mark.parametrize(
    ("owner", "what", "other"),
    [
        (backend, "host_processor", ("apple-m5", backend.host_processor()[1])),
        (backend, "host_processor", (backend.host_processor()[0], "+cssc")),
        (caches, "_version", "another"),
        (caches, "source_digest", b"edited"),
    ],
    ids=["processor", "features", "llvm", "engine"],
)
def test_key_depends_on_the_environment(monkeypatch, owner, what, other) -> None:
    caches._environment_digest.cache_clear()  # other tests may have cached a patched value
    before = key_of("a")
    monkeypatch.setattr(owner, what, lambda *_: other)
    caches._environment_digest.cache_clear()
    after = key_of("a")
    monkeypatch.undo()
    caches._environment_digest.cache_clear()
    assert before != after
    assert key_of("a") == before


def test_an_edit_of_the_engine_voids_kernel_source_but_not_the_machine_code_of_equal_source(monkeypatch) -> None:
    before, digest = (key_of("a"), caches.engine_key("a")), caches.source_digest
    monkeypatch.setattr(caches, "source_digest", lambda folder: digest(folder) if "dialect" in folder else b"edited")
    caches._environment_digest.cache_clear()
    assert key_of("a") == before[0]
    assert caches.engine_key("a") != before[1]


def test_an_edit_of_the_checker_changes_its_digest_and_is_noticed_while_it_runs(tmp_path, monkeypatch) -> None:
    file, digest = tmp_path / "part" / "inner" / "module.py", storage.source_digest.__wrapped__
    file.parent.mkdir(parents=True)
    file.write_text("A = 1")
    for name, value in {"_ROOT": str(tmp_path), "_hashed": [], "_IMPORTED_AT": file.stat().st_ctime + 1}.items():
        monkeypatch.setattr(storage, name, value)
    before = digest("part")
    assert storage.sources_are_current()
    monkeypatch.setattr(storage, "_IMPORTED_AT", file.stat().st_ctime)
    file.write_text("A = 2")
    assert digest("part") != before
    assert not storage.sources_are_current()


@pytest.mark.parametrize(
    ("variables", "expected"),
    [({"QUORATE_CACHE_DIR": "/q", "XDG_CACHE_HOME": "/x"}, "/q"), ({"XDG_CACHE_HOME": "/x"}, "/x/quorate")],
)
def test_default_folder_follows_the_environment(monkeypatch, variables, expected):
    monkeypatch.delenv("QUORATE_CACHE_DIR", raising=False)
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    assert default_folder() == Path(expected)


def test_key_includes_llvmlite_version() -> None:
    assert metadata.version("llvmlite") in caches._version()
