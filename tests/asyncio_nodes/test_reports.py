"""Errors and warnings for asyncio programs, each with its source line."""

import pytest

from ..tiers import thin

RUNS = """
    import socket, subprocess, threading
    class Program(Node):
        async def main(self): pass
        async def run(self):
            try:
                STATEMENT
            except BaseException:
                pass
"""


@thin(sample=4)
@pytest.mark.parametrize(
    ("statement", "what"),
    [
        ("socket.socket().connect((self.host, 1))", "uses a real socket"),
        ("socket.socket().recv(1)", "uses a real socket"),
        ("socket.socketpair()", "uses a real socket"),
        ("socket.getaddrinfo('localhost', 1)", "looks up a real host"),
        ("threading.Thread(target=print).start()", "starts a thread"),
        ("subprocess.run(['true'])", "starts a subprocess"),
        ("os.system('true')", "starts a subprocess"),
        ("await asyncio.create_subprocess_exec('true')", "starts a subprocess"),
        ("await asyncio.open_unix_connection('x')", "uses a Unix socket"),
        ("await asyncio.open_connection('elsewhere.invalid', 1)", "sends to 'elsewhere.invalid', which is no node"),
        ("asyncio.get_running_loop().stop()", "runs or stops an event loop"),
    ],
)
def test_what_cannot_be_simulated_is_an_error_even_if_the_program_catches_it(start, statement, what):
    reply = start(RUNS.replace("STATEMENT", statement)).give(0, "run")
    assert reply["error"].startswith(f"program.py:8: the program {what}")
    assert reply["instead"]


def test_a_blocked_loop_is_an_error_with_its_line(start):
    source = "import asyncio_node.processes as processes; processes.BLOCKED_SECONDS = 0\n"
    source += "import queue\nclass Program(Node):\n    async def main(self):\n        queue.Queue().get()"
    assert start(source).last[0]["error"].startswith("program.py:7: the program has blocked the event loop")


@thin(sample=2)
@pytest.mark.parametrize(
    ("members", "what"),
    [
        ("pass", "Program has no coroutine main"),
        ("async def main(self): open('settings.toml')", "main fails at the first start"),
        (
            "async def main(self): pass\n    def fields(self): return self.missing",
            "program.py:5: AttributeError in fields",
        ),
        ("async def main(self): pass\n    def fields(self): return {'a': {1}}", "the result of fields is not JSON"),
        ("async def main(self): await self.call(self.host, 'm', a=b'')", "an argument of the call of m is not JSON"),
    ],
)
def test_a_mistake_in_the_adapter_is_an_error(start, members, what):
    assert what in start(f"class Program(Node):\n    {members}").last[0]["error"]


FAILS = """
    async def fail():
        raise KeyError("lost")
    class Program(Node):
        async def main(self): pass
        async def run(self):
            STATEMENT
"""


@pytest.mark.parametrize(
    ("statement", "line"),
    [
        ("asyncio.create_task(fail())", 4),
        ("self.task = asyncio.create_task(fail())", 4),
        ("asyncio.get_running_loop().call_soon(lambda: {}['lost'])", 8),
        ("asyncio.get_running_loop().set_exception_handler(lambda *_: None); asyncio.create_task(fail())", 4),
    ],
)
def test_an_exception_that_asyncio_would_only_log_is_one_warning(start, statement, line):
    nodes = start(FAILS.replace("STATEMENT", statement))
    for _ in range(12):
        nodes.give(0, "run")
    assert nodes.warnings == [f"program.py:{line}: KeyError is not handled; asyncio would only log it\n'lost'"]


def test_an_exception_that_is_awaited_later_is_no_warning(start):
    statement = (
        "task = asyncio.create_task(fail()); await asyncio.sleep(1); await asyncio.gather(task, return_exceptions=True)"
    )
    nodes = start(FAILS.replace("STATEMENT", statement))
    nodes.give(0, "run")
    for _ in range(12):
        nodes.wait(500)
    assert nodes.warnings == []


@pytest.mark.parametrize("statement", ["assert False", "raise SystemExit(3)", "os._exit(0)"])
def test_a_failed_assertion_or_an_exit_ends_the_adapter(start, statement):
    assert start(FAILS.replace("STATEMENT", statement)).give(0, "run") == {"error": "exit"}


@pytest.mark.parametrize(
    "value",
    [
        "str(uuid.uuid4())",
        "random.random()",
        "os.path.abspath('data')",
        "sqlite3.connect('data.db').execute('pragma database_list').fetchall()",
    ],
)
def test_a_value_from_the_time_of_an_import_is_each_nodes_own(start, tmp_path, value):
    (tmp_path / "store.py").write_text(f"import os, random, sqlite3, uuid\nVALUE = {value}")
    nodes = start("import store\nclass Program(Node):\n    async def main(self): self.seen = store.VALUE")
    assert (nodes.seen(0) != nodes.seen(1), nodes.warnings) == (True, [])


def test_a_restart_reads_the_time_at_import_again_and_keeps_objects_on_its_disk(start):
    nodes = start("""
        STARTED = time.time()
        class Entry: pass
        class Program(Node):
            async def main(self):
                self.seen = [round(time.time() - STARTED), isinstance(self.disk.get("entry"), Entry)]
                self.disk["entry"] = Entry()
    """)
    nodes.wait(60_000)
    assert nodes.give(0, "crash")["fields"]["seen"] == [0, True]


@pytest.mark.parametrize(
    ("value", "what"), [("os.urandom(4)", "library.py:1: a library draws"), ("random.random()", "a library calls")]
)
def test_a_random_value_of_an_installed_library_is_a_warning(start, tmp_path, monkeypatch, value, what):
    (tmp_path / "site-packages").mkdir()
    (tmp_path / "site-packages/library.py").write_text(f"import os, random; VALUE = {value}")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "site-packages"))
    assert what in start("import library\nclass Program(Node):\n    async def main(self): pass").warnings[0]


@thin(sample=2)
@pytest.mark.parametrize(
    "loading",
    [
        "os.path.exists('data/value')",
        "os.access('data/value', os.R_OK)",
        "bool(os.listdir('data'))",
        "library.can_open('data/value')",
    ],
)
def test_a_state_that_is_loaded_at_import_is_loaded_again_after_a_crash(start, tmp_path, monkeypatch, loading):
    (tmp_path / "site-packages").mkdir()
    (tmp_path / "site-packages/library.py").write_text(LIBRARY)
    (tmp_path / "site-packages/dependency.py").write_text("import os; KEY = os.urandom(32)")
    (tmp_path / "settings").write_text("given")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "site-packages"))
    nodes = start(f"""
        import library
        os.makedirs("data", exist_ok=True)
        LOADED = [open("settings").read(), {loading}]
        class Program(Node):
            async def main(self):
                self.seen = LOADED
                open("data/value", "w").close()
    """)
    assert (nodes.seen(0), nodes.give(0, "crash")["fields"]["seen"]) == (["given", False], ["given", True])
    assert (nodes.warnings, (tmp_path / "data").exists()) == ([], False)


LIBRARY = """
import dependency

def can_open(path):
    try:
        return bool(open(path))
    except OSError:
        return False
"""


def test_settings_alone_cause_no_second_import(start, tmp_path):
    (tmp_path / "settings").write_text("given")
    (tmp_path / "store.py").write_text("import os\nSETTINGS, PROCESS = open('settings').read(), os.getpid()")
    nodes = start("import store\nclass Program(Node):\n    async def main(self): self.seen = store.PROCESS")
    assert nodes.seen(0) == nodes.seen(1) == nodes.give(0, "crash")["fields"]["seen"]


def test_a_random_value_of_a_dependency_is_only_a_note(start, tmp_path, monkeypatch):
    (tmp_path / "site-packages").mkdir()
    (tmp_path / "site-packages/library.py").write_text("import dependency")
    (tmp_path / "site-packages/dependency.py").write_text("import uuid; KEY = uuid.uuid4()")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "site-packages"))
    nodes = start("import library\nclass Program(Node):\n    async def main(self): pass")
    assert (nodes.warnings, "dependency.py:1: a library draws" in nodes.notes[0]) == ([], True)


def test_each_way_in_which_an_operation_ends_is_reported(start):
    nodes = start("""
        class Program(Node):
            async def main(self):
                print("a log line")
            async def compare_and_set(self, old):
                if old == "wait":
                    await asyncio.Event().wait()
                if old == "refuse":
                    raise Refused
                return 1 / old
    """)
    for operation, old in enumerate([2, "refuse", 0, "wait", None], 1):
        nodes.give(0, "invoke", operation=operation, request={"type": "CompareAndSet", "old": old})
    answers = [tuple(answer.values()) for answer in nodes.give(0, "crash")["fields"]["answers"]]
    unknown = [(operation, "unknown", None) for operation in (3, 5, 4)]
    assert answers == [(1, "answered", 0.5), (2, "failed", None), *unknown]
    assert [text.partition("\n")[0] for text in nodes.warnings] == [
        "program.py:11: TypeError ends the operation compare_and_set"
    ]
    missing = nodes.give(0, "invoke", operation=6, request={"type": "Write", "value": 1})
    assert missing == {"error": "Program has no method write", "instead": "add async def write(self, value)"}
