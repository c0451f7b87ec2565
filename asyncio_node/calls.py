"""Remote calls, which stand in for a transport such as gRPC or HTTP. Each runs at most once."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

from . import reports
from .wire import Json, Wire


class Calls:
    """The calls that a node waits for, and those that it is answering."""

    def __init__(self, wire: Wire, answer: Callable[..., Awaitable[Any]]) -> None:
        self._wire = wire
        self._answer = answer
        self._waiting: dict[int, asyncio.Future[Any]] = {}
        self._running: dict[tuple[int, int], str] = {}

    async def send(self, host: str, method: str, arguments: Json) -> Any:
        """Call another node and return its result. Raises: `ConnectionError`."""
        serial = self._wire.next_serial()
        arguments = reports.as_json(arguments, f"an argument of the call of {method}")
        self._wire.send(self._wire.number_of(host), {"type": method, "call": serial, "arguments": arguments})
        result = self._waiting[serial] = asyncio.get_running_loop().create_future()
        try:
            return await result
        finally:
            del self._waiting[serial]

    def deliver(self, sender: int, body: Json) -> None:
        """Begin to answer a call, or end one."""
        serial = body["call"]
        if "arguments" in body:
            if self._wire.admit(sender, serial, 1):
                self._running[sender, serial] = body["type"]
                asyncio.get_running_loop().create_task(self._run(sender, serial, body["type"], body["arguments"]))
            return
        result = self._waiting.get(serial)
        if result is None or result.done():
            return
        if "error" in body:
            result.set_exception(ConnectionError(body["error"]))
        else:
            result.set_result(body["result"])

    async def _run(self, sender: int, serial: int, method: str, arguments: Json) -> None:
        try:
            result = await self._answer(method, **arguments)
        except (Exception, asyncio.CancelledError) as error:
            self._reply(sender, serial, {"error": f"the handler raised {type(error).__name__}"})
            asyncio.get_running_loop().call_exception_handler({"message": f"{method} failed", "exception": error})
            return
        self._reply(sender, serial, {"result": reports.as_json(result, f"the answer to the call of {method}")})

    def _reply(self, sender: int, serial: int, outcome: Json) -> None:
        method = self._running.pop((sender, serial))
        self._wire.send(sender, {"type": f"{method}_reply", "call": serial, **outcome})

    def crash(self) -> None:
        """Fail the calls that the node was answering."""
        for sender, serial in list(self._running):
            self._reply(sender, serial, {"error": "the node crashed"})
