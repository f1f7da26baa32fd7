"""A relay to measure."""
from __future__ import annotations

import hashlib
import pathlib
import resource
import ssl
import subprocess
import time

PERF = pathlib.Path(__file__).resolve().parents[2]
LAUNCHER = str(PERF.parent / "beacon")
STOP_TIMEOUT_S = 5

# clock_getcpuclockid(3): the CPU time of all threads of a process.
CPU_CLOCK_OF_PROCESS = 2


class RelayProcess:
    """A relay on a free port of this host. Use it in a with statement."""

    def __init__(self, *options: str, max_descriptors: int = 0) -> None:
        admin = [] if "--admin" in options else ["--admin", "off"]
        self.command = [LAUNCHER, "relay", "--listen", "127.0.0.1:0", *admin, "--require-proof", "off",
                        "--log-level", "error",
                        *options]  # fmt: skip
        self.max_descriptors = max_descriptors

    def __enter__(self) -> RelayProcess:
        begun_s = time.monotonic()
        self.process = subprocess.Popen(self.command, stdout=subprocess.PIPE, text=True, preexec_fn=self.limit)
        for line in self.process.stdout or ():
            if line.startswith("ready "):
                self.ready_after_s = time.monotonic() - begun_s
                fields = dict(field.split("=", 1) for field in line.split()[1:] if "=" in field)
                self.address = fields["listen"]
                self.admin = fields.get("admin", "")
                self.pin = fields.get("sha256")  # none without outer TLS
                return self
        raise SystemExit(f"the relay did not start: exit code {self.process.wait()}")

    def limit(self) -> None:
        if self.max_descriptors:
            resource.setrlimit(resource.RLIMIT_NOFILE, (self.max_descriptors, self.max_descriptors))

    def __exit__(self, *_: object) -> None:
        self.process.terminate()
        try:
            self.process.wait(STOP_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            self.process.kill()  # it waits for pairs that nobody will end
            self.process.wait()
        if self.process.stdout:
            self.process.stdout.close()


def make_relay_certificate(folder: str) -> str:
    """Creates relay.pem and relay.key, so that a relay can be started anew. Returns the SHA-256 for --relay-pin."""
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=relay "
                   "-keyout relay.key -out relay.pem 2>/dev/null",
                   shell=True, cwd=folder, check=True)  # fmt: skip
    pem = pathlib.Path(folder, "relay.pem").read_text()
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(pem)).hexdigest()


def cpu_s(process: subprocess.Popen) -> float:
    return time.clock_gettime(~process.pid << 3 | CPU_CLOCK_OF_PROCESS)
