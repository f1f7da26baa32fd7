#!/usr/bin/env python3
"""Builds the last release from the history, and runs it beside this checkout. Ends with exit code 1 at the first
difference.

A check is `take-over`, `names`, or a mixture: the roles that the release has, such as `relay+broker`. Needs git,
openssl and vault. "The last release" in CONTRIBUTING.md says what they do.
"""

from __future__ import annotations

import argparse
import itertools
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Sequence

from lib.endings import PATIENCE_S, End, Service, half_close, require, transfer, wait_until
from lib.processes import PERF, Part, build
from lib.site import THIS_CHECKOUT, Site
from lib.usage import Paragraphs
from lib.vault import LOGIN, Vault

CI = PERF.parent / ".ci"
ROLES = ("relay", "bridge", "broker")
TAKE_OVER = "take-over"
NAMES = "names"
MIXTURES = ["+".join(roles) for count in (1, 2) for roles in itertools.combinations(ROLES, count)]
CHECKS = [*MIXTURES, TAKE_OVER, NAMES]
# Brokers renew after half of it. The other half is the reserve for a busy host.
LIFETIME = "--certificate-lifetime=50s"


def records(site: Site, log: str) -> list[dict]:
    """The complete lines of a log, and of its rotated files."""
    files = [*sorted(pathlib.Path(site.folder).glob(log + ".2*")), pathlib.Path(site.folder, log)]
    return [json.loads(line) for file in files if file.exists() for line in file.read_text().split("\n")[:-1]]


def await_accesses(site: Site, count: int, **fields: str) -> None:
    wait_until(f"{count} of {fields} in the access log",
               lambda: sum(fields.items() <= line.items() for line in records(site, "access.log")) >= count)


def await_end(part: Part) -> None:
    require(part.process.wait(PATIENCE_S) == 0, f"{part.name} ended with exit code {part.process.returncode}")


def check_mixture(release: Sequence[str], roles: list[str], site: Site, service: Service, vault: Vault) -> None:
    own = {role: release if role in roles else THIS_CHECKOUT for role in ROLES}
    other = {role: THIS_CHECKOUT if role in roles else release for role in ROLES}
    store = site.bridge_identity = vault.add_mount("beacon")
    token = vault.add_login(site.run("store", "create", "--format=2", *store, launcher=own["bridge"]).strip())
    relay, replica = (site.add_relay(launcher=version["relay"]).ready["listen"] for version in (own, other))
    site.add_bridge("--service", service.address, "--relay", relay, "--access-log=access.log", LIFETIME,
                    launcher=own["bridge"])  # fmt: skip
    member = site.add_broker(launcher=own["broker"])
    # The bridge waits only at the first replica, and does not know which program writes its list.
    invitation = site.run("invite", "pod", "--login", LOGIN, *store, launcher=other["bridge"]).strip()
    pod = site.add_broker("--relay", replica, *token, invitation=invitation, launcher=own["broker"])

    for broker, name in (member, member.name), (pod, "pod"):
        with service.connect(site.address(broker)) as (caller, served):
            await_accesses(site, 2, event="certified", broker=name)
            transfer(caller, served)
        service.check(site.address(broker))

    with service.connect(site.address(member)) as (caller, served):
        site.run("revoke", member.name, f"--wait={PATIENCE_S}s", *store, launcher=other["bridge"])
        caller.expect("a reset")
        served.expect("a reset")
    await_accesses(site, 1, event="closed", broker=member.name, ending="denied")
    service.check(site.address(pod))
    # Without the times, which a renewal changes.
    lists = [[line.split()[:2] for line in site.run("brokers", *store, launcher=launcher).splitlines()[1:]]
             for launcher in (release, THIS_CHECKOUT)]  # fmt: skip
    require(lists == 2 * [[[member.name, "revoked"], ["pod", "enrolled"]]], f"the lists of brokers are {lists}")


def as_unit(site: Site, role: str, launcher: Sequence[str]) -> list[str]:
    os.makedirs(runtime := f"{site.folder}/run-{role}", exist_ok=True)
    return ["env", f"RUNTIME_DIRECTORY={runtime}", *launcher]


def check_take_over(release: Sequence[str], site: Site, service: Service) -> None:
    """Upgrades each process and rolls it back, with its files and an open connection."""
    site.add_relay("--connection-log=connections.log", "--drain-timeout=1s", launcher=as_unit(site, "relay", release))
    site.add_bridge("--service", service.address, "--access-log=access.log",
                    launcher=as_unit(site, "bridge", release))  # fmt: skip
    address = site.address(site.add_broker(launcher=as_unit(site, "broker", release)))
    for launcher in THIS_CHECKOUT, release:
        for role, parts in ("bridge", site.bridges), ("broker", site.brokers), ("relay", site.relays):
            old = parts[-1]
            with service.connect(address) as (caller, served):
                parts.append(Part(site.folder, f"{role}-{len(parts)}", *old.arguments,
                                  launcher=as_unit(site, role, launcher)))  # fmt: skip
                transfer(caller, served)
                half_close(caller, served)
            await_end(old)
            service.check(address)

    for parts, log in (site.bridges, "access.log"), (site.relays, "connections.log"):
        parts[-1].process.send_signal(signal.SIGTERM)
        await_end(parts[-1])
        count = len(records(site, log))
        said = site.run("retention", "--connection-log", log, launcher=release)
        require(bool(re.search(rf"^kept +{count} records", said, re.M)), f"{log} has {count} records, but: {said}")


def check_names(release: Sequence[str], site: Site, service: Service) -> None:
    """A listener without a name gets the default service, and never the named one that is left."""
    versions = release, THIS_CHECKOUT

    def add_bridge(launcher: Sequence[str]) -> Part:
        return site.add_bridge("--service", f"{default.address},vault={service.address}", launcher=launcher)

    def change(services: str, launcher: Sequence[str]) -> None:
        site.run("change", *(broker.name for broker in site.brokers), f"--services={services}", f"--wait={PATIENCE_S}s",
                 *site.bridge_identity, launcher=launcher)  # fmt: skip

    def check_listeners(has_default: bool) -> None:
        for broker in site.brokers:
            service.check(site.address(broker, "vault"))
            if has_default:
                default.check(site.address(broker))
            else:
                with socket.create_connection(site.address(broker), PATIENCE_S) as calling:
                    End("caller without a name", calling).expect("a reset")

    with Service() as default:
        site.add_relay(launcher=release)
        add_bridge(release)
        for launcher in versions:
            site.add_broker("--wait-timeout=15s", services=("", "vault"), launcher=launcher)
        check_listeners(has_default=True)
        # After this change, a bridge of 0.8.0 would answer an empty name with vault.
        change("vault", THIS_CHECKOUT)
        for launcher in THIS_CHECKOUT, release:
            old = site.bridges[-1]
            check_listeners(has_default=False)
            add_bridge(launcher)
            check_listeners(has_default=False)
            old.end(signal.SIGTERM)
        add_bridge(THIS_CHECKOUT)
        site.bridges[-2].end(signal.SIGTERM)
        change("all", release)
        check_listeners(has_default=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=Paragraphs)
    parser.add_argument("checks", nargs="*", metavar="CHECK", help=f"default: {' '.join(CHECKS)}")
    checks = parser.parse_args().checks or CHECKS
    if unknown := [check for check in checks if check not in CHECKS]:
        parser.error(f"there is no check {unknown[0]}. Choose from {', '.join(CHECKS)}")
    if missing := [program for program in ("git", "openssl", "vault") if not shutil.which(program)]:
        parser.error(f"cannot find {', '.join(missing)} on the PATH")
    build()  # the release needs its libraries
    # These processes end before the optimizing compiler pays off.
    os.environ["JAVA_TOOL_OPTIONS"] = os.environ.get("JAVA_TOOL_OPTIONS", "") + " -XX:TieredStopAtLevel=1"
    with tempfile.TemporaryDirectory(prefix="beacon-release-") as folder:
        commit = (CI / "releases").read_text().split()[-1]
        subprocess.run([CI / "build-release", commit, f"{folder}/checkout", "relay"], check=True)
        release = [f"{folder}/checkout/beacon"]
        build(*release)
        for check in checks:
            with Service() as service, Site(enrols=True, replicas=2 if check in MIXTURES else 0) as site:
                if check == TAKE_OVER:
                    check_take_over(release, site, service)
                elif check == NAMES:
                    check_names(release, site, service)
                else:
                    with Vault(site.folder, site.free_port()) as vault:
                        check_mixture(release, check.split("+"), site, service, vault)
            print(f"{check} works with {commit[:8]}", flush=True)


if __name__ == "__main__":
    main()
