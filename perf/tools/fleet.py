#!/usr/bin/env python3
"""Starts thousands of brokers of one bridge CA, and then takes the steps that you name. Needs root and iproute2.

Relays and bridges are processes with default options. The brokers run the code of `beacon broker`, with TLS, but share
a few Java processes. Their path has no delay. All bridges share one address. All traffic stays in a network namespace.

Steps, with their callers in brackets:
  idle                 nothing happens for --seconds
  calls                the same [steady]
  kill-relay           a relay is killed and started [open]
  kill-bridge          a bridge is killed and started
  replace-bridge       a new bridge starts, then the old one gets SIGTERM
                       [steady]
  replace-busy-bridge  the same, while the old one has open connections
                       [steady]
  restart-each         each relay and bridge in turn gets SIGTERM and starts
                       again [steady; open across a relay's restart]
  add-service          all bridges get a second service by a reload, until
                       each broker has the new offer [steady, open]
  remove-service       they lose it again in the same way [steady, open]
  renew                waits until each broker and bridge has a new
                       certificate [steady, open]
  expire               waits until the first certificates have expired, and
                       their tunnels are replaced [steady, open]

"Steady" is new callers, to one broker after the other. "Open" is a connection through every tenth broker, which must
answer before and after. The start and each step from kill-relay on end with a call to all brokers at once, which is
repeated for each until it answers.

The first table of the report has the counts, which depend little on the host. The second has times, CPU time and the
peak memory of the largest process. A time counts from the kill, the SIGTERM or the SIGHUP, and otherwise from the
beginning of the step. Standard error shows how many brokers come back in each 5 s.

--bridge-percent 50 overloads the bridges: all bridges that run when a step begins share half a core. With
--beyond-limit, the callers of the start do not count, and the steps use only the brokers that have answered.

The exit code is 1 if:
  - a broker does not answer, a caller fails, or an open connection is lost
  - a broker does not get the new offer of a reload
  - a caller times out, unless you set --allow-timeouts
  - a bridge needs more than --bridge-mib. Its heap is sized as in a container
    of that size.
  - kill-relay exceeds --max-links, counted at the relays

Examples:
  sudo perf/fleet --kind pods --addresses 1
  sudo perf/fleet --brokers 4200 --allow-timeouts kill-relay
  sudo perf/fleet --brokers 1500 add-service remove-service
  sudo perf/fleet --bridges 2 --relays 3 --lifetime 1000 renew expire
"""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import math
import sys
import time
from collections.abc import Callable

from lib.callers import EchoService
from lib.cpu_quota import CpuQuota, cpu_quota
from lib.fleet import addresses
from lib.fleet.calls import Tally
from lib.fleet.results import Result, tables
from lib.fleet.steps import MAX_BROKERS, STEPS, Fleet, start
from lib.processes import LAUNCHER, build
from lib.site import Site
from lib.usage import Paragraphs

# Brokers still ask for lists after they have answered. Those links belong to the same step.
SETTLING_S = 3
WEEK_S = 7 * 24 * 3600
LONGEST_RENEWED_LIFETIME_S = 3600


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("write 1 or more")
    return int(text)


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="fleet", description=__doc__, formatter_class=Paragraphs)
    add = parser.add_argument
    add("steps", nargs="*", metavar="STEP", default=["idle", "kill-relay", "replace-bridge", "kill-bridge"],
        help=f"of {', '.join(STEPS)}; default: idle kill-relay replace-bridge kill-bridge")  # fmt: skip
    add("--brokers", type=positive, default=1000, help="default: 1000")
    add("--bridges", type=positive, default=1, help="default: 1")
    add("--relays", type=positive, default=1, help="several are replicas; default: 1")
    add("--kind", choices=("enrolled", "invited", "pods"), default="enrolled",
        help="brokers start with a certificate (default), an invitation each, or one reusable invitation")  # fmt: skip
    add("--addresses", type=positive, default=MAX_BROKERS, help="source addresses of the brokers; default: one each")
    add("--round-trip-ms", type=float, default=40, help="between bridges and relays; default: 40")
    add("--lifetime", type=positive, default=WEEK_S, metavar="SECONDS", help="of certificates; default: a week")
    add("--calls-per-second", type=positive, default=50, help="of steady callers, to all brokers together; default: 50")
    add("--seconds", type=positive, default=20, help="of idle and calls, and after each restart; default: 20")
    add("--patience", type=positive, default=70, metavar="SECONDS", help="to wait for any answer; default: 70")
    add("--allow-timeouts", action="store_true", help="a caller may be reset after it has waited for 30 s")
    add("--max-links", type=float, default=math.inf, help="fail if kill-relay takes more links for each broker")
    add("--bridge-mib", type=positive, default=384, help="memory limit of a bridge; default: 384, as in the chart")
    add("--bridge-percent", type=positive, help="of one core, for all bridges after the start; default: no limit")
    add("--beyond-limit", metavar="TEXT", help="the bridge must serve only some brokers, and say this")
    add("--relay-option", action="append", default=[], metavar="OPTION", help="as --relay-option=--NAME=VALUE")
    add("--bridge-option", action="append", default=[], metavar="OPTION", help="the same for bridges")
    add("--beacon", default=LAUNCHER, help="the absolute path of a launcher for relays and bridges")
    add("--java", action="append", required=True, help=argparse.SUPPRESS)  # each word of the command for a swarm
    options = parser.parse_args()
    if unknown := [step for step in options.steps if step not in STEPS]:
        parser.error(f"{unknown[0]}: write one of {', '.join(STEPS)}")
    if options.brokers > MAX_BROKERS:
        parser.error(f"--brokers: write at most {MAX_BROKERS}")
    if {"renew", "expire"} & set(options.steps) and options.lifetime > LONGEST_RENEWED_LIFETIME_S:
        parser.error("renew and expire wait for certificates: add a short lifetime, such as --lifetime 300")
    reloads = [step for step in options.steps if step.endswith("-service")]
    if set(reloads[::2]) - {"add-service"} or set(reloads[1::2]) - {"remove-service"}:
        parser.error("add-service and remove-service take turns: begin with add-service")
    return options


def measure(fleet: Fleet, name: str, step: Callable[[Fleet], None]) -> Result:
    fleet.tally = Tally()
    fleet.start_clock()
    begun_s = fleet.begun_s
    step(fleet)
    has_called_each = fleet.answered_s > begun_s
    if has_called_each:
        time.sleep(SETTLING_S)
    result = Result(name, len(fleet.brokers), fleet.tally, fleet.meter.take(), time.monotonic() - begun_s,
                    fleet.answered_s - fleet.begun_s if has_called_each else None,
                    fleet.offered_s - fleet.begun_s if fleet.offered_s > begun_s else None)  # fmt: skip
    print(result.progress(), file=sys.stderr)
    return result


def keep_served(fleet: Fleet, started: Result, message: str) -> Result:
    """Further steps call only the brokers that have found room. Returns the result without the others."""
    silent = started.tally.silent
    if not 0 < len(silent) < len(fleet.brokers):
        raise SystemExit(f"--beyond-limit: {len(silent)} of {len(fleet.brokers)} brokers do not answer")
    if not any(message in line for bridge in fleet.bridges for line in bridge.said()):
        raise SystemExit(f"--beyond-limit: no bridge has said: {message}")
    fleet.brokers = [broker for broker in fleet.brokers if broker not in silent]
    return dataclasses.replace(started, tally=Tally())


def run(fleet: Fleet, options: argparse.Namespace, quota: CpuQuota | None) -> None:
    fleet.meter.take()  # the preparation does not count
    results = [measure(fleet, "start", start)]
    try:
        judged = [keep_served(fleet, results[0], options.beyond_limit) if options.beyond_limit else results[0]]
        for name in options.steps:
            if judged[-1].tally.silent:
                break  # each further step would only wait for the same brokers
            if quota:
                for bridge in fleet.bridges:
                    quota.add(bridge.process.pid)
            results.append(measure(fleet, name, STEPS[name]))
            judged.append(results[-1])
    finally:
        print(tables(results), end="")
    if failures := [f"{result.step}: {failure}" for result in judged for failure in result.failures(options)]:
        raise SystemExit("\n".join(failures))


def main() -> None:
    options = parse()
    build(options.beacon)  # in the namespace, Maven could download nothing
    addresses.enter(options.round_trip_ms)
    replicas = options.relays if options.relays > 1 else 0
    limit = cpu_quota("bridges", options.bridge_percent / 100) if options.bridge_percent else contextlib.nullcontext()
    with limit as quota, Site(enrols=True, replicas=replicas, limits=True) as site, EchoService() as service:
        run(Fleet(site, service.address, options), options, quota)


if __name__ == "__main__":
    main()
