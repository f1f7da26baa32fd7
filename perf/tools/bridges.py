#!/usr/bin/env python3
"""Runs three replicas, three bridges and five brokers under load. Measures how the bridges share the callers, and
what each failure costs.
"""

from __future__ import annotations

import argparse
import asyncio
import collections
import dataclasses
import itertools
import pathlib
import random
import signal
import subprocess
import sys
import tempfile
import time

from lib.callers import raise_descriptor_limit
from lib.forwarder import Forwarder
from lib.processes import LAUNCHER, Part, make_certificate, make_relay_certificate, replica_options, start_relay
from lib.report import table

RELAYS = 3
BROKERS = 5
KEPT_PER_BROKER = 12
RELAY_PORT = 18443
# Longer than any pause that the manual allows.
ANSWER_S = 70
# A broker keeps the connections of a lost bridge for 15 s.
GONE_S = 17
# A dead path is noticed within 10 s.
DEAD_PATH_S = 11


class Service:
    """Answers each line with its name and that line. Counts the lines of all services, to see repeated ones."""

    lines: collections.Counter[bytes] = collections.Counter()

    def __init__(self, name: str, folder: str) -> None:
        self.name = name
        self.path = pathlib.Path(folder, name + ".sock")

    async def start(self) -> None:
        self.server = await asyncio.start_unix_server(self.serve, self.path)

    def stop(self) -> None:
        """Closing the socket would reset the connections that it has not accepted yet. No bridge can retry those."""
        self.path.unlink()

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while line := await reader.readline():
                self.lines[line] += 1
                writer.write(self.name.encode() + b" " + line)
        except (ConnectionError, asyncio.CancelledError):
            writer.transport.abort()
        writer.close()


@dataclasses.dataclass
class Call:
    """One connection of a caller."""

    port: int
    begun_s: float
    bridge: str = ""
    first_answer_s: float = 0
    failed_s: float = 0


class Callers:
    """Short requests, and connections that stay open and ask again and again."""

    def __init__(self) -> None:
        self.all: list[Call] = []
        self.numbers = itertools.count()
        self.tasks: set[asyncio.Task[None]] = set()

    def begin(self, port: int, for_s: float) -> None:
        task = asyncio.create_task(self.call(port, for_s))
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    async def repeat(self, port: int) -> None:
        while True:
            self.begin(port, 0)
            await asyncio.sleep(0.1)

    async def call(self, port: int, for_s: float) -> None:
        call = Call(port, time.monotonic())
        self.all.append(call)
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        try:
            while not call.bridge or time.monotonic() < call.begun_s + for_s:
                question = b"%d\n" % next(self.numbers)
                writer.write(question)
                name, _, echo = (await asyncio.wait_for(reader.readline(), ANSWER_S)).partition(b" ")
                if echo != question:
                    raise OSError("a wrong answer")
                call.first_answer_s = call.first_answer_s or time.monotonic() - call.begun_s
                call.bridge = name.decode()
                await asyncio.sleep(min(0.5, for_s))
        except OSError:
            call.failed_s = time.monotonic()
        finally:
            writer.close()

    def begun(self, since_s: float) -> list[Call]:
        return [call for call in self.all if call.begun_s >= since_s]

    def failed(self, since_s: float) -> list[Call]:
        return [call for call in self.all if call.failed_s >= since_s]


class Site:
    """All processes, and the results so far."""

    def __init__(self, folder: str) -> None:
        self.folder = folder
        self.pin = make_relay_certificate(folder)
        make_certificate(folder, "replica")
        subprocess.run([LAUNCHER, "pki"], cwd=folder, check=True, stdout=subprocess.DEVNULL)
        self.relays: list[Part] = []
        self.paths = [Forwarder(RELAY_PORT + i) for i in range(RELAYS)]
        self.services: dict[str, Service] = {}
        self.bridges: dict[str, Part] = {}
        self.brokers: list[Part] = []
        self.ports: list[int] = []
        self.callers = Callers()
        self.rows = [["what", "result", "wanted", ""]]

    async def endpoint(self, role: str, name: str, ports: list[int], *options: str) -> Part:
        arguments = [role, *(f"--relay=127.0.0.1:{port}" for port in ports), "--relay-pin", self.pin, "--proxy=off",
                     "--ca=bridge-ca.pem", f"--cert={role}.pem", f"--key={role}.key", *options]  # fmt: skip
        return await asyncio.to_thread(Part, self.folder, name, *arguments)

    async def add_bridge(self, name: str, *options: str) -> None:
        service = self.services[name] = Service(name, self.folder)
        await service.start()
        ports = [path.target for path in self.paths]
        options = (f"--service=store=unix:{service.path}", *options)
        self.bridges[name] = await self.endpoint("bridge", "bridge-" + name, ports, *options)

    async def start(self) -> None:
        for number, path in enumerate(self.paths):
            options = ["--drain-timeout=8s", *replica_options(number, RELAYS)]
            self.relays.append(start_relay(self.folder, f"127.0.0.1:{path.target}", *options))
            await path.start()
        await self.add_bridge("A")
        await self.add_bridge("B")
        for number in range(BROKERS):
            ports = [path.port for path in self.paths[number % RELAYS :] + self.paths[: number % RELAYS]]
            self.brokers.append(await self.endpoint("broker", f"broker-{number}", ports, "--listen=127.0.0.1:0=store"))
            self.ports.append(int(self.brokers[-1].ready["listen"].partition("=")[0].rpartition(":")[2]))

    def keep(self, for_s: float) -> None:
        for port in self.ports * KEPT_PER_BROKER:
            self.callers.begin(port, for_s)

    async def await_callers_at(self, name: str) -> float:
        """Waits until each broker has given the bridge a caller. Returns how long that took, or 60."""
        begun_s = time.monotonic()
        while time.monotonic() < begun_s + 60:
            if len({call.port for call in self.callers.begun(begun_s) if call.bridge == name}) == BROKERS:
                break
            await asyncio.sleep(0.1)
        return time.monotonic() - begun_s

    def check(self, what: str, result: object, wanted: str, holds: bool) -> None:
        self.rows.append([what, str(result), wanted, "" if holds else "MISSED"])
        print(*self.rows[-1], sep="; ", file=sys.stderr)

    def check_callers(self, what: str, since_s: float) -> None:
        calls, failed = self.callers.begun(since_s), len(self.callers.failed(since_s))
        result = f"{failed} of {len(calls)} failed, slowest {max(call.first_answer_s for call in calls):.2f} s"
        self.check(what, result, "none fails", failed == 0)

    def stop(self) -> None:
        for part in [*self.brokers, *self.bridges.values(), *self.relays]:
            part.end(signal.SIGKILL)


async def share_the_load(site: Site) -> None:
    await asyncio.sleep(3)
    await site.add_bridge("C")
    waited_s = await site.await_callers_at("C")
    site.check("a new bridge gets callers of all brokers after", f"{waited_s:.0f} s", "30 s at most", waited_s <= 30)
    begun_s = time.monotonic()
    site.keep(5)
    await asyncio.sleep(10)
    counts = collections.Counter(call.bridge for call in site.callers.begun(begun_s) if call.bridge)
    shares = [round(100 * counts[name] / counts.total()) for name in "ABC"]
    site.check("shares of the bridges, %", shares, "20 to 45", all(20 <= share <= 45 for share in shares))


async def lose_bridges(site: Site) -> None:
    begun_s = time.monotonic()
    site.services["A"].stop()
    await asyncio.sleep(5)
    site.services["A"].server.close()
    await site.services["A"].start()
    await site.await_callers_at("A")
    site.check_callers("a service stops and returns", begun_s)

    await site.add_bridge("D", "--max-connections=3")
    await site.await_callers_at("D")
    begun_s = time.monotonic()
    site.keep(8)
    await asyncio.sleep(5)
    site.check_callers("a bridge is full", begun_s)
    begun_s = time.monotonic()
    await asyncio.to_thread(site.bridges["D"].end, signal.SIGTERM)
    await asyncio.sleep(2)
    site.check_callers("a bridge drains", begun_s)

    site.keep(GONE_S + 3)
    await asyncio.sleep(2)
    begun_s = time.monotonic()
    site.bridges["B"].end(signal.SIGKILL)
    await asyncio.sleep(GONE_S)
    failed = site.callers.failed(begun_s)
    others = sum(call.bridge not in ("B", "") or call.begun_s > begun_s + 1 for call in failed)
    site.check("a bridge is killed", f"{len(failed)} end, {others} of other bridges or after 1 s", "0", others == 0)
    await asyncio.to_thread(site.bridges["B"].start)
    await site.await_callers_at("B")
    await asyncio.sleep(3)


async def lose_tunnels(site: Site, faults: int, chance: random.Random) -> None:
    site.keep(1e6)
    await asyncio.sleep(2)
    begun_s = time.monotonic()
    pairs, lost = sum(path.pairs for path in site.paths), sum(path.lost for path in site.paths)
    for _ in range(faults):
        number = chance.randrange(RELAYS)
        fault = chance.choice(["kill", "kill", "restart", "restart", "broker's end", "relay's end"])
        if fault in ("kill", "restart"):
            await asyncio.to_thread(site.relays[number].end, signal.SIGKILL if fault == "kill" else signal.SIGTERM)
            await asyncio.to_thread(site.relays[number].start)
        else:
            site.paths[number].cut(tells_endpoint=fault == "broker's end")
        await asyncio.sleep(chance.uniform(0.5, 3))
    await asyncio.sleep(DEAD_PATH_S + GONE_S)
    site.check_callers(f"{faults} kills, restarts and cuts", begun_s)
    pairs, lost = sum(path.pairs for path in site.paths) - pairs, sum(path.lost for path in site.paths) - lost
    site.check("handshakes / lost tunnels", f"{pairs} / {lost}", "3 / 1 at most", pairs <= 3 * lost)


async def run(site: Site, arguments: argparse.Namespace) -> None:
    await site.start()
    load = [asyncio.create_task(site.callers.repeat(port)) for port in site.ports]
    await share_the_load(site)
    await lose_bridges(site)
    await lose_tunnels(site, arguments.faults, random.Random(arguments.seed))
    for task in load:
        task.cancel()
    await asyncio.sleep(1)  # for the last requests
    twice = sum(count > 1 for count in Service.lines.values())
    site.check("requests that arrive twice", f"{twice} of {len(Service.lines)}", "0", twice == 0)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--faults", type=int, default=50, help="of relays and paths; default: 50")
    parser.add_argument("--seed", type=int, default=random.getrandbits(32), help="default: a new one")
    arguments = parser.parse_args()
    raise_descriptor_limit()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory(prefix="beacon-bridges-") as folder:
        site = Site(folder)
        try:
            asyncio.run(run(site, arguments))
        finally:
            site.stop()
    print(table(site.rows))
    return 1 if any(row[-1] for row in site.rows) else 0


if __name__ == "__main__":
    sys.exit(main())
