"""Raft as in figure 2 of the paper, with each extension as a subclass or mixin."""

from . import _proof  # noqa: F401  # it registers the lemmas
from ._configurations import Configuration, Configurations, Members
from ._messages import AppendEntries, AppendReply, Entry, Index, Log, Next, RequestVote, Term, Value, Vote
from ._successors import RequestVoteNow, SuccessorServer
from .raft import Committed, Raft, Role, Server

__all__ = [
    "AppendEntries",
    "AppendReply",
    "Committed",
    "Configuration",
    "Configurations",
    "Entry",
    "Index",
    "Log",
    "Members",
    "Next",
    "Raft",
    "RequestVote",
    "RequestVoteNow",
    "Role",
    "Server",
    "SuccessorServer",
    "Term",
    "Value",
    "Vote",
]
