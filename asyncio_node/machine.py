"""One run of the program, which takes one input at a time until it crashes."""

from __future__ import annotations

import asyncio
import inspect
import math
import pickle
import re
from collections.abc import Callable
from typing import Any

from . import disturbances, reports
from .failures import MISTAKES
from .isolation import Isolation, refuse_native_threads
from .loop import START_TIME
from .network import Network
from .node import Node, Refused
from .remains import Remains
from .wire import Json

MAX_SENT = 200
"""The most messages in a reply. A long wait may send more, which are then delayed until later ones."""

OVERRUN = 1e-6
"""The seconds that each input takes. So a round trip takes time, and no message arrives just as a lease ends."""

LAST_MOMENT = 2e-3
"""The seconds at the end of a wait in which a node can stop. Any earlier, its fields would lag behind the others."""

Pause = Callable[[Json, Callable[[], None]], None]
"""A function that gives a reply within an input. If a crash follows, it calls its argument and never returns."""


class Machine:
    """A node with its loop and its clients."""

    def __init__(self, cls: type[Node], isolation: Isolation, remains: Remains, pause: Pause) -> None:
        self._loop = loop = isolation.loop
        self._clocks = isolation.clocks
        self._give_way = pause
        self._has_paused = False
        self._remains = remains
        self._wire = wire = remains.wire
        self._present = START_TIME
        self._pending: list[int] = []
        self._node = node = cls.__new__(cls)
        node.number, node.host, node.hosts, node.disk = (
            wire.number,
            wire.host,
            list(wire.hosts),
            pickle.loads(remains.disk),
        )
        node.peers = [host for host in wire.hosts if host != wire.host]
        self._network = loop.network = node._quorate_network = Network(wire, cls.datagram_copies, node.answer)
        assert isolation.files is not None
        self._files = isolation.files
        self._files.offer_crash = self._offer_crash

    def start(self) -> Json:
        """Run `main` until it waits, and return the reply. Its jobs are not delayed, so that it can load its state."""
        self._loop.sleep(self._remains.blocked)
        self._node.__init__()  # type: ignore[misc]  # a subclass may use the attributes in it
        self._loop.create_task(self._node.main()).add_done_callback(self._end_main)
        self._loop.settle()
        self._loop.has_started = True
        refuse_native_threads()
        if not self._has_paused:
            self._remains.fields = self._read_fields()
        return self._reply()

    def take(self, event: Json) -> Json:
        """Run an input other than a crash, and return the reply."""
        name = event.pop("input")
        if name == disturbances.INPUT:
            self._wire.disturbances.upcoming[event["fault"]] = event["at"]
            return self._describe([])
        self._begin_input(event["milliseconds"] / 1000 if name == "wait" else 0)
        if name == "wait":
            self._network.tcp.offer_resets()
            self._loop.run_until(self._present)
        elif name == "receive":
            self._network.deliver(event["from"], event["body"])
        elif name == "invoke":
            self._pending.append(event["operation"])
            self._loop.create_task(self._operate(event["operation"], event["request"], event.get("returns", True)))
        else:
            self._loop.create_task(self._call(name, event))
        self._loop.settle()
        return self._reply()

    def _begin_input(self, seconds: float) -> None:
        self._wire.disturbances.begin_input()
        self._remains.elapsed += seconds + OVERRUN
        self._present += seconds + OVERRUN
        if not seconds:
            self._loop.now = max(self._loop.now, self._present)

    def _offer_crash(self, effect: str, before_crash: Callable[[], None]) -> None:
        """Reply within an input if a fault strikes. Unless a crash follows, the rest runs before the next input."""
        if self._present - self._loop.now > LAST_MOMENT:
            return
        if not self._wire.strikes(disturbances.CRASH_IN_WRITE, effect):
            return
        self._has_paused = True
        self._give_way(self._describe([self._wire.outbox.pop()]), before_crash)

    def crash(self) -> Remains:
        """Return what outlives the process. No more of the program runs, not even a `finally` block."""
        self._begin_input(0)
        self._files.crash()
        self._network.crash()
        for operation in list(self._pending):
            self._end(operation, "unknown")
        self._remains.restarts += 1
        self._remains.last_wall = self._clocks.last_wall
        self._remains.blocked = max(0, self._loop.blocked_until - self._present)
        self._remains.disk = pickle.dumps(self._node.disk)
        return self._remains

    def _reply(self) -> Json:
        if self._has_paused:  # this input has had its reply, so the next one reports its effects
            self._has_paused = False
            return {}
        self._loop.failures.review(self._loop)
        sent: list[Json] = []
        # A node in `time.sleep` has run ahead of the others, who must not see its effects before their time.
        if self._loop.blocked_until <= self._present:
            sent, self._wire.outbox = self._wire.outbox[:MAX_SENT], self._wire.outbox[MAX_SENT:]
            self._remains.fields = self._read_fields()
        return self._describe(sent)

    def _describe(self, sent: list[Json]) -> Json:
        reply: Json = {"sent": sent, "fields": self._remains.fields}
        due = self._loop.next_timer()
        if self._loop.blocked_until > self._present:
            due = self._loop.blocked_until
        elif self._wire.outbox or self._has_paused:
            due = self._present
        if due is not None:
            reply["timer"] = max(1, math.ceil(1000 * (due - self._present - OVERRUN)))
        if self._wire.disturbances.chances:
            reply["chances"] = self._wire.disturbances.chances
        for kind, texts in reports.remarks.items():
            if texts:
                reply[kind] = texts.copy()
                texts.clear()
        return reply

    def _read_fields(self) -> Json:
        try:
            fields = {**self._node.fields(), "answers": self._remains.answers}
        except Exception as error:
            what = reports.describe_exception(error, "in fields").replace("\n", ": ", 1)
            reports.end_with_error(what, "return a dict at any time, also while main is still starting the program")
        copy: Json = reports.as_json(fields, "the result of fields")
        return copy

    async def _call(self, name: str, arguments: Json) -> Any:
        method = getattr(self._node, name, None)
        if not callable(method):
            signature = f"{name}({', '.join(['self', *arguments])})"
            reports.end_with_error(f"{type(self._node).__name__} has no method {name}", f"add async def {signature}")
        result = method(**arguments)
        while inspect.isawaitable(result):
            result = await result
        return result

    async def _operate(self, operation: int, request: Json, returns: bool) -> None:
        name = re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", request.pop("type")).lower()
        try:
            answer = await self._call(name, request)
        except AssertionError as error:
            reports.panic(error)
        except (Exception, asyncio.CancelledError) as error:
            kind = "warnings" if isinstance(error, (*MISTAKES, LookupError)) else "notes"
            reports.remark(kind, reports.describe_exception(error, f"ends the operation {name}"))
            self._end(operation, "failed" if isinstance(error, Refused) else "unknown")
        else:
            self._end(operation, "answered", reports.as_json(answer, f"the result of {name}") if returns else None)

    def _end(self, operation: int, outcome: str, value: Any = None) -> None:
        self._pending.remove(operation)
        self._remains.answers.append({"operation": operation, "outcome": outcome, "value": value})

    def _end_main(self, task: asyncio.Task[None]) -> None:
        error = None if task.cancelled() else task.exception()
        if error is None:
            return
        if self._remains.restarts or self._loop.has_started:
            reports.panic(error)
        what = f"main fails at the first start:\n{reports.format_traceback(error)}"
        reports.end_with_error(what, "correct the adapter; a node starts in an empty directory, on a running loop")
