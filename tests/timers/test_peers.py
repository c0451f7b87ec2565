"""A timer for each peer: its errors, traces, lemmas and fairness. The fuzzer compares its states with a twin's."""

import sys
from pathlib import Path

import pytest

from ..compare.pairs import edited
from ..manual import FILES, run
from ..support.commands import quorate
from ..tiers import thin

SESSIONS = FILES["sessions.py"]
START = "self.sessions[sender] = Timer(10)"
FAST = "--exactly", "--engine", "reference"


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    yield
    sys.modules.pop("own", None)


def check(source, *options):
    Path("own.py").write_text(source)
    return run("check", "own.py", *options)


def test_a_counterexample_has_times_and_replays():
    status, output = check(SESSIONS, "-p", "grace=5", *FAST, "--trace", "bug.json")
    assert status == 1
    assert "sessions[clients[0]]  None -> Timer(10)" in output
    assert "servers[0] expire_sessions(peer=clients[0])" in output
    assert run("replay", "bug.json", "--model", "own.py")[0] == 1
    assert run("export", "bug.json", "--model", "own.py", "--format", "svg", "--output", "bug.svg")[0] == 0


@thin("reference-self.sessions |=*", "reference-for *")
@pytest.mark.parametrize(
    "start",
    [
        "self.sessions |= {sender: Timer(10)}",
        "new = Timer(10)\n        self.sessions = self.sessions | {sender: new}",
        "for client in self.members(Client):\n            self.sessions[client] = Timer(10)",
        "self.sessions = every(Timer(10))",
    ],
)
@pytest.mark.parametrize("engine", ["reference", pytest.param("native", marks=pytest.mark.slow)])
def test_each_spelling_of_a_start_has_the_same_verdicts(start, engine):
    source = edited(SESSIONS, START, start)
    assert [check(source, "-p", f"grace={grace}", "--exactly", "--engine", engine)[0] for grace in (3, 4)] == [0, 1]


@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        (START, "self.sessions[sender] = self.sessions[only(self.opened)]", "timer-copy"),
        (START, "self.sessions = Map({c: self.sessions[sender] for c in self.members(Client)})", "timer-copy"),
        (
            "Map[Ref[Client], Timer | None] = volatile(every(None))",
            "dict[Ref[Client], Timer | None] = volatile({})",
            "timer-place",
        ),
        (START, "require(self.sessions == self.sessions)", "timer-read"),
    ],
)
def test_one_cause_gives_one_error(old, new, code):
    Path("own.py").write_text(edited(SESSIONS, old, new))
    done = quorate("check own.py --exactly")
    assert done.exit_code == 2
    assert done.output.count("error[") == done.output.count(f"error[{code}]") == 1


LEMMAS = """
    @lemma
    def server_outlasts(self) -> bool:
        return all(
            c.session is None or outlasts(s.sessions[c.id], c.session)
            for s in self.servers
            for c in self.clients
            if c.id in s.opened
        )

    @lemma
    def only_askers_open(self) -> bool:
        return all(c.has_asked for s in self.servers for c in self.clients if c.id in s.opened)
"""


def test_a_lemma_compares_an_entry():
    assert check(SESSIONS + LEMMAS, *FAST)[0] == 0
    wrong = edited(LEMMAS, "s.sessions[c.id], c.session", "c.session, s.sessions[c.id]")
    assert check(SESSIONS + wrong, *FAST, "--property", "server_outlasts")[0] == 1


@pytest.mark.slow
def test_it_is_proved_only_with_the_right_durations():
    Path("own.py").write_text(SESSIONS + LEMMAS)
    assert run("prove", "own.py", "--jobs", "1")[0] == 0
    assert run("prove", "own.py", "-p", "grace=4", "--jobs", "1", "--no-infer")[0] in (1, 3)


ENDS = """
    @eventually_always
    def sessions_end(self) -> bool:
        return all(timer is None for s in self.servers for timer in s.sessions.values())
"""
RENEWS = """
    @action
    def renew(self, client: Ref[Client]) -> None:
        require(self.sessions[client] is not None)
        self.sessions[client] = Timer(10)


class Client"""


def test_each_entry_expires_in_the_end_unless_it_is_started_again():
    assert check(SESSIONS + ENDS, *FAST)[0] == 0
    status, output = check(edited(SESSIONS, "\n\nclass Client", RENEWS) + ENDS, *FAST)
    assert status == 1
    assert "Timer(10) -> another Timer(10)" in output


LATE = """
    @action
    def give_up(self) -> None:
        require(self.serves and self.session is None)
        self.serves = False


class Sessions"""


def test_a_trace_names_the_action_that_an_expiry_enabled_in_vain():
    source = edited(SESSIONS, "\n\nclass Sessions", LATE)
    source = edited(source, "    connected: Timer", "    serves: bool = volatile(False)\n    connected: Timer")
    source = edited(source, "self.has_asked = True", "self.has_asked = self.serves = True")
    status, output = check(edited(source, "c.session is None or", "not c.serves or"), *FAST)
    assert status == 1
    assert output.count("enables give_up(), which is never taken") == 1
    assert "enables" not in check(SESSIONS, "-p", "grace=5", *FAST)[1]
