"""Downloads at a set rate, and their service. Every byte is checked."""

from __future__ import annotations

import concurrent.futures
import contextlib
import socket
import threading
import time
from collections.abc import Iterator

from lib.callers import PERIOD, TEXT, receive_text

STREAMS = 8
TIMEOUT_S = 30


@contextlib.contextmanager
def download_service() -> Iterator[str]:
    """Yields its address. It sends each caller as much as that takes."""

    def send(connection: socket.socket) -> None:
        with connection, contextlib.suppress(ConnectionError):  # the caller has enough
            while True:
                connection.sendall(TEXT)

    def accept() -> None:
        with contextlib.suppress(OSError):  # the listener is shut down
            while True:
                threading.Thread(target=send, args=(listener.accept()[0],), daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=accept, daemon=True).start()
        try:
            yield "127.0.0.1:%d" % listener.getsockname()[1]
        finally:
            listener.shutdown(socket.SHUT_RDWR)


def download(address: tuple[str, int], gbit: float, seconds: float) -> float:
    """Reads up to so many Gbit/s through several connections. Returns the rate that they have reached."""
    bytes_per_second = gbit * 1e9 / 8 / STREAMS
    start_s = time.monotonic()

    def read(_: int) -> int:
        done = 0
        with socket.create_connection(address, TIMEOUT_S) as connection:
            while (elapsed_s := time.monotonic() - start_s) < seconds:
                time.sleep(max(0, done / bytes_per_second - elapsed_s))
                receive_text(connection, done, done + 4 * PERIOD)
                done += 4 * PERIOD
        return done

    with concurrent.futures.ThreadPoolExecutor(STREAMS) as threads:
        return sum(threads.map(read, range(STREAMS))) * 8 / 1e9 / seconds
