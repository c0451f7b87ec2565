"""The rules that all readers of JSON share: traces, logs and the replies of nodes."""

from __future__ import annotations

import json
import re
from decimal import Decimal
from typing import Any

from ...models.language.characters import add_invisible, name_character

_EXACT_FLOATS = 2**53
"""The number from which a float no longer has every integer."""

_WORDS = ("true", "false", "null", "NaN", "Infinity", "-Infinity")


def as_whole(value: Any) -> Any:
    """Return a number such as 1.0 as an integer, which it is in JSON Schema, and any other value unchanged."""
    return int(value) if type(value) is float and value.is_integer() else value


def parse_number(text: str) -> float | int:
    """Return the value of a number with a fraction or an exponent, as `as_whole` does. It is a `parse_float`."""
    number: float | int = as_whole(float(text))
    if type(number) is int and abs(number) >= _EXACT_FLOATS:
        return int(Decimal(text))
    return number


def describe_json_error(error: json.JSONDecodeError) -> str:
    """Return the parser's message, and name an invisible character at the error."""
    if error.msg.startswith("Invalid control character"):
        return f"a string has the control character {name_character(error.doc[error.pos])}"
    start = error.pos - error.colno + 1
    line = error.doc[start:].partition("\n")[0]
    return add_invisible(error.msg, line, error.colno)


def ends_early(error: json.JSONDecodeError) -> bool:
    """Return whether the text is the start of a JSON value, as it is when its writer was killed."""
    rest = error.doc[error.pos :].rstrip("\0 \t\r\n")  # after a loss of power, a file can end with zeros
    if error.msg == "Extra data":
        return False
    if not rest or error.msg.startswith("Unterminated string"):
        return True
    if error.msg == "Expecting value":
        return any(word.startswith(rest) for word in _WORDS)
    if error.msg.startswith("Invalid \\"):
        return bool(re.fullmatch(r"\\|\\?u[0-9a-fA-F]{0,4}", rest))
    follows_digit = error.doc[error.pos - 1].isdigit()
    return follows_digit and bool(re.fullmatch(r"\.|[eE][+-]?", rest))
