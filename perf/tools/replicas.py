#!/usr/bin/env python3
"""Measures what it costs replicas that many bridge links wait: the memory of each replica, and how soon a
new one knows all links.
"""
from __future__ import annotations

import argparse
import contextlib
import multiprocessing
import secrets
import tempfile
import time

from lib import attacks
from lib.processes import NO_LIMITS, Part, make_certificate, replica_options, start_open_relay
from lib.report import spread, table

COUNT = 3
TIMEOUT_S = 120


def start_replica(folder: str, number: int) -> Part:
    return start_open_relay(folder, f"replica-{number}", "--tls", "off", "--admin", "127.0.0.1:0", *NO_LIMITS,
                            *replica_options(number, COUNT + 1))  # fmt: skip


def wait_forever(relay: str, links: int, source: str) -> None:
    """Each process needs a source address of its own, because one has only 28,000 ports."""
    bridges = attacks.Attacker(relay)
    while len(bridges.held) < links:
        # A relay that has just started accepts more slowly than this loop dials, so its backlog may be full.
        with contextlib.suppress(TimeoutError):
            bridges.held.append(bridges.dial(attacks.announce(attacks.BRIDGE, secrets.token_bytes(32)), source))
    time.sleep(10 * TIMEOUT_S)


def await_known(relay: Part, links: int) -> float:
    """Returns the seconds until a replica knows so many links of the others."""
    begun_s = time.monotonic()
    while time.monotonic() - begun_s < TIMEOUT_S:
        if relay.metrics()["beacon_remote_bridges"] == links:
            return time.monotonic() - begun_s
        time.sleep(0.05)
    raise SystemExit(f"a replica does not know all {links} links after {TIMEOUT_S} s")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--links", type=int, default=16000, help="at each of three replicas; default: 16000")
    parser.add_argument("--rounds", type=int, default=3, help="how often a new replica joins; default: 3")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        make_certificate(folder, "replica")
        with start_replica(folder, 0) as first, start_replica(folder, 1) as second, start_replica(folder, 2) as third:
            replicas = [first, second, third]
            idle = [replica.resident_mib() for replica in replicas]
            endpoints = [multiprocessing.Process(target=wait_forever, daemon=True,
                                                 args=(replica.ready["listen"], arguments.links, f"127.0.78.{i + 1}"))
                         for i, replica in enumerate(replicas)]  # fmt: skip
            for process in endpoints:
                process.start()
            for replica in replicas:
                await_known(replica, (COUNT - 1) * arguments.links)
            full = [replica.resident_mib() for replica in replicas]
            joined = []
            for _ in range(arguments.rounds):
                with start_replica(folder, COUNT) as newcomer:
                    joined.append(await_known(newcomer, COUNT * arguments.links))
            for process in endpoints:
                process.terminate()
                process.join()
    print(table([["waiting links", "MiB of a replica before", "MiB with all links", "a new replica knows all after, s"],
                 [str(COUNT * arguments.links), spread(idle), spread(full),
                  spread(joined, digits=1)]]), end="")  # fmt: skip


if __name__ == "__main__":
    main()
