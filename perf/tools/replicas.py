#!/usr/bin/env python3
"""Measures what it costs replicas that many bridge links wait: the memory of each replica, and how soon a
new one knows all links.
"""
from __future__ import annotations

import argparse
import contextlib
import multiprocessing
import secrets
import time

from lib import attacks
from lib.processes import Part, restart
from lib.report import spread, table
from lib.site import Site

COUNT = 3
TIMEOUT_S = 120
OPTIONS = ("--tls=off", "--require-proof=off", "--admin=127.0.0.1:0")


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
    with Site(replicas=COUNT + 1) as site:
        replicas = [site.add_relay(*OPTIONS) for _ in range(COUNT)]
        idle = [replica.resident_mib() for replica in replicas]
        for number, replica in enumerate(replicas):
            links = (replica.ready["listen"], arguments.links, f"127.0.78.{number + 1}")
            multiprocessing.Process(target=wait_forever, args=links, daemon=True).start()
        for replica in replicas:
            await_known(replica, (COUNT - 1) * arguments.links)
        full = [replica.resident_mib() for replica in replicas]
        newcomer = site.add_relay(*OPTIONS)
        joined = [await_known(newcomer, COUNT * arguments.links)]
        for _ in range(arguments.rounds - 1):
            restart(newcomer)
            joined.append(await_known(newcomer, COUNT * arguments.links))
    print(table([["waiting links", "MiB of a replica before", "MiB with all links", "a new replica knows all after, s"],
                 [str(COUNT * arguments.links), spread(idle), spread(full),
                  spread(joined, digits=1)]]), end="")  # fmt: skip


if __name__ == "__main__":
    main()
