"""The lines that passing checks leave for pytest's summary. Unlike warnings, they fail under no filter."""

from __future__ import annotations


class Notes:
    """The lines of the running test. They are None outside a test, where nothing would print them."""

    lines: list[str] | None = None

    def add(self, line: str) -> None:
        """Keep a line for the summary."""
        if self.lines is not None:
            self.lines.append(line)


NOTES = Notes()
