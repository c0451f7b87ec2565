"""Virtual time, and randomness that depends only on a node's inputs."""

import asyncio

from hypothesis import given
from hypothesis import strategies as st

from ..examples import examples


def test_every_clock_moves_by_the_wait_even_if_it_was_imported_first(start):
    nodes = start("""
        from datetime import datetime
        from time import monotonic, time_ns
        class Program(Node):
            wall = time.time
            async def main(self):
                self.first = self.read()
            def read(self):
                loop = asyncio.get_running_loop()
                return [monotonic(), self.wall(), time_ns() / 1e9, datetime.now().timestamp(), loop.time()]
            async def look(self):
                self.seen = [round(now - first, 3) for now, first in zip(self.read(), self.first)]
    """)
    nodes.wait(3_600_500)
    assert nodes.give(0, "look")["fields"]["seen"] == [3600.5] * 5


def test_timers_fire_at_their_own_times_and_the_next_is_reported(start):
    nodes = start("""
        class Program(Node):
            async def main(self):
                began = time.monotonic()
                while True:
                    await asyncio.sleep(0.3)
                    self.seen.append(round(time.monotonic() - began, 3))
    """)
    assert nodes.last[0]["timer"] == 300
    nodes.wait(1000)
    assert (nodes.seen(0), nodes.last[0]["timer"]) == ([0.3, 0.6, 0.9], 200)


def test_a_sleep_for_the_rest_of_a_period_ends(start):
    nodes = start("""
        class Program(Node):
            async def main(self):
                end = time.time() + 0.1
                while time.time() <= end:
                    await asyncio.sleep(end - time.time())
                self.seen.append("done")
    """)
    nodes.wait(101)
    assert nodes.seen(0) == ["done"]


def test_a_program_that_polls_with_sleep_zero_sees_time_and_inputs(start):
    nodes = start("""
        class Program(Node):
            async def main(self):
                end = time.monotonic() + 1
                while time.monotonic() < end or not self.seen:
                    await asyncio.sleep(0)
                self.seen.append("done")
            async def poke(self):
                self.seen.append("poked")
    """)
    nodes.give(0, "poke")
    assert nodes.seen(0) == ["poked"]
    nodes.wait(1000)
    assert (nodes.seen(0), nodes.seen(1)) == (["poked", "done"], [])


def test_a_blocking_sleep_holds_back_its_effects(start):
    nodes = start("""
        class Program(Node):
            async def main(self):
                self.udp, _ = await asyncio.get_running_loop().create_datagram_endpoint(asyncio.DatagramProtocol)
            async def block(self):
                time.sleep(5)
                self.seen.append("awake")
                self.udp.sendto(b"awake", (self.peers[0], 1))
    """)
    assert nodes.give(0, "block")["timer"] == 5000
    nodes.wait(4999)
    assert (nodes.seen(0), nodes.flight) == ([], [])
    nodes.wait(1)
    assert (nodes.seen(0), len(nodes.flight)) == (["awake"], 1)
    nodes.give(0, "block")
    assert nodes.give(0, "crash")["sent"] == []
    nodes.wait(5000)
    assert len(nodes.flight) == 2


def test_wall_clocks_agree_after_a_crash(start):
    nodes = start("""
        class Program(Node):
            async def main(self): pass
            def fields(self):
                return {"seen": round(time.time(), 4)}
    """)
    nodes.wait(1234)
    nodes.give(0, "crash")
    nodes.wait(10)
    assert nodes.seen(0) == nodes.seen(1) == 1_700_000_001.244


def test_the_wall_clock_never_goes_back_over_a_crash(start):
    nodes = start("class Program(Node):\n    async def main(self): self.seen = [time.time() for _ in range(100)]")
    readings = nodes.seen(0) + nodes.give(0, "crash")["fields"]["seen"]
    assert readings == sorted(set(readings))


def test_random_values_repeat_but_differ_between_nodes_and_restarts(start):
    source = """
        import secrets, uuid
        generator = random.Random()
        class Program(Node):
            async def main(self):
                self.seen = [random.random(), random.Random().random(), generator.random(), str(uuid.uuid4())]
                self.seen += [secrets.token_hex(4), os.getpid()]
    """
    nodes, again = start(source), start(source)
    first, other, restarted = nodes.seen(0), nodes.seen(1), nodes.give(0, "crash")["fields"]["seen"]
    assert first == again.seen(0)
    assert all(len(set(values)) == 3 for values in zip(first, other, restarted, strict=True))
    assert nodes.warnings == []


def test_sets_of_strings_and_tasks_have_one_order(start):
    source = """
        class Program(Node):
            async def main(self):
                done, _ = await asyncio.wait([asyncio.create_task(asyncio.sleep(0, n)) for n in range(20)])
                self.seen = [task.result() for task in done] + list(set("abcdefghijklmnop"))
    """
    assert start(source).seen(0) == start(source).seen(0)


TASKS = """
async def play(plans):
    seen, lock, queue = [], asyncio.Lock(), asyncio.Queue()
    async def follow(number, plan):
        for at, move in enumerate(plan):
            if move == "yield":
                await asyncio.sleep(0)
            elif move == "lock":
                async with lock:
                    await asyncio.sleep(0)
            elif move == "put":
                queue.put_nowait(number)
            elif move == "child":
                await asyncio.create_task(asyncio.sleep(0))
            elif move == "gather":
                await asyncio.gather(asyncio.sleep(0), asyncio.sleep(0))
            elif not queue.empty():
                seen.append(await queue.get())
            seen.append([number, at])
    await asyncio.gather(*(follow(number, plan) for number, plan in enumerate(plans)))
    return seen
"""

PLAYER = """
class Program(Node):
    async def main(self): pass
    async def play(self, plans):
        self.seen = await play(plans)
"""

MOVES = st.sampled_from(["yield", "lock", "put", "get", "child", "gather"])


def test_callbacks_run_in_the_order_of_asyncio(start):
    nodes, namespace = start(TASKS + PLAYER), {"asyncio": asyncio}
    exec(TASKS, namespace)

    @examples(40)
    @given(st.lists(st.lists(MOVES, max_size=5), max_size=4))
    def compare(plans):
        assert nodes.give(0, "play", plans=plans)["fields"]["seen"] == asyncio.run(namespace["play"](plans))

    compare()
