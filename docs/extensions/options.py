"""Generate the tables of options from the declarations of the commands, so that they agree with `--help`.

The tables are committed so that they render without Sphinx. Regenerate them with `python docs/extensions/options.py`.
A test checks that they are current.
"""

import re
from collections.abc import Iterable
from pathlib import Path

import click

from quorate.checker.cli import main
from quorate.checker.cli.help import write_options

PAGES = Path(__file__).parent.parent
MARK = re.compile(r"(<!-- options: ([a-z ]+) -->\n).*?(<!-- end of options -->)", flags=re.DOTALL)
"""An `<!-- options: COMMAND -->` marker, its tables, and the marker that ends them."""

COMMON = ("--no-cache", "--color", "--traceback", "--help", "-h")
"""The options of every command, which only the tables of `check` list."""

type Row = tuple[str, str]
"""The usage of an option, such as `-p, --parameter NAME=VALUE`, and its help."""


class Sections(click.HelpFormatter):
    """A formatter that keeps the rows of each section of a command's help."""

    def __init__(self) -> None:
        super().__init__()
        self.rows: dict[str, list[Row]] = {}
        self._heading = ""

    def write_heading(self, heading: str) -> None:
        """Start a section."""
        self._heading = heading

    def write_dl(self, rows: Iterable[Row], col_max: int = 0, col_spacing: int = 0) -> None:
        """Keep the rows of the current section."""
        self.rows[self._heading] = list(rows)


def written(text: str) -> str:
    """Return the page with its tables regenerated."""
    return MARK.sub(lambda mark: f"{mark[1]}\n{describe(mark[2])}\n{mark[3]}", text)


def describe(name: str) -> str:
    """Render the options of `check` by topic, or those in which another command differs from `check`."""
    sections = read_help(name)
    if name == "check":
        return "\n".join(f"### {topic}\n\n{table(rows)}" for topic, rows in sections.items())
    of_check = [row for rows in read_help("check").values() for row in rows]
    listed = [row for rows in sections.values() for row in rows if long_flag(row) not in COMMON]
    text = table(row for row in listed if row not in of_check)
    if shared := ", ".join(f"`{long_flag(row)}`" for row in listed if row in of_check):
        text += f"\n`{name}` also takes these [options of `check`](command-line.md#options-of-check): {shared}.\n"
    return text


def read_help(name: str) -> dict[str, list[Row]]:
    """Return the rows of `quorate NAME --help` by their topic."""
    _, command, _ = main.resolve_command(click.Context(main), [name])
    assert command is not None
    sections = Sections()
    write_options(click.Context(command), sections)
    return sections.rows


def long_flag(row: Row) -> str:
    """Return the longest name of an option."""
    flags: list[str] = re.findall(r"-[a-z-]+", row[0])
    return max(flags, key=len)


def table(rows: Iterable[Row]) -> str:
    """Render some options as a table."""
    cells = ((f"`{re.sub('INTEGER( RANGE)?', 'N', usage)}`", as_markdown(effect)) for usage, effect in rows)
    lines = (" | ".join(cell.replace("|", "\\|") for cell in row) for row in cells)
    return "| option | effect |\n|---|---|\n" + "".join(f"| {line} |\n" for line in lines)


def as_markdown(effect: str) -> str:
    """Mark the flags and expressions in a help text as code. Of click's notes in brackets, keep only the default."""
    text, _, notes = effect.partition("  [")
    text = re.sub(r"(?<![\w-])--?[a-z][a-z-]*", r"`\g<0>`", text)
    text = re.sub(r"""(?<=: )(['"])(.+?)\1""", r"`\2`", text)
    default = re.search(r"default: ([^;\]]+)", notes)
    return f"{text} Default: {default[1]}." if default else text


if __name__ == "__main__":
    for page in PAGES.glob("*.md"):
        page.write_text(written(page.read_text()))
