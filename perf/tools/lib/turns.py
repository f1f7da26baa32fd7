"""The loads of perf/compare --from-start, and their services. Each load is one short turn, and returns how much it has
done. It raises OSError unless all of that has arrived.
"""
from __future__ import annotations

import contextlib
import pathlib
import select
import socket
import socketserver
import struct
import threading
import time
from collections.abc import Iterator

from lib.chains import listening
from lib.site import LOOPBACK

MIB = 1 << 20
REQUEST = b"GET /answer HTTP/1.1\r\nHost: service\r\n\r\n"
ANSWER = b"0123456789" * 49 + b"last bytes"
PAUSE_S = 0.003
TIMEOUT_S = 60
BUSY_CALLERS = 16
BUSY_REQUESTS = 2000
LENGTH_BYTES = 8
NGINX = """
daemon off;
master_process off;
pid nginx.pid;
events {{
}}
http {{
  access_log off;
  sendfile on;
  keepalive_requests 1000000000;
  # Only root can create the default folders.
  client_body_temp_path temp;
  fastcgi_temp_path temp;
  proxy_temp_path temp;
  scgi_temp_path temp;
  uwsgi_temp_path temp;
  server {{
    listen {host}:{port};
    root files;
  }}
}}
"""


def web_service(folder: str, port: int, transfer_mib: int) -> contextlib.AbstractContextManager[None]:
    files = pathlib.Path(folder, "files")
    files.mkdir()
    (files / "answer").write_bytes(ANSWER)
    with (files / "download").open("wb") as sparse:
        sparse.truncate(transfer_mib * MIB)
    pathlib.Path(folder, "nginx.conf").write_text(NGINX.format(host=LOOPBACK, port=port))
    return listening(["nginx", "-p", folder, "-c", "nginx.conf", "-e", "stderr"], folder, port)


class UploadCounter(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        # The length comes first, because not every TLS proxy passes a half-close on.
        length = int.from_bytes(self.connection.recv(LENGTH_BYTES, socket.MSG_WAITALL), "big")
        buffer, received = bytearray(MIB), 0
        while received < length and (size := self.connection.recv_into(buffer)):
            received += size
        self.wfile.write(b"%d\n" % received)


class UploadServer(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True


@contextlib.contextmanager
def upload_service(port: int) -> Iterator[None]:
    """nginx would write an upload to disk, or discard it in reads so small that they hold the chain back."""
    with UploadServer((LOOPBACK, port), UploadCounter) as server:
        threading.Thread(target=server.serve_forever, args=(0.1,)).start()
        try:
            yield
        finally:
            server.shutdown()


def read_answer(connection: socket.socket) -> None:
    """Parses no HTTP, because the time for that would count as waiting."""
    received = b""
    while not received.endswith(ANSWER):
        if not (more := connection.recv(2048)):
            raise OSError(f"an answer ended after {len(received)} bytes")
        received += more


class Loads:
    """The callers of one chain."""

    def __init__(self, address: tuple[str, int], transfer_mib: int) -> None:
        self.address = address
        self.transfer_mib = transfer_mib
        self.waits_ns: list[int] = []
        self.open: list[socket.socket] = []

    def connect(self) -> socket.socket:
        connection = socket.create_connection(self.address)
        # With a timeout of its own, Python would call poll(2) before each read and write.
        for option in socket.SO_RCVTIMEO, socket.SO_SNDTIMEO:
            connection.setsockopt(socket.SOL_SOCKET, option, struct.pack("ll", TIMEOUT_S, 0))
        return connection

    def keep_open(self, connections: int) -> list[socket.socket]:
        """Requests reuse their connections from turn to turn, or HAProxy's figure would include TLS handshakes."""
        self.open += [self.connect() for _ in range(connections - len(self.open))]
        return self.open

    def close(self) -> None:
        while self.open:
            self.open.pop().close()

    def paced_request(self) -> float:
        connection = self.keep_open(1)[0]
        asked_ns = time.perf_counter_ns()
        connection.sendall(REQUEST)
        read_answer(connection)
        self.waits_ns.append(time.perf_counter_ns() - asked_ns)
        time.sleep(PAUSE_S)
        return 1

    def new_connection(self) -> float:
        with self.connect() as connection:
            connection.sendall(REQUEST)
            read_answer(connection)
        time.sleep(PAUSE_S)
        return 1

    def busy_requests(self) -> float:
        callers = {connection.fileno(): connection for connection in self.keep_open(BUSY_CALLERS)}
        with select.epoll() as poller:
            for connection in callers.values():
                poller.register(connection, select.EPOLLIN)
                connection.sendall(REQUEST)
            remaining = BUSY_REQUESTS
            while remaining:
                if not (readable := poller.poll(TIMEOUT_S)):
                    raise OSError(f"no answer for {TIMEOUT_S} s")
                for descriptor, _ in readable:
                    read_answer(callers[descriptor])
                    remaining -= 1
                    if remaining >= BUSY_CALLERS:
                        callers[descriptor].sendall(REQUEST)
        return BUSY_REQUESTS

    def download_gib(self) -> float:
        with self.connect() as connection, connection.makefile("rb") as response:
            connection.sendall(b"GET /download HTTP/1.0\r\n\r\n")
            while response.readline().strip():
                pass  # a line of the header
            buffer, received = bytearray(MIB), 0
            while size := response.readinto(buffer):
                received += size
        return self.complete_gib(received)

    def upload_gib(self) -> float:
        block = bytes(MIB)
        with self.connect() as connection, connection.makefile("rb") as receipt:
            connection.sendall((self.transfer_mib * MIB).to_bytes(LENGTH_BYTES, "big"))
            for _ in range(self.transfer_mib):
                connection.sendall(block)
            return self.complete_gib(int(receipt.readline() or 0))

    def complete_gib(self, arrived_bytes: int) -> float:
        if arrived_bytes != self.transfer_mib * MIB:
            raise OSError(f"{arrived_bytes} of {self.transfer_mib * MIB} bytes have arrived")
        return self.transfer_mib / 1024
