"""Whether a file is text, in whatever encoding."""

import re

from pcmklog.common.lazy_regex import compile_lazily

# Not counted: those that text has (tab to carriage return), backspace, the escape of terminals' colours.
CONTROL = compile_lazily("[\x00-\x06\x0e-\x1a\x1c-\x1f\x7f\ufffd]")
PLAIN = b"\t\n\r" + bytes(range(32, 127))
MOST = 0.15


def is_text(head: bytes) -> bool:
    r"""Return whether the first bytes look like text.

    Logs hold some bytes of other encodings, and after a crash long runs of NUL, which do not count.

    >>> is_text(b"\0" * 4096 + "M\u00e4r 01 crmd".encode("latin-1")), is_text(b"\x7fELF\2\1\1\0\0\0\0\0\0\3\0>\0")
    (True, False)
    """
    if not head.translate(None, PLAIN):
        return True
    text = re.sub(rb"\0\0\0\0+", b"", head).decode("utf-8", "replace")
    return len(CONTROL.findall(text)) <= MOST * len(text)


def is_text_file(head: bytes) -> bool:
    r"""Return whether the first bytes are text with few NULs, apart from runs that are fewer than its lines.

    >>> is_text_file(b"up\n" + bytes(4096) + b"up\n"), is_text_file(b"pts/0" + bytes(4096) + b"pts/1")
    (True, False)
    """
    rest, runs = re.subn(rb"\0{4,}", b"", head) if b"\0" in head else (head, 0)
    judged = rest if runs and runs < rest.count(b"\n") and b"\0" not in rest else head
    return judged.count(b"\0") * 20 <= len(judged) and is_text(judged)
