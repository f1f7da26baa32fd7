"""Figures and tables of the tools."""
from __future__ import annotations

import functools
import socket
import statistics
import sys
from collections.abc import Sequence

TCP_CONGESTION = 13  # the type stubs of older versions of mypy lack it


def congestion_control(on_loopback: bool = True) -> str:
    """Such as cubic. It asks a socket, because a route can select another one than the sysctl."""
    with socket.create_server(("127.0.0.1", 0)) as listener, socket.socket() as caller:
        if on_loopback:
            caller.connect(listener.getsockname())
        return caller.getsockopt(socket.IPPROTO_TCP, TCP_CONGESTION, 16).rstrip(b"\0").decode()


@functools.cache
def say_congestion_control(on_loopback: bool) -> None:
    """Once for each run of a tool."""
    print(f"tcp      congestion control {congestion_control(on_loopback)}", file=sys.stderr)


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
