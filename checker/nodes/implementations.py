"""The two kinds of real code: an executable and a Python function."""

from __future__ import annotations

import json
import os
import shlex
import traceback
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, cast

from ...models.language import ModelError, Protocol
from ...models.language.external import Connection, Implementation, NodeOverride, NodePanicked, is_external
from ...models.language.protocol import with_extension
from ..semantics.node_protocol import describe_request
from .lifetime import check_time
from .program import ProgramConnection, with_log

NodeFunction = Callable[[list[dict[str, Any]]], Mapping[str, Any]]
"""A function from a node's input history to its last reply."""


@dataclass(frozen=True, init=False)
class Executable(Implementation):
    """A program that speaks the line protocol: `Executable("./node --flag")` or `Executable(["./node", "--flag"])`.

    A string is split into words as a shell would, but no shell runs, so nothing is expanded. The program runs in
    `folder`, by default the current one.

    Raises: `ModelError` if the command is empty or has an unclosed quote.
    """

    command: tuple[str, ...]
    folder: str

    def __init__(self, command: str | os.PathLike[str] | Sequence[str], folder: str | os.PathLike[str] = "") -> None:
        object.__setattr__(self, "command", _split(command))
        object.__setattr__(self, "folder", os.path.abspath(folder))

    def connect(self) -> Connection:
        return ProgramConnection(self.command, self.folder)

    @property
    def arguments(self) -> tuple[str, ...]:
        """The `--node` option that runs this program, with the paths that exist in `folder` made relative."""
        return "--node", shlex.join(map(self._from_here, self.command))

    def _from_here(self, word: str) -> str:
        path = os.path.join(self.folder, word)
        if self.folder == os.getcwd() or os.path.isabs(word) or not word or not os.path.exists(path):
            return word
        return os.path.join(os.curdir, os.path.relpath(path))


def _split(command: str | os.PathLike[str] | Sequence[str]) -> tuple[str, ...]:
    advice = 'write the program and its arguments, such as "python node.py"'
    try:
        words = shlex.split(command) if isinstance(command, str) else command
    except ValueError as error:
        raise ModelError("node-command", f"cannot split the command: {str(error).lower()}", instead=advice) from None
    split = (os.fspath(words),) if isinstance(words, os.PathLike) else tuple(map(os.fspath, words))
    if not split or not split[0] or any("\0" in word for word in split):
        raise ModelError("node-command", "the node's command is empty or has a NUL character", instead=advice)
    return split


@dataclass(frozen=True)
class Function(Implementation):
    """A Python function from a node's inputs, a list of dicts, to its reply, a dict. It runs in quorate's process."""

    reply: NodeFunction

    def connect(self) -> Connection:
        return _FunctionConnection(self.reply)


class _FunctionConnection(Connection):
    """A connection that passes everything through JSON, so that nodes share no objects."""

    _slot_owner: ClassVar[object] = None
    """The token of the last claim. On one core, the jobs of a check take turns at one function and its slots."""

    def __init__(self, reply: NodeFunction) -> None:
        self._reply = reply
        self._token = object()

    def claim_slots(self) -> bool:
        is_owner = _FunctionConnection._slot_owner is self._token
        _FunctionConnection._slot_owner = self._token
        return is_owner

    def ask(self, requests: Sequence[str]) -> list[bytes | NodePanicked]:
        replies: list[bytes | NodePanicked] = []
        for request in requests:
            check_time()
            try:
                reply = self._reply(json.loads(request))
            except MemoryError:
                raise
            except (Exception, SystemExit) as error:
                frames = error.__traceback__ and error.__traceback__.tb_next
                log = "".join(traceback.format_exception(type(error), error, frames))
                return [*replies, NodePanicked(with_log(f"the node raised {type(error).__name__}", log))]
            try:
                replies.append(json.dumps(reply).encode())
            except (TypeError, ValueError, RecursionError) as error:
                what, advice = f"the node's reply is not JSON: {error}", "return only dicts, lists and scalars"
                raise ModelError("bad-reply", what, because=describe_request(request), instead=advice) from None
        return replies

    def close(self) -> None:
        pass


def with_node[P: Protocol](
    model: type[P], node: Implementation | NodeFunction | str | os.PathLike[str] | Sequence[str]
) -> type[P]:
    """Return a subclass whose external processes run a command or a function: `with_node(ExternalRaft, "./node")`.

    Raises: `ModelError` if the protocol has no external process, or as `Executable`.
    """
    if not is_external(model):
        what = f"{model.__name__} has no external process to run the node's code"
        raise ModelError("not-external", what, instead="check raft.external, or a model with an External process")
    if not isinstance(node, Implementation):
        node = Function(node) if callable(node) else Executable(node)
    return cast("type[P]", with_extension(model, NodeOverride(node)))
