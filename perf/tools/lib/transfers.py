"""Transfers of random sizes and endings between callers and a service. Both ends are in this process, so each knows
what the other has sent, and how the other has ended the connection.
"""

from __future__ import annotations

import dataclasses
import random
import secrets
import select
import socket
import struct
import threading
import time
from collections.abc import Callable

from lib.callers import BACKLOG, PERIOD, PIECE, TEXT

HEADER = struct.Struct("!Q")
SIZES = (1, 100, 3_000, 3_000, 50_000, 50_000, 300_000, 3_000_000)
# After a pause of 45 s in a path, the sender's next retransmission can take as long again. Linux can then count all
# that as a round trip, and wait up to 120 s before it repeats the last segment.
STALL_S = 240
# TCP sends a reset only once. If a cut path drops it, a side that only reads learns of it from the answer to a probe.
KEEPALIVE_S = 20
DRIP_S = 0.5
STREAM_TICK_S = 0.02


@dataclasses.dataclass
class Side:
    """One end of a transfer, the caller or the service: its actions and its observations."""

    size: int
    offset: int
    pause_s: float = 0  # before it reads
    piece_pause_s: float = 0  # after each read
    resets: bool = False  # after its data, instead of a FIN
    drips_until_s: float = 0  # until then, it sends only one byte at a time, and pauses after each
    bytes_per_s: int = 0  # it sends a steady stream, unless this is 0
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
        if connection.family != socket.AF_UNIX:
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            for option in socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL:
                connection.setsockopt(socket.IPPROTO_TCP, option, KEEPALIVE_S)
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
            drips = time.monotonic() < self.drips_until_s
            piece = 1 if drips else int(self.bytes_per_s * STREAM_TICK_S) or PIECE
            self.sent += connection.send(TEXT[start : start + min(piece, self.size - self.sent)])
            if drips or self.bytes_per_s:
                time.sleep(DRIP_S if drips else STREAM_TICK_S)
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
    listener: str = ""  # the name of the one that it has reached
    reached_s: float = 0

    def has_failed(self) -> bool:
        """Can be asked while it runs."""
        return bool({self.caller.outcome, self.service.outcome} - {"not started", "running", "whole"})

    def verdict(self) -> str:
        """One of: whole, aborted (by caller or service), reset (by something else), or what was wrong."""
        outcomes = {self.caller.outcome, self.service.outcome}
        wrong = outcomes & {"wrong byte", "false end", "hangs", "running"}
        if self.starts > 1 or wrong:
            return "started twice" if self.starts > 1 else min(wrong)
        return "whole" if outcomes == {"whole"} else "aborted" if "aborted" in outcomes else "reset"


class Transfers:
    """A service, and threads that call it."""

    def __init__(self) -> None:
        self.all: dict[int, Transfer] = {}
        self.callers: list[threading.Thread] = []
        self.services: set[threading.Thread] = set()
        self.enough = threading.Event()
        listener = socket.create_server(("127.0.0.1", 0), backlog=BACKLOG)
        self.address = "127.0.0.1:%d" % listener.getsockname()[1]
        self.add_listener("tcp", listener)

    def add_listener(self, name: str, listener: socket.socket) -> None:
        """If each bridge has a listener of its own, a transfer shows which bridge has carried it."""
        threading.Thread(target=self.accept, args=(name, listener), daemon=True).start()

    def add_caller(self, broker: str, address: tuple[str, int], seed: int) -> None:
        """Makes one random transfer after the other."""
        self.start(lambda: self.call_at_random(broker, address, seed))

    def begin(self, transfer: Transfer, address: tuple[str, int]) -> None:
        """Makes one transfer, and does not wait for it."""
        self.start(lambda: self.call(transfer, address))

    def start(self, caller: Callable[[], None]) -> None:
        thread = threading.Thread(target=caller, daemon=True)
        thread.start()
        self.callers.append(thread)

    def stop(self) -> None:
        """Returns when each caller has finished its transfer."""
        self.enough.set()
        for caller in self.callers:
            caller.join()

    def await_service(self) -> None:
        """Returns when the service has finished too. A slow one can still pause when its connection is over."""
        for service in self.services.copy():
            service.join()

    def call_at_random(self, broker: str, address: tuple[str, int], seed: int) -> None:
        chance = random.Random(seed)
        while not self.enough.wait(chance.uniform(0, 0.1)):
            self.call(Transfer(broker, Side.of(chance), Side.of(chance)), address)

    def call(self, transfer: Transfer, address: tuple[str, int]) -> None:
        number = secrets.randbits(64)
        self.all[number] = transfer
        try:
            with socket.create_connection(address) as connection:
                connection.sendall(HEADER.pack(number))
                transfer.caller.run(connection, transfer.service)
        except OSError:
            transfer.caller.outcome = "reset"
        transfer.ended_s = max(transfer.ended_s, time.monotonic())

    def accept(self, name: str, listener: socket.socket) -> None:
        while True:
            threading.Thread(target=self.serve, args=(name, listener.accept()[0]), daemon=True).start()

    def serve(self, listener: str, connection: socket.socket) -> None:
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
                unknown = Side(0, 0, outcome="wrong byte")
                self.all[number] = Transfer("unknown", unknown, unknown)
                return
            transfer.starts += 1
            transfer.listener, transfer.reached_s = listener, time.monotonic()
            self.services.add(threading.current_thread())
            transfer.service.run(connection, transfer.caller)
            transfer.ended_s = max(transfer.ended_s, time.monotonic())
            self.services.remove(threading.current_thread())
