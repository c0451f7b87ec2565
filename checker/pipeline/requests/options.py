"""The terms in which a field of `CheckRequest` declares its option.

    threads: Annotated[int | None, Option("--threads", Integer(1, 1024), Topic.SEARCH, "Native threads.")] = None

That line gives `quorate check` its flag and its help, `quorate.toml` the key `threads`, and a printed command the words
`--threads 4`.
"""

from __future__ import annotations

from dataclasses import KW_ONLY, dataclass
from enum import Enum, auto


@dataclass(frozen=True)
class Switch:
    """No value on the command line, and `true` or `false` in a configuration."""


@dataclass(frozen=True)
class Integer:
    """A whole number, within the ends that are given."""

    minimum: int | None = None
    maximum: int | None = None


@dataclass(frozen=True)
class Duration:
    """A time such as `90` or `5m`, held as seconds."""


@dataclass(frozen=True)
class Memory:
    """A size such as `500M`, held as bytes."""


@dataclass(frozen=True)
class Folder:
    """The path of a folder. In a configuration, it is relative to that file."""


@dataclass(frozen=True)
class Text:
    """A string, which the help shows as `placeholder`."""

    placeholder: str


@dataclass(frozen=True)
class Texts:
    """Several strings: a repeated flag, or a list in a configuration."""

    placeholder: str


@dataclass(frozen=True)
class Choice:
    """One of a few words."""

    words: tuple[str, ...]


Value = Switch | Integer | Duration | Memory | Folder | Text | Texts | Choice


class Topic(Enum):
    """The sections of a command's help, in order."""

    MODEL = "Model"
    LOGS = "Logs"
    BOUNDS = "Bounds"
    PROPERTIES = "Properties"
    SEARCH = "Search"
    LIMITS = "Limits (inconclusive when reached)"
    SCALE = "Large state spaces"
    OUTPUT = "Output"
    STATUS = "Exit status"
    OTHER = "Other options"


class FirstSearch(Enum):
    """The network of the search at the given bounds, for an option that applies to that search alone."""

    ANY_NETWORK = auto()
    OWN_NETWORK = auto()


class Stronger(Enum):
    """The edits of a configuration key after which a pass says no less. `quorate ci --compare` reports the others."""

    ALWAYS = auto()
    IF_TRUE = auto()
    IF_FALSE = auto()
    IF_HIGHER = auto()
    IF_MORE = auto()
    IF_FEWER = auto()


@dataclass(frozen=True)
class Option:
    """An option of `quorate check`. Its default is that of its field."""

    flag: str
    value: Value
    topic: Topic
    help: str
    _: KW_ONLY
    stronger: Stronger | None = None
    first_search: FirstSearch | None = None
    plural_key: str = ""

    @property
    def key(self) -> str:
        """Its name in a configuration."""
        return self.plural_key or self.flag.removeprefix("--")
