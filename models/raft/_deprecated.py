"""Names and signatures from earlier releases of the Raft models. Importing this module installs them."""

from __future__ import annotations

import ast
import inspect
import warnings
from typing import Any

from ..language import ModelError
from ..language.aliases import FieldAlias, add_field_alias, methods_using
from ..language.errors import place_of
from ..language.fields import FieldDeclaration
from ..language.hints import signature_of
from ..language.rewriting import rewrite
from . import steady_transfer
from ._messages import AppendReply
from ._successors import RequestVoteNow
from .check_quorum import CheckQuorumServer
from .lease import LeaseServer
from .raft import Server
from .reads import Confirm, Confirmed

_HEARD: dict[type, str] = {CheckQuorumServer: "hears_leader", LeaseServer: "leaders_heard"}
_REPLY = "_retry_reply"


def _init_server_subclass(cls: Any, /, **options: Any) -> None:
    super(Server, cls).__init_subclass__(**options)
    _check_redeclared_heard(cls)
    if "heard" in cls._declared and isinstance(inspect.getattr_static(cls, "heard"), FieldAlias):
        cls.heard = cls._declared["heard"]  # The alias must not hide the field of a later base class.
    for method in methods_using(cls, "retry"):
        rewrite(method, _upgrade_retry)
        if _REPLY in signature_of(method).parameters:
            method.__annotations__ = {_REPLY: AppendReply, **method.__annotations__}
        if "_refusal" in method.__code__.co_names:
            method.__globals__["_refusal"] = _refusal


def _upgrade_retry(method: ast.FunctionDef) -> bool:
    """Turn definitions and calls of `retry(follower)` into `retry(m, sender)`."""
    parameters = method.args.posonlyargs if len(method.args.posonlyargs) > 1 else method.args.args
    names = [parameter.arg for parameter in (*method.args.posonlyargs, *method.args.args)]
    is_override = method.name == "retry" and len(names) == 2
    if is_override:
        parameters.insert(-1, ast.arg(_REPLY))
    calls = [node for node in ast.walk(method) if isinstance(node, ast.Call) and names and _is_old_call(node, names[0])]
    for call in calls:
        refusal = ast.Call(ast.Name("_refusal", ast.Load()), [ast.Name(names[0], ast.Load())], [])
        *owner, follower = *call.args, *(keyword.value for keyword in call.keywords)
        call.args, call.keywords = [*owner, ast.Name(_REPLY, ast.Load()) if is_override else refusal, follower], []
    return is_override or bool(calls)


def _is_old_call(call: ast.Call, self_name: str) -> bool:
    if not isinstance(call.func, ast.Attribute) or call.func.attr != "retry":
        return False
    arguments = [ast.unparse(argument) for argument in (*call.args, *call.keywords)]
    owner = ast.unparse(call.func.value)
    if owner == self_name or owner.startswith("super("):
        return len(arguments) == 1
    return len(arguments) == 2 and arguments[0] == self_name


def _refusal(server: Server) -> AppendReply:
    """Return the reply that a call of `retry(follower)` outside an override of `retry` stands for."""
    return AppendReply(server.term, False, 0)


def _check_redeclared_heard(cls: type) -> None:
    """Report a field `heard` that is meant to replace the inherited one. It would be a new field with no effect."""
    field = vars(cls).get("heard")
    for owner, new in _HEARD.items():
        if not issubclass(cls, owner) or not isinstance(field, FieldDeclaration):
            continue
        if type(field.default) is not type(vars(owner)[new].default):
            continue
        what = f"{cls.__name__}.heard does not replace the inherited field, which is now called {new}"
        if not methods_using(cls, "heard"):
            raise ModelError("renamed-field", what, place=place_of(cls), instead=f"rename it to {new}")
        warnings.warn(what, FutureWarning, stacklevel=3)


for _owner, _new in _HEARD.items():
    add_field_alias(_owner, "heard", _new)
add_field_alias(Confirm, "number", "context")
add_field_alias(Confirmed, "number", "context")
vars(steady_transfer)["RequestVoteNow"] = RequestVoteNow
Server.__init_subclass__ = classmethod(_init_server_subclass)  # type: ignore[assignment, method-assign]  # a hook
