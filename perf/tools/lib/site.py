"""Relays, bridges and brokers that belong together, each a real process.

    with Site() as site, EchoService() as echo:
        site.add_relay()
        site.add_bridge("--service", echo.address)
        broker = site.add_broker(launcher=["/opt/old/beacon"])
        socket.create_connection(site.address(broker))
"""

from __future__ import annotations

import contextlib
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Sequence

from lib.callers import raise_descriptor_limit
from lib.network import FAR, Network
from lib.processes import LAUNCHER, NO_ADMIN, NO_LIMITS, Part, make_certificate, make_relay_certificate, with_defaults
from lib.report import say_congestion_control

LOOPBACK = "127.0.0.1"
THIS_CHECKOUT = (LAUNCHER,)


class Site:
    """Use it in a with statement. That kills all processes, and removes their folder unless it ends with an exception.

    Each process keeps its ports and files, so it can be started again, also with another launcher.
    """

    def __init__(
        self, *, enrols: bool = False, replicas: int = 0, network: Network | None = None, limits: bool = False
    ) -> None:
        """
        enrols: the bridges share one identity, and invite each broker. Otherwise all use the files of `beacon pki`.
        replicas: so many relays will be added, as replicas of each other. With 0, each relay is on its own.
        network: the relays run on its far side.
        limits: the relays keep their limits for each source address.
        """
        raise_descriptor_limit()
        say_congestion_control(network is None)
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # so that the with statement ends
        self.enrols = enrols
        self.bridge_identity = ["--identity", "bridge"]  # or the options of a store
        self.network = network
        self.limits = limits
        self.relays: list[Part] = []
        self.bridges: list[Part] = []
        self.brokers: list[Part] = []
        self.ports: dict[tuple[Part, str], int] = {}
        self.reserved: list[socket.socket] = []
        self.folder = tempfile.mkdtemp(prefix="beacon-site-")
        self.pin = make_relay_certificate(self.folder)
        self.replica_hosts = [f"127.0.79.{number + 1}" for number in range(replicas)]
        if replicas:
            make_certificate(self.folder, "replica")
            self.replica_port = self.free_port_pair()

    def __enter__(self) -> Site:
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        parts = self.brokers + self.bridges + self.relays
        for part in parts:
            part.process.kill()
        for part in parts:
            part.process.wait()
        for reservation in self.reserved:
            reservation.close()
        if failure in (None, KeyboardInterrupt):
            shutil.rmtree(self.folder)
        else:
            print(f"The logs are in {self.folder}", file=sys.stderr)

    def add_relay(self, *options: str, launcher: Sequence[str] = THIS_CHECKOUT) -> Part:
        number = len(self.relays)
        defaults = ["--listen", f"{FAR if self.network else LOOPBACK}:{self.free_port()}", *NO_ADMIN]
        if not self.limits:
            defaults += NO_LIMITS
        if "--tls=off" not in options:
            defaults += ["--tls-cert", "relay.pem", "--tls-key", "relay.key"]
        if self.replica_hosts:
            defaults += ["--cluster-listen", f"{self.replica_hosts[number]}:{self.replica_port}",
                         "--cluster-peers", ",".join(self.replica_hosts), "--cluster-cert", "replica.pem",
                         "--cluster-key", "replica.key", "--cluster-ca", "replica.pem"]  # fmt: skip
        self.relays.append(Part(self.folder, f"relay-{number}", "relay", *with_defaults(options, *defaults),
                                launcher=launcher, host=self.network.far() if self.network else ()))  # fmt: skip
        return self.relays[-1]

    def add_bridge(self, *options: str, launcher: Sequence[str] = THIS_CHECKOUT) -> Part:
        """The options name its services. It dials the relays that were added so far, unless they name others."""
        if not self.enrols and not self.bridges:
            self.run("pki", launcher=launcher)
        identity = self.bridge_identity if self.enrols else pki_files("bridge")
        arguments = with_defaults(options, *self.relay_options(), *identity, "--proxy", "off")
        self.bridges.append(Part(self.folder, f"bridge-{len(self.bridges)}", "bridge", *arguments, launcher=launcher))
        return self.bridges[-1]

    def add_broker(
        self, *options: str, services: Sequence[str] = ("",), launcher: Sequence[str] = THIS_CHECKOUT,
        invitation: str = ""
    ) -> Part:
        """Add a bridge first. The broker listens for each of the services; "" is the one without a name."""
        name = f"broker-{len(self.brokers)}"
        if self.enrols:
            file = pathlib.Path(self.folder, f"{name}.invitation")
            file.touch(mode=0o600)
            file.write_text(invitation or self.invite(name))
            identity = ["--invite", f"@{file}", "--identity", name]
        else:
            identity = [*self.relay_options(), *pki_files("broker")]
        ports = {service: self.free_port() for service in services}
        listeners = [f"--listen={LOOPBACK}:{port}={service}".removesuffix("=") for service, port in ports.items()]
        arguments = with_defaults(options, *identity, "--proxy", "off")
        broker = Part(self.folder, name, "broker", *listeners, *arguments, launcher=launcher)
        self.brokers.append(broker)
        self.ports.update({(broker, service): port for service, port in ports.items()})
        return broker

    def invite(self, name: str) -> str:
        """Returns an invitation, from the program of the first bridge."""
        return self.run("invite", name, *self.bridge_identity, launcher=self.bridges[0].launcher).strip()

    def address(self, broker: Part, service: str = "") -> tuple[str, int]:
        """Where callers reach a service."""
        return LOOPBACK, self.ports[broker, service]

    def run(self, *arguments: str, launcher: Sequence[str] = THIS_CHECKOUT) -> str:
        """Runs a command of Beacon in the folder, and returns its output."""
        done = subprocess.run([*launcher, *arguments], cwd=self.folder, capture_output=True, text=True)
        if done.returncode != 0:
            raise SystemExit(f"beacon {arguments[0]} ended with exit code {done.returncode}: {done.stderr}")
        return done.stdout

    def relay_options(self) -> list[str]:
        relays = (word for relay in self.relays for word in ("--relay", relay.ready["listen"]))
        return [*relays, "--relay-pin", self.pin]

    def free_port(self, wanted: int = 0) -> int:
        """Reserves a port with a socket that never listens. A server can bind it, but Linux gives it to nobody else."""
        reservation = socket.socket()
        self.reserved.append(reservation)
        reservation.bind((LOOPBACK, wanted))
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        return reservation.getsockname()[1]

    def free_port_pair(self) -> int:
        """Reserves a port and the next one."""
        while True:
            port = self.free_port()
            with contextlib.suppress(OSError, OverflowError):  # taken, or beyond the last port
                return self.free_port(port + 1) - 1


def pki_files(role: str) -> list[str]:
    return ["--ca", "bridge-ca.pem", "--cert", f"{role}.pem", "--key", f"{role}.key"]
