#!/usr/bin/env python3
"""Compares chains from caller to service, just after their start and when they have run for a while. Needs haproxy and
nginx-light: for current ones, see `perf/install-peers --help`.

Beacon has its default options and limits, apart from the admin port and the drain timeout. HAProxy has buffers of 256
KiB at the ends, and splices in the middle. All processes share all cores. CPU time covers all threads, including Java's
compilers.

Each round starts all chains afresh, and runs these loads in order. The chains take short turns, so that a change in the
host's speed affects them all. A round takes over a minute for each chain.

  load               one turn                      turns: uncounted  counted
  paced requests     500 bytes from nginx on an open          1,000    2,000
                     connection, then 3 ms of pause
  first 2 GiB        a download of 256 MiB                        0        8
  later GiB          the same                                    24        8
  busy requests      2,000 requests on 16 open                   50       15
                     connections, without pauses
  new connections    a paced request on a new connection          0      500
  later connections  the same                                 3,000    1,000
  later requests     a paced request                          1,000    2,000
  uploads            an upload of 256 MiB                         8        8

The report also has the broker's anonymous memory after 300 requests. Totals and ratios are the median and range of all
rounds; relay, bridge and broker are medians. Each ratio compares figures of the same round. More chains mean longer
pauses for each, so compare only runs with equally many.

The exit code is 1, without any figure, if a request fails or a transfer is incomplete.

Examples:
  perf/compare --from-start --scale 0.1     # a quick check
  perf/compare --from-start --contender chain-beacon,chain-beacon=/old/beacon
"""
from __future__ import annotations

import argparse
import collections
import contextlib
import math
import os
import pathlib
import re
import shutil
import statistics
import sys
from collections.abc import Callable

from lib.chains import PARTS, Chain, running_chain
from lib.processes import LAUNCHER, build, cpu_ns, peer_versions
from lib.report import spread, table
from lib.site import Site
from lib.turns import Loads, upload_service, web_service
from lib.usage import Paragraphs

HAPROXY = "chain-haproxy"
# These loads have few connections: the relay needs no higher limits, and HAProxy can afford large buffers.
VARIABLES = {"DEFAULT_LIMITS": "yes", "BUFFER_BYTES": "262144"}
TRANSFER_MIB = 256
UNITS_NS = {"µs": 1e3, "ms/GiB": 1e6}

Load = Callable[[Loads], float]
# By title and contender: a value for each of PARTS, or a single one.
Figures = dict[str, dict[str, list[float]]]


def anonymous_mib(pid: int) -> float:
    return int(re.findall(r"RssAnon:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0]) / 1024


class Round:
    """All loads, after one start of each chain."""

    def __init__(self, chains: dict[str, Chain], scale: float, transfer_mib: int) -> None:
        self.scale = scale
        self.transfer_mib = transfer_mib
        self.loads = {name: Loads(chain.address, transfer_mib) for name, chain in chains.items()}
        self.pids = {name: {part: chain.pids(part) for part in PARTS} for name, chain in chains.items()}
        self.figures: Figures = {}

    def scaled(self, turns: int) -> int:
        return math.ceil(turns * self.scale)

    def take_turns(self, load: Load, turns: int) -> dict[str, float]:
        amounts: dict[str, float] = collections.defaultdict(float)
        for _ in range(turns):
            for name, loads in self.loads.items():
                try:
                    amounts[name] += load(loads)
                except BlockingIOError:
                    raise SystemExit(f"{name} has timed out in {load.__name__}")
                except OSError as error:
                    raise SystemExit(f"{name} has failed in {load.__name__}: {error}")
        return amounts

    def clocks_ns(self, name: str) -> list[int]:
        return [sum(map(cpu_ns, self.pids[name][part])) for part in PARTS]

    def measure_cpu(self, title: str, unit: str, load: Load, turns: int, uncounted: int = 0) -> None:
        """The clocks also run during the turns of the other chains, because Java goes on compiling then."""
        print(f"compare: {title}", file=sys.stderr)
        self.take_turns(load, self.scaled(uncounted))
        begun_ns = {name: self.clocks_ns(name) for name in self.loads}
        figure = self.figures[f"{title}: CPU, {unit}"] = {}
        for name, amount in self.take_turns(load, self.scaled(turns)).items():
            used_ns = (now - begun for now, begun in zip(self.clocks_ns(name), begun_ns[name]))
            figure[name] = [each / amount / UNITS_NS[unit] for each in used_ns]
        for loads in self.loads.values():
            loads.close()

    def measure_memory(self, turns: int) -> None:
        self.take_turns(Loads.paced_request, self.scaled(turns))
        self.figures[f"broker after {self.scaled(turns)} requests: anonymous MiB"] = {
            name: [sum(map(anonymous_mib, pids["broker"]))] for name, pids in self.pids.items()
        }

    def measure_paced_requests(self, title: str, turns: int, uncounted: int) -> None:
        self.measure_cpu(title, "µs", Loads.paced_request, turns, uncounted)
        figure = self.figures[f"{title}: median wait, µs"] = {}
        for name, loads in self.loads.items():
            figure[name] = [statistics.median(loads.waits_ns[-self.scaled(turns) :]) / UNITS_NS["µs"]]

    def measure_downloads(self, turns: int, between: int) -> None:
        first_gib = self.scaled(turns) * self.transfer_mib / 1024
        self.measure_cpu(f"first {first_gib:.2g} GiB", "ms/GiB", Loads.download_gib, turns)
        self.measure_cpu("later GiB", "ms/GiB", Loads.download_gib, turns, between)


def launchers(name: str) -> list[str]:
    return [os.path.abspath(launcher or LAUNCHER) for launcher in name.split("=")[1:]]


def run_round(names: list[str], scale: float) -> Figures:
    transfer_mib = math.ceil(TRANSFER_MIB * scale)
    with Site() as site, contextlib.ExitStack() as running:
        port = site.free_port()
        with web_service(site.folder, port, transfer_mib):
            chains = {}
            for name in names:
                script = name.partition("=")[0]
                chains[name] = running.enter_context(running_chain(site, port, script, *launchers(name), **VARIABLES))
            this = Round(chains, scale, transfer_mib)
            this.measure_memory(turns=300)
            this.measure_paced_requests("paced requests", turns=2000, uncounted=700)
            this.measure_downloads(turns=8, between=24)
            this.measure_cpu("busy requests", "µs", Loads.busy_requests, turns=15, uncounted=50)
            this.measure_cpu("new connections", "µs", Loads.new_connection, turns=500)
            this.measure_cpu("later connections", "µs", Loads.new_connection, turns=1000, uncounted=3000)
            this.measure_paced_requests("later requests", turns=2000, uncounted=1000)
        with upload_service(port):
            this.measure_cpu("uploads", "ms/GiB", Loads.upload_gib, turns=8, uncounted=8)
    return this.figures


def ratio(dividends: list[float], divisors: list[float]) -> str:
    if dividends is divisors:
        return ""
    return spread([dividend / divisor for dividend, divisor in zip(dividends, divisors)], digits=2)


def report(names: list[str], rounds: list[Figures]) -> str:
    rows = [["figure", "chain", "total", "this / HAProxy", "first chain / this", *PARTS]]
    for title in rounds[0]:
        totals = {name: [sum(each[title][name]) for each in rounds] for name in names}
        for name, own in totals.items():
            parts = [f"{statistics.median(part):.1f}" for part in zip(*(each[title][name] for each in rounds))]
            rows.append([title if name == names[0] else "", name, spread(own, digits=1),
                         ratio(own, totals[HAPROXY]), ratio(totals[names[0]], own),
                         *(parts if len(parts) == len(PARTS) else [""] * len(PARTS))])  # fmt: skip
    return table(rows)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="perf/compare --from-start", description=__doc__, formatter_class=Paragraphs)
    parser.add_argument("--from-start", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument("--contender", action="extend", metavar="NAME,...", type=lambda text: text.split(","),
                        help=f"chain-beacon or chain-beacon=LAUNCHER; {HAPROXY} always takes part;"
                             " default: chain-beacon")  # fmt: skip
    parser.add_argument("--rounds", type=int, default=3, help="fresh starts of each chain; default: 3")
    parser.add_argument("--scale", type=float, default=1, help="factor for turns and transfer size; default: 1")
    arguments = parser.parse_args()
    arguments.contender = list(dict.fromkeys([*(arguments.contender or ["chain-beacon"]), HAPROXY]))
    if arguments.rounds < 1 or not 0 < arguments.scale <= 1:
        parser.error("--rounds must be at least 1, and --scale above 0 and at most 1")
    for name in arguments.contender:
        if name != HAPROXY and not re.fullmatch(r"chain-beacon(=[^=]*){0,2}", name):
            parser.error(f"--contender {name}: write chain-beacon, chain-beacon=LAUNCHER or {HAPROXY}")
        if missing := [launcher for launcher in launchers(name) if not shutil.which(launcher)]:
            parser.error(f"--contender {name}: {missing[0]} is not an executable file")
    if missing := [program for program in ("haproxy", "nginx", "openssl", "ss") if not shutil.which(program)]:
        parser.error(f"cannot find {', '.join(missing)}. Install haproxy, nginx-light, openssl and iproute2")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    names = arguments.contender
    for launcher in {LAUNCHER}.union(*map(launchers, names)):
        build(launcher)
    peers = peer_versions(HAPROXY)
    rounds = []
    for number in range(arguments.rounds):
        print(f"compare: round {number + 1} of {arguments.rounds}", file=sys.stderr)
        first = number % len(names)  # so that none always has the first turn
        rounds.append(run_round(names[first:] + names[:first], arguments.scale))
    print(f"{report(names, rounds)}\npeers    {peers}")


if __name__ == "__main__":
    main()
