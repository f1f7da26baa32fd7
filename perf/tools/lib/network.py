"""Two network namespaces, and a path between them with delay, bandwidth and loss. A process carries the packets between
two tun devices, so TCP sees a real path, also on kernels without netem. Needs root and iproute2.
"""

from __future__ import annotations

import collections
import ctypes
import fcntl
import multiprocessing
import os
import random
import select
import socket
import struct
import subprocess
import time
from collections.abc import Callable

NEAR = "192.0.2.1"
FAR = "192.0.2.2"
# A packet to this address crosses the path, and comes back to NEAR: the way through a relay, without the relay.
MIRROR = "192.0.2.3"
# The same over a line of its own: the way to a distant service or caller.
DISTANT = "192.0.2.4"
DISTANT_ROUND_TRIP_S = 0.02
# Larger than on the internet, because Python carries about 5,000 packets a second.
MTU = 9000
# For a slow line, whose queue would hold only a few large packets.
SMALL_MTU = 1500
# A router drops packets that would wait longer.
MAX_QUEUE_S = 0.1

CLONE_NEWNET = 0x40000000
TUNSETIFF = 0x400454CA
IFF_TUN_WITHOUT_HEADER = 0x1001


class Conditions(ctypes.Structure):
    _fields_ = [("delay_s", ctypes.c_double), ("bytes_per_s", ctypes.c_double), ("loss", ctypes.c_double)]


def enter_new_namespace(address: str, peer: str, mtu: int) -> int:
    """Moves this thread into a namespace with one address. Returns the descriptor of its tun device."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise SystemExit(f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}. Run this as root")
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"path", IFF_TUN_WITHOUT_HEADER))
    commands = f"link set lo up\naddress add {address} peer {peer} dev path\nlink set path mtu {mtu} up\n"
    commands += f"link set path txqueuelen 10000\nroute add {MIRROR} dev path\nroute add {DISTANT} dev path\n"
    subprocess.run(["ip", "-batch", "-"], input=commands, text=True, check=True)
    return device


class Network:
    """Moves this process to the near side, permanently. Create it before any thread. Both sides last until exit."""

    def __init__(self, seed: int, mtu: int = MTU) -> None:
        far = enter_new_namespace(FAR, NEAR, mtu)
        self.far_namespace = os.open("/proc/self/ns/net", os.O_RDONLY)
        near = enter_new_namespace(NEAR, FAR, mtu)
        self.conditions = multiprocessing.Value(Conditions, 0, 1e9, 0, lock=False)
        self.distant = multiprocessing.Value(Conditions, DISTANT_ROUND_TRIP_S / 2, 1e9, 0, lock=False)
        arguments = (near, far, self.conditions, self.distant, seed)
        multiprocessing.Process(target=carry, args=arguments, daemon=True).start()

    def set(self, round_trip_ms: float, mbit_per_s: float, loss: float) -> None:
        """Loss is the share of the packets that are dropped, in each direction. With 1, the path is cut."""
        self.conditions.delay_s = round_trip_ms / 2000
        self.conditions.bytes_per_s = mbit_per_s * 125_000
        self.conditions.loss = loss

    def cut(self, seconds: float, is_distant: bool = False) -> None:
        """Drops all packets of the path, or of the line to DISTANT, and returns when that is over."""
        conditions = self.distant if is_distant else self.conditions
        loss, conditions.loss = conditions.loss, 1
        time.sleep(seconds)
        conditions.loss = loss

    def far(self) -> list[str]:
        """The prefix that runs a command on the far side."""
        return ["nsenter", f"--net=/proc/{os.getpid()}/fd/{self.far_namespace}"]


class Direction:
    """The packets on their way from one side to the other."""

    def __init__(self, conditions: Conditions, chance: random.Random, arrive: Callable[[bytes], object]) -> None:
        self.conditions = conditions
        self.chance = chance
        self.arrive = arrive
        self.packets: collections.deque[tuple[float, bytes]] = collections.deque()
        self.busy_until_s = 0.0

    def send(self, packet: bytes) -> None:
        now_s = time.monotonic()
        if self.chance.random() >= self.conditions.loss and self.busy_until_s - now_s <= MAX_QUEUE_S:
            self.busy_until_s = max(self.busy_until_s, now_s) + len(packet) / self.conditions.bytes_per_s
            self.packets.append((self.busy_until_s + self.conditions.delay_s, packet))

    def deliver(self) -> float:
        """Returns the time until the next packet is due."""
        while self.packets and self.packets[0][0] <= time.monotonic():
            self.arrive(self.packets.popleft()[1])
        return max(0, self.packets[0][0] - time.monotonic()) if self.packets else 1


def mirrored(packet: bytes) -> bytes:
    """Swaps source and destination, which changes no checksum."""
    return packet[:12] + packet[16:20] + packet[12:16] + packet[20:]


def carry(near: int, far: int, conditions: Conditions, of_distant: Conditions, seed: int) -> None:
    mirror, distant = socket.inet_aton(MIRROR), socket.inet_aton(DISTANT)

    def arrive_far(packet: bytes) -> None:
        if packet[16:20] == mirror:
            back.send(mirrored(packet))
        else:
            os.write(far, packet)

    chance = random.Random(seed)
    out = Direction(conditions, chance, arrive_far)
    back = Direction(conditions, chance, lambda packet: os.write(near, packet))
    aside = Direction(of_distant, chance, lambda packet: os.write(near, packet))
    while True:
        timeout_s = min(out.deliver(), back.deliver(), aside.deliver())
        for device in select.select([near, far], [], [], timeout_s)[0]:
            packet = os.read(device, MTU)
            if packet[16:20] == distant:
                aside.send(mirrored(packet))
            else:
                (out if device == near else back).send(packet)
