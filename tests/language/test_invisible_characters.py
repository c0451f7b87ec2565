"""A syntax error names an invisible character, in every kind of input."""

import pytest

from quorate.checker.semantics.node_protocol import BadReply, parse_reply
from quorate.checker.workflows.ci.document import TomlDocument
from quorate.logs import follow
from quorate.models.language import ModelError, explanation
from quorate.models.language.characters import describe_invisible
from quorate.models.language.never import parse_user_expression
from quorate.traces.stored.document import load

from ..logs.toys import Talk
from ..support.limits import CAR_PARK, edit, quorate  # noqa: F401  # a fixture

NAMES = {
    "\N{NO-BREAK SPACE}": "U+00A0 (no-break space)",
    "\N{ZERO WIDTH SPACE}": "U+200B (zero width space)",
    "\N{ZERO WIDTH NO-BREAK SPACE}": "U+FEFF (zero width no-break space)",
    "\N{LINE SEPARATOR}": "U+2028 (line separator)",
    "\N{HANGUL FILLER}": "U+3164 (hangul filler)",
    "\x1b": "U+001B (escape)",
}
each_character = pytest.mark.parametrize("character", NAMES)


@each_character
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
@pytest.mark.parametrize("line", ["a =~1", "a = 1~", "a = tr~ue", "~a = 1", "[a~]", "a = [1,~"])
def test_toml(tmp_path, character, encoding, line):
    (tmp_path / "it.toml").write_text(f"b = 0\n{line.replace('~', character)}", encoding)
    with pytest.raises(ModelError) as raised:
        TomlDocument(tmp_path / "it.toml")
    assert f"column {line.index('~') + 1} has the invisible character {NAMES[character]}" in raised.value.what
    assert str(raised.value).count("invisible character") == 1


@each_character
@pytest.mark.parametrize("line", ['{"a":~1}', '{"a": tr~ue}', '{"a": 1}~', '{"a": 1~'])
def test_json(tmp_path, character, line):
    text = line.replace("~", character)
    (tmp_path / "it.log").write_text(f"\n{text}", "utf-8")
    for read in (
        lambda: load(f"\n{text}"),
        lambda: follow([str(tmp_path / "it.log")], Talk()),
        lambda: parse_reply(text.encode(), 1),
    ):
        with pytest.raises((ModelError, BadReply)) as raised:
            read()
        assert f"column {line.index('~') + 1} has the invisible character {NAMES[character]}" in str(raised.value)
        assert "truncated" not in str(raised.value)


def test_a_tab_in_a_json_string():
    with pytest.raises(ModelError, match=r"U\+0009 \(tab\)"):
        load('{"a": "\t"}')


def test_a_reply_that_starts_with_one_shows_it():
    with pytest.raises(BadReply, match=r"\\xa0\{"):
        parse_reply("\N{NO-BREAK SPACE}{}".encode(), 1)


@each_character
@pytest.mark.parametrize("line", ["spaces: int =~2", "spaces: int = \\~\n2"])
def test_a_model(quorate, tmp_path, character, line):  # noqa: F811  # the fixture
    (tmp_path / "it.py").write_text(edit(CAR_PARK, ("spaces: int = 2", line.replace("~", character))), "utf-8")
    result = quorate("check it.py")
    assert result.exit_code == 2
    assert NAMES[character] in " ".join(result.output.split())


@each_character
def test_an_expression(character):
    for parse in (lambda text: parse_user_expression(text, "--watch"), lambda text: explanation(f"{{{text}}}")(len)):
        with pytest.raises(ModelError) as raised:
            parse(f"1 +{character} 2")
        assert NAMES[character] in raised.value.what


@pytest.mark.parametrize("line", ['a = "~" ?', "a = ? # ~", "\ta = ?", "é = ?"])
def test_a_character_that_cannot_be_the_cause_is_not_named(line):
    assert describe_invisible(line.replace("~", "\N{NO-BREAK SPACE}"), line.index("?") + 1) == ""
