"""A Ray cluster of three hosts in network namespaces, which have no route out.

The hosts are children of a sandbox with its own users, network, mounts and process IDs. Nothing is therefore changed
outside it, root is not needed, and every process ends with it.
"""

import os
import secrets
import subprocess
import sys
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

from quorate.checker.engines.distributed.cluster.connection import DEFAULTS, SINGLE_MACHINE

ADDRESSES = {"head": "10.9.0.1", "second": "10.9.0.2", "third": "10.9.0.3"}
HEAD = f"{ADDRESSES['head']}:6379"
SECONDS = 600

SANDBOX = ["unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
NETWORK = """
mount -t tmpfs none /run
mount --bind hosts /etc/hosts
mount --bind resolv.conf /etc/resolv.conf
ip link add switch type bridge
ip link set switch up
"""
LINK = """
ip netns add {name}
ip link add {name} type veth peer name eth0 netns {name}
ip link set {name} master switch up
ip -n {name} address add {address}/24 dev eth0
ip -n {name} link set eth0 up
ip -n {name} link set lo up
"""
HOST = """
mkdir -p /run/local
mount -t tmpfs none /run/local
mount -t tmpfs none /dev/shm
hostname {name}
"""
STAY = "echo $$\nexec cat"  # until the test closes the pipe, or is killed

# Even with --node-ip-address, Ray's processes look up the route to a public address. SINGLE_MACHINE prevents that, but
# `ray start` then joins no cluster. So that command alone runs without the setting, and is told the answer.
RAY = """
from ray._private import ray_constants, services
from ray.scripts.scripts import main

ray_constants.ENABLE_RAY_CLUSTER = True
services.node_ip_address_from_perspective = lambda towards=None: "{address}"
main()
"""


def is_available():
    """Return whether this user can create such a network."""
    probe = "ip link add switch type bridge && ip link add one type veth peer name other"
    return subprocess.run([*SANDBOX, "sh", "-c", probe], capture_output=True).returncode == 0


class Hosts:
    """The hosts share `folder`, but not their names, addresses, temporary files or shared memory."""

    def __init__(self, folder, stack):
        self._folder, self._stack, self._pids = folder, stack, {}
        (folder / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"{a} {n}\n" for n, a in ADDRESSES.items()))
        (folder / "resolv.conf").write_text("nameserver 127.0.0.1\n")  # the machine's name server is outside
        # Without this file, Ray asks for cloud metadata even if usage statistics are off.
        (folder / "ray_bootstrap_config.yaml").write_text("{}\n")
        inherited = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        own = {"HOME": str(folder), "TMPDIR": "/run/local", "RAY_AUTH_TOKEN": secrets.token_hex(16)}
        self._environment = inherited | DEFAULTS | SINGLE_MACHINE | own
        links = "".join(LINK.format(name=name, address=address) for name, address in ADDRESSES.items())
        sandbox = self._start([*SANDBOX, "sh", "-ec", NETWORK + links + STAY])
        assert sandbox.stdout.readline(), "the network could not be created"
        init = Path(f"/proc/{sandbox.pid}/task/{sandbox.pid}/children").read_text().strip()
        self._enter = ["nsenter", "-t", init, "--user", "--preserve-credentials", "--net", "--mount", "--pid"]
        self._enter.append(f"--wd={folder}")
        for name in ADDRESSES:
            script = HOST.format(name=name) + STAY
            host = self._start([*self._enter, "ip", "netns", "exec", name, "unshare", "--uts", "sh", "-ec", script])
            self._pids[name] = str(int(host.stdout.readline()))

    def _start(self, command):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        process = self._stack.enter_context(subprocess.Popen(command, cwd=self._folder, env=self._environment, **pipes))
        self._stack.callback(process.kill)
        return process

    def start(self, host, *command):
        """Start a command on a host."""
        enter = ["nsenter", "-t", self._pids[host], "--net", "--mount", "--uts", f"--wd={self._folder}"]
        return self._start([*self._enter, *enter, *command])

    def output(self, host, *command):
        """Run a command on a host, and return what it prints."""
        process = self.start(host, *command)
        output, _ = process.communicate(timeout=SECONDS)
        assert process.returncode == 0, output
        return output

    def cut(self, host):
        """Take the link to a host down. Its processes keep running, and no connection is closed."""
        subprocess.run([*self._enter, "ip", "link", "set", host, "down"], check=True)

    def start_ray(self):
        """Start Ray on every host, and wait until all have joined."""
        for name, address in ADDRESSES.items():
            routes = self.output(name, "ip", "route").splitlines()
            assert [route.split()[0] for route in routes] == ["10.9.0.0/24"]
            role = ["--head", "--include-dashboard=false"] if name == "head" else [f"--address={HEAD}"]
            size = ["--num-cpus=1", "--num-gpus=0", f"--object-store-memory={2**28}"]
            options = [*role, *size, f"--node-ip-address={address}", "--disable-usage-stats"]
            start = [sys.executable, "-c", RAY.format(address=address), "start", *options]
            self.output(name, "sh", "-c", 'exec "$@" >>ray.log 2>&1', "sh", *start)


@contextmanager
def hosts(folder):
    """Run the cluster in a block."""
    with ExitStack() as stack:
        cluster = Hosts(folder, stack)
        cluster.start_ray()
        yield cluster


def wait_until(condition, process):
    """Wait for a condition that a running process brings about."""
    deadline = time.monotonic() + SECONDS
    while not condition():
        assert process.poll() is None, process.communicate()
        assert time.monotonic() < deadline
        time.sleep(0.01)
