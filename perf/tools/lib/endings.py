"""A fixed series of connections through a broker: a transfer, and each way to end one. Caller and service are both in
this process, so each step knows what the other end must see.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import os
import socket
import struct
import time
from collections.abc import Callable, Iterator

# Only bounds a run that hangs.
PATIENCE_S = 60
# Many times the first window, so that the sender has to wait for more.
TRANSFER_BYTES = 4 << 20
SHORT_BYTES = 100_000
TOKEN_BYTES = 8


def require(holds: bool, problem: str) -> None:
    if not holds:
        raise AssertionError(problem)


def wait_until(what: str, holds: Callable[[], bool]) -> None:
    until_s = time.monotonic() + PATIENCE_S
    while not holds():
        require(time.monotonic() < until_s, f"waited in vain for {what}")
        time.sleep(0.05)


class End:
    """The socket of a caller, or that of the service."""

    def __init__(self, name: str, connection: socket.socket) -> None:
        self.name = name
        self.socket = connection
        connection.settimeout(PATIENCE_S)

    def send_to(self, other: End, size: int) -> None:
        """Sends random bytes, and compares what the other end gets."""
        data = os.urandom(size)
        with concurrent.futures.ThreadPoolExecutor(1) as sender:
            sending = sender.submit(self.socket.sendall, data)
            received = other.receive(size)
            sending.result()
        if received != data:
            wrong = [offset for offset in range(size) if received[offset] != data[offset]]
            raise AssertionError(f"the {other.name} got {len(wrong)} wrong bytes, the first at offset {wrong[0]}")

    def receive(self, size: int) -> bytes:
        received = bytearray()
        while len(received) < size:
            piece = self.socket.recv(size - len(received))
            require(bool(piece), f"the {self.name} got a FIN after {len(received)} of {size} bytes")
            received += piece
        return bytes(received)

    def half_close(self) -> None:
        self.socket.shutdown(socket.SHUT_WR)

    def reset(self) -> None:
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.socket.close()

    def expect(self, ending: str) -> None:
        try:
            seen = "data" if self.socket.recv(1) else "a FIN"
        except ConnectionResetError:
            seen = "a reset"
        require(seen == ending, f"the {self.name} got {seen} instead of {ending}")


def transfer(caller: End, service: End) -> None:
    with concurrent.futures.ThreadPoolExecutor(1) as beside:
        upload = beside.submit(caller.send_to, service, TRANSFER_BYTES)
        service.send_to(caller, TRANSFER_BYTES)
        upload.result()


def half_close(first: End, second: End) -> None:
    first.send_to(second, SHORT_BYTES)
    first.half_close()
    second.expect("a FIN")
    second.send_to(first, SHORT_BYTES)
    second.half_close()
    first.expect("a FIN")


def reset(first: End, second: End) -> None:
    first.send_to(second, SHORT_BYTES)
    first.reset()
    second.expect("a reset")


class Service:
    """The service behind a bridge. Use it in a with statement."""

    def __init__(self) -> None:
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.listener.settimeout(PATIENCE_S)
        self.address = "127.0.0.1:%d" % self.listener.getsockname()[1]

    def __enter__(self) -> Service:
        return self

    def __exit__(self, *_: object) -> None:
        self.listener.close()

    def check(self, broker: tuple[str, int]) -> None:
        with self.connect(broker) as (caller, service):
            transfer(caller, service)
        for ending in (half_close, reset):
            with self.connect(broker) as (caller, service):
                ending(caller, service)
            with self.connect(broker) as (caller, service):
                ending(service, caller)

    @contextlib.contextmanager
    def connect(self, broker: tuple[str, int]) -> Iterator[tuple[End, End]]:
        token = os.urandom(TOKEN_BYTES)
        with socket.create_connection(broker) as calling:
            calling.sendall(token)
            with self.accept() as serving:
                service = End("service", serving)
                require(service.receive(TOKEN_BYTES) == token, "the service got the connection of another caller")
                yield End("caller", calling), service

    def accept(self) -> socket.socket:
        """Skips the connections without data, with which a bridge checks its service."""
        while True:
            connection, _ = self.listener.accept()
            connection.settimeout(PATIENCE_S)
            with contextlib.suppress(ConnectionResetError):
                if connection.recv(1, socket.MSG_PEEK):
                    return connection
            connection.close()
