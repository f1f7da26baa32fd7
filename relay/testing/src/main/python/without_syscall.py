"""Runs a program with a seccomp filter, so that one system call fails with EPERM, as in a sandbox.

usage: without_syscall.py NUMBER COMMAND ...
"""

import errno
import sys

from seccomp_filter import CALL, rule, run

run(rule({CALL: int(sys.argv[1])}, errno.EPERM), sys.argv[2:])
