"""Interactive explorer: step through a protocol and inspect enabled steps, disabled steps and properties.

It keeps its state in the URL.
"""

from .searches import SearchLauncher
from .server import ExplorerServer
from .service import ExplorerService

__all__ = ["ExplorerServer", "ExplorerService", "SearchLauncher"]
