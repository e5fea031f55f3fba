r"""Extract log lines from RTF, as WordPad, TextEdit and Word save it.

{\rtf1\ansi\deff0{\fonttbl{\f0 Courier New;}}
\f0\fs20 Nov 02 10:15:01 alpha corosync[2112]:   [TOTEM ] A processor failed, forming new configuration.\par
Nov 02 10:15:05 alpha corosync[2112]:   [QUORUM] Members[1]: 1\par
}

A paragraph stands on the line where its text begins.
"""

import re
from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.transform import Context

MAX_DOCUMENT_BYTES = 64 << 20  # bytes of one document
START = rb"{\rtf"
TOKEN = compile_lazily(
    rb"\\(?P<word>[a-z]{1,32})(?P<number>-?\d{1,10})?[ ]?|\\'(?P<hex>[0-9a-fA-F]{2})|\\(?P<sign>[^a-z])"
    rb"|(?P<brace>[{}])|(?P<line>\r?\n)|(?P<text>[^\\{}\r\n]+)|\r",
    re.DOTALL,
)
SILENT = {b"fonttbl", b"colortbl", b"stylesheet", b"info", b"pict", b"header", b"footer", b"listtable", b"generator"}
SILENT |= {b"listoverridetable", b"themedata", b"datastore", b"latentstyles", b"xmlnstbl", b"rsidtbl", b"fldinst"}
NEWLINES = (b"\n", b"\r")
ENDS = {b"par", b"line", b"row", b"sect", b"page"}
SIGNS = {b"tab": b"\t", b"cell": b"\t", b"endash": b"-", b"emdash": b"-", b"lquote": b"'", b"rquote": b"'"}
SIGNS |= {b"\\": b"\\", b"{": b"{", b"}": b"}", b"~": b" "}
SIGNS |= {b"ldblquote": b'"', b"rdblquote": b'"', b"bullet": b"*"}


def detect(head: bytes) -> bool:
    """Return whether the text begins as RTF."""
    return head.lstrip().startswith(START)


def apply(blocks: Iterator[bytes], context: Context) -> Iterator[bytes]:
    """Yield the paragraphs, each on the line where it begins."""
    document = b""
    for block in blocks:
        document += block
        if len(document) > MAX_DOCUMENT_BYTES:
            context.limits.append(
                f"Only its first {MAX_DOCUMENT_BYTES >> 20} MiB were read as RTF, the limit for one document."
            )
            break
    yield _convert_document(document)
    yield from blocks


def _convert_document(document: bytes) -> bytes:
    lines = [b""] * document.count(b"\n")
    number, begun = 0, 0
    paragraph: list[bytes] = []
    for token in _tokenize(document):
        if token is None:
            if begun < len(lines) and paragraph:
                lines[begun] += (b" " if lines[begun] else b"") + b"".join(paragraph)
            paragraph = []
        elif token == b"\n":
            number += 1
        else:
            begun = begun if paragraph else number
            paragraph.append(token)
    if paragraph and begun < len(lines):
        lines[begun] += b"".join(paragraph)
    return b"".join(text + b"\n" for text in lines)


def _tokenize(document: bytes) -> Iterator[bytes | None]:
    """Yield pieces of text, a line feed for each line of the file, and None at each end of a paragraph."""
    silent = depth = skipped = 0
    for token in TOKEN.finditer(document):
        word, sign = token["word"], token["sign"]
        if token["line"] or sign in NEWLINES:
            yield b"\n"
        if token["brace"]:
            depth += 1 if token["brace"] == b"{" else -1
            silent = silent if depth >= silent else 0
        elif (word in SILENT or sign == b"*") and not silent:
            silent = depth
        if silent:
            continue
        if word in ENDS or sign in NEWLINES:
            yield None
        elif text := _decode_token(token):
            yield text[skipped:]
            skipped = word == b"u"  # a sign for programs that know no Unicode follows


def _decode_token(token: re.Match[bytes]) -> bytes:
    """Return the text that a token stands for, if any."""
    word, sign = token["word"], token["sign"]
    if word == b"u" and token["number"]:
        return chr(int(token["number"]) % 65536).encode("utf-8", "replace")
    if token["hex"]:
        return bytes.fromhex(token["hex"].decode()).decode("cp1252", "replace").encode()
    return token["text"] or SIGNS.get(word or sign or b"", b"")
