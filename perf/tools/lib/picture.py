"""The manual's pictures: the CPU time of each relay divided by HAProxy's, and the top of a capacity report."""
from __future__ import annotations

import math
import pathlib
import statistics
import subprocess
from typing import Any

LOADS = {"one-pair": "1 pair, bulk", "tunnel": "1 tunnel, bulk", "bulk": "16 pairs, bulk",
         "messages": "small messages", "churn": "short pairs"}  # fmt: skip
RELAYS = {"beacon": ("Beacon", "#0a62c3"), "nginx": ("nginx", "#d9a441"), "c": ("minimal splice loop in C", "#a9b1ba")}
WIDTH, LEFT, RIGHT, TOP = 720, 130, 670, 78
BAR, GROUP = 15, 60
TICK = 0.5


def ratios(runs: list[dict[str, Any]], scenario: str, relay: str) -> list[float]:
    """Round by round."""

    def cpu(target: str) -> list[float]:
        chosen = (run["figures"] for run in runs if (run["scenario"], run["target"]) == (scenario, target))
        return [figures.get("CPU_PER_GIB") or figures["CPU_EACH"] for figures in chosen]

    return [own / other for own, other in zip(cpu(relay), cpu("haproxy"))]


def text(x: float, y: float, content: str, style: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" {style}>{content}</text>'


def comparison(runs: list[dict[str, Any]]) -> str:
    """Takes the runs of perf/compare --out, and returns SVG."""
    measured = {(load, relay): ratios(runs, load, relay) for load in LOADS for relay in RELAYS}
    ticks = math.ceil(max(1.0, *(max(each) for each in measured.values())) / TICK)
    scale = (RIGHT - LEFT) / (ticks * TICK)
    bottom = TOP + GROUP * len(LOADS) - 8
    parts = [text(12, 24, "CPU time, divided by HAProxy's. Less is better; lines show the range of all rounds.",
                  'font-weight="bold"')]  # fmt: skip
    for place, (name, colour) in enumerate(RELAYS.values()):
        parts.append(f'<rect x="{LEFT + 90 * place}" y="40" width="12" height="12" fill="{colour}"/>')
        parts.append(text(LEFT + 90 * place + 17, 51, name))
    for tick in (number * TICK for number in range(ticks + 1)):
        colour, label = ("#222", "HAProxy") if tick == 1 else ("#ddd", f"{tick:g}")
        parts.append(f'<path d="M{LEFT + tick * scale:.1f} {TOP - 8}V{bottom}" stroke="{colour}"/>')
        parts.append(text(LEFT + tick * scale, bottom + 17, label, 'text-anchor="middle"'))
    for row, (load, label) in enumerate(LOADS.items()):
        parts.append(text(LEFT - 10, TOP + GROUP * row + 26, label, 'text-anchor="end"'))
        for place, (relay, (_, colour)) in enumerate(RELAYS.items()):
            each, y = measured[load, relay], TOP + GROUP * row + BAR * place
            median, least, most = statistics.median(each), LEFT + min(each) * scale, LEFT + max(each) * scale
            parts.append(f'<rect x="{LEFT}" y="{y}" width="{median * scale:.1f}" height="{BAR - 2}" fill="{colour}"/>')
            parts.append(f'<path d="M{least:.1f} {y + BAR / 2 - 1}H{most:.1f}" stroke="#222"/>')
            ink = "#fff" if relay == "beacon" else "#222"
            parts.append(text(LEFT + 4, y + 11, f"{median:.2f}", f'font-size="11" fill="{ink}"'))
    return (f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{bottom + 30}" font-family="sans-serif"'
            ' font-size="13" fill="#222">\n<rect width="100%" height="100%" fill="#fff"/>\n'
            + "\n".join(parts) + "\n</svg>\n")  # fmt: skip


def screenshot(page: pathlib.Path, image: pathlib.Path) -> None:
    # Chromium's sandbox does not work for root.
    options = ["--headless", "--no-sandbox", "--hide-scrollbars", "--window-size=1000,620", f"--screenshot={image}"]
    subprocess.run(["chromium", *options, page.resolve().as_uri()], check=True)
