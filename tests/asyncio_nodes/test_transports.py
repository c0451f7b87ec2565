"""TCP, UDP, calls and jobs on a network that reorders and repeats, and what a crash leaves of them."""

from hypothesis import given
from hypothesis import strategies as st

from ..examples import examples

ECHO = """
    class Program(Node):
        async def main(self):
            await asyncio.start_server(self.handle, self.host, 80)
        async def handle(self, reader, writer):
            while data := await reader.read(3):
                writer.write(data)
            writer.close()
        async def talk(self, writes, to=1):
            reader, writer = await asyncio.open_connection(self.hosts[to], 80)
            for text in writes:
                writer.write(text.encode("latin-1"))
                await writer.drain()
            writer.write_eof()
            self.seen.append((await reader.read()).decode("latin-1"))
            writer.close()
        async def hold(self):
            self.reader, self.writer = await asyncio.open_connection(self.peers[0], 80)
        async def poke(self):
            self.writer.write(b"x")
        async def listen(self):
            try:
                self.seen.append((await self.reader.read()).decode())
                self.writer.write(b"x")
                await self.writer.wait_closed()
            except ConnectionResetError:
                self.seen.append("reset")
"""


def test_a_stream_has_its_bytes_once_and_in_order_whatever_the_network_does(start):
    nodes = start(ECHO)
    texts = st.lists(st.text(st.characters(max_codepoint=255), max_size=6), max_size=4)

    @examples(25)
    @given(texts, texts, st.randoms(use_true_random=False))
    def run(first, second, random):
        nodes.restart()
        nodes.give(0, "talk", writes=first)
        nodes.give(0, "talk", writes=second, to=random.choice((0, 1)))
        delivered = []
        while nodes.flight:
            delivered.append(nodes.flight.pop(random.randrange(len(nodes.flight))))
            nodes.deliver(*delivered[-1])
            nodes.deliver(*random.choice(delivered))
        assert sorted(nodes.seen(0)) == sorted(["".join(first), "".join(second)])
        assert nodes.warnings == []

    run()


def test_a_crash_closes_a_connection_and_later_data_resets_it(start):
    nodes = start(ECHO)
    nodes.give(0, "hold")
    nodes.give(0, "listen")
    nodes.settle()
    nodes.give(1, "crash")
    nodes.settle()
    assert nodes.seen(0) == ["", "reset"]


def test_a_restarted_node_does_not_accept_an_old_connection_again(start):
    nodes = start(ECHO)
    nodes.give(0, "talk", writes=["a"])
    (opening,) = nodes.flight
    nodes.settle()
    nodes.give(1, "crash")
    assert nodes.deliver(*opening)["sent"] == []


def test_a_connection_waits_for_its_listener(start):
    nodes = start(ECHO.replace("await asyncio.start_server", "await asyncio.sleep(1); await asyncio.start_server"))
    nodes.give(0, "talk", writes=["late"])
    nodes.settle()
    nodes.wait(1000)
    nodes.settle()
    assert nodes.seen(0) == ["late"]


DATAGRAMS = """
    class Program(Node, asyncio.DatagramProtocol):
        async def main(self):
            loop = asyncio.get_running_loop()
            self.udp, _ = await loop.create_datagram_endpoint(lambda: self, local_addr=(self.host, 9))
        def datagram_received(self, data, address):
            self.seen.append([data.decode(), *address])
        async def ping(self):
            self.udp.sendto(b"ping", (self.peers[0], 9))
"""


def test_a_datagram_arrives_at_most_twice_or_as_the_class_says(start):
    for source, copies in ((DATAGRAMS, 2), (DATAGRAMS + "        datagram_copies = 1", 1)):
        nodes = start(source)
        nodes.give(0, "ping")
        nodes.flight *= 3
        nodes.settle()
        assert nodes.seen(1) == [["ping", "192.0.2.1", 9]] * copies


CALLS = """
    class Program(Node):
        async def main(self): pass
        async def answer(self, method, seconds):
            self.seen.append(method)
            await asyncio.sleep(seconds)
            return 1 // seconds
        async def ask(self, seconds):
            try:
                self.seen.append(await self.call(self.peers[0], "nap", seconds=seconds))
            except ConnectionError as error:
                self.seen.append(str(error))
"""


def test_a_call_runs_once_even_across_a_crash(start):
    nodes = start(CALLS)
    nodes.give(0, "ask", seconds=1)
    (call,) = nodes.flight
    nodes.flight *= 2
    nodes.settle()
    nodes.wait(1000)
    nodes.settle()
    assert (nodes.seen(0), nodes.seen(1)) == ([1], ["nap"])
    nodes.give(1, "crash")
    assert nodes.deliver(*call)["fields"]["seen"] == []


def test_a_call_fails_if_its_handler_raises_or_crashes(start):
    nodes = start(CALLS)
    nodes.give(0, "ask", seconds=0)
    nodes.give(0, "ask", seconds=1)
    nodes.settle()
    nodes.give(1, "crash")
    nodes.settle()
    assert nodes.seen(0) == ["the handler raised ZeroDivisionError", "the node crashed"]
    assert [text.partition(" is not")[0] for text in nodes.warnings] == ["program.py:8: ZeroDivisionError"]


JOBS = """
    from concurrent.futures import ThreadPoolExecutor
    class Program(Node):
        async def main(self):
            await asyncio.to_thread(self.seen.append, "loaded")
        async def work(self, workers):
            executor = ThreadPoolExecutor(workers) if workers else None
            for number in range(2):
                asyncio.get_running_loop().run_in_executor(executor, self.seen.append, number)
"""


def test_jobs_end_in_any_order_except_on_one_worker(start):
    nodes = start(JOBS)
    for workers, order in ((None, [1, 0]), (2, [1, 0]), (1, [0, 1])):
        nodes.restart()
        nodes.give(0, "work", workers=workers)
        assert nodes.seen(0) == ["loaded"]
        nodes.flight.reverse()
        nodes.settle()
        assert nodes.seen(0) == ["loaded", *order]


def test_a_crash_loses_pending_jobs(start):
    nodes = start(JOBS)
    nodes.give(0, "work", workers=None)
    nodes.give(0, "crash")
    nodes.settle()
    assert nodes.seen(0) == ["loaded"]


def test_only_written_files_and_the_disk_outlive_a_crash(start):
    nodes = start("""
        import sqlite3
        cache = {"nested": []}
        class Program(Node):
            async def main(self):
                self.database = sqlite3.connect("data.db")
                self.database.execute("create table if not exists rows (value)")
                self.seen = {name: open(name).read() for name in os.listdir() if name.endswith(".txt")}
                self.seen |= {"cache": len(cache["nested"]), "disk": dict(self.disk)}
                self.seen["rows"] = self.database.execute("select * from rows").fetchall()
                try:
                    await asyncio.Event().wait()
                finally:
                    open("finally.txt", "w").close()
            async def change(self):
                cache["nested"].append(1)
                self.disk["key"] = 1
                with open("closed.txt", "w") as file:
                    file.write("kept")
                self.file = open("buffered.txt", "w")
                self.file.write("lost")
                self.database.execute("insert into rows values (1)")
                self.database.commit()
                self.database.execute("insert into rows values (2)")
    """)
    nodes.give(0, "change")
    kept = {"closed.txt": "kept", "buffered.txt": "", "cache": 0, "disk": {"key": 1}, "rows": [[1]]}
    assert nodes.give(0, "crash")["fields"]["seen"] == kept
    assert nodes.give(1, "crash")["fields"]["seen"] == {"cache": 0, "disk": {}, "rows": []}
