#!/usr/bin/env python3
"""Measures how soon many callers at once get their first answer, just after the start of a whole chain: broker, relay
and bridge, or another one of perf/peers. Each caller opens a connection and sends one request. The chains take turns.

chain-ssh is `ssh -L` with `ssh -R`, and needs openssh-server.

The exit code is 1 if a caller gets no answer.
"""
from __future__ import annotations

import argparse
import time

from lib.callers import Caller, Callers, EchoService
from lib.chains import running_chain
from lib.processes import build, peer_versions
from lib.report import spread, table
from lib.site import Site
from lib.usage import Paragraphs

TIMEOUT_S = 120


def measure(chain: str, callers: int) -> tuple[float, float, float]:
    """Returns the seconds until half of the callers and all of them have an answer, and how many have none."""
    with Site() as site, EchoService() as service:
        with running_chain(site, int(service.address.rpartition(":")[2]), chain) as running:
            crowd = Callers()
            begun_s = time.monotonic()
            for number in range(callers):
                crowd.add(Caller(running.address, number, every_s=TIMEOUT_S))
            while crowd.done < callers and time.monotonic() - begun_s < TIMEOUT_S:
                crowd.run(0.1)
            answered_s = sorted(each.asked_s + each.slowest_s - begun_s for each in crowd.open.values() if each.answers)
            if not answered_s:
                raise SystemExit(f"no caller got an answer through {chain}: {crowd.failures}")
            return answered_s[len(answered_s) // 2], answered_s[-1], callers - len(answered_s)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=Paragraphs)
    parser.add_argument("--callers", type=int, default=1500, help="default: 1500")
    parser.add_argument("--rounds", type=int, default=3, help="starts of each chain; default: 3")
    parser.add_argument("chains", nargs="*", default=["chain-beacon", "chain-ssh"],
                        help="names in perf/peers, or paths; default: chain-beacon chain-ssh")  # fmt: skip
    arguments = parser.parse_args()
    build()
    samples: dict[str, list[tuple[float, float, float]]] = {chain: [] for chain in arguments.chains}
    for _ in range(arguments.rounds):
        for chain, taken in samples.items():
            taken.append(measure(chain, arguments.callers))
    rows = [["chain", "median answer, s", "last answer, s", "without an answer"]]
    for chain, taken in samples.items():
        median_s, last_s, missing = zip(*taken)
        rows.append([chain, spread(median_s, digits=2), spread(last_s, digits=2), spread(missing)])
    print(table(rows), end="")
    if peers := peer_versions(*arguments.chains):
        print(f"\npeers    {peers}")
    if failed := [chain for chain, taken in samples.items() if any(missing for _, _, missing in taken)]:
        raise SystemExit(f"callers got no answer through {', '.join(failed)}")


if __name__ == "__main__":
    main()
