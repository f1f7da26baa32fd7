#!/usr/bin/env python3
"""Measures the CPU time of new pairs at a relay that has just started with default options, beside a Go server and
HAProxy. Needs haproxy, openssl, and Go 1.25 or later.

Each broker has a new certificate and its own source address. All bridge links have one certificate, but an address
each, so that no limit delays them. 32 pairs arrive at a time, and stay open until the end of their round.

The contenders take turns round by round, and share all cores with the generator (perf/src/storm). "Cold" is the first
round, and "warm" the mean of the last two. A round includes closing its links, and what Java compiles until the next
one. The ratios compare the same rounds of one run.

For a pair, each contender makes two mutual TLS 1.3 handshakes with P-256 keys, and verifies the broker's certificate.
In addition:
  beacon   ends TLS, and pairs the links
  go       answers an HTTP request on each link
  haproxy  answers as go does, and verifies the bridge's certificate each time

The report names the key exchange that each contender has negotiated, and says if one is not X25519MLKEM768. HAProxy
needs OpenSSL 3.5 for that: see `perf/install-peers --help`. With --classic, all contenders use the same.

The exit code is 1, without any figure, if a handshake fails or a link is rejected or not paired. It is also 1 if a
contender accepts a wrongly signed certificate, which each gets after its last round.

Example, with Go from conda-forge:
  micromamba create --prefix ~/go-nocgo --channel conda-forge go-nocgo
  export PATH=~/go-nocgo/bin:$PATH
  perf/storm --contender beacon,beacon=/opt/old/beacon --runs 3
"""
from __future__ import annotations

import argparse
import dataclasses
import os
import pathlib
import re
import resource
import shutil
import socket
import statistics
import subprocess
import sys
import time

from lib.processes import LAUNCHER, PERF, Part, peer_versions
from lib.report import spread, table
from lib.site import LOOPBACK, Site
from lib.usage import Paragraphs

SOURCES = PERF / "src/storm"
PROGRAMS = PERF / "target/storm"
OLDEST_GO = (1, 25)
WARM_ROUNDS = 2
# Lets a contender close its links before the next one has its turn.
PAUSE_S = 0.3
SPARE_DESCRIPTORS = 200
# The generator has so many source addresses for each role.
MAX_PAIRS = 1 << 21


@dataclasses.dataclass
class Contender:
    """Its lists have one figure for each run."""

    name: str
    version: str
    launcher: str | None = None  # only for Beacon
    cold_ms: list[float] = dataclasses.field(default_factory=list)
    warm_ms: list[float] = dataclasses.field(default_factory=list)
    peak_mib: list[float] = dataclasses.field(default_factory=list)
    key_exchanges: set[str] = dataclasses.field(default_factory=set)
    ciphers: set[str] = dataclasses.field(default_factory=set)


class Haproxy(Part):
    """It prints no `ready` line, so this waits for its port."""

    def __init__(self, site: Site, links: int) -> None:
        self.port = site.free_port()
        self.links = links
        identity = "".join(pathlib.Path(site.folder, name).read_text() for name in ("relay.pem", "relay.key"))
        pathlib.Path(site.folder, "relay-with-key.pem").write_text(identity)
        super().__init__(site.folder, "haproxy", "-db", "-f", str(SOURCES / "haproxy.cfg"), launcher=["haproxy"])

    def start(self) -> None:
        variables = os.environ | {"FRONT_PORT": str(self.port), "MAX_CONNECTIONS": str(self.links)}
        with self.log.open("a") as log:
            command = [*self.launcher, *self.arguments]
            self.process = subprocess.Popen(command, cwd=self.folder, env=variables, stdout=log, stderr=log)
        self.ready = {"listen": f"{LOOPBACK}:{self.port}"}
        while self.process.poll() is None:
            with socket.socket() as probe:
                if probe.connect_ex((LOOPBACK, self.port)) == 0:
                    return
            time.sleep(0.01)
        raise SystemExit("\n".join(["haproxy ended before it was ready:", *self.said()]))


def output_of(program: str, *arguments: str, advice: str) -> str:
    if not shutil.which(program):
        raise SystemExit(f"cannot find the program {program}. {advice}")
    run = subprocess.run([program, *arguments], stdout=subprocess.PIPE, text=True)
    if run.returncode != 0:
        raise SystemExit(f"{program} {' '.join(arguments)} ended with exit code {run.returncode}. {advice}")
    return run.stdout.strip()


def find_go() -> Contender:
    advice = f"Put Go {OLDEST_GO[0]}.{OLDEST_GO[1]} or later first on the PATH: see perf/storm --help."
    version = output_of("go", "env", "GOVERSION", advice=advice)
    if tuple(map(int, re.findall(r"\d+", version)[:2])) < OLDEST_GO:
        raise SystemExit(f"{version} is too old to negotiate and report X25519MLKEM768. {advice}")
    return Contender("go", version)


def find_haproxy() -> Contender:
    version = peer_versions("haproxy")
    if " on " not in version:
        raise SystemExit("cannot find a haproxy with TLS. Install one, or leave it out with --contender beacon.")
    return Contender("haproxy", version)


def find_beacon(name: str) -> Contender:
    launcher = os.path.abspath(name.partition("=")[2] or LAUNCHER)
    # The launcher of a checkout also builds it now, so that no measurement waits for that.
    details = output_of(launcher, "version", advice="Name a launcher that works, as in beacon=/usr/bin/beacon.")
    return Contender(name, ", ".join(re.findall(r"(?m)^(?:version|commit) +(\S+)", details)), launcher)


def build_programs() -> None:
    command = ["go", "build", "-buildvcs=false", "-o", f"{PROGRAMS}/", "./..."]
    if subprocess.run(command, cwd=SOURCES, env=os.environ | {"CGO_ENABLED": "0"}).returncode != 0:
        raise SystemExit(f"cannot build the Go programs in {SOURCES}")


def start(contender: Contender, site: Site, pairs: int) -> Part:
    if contender.launcher:
        arguments = ("relay", "--listen", f"{LOOPBACK}:0", "--admin", f"{LOOPBACK}:0")
        part = Part(site.folder, f"relay-{len(site.relays)}", *arguments, launcher=[contender.launcher])
    elif contender.name == "haproxy":
        part = Haproxy(site, 2 * pairs + 1)
    else:
        part = Part(site.folder, "go", launcher=[str(PROGRAMS / "server")])
    site.relays.append(part)  # the site ends it
    return part


def generate(contender: Contender, part: Part, *arguments: str) -> list[str]:
    target = [f"--address={part.ready['listen']}", f"--relay={contender.launcher is not None}"]
    run = subprocess.run([PROGRAMS / "generator", *target, *arguments], cwd=part.folder, capture_output=True, text=True)
    if run.returncode != 0:
        reason = run.stderr.partition("\n")[0]  # several links can fail at once
        raise SystemExit(f"{contender.name} has failed: {reason}")
    return run.stdout.splitlines()


def peak_mib(part: Part) -> float:
    status = pathlib.Path(f"/proc/{part.process.pid}/status").read_text()
    return int(re.findall(r"VmHWM:\s+(\d+) kB", status)[0]) / 1024


def run_once(contenders: list[Contender], rounds: int, pairs: int, is_classic: bool) -> None:
    """Starts each contender afresh, and adds the figures of this run to it."""
    with Site() as site:
        subprocess.run([PROGRAMS / "generator", "init"], cwd=site.folder, check=True)
        parts = [start(contender, site, pairs) for contender in contenders]
        time.sleep(PAUSE_S)
        # A round lasts until the contender's next one, so that it includes what Java compiles after it.
        clocks_s: list[list[float]] = [[] for _ in parts]
        for number in range(rounds):
            options = (f"--first={number * pairs}", f"--pairs={pairs}", f"--classic={is_classic}")
            for contender, part, clock_s in zip(contenders, parts, clocks_s):
                clock_s.append(part.cpu_s())
                for key_exchange, cipher in map(str.split, generate(contender, part, *options, "round")):
                    contender.key_exchanges.add(key_exchange)
                    contender.ciphers.add(cipher)
                time.sleep(PAUSE_S)
        for contender, part, clock_s in zip(contenders, parts, clocks_s):
            if part.process.poll() is not None:
                raise SystemExit(f"{contender.name} has failed: it ended with exit code {part.process.returncode}")
            clock_s.append(part.cpu_s())
            costs_ms = [(end_s - begin_s) * 1000 / pairs for begin_s, end_s in zip(clock_s, clock_s[1:])]
            contender.cold_ms.append(costs_ms[0])
            contender.warm_ms.append(statistics.mean(costs_ms[-WARM_ROUNDS:]))
            contender.peak_mib.append(peak_mib(part))
            generate(contender, part, "check")  # only now, because it would warm the contender up


def listed(names: set[str]) -> str:
    return " and ".join(sorted(names))


def report(contenders: list[Contender], go: Contender, wanted: str) -> str:
    figures = [["contender", "cold, ms", "warm, ms", "cold / go", "warm / go", "peak memory, MiB"]]
    terms = [["contender", "key exchange", "cipher suite", "version"]]
    notes = ""
    for each in contenders:
        cold = [own / other for own, other in zip(each.cold_ms, go.cold_ms)]
        warm = [own / other for own, other in zip(each.warm_ms, go.warm_ms)]
        costs = (spread(column, digits=2) for column in (each.cold_ms, each.warm_ms, cold, warm))
        figures.append([each.name, *costs, spread(each.peak_mib)])
        terms.append([each.name, listed(each.key_exchanges), listed(each.ciphers), each.version])
        if each.key_exchanges != {wanted}:
            notes += (f"\nNot the same work: {each.name} has negotiated {listed(each.key_exchanges)}, not {wanted}.\n"
                      "With --classic, all contenders use X25519.\n")  # fmt: skip
    return f"{table(figures)}\n{table(terms)}{notes}"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=Paragraphs)
    parser.add_argument("--contender", default="beacon,haproxy", metavar="NAME,...", type=lambda text: text.split(","),
                        help="beacon, beacon=LAUNCHER or haproxy; go always takes part; default: beacon,haproxy")
    parser.add_argument("--runs", type=int, default=5, help="fresh starts of each contender; default: 5")
    parser.add_argument("--rounds", type=int, default=8, help="rounds after each start; default: 8")
    parser.add_argument("--pairs", type=int, default=1000, help="new pairs in each round; default: 1000")
    parser.add_argument("--classic", action="store_true", help="offer only X25519, without X25519MLKEM768")
    arguments = parser.parse_args()
    for name in arguments.contender:
        if not re.fullmatch(r"beacon(=.+)?|haproxy|go", name):
            parser.error(f"--contender {name}: write beacon, beacon=LAUNCHER or haproxy")
    if arguments.runs < 1 or arguments.pairs < 1:
        parser.error("--runs and --pairs must be at least 1")
    if arguments.rounds <= WARM_ROUNDS:
        parser.error(f"--rounds must be at least {WARM_ROUNDS + 1}: one is cold, and the last {WARM_ROUNDS} are warm")
    if arguments.rounds * arguments.pairs > MAX_PAIRS:
        parser.error(f"--rounds times --pairs must be at most {MAX_PAIRS}")
    descriptors = 2 * arguments.pairs + SPARE_DESCRIPTORS
    if resource.getrlimit(resource.RLIMIT_NOFILE)[1] < descriptors:
        parser.error(f"--pairs {arguments.pairs} needs {descriptors} open files. Lower it, or raise ulimit -Hn")
    return arguments


def main() -> None:
    arguments = parse_arguments()
    os.environ["PATH"] += ":/usr/sbin"  # Debian keeps haproxy there
    go = find_go()
    names = [name for name in dict.fromkeys(arguments.contender) if name != "go"]
    contenders = [*(find_haproxy() if name == "haproxy" else find_beacon(name) for name in names), go]
    build_programs()
    for number in range(arguments.runs):
        print(f"storm: run {number + 1} of {arguments.runs}", file=sys.stderr)
        first = number % len(contenders)  # so that none always has the first turn
        run_once(contenders[first:] + contenders[:first], arguments.rounds, arguments.pairs, arguments.classic)
    print(f"CPU time for a new pair. Cold is the first of {arguments.rounds} rounds of {arguments.pairs} pairs,"
          f" warm the last {WARM_ROUNDS}.\nRuns: {arguments.runs}. Each figure is their median and range.\n")
    print(report(contenders, go, "X25519" if arguments.classic else "X25519MLKEM768"), end="")


if __name__ == "__main__":
    main()
