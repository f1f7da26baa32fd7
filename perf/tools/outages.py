#!/usr/bin/env python3
"""Measures what open connections notice when relays are killed, restarted or stand still: callers of a bridge and a
broker go on asking, and every byte of their answers is checked.
"""
from __future__ import annotations

import argparse
import subprocess
import sys
import tempfile
import time

from lib.callers import EchoService, Load, raise_descriptor_limit
from lib.processes import LAUNCHER, RELAY_FAULTS, Part, make_relay_certificate, start_relay
from lib.report import table

RELAY_PORTS = (8443, 8444)
SETTLING_S = 8


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--relays", type=int, choices=(1, 2), default=2)
    parser.add_argument("--connections", type=int, default=2000, help="default: 2000")
    parser.add_argument("--busy", type=int, default=100, help="of them, ask five times a second; default: 100")
    parser.add_argument("--bulk", type=int, default=8, help="of them, send all the time; default: 8")
    parser.add_argument("faults", nargs="*", default=["kill", "restart"], help=f"of {', '.join(RELAY_FAULTS)}")
    arguments = parser.parse_args()
    raise_descriptor_limit()
    rows = [["fault", "open", "failed", "slowest answer, s", "slowest MiB of bulk, s", "MiB"]]
    with tempfile.TemporaryDirectory() as folder, EchoService() as service:
        subprocess.run([LAUNCHER, "pki"], cwd=folder, stdout=subprocess.DEVNULL, check=True)
        pin = make_relay_certificate(folder)
        parts = [start_relay(folder, f"127.0.0.1:{port}") for port in RELAY_PORTS[: arguments.relays]]
        endpoint = [f"--relay=127.0.0.1:{port}" for port in RELAY_PORTS[: arguments.relays]]
        endpoint += ["--relay-pin", pin, "--ca", "bridge-ca.pem"]
        try:
            parts.append(Part(folder, "bridge", "bridge", *endpoint, "--cert", "bridge.pem", "--key", "bridge.key",
                              "--service", service.address))  # fmt: skip
            parts.append(Part(folder, "broker", "broker", *endpoint, "--cert", "broker.pem", "--key", "broker.key",
                              "--listen", "127.0.0.1:9000"))  # fmt: skip
            load = Load(("127.0.0.1", 9000), arguments.connections - arguments.busy - arguments.bulk, arguments.busy,
                        arguments.bulk)  # fmt: skip
            time.sleep(SETTLING_S)
            rows.append(["none", *load.report().cells()])
            for fault in arguments.faults:
                for relay in parts[: arguments.relays]:
                    begun_s = time.monotonic()
                    RELAY_FAULTS[fault](relay)
                    absence_s = time.monotonic() - begun_s
                    time.sleep(SETTLING_S)
                    rows.append([f"{fault} a relay ({absence_s:.1f} s)", *load.report().cells()])
            rows.append(["each asks once more", *load.report("last").cells()])
            print(table(rows))
        finally:
            for part in parts:
                part.process.kill()
                part.process.wait()
    return 0


if __name__ == "__main__":
    sys.exit(main())
