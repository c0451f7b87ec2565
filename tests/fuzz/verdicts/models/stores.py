"""Fields that combine any kind of container with any kind of item."""

import re
from typing import NamedTuple

from .draft import Step

_HOLE = re.compile(r"\b[FTDKX]\b")


class Item(NamedTuple):
    """A type, and the expressions that make one of its values from the level `$`."""

    annotation: str
    forms: tuple
    definition: str = ""
    default: str = ""


ENTRY = "@record\nclass Entry:\n    level: Level\n    done: bool\n@record\nclass Blank:\n    pass"
BATCH = "@record\nclass Batch:\n    level: Level\n    bits: Annotated[tuple[bool, ...], AtMost(2)]"
LEVEL = Item("Level", ("$", "$", "max($ - 1, 0)", "$ % 2"), default="0")
OPTIONAL = Item("Level | None", ("($ if $ > 1 else None)", "($ if $ < 2 else None)"), default="None")
ITEMS = [
    *[LEVEL] * 4,
    *[OPTIONAL] * 2,
    Item("bool", ("($ > 1)", "($ == 1)"), default="False"),
    Item("tuple[Level, bool]", ("($, $ > 1)", "($, True)"), default="(0, False)"),
    Item("Entry", ("Entry($, True)", "Entry($, $ > 1)"), ENTRY, "Entry(0, False)"),
    Item("Entry | Blank", ("(Entry($, True) if $ > 1 else Blank())", "Entry($, False)"), ENTRY, "Blank()"),
    Item("Batch", ("Batch($, self.bits[$ : $ + 1])", "Batch($, self.bits[:1])", "Batch($, (True,))"), BATCH),
    Item(
        "Colour",
        ("Colour.RED", "(Colour.BLUE if $ > 1 else Colour.GREEN)"),
        "class Colour(Enum):\n    RED = 1\n    GREEN = 2\n    BLUE = 3\n    AZURE = 3",
        "Colour.RED",
    ),
    Item(
        "Rights",
        ("Rights.WRITE", "(Rights.ALL if $ > 1 else Rights.READ)", "Rights.NONE"),
        "class Rights(Flag):\n    NONE = 0\n    READ = 1\n    WRITE = 2\n    ALL = 3",
        "Rights.READ",
    ),
]


class Container(NamedTuple):
    """The templates for a field `F` with items of type `T`. `X` is an item, `K` a level, and `D` the default item."""

    annotation: str
    default: str
    updates: tuple
    tests: tuple
    numbers: tuple = ()
    items: str = ""
    """An iterable of its items."""


CONTAINERS = [
    Container("T", "D", ("F = X",), ("F == X", "F in (X, D)")),
    Container("T | None", "None", ("F = X", "if F is None:\n    F = X"), ("F == X", "F is None")),
    Container("set[T]", "set()", ("F.add(X)", "F.discard(X)\nF.add(X)"), ("X in F", "F <= {X}"), ("len(F)",), "F"),
    Container("frozenset[T]", "frozenset()", ("F |= {X}", "F = (F - {X}) | {X}"), ("X in F", "bool(F)"), (), "F"),
    Container(
        "Annotated[list[T], AtMost(2)]",
        "[]",
        ("if len(F) < 2:\n    F.append(X)", "F = F[-1:] + [X]", "F = [X] + F[:1]"),
        ("X in F", "X in F[1:]", "F[:1] == [X]", "len(F) == K"),
        ("len(F)", "F.count(X)"),
        "F",
    ),
    Container(
        'Annotated[tuple[T, ...], AtMost("top")]',
        "()",
        ("F += (X,)", "F = F[:K] + (X,)", "F = (X,) + F[1:]"),
        ("X in F", "F[K:] == ()", "K == len(F)", "K >= len(F)"),
        ("len(F)",),
        "F",
    ),
    Container("dict[T, bool]", "{}", ("F[X] = True", "F[X] = X not in F"), ("X in F", "F.get(X, False)"), (), "F"),
    *[
        Container(
            "dict[Level, T]",
            "{}",
            ("F[K] = X", "F[K] = X", "F.setdefault(K, X)", "F = F | {K: X}"),
            ("K in F", "K + 1 in F", "K in F and F[K] == X"),
            ("len(F)", "max(F, default=0)"),
            "F.values()",
        )
    ]
    * 2,
    Container(
        "dict[Level, set[T]]",
        "{}",
        ("F.setdefault(K, set()).add(X)",),
        ("K in F and X in F[K]", "all(len(each) > 0 for each in F.values())"),
        ("len(F)",),
    ),
    *[
        Container(
            "Map[Level, T]",
            "every(D)",
            (
                "F[K] = X",
                "F |= {K: X}",
                "F = Map({key: X if key == K else old for key, old in F.items()})",
                "F = Map({key: X if key >= K else F[key] for key in F})",
            ),
            ("F[K] == X", "K + 1 in F", "K + 2 in F"),
            ("max(F)", "min(F)", "len(F)"),
            "F.values()",
        )
    ]
    * 2,
    Container("Map[T, bool]", "every(False)", ("F[X] = True", "F |= {X: not F[X]}"), ("F[X]", "any(F.values())")),
]


def store(draft):
    """A field that a step updates, and expressions that read it."""
    role, item = draft.role(), draft.choice(ITEMS)
    container = draft.choice([each for each in CONTAINERS if _fits(each, item)])
    name, step = draft.fresh("store"), draft.choice(role.steps)
    if item.definition:
        draft.definitions[item.definition] = item.definition
    if "bits" in item.definition and not any(each.startswith("bits:") for each in role.members):
        draft.add_field(role, "bits", "Annotated[tuple[bool, ...], AtMost(3)]", "(True, False, True)")

    def fill(template, level="self.level", value=None, key=None):
        value = value or draft.choice(item.forms).replace("$", level)
        holes = {"F": f"self.{name}", "T": item.annotation, "D": item.default, "K": key or level, "X": value}
        return _HOLE.sub(lambda hole: holes[hole[0]], template)

    annotation = fill(container.annotation).replace("None | None", "None")
    if item is OPTIONAL and draft.chance(0.5):  # a type error, which a check must not hide
        annotation = annotation.replace(" | None", "")
    default = fill(container.default) if "None" in annotation else fill(container.default).replace("None", "0")
    draft.add_field(role, name, annotation, default)
    role.numbers += map(fill, container.numbers)
    role.tests += map(fill, container.tests)
    role.facts += [f"{fill(each)} >= 0" for each in container.numbers]
    if container.items:
        others = fill(f"frozenset(each for each in {container.items} if each != X)")
        role.views.append((others, f"frozenset[{item.annotation}]"))
        role.tests.append(fill(f"any(each != X for each in {container.items})"))

    chosen = key = None
    if draft.chance(0.35):
        chosen, step = "item", Step(draft.fresh("put"), ["action"], [f"item: {item.annotation}"])
        role.steps.append(step)
        step.body += draft.choice([[], [f"require({draft.test(role)})"], ["require(self.level > 0)"]])
    if "K" in container.updates[0] and draft.chance(0.3):
        key = draft.helper(role, f"min({draft.choice(role.numbers[-2:])}, self.level)", "int", 0.8)
    step.body.insert(
        draft.choice([0, len(step.body), len(step.body)]),
        fill(draft.choice(container.updates), step.level, chosen, key),
    )


def _fits(container, item):
    needs_default = "D" in _HOLE.findall(container.default)
    is_key = container.annotation.startswith(("dict[T", "Map[T"))
    return (item.default or not needs_default) and not (is_key and item.annotation == "Batch")
