"""The blocks of code in the manual."""
from __future__ import annotations

import dataclasses
import os
import re
import textwrap
from pathlib import Path

DOCS = Path(os.environ.get("RELEASED") or Path(__file__).resolve().parents[5]) / "docs"


@dataclasses.dataclass
class Block:
    heading: str
    code: str
    is_used: bool = False


class Page:
    def __init__(self, name: str, since: str = "", until: str | None = None) -> None:
        text = (DOCS / name).read_text()
        text = text[text.index(since) :]
        if until:
            text = text[: text.index(until)]
        self.blocks = []
        heading = ""
        for part in re.finditer(r"(?ms)^#{2,} ([^\n]*)|^ *```(\w+)\n(.*?)^ *```", text):
            heading = part[1] or heading
            if part[2] in ("sh", "yaml"):
                self.blocks.append(Block(heading, textwrap.dedent(part[3])))

    def under(self, heading: str) -> list[Block]:
        """The blocks under the headings that begin with this text."""
        found = [block for block in self.blocks if block.heading.startswith(heading)]
        assert found, f"no commands under {heading}"
        return found
