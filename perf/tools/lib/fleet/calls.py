"""The callers of many brokers. Each sends one question to the echo service, and checks every byte of the answer."""

from __future__ import annotations

import collections
import concurrent.futures
import contextlib
import dataclasses
import itertools
import math
import select
import threading
import time
from collections.abc import Iterator, Sequence

from lib.callers import Caller, Callers

Address = tuple[str, int]

# A broker's default --wait-timeout is 30 s. After the relay has ended its wait, a broker pauses for up to 1.5 s, and
# at once resets the callers whose time would end within that pause.
TIMED_OUT_AFTER_S = 28
RETRY_AFTER_S = 1
TICK_S = 0.02
INTERVAL_S = 5


@dataclasses.dataclass
class Tally:
    """The outcomes of callers and open connections."""

    callers: int = 0
    failed: int = 0  # reset, closed, given a wrong byte, or left waiting
    timed_out: int = 0  # reset after they had waited for a bridge as long as a broker allows
    open: int = 0
    lost: int = 0
    silent: set[Address] = dataclasses.field(default_factory=set)  # brokers that have not answered at all
    slowest_s: float = 0
    problems: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)  # of callers
    served: collections.Counter[int] = dataclasses.field(default_factory=collections.Counter)  # brokers, by interval

    def add(self, other: Tally) -> None:
        self.callers += other.callers
        self.failed += other.failed
        self.timed_out += other.timed_out
        self.open += other.open
        self.lost += other.lost
        self.silent |= other.silent
        self.problems += other.problems
        self.served += other.served
        self.slowest_s = max(self.slowest_s, other.slowest_s)


class Calls:
    """Calls that are under way, in one thread."""

    def __init__(self) -> None:
        self.events = select.epoll()
        self.waiting: dict[int, tuple[Address, Caller]] = {}
        self.tally = Tally()

    def begin(self, broker: Address) -> None:
        self.tally.callers += 1
        caller = Caller(broker, self.tally.callers, every_s=math.inf)
        self.waiting[caller.socket.fileno()] = broker, caller
        self.events.register(caller.socket, select.EPOLLIN | select.EPOLLOUT)

    def run(self) -> list[tuple[Address, bool]]:
        """Listens for one moment. Returns the broker of each call that has ended, and whether it was answered."""
        ended = []
        for number, event in self.events.poll(TICK_S):
            broker, caller = self.waiting[number]
            try:
                if event & select.EPOLLOUT:
                    caller.send()
                    self.events.modify(number, select.EPOLLIN | (select.EPOLLOUT if caller.unsent else 0))
                if event & ~select.EPOLLOUT:
                    caller.receive()
                if caller.missing:
                    continue
                self.tally.slowest_s = max(self.tally.slowest_s, caller.slowest_s)
            except OSError as problem:
                waited_s = time.monotonic() - caller.asked_s
                self.tally.problems[f"{problem.strerror or problem} after {int(waited_s)} s"] += 1
                if isinstance(problem, ConnectionResetError) and waited_s > TIMED_OUT_AFTER_S:
                    self.tally.timed_out += 1
                else:
                    self.tally.failed += 1
            del self.waiting[number]
            caller.socket.close()
            ended.append((broker, caller.answers > 0))
        return ended

    def close(self) -> None:
        for _, caller in self.waiting.values():
            caller.socket.close()
        self.events.close()


def call_each(brokers: Sequence[Address], patience_s: float) -> Tally:
    """Calls all brokers at once, and each again until it answers. Gives up if no further one answers for so long."""
    with contextlib.closing(Calls()) as calls:
        silent = calls.tally.silent = set(brokers)
        due = collections.deque((0.0, broker) for broker in brokers)
        begun_s = progress_s = time.monotonic()
        while silent and time.monotonic() < progress_s + patience_s:
            while due and due[0][0] <= time.monotonic():
                calls.begin(due.popleft()[1])
            for broker, is_answered in calls.run():
                if is_answered:
                    silent.remove(broker)
                    progress_s = time.monotonic()
                    calls.tally.served[int((progress_s - begun_s) / INTERVAL_S)] += 1
                else:
                    due.append((time.monotonic() + RETRY_AFTER_S, broker))
        return calls.tally


@contextlib.contextmanager
def steady_callers(brokers: Sequence[Address], per_second: float, patience_s: float, tally: Tally) -> Iterator[None]:
    """Calls one broker after the other while the with statement runs. No call is repeated."""
    enough = threading.Event()

    def call() -> Tally:
        with contextlib.closing(Calls()) as calls:
            turns = itertools.cycle(brokers)
            begun_s = time.monotonic()
            while not enough.is_set():
                while calls.tally.callers < (time.monotonic() - begun_s) * per_second:
                    calls.begin(next(turns))
                calls.run()
            until_s = time.monotonic() + patience_s
            while calls.waiting and time.monotonic() < until_s:
                calls.run()
            calls.tally.failed += len(calls.waiting)
            return calls.tally

    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        calling = thread.submit(call)
        try:
            yield
        finally:
            enough.set()
        tally.add(calling.result())


@contextlib.contextmanager
def open_connections(brokers: Sequence[Address], patience_s: float, tally: Tally) -> Iterator[None]:
    """Keeps a connection through each broker. It has to answer before the with statement, and after it."""
    callers = Callers()

    def await_answers() -> None:
        until_s = time.monotonic() + patience_s
        while callers.waiting() and time.monotonic() < until_s:
            callers.run(TICK_S)

    for number, broker in enumerate(brokers):
        callers.add(Caller(broker, number, every_s=0))
    await_answers()
    yield
    callers.ask_when_due()
    await_answers()
    tally.open += len(brokers)
    tally.lost += len(brokers) - sum(caller.answers == 2 for caller in callers.open.values())
    for caller in callers.open.values():
        caller.socket.close()
    callers.events.close()
