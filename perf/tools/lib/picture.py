"""The manual's pictures. Plots take their numbers from the published tables, so the two cannot differ."""
from __future__ import annotations

import math
import pathlib
import subprocess

from lib.results import Spread, cell, scenario, tables

RELAY_LOADS = {"one-pair": "1 pair, bulk", "tunnel": "1 tunnel, bulk with confirmations", "bulk": "16 pairs, bulk",
               "messages": "64 pairs, 64-byte messages", "churn": "1,000 short pairs a second"}  # fmt: skip
CHAIN_LOADS = {"later connections": "new connections", "busy requests": "requests of 16 busy callers",
               "later GiB": "downloads", "uploads": "uploads", "later requests: CPU": "single requests",
               "new connections": "the first 500 connections", "first 2 GiB": "the first 2 GiB of downloads",
               "paced requests: CPU": "single requests 1,000 to 3,000"}  # fmt: skip
PEERS = {"haproxy": "HAProxy", "nginx": "nginx", "c": "splice loop in C"}
COLOURS = {"Beacon": "#5b9fe8", "HAProxy": "#6fbf9a", "nginx": "#d9a441", "splice loop in C": "#a9b1ba"}
WIDTH, LEFT, RIGHT, TOP = 780, 240, 630, 72
BAR, GAP = 16, 12
MAX_TICKS = 8

# By the label of a group of bars, and then by a key of COLOURS.
Groups = dict[str, dict[str, Spread]]


def text(x: float, y: float, content: str, style: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" {style}>{content}</text>'


def bars(title: str, groups: Groups, level: float = 0) -> str:
    """Returns SVG: a bar for each median, and a line for its range. The axis has a dark line at `level`."""
    names = list(next(iter(groups.values())))
    highest = max(level, *(each.most for group in groups.values() for each in group.values()))
    tick = 2 ** math.ceil(math.log2(highest / MAX_TICKS))
    ticks = math.ceil(highest / tick)
    scale, height = (RIGHT - LEFT) / (ticks * tick), BAR * len(names) + GAP
    bottom = TOP + height * len(groups) - GAP // 2
    parts = [text(12, 24, title, 'font-weight="bold"'), text(RIGHT + 14, 51, "median (range)")]
    for place, name in enumerate(names):
        parts.append(f'<rect x="{LEFT + 88 * place}" y="40" width="12" height="12" fill="{COLOURS[name]}"/>')
        parts.append(text(LEFT + 88 * place + 17, 51, name))
    for value in (number * tick for number in range(ticks + 1)):
        parts.append(f'<path d="M{LEFT + value * scale:.1f} {TOP - 8}V{bottom}" stroke="#ddd"/>')
        parts.append(text(LEFT + value * scale, bottom + 17, f"{value:g}", 'text-anchor="middle"'))
    for row, (label, group) in enumerate(groups.items()):
        parts.append(text(LEFT - 10, TOP + height * row + BAR * len(names) / 2 + 4, label, 'text-anchor="end"'))
        for place, (name, (median, least, most)) in enumerate(group.items()):
            y = TOP + height * row + BAR * place
            parts += [f'<rect x="{LEFT}" y="{y}" width="{median * scale:.1f}" height="14" fill="{COLOURS[name]}"/>',
                      f'<path d="M{LEFT + least * scale:.1f} {y + 7}H{LEFT + most * scale:.1f}" stroke="#222"/>',
                      text(RIGHT + 14, y + 12, f"{median:.2f} ({least:.2f}-{most:.2f})")]  # fmt: skip
    parts.append(f'<path d="M{LEFT + level * scale:.1f} {TOP - 8}V{bottom}" stroke="#222"/>')
    return (f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{bottom + 30}" font-family="sans-serif"'
            ' font-size="13" fill="#222">\n<rect width="100%" height="100%" fill="#fff"/>\n'
            + "\n".join(parts) + "\n</svg>\n")  # fmt: skip


def relay_costs(result: pathlib.Path) -> str:
    groups = {}
    for name, label in RELAY_LOADS.items():
        _, ratios = scenario(result, name)
        # HAProxy counts with its cheaper setting: with splice, or without.
        groups[label] = {title: max(cell(ratios, "CPU", column) for column in ratios[0] if column.startswith(peer))
                         for peer, title in PEERS.items()}  # fmt: skip
    return bars("CPU time of Beacon's relay, divided by that of another. Below 1, Beacon wins.", groups, level=1)


def short_pairs(result: pathlib.Path) -> str:
    figures, _ = scenario(result, "churn")
    rows = {"latency p50": "median", "latency p90": "90th percentile", "latency p99": "99th percentile"}
    groups = {label: {title: Spread(*(us / 1000 for us in cell(figures, row, column)))
                      for column, title in ({"beacon": "Beacon"} | PEERS).items()}
              for row, label in rows.items()}  # fmt: skip
    return bars("Milliseconds until a short pair has its reply, at 1,000 pairs a second", groups)


def chain_costs(result: pathlib.Path) -> str:
    table = tables(result.read_text())[0]
    groups = {label: {"Beacon": cell(table, row, "this / HAProxy")} for row, label in CHAIN_LOADS.items()}
    return bars("CPU time of the whole chain, divided by that of three HAProxy. Below 1, Beacon wins.", groups, level=1)


def draw_plots(results: pathlib.Path) -> None:
    (results / "compare.svg").write_text(relay_costs(results / "compare.txt"))
    (results / "short-pairs.svg").write_text(short_pairs(results / "compare.txt"))
    (results / "chain.svg").write_text(chain_costs(results / "compare-from-start.txt"))


def screenshot(page: pathlib.Path, image: pathlib.Path) -> None:
    # Chromium's sandbox does not work for root.
    options = ["--headless", "--no-sandbox", "--hide-scrollbars", "--window-size=1000,662", f"--screenshot={image}"]
    subprocess.run(["chromium", *options, page.resolve().as_uri()], check=True)
