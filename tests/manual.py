"""Read the pages of the manual, and run their examples as a reader would."""

import doctest
import re
import shlex
import subprocess
import sys
from pathlib import Path

from click.testing import CliRunner

from quorate.checker.cli import main

ROOT = Path(__file__).parent.parent

SAVED = re.compile(r"[Ss]ave\s[^`:]*?as\s`([\w.]+)`:\n\n```\w+\n(.*?)^```$", re.DOTALL | re.MULTILINE)

VARYING = {
    r"[\d.]+ s\b": "N s",
    r"(quorate/\S+\.py):\d+": r"\1",
    r"(simulated +)[\d,]+ steps": r"\1N steps",
    r"(simulated .*?\d)  +[\d,.]+( million)? steps": r"\1  N steps",
}
"""Replacements for what differs between machines, or with any edit of the library."""


def read(document):
    """Return a page or, for `PAGE#Heading`, that section with its subsections."""
    page, _, heading = document.partition("#")
    text = (ROOT / page).read_text()
    if not heading:
        return text
    _, level, rest = re.split(rf"\n(#+) {re.escape(heading)}\n", text)
    return re.split(rf"\n#{{2,{len(level)}}} ", rest)[0]


def blocks(document, language):
    return re.findall(rf"^```{language}\n(.*?)^```$", read(document), flags=re.DOTALL | re.MULTILINE)


def rows(document):
    """Return the cells of the table rows that have code in their first column."""
    lines = [line.strip("|").split("|") for line in read(document).splitlines() if line.startswith("| ")]
    return [[cell.strip() for cell in line] for line in lines if "`" in line[0]]


def quoted(cell):
    return re.findall(r"`([^`]+)`", cell)


def documented_keys(document):
    """Return the names in the first column of a section's tables."""
    return [key for keys, *_ in rows(document) for key in quoted(keys)]


def list_saved_files():
    """Return the name and content of each file that a page tells the reader to save."""
    pages = [ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md"))]
    return [found for page in pages for found in SAVED.findall(page.read_text())]


FILES = dict(list_saved_files())


def save(*names):
    for name in names:
        Path(name).write_text(FILES[name])


def commands(document):
    """Return the words and the expected output of each command in the console blocks."""
    found = []
    for block in blocks(document, "console"):
        for piece in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, expected = piece.split("\n", 1)
            found.append((shlex.split(command), expected))
    return found


def run(*arguments):
    runner = CliRunner()
    result = runner.invoke(main, list(arguments), prog_name="quorate")
    return result.exit_code, result.stdout


def run_example(words):
    """Run a documented command, and return its output. A command that prints nothing must succeed."""
    program, *arguments = words
    if Path(program).name == "quorate":
        status, output = run(*arguments)
    else:
        module = [] if program == "python" else ["-m", program]
        done = subprocess.run([sys.executable, *module, *arguments], capture_output=True, text=True, check=False)
        status, output = done.returncode, done.stdout + done.stderr
    assert output or status == 0, words
    return output


def assert_matches(expected, output, varying=VARYING):
    """Compare output with a documented example, in which `...` matches any text."""
    shown, found = expected, output
    for pattern, replacement in varying.items():
        shown, found = re.sub(pattern, replacement, shown), re.sub(pattern, replacement, found)
    assert doctest.OutputChecker().check_output(shown, found, doctest.ELLIPSIS), f"{expected}\nbut got\n\n{output}"


def assert_console_examples(document):
    examples = commands(document)
    assert examples
    for words, expected in examples:
        varying = dict(VARYING)
        if not {"--exactly", "-p"} & set(
            words
        ):  # a walk or a search may be first, and they number processes differently
            varying[r"\[\d\]"] = "[N]"
        assert_matches(expected, run_example(words), varying)
