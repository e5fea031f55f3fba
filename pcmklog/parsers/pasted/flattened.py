"""Restore status output that lost its line feeds in a ticket, a search result or a page without `<pre>`.

Cluster name: shop Stack: corosync Current DC: db1 (version 2.1.9) - partition with quorum Online: [ db1 ] OFFLINE: ...

Each heading, node list, resource and failed action gets a line of its own again.  In strings of JSON or Python the
line feeds are written as escapes.
"""

import re
from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.documents.html_text import break_paragraphs
from pcmklog.parsers.sampling import PAGE
from pcmklog.parsers.transform import Context

MANY = 4  # headings on a line: `pcs status` itself puts two there
ESCAPES = {b"\\n": b"\n", b"\\t": b"\t", b'\\"': b'"', b"\\'": b"'"}
TAG = compile_lazily(rb"<(?:br|p|/p|li|td)\b", re.IGNORECASE)
END = compile_lazily(rb"[\"'][\s)\]}]*$")  # of a string and of what holds it
HEADING = compile_lazily(
    rb"(?<=[^\s*])[ \t]+(?=(?:\* )?(?:Cluster name: |Cluster Summary:|Stack: \w|Current DC: |Last (?:updated|change): "
    rb"|Node List:|Online: \[|OFFLINE: \[|(?:Remote|Guest)Online: \[|Full [Ll]ist of [Rr]esources:"
    rb"|Failed (?:Resource |Fencing )?[Aa]ctions:|(?:Daemon|PCSD) Status:|Migration Summary:|Fencing History:"
    rb"|\d+ (?:[Nn]odes?|[Rr]esources?(?: instances?)?) (?:and \d+ resources? )?configured"
    rb"|Quorum information|Votequorum information|Membership information|Quorum provider: |Nodes: +\d|Node ID: "
    rb"|Ring ID: |Quorate: |(?:Expected|Total) votes: |Highest expected: |Quorum: +\d|Flags: ))"
)
OPERATION = rb"(?:\d+\w+-interval )?(?:start|stop|monitor|promote|demote|migrate_(?:to|from)|probe) on \S+ returned '"
ENTRY = compile_lazily(
    rb"(?<=[^\s*])[ \t]+(?=(?:\* )?(?:[\w.:-]+ "
    + OPERATION
    + rb"|(?:Resource Group|Clone Set|Master/Slave Set): \S|Node \S+(?: \(\d+\))?: [A-Za-z]"
    rb"|(?:Started|Stopped|Masters|Slaves|Promoted|Unpromoted): \["
    rb"|[\w.:-]+[ \t]+\((?:ocf|lsb|systemd|service|stonith):[\w.:@/-]+\):[ \t]"
    rb"|[\w.:-]+_\d+ on \S+ '|(?:corosync|pacemaker|pcsd|sbd): (?:in)?active))"
)


def detect(head: bytes) -> bool:
    """Return whether output in the first lines lost its line feeds."""
    return restore_lines(head) is not None


def apply(blocks: Iterator[bytes], _context: Context) -> Iterator[bytes]:
    """Yield the text with the lines of its output restored."""
    text = b"".join(blocks)
    yield restore_lines(text) or text


def restore_lines(text: bytes) -> bytes | None:
    r"""Restore the lines of the output; return None if none was lost.

    >>> restore_lines(b"Stack: corosync Current DC: a Online: [ a ] OFFLINE: [ b ] Full list of resources: vip")
    b'Stack: corosync\nCurrent DC: a\nOnline: [ a ]\nOFFLINE: [ b ]\nFull list of resources: vip'
    """
    if TAG.search(text):  # the lines of a whole page are found elsewhere
        crowded = any(len(TAG.findall(line)) > MANY for line in text.split(b"\n"))
        return break_paragraphs(text) if crowded and not PAGE.match(text) else None
    lines = text.split(b"\n")
    if escaped := [number for number, line in enumerate(lines) if line.count(b"\\n") > MANY]:
        for number in escaped:
            lines[number] = re.sub(rb"\\[nt\"']", lambda found: ESCAPES[found[0]], END.sub(b"", lines[number]))
        return b"\n".join(lines)
    flat = [number for number, line in enumerate(lines) if len(HEADING.findall(line)) >= MANY]
    for number in flat:
        lines[number] = ENTRY.sub(b"\n", HEADING.sub(b"\n", lines[number]))
    return b"\n".join(lines) if flat else None
