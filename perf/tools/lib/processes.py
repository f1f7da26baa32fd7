"""Processes of Beacon that a script can kill and start again."""

from __future__ import annotations

import contextlib
import os
import pathlib
import signal
import subprocess
import time
import urllib.request
from collections.abc import Sequence

from lib.relay_process import LAUNCHER


class Part:
    """A relay, bridge or broker. Its output goes to NAME.log in its folder."""

    def __init__(self, folder: str, name: str, *arguments: str, launcher: Sequence[str] = (LAUNCHER,)) -> None:
        self.name = name
        self.launcher = launcher
        self.arguments = arguments
        self.folder = folder
        self.log = pathlib.Path(folder, name + ".log")
        self.start()

    def start(self) -> None:
        with self.log.open("a") as log:
            said = self.log.stat().st_size
            self.process = subprocess.Popen([*self.launcher, *self.arguments], cwd=self.folder, stdout=log, stderr=log)
        while not (ready := [line for line in self.said(said) if line.startswith("ready ")]):
            if self.process.poll() is not None:
                raise SystemExit("\n".join(self.said(said)))
            time.sleep(0.01)
        self.ready = dict(field.split("=", 1) for field in ready[0].split() if "=" in field)

    def said(self, from_byte: int = 0) -> list[str]:
        """The complete lines of its output."""
        return self.log.read_bytes()[from_byte:].decode(errors="replace").split("\n")[:-1]

    def end(self, how: signal.Signals) -> None:
        self.process.send_signal(how)
        self.process.wait()

    def opened(self) -> list[str]:
        """What its descriptors refer to."""
        targets = []
        for descriptor in pathlib.Path(f"/proc/{self.process.pid}/fd").iterdir():
            with contextlib.suppress(FileNotFoundError):  # closed meanwhile
                targets.append(os.readlink(descriptor))
        return targets

    def descriptors(self) -> int:
        """Counts its sockets and files, except what a JVM opens once: jars, and the descriptors of its pollers."""
        return sum(not target.startswith("anon_inode:") and not target.endswith(".jar") for target in self.opened())

    def resident_mib(self) -> int:
        pages = int(pathlib.Path(f"/proc/{self.process.pid}/statm").read_text().split()[1])
        return pages * os.sysconf("SC_PAGE_SIZE") >> 20

    def metrics(self) -> dict[str, float]:
        """The samples of its admin port, by name and labels."""
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{self.ready['admin']}/metrics", timeout=30) as answer:
            samples = (line.rpartition(" ") for line in answer.read().decode().splitlines() if line[:1] not in "#")
            return {name: float(value) for name, _, value in samples}


def start_relay(folder: str, address: str, *options: str, launcher: Sequence[str] = (LAUNCHER,)) -> Part:
    """Needs the files of make_relay_certificate."""
    limits = ["--max-links-per-address", "off", "--max-pending-per-address", "off",
              "--announce-rate-per-address", "off"]  # fmt: skip
    return Part(folder, "relay-" + address.rpartition(":")[2], "relay", "--listen", address, "--admin", "off",
                "--tls-cert", "relay.pem", "--tls-key", "relay.key", *limits, *options, launcher=launcher)  # fmt: skip


def make_replica_certificate(folder: str) -> None:
    """Creates replica.pem and replica.key."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc",
                    "-keyout", "replica.key", "-out", "replica.pem", "-subj", "/CN=replicas",
                    "-addext", "subjectAltName=DNS:replicas"], cwd=folder, check=True, capture_output=True)  # fmt: skip


def replica_options(number: int, count: int) -> list[str]:
    """Makes relay `number` one of `count` replicas. Needs the files of make_replica_certificate."""
    hosts = [f"127.0.79.{each + 1}" for each in range(count)]
    return [f"--cluster-listen={hosts[number]}:7800", "--cluster-peers=" + ",".join(hosts),
            "--cluster-cert=replica.pem", "--cluster-key=replica.key", "--cluster-ca=replica.pem"]  # fmt: skip


def kill_and_start(part: Part) -> None:
    part.end(signal.SIGKILL)
    time.sleep(1)
    part.start()


def restart(part: Part) -> None:
    part.end(signal.SIGTERM)
    part.start()


def stand_still(part: Part) -> None:
    part.process.send_signal(signal.SIGSTOP)
    time.sleep(15)
    part.process.send_signal(signal.SIGCONT)


RELAY_FAULTS = {"kill": kill_and_start, "restart": restart, "freeze": stand_still}
