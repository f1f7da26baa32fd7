#!/usr/bin/env python3
"""Measures how long a relay needs after kill -9 until all bridges wait at it again, with outer TLS and proof.
To compare versions of Beacon, name other checkouts: they take turns.
"""
from __future__ import annotations

import argparse
import contextlib
import os
import pathlib
import signal
import socket
import subprocess
import tempfile
import time

from lib.processes import LAUNCHER, Part, make_relay_certificate, start_relay
from lib.report import spread, table

BRIDGES = 5
LINKS_OF_EACH = 1000
LISTEN = "127.0.0.1:8443"
TIMEOUT_S = 300


def await_all_links(relay: Part) -> None:
    """Asks the relay only at the end, because answers cost it CPU time."""
    latest_s = time.monotonic() + TIMEOUT_S
    links = BRIDGES * LINKS_OF_EACH
    while len(os.listdir(f"/proc/{relay.process.pid}/fd")) < links or relay.waiting_links() < links:
        if time.monotonic() > latest_s:
            raise SystemExit(f"not all links were back after {TIMEOUT_S} s")
        time.sleep(0.1)


def measure(beacon: str, folder: str, pin: str, service: str) -> tuple[float, float, float]:
    """Returns the seconds of a restart, and the CPU seconds of the relay and of all bridges."""
    options = ["--admin", "127.0.0.1:0", "--max-waiting-per-hash", "20000", "--require-proof", "on",
               "--max-pending-per-address", "1024"]  # fmt: skip
    bridge = ["bridge", "--relay", LISTEN, "--relay-pin", pin, "--ca", "bridge-ca.pem", "--cert", "bridge.pem",
              "--key", "bridge.key", "--service", service, "--pool", str(LINKS_OF_EACH),
              "--max-connections", "2000"]  # fmt: skip
    with contextlib.ExitStack() as stack:
        relay = stack.enter_context(start_relay(folder, LISTEN, *options, launcher=[beacon]))
        bridges = [stack.enter_context(Part(folder, f"bridge-{i}", *bridge, launcher=[beacon])) for i in range(BRIDGES)]
        await_all_links(relay)
        relay.end(signal.SIGKILL)
        begun_s, used_s = time.monotonic(), sum(map(Part.cpu_s, bridges))
        relay.start()
        await_all_links(relay)
        figures = time.monotonic() - begun_s, relay.cpu_s(), sum(map(Part.cpu_s, bridges)) - used_s
    return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3, help="restarts of each checkout; default: 3")
    parser.add_argument("checkouts", nargs="*", help="default: this one")
    arguments = parser.parse_args()
    launchers = [str(pathlib.Path(checkout, "beacon").resolve()) for checkout in arguments.checkouts] or [LAUNCHER]
    samples: dict[str, list[tuple[float, float, float]]] = {launcher: [] for launcher in launchers}
    with tempfile.TemporaryDirectory() as folder, socket.create_server(("127.0.0.1", 0)) as listener:
        service = f"127.0.0.1:{listener.getsockname()[1]}"
        subprocess.run([LAUNCHER, "pki"], cwd=folder, check=True, stdout=subprocess.DEVNULL)
        certificate = make_relay_certificate(folder)
        for launcher in launchers:
            subprocess.run([launcher, "version"], check=True, stdout=subprocess.DEVNULL)  # builds it if necessary
        for _ in range(arguments.rounds):
            for launcher, taken in samples.items():
                taken.append(measure(launcher, folder, certificate, service))
    rows = [["checkout", f"{BRIDGES * LINKS_OF_EACH} links back, s", "CPU of relay, s", "CPU of bridges, s"]]
    for launcher, taken in samples.items():
        commit = subprocess.run(["git", "-C", str(pathlib.Path(launcher).parent), "rev-parse", "--short", "HEAD"],
                                check=True, stdout=subprocess.PIPE, text=True).stdout.strip()  # fmt: skip
        rows.append([commit, *(spread(figures, digits=1) for figures in zip(*taken))])
    print(table(rows), end="")


if __name__ == "__main__":
    main()
