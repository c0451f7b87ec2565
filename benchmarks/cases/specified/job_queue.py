"""A queue of jobs in one broker, on a network that duplicates messages."""

from __future__ import annotations

from typing import Annotated

from quorate.invariants import ClientHistory, ClientOf, linearizable
from quorate.models.language import (
    AtMost,
    Cluster,
    Map,
    MessageSet,
    Process,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    every,
    fits,
    message,
    receive,
    record,
    require,
)


class Job(Symbol, size="jobs"):
    pass


Jobs = Annotated[list[Job], AtMost("operations")]
Serial = Annotated[int, Range(0, "operations")]


@record
class Put:
    job: Job


@record
class Take:
    pass


@record
class Answer:
    job: Job | None


class Queue:
    """The sequential object."""

    jobs: Jobs = []

    def put(self, m: Put) -> Answer:
        self.jobs.append(m.job)
        return Answer(None)

    def take(self, m: Take) -> Answer:
        if not self.jobs:
            return Answer(None)
        return Answer(self.jobs.pop(0))


@message
class Request:
    serial: Serial
    operation: Put | Take


@message
class Reply:
    serial: Serial
    answer: Answer


class Broker(Process):
    jobs: Jobs = durable([])
    served: Map[Ref[Client], Serial] = durable(every(0))

    @receive
    def on_request(self, m: Request, sender: Ref[Client]) -> None:
        require(self.is_new(m.serial, sender))
        self.served[sender] = m.serial
        job: Job | None = None
        if isinstance(m.operation, Put):
            self.jobs.append(m.operation.job)
        elif self.jobs:
            job = self.jobs.pop(0)
        self.send(sender, Reply(m.serial, Answer(job)))

    def is_new(self, serial: Serial, client: Ref[Client]) -> bool:
        return serial > self.served[client]


class Client(ClientOf[Queue]):
    serial: Serial = durable(0)
    is_waiting: bool = durable(False)

    @action
    def begin(self, operation: Put | Take) -> None:
        require(not self.is_waiting)
        self.is_waiting = True
        self.serial += 1
        self.invoke(operation)
        self.broadcast(Request(self.serial, operation), to=Broker)

    @receive
    def on_reply(self, m: Reply) -> None:
        require(self.is_waiting and m.serial == self.serial)
        self.is_waiting = False
        self.respond(m.answer)


class JobQueue(ClientHistory[Client]):
    """Correct: the broker ignores a request that it has served."""

    brokers: Cluster[Broker] = cluster(1)
    clients: Cluster[Client] = cluster(2)
    jobs: int = 2
    operations: int = 2
    network = MessageSet()
    invariants = (linearizable,)

    @fits
    def has_one_broker(self) -> bool:
        """The broker is not replicated."""
        return len(self.brokers) == 1


class RepeatingBroker(Broker):
    def is_new(self, serial: Serial, client: Ref[Client]) -> bool:
        return serial >= self.served[client]


class ServesTwice(JobQueue):
    """Wrong: a duplicate of the latest request is served again."""

    brokers: Cluster[RepeatingBroker] = cluster(1)
