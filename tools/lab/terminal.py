"""Typing into an interactive shell, one command at each prompt."""

import os
import re
import select
import subprocess
import time
from collections.abc import Iterator, Sequence
from typing import IO

from tools.lab.machine import LabError

ROOT_PROMPT = re.compile(rb"root@[\w.-]+:[^\r\n]*# \Z")  # of Debian's /etc/bash.bashrc
STYLES = re.compile(r"\r|\x1b\[[\d;?]*[A-Za-z]")  # with the carriage returns


def type_commands(login: Sequence[str], commands: Sequence[str], longest_s: float) -> Iterator[tuple[str, str]]:
    """Start a login, type the commands and `exit`, and yield each command with its output.

    The last command may end the session, as `reboot` does. `longest_s` is the time for each one.
    """
    for command in commands:
        if not command.isprintable():
            raise LabError(f"{command!r} cannot be typed: a command is one line without tabs.")
    pipe = subprocess.PIPE
    with subprocess.Popen(login, stdin=pipe, stdout=pipe, stderr=subprocess.STDOUT, bufsize=0) as session:
        assert session.stdin
        assert session.stdout
        try:
            output, is_open = read_until_prompt(session.stdout, "the login", longest_s)
            for command in commands:
                if not is_open:
                    raise LabError(f"The session ended before `{command}`: {output.strip()[-400:]}")
                session.stdin.write(command.encode() + b"\n")
                output, is_open = read_until_prompt(session.stdout, f"`{command}`", longest_s)
                yield command, output.partition("\n")[2].strip()  # the first line is the terminal's echo
            if is_open:
                session.stdin.write(b"exit\n")  # bash writes its history now
                read_until_prompt(session.stdout, "`exit`", longest_s)
        finally:
            session.kill()


def read_until_prompt(screen: IO[bytes], after: str, longest_s: float) -> tuple[str, bool]:
    """Return what is printed before the next prompt or the end of the session, and whether a prompt came."""
    printed = bytearray()
    end = time.monotonic() + longest_s
    while select.select([screen], [], [], max(0, end - time.monotonic()))[0] and time.monotonic() < end:
        piece = os.read(screen.fileno(), 65536)
        printed += piece
        prompt = ROOT_PROMPT.search(printed, printed.rfind(b"\n") + 1)
        if prompt or not piece:
            text = printed[: prompt.start()] if prompt else printed
            return STYLES.sub("", text.decode(errors="replace")), bool(prompt)
    last = printed[-400:].decode(errors="replace").strip()
    raise LabError(f"No prompt came within {longest_s:g} s of {after}: {last}")
