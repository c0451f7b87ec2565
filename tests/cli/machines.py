"""A local Ray test cluster in a subprocess, controlled through standard input."""

from __future__ import annotations

import os
import secrets
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from unittest.mock import patch

from quorate.checker.engines.distributed.cluster.connection import DEFAULTS, SINGLE_MACHINE, without_cloud_detection

NODE = {"num_cpus": 1, "object_store_memory": 2**28}


class Machines:
    """A head without processors, and two workers."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self._process = process
        self.address, self.client = self.do("").split()

    def do(self, order: str) -> str:
        """`kill` a worker, or `add` one."""
        assert self._process.stdout
        print(order, file=self._process.stdin, flush=True)
        return next(line for line in self._process.stdout if line.startswith("@"))[1:]


@contextmanager
def machines() -> Iterator[Machines]:
    """Start the cluster, and export its token to subprocesses while it runs."""
    settings = DEFAULTS | SINGLE_MACHINE | {"RAY_AUTH_TOKEN": secrets.token_hex(16)}
    settings["GRPC_ENABLE_FORK_SUPPORT"] = "0"  # The ray:// server forks while gRPC is active.
    pipes: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with patch.dict(os.environ, settings), subprocess.Popen([sys.executable, "-P", __file__], **pipes) as process:
        yield Machines(process)


def wait_for_listener(port: int) -> None:
    """Wait for the ray:// server, which starts after the head has returned."""
    deadline = time.monotonic() + 300
    while time.monotonic() < deadline:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        time.sleep(0.1)
    raise TimeoutError(f"nothing listens on port {port}")


def serve() -> None:
    from ray.cluster_utils import Cluster

    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    head = NODE | {"num_cpus": 0, "include_dashboard": False, "ray_client_server_port": port}
    cluster: Any = Cluster(initialize_head=True, head_node_args=head)
    workers = [cluster.add_node(**NODE) for _ in range(2)]
    wait_for_listener(port)
    for order in map(str.strip, sys.stdin):
        if order == "kill":
            cluster.remove_node(workers.pop(), allow_graceful=False)
        elif order == "add":
            workers.append(cluster.add_node(**NODE))
        print(f"@{cluster.address} ray://{cluster.address.rpartition(':')[0]}:{port}", flush=True)
    cluster.shutdown()


if __name__ == "__main__":
    with without_cloud_detection():
        serve()
