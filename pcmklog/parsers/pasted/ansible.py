"""Take log lines out of the JSON that Ansible prints for a task."""

import json
from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.exports.embedded import find_log_strings
from pcmklog.parsers.sampling import has_cluster_hint
from pcmklog.parsers.transform import Context

ANSWER = compile_lazily(r"(?m)^[^\n{]{1,200}=> (?=\{)")  # `ok: [alpha] => {"stdout": "...` of Ansible


def detect(head: bytes) -> bool:
    """Return whether the text has results of Ansible and may have records."""
    return has_cluster_hint(head) and ANSWER.search(head.decode("utf-8", "replace")) is not None


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Replace each result by the lines in its strings."""
    text = b"".join(blocks).decode("utf-8", "surrogateescape")
    parts, at = [], 0
    decoder = json.JSONDecoder(strict=False)
    for found in ANSWER.finditer(text):
        if found.start() < at:
            continue
        try:
            document, end = decoder.raw_decode(text, found.end())
        except ValueError, RecursionError:
            break
        if strings := find_log_strings(document):
            parts += [text[at : found.end()], "\n", "\n".join(strings)]
            at = end
    yield "".join([*parts, text[at:]]).encode("utf-8", "surrogateescape")
