"""The planner's decisions, and the agreement of command line and configuration."""

import shlex
from dataclasses import replace

import pytest
from click.testing import CliRunner

from quorate.checker.cli import check, main
from quorate.checker.pipeline.planning.plan import has_first_search, plan_searches
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.workflows.ci.configuration import load_configuration
from quorate.checker.workflows.ci.values import KEYS
from quorate.models.language import ModelError
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft


@pytest.fixture
def parse(monkeypatch, tmp_path):
    """Return a function that gives the protocol and request of a command line."""
    seen = []

    def record(protocol, request, progress):
        seen.append((protocol, replace(request, since=None)))
        raise KeyboardInterrupt

    def parse(command):
        outcome = CliRunner().invoke(main, shlex.split(command)[1:])
        assert outcome.exit_code == 130, outcome.output
        return seen.pop()

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(check, "run_check", record)
    return parse


@pytest.mark.parametrize(
    ("options", "bounds", "unbounded"),
    [
        ("", "AUTOMATIC", True),
        ("--time-limit 5", "AUTOMATIC", True),
        ("--time 5", "AUTOMATIC", True),
        ("--time 5 -p messages=3", "AUTOMATIC", False),
        ("-p terms=1", "AUTOMATIC", True),
        ("-p terms=1 -p messages=3", "AUTOMATIC", False),
        ("-p terms=1 --exactly", "FIXED", False),
        ("-p terms=1 --exactly --any-messages", "FIXED", True),
    ],
)
def test_options_select_bounds_and_network(parse, options, bounds, unbounded):
    search = plan_searches(*parse(f"quorate check raft {options}")).main
    assert (search.bounds.name, search.unbounded_network) == (bounds, unbounded)


@pytest.mark.parametrize(
    ("options", "unbounded"),
    [
        ("-p terms=1", True),
        ("-p terms=1 -p messages=3", False),
        ("--size small", False),
        ("--size small --any-messages", True),
        ("--engine native", False),
        ("--max-depth 9", False),
        ("--disk spill", True),
    ],
)
def test_options_select_a_first_search_and_its_network(parse, options, unbounded):
    protocol, request = parse(f"quorate check raft {options}")
    assert has_first_search(request)
    search = plan_searches(protocol, replace(request, is_first=True)).main
    assert (search.bounds.name, search.unbounded_network) == ("FIXED", unbounded)


@pytest.mark.parametrize("request_", [CheckRequest(), CheckRequest(explicit=frozenset({"servers"}))])
def test_deadlock_keeps_the_safety_search(request_):
    assert plan_searches(Raft(), replace(request_, deadlock=True)).safety == plan_searches(Raft(), request_).main


@pytest.mark.parametrize(
    "keys",
    [
        "",
        "parameters = { servers = 3 }",
        'size = "small"; symmetry = true; deadlock = true; all = true; properties = ["vote_once"]',
        'time = "1.5m"; seed = 7; without = "crash"; never = "self.terms > 9"; cluster = "local"',
        'exactly = true; max_depth = 4; max-states = 5; time-limit = 1234567; memory-limit = "1.3G"',
        'engine = "native"; threads = 3; no-cache = true; hash-seed = 2',
        'checkpoint = "a b"; resume = true; disk = "d"; cluster = "local"; shards = 2',
    ],
)
def test_printed_command_builds_the_request_of_its_entry(parse, tmp_path, keys):
    (tmp_path / "quorate.toml").write_text(f'[[check]]; name = "it"; model = "raft"; {keys}'.replace("; ", "\n"))
    (entry,) = load_configuration(tmp_path).entries
    protocol, request = parse(entry.command)
    paths = {name: str(getattr(request, name)) for name in ("checkpoint", "disk") if getattr(request, name)}
    assert (protocol.parameters, replace(request, **paths)) == (entry.protocol().parameters, entry.request)


def test_every_search_option_has_a_configuration_key():
    options = {option.opts[-1].removeprefix("--") for option in check.command.params}
    output = {"curves", "format", "output", "trace", "keep", "quiet", "progress", "report", "color", "traceback"}
    assert options - output - {"allow-inconclusive", "strict", "verbose"} - KEYS.keys() == {"parameter", "property"}


@pytest.mark.parametrize(
    "keys",
    ["time = 5\nmax-states = 9", "resume = true", "shards = 2", "threads = 0", "engine = 1", f"traces = '{'x' * 256}'"],
)
def test_invalid_search_options_point_to_their_line(tmp_path, keys):
    (tmp_path / "quorate.toml").write_text(f'[[check]]\nname = "it"\nmodel = "raft"\n{keys}')
    with pytest.raises(ModelError) as raised:
        load_configuration(tmp_path)
    assert (raised.value.code, raised.value.place.line) == ("bad-configuration", 4)


def test_deadlock_keeps_the_reduced_search_on_a_message_set():
    assert plan_searches(Paxos(), CheckRequest(deadlock=True)).safety == plan_searches(Paxos(), CheckRequest()).main
