"""The home folder of a Ray head that quorate starts. These tests do not need Ray."""

from pathlib import Path

from quorate.checker.engines.distributed.cluster.connection import without_cloud_detection


def test_head_finds_a_configuration_and_the_users_files(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / "notes").mkdir()
    (tmp_path / "notes" / "mine").write_text("kept")
    with without_cloud_detection():
        assert (Path.home() / "ray_bootstrap_config.yaml").read_text() == "{}\n"
        assert (Path.home() / "notes" / "mine").read_text() == "kept"
        (Path.home() / ".ray" / "auth_token").write_text("token")
    assert Path.home() == tmp_path
    left = {file.relative_to(tmp_path).as_posix(): file.read_text() for file in tmp_path.rglob("*") if file.is_file()}
    assert left == {"notes/mine": "kept", ".ray/auth_token": "token"}


def test_a_missing_token_is_created_once_and_is_private(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("RAY_AUTH_MODE", "token")
    for name in ("RAY_AUTH_TOKEN", "RAY_AUTH_TOKEN_PATH"):
        monkeypatch.delenv(name, raising=False)
    tokens = []
    for _ in range(2):
        with without_cloud_detection():
            tokens.append((Path.home() / ".ray" / "auth_token").read_text())
    (file,) = (tmp_path / ".ray").iterdir()
    assert tokens == [file.read_text()] * 2
    assert (len(tokens[0]), file.stat().st_mode & 0o077) == (64, 0)
