"""The stand-in for a socket, which carries addresses and options but no data."""

from __future__ import annotations

import errno
import socket
from collections.abc import Callable
from typing import Any, ClassVar, NoReturn, Self

from . import reports

Address = tuple[str, int]

USE_ENDPOINTS = "use asyncio's streams or endpoints with a host and a port, or replace the transport by call and answer"

_UNBOUND = ("0.0.0.0", 0)


class Socket:
    """The socket of a transport or server, or one that the program prepares for the argument `sock`."""

    draw_port: ClassVar[Callable[[], int]]
    """The source of free ports, once the process has become a node."""

    listening: ClassVar[set[int]] = set()
    """The ports of this node at which a connection is not refused."""

    def __init__(self, family: int = -1, type: int = -1, proto: int = -1, fileno: int | None = None) -> None:
        if fileno is not None:
            _refuse()
        self.family = socket.AF_INET if family == -1 else family
        self.type = socket.SOCK_STREAM if type == -1 else type
        self.proto = max(proto, 0)
        self.own: Address = _UNBOUND
        self.peer: Address | None = None
        self._is_listening = False
        self._options: dict[tuple[int, int], Any] = {}

    @classmethod
    def between(cls, kind: int, own: Address, peer: Address | None) -> Self:
        """Return a bound socket."""
        made = cls(type=kind)
        made.bind(own)
        made.peer = peer
        return made

    def describe(self) -> dict[str, Any]:
        """Return the extra information of a transport."""
        return {"socket": self, "sockname": self.own, "peername": self.peer}

    # The rest is the interface of a socket.

    def bind(self, address: Any) -> None:
        if not isinstance(address, tuple):
            reports.refuse("the program uses a Unix socket, which cannot be simulated", USE_ENDPOINTS)
        self.own = address[0], int(address[1]) or Socket.draw_port()

    def listen(self, backlog: int = 0) -> None:
        self._is_listening = True
        Socket.listening.add(self.own[1])

    def close(self, *exception: object) -> None:
        if self._is_listening:
            self._is_listening = False
            Socket.listening.discard(self.own[1])

    __exit__ = close

    def connect(self, address: Any) -> None:
        if self.type != socket.SOCK_DGRAM:
            _refuse()
        self.peer = address[:2]

    def getsockname(self) -> Address:
        return self.own

    def getpeername(self) -> Address:
        if self.peer is None:
            raise OSError(errno.ENOTCONN, "Transport endpoint is not connected")
        return self.peer

    def getsockopt(self, level: int, option: int, *size: int) -> Any:
        return self._options.get((level, option), 0)

    def setsockopt(self, level: int, option: int, value: Any, *size: int) -> None:
        self._options[level, option] = value

    def fileno(self) -> int:
        return -1

    def gettimeout(self) -> float:
        return 0.0

    def _ignore(self, *arguments: object) -> None:
        pass

    setblocking = settimeout = set_inheritable = shutdown = _ignore

    def __enter__(self) -> Self:
        return self

    def _transfer(self, *arguments: object) -> NoReturn:
        _refuse()

    accept = connect_ex = detach = dup = makefile = _transfer
    recv = recv_into = recvfrom = recvfrom_into = recvmsg = send = sendall = sendfile = sendmsg = sendto = _transfer


def _refuse() -> NoReturn:
    reports.refuse("the program uses a real socket, which cannot be simulated", USE_ENDPOINTS)
