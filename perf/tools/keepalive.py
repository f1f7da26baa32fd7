#!/usr/bin/env python3
"""Runs `beacon load keepalive` with many links, and prints its figures beside those that the settings promise."""
from __future__ import annotations

import argparse
import json
import pathlib
import subprocess
import tempfile

from lib.processes import LAUNCHER
from lib.report import spread, table


def measure(links: int, idle_s: int, interval_s: int, count: int) -> dict[str, float]:
    with tempfile.TemporaryDirectory() as folder:
        config, result = pathlib.Path(folder, "relay.conf"), pathlib.Path(folder, "result.json")
        config.write_text(f"tls=off\nrequire-proof=off\nkeepalive={idle_s}s,{interval_s}s,{count}\n")
        duration_s = max(3 * idle_s, 3 * interval_s, 2 * (idle_s + interval_s * count))
        command = [LAUNCHER, "load", "keepalive", f"--config={config}", f"--out={result}",
                   f"--set=links={links}", f"--set=duration={duration_s}s"]  # fmt: skip
        if subprocess.run(command, cwd=folder, stdout=subprocess.DEVNULL).returncode != 0:
            raise SystemExit(1)  # it has said why
        return json.loads(result.read_text())["runs"][0]["figures"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--links", type=int, default=10_000, help="default: 10000")
    parser.add_argument("--keepalive", default="30,10,3", metavar="IDLE,INTERVAL,COUNT",
                        help="as the option of the relay, in seconds; default: 30,10,3")  # fmt: skip
    arguments = parser.parse_args()
    idle_s, interval_s, count = map(int, arguments.keepalive.split(","))
    figures = measure(arguments.links, idle_s, interval_s, count)
    noticed = tuple(value for name, value in figures.items() if name.startswith("NOTICED_"))
    rows = [["figure", "measured", "by the settings"],
            ["time between probes of a link, s", f"{figures['PROBE_INTERVAL_P50'] / 1000:.1f}", str(idle_s)],
            ["packets per second, with the answers",
             f"{figures['PROBE_PACKETS']:.0f}", f"{2 * arguments.links / idle_s:.0f}"],
            ["CPU of the relay, ms per second", f"{1000 * figures['BUSY_CORES']:.1f}", ""],
            ["vanished peer noticed after s", spread(noticed) if noticed else "not measured",
             f"{interval_s * count}-{idle_s + interval_s * count}"]]  # fmt: skip
    print(table(rows), end="")


if __name__ == "__main__":
    main()
