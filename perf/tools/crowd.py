#!/usr/bin/env python3
"""Times transfers alone and beside a crowd of other connections, on a path of 200 Mbit/s with delay. The transfers are
300 KiB and 10 MiB in each direction, on an open connection. Needs root and iproute2.

Each connection of a crowd:
  idle     has fetched 20 KiB, and stays open
  trickle  sends and gets 100 bytes twice a second
  queue    uploads 300 KiB, and waits for a place at the bridge

The exit code is 1 if the median time beside a crowd is more than --max-ratio times that without it. Keep the default of
five rounds: BBR sometimes pauses for 200 ms, which can move a median of three.

Examples:
  sudo perf/crowd     # about 8 minutes
  sudo perf/crowd --crowd queue --round-trip-ms 200
"""

from __future__ import annotations

import argparse
import contextlib
import multiprocessing
import socket
import statistics
import struct
import threading
import time
from collections.abc import Iterator

from lib.callers import BACKLOG, PERIOD, TEXT, receive_text
from lib.network import Network
from lib.processes import LAUNCHER, build
from lib.report import table
from lib.site import Site
from lib.usage import Paragraphs

Address = tuple[str, int]
# A row of the table, and its worst ratio.
Result = tuple[list[str], float]

# A request: so many bytes follow, and so many are wanted back.
HEADER = struct.Struct("!II")
SIZES = {"300 KiB": 300 << 10, "10 MiB": 10 << 20}
CROWDS = ("idle", "trickle", "queue")
# Slow enough that the processors are not the limit.
MBIT_PER_S = 200
POOLED_BYTES = 20 << 10
QUEUED_BYTES = 300 << 10
TRICKLE_BYTES, TRICKLE_EVERY_S = 100, 0.5
# Longer than the pause after which a connection begins its slow start again.
PAUSE_S = 1.2
SETTLING_S = 3
# A connection waits for a place for only 30 s.
MAX_ROUNDS_OF_QUEUE = 3
TIMEOUT_S = 60
SO_SNDBUFFORCE = 32


def send(connection: socket.socket, count: int) -> None:
    for done in range(0, count, PERIOD):
        connection.sendall(TEXT[: min(PERIOD, count - done)])


def answer(connection: socket.socket) -> None:
    with connection, contextlib.suppress(OSError):  # the caller reports that
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while header := connection.recv(HEADER.size, socket.MSG_WAITALL):
            up, down = HEADER.unpack(header)
            receive_text(connection, 0, up)
            send(connection, down)


def serve(listener: socket.socket) -> None:
    while True:
        threading.Thread(target=answer, args=(listener.accept()[0],), daemon=True).start()


def call(broker: Address) -> socket.socket:
    connection = socket.create_connection(broker, TIMEOUT_S)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def ask(connection: socket.socket, up: int, down: int) -> None:
    connection.sendall(HEADER.pack(up, down))
    send(connection, up)


def exchange_s(connection: socket.socket, up: int, down: int) -> float:
    begun_s = time.monotonic()
    ask(connection, up, down)
    receive_text(connection, 0, down)
    return time.monotonic() - begun_s


def keep_busy(broker: Address, kind: str, count: int, stands: multiprocessing.Queue) -> None:
    """Is the crowd, until it is killed."""
    connections = [call(broker) for _ in range(count)]
    for each in connections:
        if kind == "queue":
            # Nobody reads the upload yet, and with CUBIC the kernel would not make room for all of it.
            each.setsockopt(socket.SOL_SOCKET, SO_SNDBUFFORCE, QUEUED_BYTES)
        ask(each, *{"idle": (1, POOLED_BYTES), "trickle": (1, 1), "queue": (QUEUED_BYTES, 1)}[kind])
    if kind != "queue":
        for each in connections:
            receive_text(each, 0, POOLED_BYTES if kind == "idle" else 1)
    stands.put(True)
    while True:
        for each in connections:
            if kind == "trickle":
                ask(each, TRICKLE_BYTES, TRICKLE_BYTES)  # the answers fit into the socket
            time.sleep(TRICKLE_EVERY_S / count)


@contextlib.contextmanager
def crowd(broker: Address, kind: str, count: int) -> Iterator[None]:
    stands: multiprocessing.Queue = multiprocessing.Queue()
    process = multiprocessing.Process(target=keep_busy, args=(broker, kind, count, stands), daemon=True)
    process.start()
    try:
        stands.get(timeout=TIMEOUT_S)
        time.sleep(SETTLING_S)
        yield
        if not process.is_alive():
            raise SystemExit(f"a connection of the crowd has failed: {kind}")
    finally:
        process.kill()
        process.join()


def times_s(connection: socket.socket, rounds: int) -> dict[str, float]:
    """The median of each transfer. BBR nearly stops a connection every ten seconds, which adds 200 ms to one time."""
    times: dict[str, list[float]] = {}
    for _ in range(rounds):
        for name, size in SIZES.items():
            time.sleep(PAUSE_S)
            times.setdefault(f"{name} down", []).append(exchange_s(connection, 1, size))
            times.setdefault(f"{name} up", []).append(exchange_s(connection, size, 1))
    return {name: statistics.median(each) for name, each in times.items()}


def start(site: Site, service: str, places: int, launcher: list[str]) -> Address:
    site.add_relay(launcher=launcher)
    site.add_bridge(f"--service={service}", f"--max-connections={places}", launcher=launcher)
    return site.address(site.add_broker(launcher=launcher))


def measure(network: Network, service: str, kind: str, options: argparse.Namespace) -> Iterator[Result]:
    rounds = min(options.rounds, MAX_ROUNDS_OF_QUEUE) if kind == "queue" else options.rounds
    for round_trip_ms in options.round_trip_ms:
        network.set(round_trip_ms / 2, MBIT_PER_S, 0)  # each byte crosses it twice
        with Site(network=network) as site:
            # In a queue, the timed connection has the only place.
            broker = start(site, service, 1 if kind == "queue" else options.connections + 1, [options.beacon])
            with call(broker) as timed:
                times_s(timed, 2)  # until Java has compiled the code, and TCP knows the path
                alone = times_s(timed, rounds)
                with crowd(broker, kind, options.connections):
                    beside = times_s(timed, rounds)
        cells = [f"{beside[name] / alone[name]:.2f} of {alone[name]:.2f} s" for name in alone]
        yield [kind, f"{round_trip_ms:g} ms", *cells], max(beside[name] / alone[name] for name in alone)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=Paragraphs)
    add = parser.add_argument
    add("--crowd", nargs="+", choices=CROWDS, default=CROWDS, help="default: all")
    add("--connections", type=int, default=500, help="of a crowd; default: 500")
    add("--round-trip-ms", type=float, nargs="+", default=[40, 200], help="from broker to bridge; default: 40 200")
    add("--rounds", type=int, choices=range(1, 21), default=5, metavar="N", help="3 at most for a queue; default: 5")
    add("--max-ratio", type=float, default=1.25, help="default: 1.25")
    add("--beacon", default=LAUNCHER, help="the absolute path of a launcher; default: this checkout")
    options = parser.parse_args()
    build(options.beacon)  # in the namespace, Maven could download nothing
    network = Network(seed=1)
    with socket.create_server(("127.0.0.1", 0), backlog=BACKLOG) as listener:
        multiprocessing.Process(target=serve, args=(listener,), daemon=True).start()
        service = f"127.0.0.1:{listener.getsockname()[1]}"
    try:
        results = [result for kind in options.crowd for result in measure(network, service, kind, options)]
    except (ConnectionError, TimeoutError) as problem:
        raise SystemExit(f"a caller has failed: {problem}") from None
    titles = ["crowd", "round trip", *(f"{name} {way}" for name in SIZES for way in ("down", "up"))]
    print(table([titles, *(row for row, _ in results)]), end="")
    if max(ratio for _, ratio in results) > options.max_ratio:
        raise SystemExit(f"a transfer takes more than {options.max_ratio} times as long as alone")


if __name__ == "__main__":
    main()
