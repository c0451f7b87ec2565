"""Connect to Ray with token authentication and without telemetry."""

from __future__ import annotations

import logging
import os
import secrets
import socket
import sys
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext, suppress
from importlib.util import find_spec
from pathlib import Path
from tempfile import NamedTemporaryFile, TemporaryDirectory
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from .....models.language import ModelError
from ....runtime.resources import address_space_limit

_STORE_SHARE, _LEAST_STORE_BYTES = 1 / 16, 80 << 20
"""The share of a limited address space that Ray's object store gets, and the least size that Ray accepts."""

DEFAULTS = {"RAY_AUTH_MODE": "token", "RAY_USAGE_STATS_ENABLED": "0", "RAY_worker_niceness": "0"}
"""Environment defaults.

Ray runs any code it receives, so it needs a token. At their default niceness its workers would be starved by ours.
"""

SINGLE_MACHINE = {"RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER": "0"}
"""The setting that makes the loopback Ray's own address, also on Linux.

Otherwise Ray listens on all interfaces, and finds its address by looking up the route to a public one.
"""

_FORMS = "the head's HOST:PORT, ray://HOST:PORT, auto for a cluster running here, or local to start one"
_CONNECT_SECONDS = 10.0

POLL_SECONDS = 0.1


class Placement(NamedTuple):
    """Cluster address and shard options. The default is one shard per machine, using all cores."""

    address: str
    shards: int | None
    threads: int | None
    cached: bool


@contextmanager
def ray_connection(address: str, sources: Path | None = None) -> Iterator[None]:
    """Connect to Ray and let its workers import from a copy of `sources`.

    Ray takes over the process, so call this in a dedicated one. Raises: `ModelError`.
    """
    require_reachable(address)
    for name, value in DEFAULTS.items():
        os.environ.setdefault(name, value)
    if address == "local":
        _stay_on_loopback()
    _silence()
    import ray

    with without_cloud_detection() if address == "local" else nullcontext():
        try:
            _connect(address, sources)
            yield
        finally:
            ray.shutdown()


def _stay_on_loopback() -> None:
    os.environ.update(SINGLE_MACHINE)
    # Ray reads the setting when it is imported, which the user's program may have done.
    constants = sys.modules.get("ray._private.ray_constants")
    if constants is not None:
        vars(constants)["ENABLE_RAY_CLUSTER"] = False


@contextmanager
def without_cloud_detection() -> Iterator[None]:
    """Keep a head that starts here from querying the cloud providers' metadata addresses.

    It does so even without usage statistics, unless it finds `~/ray_bootstrap_config.yaml`. So that the user's home
    needs no such file, Ray gets a temporary one with links to everything in it.
    """
    real = Path.home()
    with TemporaryDirectory(prefix="quorate-ray-") as home:
        Path(home, "ray_bootstrap_config.yaml").write_text("{}\n", "utf-8")
        with suppress(OSError):
            _create_token(real / ".ray")
        with suppress(OSError):
            for name in {*os.listdir(real)} - {*os.listdir(home)}:
                Path(home, name).symlink_to(real / name)
        os.environ["HOME"] = home
        try:
            yield
        finally:
            os.environ["HOME"] = str(real)


def _create_token(folder: Path) -> None:
    """Create the user's token if one is needed and missing. Ray would do that, but not in a folder that is a link."""
    folder.mkdir(mode=0o700, exist_ok=True)
    is_given = os.environ.get("RAY_AUTH_TOKEN") or os.environ.get("RAY_AUTH_TOKEN_PATH")
    if is_given or os.environ.get("RAY_AUTH_MODE", "").lower() != "token":
        return
    with suppress(FileExistsError), NamedTemporaryFile("w", dir=folder) as draft:  # readable by its owner only
        draft.write(secrets.token_hex(32))
        draft.flush()
        os.link(draft.name, folder / "auth_token")  # never replaces a token, or shows a part of one


def _silence() -> None:
    """Discard output: Ray keeps its own logs, and prints what looks like a crash when terminated."""
    with open(os.devnull, "wb") as nowhere:
        for stream in (1, 2):
            os.dup2(nowhere.fileno(), stream)


def require_reachable(address: str) -> None:
    """Raise `ModelError` if Ray is missing or `address` is unreachable. Ray itself would retry for minutes."""
    if find_spec("ray") is None:
        instead = "install the ray extra on every machine: pip install '.[ray]'"
        raise ModelError("no-ray", "a cluster needs Ray, which is not installed", instead=instead)
    try:
        if address not in ("auto", "local"):
            socket.create_connection(_host_and_port(address), _CONNECT_SECONDS).close()
    except (OSError, ValueError) as error:
        raise _no_cluster(address, getattr(error, "strerror", None) or str(error), f"use {_FORMS}") from error


def _host_and_port(address: str) -> tuple[str, int]:
    parts = urlsplit(address if "://" in address else f"//{address}")
    if parts.scheme not in ("", "ray") or not parts.hostname or not parts.port:
        raise ValueError("invalid cluster address")
    return parts.hostname, parts.port


def _connect(address: str, sources: Path | None, tries: int = 3) -> None:
    import ray

    own: dict[str, Any] = {"include_dashboard": False} if address == "local" else {}
    if address == "local" and (limit := address_space_limit()):
        # Each process maps the whole store, and Ray would size it by the machine's memory.
        own["object_store_memory"] = max(_LEAST_STORE_BYTES, int(limit * _STORE_SHARE))
    if sources and any(sources.iterdir()):
        own["runtime_env"] = {"working_dir": str(sources)}
    try:
        ray.init(address, log_to_driver=False, logging_level=logging.ERROR, **own)
    except Exception as error:  # Ray's connection errors have no common base class
        if isinstance(error, ConnectionAbortedError) and tries > 1:
            ray.shutdown()  # ray:// starts a server process per client, which occasionally fails
            return _connect(address, sources, tries - 1)
        if address == "local":
            remedy = "raise ulimit -v" if address_space_limit() else "try again when the machine is less busy"
            instead = f"{remedy}, and read Ray's logs in the temporary folder"
        else:
            instead = "check that it runs the same Python and Ray versions, and that its token is in ~/.ray/auth_token"
        raise _no_cluster(address, first_line(error), instead) from error


def first_line(error: BaseException) -> str:
    """Return the first line of an error message."""
    return str(error).strip().partition("\n")[0] or type(error).__name__


def _no_cluster(address: str, why: str, instead: str) -> ModelError:
    return ModelError("no-cluster", f"the cluster {address} cannot be reached", because=why, instead=instead)
