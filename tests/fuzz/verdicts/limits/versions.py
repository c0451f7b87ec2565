"""Several versions of a model in one source, which as it stands is the correct one.

    require(self.used < self.limit)  # no slip
    # slip: require(self.used <= self.limit)

The version with the tag `slip` has the second line in place of the first. The other tags are `edit` and `oracle`.
"""

import re

SLIP, EDIT, ORACLE = "slip", "edit", "oracle"


def either(tag, old, new, depth=2):
    """Return the lines that are `new` in the version with a tag, and otherwise `old`, `depth` levels deep."""
    if old == new:
        lines = old.splitlines()
    else:
        lines = [f"{line}  # no {tag}" for line in old.splitlines()]
        lines += [f"# {tag}: {line}" for line in new.splitlines()]
    return ("\n" + "    " * depth).join(lines)


def select(source, *tags):
    """Return the source with the lines of some tags."""
    for tag in tags:
        source = re.sub(rf"(?m)^.*  # no {tag}(  # no \w+)*\n", "", source).replace(f"# {tag}: ", "")
    return source


def drop_other_versions(source):
    """Return the source without its remaining slip and edit, as a user would commit it."""
    source = re.sub(rf"(?m)^ *# ({SLIP}|{EDIT}): .*\n", "", source)
    return re.sub(rf"  # no ({SLIP}|{EDIT})\b", "", source)


def has_version(source, tag):
    return select(source, tag) != source


def widen(source):
    """Return the source with so much room in the types `Count` and `Number` that they prune no short run."""
    return re.sub(r'(?m)^((?:Count|Number) = [^"\n]*")', r"\g<1>40 + ", source)


def declare(source, search_bounds, design_limits, supported):
    """Return the source with the kinds of these parameters, and with `@fits` for a test of the `supported` sizes."""
    for kind, names in (("search_bound", search_bounds), ("design_limit", design_limits)):
        for name in names:
            source = re.sub(rf"(?m)^(    {name}: int = )(\d+)$", rf"\1{kind}(\2)", source)
    if supported:
        source += f"\n    @fits\n    def has_intended_size(self) -> bool:\n        return {supported}\n"
    return source
