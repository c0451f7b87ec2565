"""Small programs that must give one result on asyncio's own loop and in a simulated node. They use only loopback."""

import asyncio
import contextvars
import datetime
import os
import pickle
import signal
import socket
import time
from concurrent.futures import ThreadPoolExecutor

HERE = "127.0.0.1"

PROBES = {}

label = contextvars.ContextVar("label", default="none")


def probe(function):
    PROBES[function.__name__] = function
    return function


async def describe(name):
    """Return the result of a probe as text, or the class of its exception."""
    try:
        async with asyncio.timeout(30):
            return repr(await PROBES[name]())
    except Exception as error:
        return f"fails with {type(error).__name__}"


def error_of(function, *arguments):
    try:
        function(*arguments)
    except Exception as error:
        return type(error).__name__
    return None


async def error_in(awaitable):
    (outcome,) = await asyncio.gather(awaitable, return_exceptions=True)
    return type(outcome).__name__


async def pause():
    await asyncio.sleep(0.03)


def port_of(server):
    return server.sockets[0].getsockname()[1]


async def shout(reader, writer):
    writer.write((await reader.readline()).upper())
    writer.close()


async def exchange(port):
    reader, writer = await asyncio.open_connection(HERE, port)
    writer.write(b"word\n")
    answer = await reader.read()
    writer.close()
    return answer


class Recorder(asyncio.Protocol, asyncio.DatagramProtocol):
    """A protocol that lists its callbacks, and lets a test wait for them."""

    def __init__(self):
        self.events = []
        self._changed = asyncio.Event()

    def note(self, event):
        self.events.append(event)
        self._changed.set()

    async def until(self, count):
        while len(self.events) < count:
            self._changed.clear()
            await self._changed.wait()
        return self.events

    def connection_made(self, transport):
        self.transport = transport
        self.note(("made", label.get()))

    def data_received(self, data):
        self.note((data, label.get()))

    def datagram_received(self, data, address):
        self.note((data, label.get()))

    def eof_received(self):
        self.note("end")

    def error_received(self, error):
        self.note(type(error).__name__)

    def connection_lost(self, error):
        self.note(("lost", type(error).__name__))


async def connect_pair(served=None):
    """Return a server, and the protocols at both ends of a connection to it."""
    loop, served = asyncio.get_running_loop(), served or Recorder()
    server = await loop.create_server(lambda: served, HERE, 0)
    _, client = await loop.create_connection(Recorder, HERE, port_of(server))
    await served.until(1)
    return server, served, client


async def open_datagrams(**addresses):
    _, protocol = await asyncio.get_running_loop().create_datagram_endpoint(Recorder, **addresses)
    return protocol, protocol.transport.get_extra_info("sockname")[1]


@probe
async def no_duration_is_zero():
    clocks = time.monotonic, time.monotonic_ns, time.perf_counter, time.time, time.time_ns, datetime.datetime.now
    server = await asyncio.start_server(shout, HERE, 0)
    before = [clock() for clock in clocks]
    await exchange(port_of(server))
    return [clock() > earlier for clock, earlier in zip(clocks, before, strict=True)]


@probe
async def a_duration_within_a_callback_is_not_zero():
    before = time.monotonic(), time.time(), time.time_ns()
    sum(range(10_000))
    return time.monotonic() > before[0], time.time() > before[1], time.time_ns() > before[2]


@probe
async def all_clocks_tell_one_time():
    year, start = str(time.localtime(time.time()).tm_year), time.clock_gettime_ns(time.CLOCK_MONOTONIC)
    await pause()
    texts = time.strftime("%Y"), time.ctime(), time.asctime(), str(datetime.date.today())
    has_moved = time.clock_gettime_ns(time.CLOCK_MONOTONIC) - start > 2e7
    return [year in text for text in texts], has_moved, abs(time.clock_gettime(time.CLOCK_REALTIME) - time.time()) < 9


@probe
async def dates_keep_their_classes():
    now = datetime.datetime.now()
    days = now.date(), datetime.date.today(), datetime.date.min
    kinds = isinstance(now, datetime.date), issubclass(datetime.datetime, datetime.date)
    return kinds, [(isinstance(day, datetime.date), pickle.loads(pickle.dumps(day)) == day) for day in days]


@probe
async def a_job_sees_its_own_sleep():
    def measure():
        start = time.monotonic()
        time.sleep(0.03)
        return time.monotonic() - start > 0.02

    return await asyncio.to_thread(measure), error_of(time.sleep, -1)


@probe
async def a_job_has_no_loop_and_only_to_thread_passes_the_context():
    loop = asyncio.get_running_loop()
    label.set("caller")
    in_job = await asyncio.to_thread(error_of, asyncio.get_running_loop)
    return in_job, await asyncio.to_thread(label.get), await loop.run_in_executor(None, label.get)


@probe
async def a_job_that_waits_for_a_worker_can_be_cancelled():
    loop, pool, ran = asyncio.get_running_loop(), ThreadPoolExecutor(2), []
    busy = [loop.run_in_executor(pool, time.sleep, 0.5) for _ in range(2)]
    loop.run_in_executor(pool, ran.append, "withdrawn").cancel()
    await asyncio.gather(*busy, loop.run_in_executor(pool, ran.append, "kept"))
    pool.shutdown()
    return ran, error_of(loop.run_in_executor, pool, int)


@probe
async def one_worker_ends_its_jobs_in_order():
    loop, pool, ended = asyncio.get_running_loop(), ThreadPoolExecutor(1), []
    jobs = [loop.run_in_executor(pool, time.sleep, seconds) for seconds in (0.03, 0)]
    for number, job in enumerate(jobs):
        job.add_done_callback(lambda _, number=number: ended.append(number))
    await asyncio.gather(*jobs)
    return ended


@probe
async def abandoned_generators_are_closed():
    closed = []

    async def numbers(name):
        try:
            yield 1
        finally:
            await asyncio.sleep(0)
            closed.append(name)

    await anext(numbers("dropped"))
    await pause()
    kept = numbers("kept")
    await anext(kept)
    await asyncio.get_running_loop().shutdown_asyncgens()
    return closed


@probe
async def a_task_factory_makes_the_tasks():
    loop, made = asyncio.get_running_loop(), []

    def factory(loop, coroutine, **options):
        made.append(coroutine.__name__)
        return asyncio.Task(coroutine, loop=loop, **options)

    loop.set_task_factory(factory)
    await (task := asyncio.create_task(pause(), name="short"))
    return list(made), task.get_name(), loop.get_task_factory() is factory


@probe
async def eager_tasks_start_at_once():
    async def nothing():
        pass

    is_done = asyncio.create_task(nothing(), eager_start=True).done()
    asyncio.get_running_loop().set_task_factory(asyncio.eager_task_factory)
    return is_done, asyncio.create_task(nothing()).done()


@probe
async def a_failed_task_may_be_awaited_much_later():
    async def fail():
        raise TimeoutError

    task = asyncio.create_task(fail())
    for _ in range(25):
        await asyncio.sleep(0.002)
    return await error_in(task)


@probe
async def only_a_present_signal_handler_is_removed():
    loop = asyncio.get_running_loop()
    loop.add_signal_handler(signal.SIGUSR1, int)
    return loop.remove_signal_handler(signal.SIGUSR1), loop.remove_signal_handler(signal.SIGUSR1)


@probe
async def other_tasks_run_while_a_connection_opens():
    server, order = await asyncio.start_server(shout, HERE, 0), []
    asyncio.get_running_loop().call_soon(order.append, "other")
    _, writer = await asyncio.open_connection(HERE, port_of(server))
    writer.close()
    return [*order, "opened"]


@probe
async def a_port_without_a_listener_refuses():
    with socket.socket() as holder:
        holder.bind((HERE, 0))
        return await error_in(asyncio.open_connection(HERE, holder.getsockname()[1]))


@probe
async def an_address_is_required():
    loop = asyncio.get_running_loop()
    return await error_in(loop.create_connection(Recorder)), await error_in(loop.create_server(Recorder))


@probe
async def callbacks_have_the_context_of_the_server():
    label.set("server")
    served, loop = Recorder(), asyncio.get_running_loop()
    server = await loop.create_server(lambda: served, HERE, 0)
    label.set("client")
    transport, client = await loop.create_connection(Recorder, HERE, port_of(server))
    transport.write(b"a")
    await served.until(2)
    served.transport.write(b"b")
    return list(served.events), list(await client.until(2))


@probe
async def a_paused_transport_hears_of_no_end():
    class Pausing(Recorder):
        def data_received(self, data):
            self.transport.pause_reading()
            super().data_received(data)

    _, served, client = await connect_pair(Pausing())
    client.transport.write(b"a")
    client.transport.close()
    await served.until(2)
    await pause()
    paused = list(served.events), served.transport.is_reading()
    served.transport.resume_reading()
    return paused, await served.until(4)


@probe
async def nothing_may_be_written_after_the_end():
    _, _, client = await connect_pair()
    transport = client.transport
    wrong_type = error_of(transport.write, "text")
    transport.write_eof()
    after_end = error_of(transport.write, b"a"), error_of(transport.write, b"")
    transport.close()
    return wrong_type, after_end, error_of(transport.write, b"a"), transport.is_closing()


@probe
async def an_error_of_the_system_in_a_callback_closes_quietly():
    class Failing(Recorder):
        def data_received(self, data):
            raise BrokenPipeError

    _, served, client = await connect_pair(Failing())
    client.transport.write(b"a")
    return await served.until(2)


@probe
async def another_error_in_a_callback_is_logged():
    class Failing(Recorder):
        def eof_received(self):
            raise ValueError

    _, served, client = await connect_pair(Failing())
    client.transport.write_eof()
    return await served.until(2)


@probe
async def an_error_in_connection_made_is_only_logged():
    class Failing(Recorder):
        def connection_made(self, transport):
            super().connection_made(transport)
            raise ValueError

    _, served, _ = await connect_pair(Failing())
    return served.events[0]


@probe
async def limits_and_options_are_kept():
    _, _, client = await connect_pair()
    transport, limits = client.transport, [client.transport.get_write_buffer_limits()]
    transport.set_write_buffer_limits(high=100)
    own = transport.get_extra_info("socket")
    own.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    limits += [transport.get_write_buffer_limits(), error_of(transport.set_write_buffer_limits, 1, 2)]
    return limits, bool(own.getsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE)), own.type == socket.SOCK_STREAM


@probe
async def a_closed_server_keeps_its_connections():
    server, served, client = await connect_pair()
    taken = await error_in(asyncio.get_running_loop().create_server(Recorder, HERE, port_of(server)))
    server.close()
    closed = asyncio.create_task(server.wait_closed())
    client.transport.write(b"a")
    await served.until(2)
    await pause()
    seen = isinstance(server, asyncio.Server), server.sockets, server.is_serving(), closed.done()
    client.transport.close()
    await closed
    return taken, seen, await error_in(server.serve_forever())


@probe
async def a_server_can_close_its_clients():
    server, _, client = await connect_pair()
    server.close_clients()
    return await client.until(3)


@probe
async def a_server_may_start_later():
    server = await asyncio.start_server(shout, HERE, 0, start_serving=False)
    early = server.is_serving(), await error_in(exchange(port_of(server)))
    serving = asyncio.create_task(server.serve_forever())
    await pause()
    answer = await exchange(port_of(server))
    serving.cancel()
    return early, answer, await error_in(serving), server.is_serving()


@probe
async def prepared_sockets_work():
    listener = socket.create_server((HERE, 0))
    client = socket.socket()
    client.setblocking(False)
    await asyncio.get_running_loop().sock_connect(client, listener.getsockname())
    await asyncio.start_server(shout, sock=listener)
    reader, writer = await asyncio.open_connection(sock=client)
    writer.write(b"word\n")
    return await reader.read()


@probe
async def datagrams_have_limits():
    label.set("receiver")
    receiver, port = await open_datagrams(local_addr=(HERE, 0))
    label.set("sender")
    sender, own_port = await open_datagrams(remote_addr=(HERE, port))
    sendto = sender.transport.sendto
    errors = error_of(sendto, "text"), error_of(sendto, b"a", (HERE, own_port))
    for data in (bytes(65_508), b"", b"last"):
        sendto(data)
    while receiver.events[-1][0] != b"last":
        await receiver.until(len(receiver.events) + 1)
    return errors, list(sender.events), list(receiver.events)


@probe
async def a_connected_endpoint_hears_that_its_peer_has_closed():
    receiver, port = await open_datagrams(local_addr=(HERE, 0))
    sender, _ = await open_datagrams(remote_addr=(HERE, port))
    receiver.transport.close()
    await receiver.until(2)
    sender.transport.sendto(b"a")
    return await sender.until(2)


@probe
async def a_prepared_socket_takes_datagrams():
    prepared = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    prepared.bind((HERE, 0))
    receiver, port = await open_datagrams(sock=prepared)
    receiver.transport.sendto(b"a", (HERE, port))
    return await receiver.until(2), receiver.transport.get_extra_info("socket").type == socket.SOCK_DGRAM


@probe
async def a_closed_file_cannot_be_synced():
    descriptor = os.open("file", os.O_WRONLY | os.O_CREAT)
    os.fsync(descriptor)
    os.close(descriptor)
    return error_of(os.fsync, descriptor)
