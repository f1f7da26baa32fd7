"""Processes of Beacon that a script can kill and start again."""

from __future__ import annotations

import contextlib
import hashlib
import os
import pathlib
import signal
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Callable, Sequence

PERF = pathlib.Path(__file__).resolve().parents[2]
LAUNCHER = str(PERF.parent / "beacon")
# All links of a tool have one source address.
NO_LIMITS = ("--max-links-per-address", "off", "--max-pending-per-address", "off",
             "--announce-rate-per-address", "off")  # fmt: skip
NO_ADMIN = ("--admin", "off")
STOP_TIMEOUT_S = 5
# clock_getcpuclockid(3): the CPU time of all threads of a process.
CPU_CLOCK_OF_PROCESS = 2


class Part:
    """A relay, bridge or broker. Its output goes to NAME.log in its folder. A with statement ends it."""

    stdin: int | None = None

    def __init__(
        self, folder: str, name: str, *arguments: str, launcher: Sequence[str] = (LAUNCHER,), host: Sequence[str] = ()
    ) -> None:
        """`host` is a prefix for the launcher that enters another network namespace."""
        self.name = name
        self.host = host
        self.launcher = launcher
        self.arguments = arguments
        self.folder = folder
        self.log = pathlib.Path(folder, name + ".log")
        self.start()

    def __enter__(self) -> Part:
        return self

    def __exit__(self, *_: object) -> None:
        self.process.terminate()
        try:
            self.process.wait(STOP_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            self.end(signal.SIGKILL)  # it waits for pairs that nobody will end

    def start(self) -> None:
        begun_s = time.monotonic()
        with self.log.open("a") as log:
            said = self.log.stat().st_size
            command = [*self.host, *self.launcher, *self.arguments]
            self.process = subprocess.Popen(command, cwd=self.folder, stdin=self.stdin, stdout=log, stderr=log)
        try:
            while not (ready := [line for line in self.said(said) if line.startswith("ready ")]):
                if self.process.poll() is not None:
                    raise SystemExit("\n".join([f"{self.name} ended before it was ready:", *self.said(said)]))
                time.sleep(0.003)
        except BaseException:
            self.end(signal.SIGKILL)  # nobody else knows of it yet
            raise
        self.ready_after_s = time.monotonic() - begun_s
        self.ready = dict(field.split("=", 1) for field in ready[0].split() if "=" in field)

    def said(self, from_byte: int = 0) -> list[str]:
        """The complete lines of its output."""
        return self.log.read_bytes()[from_byte:].decode(errors="replace").split("\n")[:-1]

    def end(self, how: signal.Signals) -> None:
        self.process.send_signal(how)
        self.process.wait()

    def opened(self) -> list[str]:
        """The targets of its file descriptors."""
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

    def cpu_s(self) -> float:
        return cpu_ns(self.process.pid) / 1e9

    def waiting_links(self) -> int:
        return int(self.metrics()['beacon_links{state="waiting"}'])

    def metrics(self) -> dict[str, float]:
        """The samples of its admin port, by name and labels."""
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://{self.ready['admin']}/metrics", timeout=30) as answer:
            samples = (line.rpartition(" ") for line in answer.read().decode().splitlines() if line[:1] not in "#")
            return {name: float(value) for name, _, value in samples}


def cpu_ns(pid: int) -> int:
    return time.clock_gettime_ns(~pid << 3 | CPU_CLOCK_OF_PROCESS)


def with_defaults(options: Sequence[str], *defaults: str) -> list[str]:
    """Adds each default, a name and its value, that the options do not name."""
    named = {option.partition("=")[0] for option in options}
    missing = (pair for pair in zip(defaults[::2], defaults[1::2]) if pair[0] not in named)
    return [*(word for pair in missing for word in pair), *options]


def build(launcher: str = LAUNCHER) -> None:
    """Lets the launcher of a checkout build it, so that no measurement waits for that."""
    subprocess.run([launcher, "version"], check=True, stdout=subprocess.DEVNULL)


def start_open_relay(folder: str, name: str, *options: str, launcher: Sequence[str] = (LAUNCHER,)) -> Part:
    """A relay on a free port, for links that a script opens itself: it demands no proof."""
    arguments = with_defaults(options, *NO_ADMIN, "--require-proof", "off")
    return Part(folder, name, "relay", "--listen", "127.0.0.1:0", *arguments, launcher=launcher)


def make_certificate(folder: str, name: str) -> None:
    """Creates NAME.pem, which is self-signed, and NAME.key."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc",
                    "-keyout", f"{name}.key", "-out", f"{name}.pem", "-subj", f"/CN={name}",
                    "-addext", f"subjectAltName=DNS:{name}"], cwd=folder, check=True, capture_output=True)  # fmt: skip


def make_relay_certificate(folder: str) -> str:
    """With its files, a relay can be started anew. Returns the SHA-256 for --relay-pin."""
    make_certificate(folder, "relay")
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(pathlib.Path(folder, "relay.pem").read_text())).hexdigest()


def kill_and_start(part: Part) -> None:
    part.end(signal.SIGKILL)
    time.sleep(1)
    part.start()


def restart(part: Part) -> None:
    part.end(signal.SIGTERM)
    part.start()


def stand_still(part: Part, seconds: float = 15) -> None:
    part.process.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    part.process.send_signal(signal.SIGCONT)


RELAY_FAULTS: dict[str, Callable[[Part], None]] = {"kill": kill_and_start, "restart": restart, "freeze": stand_still}


def peer_versions(*contenders: str) -> str:
    """Names the programs other than Beacon, and their TLS libraries. Warns of a library that would be unfair."""
    return subprocess.check_output([PERF / "peers/versions", *contenders], text=True).strip()
