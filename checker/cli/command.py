"""Base class of all subcommands: error handling, common options and access to the original arguments."""

from __future__ import annotations

import os
import shlex
import sys
from collections.abc import Container, Iterator
from contextlib import contextmanager
from itertools import permutations
from typing import Any

import click
from click.core import ParameterSource

from ..reporting.console import escape_commands, escape_unencodable, has_lost_output, wants_colour
from ..runtime.cache import caching_on_disk
from ..runtime.exit_status import ExitStatus
from ..runtime.signals import interruptible
from .help import format_short_help, write_options

_TRACEBACK = "quorate.traceback"
_NO_CACHE = "quorate.no_cache"
_RAW_ARGUMENTS = "quorate.typed"

_SYNONYMS = [("threads", "jobs"), ("all", "keep-going"), ("curves", "plot")]
"""A subcommand that has one option of a pair accepts the other name too."""


class Subcommand(click.Command):
    """A subcommand that turns every exception into a message and an exit status. Lost output turns 0 into 2."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.context_settings["help_option_names"] = ["--help"]
        self._short_help = click.Option(
            ["-h"],
            is_flag=True,
            is_eager=True,
            expose_value=False,
            callback=self._show_short_help,
            help="Show a short help and exit.",
        )
        self.params += [
            _common_flag("--no-cache", _NO_CACHE, "Disable the on-disk cache of compiled models."),
            _color_option(),
            _common_flag("--traceback", _TRACEBACK, "Show the Python traceback of a failure."),
        ]
        flags = {flag for param in self.params for flag in param.opts}
        names = {alias: name for pair in _SYNONYMS for alias, name in permutations(pair) if f"--{name}" in flags}
        self.context_settings["token_normalize_func"] = lambda token: names.get(token, token)

    def get_params(self, ctx: click.Context) -> list[click.Parameter]:
        return [*super().get_params(ctx), self._short_help]

    def _show_short_help(self, ctx: click.Context, option: click.Parameter, is_given: bool) -> None:
        if is_given and not ctx.resilient_parsing:
            click.echo(format_short_help(ctx), color=ctx.color)
            ctx.exit()

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        with _escaped_usage_errors():
            ctx.meta[_RAW_ARGUMENTS] = self.make_parser(ctx).parse_args(list(args))[0]
            return super().parse_args(ctx, args)

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        write_options(ctx, formatter)

    def invoke(self, ctx: click.Context) -> None:
        escape_unencodable()
        with interruptible(), _escaped_usage_errors(), caching_on_disk(not ctx.meta.get(_NO_CACHE)):
            try:
                super().invoke(ctx)
            except click.exceptions.Exit as verdict:
                if verdict.exit_code:
                    raise
            except click.ClickException, SystemExit:
                raise
            except BaseException as failure:
                from .failures import report_failure  # Deferred: it imports most of the package.

                raise click.exceptions.Exit(report_failure(failure, wants_traceback())) from failure
        if has_lost_output(ctx):
            raise click.exceptions.Exit(ExitStatus.ERROR)


def wants_traceback() -> bool:
    """Return whether the current command was given `--traceback`."""
    return bool(click.get_current_context().meta.get(_TRACEBACK))


@contextmanager
def _escaped_usage_errors() -> Iterator[None]:
    try:
        yield
    except click.ClickException as error:
        vars(error)["message"] = escape_commands(error.message)  # click prints it itself
        raise


def current_command_line(without: Container[str | None]) -> str:
    """Return the current command line in shell syntax, omitting the options named in `without`."""
    context = click.get_current_context()
    words = [
        word
        for param in context.command.params
        if param.name not in without
        for word in _original_arguments(context, param)
    ]
    return shlex.join([*context.command_path.split(), *words])


def _original_arguments(context: click.Context, param: click.Parameter) -> Iterator[str]:
    if context.get_parameter_source(param.name or "") is not ParameterSource.COMMANDLINE:
        return
    given = context.meta[_RAW_ARGUMENTS][param.name]
    values = given if isinstance(given, list | tuple) else [given]
    for value in values:
        if isinstance(param, click.Option):
            is_negated = param.secondary_opts and not value  # such as --no-infer
            yield param.secondary_opts[0] if is_negated else param.opts[0]
        if not (isinstance(param, click.Option) and param.is_flag):
            yield str(value)


def _color_option() -> click.Option:
    return click.Option(
        ["--color"],
        type=click.Choice(["auto", "always", "never"]),
        default="auto",
        callback=_set_color,
        expose_value=False,
        help="Colour the output; auto respects NO_COLOR, FORCE_COLOR and TERM.",
    )


def _set_color(ctx: click.Context, option: click.Parameter, value: Any) -> None:
    ctx.color = wants_colour(value, sys.stdout, os.environ)


def _common_flag(name: str, key: str, about: str) -> click.Option:
    """Return a flag whose value goes to the context's `meta`, and not to the command's function."""

    def store(ctx: click.Context, option: click.Parameter, value: bool) -> None:
        ctx.meta[key] = value

    return click.Option([name], is_flag=True, callback=store, expose_value=False, help=about)
