#!/usr/bin/env python3
"""Builds earlier releases from the history, and runs each as relay, bridge and broker with this checkout in the other
roles. This checkout then continues with what the release has stored. Ends with exit code 1 at the first difference.

Needs git, openssl and vault. "Earlier releases" in CONTRIBUTING.md lists the checks.
"""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

from lib.endings import PATIENCE_S, End, Service, require
from lib.processes import LAUNCHER, PERF, Part
from lib.report import table
from lib.site import LOOPBACK, THIS_CHECKOUT, Site
from lib.usage import Paragraphs

CI = PERF.parent / ".ci"


@dataclasses.dataclass
class Release:
    folder: pathlib.Path

    @property
    def launcher(self) -> list[str]:
        return [str(self.folder / "beacon")]


def wait_until(what: str, holds: Callable[[], bool]) -> None:
    until_s = time.monotonic() + PATIENCE_S
    while not holds():
        require(time.monotonic() < until_s, f"waited in vain for {what}")
        time.sleep(0.05)


def stop(part: Part) -> None:
    part.process.send_signal(signal.SIGTERM)
    require(part.process.wait(PATIENCE_S) == 0, f"{part.name} ended with exit code {part.process.returncode}")


def start_upgraded(part: Part) -> None:
    part.launcher = THIS_CHECKOUT
    part.start()


def records(site: Site, log: str) -> list[dict]:
    """The complete lines of a log, and of its rotated files."""
    files = [*sorted(pathlib.Path(site.folder).glob(log + ".2*")), pathlib.Path(site.folder, log)]
    return [json.loads(line) for file in files if file.exists() for line in file.read_text().split("\n")[:-1]]


def check_continued(site: Site, log: str, earlier: list[dict]) -> None:
    """This checkout has appended to the log of a release, and reads all of it."""
    now = records(site, log)
    require(0 < len(earlier) < len(now) and now[: len(earlier)] == earlier, f"{log} was not continued")
    said = site.run("retention", "--connection-log", log)
    require(bool(re.search(rf"^kept +{len(now)} records", said, re.M)), f"{log} has {len(now)} records, but: {said}")


def as_relay(release: Release, site: Site, service: Service) -> None:
    log = "connections.log"
    relay = site.add_relay("--connection-log", log, "--drain-timeout=1s", launcher=release.launcher)
    site.add_bridge("--service", service.address)
    broker = site.add_broker()
    service.check(site.address(broker))
    stop(relay)

    earlier = records(site, log)
    days = sorted(record["closed"][:10] for record in earlier)
    report = json.loads(site.run("report", "transparency", "--json", "--from", days[0], "--to", days[-1], log))
    expected = {"links": sum(record.get("links", 1) for record in earlier),
                "pairs": len({record["pair_id"] for record in earlier} - {None}),
                **{f"bytes_to_{role}s": sum(record["bytes_to"] for record in earlier if record["role"] == role)
                   for role in ("bridge", "broker")}}  # fmt: skip
    require(expected.items() <= report["total"].items() and report["lines_not_understood"] == 0,
            f"{log} has {expected}, but the report says {report}")  # fmt: skip

    start_upgraded(relay)
    service.check(site.address(broker))
    stop(relay)
    check_continued(site, log, earlier)


def as_bridge(release: Release, site: Site, service: Service) -> None:
    log = "access.log"
    site.add_relay()
    bridge = site.add_bridge("--service", service.address, "--drain-timeout=1s", "--access-log", log,
                             launcher=release.launcher)
    member, revoked = site.add_broker(), site.add_broker("--drain-timeout=1s")
    for broker in (member, revoked):
        service.check(site.address(broker))
    stop(revoked)  # so that it learns of its revocation from this checkout
    site.run("revoke", revoked.name, *site.bridge_identity, launcher=release.launcher)
    unused = site.invite("unused")
    stop(bridge)

    listed = site.run("brokers", *site.bridge_identity, launcher=release.launcher)
    now = site.run("brokers", *site.bridge_identity)
    require(now.split() == listed.split(), f"the release lists these brokers:\n{listed}but this checkout:\n{now}")

    earlier = records(site, log)
    start_upgraded(bridge)
    service.check(site.address(member))
    service.check(site.address(site.add_broker(invitation=unused)))
    revoked.start()
    # The reset can arrive before connect(2) has returned.
    with contextlib.suppress(ConnectionResetError), socket.create_connection(site.address(revoked)) as caller:
        End("caller of a revoked broker", caller).expect("a reset")
    denial = {"event": "denied", "broker": revoked.name, "reason": "revoked"}
    wait_until(f"{denial} in {log}", lambda: any(denial.items() <= record.items() for record in records(site, log)))
    stop(bridge)
    check_continued(site, log, earlier)


def as_bridge_with_store(release: Release, site: Site, service: Service) -> None:
    with vault(site) as site.bridge_identity:
        site.run("store", "create", *site.bridge_identity, launcher=release.launcher)
        as_bridge(release, site, service)


@contextlib.contextmanager
def vault(site: Site) -> Iterator[list[str]]:
    """Runs a Vault with the mount of the manual, and gives the options for it."""
    address = f"{LOOPBACK}:{site.free_port()}"
    log = pathlib.Path(site.folder, "vault.log")
    pathlib.Path(site.folder, "token").write_text("root")
    environment = {"PATH": os.environ["PATH"], "HOME": site.folder, "VAULT_ADDR": f"http://{address}",
                   "VAULT_TOKEN": "root"}  # fmt: skip
    with log.open("w") as output:
        server = subprocess.Popen(["vault", "server", "-dev", "-dev-no-store-token", "-dev-root-token-id=root",
                                   f"-dev-listen-address={address}"], env=environment, stdout=output, stderr=output)
    try:
        wait_until("Vault", lambda: "Root Token" in log.read_text())
        subprocess.run(["vault", "secrets", "enable", "-path=beacon", "kv-v2"], env=environment, check=True,
                       stdout=subprocess.DEVNULL)  # fmt: skip
        yield ["--identity-store", f"http://{address}", "--store-token-file", "token"]
    finally:
        server.kill()
        server.wait()


def as_broker(release: Release, site: Site, service: Service) -> None:
    site.add_relay()
    site.add_bridge("--service", service.address)
    broker = site.add_broker("--drain-timeout=1s", launcher=release.launcher)
    service.check(site.address(broker))
    stop(broker)

    # Without the invitation, it cannot enrol again.
    at = broker.arguments.index("--invite")
    broker.arguments = broker.arguments[:at] + broker.arguments[at + 2 :]
    start_upgraded(broker)
    service.check(site.address(broker))


def as_load_generator(release: Release, site: Site, _: Service) -> None:
    relay = site.add_relay("--tls=off", "--require-proof=off")
    # Bulk data has no rate that a busy machine could miss.
    site.run("load", str(release.folder / "perf/scenarios/bulk.properties"), "--relay", relay.ready["listen"],
             "--set=pairs=1", "--set=warmup=0s", "--set=duration=1s", "--out=load.json", launcher=release.launcher)
    runs = json.loads(pathlib.Path(site.folder, "load.json").read_text())["runs"]
    (stored,) = (run["figures"] for run in runs if run["target"] != "direct")
    plan = site.run("plan", "load.json", "--gbit-per-second=1")
    cost = re.search(r"\| ([\d.]+) cores for each", plan)
    # The plan leaves out the JIT compiler, if the result has its share.
    compiler_share = stored["COMPILER_CORES"] / stored["BUSY_CORES"] if stored.get("COMPILER_CORES") else 0
    expected = stored["CPU_PER_GIB"] * (1 - compiler_share) * 1e9 / 8 / 2**30
    require(cost is not None and abs(float(cost[1]) / expected - 1) < 0.01,  # it prints three digits
            f"the release measured {expected} cores for each Gbit/s, but the plan says:\n{plan}")  # fmt: skip


def check(commit: str, folder: pathlib.Path) -> Iterator[str]:
    """Gives the name of each role that has passed."""
    subprocess.run([CI / "build-release", commit, folder], check=True)
    roles = {"relay": as_relay, "bridge": as_bridge, "broker": as_broker, "load generator": as_load_generator}
    roles["bridge with a store"] = as_bridge_with_store
    for name, role in roles.items():
        print(f"{commit[:8]} as {name}", file=sys.stderr)
        with Service() as service, Site(enrols=True) as site:
            role(Release(folder), site, service)
        yield name


def main() -> int:
    releases = (CI / "releases").read_text().splitlines()[-1:]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=Paragraphs)
    parser.add_argument("commits", nargs="*", metavar="COMMIT", help="default: those of .ci/releases")
    commits = parser.parse_args().commits or releases
    if missing := [program for program in ("git", "openssl", "vault") if not shutil.which(program)]:
        parser.error(f"cannot find {', '.join(missing)} on the PATH")
    # Builds this checkout: the releases need its libraries.
    subprocess.run([LAUNCHER, "plan", "--help"], check=True, stdout=subprocess.DEVNULL)
    # These processes end before the optimizing compiler pays off.
    os.environ["JAVA_TOOL_OPTIONS"] = os.environ.get("JAVA_TOOL_OPTIONS", "") + " -XX:TieredStopAtLevel=1"
    rows = [["release", "works as"]]
    for commit in commits:
        with tempfile.TemporaryDirectory(prefix="beacon-release-") as folder:
            rows.append([commit[:8], ", ".join(check(commit, pathlib.Path(folder, "checkout")))])
    print(table(rows), end="")
    return 0


if __name__ == "__main__":
    sys.exit(main())
