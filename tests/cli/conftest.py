"""The fixtures that run the command line."""

from ..support.command_line import folder, quorate, spawn  # noqa: F401
