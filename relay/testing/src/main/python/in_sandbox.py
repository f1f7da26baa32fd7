"""Runs a program with a seccomp filter that answers as gVisor does.

It opens no socket for sock_diag(7). For the given options of level SOL_SOCKET, setsockopt succeeds without effect, and
getsockopt fails.

usage: in_sandbox.py NUMBER,NUMBER,... COMMAND ...
"""

import errno
import platform
import socket
import sys

from seccomp_filter import CALL, FIRST, SECOND, THIRD, rule, run

NETLINK_SOCK_DIAG = 4
SOCKET, SETSOCKOPT, GETSOCKOPT = {"x86_64": (41, 54, 55), "aarch64": (198, 208, 209)}[platform.machine()]

program = rule({CALL: SOCKET, FIRST: socket.AF_NETLINK, THIRD: NETLINK_SOCK_DIAG}, errno.EPROTONOSUPPORT)
for option in map(int, filter(None, sys.argv[1].split(","))):
    program += rule({CALL: SETSOCKOPT, SECOND: socket.SOL_SOCKET, THIRD: option}, 0)
    program += rule({CALL: GETSOCKOPT, SECOND: socket.SOL_SOCKET, THIRD: option}, errno.ENOPROTOOPT)
run(program, sys.argv[2:])
