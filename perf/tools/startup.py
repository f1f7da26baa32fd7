#!/usr/bin/env python3
"""Measures how long a relay takes from the start of its process until it is ready, and how much CPU
time and memory it has used by then. To measure another option of Java, set JAVA_TOOL_OPTIONS.
"""
from __future__ import annotations

import argparse
import tempfile

from lib.processes import build, start_open_relay
from lib.report import spread, table


def start(tls: str) -> tuple[float, float, float]:
    with tempfile.TemporaryDirectory() as folder, start_open_relay(folder, "relay", "--tls", tls) as relay:
        return relay.ready_after_s * 1000, relay.cpu_s() * 1000, relay.resident_mib()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=20, help="starts with and without TLS; default: 20")
    rounds = parser.parse_args().rounds
    build()
    samples: dict[str, list[tuple[float, float, float]]] = {"off": [], "self-signed": []}
    for _ in range(rounds):
        for tls, taken in samples.items():
            taken.append(start(tls))
    rows = [["--tls", "ready after ms", "CPU ms", "memory MiB"]]
    rows += [[tls, *map(spread, zip(*taken))] for tls, taken in samples.items()]
    print(table(rows), end="")


if __name__ == "__main__":
    main()
