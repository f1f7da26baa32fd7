"""Runs a program with a seccomp filter that answers some system calls in place of the kernel."""

import ctypes
import os
import struct
import sys

PR_SET_SECCOMP = 22
PR_SET_NO_NEW_PRIVS = 38
SECCOMP_MODE_FILTER = 2
SECCOMP_RET_ERRNO = 0x00050000
SECCOMP_RET_ALLOW = 0x7FFF0000
LOAD_WORD = 0x20
JUMP_IF_EQUAL = 0x15
RETURN = 0x06
# Offsets in struct seccomp_data.
CALL, FIRST, SECOND, THIRD = 0, 16, 24, 32


def instruction(code: int, operand: int, if_false: int = 0) -> bytes:
    return struct.pack("HBBI", code, 0, if_false, operand)


def rule(words: dict[int, int], error: int) -> list[bytes]:
    """If all words match, the call is not made, and returns `error`. 0 means success."""
    steps = [instruction(RETURN, SECCOMP_RET_ERRNO | error)]
    for offset, value in words.items():
        steps = [instruction(LOAD_WORD, offset), instruction(JUMP_IF_EQUAL, value, len(steps)), *steps]
    return steps


def run(rules: list[bytes], command: list[str]) -> None:
    """Replaces this process. A call that matches no rule is allowed."""
    program = [*rules, instruction(RETURN, SECCOMP_RET_ALLOW)]
    memory = ctypes.create_string_buffer(b"".join(program))
    sock_fprog = struct.pack("HP", len(program), ctypes.addressof(memory))
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) or libc.prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, sock_fprog):
        sys.exit("cannot install a seccomp filter: " + os.strerror(ctypes.get_errno()))
    os.execvp(command[0], command)
