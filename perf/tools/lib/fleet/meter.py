"""The resource use and the messages of a fleet's processes, added up over their restarts."""

from __future__ import annotations

import collections
import dataclasses
import os
import pathlib
import re

from lib.processes import Part
from lib.site import Site


@dataclasses.dataclass
class Usage:
    """Since the last one. The keys are "relays", "bridges" and "brokers"."""

    links: int = 0  # that the relays have accepted
    cpu_s: dict[str, float] = dataclasses.field(default_factory=lambda: collections.defaultdict(float))
    peak_mib: dict[str, int] = dataclasses.field(default_factory=lambda: collections.defaultdict(int))  # of one process
    messages: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)


class Meter:
    def __init__(self, site: Site) -> None:
        self.roles = {"relays": site.relays, "bridges": site.bridges, "brokers": site.brokers}
        self.usage = Usage()
        # The totals so far.
        self.cpu_s: dict[int, float] = {}
        self.links: dict[int, int] = {}
        self.log_bytes: dict[Part, int] = {}

    def take(self) -> Usage:
        for role, parts in self.roles.items():
            for part in parts:
                if part.process.returncode is None:
                    self.read(part)
                self.read_messages(role, part)
        usage, self.usage = self.usage, Usage()
        return usage

    def read(self, part: Part) -> None:
        """Call it before a process is stopped, because its figures end with it."""
        if part.process.poll() is not None:
            raise SystemExit(f"{part.name} has ended with exit code {part.process.returncode}")
        role, pid = self.role_of(part), part.process.pid
        self.read_cpu(part)
        peak_kib = int(re.findall(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0])
        self.usage.peak_mib[role] = max(self.usage.peak_mib[role], peak_kib >> 10)
        pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")  # proc(5): resets the peak
        if role == "relays":
            links = int(part.metrics()["beacon_links_opened_total"])
            self.usage.links += links - self.links.get(pid, 0)
            self.links[pid] = links

    def await_end(self, part: Part) -> None:
        """Reads its CPU time between its exit and the wait that removes it."""
        os.waitid(os.P_PID, part.process.pid, os.WEXITED | os.WNOWAIT)
        self.read_cpu(part)
        part.process.wait()

    def read_cpu(self, part: Part) -> None:
        cpu_s = part.cpu_s()
        self.usage.cpu_s[self.role_of(part)] += cpu_s - self.cpu_s.get(part.process.pid, 0)
        self.cpu_s[part.process.pid] = cpu_s

    def read_messages(self, role: str, part: Part) -> None:
        """Messages that differ only in their numbers count as one."""
        from_byte, self.log_bytes[part] = self.log_bytes.get(part, 0), part.log.stat().st_size
        for line in part.said(from_byte):
            if message := line.partition("beacon: ")[2]:
                self.usage.messages[f"{role}: " + re.sub(r"\d([\d.:TZ-]*[\dZ])?", "N", message)] += 1

    def role_of(self, part: Part) -> str:
        return next(role for role, parts in self.roles.items() if part in parts)
