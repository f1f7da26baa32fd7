#!/usr/bin/env python3
"""Asks `beacon plan` for small deployments that each have another lowest ceiling, and runs each with the printed
settings. Each must work at 0.8 times that ceiling. At 1.5 times it, it may fail only because of the named limit, as
the logs or the counters of quota and sockets show. If it still works there, the plan is reported as cautious. Needs
root and iproute2.

In most cases brokers start, callers come for 15 s, and the relay is killed. `relay` loads only a relay, with pairings.
`bulk` has one broker with eight downloads. So have `buffers` and `raised-buffers`, with both endpoints 80 ms from the
relay. The cases with a CPU quota (relay, bulk, requests, handshakes) need cores as fast as those of the calibration.

Examples:
  beacon plan --calibrate --out host.json --clusters 1
  sudo perf/ceilings --calibration host.json
  sudo perf/ceilings tunnels connections     # only these
"""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import json
import pathlib
import re
import resource
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Mapping

from lib.callers import EchoService
from lib.cpu_quota import CpuQuota, cpu_quota
from lib.fleet import addresses
from lib.fleet.calls import Tally, open_connections, steady_callers
from lib.fleet.steps import Fleet, start
from lib.network import MIRROR, NEAR
from lib.plan import Plan
from lib.processes import LAUNCHER, Part, build
from lib.report import table
from lib.site import Site
from lib.usage import Paragraphs

BELOW, ABOVE = 0.8, 1.5
ROUND_TRIP_MS = 20
PATIENCE_S = 20
# A question and its echo.
REQUEST_KIB = 0.125
CALLS_S = 15
# The plan is for processes whose code Java has compiled. That takes tens of thousands of requests.
WARM_UP_CALLS_PER_SECOND = 800
# An overload of 1.5 builds a longer queue within CALLS_S.
SLOWEST_CALL_S = 2
# A process is short of cores if it uses up its quota in this share of all periods.
THROTTLED_SHARE = 0.8
# The messages that a process logs when it reaches a limit.
MESSAGES = {
    "by max-links-per-address": "relay: --max-links-per-address",
    "by max-links,": "relay: descriptors for links",
    "by announce-rate-per-address": "recovery: --announce-rate-per-address",
    "turned a broker away": "bridge: --max-tunnels, without its reserve",
    "--max-connections": "bridge: --max-connections",
}


@dataclasses.dataclass
class Case:
    """One relay, one bridge and one cluster. The ceiling should be near this load."""

    brokers: int
    requests_per_second: float = 10
    connections: int = 0
    recovery_s: int = 30
    round_trip_ms: int = ROUND_TRIP_MS
    open_files: int = 0  # 0: all that this process may have
    relay_config: str = ""
    bridge_config: str = ""
    bridge_cores: float = 0  # 0: no quota
    warm_up_s: int = 0  # before the quota applies


CASES = {
    "requests": Case(40, requests_per_second=400, bridge_cores=0.15, warm_up_s=90),
    "handshakes": Case(250, recovery_s=20, bridge_cores=0.15, warm_up_s=10),
    "address": Case(100, relay_config="max-links-per-address=150"),
    "descriptors": Case(200, open_files=1024),
    "tunnels": Case(100, bridge_config="max-tunnels=160"),
    "connections": Case(20, connections=10, bridge_config="max-connections=300"),
    "announces": Case(250, recovery_s=20, relay_config="announce-rate-per-address=15/s"),
    "distance": Case(250, recovery_s=20, round_trip_ms=500),
}
# A fleet that saturates a relay needs many more cores for its brokers. So this case has only a relay.
RELAY = "relay"
RELAY_CORES = 0.35
RELAY_WARM_UP_S = 40
PAIRINGS_PER_SECOND = 50
# This case has no distance, and one broker.
BULK = "bulk"
BULK_CORES = 0.25
# Java compiles parts again after the first ends of connections, so the warm-up has several rounds.
BULK_WARM_UP_S = (5, 15, 20)
BULK_GBIT = 0.5
# The load in the question: the plan keeps the TCP buffers of Linux for the first, and raises them for the second.
DISTANT_GBIT = {"buffers": 0.1, "raised-buffers": 0.15}
DISTANT_MS = 80
DEFAULT_BUFFERS = {"net.ipv4.tcp_rmem": "4096 131072 6291456", "net.ipv4.tcp_wmem": "4096 16384 4194304"}
# Python can delay so many bytes only in large packets.
DISTANT_MTU = 60_000
# A link is short of buffers if it waits for them in this share of its busy time.
BUFFER_LIMITED_PERCENT = 20
DOWNLOADS = 8
GBIT_PER_GIB = (8 << 30) / 1e9


def plan_for(question: Mapping[str, object], site: Site, options: argparse.Namespace, *flags: str) -> Plan:
    arguments = (f"--{name}={value}" for name, value in question.items())
    files = (str(pathlib.Path(file).absolute()) for file in options.calibration)
    # The service is on loopback.
    return Plan(site.run("plan", *files, "--json", "--port-reuse", *flags, *arguments, launcher=[options.beacon]))


def ask(case: Case, site: Site, options: argparse.Namespace) -> Plan:
    for role, text in (("relay", case.relay_config), ("bridge", case.bridge_config)):
        pathlib.Path(site.folder, f"{role}.conf").write_text(text + "\n")
    question = {
        "clusters": 1, "replicas": 1, "bridges": 1, "brokers": case.brokers, "connections": case.connections,
        "requests-per-second": case.requests_per_second, "request-kib": REQUEST_KIB, "config": "relay.conf",
        "bridge-config": "bridge.conf", "recovery-seconds": case.recovery_s, "round-trip-ms": case.round_trip_ms,
        "open-files": case.open_files or resource.getrlimit(resource.RLIMIT_NOFILE)[0],
        "cores": 1, "bridge-cores": case.bridge_cores or 1,
    }  # fmt: skip
    return plan_for(question, site, options, "--invitation-per-pod")


def deploy(case: Case, plan: Plan, load: float, site: Site, service: str, options: argparse.Namespace) -> Fleet:
    """Both processes get the limit on descriptors from --open-files, so one launcher does."""
    launcher = pathlib.Path(site.folder, "launcher")
    launcher.write_text(f'#!/bin/sh\nulimit -n {plan.settings["relay"]["open_files"]}\n'
                        f'exec {shlex.quote(options.beacon)} "$@"\n')  # fmt: skip
    launcher.chmod(0o755)
    of_fleet = argparse.Namespace(
        brokers=round(load * case.brokers), calls_per_second=load * case.requests_per_second, relays=1, bridges=1,
        addresses=1, kind="enrolled", lifetime=24 * 3600, patience=PATIENCE_S, java=options.java, beacon=str(launcher),
        relay_option=[f"--{line}" for line in case.relay_config.split()] + plan.flags("relay"),
        bridge_option=[f"--{line}" for line in case.bridge_config.split()] + plan.flags("bridge"),
        bridge_mib=plan.settings["bridge"]["memory_limit_bytes"] >> 20,
    )  # fmt: skip
    return Fleet(site, service, of_fleet)


class Trial:
    """One deployment under one load. Each step returns what has failed, or nothing."""

    def __init__(self, case: Case, fleet: Fleet, quota: CpuQuota | None) -> None:
        self.case = case
        self.fleet = fleet
        self.quota = quota
        self.figures: list[str] = []
        self.limits: set[str] = set()

    def run(self) -> str:
        failure = self.start() or self.call() or self.recover()
        said = "\n".join(line + "," for part in self.fleet.site.relays + self.fleet.bridges for line in part.said())
        self.limits |= {limit for message, limit in MESSAGES.items() if message in said}
        return failure

    def start(self) -> str:
        start(self.fleet)
        silent = len(self.fleet.tally.silent)
        return f"{silent} brokers are not served" if silent else ""

    def note_throttled(self, limit: str) -> None:
        if self.quota and self.quota.take_throttled_share() > THROTTLED_SHARE:
            self.limits.add(limit)

    def call(self) -> str:
        fleet = self.fleet
        if self.quota:
            with steady_callers(fleet.brokers, WARM_UP_CALLS_PER_SECOND, PATIENCE_S, Tally()):
                time.sleep(self.case.warm_up_s)
            self.quota.add(fleet.bridges[0].process.pid)
        tally = fleet.tally = Tally()
        with open_connections(fleet.brokers * self.case.connections, SLOWEST_CALL_S * 2, tally), fleet.steady_callers():
            time.sleep(CALLS_S)
        self.figures.append(f"slowest call {tally.slowest_s:.1f} s")
        if tally.lost or tally.failed or tally.timed_out:
            return f"{tally.lost + tally.failed + tally.timed_out} callers are not served"
        if tally.slowest_s > SLOWEST_CALL_S + 4 * self.case.round_trip_ms / 1000:
            self.note_throttled("bridge: cores")
            return "calls queue"
        return ""

    def recover(self) -> str:
        fleet = self.fleet
        fleet.restart(fleet.site.relays[0], signal.SIGKILL)
        if self.quota:
            self.quota.take_throttled_share()
        fleet.start_clock()
        fleet.call_each()
        took_s = fleet.answered_s - fleet.begun_s
        self.figures.append(f"recovery {took_s:.0f} s")
        if took_s <= self.case.recovery_s and not fleet.tally.silent:
            return ""
        self.note_throttled("recovery: cores of the bridges")
        if not self.limits and self.case.round_trip_ms > ROUND_TRIP_MS:  # nothing says so
            self.limits.add("recovery: round trips of the bridges")
        return f"recovery takes over {self.case.recovery_s} s"


@dataclasses.dataclass
class Outcome:
    predicted: str  # the lowest ceiling
    load: str
    failure: str  # empty if it works
    limits: set[str]  # the limits that were reached
    figures: str

    def verdict(self, share: float) -> str:
        if not self.failure:
            return "" if share < 1 else "cautious"
        return "" if share > 1 and self.limits == {self.predicted} else "WRONG"

    def row(self, share: float) -> list[str]:
        result = f"{self.failure}, by {'; '.join(sorted(self.limits)) or 'nothing known'}" if self.failure else "works"
        return [self.predicted, f"{share}: {self.load}", result, self.figures, self.verdict(share)]


def run_fleet(case: Case, share: float, options: argparse.Namespace) -> Outcome:
    with contextlib.ExitStack() as stack:
        quota = stack.enter_context(cpu_quota("bridge", case.bridge_cores)) if case.bridge_cores else None
        service = stack.enter_context(EchoService())
        site = stack.enter_context(Site(enrols=True, limits=True))
        plan = ask(case, site, options)
        trial = Trial(case, deploy(case, plan, share * plan.factor, site, service.address, options), quota)
        failure = trial.run()
    load = f"{len(trial.fleet.brokers)} brokers, {trial.fleet.options.calls_per_second:.0f} requests/s"
    return Outcome(plan.lowest, load, failure, trial.limits, ", ".join(trial.figures))


def carries(command: list[str]) -> bool:
    """Runs beacon load, and says whether the whole load has passed."""
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0 and "The load is too high" not in done.stderr:
        raise SystemExit(f"beacon load has failed: {done.stderr}")
    return done.returncode == 0


def start_service(site: Site, options: argparse.Namespace) -> Part:
    return Part(site.folder, "service", "load", "--serve=127.0.0.1:0", launcher=[options.beacon])


def download(broker: Part, gbit: float | None, warm_up_s: int, seconds: int, beacon: str) -> tuple[str, float]:
    """Returns what has failed, and the rate that was reached. Without a rate, it reads at full speed."""
    result = pathlib.Path(broker.folder, "downloads.json")
    keys = {"requests": 0, "mbit": round(1000 * gbit) if gbit else "max", "streams": DOWNLOADS,
            "warmup": f"{warm_up_s}s", "duration": f"{seconds}s"}  # fmt: skip
    command = [beacon, "load", "chain", f"--broker={broker.ready['listen']}", f"--out={result}"]
    failure = "" if carries(command + [f"--set={k}={v}" for k, v in keys.items()]) else "downloads fall behind"
    return failure, json.loads(result.read_text())["runs"][-1]["figures"]["GIB_PER_SECOND"] * GBIT_PER_GIB


def run_relay(share: float, options: argparse.Namespace) -> Outcome:
    with cpu_quota("relay", RELAY_CORES) as quota, Site() as site:
        question = {"replicas": 1, "cores": RELAY_CORES, "pairings-per-second": PAIRINGS_PER_SECOND}
        plan = plan_for(question, site, options)
        relay = site.add_relay("--event-loops=1", *plan.flags("relay"), launcher=[options.beacon])
        site.run("load", "connections", *site.relay_options(), "--set=callers=16", "--set=warmup=0s",
                 f"--set=duration={RELAY_WARM_UP_S}s", launcher=[options.beacon])  # fmt: skip
        quota.add(relay.process.pid)
        rate = round(share * plan.factor * PAIRINGS_PER_SECOND)
        command = [options.beacon, "load", "pairing", *site.relay_options(), f"--set=rate={rate}", "--set=warmup=5s",
                   f"--set=duration={CALLS_S}s"]  # fmt: skip
        failure = "" if carries(command) else "pairings queue"
        throttled = quota.take_throttled_share()
    limits = {"relay: cores"} if throttled > THROTTLED_SHARE else set()
    return Outcome(plan.lowest, f"{rate} pairings/s", failure, limits, f"throttled {throttled:.0%} of the time")


def run_bulk(share: float, options: argparse.Namespace) -> Outcome:
    with cpu_quota("bridge", BULK_CORES) as quota, Site(enrols=True) as site, start_service(site, options) as service:
        question = {"replicas": 1, "bridges": 1, "brokers": 1, "cores": 1, "bridge-cores": BULK_CORES,
                    "network-gbit": 10, "round-trip-ms": 0, "gbit-per-second": BULK_GBIT}  # fmt: skip
        plan = plan_for(question, site, options)
        launcher = [options.beacon]
        site.add_relay(*plan.flags("relay"), launcher=launcher)
        bridge = site.add_bridge("--service", service.ready["listen"], *plan.flags("bridge"), launcher=launcher)
        broker = site.add_broker(launcher=launcher)
        for seconds in BULK_WARM_UP_S:
            download(broker, None, 0, seconds, options.beacon)
        quota.add(bridge.process.pid)
        gbit = share * plan.factor * BULK_GBIT
        failure, reached = download(broker, gbit, 1, CALLS_S, options.beacon)
        throttled = quota.take_throttled_share()
    limits = {"bridge: cores"} if throttled > THROTTLED_SHARE else set()
    figures = f"{reached:.2f} Gbit/s, throttled {throttled:.0%}"
    return Outcome(plan.lowest, f"{gbit:.2f} Gbit/s", failure, limits, figures)


def run_distant(asked_gbit: float, share: float, options: argparse.Namespace) -> Outcome:
    with Site(enrols=True) as site:
        question = {"replicas": 1, "bridges": 1, "brokers": 1, "cores": 1, "bridge-cores": 1, "network-gbit": 10,
                    "round-trip-ms": DISTANT_MS, "gbit-per-second": asked_gbit}  # fmt: skip
        plan = plan_for(question, site, options)
        for name, value in (DEFAULT_BUFFERS | plan.settings["bridge"]["sysctls"]).items():
            pathlib.Path("/proc/sys", *name.split(".")).write_text(value)  # of this namespace
        launcher, port = [options.beacon], site.free_port()
        site.add_relay(f"--listen={NEAR}:{port}", *plan.flags("relay"), launcher=launcher)
        gbit = share * plan.factor * asked_gbit
        with start_service(site, options) as service:
            site.add_bridge(f"--relay={MIRROR}:{port}", "--service", service.ready["listen"], *plan.flags("bridge"),
                            launcher=launcher)
            broker = site.add_broker(launcher=launcher)
            failure, reached = download(broker, gbit, CALLS_S, 2 * CALLS_S, options.beacon)
        links = subprocess.check_output(["ss", "--tcp", "--info", "dst", MIRROR], text=True)
    limited = max(map(float, re.findall(r"(?:sndbuf|rwnd)_limited:\w+\(([\d.]+)%", links)), default=0)
    limits = {"tunnel: bytes in one round trip"} if limited > BUFFER_LIMITED_PERCENT else set()
    figures = f"{reached:.2f} Gbit/s, short of buffers {limited:.0f}%"
    return Outcome(plan.lowest, f"{gbit:.2f} Gbit/s at {DISTANT_MS} ms", failure, limits, figures)


def run(name: str, share: float, options: argparse.Namespace) -> Outcome:
    if name in DISTANT_GBIT:
        return run_distant(DISTANT_GBIT[name], share, options)
    if name in CASES:
        return run_fleet(CASES[name], share, options)
    return run_relay(share, options) if name == RELAY else run_bulk(share, options)


def main() -> None:
    names = [RELAY, BULK, *DISTANT_GBIT, *CASES]
    parser = argparse.ArgumentParser(prog="ceilings", description=__doc__, formatter_class=Paragraphs)
    parser.add_argument("cases", nargs="*", metavar="CASE", help=f"of {', '.join(names)}; default: all")
    parser.add_argument("--calibration", action="append", default=[], metavar="FILE",
                        help="of this host, from beacon plan --out; default: the published costs")  # fmt: skip
    parser.add_argument("--beacon", default=LAUNCHER, help="the absolute path of a launcher; default: this checkout")
    parser.add_argument("--java", action="append", required=True, help=argparse.SUPPRESS)  # as for perf/fleet
    options = parser.parse_args()
    if unknown := [name for name in options.cases if name not in names]:
        parser.error(f"{unknown[0]}: write one of {', '.join(names)}")
    build(options.beacon)  # in a namespace, Maven could download nothing
    rows, wrong = [["lowest ceiling", "load", "result", "figures", ""]], 0
    for name in options.cases or names:
        if name in CASES:
            addresses.enter(CASES[name].round_trip_ms)
        elif name in DISTANT_GBIT:
            addresses.enter(DISTANT_MS, DISTANT_MTU)
        for share in (BELOW, ABOVE):
            outcome = run(name, share, options)
            rows.append(outcome.row(share))
            print(*rows[-1], sep="; ", file=sys.stderr)
            wrong += outcome.verdict(share) == "WRONG"
    print(table(rows), end="")
    if wrong:
        raise SystemExit(f"the plan was wrong in {wrong} runs")


if __name__ == "__main__":
    main()
