"""Checks of real nodes that read none of their messages, and so suit any protocol."""

from ._services import Service
from .election import Peer

__all__ = ["Peer", "Service"]
