#!/usr/bin/env python3
"""Measures how long a relay needs after kill -9 until all bridges wait at it again, with outer TLS and proof.
Fails if they do not return, or if a connection through them fails.
To compare versions of Beacon, name other checkouts: they take turns.
"""
from __future__ import annotations

import argparse
import os
import pathlib
import signal
import subprocess
import time

from lib.endings import Service
from lib.processes import LAUNCHER, Part, build
from lib.report import spread, table
from lib.site import Site

BRIDGES = 5
LINKS_OF_EACH = 1000
TIMEOUT_S = 300


def await_all_links(relay: Part) -> None:
    """Asks the relay only at the end, because answers cost it CPU time."""
    latest_s = time.monotonic() + TIMEOUT_S
    links = BRIDGES * LINKS_OF_EACH
    while len(os.listdir(f"/proc/{relay.process.pid}/fd")) < links or relay.waiting_links() < links:
        if time.monotonic() > latest_s:
            raise SystemExit(f"not all links were back after {TIMEOUT_S} s")
        time.sleep(0.1)


def measure(beacon: str) -> tuple[float, float, float]:
    """Returns the seconds of a restart, and the CPU seconds of the relay and of all bridges."""
    options = ["--admin", "127.0.0.1:0", "--max-waiting-per-hash", "20000", "--require-proof", "on",
               "--max-pending-per-address", "1024"]  # fmt: skip
    with Service() as service, Site() as site:
        relay = site.add_relay(*options, launcher=[beacon])
        for _ in range(BRIDGES):
            site.add_bridge(f"--service={service.address}", f"--pool={LINKS_OF_EACH}", "--max-connections=2000",
                            launcher=[beacon])  # fmt: skip
        await_all_links(relay)
        relay.end(signal.SIGKILL)
        begun_s, used_s = time.monotonic(), sum(map(Part.cpu_s, site.bridges))
        relay.start()
        await_all_links(relay)
        figures = time.monotonic() - begun_s, relay.cpu_s(), sum(map(Part.cpu_s, site.bridges)) - used_s
        try:
            service.check(site.address(site.add_broker(launcher=[beacon])))
        except (AssertionError, OSError) as problem:
            raise SystemExit(f"a connection has failed after the restart: {problem}") from None
        return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3, help="restarts of each checkout; default: 3")
    parser.add_argument("checkouts", nargs="*", help="default: this one")
    arguments = parser.parse_args()
    launchers = [str(pathlib.Path(checkout, "beacon").resolve()) for checkout in arguments.checkouts] or [LAUNCHER]
    samples: dict[str, list[tuple[float, float, float]]] = {launcher: [] for launcher in launchers}
    for launcher in launchers:
        build(launcher)
    for _ in range(arguments.rounds):
        for launcher, taken in samples.items():
            taken.append(measure(launcher))
    rows = [["checkout", f"{BRIDGES * LINKS_OF_EACH} links back, s", "CPU of relay, s", "CPU of bridges, s"]]
    for launcher, taken in samples.items():
        commit = subprocess.run(["git", "-C", str(pathlib.Path(launcher).parent), "rev-parse", "--short", "HEAD"],
                                check=True, stdout=subprocess.PIPE, text=True).stdout.strip()  # fmt: skip
        rows.append([commit, *(spread(figures, digits=1) for figures in zip(*taken))])
    print(table(rows), end="")


if __name__ == "__main__":
    main()
