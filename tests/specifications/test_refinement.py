"""`@refines`: its verdicts, the careless mappings that must not pass silently, and its errors."""

import json

import pytest

from quorate.checker import check
from quorate.checker.core import Verdict
from quorate.models.language import ModelError

from ..codegen.lower.harness import load
from ..compare.pairs import edited, is_only_changed, weakenings
from ..manual import run
from ..tiers import thin

POOL = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Small = Annotated[int, Range(0, 3)]

class Pool(Protocol):
    permits: int = 2
    used: Annotated[int, Range(0, "permits")] = shared(0)
    is_open: bool = shared(False)

    @action
    def open(self) -> None:
        self.is_open = True

    @action
    def take(self, count: Annotated[int, Range(1, 1)]) -> None:
        require(self.is_open)
        self.used += count

class Counter(Protocol):
    permits: int = 2
    taken: Small = shared(0)
    is_ready: bool = shared(False)

    @action
    def prepare(self) -> None:
        self.is_ready = True

    @action
    def grab(self) -> None:
        require(self.is_ready and self.taken < 2)
        self.taken += 1

    @refines(Pool)
    def is_pool(self, spec: Pool) -> None:
        spec.used, spec.is_open = self.taken, self.is_ready
"""

MAPPING = "spec.used, spec.is_open = self.taken, self.is_ready\n"
TAKES_TWO = "self.taken < 2)\n        self.taken += 1", "self.taken == 0)\n        self.taken += 2"
STEPS = """
    @is_pool.steps
    def pool_steps(self, after: Counter, spec: Pool) -> None:
        if after.taken == self.taken:
            spec.open()
        for _ in range(after.taken - self.taken):
            spec.take(1)
"""
NAMED = MAPPING, MAPPING + STEPS
AS_ONE = (
    "for _ in range(after.taken - self.taken):\n            spec.take(1)",
    "else:\n            spec.take(after.taken - self.taken)",
)
FROM_GHOST = (
    *("self.taken += 2", "self.taken += 2\n        self.takes += 1"),
    *("    is_ready: bool", "    takes: Small = ghost(0)\n    is_ready: bool"),
    *("= self.taken, self", "= self.takes, self"),
)
ANY_START = (
    "    @action\n    def open",
    "    @initial\n    def start(self, is_open: bool) -> None:\n        self.is_open = is_open\n\n"
    "    @action\n    def open",
)


def to_pool(member):
    return "class Counter", f"{member}\n\nclass Counter"


def verdict_of(folder, *edits, **options):
    return check(load(folder, edited(POOL, *edits)).Counter(), exactly=True, **options)


def because(result):
    return result.violation.trace.why[0].sentence


@thin(sample=9)
@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize(
    ("edits", "sentence"),
    [
        (("self.is_ready and ", ""), "in Pool, used 0 -> 1, but take(count=1) needs require(self.is_open)"),
        (("self.taken < 2", "self.taken < 3"), "in Pool, used 2 -> 3, but that value of used is outside its type"),
        (TAKES_TWO, "in Pool, used 0 -> 2, but no action makes that change"),
        (
            ("self.used += count", "self.used += count\n        self.is_open = False"),
            "in Pool, used 0 -> 1, but no action makes only that change: take(count=1) also has is_open True -> False",
        ),
        (("is_ready: bool = shared(False)", "is_ready: bool = shared(True)"), "Pool cannot start with is_open = True"),
        (
            to_pool("    @assume\n    def has_one_user(self) -> bool:\n        return self.used <= 1"),
            "in Pool, used 1 -> 2, but the assumption has_one_user excludes that state",
        ),
        ((*TAKES_TWO, *NAMED, *AS_ONE), "in take(count=2), the argument count is outside its type"),
        ((*NAMED, "self.is_ready and ", ""), "but take(count=1) needs require(self.is_open)"),
        ((*NAMED, "spec.open()", "pass"), "is_open False -> True, but no action is named for this step"),
        ((*ANY_START, "taken: Small = shared(0)", "taken: Small = shared(1)"), "no @initial method gives that state"),
    ],
)
def test_a_wrong_protocol_is_explained_in_the_words_of_the_specification(edits, sentence, engine, tmp_path):
    result = verdict_of(tmp_path, *edits, engine=engine, properties=["is_pool"])
    assert result.violation.name == "is_pool"
    assert sentence in because(result)


@pytest.mark.parametrize(
    ("edits", "states"),
    [
        ((), 4),
        (NAMED, 4),
        ((*TAKES_TWO, *NAMED), 3),
        (ANY_START, 4),
        (
            (
                *ANY_START,
                "is_ready: bool = shared(False)",
                "is_ready: bool = shared(True)",
                "(Pool)",
                '(Pool, unused="open")',
                '"open"',
                '["open", "is_open"]',
            ),
            3,
        ),
    ],
)
def test_a_right_protocol_holds_without_more_states_or_a_warning(edits, states, tmp_path):
    result = verdict_of(tmp_path, *edits)
    assert (result.verdict, result.distinct_states, result.warnings) == (Verdict.HOLDS, states, ())


def test_returning_to_the_first_state_adds_no_state(tmp_path):
    reset = "    @action\n    def reset(self) -> None:\n        self.{}, self.{} = 0, False\n"
    edits = (
        *to_pool(reset.format("used", "is_open")),
        "    @refines",
        reset.format("taken", "is_ready") + "\n    @refines",
    )
    assert verdict_of(tmp_path, *edits).distinct_states == 4


def test_a_wrong_initial_state_counts_without_a_successor(tmp_path):
    start = "    @initial\n    def start(self, taken: Small) -> None:\n        require(taken in (0, 3))\n"
    edits = "    @refines", f"{start}        self.taken = taken\n\n    @refines"
    result = verdict_of(
        tmp_path, *edits, "self.is_ready = True", "require(self.taken < 3)\n        self.is_ready = True"
    )
    assert (result.violation.name, result.violation.length) == ("is_pool", 0)


@pytest.mark.parametrize("edits", [(), ANY_START])
def test_a_constant_mapping_is_inconclusive(edits, tmp_path):
    result = verdict_of(tmp_path, *TAKES_TWO, *edits, "self.taken, self.is_ready", "0, False")
    assert result.verdict is Verdict.INCONCLUSIVE


@pytest.mark.parametrize(
    ("edits", "warning", "waiver"),
    [
        (("= self.taken, self", "= 0, self"), "no step matches Pool.take in any run", 'unused=["take"]'),
        ((*NAMED, "= self.taken, self", "= 0, self"), "no step matches Pool.take in any run", 'unused=["take"]'),
        (FROM_GHOST, "it takes Pool.used only from ghost state (takes)", 'from_ghosts=["used"]'),
    ],
)
def test_a_mapping_that_hides_the_bug_has_a_warning_unless_it_is_waived(edits, warning, waiver, tmp_path):
    (found,) = verdict_of(tmp_path, *TAKES_TWO, *edits).warnings
    assert warning in found
    assert waiver in found
    assert verdict_of(tmp_path, *TAKES_TWO, *edits, "(Pool)", f"(Pool, {waiver})").warnings == ()


@pytest.mark.parametrize("edits", [(), NAMED])
def test_an_action_that_walks_never_reach_is_found_by_a_search(edits, tmp_path):
    far = (
        *("    is_ready: bool", "    waited: Annotated[int, Range(0, 60)] = shared(0)\n    is_ready: bool"),
        *("self.is_ready = True", "self.is_ready, self.waited = True, min(60, self.waited + 1)"),
        *("self.is_ready and ", "self.waited == 60 and "),
    )
    assert verdict_of(tmp_path, *edits, *far, engine="reference").warnings == ()


def test_the_invariants_of_the_specification_are_checked_at_the_bounds_of_the_model(tmp_path):
    claim = to_pool(
        '    @invariant\n    @explanation("{self.used} are used")\n'
        "    def is_low(self) -> bool:\n        return self.used < 2"
    )
    result = verdict_of(tmp_path, *claim)
    assert (result.violation.name, because(result)) == ("is_pool.is_low", "2 are used")


def test_the_mapping_sees_the_ghosts_that_a_subclass_writes(tmp_path):
    source = edited(POOL, "= self.taken, self", "= self.count(), self") + (
        "\n    def count(self) -> int:\n        return self.taken\n\n"
        "class Late(Counter):\n    seen: Small = ghost(0)\n\n"
        "    @history\n    def see(self, before: Late) -> None:\n        self.seen = 2 * min(1, self.taken)\n\n"
        "    def count(self) -> int:\n        return self.seen\n"
    )
    assert check(load(tmp_path, source).Late(), exactly=True).violation.name == "is_pool"


def test_a_mapping_in_a_plain_base_class_is_checked(tmp_path):
    head, _, mapping = edited(POOL, *TAKES_TWO).partition("    @refines")
    source = f"{head}class Mapped:\n    @refines{mapping}\nclass Both(Mapped, Counter):\n    pass\n"
    assert check(load(tmp_path, source).Both(), exactly=True).violation.name == "is_pool"


@pytest.mark.slow
def test_a_specification_with_a_history_and_a_refinement_of_its_own(tmp_path):
    source = POOL + (
        "\n    grabs: Small = ghost(0)\n\n"
        "    @history\n    def note(self, before: Counter) -> None:\n"
        "        self.grabs += self.taken - before.taken\n\n"
        "class Lowest(Protocol):\n    permits: int = 2\n    steps: Small = shared(0)\n\n"
        "    @action\n    def go(self) -> None:\n        require(self.steps < 3)\n        self.steps += 1\n\n"
        "    @refines(Counter)\n    def is_counter(self, spec: Counter) -> None:\n"
        "        spec.is_ready = self.steps > 0\n        spec.grabs = spec.taken = max(0, self.steps - 1)\n"
    )
    assert check(load(tmp_path, source).Lowest(), exactly=True).properties == {"is_counter": Verdict.HOLDS}
    wrong = edited(source, "spec.grabs = spec.taken", "spec.grabs = 0\n        spec.taken")
    assert check(load(tmp_path, wrong).Lowest(), exactly=True).violation.name == "is_counter"


@pytest.mark.parametrize(
    ("edits", "code", "line"),
    [
        ((MAPPING, "spec.used = self.taken\n"), "refinement", "@refines(Pool)"),
        (("(Protocol):\n    permits: int = 2\n    taken", "(Protocol):\n    taken"), "refinement", "@refines(Pool)"),
        (("(Pool)", "(Pool, Node=bool)"), "refinement", "@refines(Pool, Node=bool)"),
        (("(Pool)", '(Pool, unused=["shut"])'), "refinement", '@refines(Pool, unused=["shut"])'),
        (("spec.used, spec", "spec.use, spec"), "specification", "spec.use, spec.is_open = self.taken, self.is_ready"),
        ((MAPPING, "spec.used = self.taken\n        spec.is_open = None\n"), "type-mismatch", "spec.is_open = None"),
        (("require(self.is_open)", "require(self.is_opne)"), "specification", "require(self.is_opne)"),
        (("self.used += count", "self.used += cuont"), "unknown-name", "self.used += cuont"),
        ((*NAMED, "spec.take(1)", "spec.used += 1"), "specification", "spec.used += 1"),
        (("count: Annotated[int, Range(1, 1)]", "count: int"), "no-domain", "@action"),
        ((*NAMED, "spec.take(1)", "spec.take()"), "specification", "spec.take()"),
        ((MAPPING, f"{MAPPING}        spec.open()\n"), "refinement", "@refines(Pool)"),
    ],
)
def test_an_error_is_at_the_users_line_and_has_no_generated_name(edits, code, line, tmp_path):
    with pytest.raises(ModelError) as raised:
        verdict_of(tmp_path, *edits)
    assert (raised.value.code, raised.value.place.source().strip()) == (code, line)
    assert not any(mark in str(raised.value) for mark in ("\N{MIDDLE DOT}", "_refinement", "<specification"))


@pytest.mark.parametrize(
    "edits",
    [
        ("        require(self.is_open)\n", ""),
        ("Range(1, 1)", "Range(1, 2)"),
        ('Range(0, "permits")', 'Range(0, "permits + 1")'),
        ("= self.taken, self", "= 0, self"),
        to_pool("    @action\n    def reset(self) -> None:\n        self.used = 0"),
    ],
)
def test_a_change_of_the_specification_or_the_mapping_is_a_weakening(edits, tmp_path):
    base, changed = (load(tmp_path, source).Counter() for source in (POOL, edited(POOL, *edits)))
    assert any("is_pool" in weakening for weakening in weakenings(base, changed))


def test_a_change_of_the_protocol_is_no_weakening(tmp_path):
    wrong, fixed = (load(tmp_path, source).Counter() for source in (edited(POOL, "self.is_ready and ", ""), POOL))
    assert is_only_changed(wrong, fixed)


def test_a_saved_trace_is_reproduced_fixed_or_stale(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    wrong = edited(POOL, "self.is_ready and ", "")
    for name, source in {"wrong": wrong, "right": POOL, "lax": edited(wrong, "require(self.is_open)", "pass")}.items():
        (tmp_path / f"{name}_pool.py").write_text(source)
    status, output = run("check", "wrong_pool.py", "--exactly", "--trace", "bug.json")
    assert status == 1
    assert "Pool.used  0 -> 1" in output
    assert "_refinement" not in output
    assert json.loads((tmp_path / "bug.json").read_text())["violated"] == "is_pool"
    status, output = run("replay", "bug.json", "--model", "wrong_pool.py")
    assert (status, "needs require(self.is_open)" in output) == (1, True)
    assert run("replay", "bug.json", "--model", "right_pool.py")[0] == 0
    status, output = run("replay", "bug.json", "--model", "lax_pool.py")
    assert (status, "(through Pool.take)" in output) == (2, True)


@pytest.mark.parametrize(
    ("edits", "status"),
    [((), 0), (NAMED, 0), (TAKES_TWO, 1), (("is_ready: bool = shared(False)", "is_ready: bool = shared(True)"), 1)],
)
def test_a_proof_covers_the_steps_and_the_initial_states(edits, status, tmp_path):
    file = tmp_path / f"proved_{tmp_path.name}.py"
    file.write_text(edited(POOL, *edits))
    assert run("prove", str(file))[0] == status


RETYPED = """\
from __future__ import annotations
from enum import IntEnum
from quorate.models.language import *

class Level(IntEnum):
    LOW = 0
    HIGH = 1

class Height(IntEnum):
    LOW = 0  # own
    HIGH = 1  # own

@record
class Mark:
    level: Level
    is_final: bool

@record
class Note:
    level: Height
    is_final: bool  # own

class Base(Protocol):
    mark: Mark = shared(Mark(Level.LOW, False))

class Rising(Base):
    @action
    def rise(self, to: Level) -> None:
        require(to > self.mark.level)
        self.mark = Mark(to, True)

class Lift(Protocol):
    note: Note = shared(Note(Height.LOW, False))

    @action
    def go(self) -> None:
        self.note = Note(Height.HIGH, True)

    @refines(Rising, Level=Height, Mark=Note)
    def rises(self, spec: Rising) -> None:
        spec.mark = self.note
"""
METHOD = "    is_final: bool\n", "    is_final: bool\n    def top(self) -> Level:\n        return Level.HIGH\n"


def test_the_class_with_the_mapping_is_checked_with_its_own_types(tmp_path):
    file = tmp_path / "lift.py"
    file.write_text(RETYPED)
    assert run("check", str(file), "--exactly")[0] == 0


@pytest.mark.parametrize(
    ("edits", "text"),
    [
        (("LOW = 0  # own", "LOW = 2"), "an Enum with the members LOW = 0, HIGH = 1"),
        (("    level: Height\n    is_final: bool  # own", "    is_final: bool\n    level: Height"), "level, is_final"),
        (METHOD, "Mark.top"),
        ((*METHOD, ", Mark=Note", ""), "Mark.top"),
    ],
)
def test_a_replacement_cannot_change_the_meaning_of_the_specification(edits, text, tmp_path):
    with pytest.raises(ModelError, match=text):
        load(tmp_path, edited(RETYPED, *edits))
