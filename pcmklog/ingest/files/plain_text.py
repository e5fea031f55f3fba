"""Tell quickly that a short file of a collector is mere text, as tens of thousands in a sosreport are.

The content decides, not the folder: whatever may be more is left to `classify_source`.
"""

from __future__ import annotations

import re

from pcmklog.bundle.text import is_text_file
from pcmklog.parsers import config
from pcmklog.parsers.headers import may_have_records

TELLING_PATH = re.compile(
    r"log|messages|journal|cib|pe-|\.txt|pcs[_-]config|crm[_-]configure|fdata|blackbox|wtmp|btmp|sa/sa"
)
"""In the lower-case path of each file that the classifier knows by its name."""
DOCUMENT_MARK = re.compile(rb"<cib|<configuration>|=> \{|Current DC: |: \[ |Quorate: |\0")
DOCUMENT_START = re.compile(rb"\s*(?:[<{]|\[(?![\w .-]+\]\n))")
"""A text without times and words of a cluster has nothing to extract, unless one of these two is found."""


def is_plain_text(path: str, content: bytes) -> bool:
    """Return whether a whole file surely has no log lines, configuration or status, and no name with a meaning."""
    if TELLING_PATH.search(path.lower()) or DOCUMENT_START.match(content) or DOCUMENT_MARK.search(content):
        return False
    if not is_text_file(content) or may_have_records(content) or config.find_parser(path, content):
        return False
    from pcmklog.parsers import status  # noqa: PLC0415 - an ordinary log does not need it

    return not status.is_status(content, by_hand=False)
