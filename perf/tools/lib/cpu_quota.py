"""A quota on the processor time of one process, as a container has it. Needs root, and cgroup v1 or v2."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")
PERIOD_US = 100_000


class CpuQuota:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.counted = (0, 0)

    def add(self, pid: int) -> None:
        (self.folder / "cgroup.procs").write_text(str(pid))

    def take_throttled_share(self) -> float:
        """The share of the periods since the last call in which the quota was used up."""
        stat = dict(line.split() for line in (self.folder / "cpu.stat").read_text().splitlines())
        before, self.counted = self.counted, (int(stat["nr_throttled"]), int(stat["nr_periods"]))
        return (self.counted[0] - before[0]) / max(1, self.counted[1] - before[1])


@contextlib.contextmanager
def cpu_quota(name: str, cores: float) -> Iterator[CpuQuota]:
    """Its process must have ended before the with statement does."""
    is_v1 = (ROOT / "cpu/cpu.cfs_quota_us").exists()
    folder = (ROOT / "cpu" if is_v1 else ROOT) / f"beacon-{os.getpid()}-{name}"
    try:
        folder.mkdir()
    except OSError as problem:
        raise SystemExit(f"cannot create a control group: {problem}. It needs root") from None
    try:
        quota_us = round(cores * PERIOD_US)
        if is_v1:
            (folder / "cpu.cfs_period_us").write_text(str(PERIOD_US))
            (folder / "cpu.cfs_quota_us").write_text(str(quota_us))
        else:
            (folder / "cpu.max").write_text(f"{quota_us} {PERIOD_US}")
        yield CpuQuota(folder)
    finally:
        folder.rmdir()
