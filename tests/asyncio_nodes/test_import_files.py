"""A file that is opened during an import is data or diagnostics by its use, whatever its name."""

import pytest

from ..tiers import thin

STORES = """
    import logging, pathlib
    OPENING
    class Program(Node):
        async def main(self): self.seen = READ.split()
        async def put(self, value): WRITE
"""
PRINT = "print(value, file=LOG, flush=True)"
BESIDE = "os.path.dirname(__file__) + '/NAME'"
HANDLER = "LOG = logging.getLogger('log'); LOG.addHandler(logging.FileHandler('NAME'))"
REGISTERS = "import library; assert not library.NAMES; library.NAMES.append('requests'); "


@pytest.fixture
def store(start, tmp_path, monkeypatch):
    """Run a program whose first node has written "one", and then crashed."""
    (tmp_path / "logs").mkdir()
    (tmp_path / "site-packages").mkdir()
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "site-packages"))

    def run(name, opening, write=PRINT, read="''", library="NAMES = []"):
        (tmp_path / "site-packages/library.py").write_text(library.replace("NAME'", f"{name}'"))
        source = STORES.replace("OPENING", opening).replace("WRITE", write).replace("READ", read)
        nodes = start(source.replace("NAME'", f"{name}'"))
        if "error" in nodes.last[0]:
            return nodes
        nodes.give(0, "put", value="one")
        nodes.give(0, "crash")
        nodes.give(1, "crash")
        return nodes

    return run


@thin(sample=3)
@pytest.mark.parametrize("name", ["raft.log", "logs/raft.dat"])
@pytest.mark.parametrize(
    ("opening", "write", "read"),
    [
        ("LOG = open('NAME', 'a+')", PRINT, "(LOG.seek(0), LOG.read())[1]"),
        ("LOG = open('NAME', 'a')", PRINT, "open('NAME').read()"),
        ("LOG = open('NAME', 'a'); OLD = pathlib.Path('NAME').read_text()", PRINT, "OLD"),
        ("LOG = open('NAME', 'a'); SIZE = LOG.tell()", PRINT, "open('NAME').read(SIZE)"),
        ("LOG = os.open('NAME', os.O_WRONLY | os.O_CREAT)", "os.write(LOG, b'one')", "open('NAME').read()"),
    ],
)
def test_each_node_and_run_has_its_own_data(store, tmp_path, name, opening, write, read):
    (tmp_path / name).write_text("stale\n")
    nodes = store(name, opening, write, read)
    assert (nodes.seen(0), nodes.seen(1), nodes.warnings) == (["one"], [], [])
    nodes.restart()
    assert (nodes.seen(0), (tmp_path / name).read_text()) == ([], "stale\n")


def test_data_that_logging_writes_is_each_nodes_own(store):
    nodes = store("raft.log", HANDLER, "LOG.error(value)", "open('NAME').read()")
    assert (nodes.seen(0), nodes.seen(1), nodes.warnings) == (["one"], [], [])


@thin(sample=4)
@pytest.mark.parametrize("name", ["logs/debug.log", "debug.txt"])
@pytest.mark.parametrize(
    ("opening", "write", "library"),
    [
        ("LOG = open('NAME', 'a')", PRINT, ""),
        ("LOG = open('NAME', 'w')", PRINT, ""),
        (f"LOG = open({BESIDE}, 'a')", PRINT, ""),
        (f"LOG = open({BESIDE}, 'a'); STARTED = time.time()", PRINT, ""),
        (REGISTERS + "LOG = open('NAME', 'a')", PRINT, "NAMES = []"),
        (f"LOG = pathlib.Path({BESIDE}).open('w')", PRINT, ""),
        (f"logging.root.addHandler(logging.FileHandler({BESIDE}, delay=True))", "logging.error(value)", ""),
        ("from library import LOG", PRINT, "LOG = open('NAME', 'a')"),
        ("logging.basicConfig(filename='NAME', format='%(message)s')", "logging.error(value)", ""),
        (
            f"import logging.handlers as more; logging.root.addHandler(more.RotatingFileHandler({BESIDE}, 'a', 2, 1))",
            "logging.error(value)",
            "",
        ),
    ],
)
def test_diagnostics_give_no_warning_and_leave_the_users_file(store, tmp_path, name, opening, write, library):
    (tmp_path / name).write_text("real\n")
    nodes = store(name, opening, write, library=library)
    assert (nodes.seen(0), nodes.warnings, (tmp_path / name).read_text()) == ([], [], "real\n")
    assert (nodes.notes, list(tmp_path.glob(f"{name}.*"))) == ([], [])


@thin(sample=2)
@pytest.mark.parametrize(
    ("opening", "read", "verb"),
    [
        (f"LOG = open({BESIDE}, 'a+')", "''", "writes"),
        (f"OLD = open({BESIDE}).read(); LOG = open({BESIDE}, 'a')", "OLD", "writes"),
        (f"LOG = open({BESIDE}, 'a'); OLD = open(LOG.name).read()", "OLD", "writes and reads"),
        (f"LOG = open({BESIDE}, 'a')", f"open({BESIDE}).read()", "writes and reads"),
        (f"LOG = open({BESIDE}, 'a')", "str(os.path.getsize(LOG.name))", "writes and reads"),
        (f"logging.FileHandler({BESIDE}, delay=True)", f"str(os.path.exists({BESIDE}))", "writes and reads"),
    ],
)
def test_data_outside_the_directory_is_an_error(store, tmp_path, opening, read, verb):
    file = tmp_path / "raft.log"
    file.write_text("real\n")
    error = store("raft.log", opening, read=read).last[0]["error"]
    assert error.endswith(f"the program {verb} a path outside its directory\n{file}")
    assert file.read_text() == "real\n"


@thin(sample=3)
@pytest.mark.parametrize(
    ("opening", "read", "library", "what"),
    [
        ("LOG = open('NAME', 'a'); " + REGISTERS, "open('NAME').read()", "NAMES = []", "reads a file that it opened"),
        ("from library import LOG", "str(os.path.exists('NAME'))", "LOG = open('NAME', 'a')", "reads a file that"),
        ("from library import LOG", "''", "LOG = open('NAME', 'a+')", "a library opens a file for writing"),
        ("logging.basicConfig(filename='NAME'); LOG = None", "str(os.path.exists('NAME'))", "", "reads a file that"),
    ],
)
def test_data_that_stays_shared_is_a_warning(store, opening, read, library, what):
    assert what in store("raft.log", opening, read=read, library=library).warnings[0]
