"""Attacks on a relay. Each function is called over and over, with the connections that it holds open."""
from __future__ import annotations

import contextlib
import random
import secrets
import socket
import ssl
import struct
import time
from typing import Callable

ADDRESS = "127.0.66.6"
PROXY_ADDRESS = "127.0.66.7"  # the relay trusts PROXY headers from here
TIMEOUT_S = 0.5
PAUSE_S = 0.01
RESET_ON_CLOSE = struct.pack("ii", 1, 0)
BYTES = secrets.token_bytes(64 << 10)
ONE_HASH = secrets.token_bytes(32)
BRIDGE, BROKER = 1, 2


def announce(role: int, info_hash: bytes) -> bytes:
    return struct.pack(">4sBBH32sII", b"BCN1", 1, role, 0, info_hash, 0, 0)


class Attacker:
    """Connections from one address to one relay."""

    def __init__(self, relay: str) -> None:
        host, port = relay.rsplit(":", 1)
        self.relay = host, int(port)
        self.held: list[socket.socket] = []
        self.count = 0

    def dial(self, data: bytes = b"", source: str = ADDRESS, receive_buffer: int = 0) -> socket.socket:
        sock = socket.socket()
        sock.settimeout(TIMEOUT_S)
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
        if receive_buffer:
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, receive_buffer)
        try:
            sock.bind((source, 0))
            sock.connect(self.relay)
            self.count += 1
            with contextlib.suppress(ConnectionError, TimeoutError):
                sock.sendall(data)
            return sock
        except BaseException:
            sock.close()
            raise

    def hold(self, limit: int, data: bytes = b"") -> None:
        """Keeps up to so many connections open. Replaces those that the relay has closed."""
        if len(self.held) < limit:
            self.held.append(self.dial(data))
            return
        time.sleep(PAUSE_S)
        for sock in self.held[:]:
            with contextlib.suppress(BlockingIOError):
                sock.setblocking(False)
                try:
                    closed = not sock.recv(65536)
                except ConnectionError:
                    closed = True
                if closed:
                    sock.close()
                    self.held.remove(sock)

    def drip(self, data: bytes, source: str = ADDRESS) -> None:
        """500 connections that send the same data, one byte a second."""
        while len(self.held) < 500:
            self.held.append(self.dial(source=source))
        for i in range(len(data)):
            for sock in self.held:
                with contextlib.suppress(OSError):
                    sock.send(data[i : i + 1])
            time.sleep(1)

    def fill_pairs(self, limit: int) -> list[socket.socket]:
        """Pairs with bulk data whose brokers have the smallest receive buffer. Returns the brokers."""
        if len(self.held) < 2 * limit:
            info_hash = secrets.token_bytes(32)
            self.held.append(self.dial(announce(BRIDGE, info_hash)))
            self.held.append(self.dial(announce(BROKER, info_hash), receive_buffer=1))
        for sock in self.held:
            sock.setblocking(False)
        for bridge in self.held[::2]:
            with contextlib.suppress(OSError):
                bridge.send(BYTES)
        return self.held[1::2]


def connects(attacker: Attacker) -> None:
    """Connections that are reset at once."""
    attacker.dial().close()


def silent(attacker: Attacker) -> None:
    """2,000 connections that send nothing."""
    attacker.hold(2000)


def slow_announces(attacker: Attacker) -> None:
    """500 announces that arrive one byte a second."""
    attacker.drip(announce(BRIDGE, ONE_HASH))


def many_hashes(attacker: Attacker) -> None:
    """10,000 links that wait, each for another info_hash."""
    attacker.hold(10_000, announce(BRIDGE, secrets.token_bytes(32)))


def one_hash(attacker: Attacker) -> None:
    """2,000 links that wait for the same info_hash."""
    attacker.hold(2000, announce(BRIDGE, ONE_HASH))


def resets(attacker: Attacker) -> None:
    """Pairs that are reset while data is under way."""
    info_hash = secrets.token_bytes(32)
    ends = [attacker.dial(announce(role, info_hash) + BYTES) for role in (BRIDGE, BROKER)]
    random.shuffle(ends)
    for sock in ends:
        sock.close()


def unread(attacker: Attacker) -> None:
    """300 pairs with bulk data that nobody reads."""
    attacker.fill_pairs(300)


def slow_readers(attacker: Attacker) -> None:
    """100 pairs with bulk data that is read a few bytes at a time."""
    for broker in attacker.fill_pairs(100):
        with contextlib.suppress(OSError):
            broker.recv(100)


def garbage(attacker: Attacker) -> None:
    """Other protocols, wrong versions and random bytes instead of an announce."""
    kinds = (b"GET / HTTP/1.1\r\nHost: relay\r\n\r\n", b"BCN9" + bytes(44), b"BCN1" + b"\xff" * 44, BYTES)
    attacker.dial(random.choice(kinds)).close()


def proxy_headers(attacker: Attacker) -> None:
    """PROXY headers that are too long, too short or malformed, from a trusted proxy."""
    signature = b"\r\n\r\n\0\r\nQUIT\n"
    kinds = (
        signature + b"\x21\x21\xff\xff" + BYTES,
        signature + b"\x21\x21\0\0",
        signature + b"\x2f\xff\0\x0c" + bytes(12),
        b"PROXY TCP4 " + b"9" * 1000,
        b"PROXY TCP4 999.0.0.1 1.2.3.4 70000 -1\r\n",
    )
    attacker.dial(random.choice(kinds), PROXY_ADDRESS).close()


def client_hello() -> bytes:
    outgoing = ssl.MemoryBIO()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.set_alpn_protocols(["brp/1"])
    with contextlib.suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), outgoing).do_handshake()
    return outgoing.read()


def tls_garbage(attacker: Attacker) -> None:
    """TLS records that are malformed, endless or out of order, and hellos with a wrong byte."""
    hello = bytearray(client_hello())
    hello[random.randrange(len(hello))] ^= 0xFF
    kinds = (
        bytes(hello),
        client_hello() * 2,
        b"\x16\x03\x03\xff\xff" + BYTES,
        b"\x16\x03\x03\0\0" * 1000,
        client_hello() + b"\x14\x03\x03\0\x01\x01" * 1000,
        client_hello() + b"\x17\x03\x03\x40\0" + BYTES[: 1 << 14],
    )
    attacker.dial(random.choice(kinds)).close()


def slow_hellos(attacker: Attacker) -> None:
    """500 TLS handshakes that arrive one byte a second."""
    attacker.drip(client_hello())


def half_handshakes(attacker: Attacker) -> None:
    """500 TLS handshakes that stop after the relay's answer."""
    attacker.hold(500, client_hello())


PLAIN: list[Callable[[Attacker], None]] = [
    connects, silent, slow_announces, many_hashes, one_hash, resets, unread, slow_readers, garbage, proxy_headers,
]  # fmt: skip
TLS: list[Callable[[Attacker], None]] = [connects, silent, tls_garbage, slow_hellos, half_handshakes]
