"""The fixtures that run the command line, and keep checks of external nodes small."""

from ..support.command_line import folder, quorate  # noqa: F401
from ..support.external_nodes import few_walks, no_program_is_left  # noqa: F401
