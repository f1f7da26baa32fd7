"""A control group with a memory limit, as a container has it. Needs root and cgroup v2: v1 does not count sockets."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")


class ControlGroup:
    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def prefix(self) -> list[str]:
        """Runs a command in the group."""
        return ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', str(self.folder)]

    def kills(self) -> int:
        events = dict(line.split() for line in (self.folder / "memory.events").read_text().splitlines())
        return int(events["oom_kill"])


@contextlib.contextmanager
def control_group(name: str, limit_mib: int) -> Iterator[ControlGroup]:
    """Its processes must have ended before the with statement does."""
    folder = ROOT / f"beacon-{os.getpid()}-{name}"
    try:
        if "memory" not in (ROOT / "cgroup.subtree_control").read_text().split():
            raise SystemExit(f"cannot create a control group: {ROOT} has no memory controller")
        folder.mkdir()
    except OSError as problem:
        raise SystemExit(f"cannot create a control group: {problem}. It needs root and cgroup v2") from None
    try:
        (folder / "memory.max").write_text(f"{limit_mib}M")
        if (swap := folder / "memory.swap.max").exists():
            swap.write_text("0")
        yield ControlGroup(folder)
    finally:
        folder.rmdir()
