"""The help of a subcommand: the everyday options for `-h`, and all options by topic for `--help`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import click

from ..pipeline.requests.options import Topic

MAX_UNGROUPED = 12
"""A subcommand with at most this many options lists them in a single section, also for `-h`."""

_EVERYDAY = (
    "--with --parameter --time --exactly --property --never --time-limit --trace --format --quiet --verbose --strict"
    " --model --log --walks --depth --invariant --unbounded --any --fail-on-weakening --fail-on-survivor"
)
"""The options that `-h` shows: those of `check`, and then those that say what another command does."""

_TOPICS = {
    Topic.MODEL: "--model --node --with --from",
    Topic.LOGS: "--log --unlogged --faulty --live",
    Topic.BOUNDS: "--parameter --size --time --depth --unbounded --any",
    Topic.PROPERTIES: "--property --invariant --lemma --no-lemmas --houdini --infer --no-properties --every-state",
    Topic.SEARCH: "--walks --steps --k --jobs --seed --no-cache",
    Topic.LIMITS: "--time-limit --max-states",
    Topic.OUTPUT: "--trace --keep --save-lemmas --traces --format --output --report --curves"
    " --quiet --verbose --progress --color",
    Topic.STATUS: "--allow-inconclusive --strict --accept",
}
"""The topics of the options that do not come from `CheckRequest`."""


class TopicOption(click.Option):
    """An option that names its own section of the help."""

    def __init__(self, *args: Any, topic: Topic, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.topic = topic


def format_short_help(context: click.Context) -> str:
    """Return the summary of a command and its everyday options. A command with few options gets its whole help."""
    command = context.command
    options = _list_visible(context)
    if len(options) <= MAX_UNGROUPED:
        return context.get_help()
    summary, *paragraphs = (command.help or "").split("\n\n")
    examples = [paragraph for paragraph in paragraphs if paragraph.lstrip(" ").startswith("\b")]
    formatter = context.make_formatter()
    command.format_usage(context, formatter)
    click.Command(command.name, help="\n\n".join([summary, *examples])).format_help_text(context, formatter)
    everyday = [option for option in options if _long_flag(option) in _EVERYDAY.split()]
    _write_section("Everyday options", everyday, context, formatter)
    formatter.write_paragraph()
    formatter.write_text(f"For all options, run {context.command_path} --help.")
    return formatter.getvalue().rstrip("\n")


def write_options(context: click.Context, formatter: click.HelpFormatter) -> None:
    """Write the help of every option, grouped by topic."""
    options = _list_visible(context)
    if len(options) <= MAX_UNGROUPED:
        _write_section("Options", options, context, formatter)
        return
    for topic in Topic:
        if section := [option for option in options if _find_topic(option) is topic]:
            _write_section(topic.value, section, context, formatter)


def _list_visible(context: click.Context) -> list[click.Option]:
    params = context.command.get_params(context)
    return [param for param in params if isinstance(param, click.Option) and not param.hidden]


def _long_flag(option: click.Option) -> str:
    return max(option.opts, key=len)


def _find_topic(option: click.Option) -> Topic:
    flag = _long_flag(option)
    if isinstance(option, TopicOption):
        return option.topic
    return next((topic for topic, flags in _TOPICS.items() if flag in flags.split()), Topic.OTHER)


def _write_section(
    title: str, options: Sequence[click.Option], context: click.Context, formatter: click.HelpFormatter
) -> None:
    with formatter.section(title):
        formatter.write_dl([option.get_help_record(context) or ("", "") for option in options])
