#!/usr/bin/env python3
"""Runs relays, bridges and brokers over a path with delay, bandwidth and loss, while it kills, restarts and cuts them
at random. Checks every byte, how each connection ends, and that nothing leaks. Needs root.
"""

from __future__ import annotations

import argparse
import collections
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time

from lib.callers import EchoService, Load, raise_descriptor_limit
from lib.network import FAR, Network
from lib.processes import (
    LAUNCHER,
    RELAY_FAULTS,
    Part,
    kill_and_start,
    make_certificate,
    make_relay_certificate,
    replica_options,
    restart,
    start_relay,
)
from lib.report import table
from lib.transfers import Transfer, Transfers

CALLERS_PER_BROKER = 6
FIRST_RELAY_PORT = 8443
FIRST_BROKER_PORT = 9000
# After a fault, endpoints need up to this long to notice it and to reconnect.
AFTERMATH_S = 20
# A bridge keeps the connections of a killed broker for a minute.
SETTLING_S = 150
# The memory limit of the Helm charts.
MAX_RESIDENT_MIB = 384
# Allows for a check of a broker's record, a request to the admin port, and links that opened after the first count.
DESCRIPTOR_SLACK = 8


class Site:
    """All processes of a run."""

    def __init__(self, folder: str, arguments: argparse.Namespace, network: Network, services: list[str]) -> None:
        self.folder = folder
        self.arguments = arguments
        self.network = network
        self.services = services
        self.chance = random.Random(arguments.seed)
        self.relays: list[Part] = []
        self.bridges: list[Part] = []
        self.brokers: list[Part] = []

    def launcher(self, program: str = LAUNCHER) -> list[str]:
        processors = self.chance.choice((2, 2, 4, 16, 64))
        options = f"{os.environ.get('JAVA_TOOL_OPTIONS', '')} -XX:ActiveProcessorCount={processors}"
        return ["env", "JAVA_TOOL_OPTIONS=" + options, program]

    def relay_launcher(self) -> list[str]:
        return [*self.network.far(), self.chance.choice([LAUNCHER, *self.arguments.earlier])]

    def start(self) -> None:
        pin = make_relay_certificate(self.folder)
        addresses = [f"{FAR}:{FIRST_RELAY_PORT + i}" for i in range(self.arguments.relays)]
        make_certificate(self.folder, "replica")
        for i, address in enumerate(addresses):
            options = ["--drain-timeout=8s", *(replica_options(i, len(addresses)) if self.arguments.replicas else [])]
            self.relays.append(start_relay(self.folder, address, *options, launcher=self.relay_launcher()))
        common = ["--admin=127.0.0.1:0", "--drain-timeout=3s", "--proxy=off"]
        for i in range(self.arguments.bridges):
            self.bridges.append(
                Part(self.folder, f"bridge-{i}", "bridge", *common, *(f"--relay={each}" for each in addresses),
                     "--relay-pin", pin, "--identity=bridge", f"--certificate-lifetime={self.arguments.lifetime}",
                     *(f"--service={each}" for each in self.services),
                     launcher=self.launcher(LAUNCHER if i else self.arguments.bridge))  # fmt: skip
            )
        for i, program in enumerate([LAUNCHER] * self.arguments.brokers + self.arguments.earlier):
            name = f"broker-{i}"
            invite = [self.arguments.bridge, "invite", name, "--identity=bridge"]
            invitation = subprocess.run(invite, cwd=self.folder, capture_output=True, text=True, check=True).stdout
            transfers, pool = broker_ports(i)
            self.brokers.append(
                Part(self.folder, name, "broker", *common, "--invite", invitation.strip(), "--identity", name,
                     f"--listen=127.0.0.1:{transfers}=transfers", f"--listen=127.0.0.1:{pool}=pool",
                     launcher=self.launcher(program))  # fmt: skip
            )

    def is_current(self, part: Part) -> bool:
        return part.launcher[-1] == LAUNCHER

    def current_endpoints(self) -> list[Part]:
        return [part for part in self.bridges + self.brokers if self.is_current(part)]

    def stop(self) -> None:
        for part in self.relays + self.bridges + self.brokers:
            part.end(signal.SIGKILL)


def broker_ports(number: int) -> tuple[int, int]:
    """The ports for transfers and for the pool."""
    return FIRST_BROKER_PORT + 2 * number, FIRST_BROKER_PORT + 2 * number + 1


class Soak:
    """The faults of a run, and the resets that they justify."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.chance = site.chance
        self.begun_s = time.monotonic()
        self.faults: collections.Counter[str] = collections.Counter()
        self.problems: list[str] = []
        # The periods in which the manual allows resets of a broker's connections: broker, start, end.
        self.excused: list[tuple[str, float, float]] = []
        self.pools: dict[str, tuple[Load, float]] = {}
        self.path = (0.0, 0.0, 0.0)

    def log(self, text: str) -> None:
        print(f"{time.monotonic() - self.begun_s:7.1f} s  {text}", file=sys.stderr)

    def change_path(self) -> str:
        choose = self.chance.choice
        self.path = (choose((1, 10, 40, 75)), choose((20, 100, 100)), choose((0, 0, 0.001, 0.01)))
        self.site.network.set(*self.path)
        return "%g ms to the relays and back, %g Mbit/s, loss %g" % self.path

    def cut_path(self) -> str:
        seconds = self.chance.uniform(0.5, 12)
        self.site.network.set(*self.path[:2], 1)
        time.sleep(seconds)
        self.site.network.set(*self.path)
        return f"for {seconds:.1f} s"

    def fault(self) -> None:
        """Injects one fault. Endpoints of earlier versions are never stopped: they would end connections wrongly."""
        site = self.site
        begun_s = time.monotonic()
        kind = self.chance.choice(["path", "cut", "relay", "relay", "relay", "endpoint"])
        # The loss of a tunnel can reset the connections of earlier versions, and of a broker that needs a certain
        # bridge at an earlier relay.
        is_fragile = not site.is_current(site.bridges[0]) or (len(site.bridges) > 1 and bool(site.arguments.earlier))
        losers = [broker for broker in site.brokers if is_fragile or not site.is_current(broker)]
        if kind == "path":
            what, detail = "change the path", self.change_path()
        elif kind == "cut":
            what, detail = "cut the path", self.cut_path()
        elif kind == "relay":
            how, relay = self.chance.choice(list(RELAY_FAULTS)), self.chance.choice(site.relays)
            relay.launcher = site.relay_launcher()
            RELAY_FAULTS[how](relay)
            what, detail = f"{how} a relay", relay.name
        else:
            how, part = self.chance.choice(["kill", "restart"]), self.chance.choice(site.current_endpoints())
            losers = [part] if part in site.brokers else site.brokers
            for broker in losers:
                self.check_pool(broker)
            (kill_and_start if how == "kill" else restart)(part)
            what, detail = f"{how} a {part.name.partition('-')[0]}", part.name
        self.faults[what] += 1
        self.log(f"{what}: {detail}")
        self.excused += [(broker.name, begun_s, time.monotonic() + AFTERMATH_S) for broker in losers]
        if kind == "endpoint":
            time.sleep(AFTERMATH_S)  # so that no reset in the next pool is excused
            for broker in losers:
                self.close_pool(broker)
                self.open_pool(broker)

    def is_excused(self, broker: str, from_s: float, until_s: float) -> bool:
        return any(name == broker and from_s <= end_s and start_s <= until_s for name, start_s, end_s in self.excused)

    def open_pool(self, broker: Part) -> None:
        address = ("127.0.0.1", broker_ports(self.site.brokers.index(broker))[1])
        size = self.site.arguments.pool if self.site.is_current(broker) else 10
        self.pools[broker.name] = (Load(address, quiet=size, busy=3, bulk=0), time.monotonic())

    def check_pool(self, broker: Part) -> None:
        """Lets each idle connection ask once."""
        load, opened_s = self.pools[broker.name]
        report = load.report("last")
        is_excused = self.is_excused(broker.name, opened_s, time.monotonic())
        for failure, count in report.failures.items():
            if failure in ("closed", "wrong bytes") or not is_excused:
                self.problems.append(f"{count} idle connections of {broker.name}: {failure}")
        if report.waiting:
            self.problems.append(f"{report.waiting} idle connections of {broker.name} get no answer")

    def close_pool(self, broker: Part) -> None:
        self.check_pool(broker)
        self.pools.pop(broker.name)[0].close()

    def judge(self, transfer: Transfer) -> str:
        verdict = transfer.verdict()
        if verdict == "reset" and self.is_excused(transfer.broker, transfer.begun_s, transfer.ended_s):
            return "reset as announced"
        if verdict not in ("whole", "aborted"):
            times = f"{transfer.begun_s - self.begun_s:.1f} to {transfer.ended_s - self.begun_s:.1f} s"
            self.problems.append(f"{verdict}, {times}: {transfer}")
        return verdict


def state(part: Part) -> dict[str, int]:
    metrics = part.metrics()
    figures = {name: int(metrics[f"beacon_endpoint_{name}"]) for name in ("connections", "buffer_bytes", "tunnels")}
    return figures | {"descriptors": part.descriptors(), "resident_mib": part.resident_mib()}


def left_over(site: Site, part: Part, at_start: dict[str, int]) -> list[str]:
    """Lists the resources of which an idle endpoint holds too many."""
    now = state(part)
    has_others = len(site.current_endpoints()) < len(site.bridges + site.brokers)  # they keep unused tunnels
    most_tunnels = min(2, len(site.relays)) * (len(site.brokers) if part in site.bridges else len(site.bridges))
    most = {"connections": 0, "buffer_bytes": 0, "resident_mib": MAX_RESIDENT_MIB,
            "tunnels": now["tunnels"] if has_others else most_tunnels,
            "descriptors": at_start["descriptors"] + now["tunnels"] + DESCRIPTOR_SLACK}  # fmt: skip
    return [f"{part.name} has {name} {now[name]}, not at most {most[name]}" for name in most if now[name] > most[name]]


def run(site: Site, transfers: Transfers) -> int:
    soak = Soak(site)
    soak.log(f"seed {site.arguments.seed}: {soak.change_path()}")
    site.start()
    at_start = {part.name: state(part) for part in site.current_endpoints()}
    for number, broker in enumerate(site.brokers):
        soak.open_pool(broker)
        for _ in range(CALLERS_PER_BROKER):
            transfers.add_caller(broker.name, ("127.0.0.1", broker_ports(number)[0]), site.chance.getrandbits(64))

    until_s = time.monotonic() + 60 * site.arguments.minutes
    while time.monotonic() + (pause_s := site.chance.uniform(4, 12)) < until_s:
        time.sleep(pause_s)
        soak.fault()
    time.sleep(max(0, until_s - time.monotonic()))
    transfers.stop()
    for broker in site.brokers:
        soak.close_pool(broker)

    until_s = time.monotonic() + SETTLING_S
    while left := [each for part in site.current_endpoints() for each in left_over(site, part, at_start[part.name])]:
        if time.monotonic() > until_s:
            soak.problems += left
            break
        time.sleep(1)

    transfers.await_service()
    verdicts = collections.Counter(soak.judge(transfer) for transfer in transfers.all.values())
    mib = sum(each.caller.received + each.service.received for each in transfers.all.values()) >> 20
    rows = [["what", "number"], *([f"transfers {name}", str(count)] for name, count in sorted(verdicts.items())),
            ["MiB compared", str(mib)], *([name, str(count)] for name, count in sorted(soak.faults.items()))]
    for part in site.current_endpoints():
        now = state(part)
        rows += [[f"{part.name}: {name}", f"{at_start[part.name][name]} at the start, {now[name]} at the end"]
                 for name in ("tunnels", "descriptors", "resident_mib")]  # fmt: skip
    if not verdicts["whole"]:
        soak.problems.append("no transfer was whole")
    print(table(rows) + "".join(f"\n{problem}" for problem in soak.problems[:20]))
    return 1 if soak.problems else 0


def absolute(path: str) -> str:
    return os.path.abspath(path)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=float, default=30, help="with faults; default: 30")
    parser.add_argument("--seed", type=int, default=random.getrandbits(32), help="default: a new one")
    parser.add_argument("--relays", type=int, choices=(1, 2, 3), default=2, help="default: 2")
    parser.add_argument("--replicas", action="store_true", help="the relays are replicas of each other")
    parser.add_argument("--bridges", type=int, choices=(1, 2, 3), default=1, help="default: 1")
    parser.add_argument("--brokers", type=int, choices=range(1, 21), default=2, metavar="N", help="default: 2")
    parser.add_argument("--pool", type=int, default=200, help="idle connections of each broker; default: 200")
    parser.add_argument("--lifetime", default="4m", help="of the certificates; default: 4m")
    parser.add_argument("--earlier", action="append", default=[], metavar="PROGRAM", type=absolute,
                        help="another version, for one more broker and for some of the relays; repeatable")  # fmt: skip
    parser.add_argument("--bridge", default=LAUNCHER, metavar="PROGRAM", type=absolute,
                        help="another version for the first bridge")  # fmt: skip
    arguments = parser.parse_args()
    raise_descriptor_limit()
    subprocess.run([LAUNCHER, "version"], check=True, stdout=subprocess.DEVNULL)  # builds it while there is a network
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))

    network = Network(arguments.seed)
    folder = tempfile.mkdtemp(prefix="beacon-soak-")
    with EchoService() as echo:
        transfers = Transfers()
        site = Site(folder, arguments, network, [f"transfers={transfers.address}", f"pool={echo.address}"])
        try:
            status = run(site, transfers)
        finally:
            site.stop()
    if status == 0:
        shutil.rmtree(folder)
    else:
        print(f"The logs are in {folder}", file=sys.stderr)
    return status


if __name__ == "__main__":
    sys.exit(main())
