"""Read what is needed at once of an input of the scheduler; a sosreport has thousands, which differ in few lines."""

import re

from pcmklog.model import Setting

ATTRIBUTES = {
    "execution_date": re.compile(r' execution-date="(\d{9,10})"'),
    "cib.cib-last-written": re.compile(r' cib-last-written="([^"]{24})"'),
    "cib.admin_epoch": re.compile(r' admin_epoch="(\d+)"'),
    "cib.epoch": re.compile(r' epoch="(\d+)"'),
    "cib.update-origin": re.compile(r' update-origin="([^"]+)"'),
    "cib.update-client": re.compile(r' update-client="([^"]+)"'),
    "cib.update-user": re.compile(r' update-user="([^"]+)"'),
}
TAG = re.compile(rb"\s*(?:<[^<>]*>\s*)?")
MAX_KNOWN_BYTES = 8 << 20


def parse_root_attributes(head: bytes) -> list[Setting]:
    """Return when the scheduler ran and when the CIB was last changed, from the root element of its input."""
    root = head[: head.find(b">")].decode("utf-8", "replace")
    found = ((path, match[1]) for path, pattern in ATTRIBUTES.items() if (match := pattern.search(root)))
    return [Setting("scheduler input", path, value, 1) for path, value in found]


class KnownTags:
    """The lines of earlier inputs, which need no second search for secrets."""

    def __init__(self) -> None:
        self._lines: set[bytes] = set()
        self._bytes = 0

    def select_new(self, text: bytes) -> bytes:
        r"""Return the new lines of an input; all of it unless each line is a whole tag, as Pacemaker writes them.

        >>> known = KnownTags()
        >>> known.select_new(b"<a>\n<b/>\n"), known.select_new(b"<a>\n<c/>\n"), known.select_new(b"<a>\ntext\n")
        (b'<a>\n<b/>\n', b'<c/>\n', b'<a>\ntext\n')
        """
        if self._bytes > MAX_KNOWN_BYTES:
            self._lines, self._bytes = set(), 0
        new = [line for line in text.split(b"\n")[:-1] if line not in self._lines]
        if not all(map(TAG.fullmatch, new)):
            return text
        self._lines.update(new)
        self._bytes += sum(map(len, new))
        return b"\n".join(new) + b"\n"
