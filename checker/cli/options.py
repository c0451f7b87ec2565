"""The arguments and options that several subcommands share."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import wraps
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

import click

from ...models.language import ModelError
from ...models.language.diagnostics import Acceptance, parse_acceptances
from .quantities import as_seconds
from .reporting import parse_report_targets

if TYPE_CHECKING:
    from ...models.language.external import Implementation


def compose[F: Callable[..., Any]](*decorators: Callable[[F], F]) -> Callable[[F], F]:
    """Combine decorators, keeping their order in the help text."""

    def decorate(function: F) -> F:
        for decorator in reversed(decorators):
            function = decorator(function)
        return function

    return decorate


def parse_path(context: click.Context, option: click.Parameter, text: str | None) -> Path | None:
    """Parse a file option. `-` and a missing value both become None."""
    return None if text in (None, "-") else Path(text or "")


def _parse_assignments(context: click.Context, option: click.Parameter, given: Iterable[str]) -> dict[str, str]:
    """Parse `name=value` pairs. Raises: `click.BadParameter` for a malformed pair or a repeated name."""
    values: dict[str, str] = {}
    for text in given:
        name, equals, value = (part.strip() for part in text.partition("="))
        if not (name and equals and value):
            raise click.BadParameter(f"{text!r} is not of the form name=value", context, option)
        if name in values:
            raise click.BadParameter(f"{name} is given twice", context, option)
        values[name] = value
    return values


def parse_model_names[T: (str, tuple[str, ...])](
    context: click.Context, option: click.Parameter, given: T | None
) -> T | None:
    """Return the names of models or candidate changes. Raises: `click.BadParameter` if one is ambiguous."""
    if given:
        from ..loading.name_clashes import require_unambiguous  # Deferred: commands without a MODEL do not need it.

        try:
            for name in [given] if isinstance(given, str) else given:
                require_unambiguous(name, Path.cwd())
        except ModelError as error:
            raise click.BadParameter(f"{error.what}; {error.instead}", context, option) from error
    return given


parameter = click.option(
    "-p",
    "--parameter",
    "parameters",
    metavar="NAME=VALUE",
    multiple=True,
    callback=_parse_assignments,
    help="Set a model parameter or cluster size; may be repeated.",
)

size = click.option("--size", metavar="NAME", help="Use a parameter preset, such as small; -p overrides it.")

candidates = click.option(
    "--with",
    "candidates",
    metavar="FILE[:CLASS]",
    multiple=True,
    callback=parse_model_names,
    help="Apply a candidate change: a subclass that replaces a process class of MODEL; may be repeated.",
)


def _parse_node(context: click.Context, option: click.Parameter, command: str | None) -> Implementation | None:
    if command is None:
        return None
    from ..nodes.implementations import Executable

    try:
        return Executable(command)
    except ModelError as error:
        raise click.BadParameter(f"{error.what}; {error.instead}", context, option) from error


node = click.option(
    "--node",
    metavar="COMMAND",
    callback=_parse_node,
    help="Run your own implementation with COMMAND, for a model such as raft.external. No shell is used.",
)


def model[F: Callable[..., Any]](function: F) -> F:
    """Add MODEL, `--with`, `--size` and `-p`, and pass them as one model specification."""

    @wraps(function)
    def command(
        model: str, candidates: tuple[str, ...], size: str | None, parameters: dict[str, str], **others: Any
    ) -> Any:
        from ..loading.model import ModelSpec  # Deferred: commands without a MODEL do not need it.

        return function(ModelSpec(model, candidates, size, parameters), **others)

    return cast(F, compose(click.argument("model", callback=parse_model_names), candidates, size, parameter)(command))


trace_model = click.option(
    "--model",
    metavar="MODEL",
    callback=parse_model_names,
    help="The model to use. Required unless the trace's model is bundled, because traces never import code.",
)

output = click.option(
    "--output", metavar="FILE", callback=parse_path, help="Write to FILE atomically instead of standard output."
)

text_or_json = click.option(
    "--format", "style", type=click.Choice(["text", "json"]), default="text", show_default=True, help="Output format."
)


def _parse_names(context: click.Context, option: click.Parameter, given: tuple[str, ...]) -> tuple[str, ...]:
    names = [name.strip() for text in given for name in text.split(",")]
    for name in names:
        if not name:
            raise click.BadParameter("empty name in a comma-separated list", context, option)
        if names.count(name) > 1:
            raise click.BadParameter(f"{name} is given twice", context, option)
    return tuple(names)


def names[F: Callable[..., Any]](option: str, help_text: str, argument: str = "") -> Callable[[F], F]:
    """Return an option that accepts several names, repeated or comma-separated."""
    words = (option, argument) if argument else (option,)
    return click.option(*words, metavar="NAME[,NAME]...", multiple=True, callback=_parse_names, help=help_text)


watch = click.option(
    "--watch",
    "watched",
    metavar="EXPRESSION",
    multiple=True,
    help='Show the value of an expression after each step: "max(s.term for s in self.servers)"; may be repeated.',
)

begin = click.option(
    "--from",
    "begin",
    metavar="FILE[:STEP]",
    help="Start from the end of a saved trace, or from the given step, using the trace's parameters.",
)

solver = compose(
    click.option(
        "--time-limit",
        callback=as_seconds,
        metavar="TIME",
        help="Time limit for the solver: 90 (s), 5m, 2h. In a proof, it applies to each obligation and each search.",
    ),
    click.option("--seed", type=int, default=0, show_default=True, help="Random seed for the solver."),
)

result_file = click.option(
    "--output",
    metavar="FILE",
    callback=parse_path,
    help="Write the result to FILE in the chosen format; text still goes to standard output.",
)

progress = click.option(
    "--progress",
    type=click.Choice(["auto", "live", "plain", "off"]),
    default="auto",
    show_default=True,
    help="Progress on standard error: one updating line, periodic lines, or none.",
)

reporting = compose(
    text_or_json,
    result_file,
    click.option(
        "--trace",
        metavar="FILE",
        callback=parse_path,
        help="Save the counterexample to FILE. The suffix selects the format; .json can be replayed.",
    ),
    click.option(
        "--keep",
        metavar="FOLDER",
        type=click.Path(path_type=Path),
        help="Save each counterexample in FOLDER under a stable name, as a regression trace.",
    ),
    click.option("-q", "--quiet", is_flag=True, help="Print only the verdict, with warnings on standard error."),
    progress,
    click.option("--allow-inconclusive", is_flag=True, help="Exit with 0 instead of 3 if a limit stops the run."),
)

reports = click.option(
    "--report",
    "reports",
    metavar="FORMAT[=FILE]",
    multiple=True,
    callback=parse_report_targets,
    help="Also write a report: html, junit, sarif, gitlab, markdown, jsonl, or github (no FILE); may be repeated.",
)

verbose = click.option(
    "-v", "--verbose", is_flag=True, help="Also print every property, the search's statistics and the action counts."
)

strict = click.option("--strict", is_flag=True, help="Exit with 2 instead of 0 if there is a warning.")


def _parse_accepted(context: click.Context, option: click.Parameter, given: tuple[str, ...]) -> tuple[Acceptance, ...]:
    try:
        return parse_acceptances(given)
    except ModelError as error:
        message = "; ".join(filter(None, (error.what, error.because, error.instead)))
        raise click.BadParameter(message, context, option) from error


accept = click.option(
    "--accept",
    metavar="CODE[:SUBJECT]",
    multiple=True,
    callback=_parse_accepted,
    help="Accept this warning, and its failing run; its name is in the brackets after it. May be repeated.",
)
