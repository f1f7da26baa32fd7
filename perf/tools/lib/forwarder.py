"""A path to a relay on loopback that counts pairs, and can cut them so that only one end notices."""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import threading

# The start of the frame PAIRED, which follows the end of the outer TLS.
PAIRED = b"BCN1\x03"


@dataclasses.dataclass(eq=False)
class Link:
    endpoint: asyncio.StreamWriter
    relay: asyncio.StreamWriter
    is_paired: bool = False
    is_cut: bool = False


class Forwarder:
    """Runs in a thread of its own, until the process ends."""

    def __init__(self, target: str) -> None:
        self.host, _, self.port = target.rpartition(":")
        self.links: set[Link] = set()
        self.pairs = 0
        # Pairs that were cut, or that ended after more than a handshake.
        self.lost = 0
        self.loop = asyncio.new_event_loop()
        self.server = self.loop.run_until_complete(asyncio.start_server(self.forward, "127.0.0.1", 0))
        self.address = "127.0.0.1:%d" % self.server.sockets[0].getsockname()[1]
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def cut(self, tells_endpoint: bool) -> None:
        """Closes one side of each pair. The other side hears nothing more."""
        self.loop.call_soon_threadsafe(self.cut_in_loop, tells_endpoint)

    def cut_in_loop(self, tells_endpoint: bool) -> None:
        for link in self.links:
            if link.is_paired and not link.is_cut:
                link.is_cut = True
                self.lost += 1
                (link.endpoint if tells_endpoint else link.relay).transport.abort()

    async def forward(self, from_endpoint: asyncio.StreamReader, endpoint: asyncio.StreamWriter) -> None:
        with contextlib.closing(endpoint), contextlib.suppress(ConnectionError):
            from_relay, relay = await asyncio.open_connection(self.host, self.port)
            link = Link(endpoint, relay)
            self.links.add(link)
            begun_s = asyncio.get_running_loop().time()
            with contextlib.closing(relay):
                await asyncio.gather(self.copy(link, from_endpoint, relay), self.copy(link, from_relay, endpoint))
            self.links.remove(link)
            self.lost += link.is_paired and not link.is_cut and asyncio.get_running_loop().time() > begun_s + 0.5

    async def copy(self, link: Link, source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
        try:
            while data := await source.read(1 << 16):
                if not link.is_paired and PAIRED in data:
                    link.is_paired = True
                    self.pairs += 1
                if not link.is_cut:
                    target.write(data)
            if not link.is_cut:
                target.write_eof()
        except OSError:
            if not link.is_cut:
                target.transport.abort()
