"""The hosts of the guide by their roles. Runs the manual's blocks there, and puts callers beside them."""
from __future__ import annotations

import contextlib
import json
import re
import shutil
import subprocess
import time
from pathlib import Path
from typing import Iterator

from hosts import Host
from pages import Block

BROKER_PORT, POD_PORT = 8200, 8300
OPEN_CONNECTIONS = 6


class Deployment:
    def __init__(self, hosts: dict[str, Host]) -> None:
        self.workstation, self.app = hosts["workstation"], hosts["app"]
        self.relays = [hosts["relay1"], hosts["relay2"], hosts["relay3"]]
        self.bridges = [hosts["bao1"], hosts["bao2"]]
        self.spare_relay = hosts["relay4"]
        self.has_pod = False
        shutil.copy(Path(__file__).with_name("callers"), self.app.root / "usr/local/bin")

    def servers(self) -> list[Host]:
        return [*self.relays, *self.bridges, self.app]

    def follow(self, *blocks: Block) -> str:
        """Runs each block on the hosts that its first line names. Returns the last output."""
        places = {"the workstation": [self.workstation], "every host": self.servers(), "each relay": self.relays,
                  "each bridge": self.bridges, "the first bridge": self.bridges[:1],
                  "the client host": [self.app],
                  "every host and the workstation": [*self.servers(), self.workstation]}  # fmt: skip
        output = ""
        for block in blocks:
            line = re.match(r"# On (.*?)(, one at a time)?\n", block.code)
            assert line, f"the block does not say where to run it:\n{block.code}"
            for host in places[line[1]]:
                output = host.run(block.code)
                if line[2]:
                    self.await_ready(host)
            block.is_used = True
        return output

    def await_ready(self, host: Host) -> None:
        port = 9443 if host in self.relays else 9444 if host in self.bridges else 9445
        host.wait_for(f"curl --fail http://127.0.0.1:{port}/readyz")

    @contextlib.contextmanager
    def under_load(self, title: str, may_fail: tuple[str, ...] = ()) -> Iterator[None]:
        """`may_fail` has the callers that the manual gives up: "open" connections, or also "new" ones."""
        loads = [f"callers {BROKER_PORT} {OPEN_CONNECTIONS}"] + [f"callers {POD_PORT} 0"] * self.has_pod
        callers = [subprocess.Popen(self.app.command(load), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
                   for load in loads]  # fmt: skip
        assert all(caller.stdout and caller.stdout.readline() == "ready\n" for caller in callers)
        begun_s = time.monotonic()
        yield
        time.sleep(3)  # callers also see the final state
        results = [json.loads(caller.communicate()[0]) for caller in callers]
        failed = {kind: [line for result in results for line in result["failures"][kind]] for kind in ("new", "open")}
        print(f"{title}: {time.monotonic() - begun_s:.0f} s, {sum(result['answers'] for result in results)} answers,"
              f" {len(failed['new'])} new callers failed, {len(failed['open'])} open connections broke")  # fmt: skip
        assert all(result["answers"] for result in results), "a broker has had no caller"
        for kind, lines in failed.items():
            assert kind in may_fail or not lines, f"{kind} connections have failed: {lines[:10]}"
        self.app.run("curl --fail --connect-to ::127.0.0.1: https://bao.example.com:8200/v1/sys/seal-status")

    def print_journals(self) -> None:
        for host in self.servers():
            for unit in "beacon-*", "bao":
                journal = host.attempt(f"journalctl --quiet --lines 40 --unit '{unit}'")
                print(f"---- {host.name}, {unit}\n{journal.stdout}")
