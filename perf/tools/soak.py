#!/usr/bin/env python3
"""Runs relays, bridges and brokers under random faults. Checks every byte, how each connection ends, and that nothing
leaks. Needs root and iproute2.

Relays run in one network namespace, and bridges, brokers, callers and services in another. The path between them has a
random delay, bandwidth and loss. Each endpoint sees 2 to 64 processors. By default, certificates are renewed every two
minutes.

Callers keep a pool of idle connections, and make transfers of up to 3 MB in both directions, some with slow readers or
a reset. A third of the transfers have a caller that is 20 ms away, and a third such a service.

Every few seconds, one of these happens:
  - A relay is killed, restarted or frozen.
  - An endpoint is killed or restarted.
  - The path is cut or changed.
  - Any process stalls for up to 1.5 s, beside 24 steady streams from a
    distant sender. That must reset nothing.
  - A relay, bridge, broker, service or path pauses for up to 25 s, or 45 s
    with one bridge. That must reset no established connection.

The tool exits with 1 and keeps the logs if it sees:
  - a wrong byte, or a FIN that the other side did not send
  - a connection that reaches the service twice, or hangs
  - a reset that "Restarts and failures" in docs/bridge-and-broker.md does not
    allow for
  - at the end: leftover connections or buffers, more tunnels than an idle
    broker needs, leaked file descriptors, or over 384 MiB of resident memory

The same seed repeats the faults and the transfers, but not their timing.

Examples:
  sudo perf/soak --relays 3 --replicas --bridges 3 --brokers 5
  sudo perf/soak --minutes 5 --seed 4711 --relays 1 --earlier /opt/old/beacon
"""

from __future__ import annotations

import argparse
import collections
import os
import pathlib
import random
import signal
import socket
import sys
import time
from collections.abc import Callable

from lib.callers import BACKLOG, EchoService, Load
from lib.network import DISTANT, NEAR, Network
from lib.processes import LAUNCHER, RELAY_FAULTS, Part, build, kill_and_start, restart, stand_still
from lib.report import table
from lib.site import Site
from lib.transfers import Side, Transfer, Transfers
from lib.usage import Paragraphs

CALLERS_PER_BROKER = 6
# Beside a stall. Each fills its receive buffer meanwhile, and the kernel then enlarges all of them in one jump.
STREAMS = 24
STREAM_BYTES_PER_S = 250_000
STREAM_S = 6
# The default since Linux 6.16, which allows the largest jumps.
TCP_RMEM = "4096 131072 33554432"
# After a fault, endpoints need up to this long to notice it and to reconnect.
AFTERMATH_S = 20
# The manual promises that such a pause resets no established connection.
MAX_PAUSE_S = 25
MAX_PAUSE_OF_ONE_BRIDGE_S = 45
# A bridge keeps the connections of a killed broker for a minute.
SETTLING_S = 150
# The memory limit of the Helm charts.
MAX_RESIDENT_MIB = 384
# Allows for a check of a broker's record, a request to the admin port, and links that opened after the first count.
DESCRIPTOR_SLACK = 8


def endpoints(site: Site) -> list[Part]:
    return site.bridges + site.brokers


class Soak:
    """The faults of a run, and the resets that they justify."""

    def __init__(self, site: Site, network: Network, transfers: Transfers, echo: EchoService,
                 arguments: argparse.Namespace) -> None:  # fmt: skip
        self.site = site
        self.echo = echo
        self.transfers = transfers
        self.network = network
        self.arguments = arguments
        self.chance = random.Random(arguments.seed)
        self.begun_s = time.monotonic()
        self.faults: collections.Counter[str] = collections.Counter()
        self.problems: list[str] = []
        # The periods in which the manual allows resets of a broker's connections: broker, start, end.
        self.excused: list[tuple[str, float, float]] = []
        # The start and end of each pause.
        self.pauses: list[tuple[float, float]] = []
        # It is the same in each round, so that TCP can recover before a path pauses again.
        self.pause_order: list[str] = []
        self.pools: dict[str, tuple[Load, float]] = {}
        self.path = (0.0, 0.0, 0.0)
        # Where distant callers reach the near service through each broker.
        self.from_afar: dict[Part, tuple[str, int]] = {}

    def launcher(self, program: str) -> list[str]:
        processors = self.chance.choice((2, 2, 4, 16, 64))
        options = f"{os.environ.get('JAVA_TOOL_OPTIONS', '')} -XX:ActiveProcessorCount={processors}"
        return ["env", "JAVA_TOOL_OPTIONS=" + options, program]

    def relay_launcher(self) -> list[str]:
        return [self.chance.choice([LAUNCHER, *self.arguments.earlier])]

    def start(self, services: dict[str, str]) -> None:
        arguments = self.arguments
        for _ in range(arguments.relays):
            self.site.add_relay("--drain-timeout=8s", launcher=self.relay_launcher())
        common = ["--admin=127.0.0.1:0", "--drain-timeout=3s"]
        offered = [f"--service={name}={address}" for name, address in services.items()]
        for program in [arguments.bridge] + [LAUNCHER] * (arguments.bridges - 1):
            self.site.add_bridge(*common, *offered, f"--certificate-lifetime={arguments.lifetime}",
                                 launcher=self.launcher(program))  # fmt: skip
        for program in [LAUNCHER] * arguments.brokers + arguments.earlier:
            port = self.site.free_port()
            broker = self.site.add_broker(*common, f"--listen={NEAR}:{port}=transfers", services=list(services),
                                          launcher=self.launcher(program))  # fmt: skip
            self.from_afar[broker] = (DISTANT, port)

    def log(self, text: str) -> None:
        print(f"{time.monotonic() - self.begun_s:7.1f} s  {text}", file=sys.stderr)

    def change_path(self) -> str:
        choose = self.chance.choice
        self.path = (choose((1, 10, 40, 75)), choose((20, 100, 100)), choose((0, 0, 0.001, 0.01)))
        self.network.set(*self.path)
        return "%g ms to the relays and back, %g Mbit/s, loss %g" % self.path

    def cut_path(self) -> str:
        seconds = self.chance.uniform(0.5, 12)
        self.network.cut(seconds)
        return f"for {seconds:.1f} s"

    def stall(self) -> tuple[str, str]:
        """Stops any process for a moment, while distant services or callers send steady streams."""
        site = self.site
        part = self.chance.choice(self.chance.choice([site.relays, site.bridges, site.brokers]))
        broker = part if part in site.brokers else self.chance.choice(site.brokers)
        is_upload = part in site.brokers or (part in site.relays and self.chance.random() < 0.5)
        self.network.set(1, 1000, 0)  # so that the streams flow freely
        for _ in range(STREAMS):
            writer, reader = Side(STREAM_S * STREAM_BYTES_PER_S, 0, bytes_per_s=STREAM_BYTES_PER_S), Side(0, 0)
            if is_upload:
                self.transfers.begin(Transfer(broker.name, writer, reader), self.from_afar[broker])
            else:
                self.transfers.begin(Transfer(broker.name, reader, writer), site.address(broker, "distant"))
        time.sleep(STREAM_S / 2)
        seconds = self.chance.uniform(0.3, 1.5)
        stand_still(part, seconds)
        time.sleep(STREAM_S / 2)
        self.network.set(*self.path)
        return f"stall a {part.name.partition('-')[0]}", f"{part.name}, for {seconds:.1f} s"

    def pause_service(self, seconds: float) -> None:
        assert self.echo.process.pid is not None
        os.kill(self.echo.process.pid, signal.SIGSTOP)
        time.sleep(seconds)
        os.kill(self.echo.process.pid, signal.SIGCONT)

    def pause(self) -> tuple[str, str]:
        """Pauses each kind of process and path in turn, mostly for as long as the manual allows."""
        site, choose = self.site, self.chance.choice
        ways: dict[str, Callable[[float], None]] = {
            "a relay": lambda seconds: stand_still(choose(site.relays), seconds),
            "a bridge": lambda seconds: stand_still(choose(site.bridges), seconds),
            "a broker": lambda seconds: stand_still(choose(site.brokers), seconds),
            "the service": self.pause_service,
            "the path to the relays": self.network.cut,
            "the path to callers and services": lambda seconds: self.network.cut(seconds, is_distant=True),
        }
        self.pause_order = self.pause_order or self.chance.sample(list(ways), len(ways))
        what = self.pause_order[len(self.pauses) % len(ways)]
        most_s = MAX_PAUSE_OF_ONE_BRIDGE_S if len(site.bridges) == 1 else MAX_PAUSE_S
        seconds = choose((most_s, most_s, self.chance.uniform(5, most_s)))
        begun_s = time.monotonic()
        ways[what](seconds)
        # The promise is for one pause. TCP can need as long again for its next retransmission.
        time.sleep(seconds if "callers" in what else AFTERMATH_S / 2)
        self.pauses.append((begun_s, time.monotonic()))
        return f"pause {what}", f"for {seconds:.1f} s"

    def fault(self) -> None:
        """Injects one fault."""
        site = self.site
        begun_s = time.monotonic()
        kind = self.chance.choice(["path", "cut", "relay", "relay", "relay", "endpoint", "stall", "stall", "pause",
                                   "pause", "pause"])  # fmt: skip
        losers: list[Part] = []
        if kind == "path":
            what, detail = "change the path", self.change_path()
        elif kind == "cut":
            what, detail = "cut the path", self.cut_path()
        elif kind == "stall":
            what, detail = self.stall()
        elif kind == "pause":
            what, detail = self.pause()
        elif kind == "relay":
            how, relay = self.chance.choice(list(RELAY_FAULTS)), self.chance.choice(site.relays)
            relay.launcher = self.relay_launcher()
            RELAY_FAULTS[how](relay)
            what, detail = f"{how} a relay", relay.name
        else:
            how, part = self.chance.choice(["kill", "restart"]), self.chance.choice(endpoints(site))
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
        load = Load(self.site.address(broker, "pool"), quiet=self.arguments.pool, busy=3, bulk=0)
        self.pools[broker.name] = (load, time.monotonic())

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
        is_in_pause = any(start_s <= transfer.ended_s <= end_s for start_s, end_s in self.pauses)
        if verdict == "reset" and is_in_pause and not transfer.starts:
            return "not established in a pause"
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
    most_tunnels = min(2, len(site.relays)) * (len(site.brokers) if part in site.bridges else len(site.bridges))
    most = {"connections": 0, "buffer_bytes": 0, "resident_mib": MAX_RESIDENT_MIB,
            "tunnels": most_tunnels,
            "descriptors": at_start["descriptors"] + now["tunnels"] + DESCRIPTOR_SLACK}  # fmt: skip
    return [f"{part.name} has {name} {now[name]}, not at most {most[name]}" for name in most if now[name] > most[name]]


def run(soak: Soak) -> None:
    site, transfers = soak.site, soak.transfers
    at_start = {part.name: state(part) for part in endpoints(site)}
    for broker in site.brokers:
        soak.open_pool(broker)
        addresses = [site.address(broker, "transfers"), site.address(broker, "distant"), soak.from_afar[broker]]
        for number in range(CALLERS_PER_BROKER):
            transfers.add_caller(broker.name, addresses[number % len(addresses)], soak.chance.getrandbits(64))

    until_s = time.monotonic() + 60 * soak.arguments.minutes
    while time.monotonic() + (pause_s := soak.chance.uniform(4, 12)) < until_s:
        time.sleep(pause_s)
        soak.fault()
    time.sleep(max(0, until_s - time.monotonic()))
    transfers.stop()
    for broker in site.brokers:
        soak.close_pool(broker)

    until_s = time.monotonic() + SETTLING_S
    while left := [each for part in endpoints(site) for each in left_over(site, part, at_start[part.name])]:
        if time.monotonic() > until_s:
            soak.problems += left
            break
        time.sleep(1)

    transfers.await_service()
    verdicts = collections.Counter(soak.judge(transfer) for transfer in transfers.all.values())
    mib = sum(each.caller.received + each.service.received for each in transfers.all.values()) >> 20
    rows = [["what", "number"], *([f"transfers {name}", str(count)] for name, count in sorted(verdicts.items())),
            ["MiB compared", str(mib)], *([name, str(count)] for name, count in sorted(soak.faults.items()))]
    for part in endpoints(site):
        now = state(part)
        rows += [[f"{part.name}: {name}", f"{at_start[part.name][name]} at the start, {now[name]} at the end"]
                 for name in ("tunnels", "descriptors", "resident_mib")]  # fmt: skip
    if not verdicts["whole"]:
        soak.problems.append("no transfer was whole")
    print(table(rows))
    if soak.problems:
        raise SystemExit("\n".join(soak.problems[:20]))


def absolute(path: str) -> str:
    return os.path.abspath(path)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=Paragraphs)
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
    build()  # while there is a network
    network = Network(arguments.seed)
    pathlib.Path("/proc/sys/net/ipv4/tcp_rmem").write_text(TCP_RMEM)  # of the new namespace
    replicas = arguments.relays if arguments.replicas else 0
    with Site(enrols=True, replicas=replicas, network=network) as site, EchoService(NEAR) as echo:
        transfers = Transfers()
        distant = socket.create_server((NEAR, 0), backlog=BACKLOG)
        transfers.add_listener("distant", distant)
        soak = Soak(site, network, transfers, echo, arguments)
        soak.log(f"seed {arguments.seed}: {soak.change_path()}")
        soak.start({"transfers": transfers.address, "distant": f"{DISTANT}:{distant.getsockname()[1]}",
                    "pool": f"{DISTANT}:{echo.port}"})  # fmt: skip
        run(soak)


if __name__ == "__main__":
    main()
