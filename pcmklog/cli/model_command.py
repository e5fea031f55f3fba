"""Run the user's command for a language model, within limits of time and output."""

import os
import re
import selectors
import shlex
import signal
import subprocess
import time
from contextlib import nullcontext, suppress
from pathlib import Path
from select import PIPE_BUF
from tempfile import TemporaryDirectory
from typing import NamedTuple

from rich.cells import cell_len

from pcmklog.common.decoding import decode_text
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes

MAX_ANSWER, MAX_ERRORS = 100_000, 20_000_000  # bytes; clients draw their progress on standard error
MAX_REASON, CHUNK = 200, 65_536
TERMINATION_GRACE_S = 1.0  # that a command gets to end before it is killed
COMMAND_POLL_S = 0.2  # between two checks whether the command has ended
NOT_FOUND = 127  # the shell's exit status

MARGIN, LONGEST_WORD = 75, 70  # columns, where the output is no terminal
LINE_BREAK = "\x1b[K\n"
ERASED_WORD = compile_lazily(r"\x1b\[(\d{1,3})D\x1b\[K\n")


class ModelCommand(NamedTuple):
    """A line for the shell.  Unless it `is_typed`, it runs in an empty folder: the current one may be a customer's."""

    line: str
    timeout_s: int
    is_typed: bool = True

    @property
    def program(self) -> str:
        """The name of the program, without variables and arguments, which may hold a key; empty if it is unclear."""
        with suppress(ValueError):
            for word in shlex.split(self.line):
                if "=" not in word or re.search(r"[(`]", word):
                    return Path(word).name if re.fullmatch(r"[\w./~-]+", word) else ""
        return ""

    def fetch_answer(self, prompt: str) -> str:
        """Return what the command prints; raise PcmklogError with one sentence if that is no answer."""
        pipe = subprocess.PIPE
        with (
            nullcontext() if self.is_typed else TemporaryDirectory(ignore_cleanup_errors=True) as folder,
            subprocess.Popen(  # noqa: S602 - as the user has it; nothing of the bundle or the answer is in the line
                self.line,
                shell=True,
                bufsize=0,
                stdin=pipe,
                stdout=pipe,
                stderr=pipe,
                cwd=folder,
                start_new_session=True,
            ) as process,
        ):
            try:
                answer, errors = _exchange_bytes(process, prompt.encode(errors="replace"), self.timeout_s)
            finally:
                _end_process_group(process)
        if process.returncode or not answer.strip():
            raise PcmklogError(_describe_failure(process.returncode, errors))
        return strip_terminal_codes(_undo_wrapping(decode_text(answer)).encode()).decode()


def _exchange_bytes(process: subprocess.Popen[bytes], prompt: bytes, timeout_s: int) -> tuple[bytes, bytes]:
    """Return standard output and error once the command has ended, even if a child of it keeps the pipes open."""
    assert process.stdin and process.stdout and process.stderr  # noqa: PT018 - for the type checker
    answer, errors, deadline = bytearray(), bytearray(), time.monotonic() + timeout_s
    with selectors.DefaultSelector() as selector:
        selector.register(process.stdin, selectors.EVENT_WRITE)
        selector.register(process.stdout, selectors.EVENT_READ, answer)
        selector.register(process.stderr, selectors.EVENT_READ, errors)
        while time.monotonic() < deadline:
            has_ended = process.poll() is not None
            ready = selector.select(0 if has_ended else COMMAND_POLL_S)
            if has_ended and not ready:
                return bytes(answer), bytes(errors)
            for key, _ in ready:
                if key.data is None:
                    if not (prompt := _send_part(key.fd, prompt)):
                        selector.unregister(process.stdin)
                        process.stdin.close()
                elif chunk := os.read(key.fd, CHUNK):
                    key.data.extend(chunk)
                else:
                    selector.unregister(key.fileobj)
            if len(answer) > MAX_ANSWER or len(errors) > MAX_ERRORS:
                raise PcmklogError(f"The model's command printed more than {MAX_ANSWER:,} bytes, and was stopped.")
    raise PcmklogError(f"The model's command did not finish in {timeout_s} s (--timeout), and was stopped.")


def _send_part(descriptor: int, prompt: bytes) -> bytes:
    """Write as much as cannot block, and return what is left to send."""
    try:
        return prompt[os.write(descriptor, prompt[:PIPE_BUF]) :]
    except BrokenPipeError:
        return b""


def _end_process_group(process: subprocess.Popen[bytes]) -> None:
    """End the command and its children.  SIGTERM comes first, because `sudo` and `docker run` pass only that on."""
    with suppress(ProcessLookupError, PermissionError):
        deadline = time.monotonic() + TERMINATION_GRACE_S
        try:
            os.killpg(process.pid, signal.SIGTERM)
            while time.monotonic() < deadline:
                time.sleep(COMMAND_POLL_S)
                process.poll()
                os.killpg(process.pid, 0)
        finally:
            os.killpg(process.pid, signal.SIGKILL)


def _describe_failure(status: int, errors: bytes) -> str:
    other = f"was ended by signal {-status}" if status < 0 else f"failed with exit status {status}"
    what = {0: "printed no answer", NOT_FOUND: "was not found"}.get(status, other)
    lines = strip_terminal_codes(errors[-CHUNK:]).decode(errors="replace").strip().splitlines()
    return f"The model's command {what}" + (f" ({lines[-1][:MAX_REASON]})." if lines else ".")


# ----------------------------------------------------------------------
# Undo the word wrapping of `ollama run`, which wraps even in a pipe (`displayResponse` in its cmd/cmd.go).
#
# At the margin it erases the begun word, breaks the line, and prints that word again.  A word that fills nearly a whole
# line is printed again without being erased.


def _undo_wrapping(text: str) -> str:
    """Return the text that the model wrote; one without such line breaks is unchanged."""
    if LINE_BREAK not in text:
        return text
    kept, word, column, place = [], "", 0, 0
    while place < len(text):
        start = place
        if erased := ERASED_WORD.match(text, place):
            column = int(erased[1])
            place = erased.end() + (len(word) if cell_len(word) == column else column)
        elif column >= MARGIN and not word and text.startswith(LINE_BREAK, place):
            place, column = place + len(LINE_BREAK), 0
        elif column == MARGIN and cell_len(word) > LONGEST_WORD and text.startswith(word, place):
            place, word, column = place + len(word), "", -1  # the next character is not counted
        letter = text[place : place + 1]
        kept.append(letter)
        column += cell_len(letter)
        if place == start:  # the character at a break neither joins nor ends ollama's word
            word = "" if letter in " \t\r\n" or cell_len(letter) > 1 else word + letter
            column = 0 if letter in "\r\n" else column
        place += 1
    return "".join(kept)
