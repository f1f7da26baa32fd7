#!/usr/bin/env python3
"""Measures the figures that the manual publishes. Nothing else should run on the machine.

Replaces the files in perf/results, each with its commit, machine and commands, and the pictures. A result is published
even if its tool calls it a failure. The exit code is 1 if a tool fails. `plan` also adds or replaces this host's
calibration among those that `beacon plan` takes its costs from.

All of it takes over two hours. It needs root, iproute2, Chromium, and the programs that `perf/compare --help` and
`perf/storm --help` name. Take their current versions: see `perf/install-peers --help`. `million` runs only if you name
it: it takes as long again, but measures no times, so other work may run beside it.

Examples:
  sudo env PATH=~/peers/bin:$PATH perf/measure
  perf/measure compare startup     # only these files
"""
from __future__ import annotations

import argparse
import datetime
import os
import pathlib
import platform
import re
import shlex
import subprocess
import sys

from lib import picture
from lib.processes import LAUNCHER, PERF
from lib.report import congestion_control
from lib.usage import Paragraphs

RESULTS = PERF / "results"
RELAYS = "--rounds 7 --set duration=2s --contender beacon,haproxy,nginx,c"
FOUR_TUNNELS = "--set brokers=4 --set streams=4 --set requests=0 --set warmup=20s"
ON_PATH = "--scenario transfers --rounds 2 --contender chain-beacon"
# The calibrations that beacon plan uses without --calibrate: one file for each kind of host.
CALIBRATIONS = "perf/src/main/resources/org/beaconrelay/perf/plan/published"
# Lines that repeat the heading or the command.
REPEATED = re.compile(r"(?m)^(command|commit|date|kernel|cpu|load|cores|path) {2,}.*\n")
CPU = (re.findall(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text()) or [platform.machine()])[0]


def host_name() -> str:
    """Processor, kernel and congestion control, such as amd-epyc-linux-7.3-bbr."""
    cpu = re.sub(r"\((r|tm)\)|\b(processor|cpu)\b", "", CPU.lower())
    kernel = ".".join(platform.release().split(".")[:2])
    return "-".join(re.findall(r"[a-z0-9.]+", f"{cpu} linux {kernel} {congestion_control()}"))


# measure() inserts host_name(), which opens a connection. --help must not do that.
CALIBRATION = f"{CALIBRATIONS}/@HOST@.json"

# The commands for each file. They run at the top of the checkout.
COMMANDS = {
    "compare": [
        f"perf/compare --scenario one-pair,tunnel,bulk {RELAYS} --preheat 15 --set warmup=0.5s",
        f"perf/compare --scenario messages {RELAYS},haproxy-copy --preheat 15 --set warmup=0.5s",
        f"perf/compare --scenario churn {RELAYS},haproxy-copy --preheat 40 --set warmup=1s --set rate=1000",
        "perf/compare --scenario one-pair,churn --contender beacon,haproxy --rounds 3 --set duration=5s",
    ],
    "compare-threads": [
        "perf/compare --scenario saturation,bulk,messages --contender beacon,haproxy,haproxy-copy --threads 2"
        " --bridge-cas 1 --rounds 7 --preheat 15 --set warmup=0.5s --set duration=2s",
    ],
    "compare-chain": [
        "perf/compare --scenario connections,bulk --contender chain-beacon,chain-stunnel --rounds 5 --preheat 30"
        " --set warmup=1s --set duration=2s",
        "perf/compare --scenario open-connections --contender chain-beacon --rounds 1 --set links=4000",
    ],
    "compare-from-start": ["perf/compare --from-start"],
    "compare-path": [
        *(f"perf/compare --path {ms},100,0 {ON_PATH},direct" for ms in (2, 40, 150)),
        f"perf/compare --path 40,100,0 {ON_PATH},direct --set idle=5000",
        f"perf/compare --path 40,100,1 {ON_PATH},direct",
        "perf/compare --path 40,2,0 --scenario busy-line --contender chain-beacon --rounds 1",
    ],
    "replicas": [
        "perf/replicas",
        "perf/compare --scenario pairing,bulk --contender beacon-replicas,beacon --rounds 3 --preheat 15"
        " --set warmup=1s --set duration=3s",
    ],
    "tunnels": [
        f"beacon load chain {FOUR_TUNNELS} --set mbit=max",
        f"beacon load chain {FOUR_TUNNELS} --set mbit=1074",  # 32 MiB/s in each
    ],
    "load": [
        "beacon load bulk --set warmup=20s",
        "beacon load pairing --set rate=40 --set warmup=120s --set duration=30s",
        "beacon load waiting-links",
        "beacon load idle-pairs",
    ],
    "plan": [
        "beacon plan --calibrate --clusters 20 --requests-per-second 2000 --port-reuse --gbit-per-second 2"
        f" --out {CALIBRATION} --html perf/results/plan.html"
    ],
    "ceilings": [f"perf/ceilings --calibration {CALIBRATION}"],
    "startup": ["perf/startup"],
    "storm": ["perf/storm --runs 3", "perf/storm --runs 3 --classic"],
    "keepalive": ["perf/keepalive"],
    "restart": ["perf/restart"],
    "fleet": [
        "perf/fleet --max-links 3.5",
        "perf/fleet --max-links 3.5 --kind pods --addresses 1 kill-relay replace-bridge",
        "perf/fleet --brokers 4200 --allow-timeouts kill-relay",
        "perf/fleet --bridges 2 --relays 3 --lifetime 1000 restart-each renew",
    ],
    "standstill": [
        "perf/standstill",
        "perf/standstill --pause-after-kib 2048",
        "perf/standstill --upload",
        "perf/standstill --upload --pause-after-kib 300",
    ],
    "teams": ["perf/teams", "perf/teams --replicas", "perf/teams --listed 10000 --busy 1000 --mib-per-s 50"],
    "crowd": ["perf/crowd"],
    "burst": ["perf/burst"],
    "outages": ["perf/outages --relays 1 kill restart"],
    "jmh": ["bench/run 'Pairing|Keepalive|Accounting|Frame|WakeUp|SpliceBenchmark'"],
    "million": ["perf/million --transport epoll", "perf/million --transport io_uring"],
}


def heading() -> str:
    commit = subprocess.run([PERF / "tools/lib/commit"], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    cores = len(os.sched_getaffinity(0))
    return (f"commit   {commit}\ndate     {datetime.date.today()}\n"
            f"machine  {cores} x {CPU}, Linux {platform.release().partition('-')[0]}\n"
            f"tcp      congestion control {congestion_control()} on loopback\n")  # fmt: skip


def measure(name: str, launcher: str) -> bool:
    """Publishes a bad result too. The file stays as it was only if a command fails without a result."""
    text, has_failed = heading(), False
    for command in COMMANDS[name]:
        command = command.replace("@HOST@", host_name())
        print(f"measure: {command}", file=sys.stderr)
        program, *arguments = shlex.split(command)
        if program == "perf/ceilings":
            arguments += ["--beacon", launcher]
        run = subprocess.run([launcher if program == "beacon" else program, *arguments], stdout=subprocess.PIPE)
        output = REPEATED.sub("", run.stdout.decode())
        text += f"\n$ {command}\n\n{output.strip()}\n"
        if run.returncode != 0 and "| ---" not in output:
            print(f"{text}\nmeasure: exit code {run.returncode}, so {name}.txt stays as it was", file=sys.stderr)
            return False
        if run.returncode != 0:
            text += f"\nIt has failed, with exit code {run.returncode}.\n"
            has_failed = True
    (RESULTS / f"{name}.txt").write_text(text)
    if name in ("compare", "compare-from-start"):
        picture.draw_plots(RESULTS)
    if name == "plan":
        picture.screenshot(RESULTS / "plan.html", RESULTS / "plan.png")
    return not has_failed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=Paragraphs)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"only these files, of: {', '.join(COMMANDS)}")
    parser.add_argument("--beacon", default=LAUNCHER, help="for load, plan and ceilings; default: this checkout")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.names if name not in COMMANDS]:
        parser.error(f"{unknown[0]}: write one of {', '.join(COMMANDS)}")
    launcher = os.path.abspath(arguments.beacon)
    os.chdir(PERF.parent)
    names = arguments.names or [name for name in COMMANDS if name != "million"]
    failed = [name for name in names if not measure(name, launcher)]
    if failed:
        print(f"measure: failed: {', '.join(failed)}", file=sys.stderr)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
