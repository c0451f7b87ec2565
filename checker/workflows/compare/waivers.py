"""Find the waivers that a change adds to a model. Like a key `accept`, each ends a warning of a strict check."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ....models.language.external import External
from ....models.language.origins import is_bundled_file
from ....models.language.refinement import refinements_of
from ....traces.display.model_values import format_source_path
from ...definitions.parts import rename
from ...strategies.vacuity.lines import NO_COVER
from .pair import Pair
from .side import Side
from .weakening import Weakening


def list_new_waivers(pair: Pair) -> Iterator[Weakening]:
    """Yield the new names in `unused` and `from_ghosts` of a refinement, and new lines that excuse themselves."""
    old = refinements_of(type(pair.base.version.protocol))
    for name, refinement in refinements_of(type(pair.candidate.version.protocol)).items():
        for key in ("unused", "from_ghosts") if name in old else ():
            before, now = set(getattr(old[name], key)), set(getattr(refinement, key))
            if len(now) > len(before):  # a name may have changed with its action or field
                yield Weakening(f"added {', '.join(sorted(now - before))} to {key} of {name}")
    yield from _list_waived_inputs(pair)
    before_lines, lines = _list_excused_lines(pair.base), _list_excused_lines(pair.candidate)
    if len(lines) > len(before_lines):  # a line may have been rewritten
        known = {text for _, text in before_lines}
        added = [(place, text) for place, text in lines if text not in known] or lines
        details = tuple(f"{place}: {text}" for place, text in added)
        yield Weakening("more lines have # pragma: no cover", [text for _, text in added], details)


def _list_waived_inputs(pair: Pair) -> Iterator[Weakening]:
    """Yield the inputs that real code may now ignore."""
    for cluster, old in pair.base.instance.shape.classes.items():
        new = pair.candidate.instance.shape.classes.get(rename(pair.renames, "parameter", cluster))
        if new is None or not (issubclass(old, External) and issubclass(new, External)):
            continue
        for key in ("idle_inputs", "optional_inputs", "required_effects"):
            before = set(getattr(old, key))
            now = set(getattr(new, key))
            if key == "required_effects" and before - now:
                yield Weakening(f"removed {', '.join(sorted(before - now))} from {key} of {new.__name__}")
            elif key != "required_effects" and now - before:
                yield Weakening(f"added {', '.join(sorted(now - before))} to {key} of {new.__name__}")


def _list_excused_lines(side: Side) -> list[tuple[str, str]]:
    """Return the place and the text of each line of a model's own files that has the pragma."""
    program, lines = side.definitions.program, []
    files = {function.place.file for function in program.functions.values()} if program else set()
    for file in sorted(files):
        if is_bundled_file(file) or not Path(file).is_file():
            continue
        for number, text in enumerate(Path(file).read_text("utf-8", "replace").splitlines(), 1):
            if NO_COVER.search(text):
                lines.append((f"{format_source_path(file)}:{number}", text.strip()))
    return lines
