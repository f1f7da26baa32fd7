#!/usr/bin/env python3
"""Measures what it costs replicas that many bridge links wait: the memory of each replica, and how soon a
new one knows all links.
"""
from __future__ import annotations

import argparse
import multiprocessing
import pathlib
import re
import secrets
import subprocess
import tempfile
import time
import urllib.request

from lib import attacks
from lib.relay_process import RelayProcess
from lib.report import spread, table

COUNT = 3
PORT = 7800
TIMEOUT_S = 120


def start_replica(folder: str, number: int) -> RelayProcess:
    certificate = f"{folder}/replica.pem"
    return RelayProcess("--tls", "off", "--admin", "127.0.0.1:0", "--cluster-listen", f"127.0.78.{number}:{PORT}",
                        "--cluster-peers", ",".join(f"127.0.78.{each}" for each in range(1, COUNT + 2)),
                        "--cluster-cert", certificate, "--cluster-key", f"{folder}/replica.key",
                        "--cluster-ca", certificate, "--announce-rate-per-address", "off",
                        "--max-links-per-address", "off", "--max-pending-per-address", "off")  # fmt: skip


def wait_forever(relay: str, links: int, source: str) -> None:
    """Each process needs a source address of its own, because one has only 28,000 ports."""
    bridges = attacks.Attacker(relay)
    while len(bridges.held) < links:
        bridges.held.append(bridges.dial(attacks.announce(attacks.BRIDGE, secrets.token_bytes(32)), source))
    time.sleep(10 * TIMEOUT_S)


def await_known(relay: RelayProcess, links: int) -> float:
    """Returns the seconds until a replica knows so many links of the others."""
    begun_s = time.monotonic()
    while time.monotonic() - begun_s < TIMEOUT_S:
        metrics = urllib.request.urlopen(f"http://{relay.admin}/metrics", timeout=10).read().decode()
        if int(re.findall(r"^beacon_remote_bridges (\d+)", metrics, re.MULTILINE)[0]) == links:
            return time.monotonic() - begun_s
        time.sleep(0.05)
    raise SystemExit(f"a replica does not know all {links} links after {TIMEOUT_S} s")


def memory_mib(relay: RelayProcess) -> float:
    status = pathlib.Path(f"/proc/{relay.process.pid}/status").read_text()
    return int(re.findall(r"VmRSS:\s+(\d+)", status)[0]) / 1024


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--links", type=int, default=16000, help="at each of three replicas; default: 16000")
    parser.add_argument("--rounds", type=int, default=3, help="how often a new replica joins; default: 3")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=replica "
                       "-addext subjectAltName=DNS:replica -keyout replica.key -out replica.pem 2>/dev/null",
                       shell=True, cwd=folder, check=True)  # fmt: skip
        with start_replica(folder, 1) as first, start_replica(folder, 2) as second, start_replica(folder, 3) as third:
            replicas = [first, second, third]
            idle = [memory_mib(replica) for replica in replicas]
            endpoints = [multiprocessing.Process(target=wait_forever, daemon=True,
                                                 args=(replica.address, arguments.links, f"127.0.79.{i + 1}"))
                         for i, replica in enumerate(replicas)]  # fmt: skip
            for process in endpoints:
                process.start()
            for replica in replicas:
                await_known(replica, (COUNT - 1) * arguments.links)
            full = [memory_mib(replica) for replica in replicas]
            joined = []
            for _ in range(arguments.rounds):
                with start_replica(folder, COUNT + 1) as newcomer:
                    joined.append(await_known(newcomer, COUNT * arguments.links))
            for process in endpoints:
                process.terminate()
                process.join()
    print(table([["waiting links", "MiB of a replica before", "MiB with all links", "a new replica knows all after, s"],
                 [str(COUNT * arguments.links), spread(idle), spread(full),
                  spread(joined, digits=1)]]), end="")  # fmt: skip


if __name__ == "__main__":
    main()
