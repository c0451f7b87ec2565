"""Run an asyncio program as a node of quorate: derive from `Node`, write `async def main`, and call `serve`.

This package needs only the standard library. A copy of its folder works in an environment without quorate.
"""

from .node import Node, Refused
from .serving import isolate_importer as _isolate_importer
from .serving import serve

__all__ = ["Node", "Refused", "serve"]

_isolate_importer()
