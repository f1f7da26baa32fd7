"""Transfers of random sizes and endings between callers and a service. Both ends are in this process, so each knows
what the other has sent, and how the other has ended the connection.
"""

from __future__ import annotations

import contextlib
import dataclasses
import random
import select
import socket
import struct
import threading
import time

from lib.callers import BACKLOG, PERIOD, PIECE, TEXT

HEADER = struct.Struct("!Q")
SIZES = (1, 100, 3_000, 3_000, 50_000, 50_000, 300_000, 3_000_000)
# Longer than any pause that the manual allows.
STALL_S = 120


@dataclasses.dataclass
class Side:
    """What the caller or the service does in one transfer, and what it has seen."""

    size: int
    offset: int
    pause_s: float  # before it reads
    piece_pause_s: float  # after each read
    resets: bool  # after its data, instead of a FIN
    sent: int = 0
    received: int = 0
    has_sent_fin: bool = False
    has_reset: bool = False
    outcome: str = "not started"

    @staticmethod
    def of(chance: random.Random) -> Side:
        is_slow = chance.random() < 0.05
        return Side(size=chance.randrange(chance.choice(SIZES)), offset=chance.randrange(PERIOD),
                    pause_s=chance.uniform(0, 8) if is_slow else 0, piece_pause_s=0.05 if is_slow else 0,
                    resets=chance.random() < 0.05)  # fmt: skip

    def run(self, connection: socket.socket, other: Side) -> None:
        """Sends and receives at the same time. One thread does both, because only one system call sees a reset."""
        self.outcome = "running"
        connection.setblocking(False)
        try:
            self.outcome = self.exchange(connection, other)
        except OSError:
            self.outcome = "reset"
        if self.outcome != "whole":
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

    def exchange(self, connection: socket.socket, other: Side) -> str:
        reads_from_s = time.monotonic() + self.pause_s
        has_fin = False
        while not (has_fin and self.has_sent_fin):
            wait_s = 0 if has_fin else max(0, reads_from_s - time.monotonic())
            reads = not has_fin and wait_s == 0
            events = select.poll()
            events.register(connection, select.POLLIN * reads | select.POLLOUT * (not self.has_sent_fin))
            ready = sum(mask for _, mask in events.poll(1000 * (wait_s or STALL_S)))
            if not ready and not wait_s:
                return "hangs"
            if ready & ~select.POLLIN and not self.has_sent_fin:
                self.send(connection)
                if self.has_reset:
                    return "aborted"
            elif not reads:
                time.sleep(wait_s)  # poll reports the end of both directions again and again
            if reads and ready & ~select.POLLOUT:
                data = connection.recv(PIECE)
                start = (other.offset + self.received) % PERIOD
                self.received += len(data)
                if data != TEXT[start : start + len(data)] or self.received > other.size:
                    return "wrong byte"
                has_fin = not data
                if has_fin and not (other.has_sent_fin and self.received == other.size):
                    return "false end"
                reads_from_s = time.monotonic() + self.piece_pause_s
        return "whole"

    def send(self, connection: socket.socket) -> None:
        if self.sent < self.size:
            start = (self.offset + self.sent) % PERIOD
            self.sent += connection.send(TEXT[start : start + min(PIECE, self.size - self.sent)])
        elif self.resets:
            self.has_reset = True
        else:
            self.has_sent_fin = True
            connection.shutdown(socket.SHUT_WR)


@dataclasses.dataclass
class Transfer:
    broker: str
    caller: Side
    service: Side
    begun_s: float = dataclasses.field(default_factory=time.monotonic)
    ended_s: float = 0
    starts: int = 0

    def verdict(self) -> str:
        """One of: whole, aborted (by caller or service), reset (by something else), or what was wrong."""
        outcomes = {self.caller.outcome, self.service.outcome}
        wrong = outcomes & {"wrong byte", "false end", "hangs", "running"}
        if self.starts > 1 or wrong:
            return "started twice" if self.starts > 1 else min(wrong)
        return "whole" if outcomes == {"whole"} else "aborted" if "aborted" in outcomes else "reset"


class Transfers:
    """A service, and threads that call it again and again."""

    def __init__(self) -> None:
        self.listener = socket.create_server(("127.0.0.1", 0), backlog=BACKLOG)
        self.address = "127.0.0.1:%d" % self.listener.getsockname()[1]
        self.all: dict[int, Transfer] = {}
        self.callers: list[threading.Thread] = []
        self.services: set[threading.Thread] = set()
        self.enough = threading.Event()
        threading.Thread(target=self.accept, daemon=True).start()

    def add_caller(self, broker: str, address: tuple[str, int], seed: int) -> None:
        self.callers.append(threading.Thread(target=self.call, args=(broker, address, seed), daemon=True))
        self.callers[-1].start()

    def stop(self) -> None:
        """Returns when each caller has finished its transfer."""
        self.enough.set()
        for caller in self.callers:
            caller.join()

    def await_service(self) -> None:
        """Returns when the service has finished too. A slow one can still pause when its connection is over."""
        for service in self.services.copy():
            service.join()

    def call(self, broker: str, address: tuple[str, int], seed: int) -> None:
        chance = random.Random(seed)
        while not self.enough.wait(chance.uniform(0, 0.1)):
            number = chance.getrandbits(64)
            transfer = Transfer(broker, Side.of(chance), Side.of(chance))
            try:
                connection = socket.create_connection(address)
            except ConnectionError:
                continue  # the broker is being replaced
            self.all[number] = transfer
            with connection:
                with contextlib.suppress(ConnectionError):
                    connection.sendall(HEADER.pack(number))
                    transfer.caller.run(connection, transfer.service)
            transfer.ended_s = max(transfer.ended_s, time.monotonic())

    def accept(self) -> None:
        while True:
            threading.Thread(target=self.serve, args=(self.listener.accept()[0],), daemon=True).start()

    def serve(self, connection: socket.socket) -> None:
        with connection:
            try:
                header = connection.recv(HEADER.size, socket.MSG_WAITALL)
            except ConnectionError:
                return
            if len(header) < HEADER.size:
                return  # a check of the service, or a caller that has gone
            (number,) = HEADER.unpack(header)
            transfer = self.all.get(number)
            if transfer is None:
                unknown = Side(0, 0, 0, 0, False, outcome="wrong byte")
                self.all[number] = Transfer("unknown", unknown, unknown)
                return
            transfer.starts += 1
            self.services.add(threading.current_thread())
            transfer.service.run(connection, transfer.caller)
            transfer.ended_s = max(transfer.ended_s, time.monotonic())
            self.services.remove(threading.current_thread())
