#!/usr/bin/env python3
"""Measures how long a relay needs after kill -9 until all bridges wait at it again, with outer TLS and proof.
To compare versions of Beacon, name other checkouts: they take turns.
"""
from __future__ import annotations

import argparse
import os
import pathlib
import re
import socket
import subprocess
import tempfile
import time
import urllib.request

from lib.relay_process import LAUNCHER, cpu_s, make_relay_certificate
from lib.report import spread, table

BRIDGES = 5
LINKS_OF_EACH = 1000
LISTEN = "127.0.0.1:8443"
ADMIN = "127.0.0.1:9443"
TIMEOUT_S = 300


def start(command: list[str], folder: str) -> subprocess.Popen:
    return subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def start_relay(beacon: str, folder: str) -> subprocess.Popen:
    limits = ["--max-links-per-address", "20000", "--max-pending-per-address", "1024",
              "--announce-rate-per-address", "off", "--max-waiting-per-hash", "20000"]  # fmt: skip
    return start([beacon, "relay", "--listen", LISTEN, "--admin", ADMIN, "--tls-cert", "relay.pem",
                  "--tls-key", "relay.key", "--require-proof", "on", *limits], folder)  # fmt: skip


def await_all_links(relay: subprocess.Popen) -> float:
    """Returns the seconds until all bridges wait. Asks the relay only at the end, because answers cost it CPU time."""
    begun_s = time.monotonic()
    while time.monotonic() - begun_s < TIMEOUT_S:
        time.sleep(0.1)
        if len(os.listdir(f"/proc/{relay.pid}/fd")) < BRIDGES * LINKS_OF_EACH:
            continue
        metrics = urllib.request.urlopen(f"http://{ADMIN}/metrics", timeout=10).read().decode()
        waiting = re.search(r'^beacon_links\{state="waiting"\} (\d+)', metrics, re.MULTILINE)
        if waiting and int(waiting[1]) >= BRIDGES * LINKS_OF_EACH:
            return time.monotonic() - begun_s
    raise SystemExit(f"not all links were back after {TIMEOUT_S} s")


def measure(beacon: str, folder: str, certificate: str, service: str) -> tuple[float, float, float]:
    """Returns the seconds of a restart, and the CPU seconds of the relay and of all bridges."""
    processes = [start_relay(beacon, folder)]
    try:
        for _ in range(BRIDGES):
            processes.append(start([beacon, "bridge", "--relay", LISTEN, "--relay-pin", certificate,
                                    "--ca", "bridge-ca.pem", "--cert", "bridge.pem", "--key", "bridge.key",
                                    "--service", service, "--pool", str(LINKS_OF_EACH),
                                    "--max-connections", "2000"], folder))  # fmt: skip
        await_all_links(processes[0])
        processes[0].kill()
        processes[0].wait()
        bridges_s = sum(map(cpu_s, processes[1:]))
        processes[0] = start_relay(beacon, folder)
        restart_s = await_all_links(processes[0])
        return restart_s, cpu_s(processes[0]), sum(map(cpu_s, processes[1:])) - bridges_s
    finally:
        for process in processes:
            process.kill()
            process.wait()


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
