#!/usr/bin/env python3
"""Asks `beacon plan` for small deployments that each have another lowest ceiling, and runs each with the printed
settings. Fails unless it works at 0.8 times that ceiling, and fails at 1.5 times it because of the named limit. Needs
root and iproute2.
"""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import pathlib
import resource
import shlex
import signal
import sys
import time

from lib.callers import EchoService
from lib.cpu_quota import CpuQuota, cpu_quota
from lib.fleet import addresses
from lib.fleet.calls import Tally, open_connections
from lib.fleet.steps import Fleet, start
from lib.plan import Plan
from lib.processes import LAUNCHER, build
from lib.report import table
from lib.site import Site

BELOW, ABOVE = 0.8, 1.5
ROUND_TRIP_MS = 20
PATIENCE_S = 20
# A question and its echo.
REQUEST_KIB = 0.125
CALLS_S = 15
# Java has compiled the code by then. The plan is for processes that have run for a while.
WARM_UP_S = 60
# An overload of 1.5 builds a longer queue within CALLS_S.
SLOWEST_CALL_S = 2
THROTTLED_SHARE = 0.8
# What a process says when it reaches a limit.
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

    pods: int
    requests_per_second: float = 10
    connections: int = 0
    recovery_s: int = 30
    round_trip_ms: int = ROUND_TRIP_MS
    open_files: int = 0  # 0: all that this process may have
    relay_config: str = ""
    bridge_config: str = ""
    relay_cores: float = 0  # 0: no quota
    bridge_cores: float = 0


CASES = {
    "address": Case(100, relay_config="max-links-per-address=150"),
    "descriptors": Case(200, open_files=1024),
    "tunnels": Case(100, bridge_config="max-tunnels=160"),
    "connections": Case(20, connections=10, bridge_config="max-connections=300"),
    "announces": Case(250, recovery_s=20, relay_config="announce-rate-per-address=15/s"),
    "distance": Case(250, recovery_s=20, round_trip_ms=500),
    "requests": Case(40, requests_per_second=400, bridge_cores=0.15),
    "handshakes": Case(250, recovery_s=20, bridge_cores=0.15),
    "relay": Case(40, requests_per_second=400, relay_cores=0.06, recovery_s=60),
}


def ask(case: Case, site: Site, options: argparse.Namespace) -> Plan:
    for role, text in (("relay", case.relay_config), ("bridge", case.bridge_config)):
        pathlib.Path(site.folder, f"{role}.conf").write_text(text + "\n")
    question = {
        "clusters": 1, "replicas": 1, "bridges": 1, "pods": case.pods, "connections": case.connections,
        "requests-per-second": case.requests_per_second, "request-kib": REQUEST_KIB, "config": "relay.conf",
        "bridge-config": "bridge.conf", "recovery-seconds": case.recovery_s, "round-trip-ms": case.round_trip_ms,
        "open-files": case.open_files or resource.getrlimit(resource.RLIMIT_NOFILE)[0],
        "cores": case.relay_cores or 1, "bridge-cores": case.bridge_cores or 1,
    }  # fmt: skip
    arguments = (f"--{name}={value}" for name, value in question.items())
    files = (str(pathlib.Path(file).absolute()) for file in options.calibration)
    return Plan(site.run("plan", *files, "--invitation-per-pod", *arguments, launcher=[options.beacon]))


def deploy(case: Case, plan: Plan, load: float, site: Site, service: str, options: argparse.Namespace) -> Fleet:
    """Both processes get the limit on descriptors from --open-files, so one launcher does."""
    launcher = pathlib.Path(site.folder, "launcher")
    launcher.write_text(f'#!/bin/sh\nulimit -n {plan.limit("replica", "LimitNOFILE")}\n'
                        f'exec {shlex.quote(options.beacon)} "$@"\n')  # fmt: skip
    launcher.chmod(0o755)
    of_fleet = argparse.Namespace(
        brokers=round(load * case.pods), calls_per_second=load * case.requests_per_second, relays=1, bridges=1,
        addresses=1, kind="enrolled", lifetime=24 * 3600, patience=PATIENCE_S, java=options.java, beacon=str(launcher),
        relay_option=[f"--{line}" for line in (*case.relay_config.split(), *plan.options("replica"))],
        bridge_option=[f"--{line}" for line in (*case.bridge_config.split(), *plan.options("bridge"))],
        bridge_mib=plan.limit("bridge", "memory"),
    )  # fmt: skip
    return Fleet(site, service, of_fleet)


class Trial:
    """One deployment under one load. Each step returns what has failed, or nothing."""

    def __init__(self, case: Case, fleet: Fleet, quotas: dict[str, CpuQuota]) -> None:
        self.case = case
        self.fleet = fleet
        self.quotas = quotas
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

    def apply_quotas(self) -> None:
        for role, quota in self.quotas.items():
            quota.add((self.fleet.site.relays if role == "relay" else self.fleet.bridges)[0].process.pid)
            quota.take_throttled_share()

    def note_throttled(self, name: str) -> None:
        throttled = (role for role, quota in self.quotas.items() if quota.take_throttled_share() > THROTTLED_SHARE)
        self.limits |= {name.format(role) for role in throttled}

    def call(self) -> str:
        fleet = self.fleet
        if self.quotas:
            with fleet.steady_callers():
                time.sleep(WARM_UP_S)
        self.apply_quotas()
        tally = fleet.tally = Tally()
        with open_connections(fleet.brokers * self.case.connections, SLOWEST_CALL_S * 2, tally), fleet.steady_callers():
            time.sleep(CALLS_S)
        self.figures.append(f"slowest call {tally.slowest_s:.1f} s")
        if tally.lost or tally.failed or tally.timed_out:
            return f"{tally.lost + tally.failed + tally.timed_out} callers are not served"
        if tally.slowest_s > SLOWEST_CALL_S + 4 * self.case.round_trip_ms / 1000:
            self.note_throttled("{}: cores")
            return "calls queue"
        return ""

    def recover(self) -> str:
        fleet = self.fleet
        fleet.restart(fleet.site.relays[0], signal.SIGKILL)
        self.apply_quotas()
        fleet.start_clock()
        fleet.call_each()
        took_s = fleet.answered_s - fleet.begun_s
        self.figures.append(f"recovery {took_s:.0f} s")
        if took_s <= self.case.recovery_s and not fleet.tally.silent:
            return ""
        self.note_throttled("recovery: cores of the {}s")
        if not self.limits and self.case.round_trip_ms > ROUND_TRIP_MS:  # nothing says so
            self.limits.add("recovery: round trips of the bridges")
        return f"recovery takes over {self.case.recovery_s} s"


def run(name: str, share: float, options: argparse.Namespace) -> tuple[list[str], bool]:
    """Returns a row of the table, and whether the plan was right."""
    case = CASES[name]
    with contextlib.ExitStack() as stack:
        cores = {"relay": case.relay_cores, "bridge": case.bridge_cores}
        quotas = {role: stack.enter_context(cpu_quota(role, each)) for role, each in cores.items() if each}
        service = stack.enter_context(EchoService())
        site = stack.enter_context(Site(enrols=True, limits=True))
        plan = ask(case, site, options)
        trial = Trial(case, deploy(case, plan, share * plan.factor, site, service.address, options), quotas)
        failure = trial.run()
    is_right = not failure if share < 1 else bool(failure) and trial.limits == {plan.lowest}
    load = f"{share}: {len(trial.fleet.brokers)} pods, {trial.fleet.options.calls_per_second:.0f} requests/s"
    result = f"{failure}, by {'; '.join(sorted(trial.limits)) or 'nothing known'}" if failure else "works"
    return [plan.lowest, load, result, ", ".join(trial.figures), "" if is_right else "WRONG"], is_right


def main() -> None:
    parser = argparse.ArgumentParser(prog="ceilings", description=__doc__)
    parser.add_argument("cases", nargs="*", metavar="CASE", help=f"of {', '.join(CASES)}; default: all")
    parser.add_argument("--calibration", action="append", default=[], metavar="FILE",
                        help="of this host, from beacon plan --out; default: the published one")  # fmt: skip
    parser.add_argument("--beacon", default=LAUNCHER, help="the absolute path of a launcher; default: this checkout")
    parser.add_argument("--java", action="append", required=True, help=argparse.SUPPRESS)  # as for perf/fleet
    options = parser.parse_args()
    if unknown := [name for name in options.cases if name not in CASES]:
        parser.error(f"{unknown[0]}: write one of {', '.join(CASES)}")
    build(options.beacon)  # in a namespace, Maven could download nothing
    rows, wrong = [["lowest ceiling", "load", "result", "figures", ""]], 0
    for name in options.cases or CASES:
        addresses.enter(CASES[name].round_trip_ms)
        for share in (BELOW, ABOVE):
            row, is_right = run(name, share, options)
            print(*row, sep="; ", file=sys.stderr)
            rows.append(row)
            wrong += not is_right
    print(table(rows), end="")
    if wrong:
        raise SystemExit(f"the plan was wrong in {wrong} runs")


if __name__ == "__main__":
    main()
