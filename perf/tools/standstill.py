#!/usr/bin/env python3
"""Measures the resident memory of bridge and broker, and that of their sockets in the kernel, while readers are
stalled. Then each reader continues for 400 KiB.

The exit code is 1 if a process needs more than --limit-mib, if a connection fails, or if another caller gets no answer.

Examples:
  perf/standstill --pause-after-kib 2048
  perf/standstill --upload --brokers 20 --beacon /usr/bin/beacon
"""
from __future__ import annotations

import argparse
import contextlib
import multiprocessing
import queue
import re
import select
import socket
import subprocess
import time
from pathlib import Path

from lib.callers import BACKLOG, PERIOD, TEXT, receive_text
from lib.control_group import ControlGroup, control_group
from lib.processes import LAUNCHER, Part
from lib.report import table
from lib.site import Site
from lib.usage import Paragraphs

# The first byte of a connection tells the service what to do.
DOWNLOAD, UPLOAD, ECHO = b"D", b"U", b"E"
# Otherwise the sockets of this script would take so much that Linux lets no buffer grow, and drops data instead.
WRITER_BUFFER, SERVICE_BUFFER = 1 << 14, 1 << 15
SO_BUF_LOCK, SOCK_RCVBUF_LOCK = 72, 2
# More than all buffers hold for one connection, so that it has to move again.
RESUMED_BYTES = 400 << 10


class Writers:
    """Sends TEXT over and over through sockets, as fast as they take it. Each begins when its reader sends a byte."""

    def __init__(self) -> None:
        self.events = select.epoll()
        self.sockets: dict[int, tuple[socket.socket, int]] = {}

    def add(self, connection: socket.socket) -> None:
        connection.setblocking(False)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, WRITER_BUFFER)
        self.sockets[connection.fileno()] = connection, 0
        self.events.register(connection, select.EPOLLIN)

    def write(self) -> None:
        for number, event in self.events.poll(0):
            connection, position = self.sockets[number]
            try:
                if event & select.EPOLLIN:
                    self.events.modify(number, select.EPOLLOUT)
                    connection.recv(1)
                position += connection.send(TEXT[position : position + PERIOD])
                self.sockets[number] = connection, position % PERIOD
            except BlockingIOError:
                pass
            except OSError:  # its reader reports that
                self.events.unregister(number)


def read(connection: socket.socket, done: int, end: int) -> bool:
    """Whether a reader gets the right bytes between these two offsets."""
    connection.settimeout(30)
    try:
        receive_text(connection, done, end)
    except OSError:
        return False
    return True


def write(listener: socket.socket, sockets: list[socket.socket], readers: multiprocessing.Queue) -> None:
    """Is the service, and the writer of each connection. Hands the service's end of each upload to `readers`."""
    writers = Writers()
    for connection in sockets:
        writers.add(connection)
    events = select.poll()
    events.register(listener, select.POLLIN)
    events.register(writers.events, select.POLLIN)
    while True:
        if listener.fileno() in dict(events.poll()):
            connection, _ = listener.accept()
            order = connection.recv(1)
            if order == DOWNLOAD:
                writers.add(connection)
            elif order == UPLOAD:
                readers.put(connection)
            else:
                connection.sendall(order)
                connection.close()
        writers.write()


def kernel_mib(parts: list[Part]) -> list[int]:
    """The memory charged to each process's TCP sockets: both queues, and memory allocated in advance (ss(8))."""
    listed = subprocess.run(["ss", "-HOtmne"], capture_output=True, text=True, check=True).stdout
    found = re.findall(r"ino:(\d+) .*skmem:\(r(\d+),.*,f(\d+),w(\d+),", listed)
    charged = {f"socket:[{inode}]": sum(map(int, sizes)) for inode, *sizes in found}
    return [sum(charged.get(target, 0) for target in part.opened()) >> 20 for part in parts]


def check_host() -> None:
    """Above the first value of tcp_mem (tcp(7)), any socket of the host can lose data and then waits for minutes."""
    used = re.findall(r"TCP: .* mem (\d+)", Path("/proc/net/sockstat").read_text())[0]
    allowed = Path("/proc/sys/net/ipv4/tcp_mem").read_text().split()[0]
    if int(used) > int(allowed):
        raise SystemExit(f"the sockets of this host use {used} pages: net.ipv4.tcp_mem allows {allowed}")


def call(broker: tuple[str, int], order: bytes) -> socket.socket:
    connection = socket.create_connection(broker, timeout=30)
    connection.sendall(order)
    return connection


def answer_ms(broker: tuple[str, int]) -> float:
    begun_s = time.monotonic()
    with call(broker, ECHO) as connection:
        if connection.recv(1) != ECHO:
            raise SystemExit("another caller got no answer")
    return (time.monotonic() - begun_s) * 1000


def report_kills(groups: list[ControlGroup]) -> None:
    print(f"killed for lack of memory: {sum(group.kills() for group in groups)}")


def measure(stack: contextlib.ExitStack, arguments: argparse.Namespace) -> None:
    listener = stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=BACKLOG))
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, SERVICE_BUFFER)
    listener.setsockopt(socket.SOL_SOCKET, SO_BUF_LOCK, 0)
    launchers = [[arguments.beacon] for _ in range(1 + arguments.brokers)]
    if arguments.control_group:
        groups = [stack.enter_context(control_group(str(i), arguments.limit_mib)) for i in range(len(launchers))]
        launchers = [[*group.prefix(), arguments.beacon] for group in groups]
        stack.callback(report_kills, groups)
    site = stack.enter_context(Site())
    site.add_relay(launcher=[arguments.beacon])
    site.add_bridge(f"--service=127.0.0.1:{listener.getsockname()[1]}", launcher=launchers[0])
    brokers = [site.address(site.add_broker(launcher=launcher)) for launcher in launchers[1:]]
    parts = site.bridges + site.brokers
    order = UPLOAD if arguments.upload else DOWNLOAD
    callers = [call(brokers[number % len(brokers)], order) for number in range(arguments.connections)]
    served: multiprocessing.Queue = multiprocessing.Queue()
    writer = multiprocessing.Process(target=write, args=(listener, callers * arguments.upload, served), daemon=True)
    writer.start()
    stack.callback(writer.kill)
    readers = [served.get(timeout=60) for _ in callers] if arguments.upload else callers
    paused_at = arguments.pause_after_kib << 10
    for reader in readers:  # one after the other, so that the first ones find much memory
        reader.setsockopt(socket.SOL_SOCKET, SO_BUF_LOCK, SOCK_RCVBUF_LOCK)  # or it would grow while it is read
        reader.sendall(order)
        if not read(reader, 0, paused_at):
            raise ConnectionError("it did not get the bytes before its pause")
        reader.setsockopt(socket.SOL_SOCKET, SO_BUF_LOCK, 0)

    peaks = [(0, 0, 0)] * len(parts)
    changed_s = time.monotonic()
    in_sockets_mib = 0
    while time.monotonic() - changed_s < arguments.seconds:
        time.sleep(1)
        now = [(part.resident_mib(), kernel) for part, kernel in zip(parts, kernel_mib(parts))]
        peaks = [max(peak, (sum(each), *each)) for peak, each in zip(peaks, now)]
        if sum(kernel for _, kernel in now) > in_sockets_mib:
            in_sockets_mib = sum(kernel for _, kernel in now)
            changed_s = time.monotonic()
    check_host()
    slowest_ms = max(answer_ms(broker) for broker in brokers for _ in range(5))
    failed = 0
    for reader in readers:
        failed += not read(reader, paused_at, paused_at + RESUMED_BYTES)
        reader.close()

    rows = [["", "total, MiB", "resident", "in sockets"], ["bridge", *map(str, peaks[0])],
            ["largest broker", *map(str, max(peaks[1:]))]]  # fmt: skip
    print(table(rows) + f"slowest answer to another caller: {slowest_ms:.0f} ms\nfailed connections: {failed}")
    if failed:
        raise SystemExit(f"{failed} connections have failed")
    if max(peaks)[0] > arguments.limit_mib and not arguments.control_group:
        raise SystemExit(f"a process needs more than {arguments.limit_mib} MiB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=Paragraphs)
    parser.add_argument("--connections", type=int, default=3000, help="default: 3000")
    parser.add_argument("--brokers", type=int, default=1, help="default: 1")
    parser.add_argument("--upload", action="store_true", help="the service stands still, and not the callers")
    parser.add_argument("--pause-after-kib", type=int, default=0, help="what each reader takes first; default: 0")
    parser.add_argument("--seconds", type=int, default=20, help="how long the sockets must not grow; default: 20")
    parser.add_argument("--limit-mib", type=int, default=384, help="default: 384, as in the chart")
    parser.add_argument("--control-group", action="store_true",
                        help="let the kernel enforce it, as in a container; needs root and cgroup v2")  # fmt: skip
    parser.add_argument("--beacon", default=LAUNCHER, help="the absolute path of a launcher; default: this checkout")
    arguments = parser.parse_args()
    with contextlib.ExitStack() as stack:
        try:
            measure(stack, arguments)
        except (ConnectionError, TimeoutError) as problem:
            raise SystemExit(f"a caller has failed: {problem}") from None
        except queue.Empty:
            raise SystemExit("not all uploads have reached the service") from None


if __name__ == "__main__":
    main()
