"""Reads a report of `beacon plan --json`."""

from __future__ import annotations

import json


class Plan:
    def __init__(self, report: str) -> None:
        parsed = json.loads(report)
        self.settings = parsed["settings"]
        self.lowest: str = parsed["ceilings"][0]["name"]
        self.factor: float = parsed["ceilings"][0]["factor"]

    def flags(self, role: str) -> list[str]:
        """The options that it sets for each relay, or for each bridge."""
        return [f"--{key}={value}" for key, value in self.settings[role]["options"].items()]
