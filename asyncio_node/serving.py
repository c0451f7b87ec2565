"""The main loop of an adapter, which speaks quorate's line protocol."""

from __future__ import annotations

import atexit
import gc
import inspect
import json
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Iterable
from functools import partial

from . import reports
from .boundary import Boundary
from .copies import NAME, AnyCopy
from .isolation import Isolation
from .node import Node
from .processes import LiveNode, NodeEnded
from .script import Script

_RESUME = re.compile(rb'\[\{"input":"resume","slot":(\d+)\}')
"""The start of the usual request, which is passed on without parsing the rest."""

_RESTART = f"""
import importlib.util, json, sys
sys.path[:], sys.argv[:], module, file = json.loads(sys.argv[1])
spec = importlib.util.spec_from_file_location("{NAME}", file)
package = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
spec.loader.exec_module(package)
package.serving.run_isolated(module)
"""

_isolation: Isolation | None = None


def serve(cls: type[Node]) -> None:
    """Answer quorate's requests with nodes of this class. Call it last in the adapter's script.

    The script runs with a fixed hash seed, with clocks that its imports cannot tell from the real ones, and without the
    right to change real files. Unless quorate has started it in that way, the first call runs it again.
    """
    if not (isinstance(cls, type) and issubclass(cls, Node)):
        reports.refuse(f"serve needs a subclass of Node, not {cls!r}", "pass the class itself, as in serve(StoreNode)")
    if cls.main is Node.main or not inspect.iscoroutinefunction(cls.main):
        reports.refuse(f"{cls.__name__} has no coroutine main", "add async def main(self), which starts the program")
    if _isolation is None:
        _restart_main()
    else:
        _isolation.script.on_serve(cls)


def isolate_importer() -> None:
    """Restart a script that quorate has started through a command such as `sh run.sh`, before it imports any more."""
    if "QUORATE_SCRATCH" in os.environ and hasattr(sys.modules["__main__"], "__file__"):
        _restart_main()


def _restart_main() -> None:
    spec = sys.modules["__main__"].__spec__
    restart(spec.name if spec else None)


def _serve_forks(requests: int, scratch: str, cls: type[Node]) -> None:
    assert _isolation is not None
    _isolation.script.end_first_run()
    # Collections would run finalisers at moments that depend on earlier requests. A node does not live long.
    gc.disable()
    _isolation.boundary.folders = [scratch]
    with open(requests, "rb") as lines:
        _answer(cls, _isolation, scratch, lines)


def restart(module: str | None) -> None:
    """Replace this process by one that runs a module in isolation, or else the script in `sys.argv`."""
    if module is None and not os.path.isfile(sys.argv[0]):
        reports.refuse("serve is not called from a file", 'save the adapter, and pass --node "python node.py"')
    settings = json.dumps([sys.path, sys.argv, module, os.path.join(os.path.dirname(__file__), "__init__.py")])
    os.execve(sys.executable, [sys.executable, "-c", _RESTART, settings], {**os.environ, "PYTHONHASHSEED": "0"})


def run_isolated(module: str | None) -> None:
    """Run the adapter's script or module. The program can neither read the requests nor write among replies."""
    global _isolation
    requests, reports.reply_descriptor = os.dup(0), os.dup(1)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    scratch = os.path.realpath(tempfile.mkdtemp(dir=os.environ.pop("QUORATE_SCRATCH", None)))
    # The program's own exit handlers run before this one. `TemporaryDirectory` may change modes through a link.
    atexit.register(shutil.rmtree, scratch, ignore_errors=True)
    sys.meta_path.insert(0, AnyCopy())
    boundary = Boundary(scratch)
    script = Script(module, boundary.mirror.directory, partial(_serve_forks, requests, scratch))
    _isolation = Isolation(script, boundary)
    _isolation.install()
    try:
        script.run()
    except Exception as error:
        sys.exit(reports.format_traceback(error))
    finally:
        boundary.folders = [scratch]


def _answer(cls: type[Node], isolation: Isolation, scratch: str, requests: Iterable[bytes]) -> None:
    nodes: dict[int, LiveNode] = {}
    try:
        for request in requests:
            if usual := _RESUME.match(request):
                slot, events = int(usual[1]), []
            else:
                events = json.loads(request)
                slot = events[0].get("slot", 0)
            if events and events[0]["input"] == "start":
                if slot in nodes:
                    nodes[slot].remove()
                nodes[slot] = LiveNode(cls, isolation, os.path.join(scratch, str(slot)))
                reply = nodes[slot].start(events)
            else:
                reply = nodes[slot].resume(request.rstrip())
            reports.write_line(reports.reply_descriptor, reply)
            if reply.startswith(b'{"error"'):
                return
    except NodeEnded as ended:
        (status,) = ended.args
        sys.exit(status if status > 0 else f"the program ended with status {status}")
    finally:
        for node in nodes.values():
            node.remove()
