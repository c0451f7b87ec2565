"""Generated honest pull requests pass the gate, and hide no slip."""

from random import Random

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.workflows.compare.definitions import judge_definitions
from quorate.checker.workflows.compare.implication.answers import Answer
from quorate.models.language import ModelError

from ..compare.pairs import make_pair, weakenings
from ..compare.slips import NO_SLIPS, list_pull_requests
from ..compare.sources import CACHE, PRINTER, QUEUE
from ..support.edited_models import models
from ..tiers import thin
from ..tools import require_package
from .brute_force import refute
from .rewrites import fix_with_ruff, list_rewrites

SOURCES = {"printer": PRINTER, "cache": CACHE, "queue": QUEUE}


def load_valid(folder, source):
    """Return the model of a source, or None if the front end rejects it."""
    try:
        (model,) = models(folder, source)
        compile_model(model)
    except ModelError:
        return None
    return model


def review_rewrites(folder, source, rewrites):
    """Return the weakenings of each rewrite that compiles."""
    (base,) = models(folder, source)
    candidates = {description: load_valid(folder, text) for description, text in rewrites}
    return {description: weakenings(base, model) for description, model in candidates.items() if model}


@thin("printer-9", "cache-9")
@pytest.mark.parametrize("stride", [9, 1])
@pytest.mark.parametrize("name", SOURCES)
def test_rewrites_that_keep_the_meaning_are_green(tmp_path, name, stride):
    rewrites = list(list_rewrites(SOURCES[name]))[1::stride]
    found = review_rewrites(tmp_path, SOURCES[name], rewrites)
    red = {description: texts for description, texts in found.items() if texts}
    assert len(found) == len(rewrites)
    assert len(red) <= 0.05 * len(found), red


@thin("printer")
@pytest.mark.parametrize("name", ["printer", "queue"])
def test_the_fixes_of_ruff_are_green(tmp_path, name):
    require_package("ruff")
    clumsy = [
        SOURCES[name],
        *(text for description, text in list_rewrites(SOURCES[name]) if "invert_if" in description),
    ]
    changed = [(source, fixed) for source in clumsy if (fixed := fix_with_ruff(source)) != source]
    found = [review_rewrites(tmp_path, source, [("ruff", fixed)]) for source, fixed in changed]
    assert found
    assert found == len(found) * [{"ruff": []}]


@thin("printer-7")
@pytest.mark.parametrize("stride", [7, 1])
@pytest.mark.parametrize("name", ["printer", "cache"])
def test_a_rewrite_hides_no_slip(tmp_path, name, stride):
    (base,), random, green = models(tmp_path, SOURCES[name]), Random(0), []
    slips = [
        (description, text) for description, text in list_pull_requests(SOURCES[name]) if description not in NO_SLIPS
    ]
    for description, text in slips[::stride]:
        function = description.partition(":")[0]
        rewrites = list(list_rewrites(text))
        nearby = [rewrite for rewrite in rewrites if f".{function}:" in rewrite[0]]
        for rewritten, source in (random.choice(nearby or rewrites), random.choice(rewrites)):
            model = load_valid(tmp_path, source)
            if model and not weakenings(base, model):
                green.append((description, rewritten))
    assert slips
    assert green == []


@thin("6")
@pytest.mark.parametrize("stride", [6, 1])
def test_each_proved_implication_holds_by_brute_force(tmp_path, stride):
    (base,) = models(tmp_path, PRINTER)
    proofs = 0
    for description, text in [*list_pull_requests(PRINTER), *list_rewrites(PRINTER)][::stride]:
        model = load_valid(tmp_path, text)
        for judged in judge_definitions(make_pair(base, model)) if model else ():
            if judged.decision.answer is Answer.PROVED:
                proofs += 1
                assert refute(base, model, *judged.key) is None, (description, judged.key)
    assert proofs >= 40 / stride


@pytest.mark.parametrize(
    ("old", "new", "key"),
    [
        ("printer.newest >= 0", "printer.newest > 0", ("property", "prints_once")),
        ("ticket > 0 and ticket", "ticket > 1 and ticket", ("property", "prints_once")),
        (" and m.ticket <= self.sent_up_to", "", ("assertion", "on_done")),
        ("done_up_to <= desk", "done_up_to < desk", ("assumption", "is_orderly")),
        ("printer.newest <= self.jobs", "printer.newest < 1", ("fault condition", "may_crash of crash")),
    ],
)
def test_brute_force_notices_a_slip(tmp_path, old, new, key):
    assert refute(*models(tmp_path, PRINTER, PRINTER.replace(old, new)), *key) is not None
