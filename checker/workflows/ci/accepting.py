"""Write the tables that accept the changed steps of a check into the configuration."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Sequence

from ....models.language import ModelError
from ....traces.stored.inputs import decode_text
from ...reporting.output import write
from ..compare.weakening import Weakening
from .acceptances import list_unaccepted, make_acceptance
from .configuration import Acceptance, Configuration


def accept_steps(
    configuration: Configuration,
    check: str,
    weakenings: Sequence[Weakening],
    proved: Sequence[Weakening],
    added: Sequence[Acceptance],
) -> list[Acceptance]:
    """Accept the changed steps among some weakenings, and return the tables that the change has `added` after that.

    The new table replaces those of earlier runs, unless a person has edited them or they accept anything else.
    Raises: `ModelError` if the file cannot be extended.
    """
    steps, others = [each for each in weakenings if each.is_step], [each for each in weakenings if not each.is_step]
    if not list_unaccepted(check, steps, proved, added):
        return list(added)
    text = decode_text(configuration.file.read_bytes())
    newline = "\r\n" if "\r\n" in text else "\n"
    text, kept = re.sub(r"\r\n?", "\n", text), []
    for table in added:
        # A key or a comment that touches the table is a person's.
        printed = re.search(rf"\n\n+{re.escape(configuration.format_acceptance(table))}(?=\s*\Z|\n\n+\[)", text)
        is_own = table.check == check and list_unaccepted(check, others, proved, [table]) == others
        if printed and is_own:
            text = text[: printed.start()] + text[printed.end() :]
        else:
            kept.append(table)
    table = make_acceptance(check, list_unaccepted(check, steps, proved, kept))
    text = f"{text.rstrip()}\n\n{configuration.format_acceptance(table)}\n"
    try:
        tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        what = f"cannot add a table to {configuration.file}"
        instead = "write each weakening as a table of its own, and not in an inline array"
        raise ModelError("bad-configuration", what, because=str(error), instead=instead) from error
    write(configuration.file, text.replace("\n", newline))
    return [*kept, table]
