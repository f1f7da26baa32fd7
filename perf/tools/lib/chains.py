"""Chains from caller to service, each started by its script in perf/peers."""
from __future__ import annotations

import contextlib
import os
import pathlib
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from lib.processes import PERF
from lib.site import LOOPBACK, Site

PARTS = ("relay", "bridge", "broker")
START_TIMEOUT_S = 120


@dataclass(frozen=True)
class Chain:
    folder: str
    address: tuple[str, int]

    def pids(self, part: str) -> list[int]:
        """The processes of one of PARTS. There are several if a launcher runs Java as its child."""
        found = []
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):  # it has ended, or belongs to another user
                if (process / "cwd").samefile(self.folder):
                    if f"PART={part}".encode() in (process / "environ").read_bytes().split(b"\0"):
                        found.append(int(process.name))
        if not found:
            raise SystemExit(f"no {part} runs in {self.folder}")
        return found


def is_open(port: int) -> bool:
    try:
        socket.create_connection((LOOPBACK, port)).close()
        return True
    except OSError:
        return False


@contextlib.contextmanager
def listening(command: Sequence[str], folder: str, port: int, **variables: str) -> Iterator[None]:
    """Runs a command during a with statement, which begins when the port is open."""
    with subprocess.Popen(command, cwd=folder, env=os.environ | variables) as process:
        try:
            deadline_s = time.monotonic() + START_TIMEOUT_S
            while not is_open(port):
                if process.poll() is not None or time.monotonic() > deadline_s:
                    raise SystemExit(f"{' '.join(command)} did not start")
                time.sleep(0.1)
            yield
        finally:
            process.terminate()


@contextlib.contextmanager
def running_chain(site: Site, service_port: int, script: str, *arguments: str, **variables: str) -> Iterator[Chain]:
    """`script` is a name in perf/peers, or a path."""
    front, relay, bridge = (site.free_port() for _ in range(3))
    ports = {"FRONT_PORT": front, "BACK_PORT": service_port, "RELAY_PORT": relay, "RELAY_VIA": relay,
             "BRIDGE_PORT": bridge, "BRIDGE_VIA": bridge}  # fmt: skip
    variables |= {name: str(port) for name, port in ports.items()}
    path = PERF / "peers" / script
    folder = tempfile.mkdtemp(prefix=f"{path.name}-", dir=site.folder)
    with listening([str(path), *arguments], folder, front, **variables):
        yield Chain(folder, (LOOPBACK, front))
