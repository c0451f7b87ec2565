"""The ways in which Python can read a Boolean field, for each engine that skips a predicate by what it has read."""

import copy
import operator


def swallowing(process, name):
    try:
        return getattr(process, name)
    except BaseException:
        return False


def matching(process, name):
    match vars(process):
        case {**attributes}:
            return attributes.get(name, False)


def keywords(process, name):
    return (lambda **attributes: attributes.get(name, False))(**vars(process))


SPELLINGS = {
    "getattr": lambda process, name: getattr(process, name),
    "getattr-default": lambda process, name: getattr(process, name, False),
    "attrgetter": lambda process, name: operator.attrgetter(name)(process),
    "format": lambda process, name: f"{{0.{name}}}".format(process) == "True",
    "swallowing": swallowing,
    "copy": lambda process, name: getattr(copy.copy(process), name),
    "item": lambda process, name: vars(process)[name],
    "get": lambda process, name: vars(process).get(name, False),
    "in": lambda process, name: name in vars(process) and vars(process)[name],
    "setdefault": lambda process, name: vars(process).setdefault(name, False),
    "unpacking": lambda process, name: {**process.__dict__}.get(name, False),
    "keywords": keywords,
    "match": matching,
    "dict": lambda process, name: dict(vars(process)).get(name, False),
    "dict-copy": lambda process, name: vars(process).copy().get(name, False),
    "or": lambda process, name: (vars(process) | {}).get(name, False),
    "reflected-or": lambda process, name: ({name: False} | vars(process))[name],
    "items": lambda process, name: (name, True) in vars(process).items(),
    "values": lambda process, name: any(
        key == name and value for key, value in zip(list(vars(process)), list(vars(process).values()), strict=True)
    ),
    "reversed": lambda process, name: any(key == name and vars(process)[key] for key in reversed(vars(process))),
    "repr": lambda process, name: f"{name!r}: True" in repr(vars(process)),
    "format-map": lambda process, name: f"{{{name}}}".format_map(vars(process)) == "True",
}
