"""The methods of an event loop that open connections, servers and datagram endpoints."""

from __future__ import annotations

import asyncio
import socket
from contextvars import Context, copy_context
from typing import Any, NoReturn

from . import reports
from .network import Network
from .sockets import USE_ENDPOINTS, Socket
from .udp import Datagrams

OWN_LISTENER_ROUNDS = 5
"""The iterations for which a connection to the node itself waits for a listener, as it might for a lookup."""


def refusal(what: str, instead: str) -> Any:
    """Return a method that ends the check with a usage error."""

    def refuse(*arguments: object, **options: object) -> NoReturn:
        reports.refuse(f"the program {what}, which cannot be simulated", instead)

    return refuse


class Endpoints(asyncio.AbstractEventLoop):
    """The network of a loop.

    Attributes:
        network: It is set once the process has become a node.
        has_started: Whether `main` has reached its first wait. Until then jobs run at once, and no connection fails.
    """

    network: Network
    has_started = False

    async def create_datagram_endpoint(self, protocol_factory: Any, *addresses: Any, **options: Any) -> Any:
        options |= dict(zip(("local_addr", "remote_addr"), addresses, strict=False))
        local, remote = options.get("local_addr"), options.get("remote_addr")
        if prepared := _find_prepared(options):
            local, remote = prepared.own, prepared.peer
        transport = Datagrams(self.network.udp, protocol_factory(), local, remote)
        await _wait_until_made(transport)
        return transport, transport.get_protocol()

    async def create_server(self, protocol_factory: Any, host: Any = None, port: Any = None, **options: Any) -> Any:
        if prepared := _find_prepared(options):
            port = prepared.own[1]
        elif host is None and port is None:
            raise ValueError("Neither host/port nor sock were specified")
        bound = self.network.tcp.bind(int(port or 0), is_shared=bool(options.get("reuse_port")))
        sockets: Any = [bound]
        server = asyncio.Server(self, sockets, protocol_factory, None, 100, None)
        if options.get("start_serving", True):
            await server.start_serving()
        return server

    def _start_serving(
        self,
        factory: Any,
        bound: Socket,
        ssl: None,
        server: asyncio.Server,
        *limits: object,
        context: Context | None = None,
    ) -> None:
        """Begin to accept connections. `asyncio.Server` calls this, since Python 3.15 with its own `context`."""
        self.network.tcp.listen(bound.own[1], server, factory, copy_context() if context is None else context)

    def _stop_serving(self, bound: Socket) -> None:
        """Stop accepting connections. `asyncio.Server` calls this."""
        self.network.tcp.listeners.pop(bound.own[1], None)
        bound.close()

    async def create_connection(self, protocol_factory: Any, host: Any = None, port: Any = None, **options: Any) -> Any:
        if prepared := _find_prepared(options):
            host, port = prepared.getpeername()
        elif host is None and port is None:
            raise ValueError("host and port was not specified and no sock specified")
        else:
            await self._reach(host or "localhost", int(port))
        transport = self.network.tcp.connect(protocol_factory(), host or "localhost", int(port))
        await _wait_until_made(transport)
        return transport, transport.get_protocol()

    async def sock_connect(self, sock: Any, address: Any) -> None:
        _find_prepared({"sock": sock})
        if sock.type == socket.SOCK_STREAM:
            await self._reach(address[0], int(address[1]))
        sock.peer = address[:2]

    async def _reach(self, host: str, port: int) -> None:
        """Return if a connection can open. Raises: `ConnectionRefusedError`."""
        tcp = self.network.tcp
        for _ in range(OWN_LISTENER_ROUNDS):
            if not tcp.lacks_own_listener(host, port):
                break
            await asyncio.sleep(0)
        tcp.refuse_if_due(host, port, may_disturb=self.has_started)

    async def getaddrinfo(self, host: Any, port: Any, **options: Any) -> Any:
        return [(socket.AF_INET, options.get("type") or socket.SOCK_STREAM, 0, "", (host, int(port or 0)))]

    add_reader = add_writer = connect_read_pipe = connect_write_pipe = refusal("waits for a real file", USE_ENDPOINTS)
    create_unix_connection = create_unix_server = refusal("uses a Unix socket", USE_ENDPOINTS)
    sock_accept = sock_recv = sock_recv_into = sock_recvfrom = sock_sendall = sock_sendto = refusal(
        "uses a real socket", USE_ENDPOINTS
    )
    sock_recvfrom_into = sock_sendfile = connect_accepted_socket = remove_reader = remove_writer = sock_recv
    getnameinfo = refusal("looks up a real host", USE_ENDPOINTS)
    start_tls = sendfile = refusal("uses start_tls or sendfile", "turn that off in the adapter")


def _find_prepared(options: dict[str, Any]) -> Socket | None:
    """Return the argument `sock`, or end with a usage error if it was made before the node."""
    given: Socket | None = options.get("sock")
    if not isinstance(given, Socket | None):
        what = "the program passes a real socket to asyncio, which cannot be simulated"
        reports.refuse(what, "create it inside main, by a call of socket.socket")
    return given


async def _wait_until_made(transport: asyncio.BaseTransport) -> None:
    """Let the protocol's `connection_made` run, and other tasks with it."""
    try:
        await asyncio.sleep(0)
    except BaseException:
        transport.close()
        raise
