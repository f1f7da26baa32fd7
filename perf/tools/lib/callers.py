"""Callers of a service, and the service: an echo that checks every byte. Shared by the scripts of this folder."""
from __future__ import annotations

import dataclasses
import multiprocessing
import os
import resource
import select
import socket
import time

BACKLOG = 4096
PIECE = 1 << 16

# Each connection sends this text over and over, from an offset of its own. So foreign, lost and repeated bytes show.
TEXT = os.urandom(1 << 16) * 3
PERIOD = 1 << 16
QUESTIONS_EVERY_S = 0.2
BULK_BYTES = 1 << 20
LAST_ANSWERS_S = 60


def raise_descriptor_limit() -> None:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))


def receive_text(connection: socket.socket, done: int, end: int) -> None:
    """Reads the repeated TEXT between two offsets. Raises an OSError unless exactly that comes."""
    while done < end:
        data = connection.recv(min(PERIOD, end - done))
        if not data or data != TEXT[done % PERIOD : done % PERIOD + len(data)]:
            raise ConnectionError("wrong bytes" if data else "closed")
        done += len(data)


class EchoService:
    """Sends back what it gets, in a process of its own. Use it in a with statement."""

    def __init__(self, host: str = "127.0.0.1") -> None:
        self.listener = socket.create_server((host, 0), backlog=BACKLOG)
        self.port = self.listener.getsockname()[1]
        self.address = f"{host}:{self.port}"
        self.process = multiprocessing.Process(target=self.serve, daemon=True)

    def __enter__(self) -> EchoService:
        self.process.start()
        self.listener.close()
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.join()

    def serve(self) -> None:
        events = select.epoll()
        self.listener.setblocking(False)
        events.register(self.listener, select.EPOLLIN)
        connections: dict[int, socket.socket] = {}
        unsent: dict[int, bytes] = {}
        while True:
            for number, _ in events.poll():
                if number == self.listener.fileno():
                    self.accept(events, connections)
                    continue
                connection = connections[number]
                try:
                    data = unsent.pop(number, b"") or connection.recv(PIECE)
                    sent = connection.send(data) if data else 0
                except BlockingIOError:
                    sent = 0
                except OSError:
                    data = b""
                if not data:
                    del connections[number]
                    connection.close()
                elif sent < len(data):
                    unsent[number] = data[sent:]
                    events.modify(number, select.EPOLLOUT)
                else:
                    events.modify(number, select.EPOLLIN)

    def accept(self, events: select.epoll, connections: dict[int, socket.socket]) -> None:
        try:
            while True:
                connection, _ = self.listener.accept()
                connection.setblocking(False)
                connections[connection.fileno()] = connection
                events.register(connection, select.EPOLLIN)
        except BlockingIOError:
            pass


class Caller:
    """One connection. It asks, and waits for the answer before it asks again."""

    def __init__(self, address: tuple[str, int], number: int, every_s: float, size: int = 64) -> None:
        self.socket = socket.socket()
        self.socket.setblocking(False)
        self.socket.connect_ex(address)
        self.every_s = every_s  # between two questions
        self.size = size
        self.position = number * 97 % PERIOD  # of the next byte to receive
        self.unsent = 0
        self.missing = 0
        self.asked_s = time.monotonic()
        self.slowest_s = 0.0
        self.answers = 0
        self.received = 0
        self.ask()

    def ask(self) -> None:
        self.asked_s = time.monotonic()
        self.unsent = self.missing = self.size

    def send(self) -> None:
        start = (self.position + self.missing - self.unsent) % PERIOD
        self.unsent -= self.socket.send(TEXT[start : start + min(self.unsent, PIECE)])

    def receive(self) -> None:
        data = self.socket.recv(PIECE)
        if not data:
            raise OSError("closed")
        if data != TEXT[self.position : self.position + len(data)] or len(data) > self.missing:
            raise OSError("wrong bytes")
        self.position = (self.position + len(data)) % PERIOD
        self.received += len(data)
        self.missing -= len(data)
        if self.missing == 0:
            self.answers += 1
            self.slowest_s = max(self.slowest_s, time.monotonic() - self.asked_s)


class Callers:
    """Many callers in one thread."""

    def __init__(self) -> None:
        self.events = select.epoll()
        self.open: dict[int, Caller] = {}
        self.failures: dict[str, int] = {}
        self.done = 0  # answers and failures

    def add(self, caller: Caller) -> None:
        self.open[caller.socket.fileno()] = caller
        self.events.register(caller.socket, select.EPOLLIN | select.EPOLLOUT)

    def run(self, timeout_s: float) -> None:
        """Asks and listens for one moment."""
        for number, event in self.events.poll(timeout_s):
            caller = self.open[number]
            try:
                if event & select.EPOLLOUT and caller.unsent:
                    caller.send()
                if event & ~select.EPOLLOUT:
                    caller.receive()
                    self.done += caller.missing == 0
                self.events.modify(number, select.EPOLLIN | (select.EPOLLOUT if caller.unsent else 0))
            except BlockingIOError:
                pass
            except OSError as problem:
                name = str(problem)
                self.failures[name] = self.failures.get(name, 0) + 1
                self.done += 1
                del self.open[number]
                caller.socket.close()

    def ask_when_due(self) -> None:
        now_s = time.monotonic()
        for number, caller in self.open.items():
            if caller.missing == 0 and now_s - caller.asked_s >= caller.every_s:
                caller.ask()
                self.events.modify(number, select.EPOLLIN | select.EPOLLOUT)

    def waiting(self) -> int:
        """How many wait for an answer."""
        return sum(caller.missing > 0 for caller in self.open.values())


def slowest_s(callers: list[Caller]) -> float:
    """The longest time until an answer, or without one until now."""
    now_s = time.monotonic()
    return max((max(each.slowest_s, now_s - each.asked_s if each.missing else 0) for each in callers), default=0)


@dataclasses.dataclass
class Report:
    """The results of a load's callers. Failures count from its start, times and data from the last report."""

    still_open: int
    waiting: int
    failures: dict[str, int]
    slowest_s: float
    slowest_bulk_s: float
    mib: float

    def cells(self) -> list[str]:
        return [str(self.still_open), str(self.failures or 0), f"{self.slowest_s:.2f}", f"{self.slowest_bulk_s:.2f}",
                f"{self.mib:.0f}"]  # fmt: skip


def call(address: tuple[str, int], counts: tuple[int, int, int], orders, results) -> None:  # noqa: ANN001
    """Runs quiet callers, busy ones and bulk transfers. Answers each order with what has happened since the last."""
    raise_descriptor_limit()
    callers = Callers()
    quiet, busy, bulk = counts
    for number in range(quiet + busy + bulk):
        every_s = 1e9 if number < quiet else 0 if number >= quiet + busy else QUESTIONS_EVERY_S
        callers.add(Caller(address, number, every_s, BULK_BYTES if number >= quiet + busy else 64))
    received = 0
    while True:
        callers.run(0.01)
        callers.ask_when_due()
        if orders.empty():
            continue
        if orders.get() == "last":
            for caller in callers.open.values():
                caller.every_s = 0 if caller.every_s > 1 else 1e9
            callers.ask_when_due()
            for caller in callers.open.values():
                caller.every_s = 1e9
            until_s = time.monotonic() + LAST_ANSWERS_S
            while callers.waiting() and time.monotonic() < until_s:
                callers.run(0.01)
        before, received = received, sum(caller.received for caller in callers.open.values())
        small = [caller for caller in callers.open.values() if caller.size < BULK_BYTES]
        large = [caller for caller in callers.open.values() if caller.size == BULK_BYTES]
        results.put(Report(len(callers.open), callers.waiting(), dict(callers.failures), slowest_s(small),
                           slowest_s(large), (received - before) / 2**20))  # fmt: skip
        for caller in callers.open.values():
            caller.slowest_s = 0


class Load:
    """Callers in a process of their own."""

    def __init__(self, address: tuple[str, int], quiet: int, busy: int, bulk: int) -> None:
        fresh = multiprocessing.get_context("spawn")  # a fork would keep the sockets of other threads open
        self.orders: multiprocessing.Queue = fresh.Queue()
        self.results: multiprocessing.Queue = fresh.Queue()
        arguments = (address, (quiet, busy, bulk), self.orders, self.results)
        self.process = fresh.Process(target=call, args=arguments, daemon=True)
        self.process.start()

    def report(self, order: str = "state") -> Report:
        """With the order "last", each caller asks once more first."""
        self.orders.put(order)
        return self.results.get()

    def close(self) -> None:
        self.process.kill()
        self.process.join()
