"""The flags that `CheckRequest` declares. They are apart from `options.py`, since that class imports the engines."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import replace
from functools import wraps
from pathlib import Path
from typing import Any, assert_never, cast

import click

from ...models.language.external import Implementation
from ..loading.model import ModelSpec
from ..pipeline.requests.options import Choice, Duration, Folder, Integer, Memory, Switch, Text, Texts, Value
from ..pipeline.requests.request import OPTIONS, CheckRequest
from ..runtime.cache import is_caching_on_disk
from . import options
from .help import TopicOption
from .quantities import as_bytes, as_seconds


def flag[F: Callable[..., Any]](field: str, *other_names: str, **changes: Any) -> Callable[[F], F]:
    """Return the option for a field of a request. `changes` are arguments of `click.option`, such as another `help`."""
    option = OPTIONS[field]
    settings = _click_settings(option.value, getattr(CheckRequest, field)) | {"help": option.help} | changes
    return click.option(option.flag, *other_names, field, cls=TopicOption, topic=option.topic, **settings)


def flags[F: Callable[..., Any]](*fields: str) -> Callable[[F], F]:
    """Return the options for several fields of a request."""
    return options.compose(*(flag(field) for field in fields))


def _click_settings(value: Value, default: object) -> dict[str, Any]:
    match value:
        case Switch():
            return {"is_flag": True}
        case Integer(minimum=None, maximum=None):
            return {"type": int, "default": default, "show_default": True}
        case Integer():
            return {"type": click.IntRange(value.minimum, value.maximum), "default": default, "metavar": "N"}
        case Duration():
            return {"callback": as_seconds, "metavar": "TIME"}
        case Memory():
            return {"callback": as_bytes, "metavar": "SIZE"}
        case Folder():
            return {"type": click.Path(path_type=Path, readable=False), "metavar": "FOLDER"}
        case Text():
            return {"metavar": value.placeholder}
        case Texts():
            return {"multiple": True, "metavar": value.placeholder}
        case Choice():
            return {"type": click.Choice(value.words), "default": default, "show_default": True}
        case _:
            assert_never(value)


def collect_request[F: Callable[..., Any]](function: F) -> F:
    """Add `--node`, and collect the search options into one argument, `request`. Apply it below `options.model`."""

    @wraps(function)
    def command(
        spec: ModelSpec, begin: str | None, properties: tuple[str, ...], node: Implementation | None, **given: Any
    ) -> Any:
        from ..workflows.saved_traces import read_trace_prefix  # deferred, so that --help starts fast

        spec = replace(spec, begin=read_trace_prefix(begin), node=node)
        values = {field: given.pop(field) for field in OPTIONS if field in given}
        since = click.get_current_context().obj or time.monotonic()
        built = CheckRequest(properties=properties or None, since=since, no_cache=not is_caching_on_disk(), **values)
        return function(spec, built.for_model(spec), **given)

    return cast(F, options.node(command))
