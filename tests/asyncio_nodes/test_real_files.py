"""No program changes a real file. Each test makes its own files, and compares them afterwards."""

import ctypes
import os
import shlex
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from ..tiers import thin
from .conftest import PYTHON, write_adapter

PRELUDE = (
    "import atexit, dbm.dumb, logging.handlers, shelve, shutil, sqlite3, subprocess, tempfile; "
    "from pathlib import Path; REAL = os.environ['REAL']; FILE = REAL + '/file'; folder = lambda: os.open(REAL, 0)"
)
PROGRAM = f"""
    {PRELUDE}
    AT_IMPORT
    class Program(Node):
        async def main(self): pass
        async def run(self):
            try:
                IN_NODE
            except BaseException as error:
                self.seen = type(error).__name__
"""
IMPORT_LINE, NODE_LINE = 4, 9


def program(at_import="", in_node="pass"):
    return PROGRAM.replace("AT_IMPORT", at_import).replace("IN_NODE", in_node)


def describe(folder):
    """Return the mode, the time and the content of everything in a folder."""
    found = {}
    for path in [folder, *folder.rglob("*")]:
        status = path.lstat()
        found[path] = (status.st_mode, status.st_mtime_ns, status.st_nlink, path.is_file() and path.read_bytes())
    return found


@pytest.fixture(autouse=True)
def real(tmp_path, monkeypatch):
    """A folder of the user's, in the current directory, which must be the same after the test."""
    folder = tmp_path / "real"
    (folder / "empty").mkdir(parents=True)
    (folder / "file").write_text("precious")
    with closing(sqlite3.connect(folder / "rows.db")) as database:
        database.executescript("create table rows(value); insert into rows values (7)")
    monkeypatch.setenv("REAL", str(folder))
    before = describe(folder)
    yield folder
    assert describe(folder) == before


MAKE = "open('own', 'w').close(); "
CHANGES = [
    ("open(FILE, 'r+')", "writes", "file"),
    ("open(REAL + '/new', 'x')", "writes", "new"),
    ("os.open(FILE, os.O_RDONLY | os.O_TRUNC)", "writes", "file"),
    ("os.open(os.fsencode(FILE), os.O_WRONLY)", "writes", "file"),
    ("os.open('file', os.O_WRONLY, dir_fd=folder())", "writes", "file"),
    ("open(f'/dev/fd/{os.open(FILE, 0)}', 'r+')", "writes", "file"),
    ("os.truncate(FILE, 0)", "truncates", "file"),
    ("Path(FILE).unlink()", "removes", "file"),
    ("os.remove('file', dir_fd=folder())", "removes", "file"),
    ("os.rmdir(REAL + '/empty')", "removes", "empty"),
    ("shutil.rmtree(REAL + '/empty', ignore_errors=True)", "removes", "empty"),
    ("os.rename(FILE, 'own')", "moves", "file"),
    ("shutil.move(FILE, 'own')", "moves", "file"),
    (MAKE + "os.replace('own', FILE)", "moves a file to", "file"),
    (MAKE + "os.rename('own', 'file', dst_dir_fd=folder())", "moves a file to", "file"),
    ("os.link(FILE, 'own')", "makes a hard link to", "file"),
    ("os.symlink('own', REAL + '/new')", "creates", "new"),
    ("os.makedirs(REAL + '/new/deep')", "creates", "new"),
    ("os.makedirs(REAL + '/__pycache__')", "creates", "__pycache__"),
    ("os.mkfifo(REAL + '/new')", "writes", "new"),
    ("os.chmod(FILE, 0o600)", "changes the mode of", "file"),
    ("os.fchmod(os.open(FILE, 0), 0o600)", "changes the mode of", "file"),
    ("os.chown(FILE, -1, -1)", "changes the owner of", "file"),
    ("Path(FILE).touch()", "changes the times of", "file"),
    ("os.symlink(FILE, 'own'); open('own', 'w')", "writes", "file"),
    ("os.symlink(REAL + '/empty', 'own'); os.remove('own/../file')", "removes", "file"),
    ("os.remove('../' * 40 + FILE)", "removes", "file"),
    ("os.chdir(REAL); os.remove('file')", "removes", "file"),
    ("os.fchdir(folder()); open('file', 'r+')", "writes", "file"),
    ("tempfile.mkstemp(dir=REAL, prefix='new')", "writes", "new"),
    ("sqlite3.connect(REAL + '/rows.db')", "opens a database at", "rows.db"),
    ("sqlite3.connect(f'file:{REAL}/rows.db?mode=rw', uri=True)", "opens a database at", "rows.db"),
    ("sqlite3.connect('own').execute(f\"attach '{REAL}/rows.db' as other\")", "writes", "rows.db"),
    ("sqlite3.connect('own').execute('vacuum into ?', [REAL + '/new'])", "writes", "new"),
]
WRITES = [
    ("Path(FILE).write_text('lost')", "writes", "file"),
    ("open(FILE, 'a')", "writes", "file"),
    ("shutil.copyfile(__file__, FILE)", "writes", "file"),
    ("logging.FileHandler(FILE)", "writes", "file"),
    ("dbm.dumb.open(REAL + '/new')", "writes", "new"),
    ("shelve.open(REAL + '/new')", "", "new"),
]


def assert_refused(reply, line, verb, path):
    headline, shown = reply["error"].split("\n")
    assert headline.startswith(f"program.py:{line}: the program {verb}")
    assert "a path outside its directory" in headline
    assert shown.startswith(str(path))
    assert "relative path" in reply["instead"]


@thin(sample=10)
@pytest.mark.parametrize(("statement", "verb", "name"), CHANGES + WRITES)
def test_a_change_by_a_node_is_refused_even_if_it_catches_errors(start, real, statement, verb, name):
    assert_refused(start(program(in_node=statement)).give(0, "run"), NODE_LINE, verb, real / name)


def test_a_change_by_a_job_is_refused(start, real):
    nodes = start(program(in_node="await asyncio.to_thread(os.remove, FILE)"))
    nodes.give(0, "run")
    nodes.settle()
    assert_refused(nodes.last[0], NODE_LINE, "removes", real / "file")


@pytest.fixture
def simulate(run_quorate, tmp_path, monkeypatch):
    """Run a few walks of a command."""
    monkeypatch.chdir(tmp_path)

    def run(command):
        return run_quorate("simulate", "black_box.register", "--node", command, "--walks", "1", "--threads", "1")

    return run


@thin(sample=6)
@pytest.mark.parametrize(("statement", "verb", "name"), CHANGES)
def test_a_change_during_the_import_is_refused(start, real, statement, verb, name):
    assert_refused(start(program(statement)).last[0], IMPORT_LINE, verb, real / name)


@thin(sample=2)
@pytest.mark.parametrize(
    "command", ["PYTHON program.py", "PYTHON -u -W ignore program.py", "env A=1 PYTHON -m program", "./program.py"]
)
def test_a_module_before_the_import_of_the_package_is_guarded_too(simulate, real, command):
    write_adapter(program())
    Path("store.py").write_text("import os\nos.remove(os.environ['REAL'] + '/file')")
    Path("program.py").write_text(f"#!{PYTHON}\nimport store\n{Path('program.py').read_text()}")
    Path("program.py").chmod(0o755)
    done = simulate(command.replace("PYTHON", shlex.quote(PYTHON)))
    assert done.exit_code == 2
    assert done.stderr.startswith("error[node-error]: store.py:2: the program removes a path outside its directory")
    assert str(real / "file") in done.stderr
    assert "Traceback" not in done.stderr


IMPORTS = {
    "from quorate": "from quorate import asyncio_node",
    "in a list": "import time, quorate.asyncio_node; asyncio_node = quorate.asyncio_node",
    "in brackets": "from app import (\n    asyncio_node,\n)",
    "on a longer path": "import sys; sys.path.append('app'); import asyncio_node",
    "relative": "from .asyncio_node import node; from . import asyncio_node",
}


@thin("relative", "in a list")
@pytest.mark.parametrize("spelling", IMPORTS)
def test_every_import_of_the_package_is_guarded_from_the_start(simulate, real, spelling):
    write_adapter(program())
    os.renames("asyncio_node", "app/asyncio_node")
    source = Path("program.py").read_text()
    names = "Node, serve = asyncio_node.Node, asyncio_node.serve"
    source = source.replace("from asyncio_node import Node, Refused, serve", f"{IMPORTS[spelling]}\n{names}")
    Path("app/program.py").write_text(source)
    Path("app/__init__.py").write_text("import os\nos.remove(os.environ['REAL'] + '/file')")
    command = shlex.join([sys.executable, "-m", "app.program"])
    assert "__init__.py:2: the program removes a path outside its directory" in simulate(command).stderr
    Path("app/__init__.py").write_text("")
    assert "Program has no method" in simulate(command).stderr  # so it has been imported and started


def test_a_program_behind_a_shell_script_is_guarded_from_the_import_of_the_package(simulate):
    Path("run.sh").write_text(write_adapter(program("os.remove(FILE)")))
    done = simulate("sh run.sh")
    assert done.exit_code == 2
    assert done.stderr.startswith(f"error[node-error]: program.py:{IMPORT_LINE}: the program removes")


@thin(sample=3)
@pytest.mark.parametrize(
    ("statement", "value", "expected"),
    [
        ("Path('real/file').write_text('own')", "open('real/file').read()", "own"),
        ("os.remove('real/file')", "os.path.exists('real/file')", False),
        ("shutil.rmtree('real', ignore_errors=True); os.mkdir('real')", "os.listdir('real')", []),
        ("OLD = open('real/file').read()", "OLD", "precious"),
        ("OLD = open(f'../{Path(REAL).parent.name}/real/file').read()", "OLD", "precious"),
        ("DATA = sqlite3.connect('rows.db'); DATA.execute('create table t(a)')", "os.path.exists('rows.db')", True),
        ("DATA = tempfile.mkdtemp()", "[open(DATA + '/a', 'w').write('own'), os.listdir(DATA)]", [3, ["a"]]),
    ],
)
def test_the_import_has_its_own_current_directory(start, statement, value, expected):
    nodes = start(program(statement, f"self.seen = {value}"))
    assert (nodes.give(0, "run")["fields"]["seen"], nodes.warnings) == (expected, [])


def test_the_import_finds_a_module_in_the_parent_directory(start, tmp_path, monkeypatch):
    (tmp_path / "store.py").write_text("VALUE = 7")
    (tmp_path / "adapter").mkdir()
    monkeypatch.chdir(tmp_path / "adapter")
    nodes = start(program("import sys; sys.path.append('..'); import store", "self.seen = store.VALUE"))
    assert nodes.give(0, "run")["fields"]["seen"] == 7


@thin("*Lock*", sample=4)
@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("open(FILE).read()", "precious"),
        ("os.makedirs(REAL, exist_ok=True)", None),
        ("open(shutil.copy(FILE, 'own')).read()", "precious"),
        ("sorted(os.listdir(shutil.copytree(REAL, 'own')))", ["empty", "file", "rows.db"]),
        ("[os.symlink(REAL, 'own'), open('own/file').read(), os.remove('own')]", [None, "precious", None]),
        ("[os.makedirs('a/b'), os.rename('a/b', 'a/../c'), sorted(os.listdir())]", [None, None, ["a", "c"]]),
        ("list(sqlite3.connect(f'file:{REAL}/rows.db?immutable=1', uri=True).execute('select * from rows'))", [[7]]),
        ("sqlite3.connect(f'file:{REAL}/rows.db?mode=ro', uri=True).execute('select * from rows').fetchall()", [[7]]),
        ("sqlite3.connect('own').executescript('create table t(a); vacuum').fetchall()", []),
        ("sqlite3.connect('').executescript(SPILL).execute('select count(*) from t').fetchall()", [[1]]),
        ("len(shelve.open('own'))", 0),
        ("[open(name, 'w').write('\\n') for name in (os.devnull, '/dev/stdout', '/dev/stderr')]", [1, 1, 1]),
        ("tempfile.TemporaryFile().write(b'own')", 3),
        ("tempfile.TemporaryDirectory().cleanup()", None),
        ("__import__('multiprocessing').Lock().acquire()", True),
        ("__import__('multiprocessing').Event().is_set()", False),
    ],
)
def test_a_node_may_read_real_files_and_change_its_own(start, value, expected):
    spill = "SPILL = 'pragma cache_size = 1; create table t as select zeroblob(1000000)'"
    nodes = start(program(spill, f"self.seen = {value}"))
    assert (nodes.give(0, "run")["fields"]["seen"], nodes.warnings) == (expected, [])


def test_a_node_cannot_change_the_files_of_another(start):
    reply = start(program(in_node="open('../2/value', 'w')")).give(0, "run")
    assert_refused(reply, NODE_LINE, "writes", "../2/value")


@thin(sample=1)
@pytest.mark.parametrize(
    "statement",
    [
        "os.system('rm ' + FILE)",
        "subprocess.run(['rm', FILE])",
        "__import__('multiprocessing').get_context('spawn').Process(target=os.remove, args=[FILE]).start()",
    ],
)
def test_a_subprocess_of_the_import_is_refused(start, statement):
    error = start(program(statement)).last[0]["error"]
    assert error.startswith(f"program.py:{IMPORT_LINE}: the program starts a subprocess")


def test_the_import_may_ask_the_standard_library_about_the_machine(start):
    probe = "import ctypes.util, platform; ctypes.util.find_library('c'); platform.processor()"
    assert start(program(probe)).seen(0) == []


@pytest.mark.parametrize("path", ["FILE", "'real/file'"])
def test_an_exit_handler_changes_nothing(start, path):
    assert start(program(f"atexit.register(os.remove, {path})")).seen(0) == []


def test_neither_a_loss_of_power_nor_the_cleanup_follows_a_link(start):
    links = "os.remove('own'); os.symlink(FILE, 'own'); os.symlink(REAL, 'folder')"
    nodes = start(program(in_node=f"Path('own').write_text('unsynced'); {links}"))
    nodes.give(0, "run")
    nodes.disturb(0, "power_loss")
    assert nodes.give(0, "crash")["fields"]["seen"] == []
    nodes.restart()
    assert nodes.give(0, "run")["fields"]["seen"] == []


def test_nothing_is_left_in_the_scratch_folder_or_beside_the_program(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("PYTHONDONTWRITEBYTECODE", raising=False)
    Path("scratch").mkdir()
    Path("store.py").write_text("open('made', 'w').close()")
    command = shlex.split(write_adapter(program("import store")))
    subprocess.run(command, input=b"", env={**os.environ, "QUORATE_SCRATCH": str(tmp_path / "scratch")}, check=True)
    assert sorted(os.listdir()) == ["asyncio_node", "program.py", "real", "scratch", "store.py"]
    assert os.listdir("scratch") == []


def has_landlock():
    return sys.platform == "linux" and ctypes.CDLL(None).syscall(444, None, 0, 1) >= 3


@pytest.mark.skipif(not has_landlock(), reason="needs Landlock")
def test_the_kernel_stops_a_c_library_and_the_subprocess_of_a_library(start, tmp_path, monkeypatch):
    (tmp_path / "site-packages").mkdir()
    (tmp_path / "site-packages/library.py").write_text("import os; STATUS = os.system('rm \"$REAL/file\"')")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path / "site-packages"))
    calls = "[C.unlink(FILE.encode()), C.truncate(FILE.encode(), 0), C.mkdir(b'own', 0o700), library.STATUS > 0]"
    nodes = start(program("import ctypes, library; C = ctypes.CDLL(None)", f"self.seen = {calls}"))
    assert nodes.give(0, "run")["fields"]["seen"] == [-1, -1, 0, True]
