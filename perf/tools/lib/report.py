"""Figures and tables of the tools."""
from __future__ import annotations

import statistics
from collections.abc import Sequence


def spread(figures: Sequence[float], digits: int = 0) -> str:
    """The median, and the range."""
    median, least, most = (f"{each:.{digits}f}" for each in (statistics.median(figures), min(figures), max(figures)))
    return f"{median} ({least}-{most})"


def table(rows: list[list[str]]) -> str:
    """A Markdown table with aligned columns. The first row has the titles."""
    lines = [rows[0], ["---"] * len(rows[0]), *rows[1:]]
    widths = [max(map(len, column)) for column in zip(*lines)]
    padded = ([cell.ljust(width) for cell, width in zip(line, widths)] for line in lines)
    return "".join(f"| {' | '.join(line)} |\n" for line in padded)
