#!/usr/bin/env python3
"""Measures the TCP keepalive of a relay with idle links: how often it sends probes, what they cost, and how soon it
notices that a peer has vanished. Counts the probes of all sockets on this host, so nothing else should run.
"""
from __future__ import annotations

import argparse
import ctypes
import pathlib
import resource
import secrets
import socket
import struct
import tempfile
import time

from lib.attacks import BRIDGE, announce
from lib.processes import NO_LIMITS, Part, start_open_relay
from lib.report import spread, table

VANISHED = 100
SPARE_DESCRIPTORS = 100
POLL_S = 0.1
WAITING = b"BCN1\x02"  # the start of that frame
SO_ATTACH_FILTER = 26
DISCARD_ALL = struct.pack("HBBI", 0x06, 0, 0, 0)  # bpf(2): return 0 bytes of each packet


def dial(relay: str) -> socket.socket:
    """Opens a link that waits."""
    host, port = relay.rsplit(":", 1)
    link = socket.create_connection((host, int(port)), timeout=10)
    link.sendall(announce(BRIDGE, secrets.token_bytes(32)))
    if not link.recv(100).startswith(WAITING):
        raise SystemExit("the relay has rejected a link")
    return link


def probes() -> int:
    """The keepalive probes that this host has sent."""
    names, figures = (
        line.split()
        for line in pathlib.Path("/proc/net/netstat").read_text().splitlines()
        if line.startswith("TcpExt:")
    )
    return int(figures[names.index("TCPKeepAlive")])


def await_probes(count: float, latest_s: float) -> float:
    """Returns the time when this host has sent so many probes since it has booted."""
    while probes() < count:
        if time.monotonic() > latest_s:
            raise SystemExit("the relay does not send enough keepalive probes")
        time.sleep(POLL_S)
    return time.monotonic()


def vanish(link: socket.socket) -> None:
    """Lets the kernel discard whatever arrives, as if the host were gone. Nothing is answered any more."""
    code = ctypes.create_string_buffer(DISCARD_ALL)
    link.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack("HL", 1, ctypes.addressof(code)))


def expect_waiting(relay: Part, links: int) -> None:
    if lost := links - relay.waiting_links():
        raise SystemExit(f"the relay has closed {lost} links whose peers answer")


def notice(relay: Part, links: list[socket.socket], latest_s: int) -> list[float]:
    """Returns for each vanished peer after how many seconds the relay has closed its link."""
    expect_waiting(relay, len(links))
    for link in links[:VANISHED]:
        vanish(link)
    begun_s = time.monotonic()
    noticed: list[float] = []
    while len(noticed) < min(VANISHED, len(links)):
        time.sleep(POLL_S)
        after_s = time.monotonic() - begun_s
        noticed += [after_s] * (len(links) - relay.waiting_links() - len(noticed))
        if after_s > 2 * latest_s:
            raise SystemExit("the relay does not notice that peers have vanished")
    expect_waiting(relay, len(links[VANISHED:]))
    return noticed


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--links", type=int, default=10_000, help="default: 10000")
    parser.add_argument("--keepalive", default="30,10,3", metavar="IDLE,INTERVAL,COUNT",
                        help="as the option of the relay, in seconds; default: 30,10,3")  # fmt: skip
    arguments = parser.parse_args()
    idle_s, interval_s, count = map(int, arguments.keepalive.split(","))
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    if arguments.links + SPARE_DESCRIPTORS > most:
        raise SystemExit(f"--links {arguments.links}: this host allows {most} descriptors")
    options = ["--tls", "off", "--admin", "127.0.0.1:0", "--keepalive", f"{idle_s}s,{interval_s}s,{count}"]
    with tempfile.TemporaryDirectory() as folder, start_open_relay(folder, "relay", *options, *NO_LIMITS) as relay:
        before = probes()
        links = [dial(relay.ready["listen"]) for _ in range(arguments.links)]
        latest_s = time.monotonic() + 5 * (idle_s + interval_s)
        # All links have their probes at about the same time. From the middle of the first wave to that of the third:
        begun_s, used_s = await_probes(before + 0.5 * len(links), latest_s), relay.cpu_s()
        seconds = await_probes(before + 2.5 * len(links), latest_s) - begun_s
        used_s = relay.cpu_s() - used_s
        noticed = notice(relay, links, idle_s + interval_s * count)
    rows = [["figure", "measured", "by the settings"],
            ["time between probes of a link, s", f"{seconds / 2:.1f}", str(idle_s)],
            ["packets per second, with the answers",
             f"{4 * len(links) / seconds:.0f}", f"{2 * len(links) / idle_s:.0f}"],  # fmt: skip
            ["CPU of the relay, ms per second", f"{1000 * used_s / seconds:.1f}", ""],
            ["vanished peer noticed after s", spread(tuple(noticed)),
             f"{interval_s * count}-{idle_s + interval_s * count}"]]  # fmt: skip
    print(table(rows), end="")


if __name__ == "__main__":
    main()
