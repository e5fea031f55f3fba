"""Read what is needed at once of an input of the scheduler; a sosreport has thousands, which differ in few lines."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Setting

ATTRIBUTES = {
    "execution_date": compile_lazily(r' execution-date="(\d{9,10})"'),
    "cib.cib-last-written": compile_lazily(r' cib-last-written="([^"]{24})"'),
    "cib.admin_epoch": compile_lazily(r' admin_epoch="(\d+)"'),
    "cib.epoch": compile_lazily(r' epoch="(\d+)"'),
    "cib.update-origin": compile_lazily(r' update-origin="([^"]+)"'),
    "cib.update-client": compile_lazily(r' update-client="([^"]+)"'),
    "cib.update-user": compile_lazily(r' update-user="([^"]+)"'),
}
TAG = compile_lazily(rb"\s*(?:<[^<>]*>\s*)?")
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
