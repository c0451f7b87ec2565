"""The faults of sockets, files and jobs, and the claims of an adapter."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.asyncio_node import disturbances
from quorate.checker.semantics import node_faults

from ..examples import examples
from ..tiers import thin

STREAMS = """
    class Program(Node):
        async def main(self):
            await asyncio.start_server(self.handle, self.host, 80)
        async def handle(self, reader, writer):
            while data := await reader.read(100):
                self.seen.append(data.decode())
            self.seen.append("end")
        async def open(self, to=1):
            try:
                self.reader, self.writer = await asyncio.open_connection(self.hosts[to], 80)
                await self.reader.read()
            except OSError as error:
                self.seen.append(type(error).__name__)
        async def send(self, texts):
            for text in texts:
                self.writer.write(text.encode())
"""


def opened(start):
    nodes = start(STREAMS)
    nodes.give(0, "open")
    nodes.settle()
    return nodes


def test_the_node_and_the_checker_know_the_same_faults():
    assert disturbances.FAULTS == node_faults.FAULTS


def test_a_write_is_split_where_the_step_says_and_only_in_the_next_input(start):
    nodes = opened(start)
    for at in (1, 2, 3, 4):
        nodes.disturb(0, "split_write", at)
        assert nodes.give(0, "send", texts=["abcdef"])["chances"]["split_write"] == min(at, 3)
    nodes.give(0, "send", texts=["gh", "ij"])
    nodes.settle()
    assert nodes.seen(1) == ["a", "bcdef", "abc", "def", "abcde", "f", "abcdef", "gh", "ij"]


def test_writes_that_have_arrived_can_be_read_at_once(start):
    nodes = opened(start)
    nodes.give(0, "send", texts=["a", "b", "c"])
    first = nodes.flight.pop(0)
    nodes.settle()
    nodes.disturb(1, "joined_read")
    assert nodes.deliver(*first)["fields"]["seen"] == ["abc"]


def test_a_refusal_strikes_only_between_nodes(start):
    nodes = start(STREAMS)
    for to in (0, 1):
        nodes.disturb(0, "refusal")
        nodes.give(0, "open", to=to)
    assert nodes.seen(0) == ["ConnectionRefusedError"]


@pytest.mark.parametrize(("moment", "read"), [("write", ["a"]), ("read", []), ("wait", ["a"])])
def test_both_ends_learn_of_a_reset_and_a_handler_may_end_with_it(start, moment, read):
    nodes = opened(start)
    if moment != "wait":
        nodes.disturb(int(moment == "read"), "reset")
    nodes.give(0, "send", texts=["a"])
    nodes.settle()
    if moment == "wait":
        nodes.disturb(1, "reset")
        nodes.wait(1)
        nodes.settle()
    assert (nodes.seen(0), nodes.seen(1), nodes.warnings) == (["ConnectionResetError"], read, [])
    assert "ConnectionResetError ends the handler" in nodes.notes[0]


def test_no_fault_changes_the_bytes_of_a_stream(start):
    nodes = start(STREAMS)
    faults = st.sampled_from(["split_write", "joined_read", "reset"])

    @examples(25)
    @given(st.lists(st.lists(st.text("abc", max_size=5), max_size=3), max_size=3), faults, st.randoms())
    def run(batches, fault, random):
        nodes.restart()
        nodes.give(0, "open")
        for texts in batches:
            nodes.disturb(0, fault, random.randint(1, 4))
            nodes.give(0, "send", texts=texts)
        while nodes.flight:
            sender, message = nodes.flight.pop(random.randrange(len(nodes.flight)))
            nodes.disturb(message["to"], fault, random.randint(1, 4))
            nodes.deliver(sender, message)
        written, read = "".join(text for texts in batches for text in texts), "".join(nodes.seen(1))
        assert read == written or (written.startswith(read) and nodes.seen(0) == ["ConnectionResetError"])

    run()


def test_a_result_can_come_late_but_one_worker_keeps_the_order(start):
    nodes = start("""
        from concurrent.futures import ThreadPoolExecutor
        class Program(Node):
            async def main(self):
                self.pool = ThreadPoolExecutor(1)
            async def work(self, job):
                await asyncio.get_running_loop().run_in_executor(self.pool, self.seen.append, f"runs {job}")
                self.seen.append(f"ends {job}")
    """)
    for job in (1, 2):
        nodes.give(0, "work", job=job)
    nodes.disturb(0, "late_result")
    assert nodes.deliver(*nodes.flight.pop(0))["fields"]["seen"] == ["runs 1"]
    nodes.settle()
    assert nodes.seen(0) == ["runs 1", "ends 1", "runs 2", "ends 2"]


FILES = """
    from pathlib import Path
    def write(name, text, mode="w", syncs=True):
        with open(name, mode) as file:
            file.write(text)
            file.flush()
            if syncs:
                os.fsync(file)
    class Program(Node):
        async def main(self):
            self.seen = {str(path): path.read_text() for path in Path().rglob("*") if path.is_file()}
        async def run(self, code):
            exec(code)
            self.seen = "done"
"""

ATOMIC = "write('new', '2'); os.replace('new', 'data')"


def after_crash(nodes, code, at=None, *, loses_power=False):
    nodes.restart()
    nodes.give(0, "run", code="write('data', '1')")
    if at:
        nodes.disturb(0, "crash_in_write", at)
    nodes.give(0, "run", code=code)
    if loses_power:
        nodes.disturb(0, "power_loss")
    return nodes.give(0, "crash")["fields"]["seen"]


def test_a_crash_can_come_between_any_two_changes_of_files(start):
    nodes = start(FILES)
    assert [after_crash(nodes, "write('data', '2')", at) for at in (1, 2)] == [{"data": ""}, {"data": "2"}]
    assert [after_crash(nodes, ATOMIC, at) for at in (1, 2, 3, 4)] == [
        {"data": "1", "new": ""},
        {"data": "1", "new": "2"},
        {"data": "1", "new": "2"},
        {"data": "2"},
    ]


def test_a_stopped_node_goes_on_unless_a_crash_follows(start):
    nodes = start(FILES)
    nodes.disturb(0, "crash_in_write")
    stopped = nodes.give(0, "run", code="write('data', '2', 'x')")
    assert stopped["fields"]["seen"] == {}
    assert stopped["sent"][0]["body"] == {"type": "fault", "effect": "stops after creating data", "in": "program.py:5"}
    assert nodes.give(0, "wait", milliseconds=1)["fields"]["seen"] == "done"
    assert nodes.give(0, "crash")["fields"]["seen"] == {"data": "2"}


def test_a_node_can_stop_while_it_restarts(start):
    nodes = start(FILES.replace("        async def run", "            write('data', '1')\n        async def run"))
    nodes.disturb(0, "crash_in_write")
    nodes.give(0, "crash")
    assert nodes.give(0, "crash")["fields"]["seen"] == {"data": ""}


def test_a_loss_of_power_leaves_what_was_synced(start):
    nodes = start(FILES)
    cases = {
        ATOMIC: {"data": "2"},
        ATOMIC.replace("'2'", "'2', syncs=False"): {"data": ""},
        "write('data', '2', 'a'); write('data', '3', 'a', False)": {"data": "12"},
        "write('data', '2', 'a', False); os.sync()": {"data": "12"},
        "write('data', '2', 'a', False); os.fdatasync(os.open('data', os.O_RDONLY))": {"data": "12"},
        "os.write(os.open('data', os.O_WRONLY | os.O_SYNC), b'2')": {"data": "2"},
        "os.mkdir('a'); write('a/b', '2', syncs=False); os.rename('a', 'c')": {"data": "1", "c/b": ""},
        "file = open('data', 'rb'); write('data', '2', syncs=False); os.remove('data')": {},
    }
    assert {code: after_crash(nodes, code, loses_power=True) for code in cases} == cases


def test_a_killed_process_syncs_nothing(start):
    nodes = start(FILES)
    assert after_crash(nodes, "write('data', '2', syncs=False)") == {"data": "2"}
    nodes.disturb(0, "power_loss")
    assert nodes.give(0, "crash")["fields"]["seen"] == {"data": "1"}


def test_a_file_that_is_opened_at_import_can_lose_its_writes(start):
    nodes = start(FILES.replace("    class Program", "    journal = open('journal', 'a')\n    class Program"))
    assert after_crash(nodes, "print(1, file=journal, flush=True)", loses_power=True) == {"data": "1", "journal": ""}


@thin(sample=2)
@pytest.mark.parametrize(
    ("members", "what"),
    [
        ("excluded_faults = 'reset'", "Program.excluded_faults is 'reset'"),
        ("excluded_faults = ('resets',)", "Program.excluded_faults is ('resets',)"),
        ("survives_power_loss = 'yes'", "Program.survives_power_loss is 'yes'"),
        ("survives_power_loss = True; excluded_faults = ['power_loss']", "Program sets survives_power_loss"),
        ("recovers_within = 0", "Program.recovers_within is 0"),
        ("recovers_within = '5s'", "Program.recovers_within is '5s'"),
    ],
)
def test_a_wrong_claim_is_an_error(start, members, what):
    reply = start(f"class Program(Node):\n    {members}\n    async def main(self): pass").last[0]
    assert reply["error"].startswith(what)
