"""Reads the tables in perf/results."""
from __future__ import annotations

import pathlib
import re
from typing import NamedTuple

# The first row has the titles.
Table = list[list[str]]


class Spread(NamedTuple):
    median: float
    least: float
    most: float


def tables(file: pathlib.Path) -> list[Table]:
    blocks = (block.splitlines() for block in re.findall(r"(?m)(?:^\|.*\n)+", file.read_text()))
    return [[[cell.strip() for cell in line.split("|")[1:-1]] for line in lines] for lines in blocks]


def cell(table: Table, row: str, column: str) -> Spread:
    """From the first row whose title begins with `row`."""
    text = next(cells for cells in table if cells[0].startswith(row))[table[0].index(column)]
    return Spread(*map(float, re.findall(r"[\d.]+", text)))


def scenario(file: pathlib.Path, name: str) -> tuple[Table, Table]:
    """The figures and the ratios of the first run of perf/compare with this scenario."""
    found = tables(file)
    place = [table[0][0] for table in found].index(name)
    return found[place], found[place + 1]
