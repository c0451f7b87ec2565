from ..support.limits import build, quorate  # noqa: F401
