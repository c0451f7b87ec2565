"""Client histories as a user meets them: objects, the ways in which an operation ends, and what a check prints."""

import json
import pickle
from pathlib import Path

import pytest

from quorate.benchmarks.cases import CASES_FOLDER
from quorate.checker import check
from quorate.checker.core import Verdict
from quorate.checker.frontend.caching.fingerprint import fingerprint_of
from quorate.invariants.monitoring import with_monitor
from quorate.models.language import ModelError
from quorate.traces.export.history import export_history_json

from ..codegen.lower.harness import load
from ..compare.pairs import edited, weakenings
from ..manual import run
from ..support.history_sources import STORE, TWO_LISTS
from ..tiers import thin

SPECIFIED = CASES_FOLDER / "specified"


INVOKES = """if isinstance(m, Put):
            self.invoke("write", m.value)
        else:
            self.invoke("read")"""
AS_REGISTER = (
    *("ClientOf[Cell]", "RecordedClient[Value]"),
    *("self.invoke(m)", INVOKES),
    *("self.respond(m)", "self.respond(m.value)"),
)
KINDS = pytest.mark.parametrize("kind", [(), AS_REGISTER], ids=["object", "register"])

WRITES = "        self.value = m.value\n        self.send(sender, Reply(None))"
REFUSES = (
    WRITES,
    "        self.send(sender, Refusal() if self.value is not None else Reply(None))\n"
    + ("        if self.value is None:\n            self.value = m.value"),
)
REFUSES_LATE = (
    WRITES,
    "        self.send(sender, Refusal() if self.value is not None else Reply(None))\n"
    + ("        self.value = m.value"),
)
GIVES_UP = (
    "class Store(",
    """\
    @action
    def give_up(self) -> None:
        require(self.is_waiting and not self.is_gone)
        self.is_gone = True
        self.time_out()

class Store(""",
)
READS_CONSTANT = "return Reply(self.value if IS_KEPT else None)"
STRICT = "(linearizable,)", "(strictly_linearizable,)"
FILLED = (
    "    @fits",
    """\
    @initial
    def start(self, writer: Ref[Client], value: Value) -> None:
        for server in self.servers:
            server.value = value
        self.clients[writer].call(Put(value))

    @fits""",
    "    @action\n    def begin",
    """\
    def call(self, m: Put) -> None:
        self.invoke(m)
        self.respond(Reply(None))

    @action
    def begin""",
)
WITH_ROWS = (
    *("value: Value | None = None", 'rows: dict[bool, Annotated[list[Value], AtMost("operations")]] = {}'),
    *("self.value = m.value\n        return", "self.rows.setdefault(True, []).append(m.value)\n        return"),
    *("return Reply(self.value)", "return Reply(self.rows[True][-1] if self.rows else None)"),
)
WITH_DICT = (
    *("value: Value | None = None", "values: dict[bool, Value] = {}"),
    *("self.value = m.value\n        return", "self.values[True] = m.value\n        return"),
    *("return Reply(self.value)", "return Reply(self.values.get(True))"),
)
WITH_SET = (
    *("value: Value | None = None", "values: set[Value] = set()"),
    *("self.value = m.value\n        return", "self.values = {m.value}\n        return"),
    *("return Reply(self.value)", "return Reply(only(self.values, default=None))"),
)
WITH_LIST = (
    *("value: Value | None = None", "values: Annotated[list[Value], AtMost(1)] = []"),
    *("self.value = m.value\n        return", "self.values = [m.value]\n        return"),
    *("return Reply(self.value)", "return Reply(self.values[0] if self.values else None)"),
)
WITH_MAP = (
    *("value: Value | None = None", "values: Map[bool, set[Value]] = every(set())"),
    *("self.value = m.value\n        return", "self.values[True] = {m.value}\n        return"),
    *("return Reply(self.value)", "return Reply(only(self.values[True], default=None))"),
)
TIRES = (
    *(WRITES, "        if self.puts < 17:\n            self.puts += 1\n            self.value = m.value\n"
      "        self.send(sender, Reply(None))"),
    *("= durable(None)", "= durable(None)\n    puts: Annotated[int, Range(0, 17)] = durable(0)"),
)  # fmt: skip


def check_store(edits, folder, **options):
    return check(load(folder, edited(STORE, *edits)).Store(), exactly=True, **options)


def write_store(edits, folder):
    file = folder / f"store_{folder.name}.py"
    file.write_text(edited(STORE, *edits))
    return str(file)


@thin(sample=1)
@pytest.mark.parametrize(
    ("model", "options", "status", "text"),
    [
        ("on_call.py:ValidatesReads", "-p operations=3", 0, "HOLDS"),
        ("on_call.py:SnapshotIsolation", "--property serializable", 1, "Rota answers"),
        ("swaps.py:Swaps", "-p operations=3", 0, "HOLDS"),
        ("swaps.py:FailsOnConflict", "-p operations=3", 1, "invokes Swap("),
        ("job_queue.py:JobQueue", "-p operations=3", 0, "HOLDS"),
        ("job_queue.py:ServesTwice", "-p operations=3", 1, "Queue answers"),
    ],
)
def test_a_verdict_is_in_the_words_of_the_object(model, options, status, text):
    found, output = run("check", f"{SPECIFIED}/{model}", "--exactly", "--symmetry", *options.split())
    assert (found, text in output) == (status, True)
    assert "_recorded" not in output
    assert "\N{MIDDLE DOT}" not in output


@thin("refuses*-register")
@KINDS
@pytest.mark.parametrize(
    ("edits", "verdict"),
    [
        ((), Verdict.HOLDS),
        (REFUSES, Verdict.HOLDS),
        (REFUSES_LATE, Verdict.VIOLATED),
        (GIVES_UP, Verdict.HOLDS),
        ((*GIVES_UP, *STRICT), Verdict.VIOLATED),
    ],
    ids=["answers", "refuses", "refuses after writing", "gives up", "writes after a time-out"],
)
def test_each_ending_of_an_operation_has_its_meaning(kind, edits, verdict, tmp_path):
    result = check_store((*kind, *edits), tmp_path, symmetry=True)
    assert (result.verdict, result.warnings) == (verdict, ())


def test_both_kinds_of_client_have_the_same_states(tmp_path):
    counts = {check_store(kind, tmp_path, symmetry=True).distinct_states for kind in ((), AS_REGISTER)}
    assert len(counts) == 1


@pytest.mark.parametrize(
    ("edits", "verdict"),
    [((), Verdict.HOLDS), (("server.value = value", "pass"), Verdict.VIOLATED)],
)
def test_the_object_starts_with_what_initial_has_completed(edits, verdict, tmp_path):
    assert check_store((*FILLED, *edits), tmp_path).verdict is verdict


@thin(sample=1)
@pytest.mark.parametrize(
    ("edits", "warning"),
    [
        (STRICT, "no operation times out"),
        (("def begin(self, m: Put | Get)", "def begin(self, m: Put)"), "Cell.get is never checked"),
    ],
)
def test_a_history_with_nothing_to_compare_has_a_warning(edits, warning, tmp_path):
    assert any(warning in text for text in check_store(edits, tmp_path).warnings)


@pytest.mark.slow
def test_a_client_can_have_its_own_method_fail(tmp_path):
    edits = "    @action\n    def begin", "    def fail(self) -> None:\n        pass\n\n    @action\n    def begin"
    assert check_store((*AS_REGISTER, *edits), tmp_path).verdict is Verdict.HOLDS


@pytest.mark.parametrize(
    ("edits", "text"),
    [
        (("def get(self, m: Get) -> Reply", "def get(self, m: Get)"), "does not take one request"),
        (("def get(self, m: Get)", "def get(self, m: Put)"), "both take Put"),
        (("def get(self, m: Get) -> Reply", "def get(self, m: Get) -> int"), "not a finite domain"),
        (("    value: Value | None = None", "    value: Value | None"), "has no default"),
        (("class Cell:", "class Cell(Protocol):"), "not a plain class"),
        (("class Cell:", "class Cell:\n    count: int = 'a'"), "Cell.count starts as 'a'"),
        (("class Cell:", "import collections\nclass Cell:\n    n: dict[bool, int] = collections.Counter()"), "Counter"),
        (("class Cell:", "class Cell:\n    rows: list[list[bool]] = [[]] * 2"), "starts with an object"),
        ((*TWO_LISTS, "pass  # put", "self.old = self.new"), "refer to the same object"),
        ((*TWO_LISTS, "pass  # put", "same = self.new\n        self.old = same"), "refer to the same object"),
        ((*AS_REGISTER, "(linearizable,)", "(linearizable_log,)"), "linearizable_log"),
    ],
)
def test_a_wrong_declaration_has_an_error_at_the_users_line(edits, text, tmp_path):
    with pytest.raises(ModelError, match=text) as raised:
        check_store(edits, tmp_path)
    assert Path(raised.value.place.file).parent == tmp_path


def test_a_change_of_the_object_is_a_weakening(tmp_path):
    lax = edited(STORE, "return Reply(self.value)", "return Reply(None)")
    (weakening,) = weakenings(load(tmp_path, STORE).Store(), load(tmp_path, lax).Store())
    assert "linearizable" in weakening
    assert "Cell.get" in weakening


@pytest.mark.slow
def test_a_comparison_follows_the_operations_of_the_clients(tmp_path):
    base, candidate = tmp_path / "base_store.py", tmp_path / "candidate_store.py"
    base.write_text(edited(STORE, *AS_REGISTER))
    candidate.write_text(edited(STORE, *AS_REGISTER, *REFUSES))
    _, output = run("compare", str(base), str(candidate), "--exactly")
    assert "Refusal()" in output


@thin(sample=1)
@pytest.mark.parametrize(
    "edits", [WITH_ROWS, (*TWO_LISTS, "pass  # put", "self.old, self.new = self.new, []")], ids=["nested", "moved"]
)
@pytest.mark.parametrize(("server", "verdict"), [((), Verdict.HOLDS), (REFUSES_LATE, Verdict.VIOLATED)])
def test_an_object_can_keep_its_value_in_collections(edits, server, verdict, tmp_path):
    assert check_store((*edits, *server), tmp_path).verdict is verdict


@thin(sample=1)
@pytest.mark.parametrize("edits", [WITH_DICT, WITH_SET, WITH_LIST, WITH_MAP], ids=["dict", "set", "list", "map"])
@pytest.mark.parametrize(("server", "verdict"), [((), Verdict.HOLDS), (REFUSES_LATE, Verdict.VIOLATED)])
def test_the_monitor_follows_an_object_with_a_mutable_field(edits, server, verdict, tmp_path):
    model = with_monitor(load(tmp_path, edited(STORE, *edits, *server)).Store)
    result = check(model(), symmetry=True, engine="native", exactly=True)
    assert result.verdict is verdict


def test_an_answer_can_be_a_list(tmp_path):
    edits = (
        *("m: Put) -> Reply", "m: Put) -> None", "\n        return Reply(None)", ""),
        *("m: Get) -> Reply", "m: Get) -> Annotated[list[Value], AtMost(1)]"),
        *("return Reply(self.value)", "return [] if self.value is None else [self.value]"),
        *("self.respond(m)", "self.respond(None if m.value is None else [m.value])"),
    )
    assert "Cell answers []" in check_store(edits, tmp_path).violation.trace.why[0].sentence


def test_an_answer_outside_its_type_is_an_error_at_the_call(tmp_path):
    edits = (
        *("m: Put) -> Reply", "m: Put) -> None", "\n        return Reply(None)", ""),
        *("m: Get) -> Reply", "m: Get) -> Annotated[int, Range(0, 1)]"),
        *("return Reply(self.value)", "return 0"),
        *("self.respond(m)", "self.respond(-1 if self.is_gone or not self.is_waiting else 0)"),
    )
    with pytest.raises(ModelError, match=r"the answer of clients\[\d\] becomes -1") as raised:
        check_store(edits, tmp_path)
    assert "self.respond(-1" in raised.value.place.source()


@KINDS
def test_the_translation_of_a_history_can_be_cached(kind, tmp_path):
    assert fingerprint_of(load(tmp_path, edited(STORE, *kind)).Store)


def test_a_cached_translation_follows_a_constant_of_the_object(tmp_path):
    edits = "class Cell:", "IS_KEPT = True\nclass Cell:", "return Reply(self.value)", READS_CONSTANT
    module = load(tmp_path, edited(STORE, *edits))
    assert check(module.Store(), exactly=True).verdict is Verdict.HOLDS
    before = fingerprint_of(module.Store).digest
    module.IS_KEPT = False
    assert fingerprint_of(module.Store).digest != before
    assert check(module.Store(), exactly=True).verdict is Verdict.VIOLATED


def test_operations_survive_pickling(tmp_path):
    trace = check_store(REFUSES_LATE, tmp_path).violation.trace
    past = trace.system.new_view().load(trace.moments[-1].state).past
    assert pickle.loads(pickle.dumps(past)) == past


@pytest.mark.slow
def test_the_page_draws_the_operations(tmp_path):
    page = tmp_path / "trace.html"
    status, output = run("check", write_store(REFUSES_LATE, tmp_path), "--exactly", "--trace", str(page))
    assert (status, "fails" in output) == (1, True)
    assert "conflict" in page.read_text()


@pytest.mark.slow
def test_a_jepsen_history_has_the_failed_write(tmp_path):
    trace = check_store((*AS_REGISTER, *REFUSES_LATE), tmp_path).violation.trace
    events = [(event["type"], event["f"]) for event in json.loads(export_history_json(trace))]
    assert events[events.index(("fail", "write")) - 1] == ("invoke", "write")
    with pytest.raises(ModelError, match="an object of its own"):
        export_history_json(check_store(REFUSES_LATE, tmp_path).violation.trace)


@thin("*VIOLATED")
@pytest.mark.usefixtures("given_bounds")
@pytest.mark.parametrize(("edits", "status", "text"), [((), 0, "(only for linearizable)"), (TIRES, 1, "VIOLATED")])
def test_the_default_check_covers_any_number_of_operations(edits, status, text, tmp_path):
    found, output = run("check", write_store(edits, tmp_path))
    assert (found, text in output) == (status, True)
