"""Translate what `crm configure show` and `pcs config` print into a CIB; see docs/reference/input-formats.md.

`paste` removes what people and their programs put around a listing, `crmsh` and `pcs` read it into a `document`.
The readers are imported when there is a listing.
"""

from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.shells.names import SECTIONS, is_made_up_id
from pcmklog.parsers.shells.paste import remove_styling, split_lines

__all__ = ["SECTIONS", "Translation", "detect_shell", "is_made_up_id", "translate_configuration"]

_SCORE = r"(?:[-+]?(?:inf|INFINITY|\d++)|Mandatory|Optional|Serialize):"
# Lines that only a listing has: neither a log nor the status output of the same tools.
MARKS = compile_lazily(
    rf"""(?mx)^[ \t>]*+(?:(?P<crmsh>
        (?:primitive|rsc_template)\ ++[\w.:-]++\ ++
            (?:(?:ocf|lsb|stonith|systemd|service|heartbeat|upstart|nagios)::?\w|@\w
              |[\w.-]++\s++(?:\\|(?:params|meta|op\ ++\w++)\ ++[\w-]++=))
      | (?:property|rsc_defaults|op_defaults)\ ++(?:\$id=|[\w.-]++:\s++(?:\\|[\w-]++=))
      | (?:colocation|order)\ ++[\w.-]++\ ++{_SCORE}\ ++\S++\ ++\S
      | location\ ++[\w.-]++\ ++\S++\s++(?>(?:[\w-]++=\S++\ ++)*)(?:{_SCORE}\ ++\S|(?:\\[\s>]++)?rule\ )
    )|(?P<pcs>
        Resource:\ ++\S++[\s>]++\((?:class|template)=
      | (?:Location|Ordering|Order|Colocation|Ticket)\ (?:Set\ )?Constraints:[ \t]*+$
      | Cluster\ Properties:(?:\ [\w.-]++)?[ \t]*+$
      | Bundle:\ ++\S++[\s>]++(?:Docker|Podman|Rkt):\ \w
    ))"""
)


class Translation(NamedTuple):
    """A crmsh or pcs listing translated into a CIB without status, one element a line.

    `lines[i]` is the 1-based line of the listing from which line i+1 of `xml` comes.  `unread` are the lines that were
    not understood, with their numbers; they may hold passwords.  `sections` are those of `SECTIONS` that the listing
    shows in full: only there does the lack of something mean that the cluster lacks it.
    """

    shell: str
    xml: bytes
    lines: tuple[int, ...]
    unread: tuple[tuple[int, str], ...]
    sections: frozenset[str]

    @property
    def is_whole(self) -> bool:
        """Whether it has all that `crm configure show` or `pcs config` prints; the latter has no node attributes."""
        return self.sections >= SECTIONS - {"node_attributes"}


def detect_shell(text: str) -> str | None:
    """Return "crmsh" or "pcs" if the text has a listing of that shell; of two, the one that comes first.

    >>> detect_shell("primitive ip ocf:heartbeat:IPaddr2"), detect_shell("primitive ip failed")
    ('crmsh', None)
    """
    mark = MARKS.search(remove_styling(text))
    return mark.lastgroup if mark else None


def translate_configuration(text: str) -> Translation | None:
    """Return the CIB that a listing describes; None if the text has no listing."""
    if (shell := detect_shell(text)) is None:
        return None
    from pcmklog.parsers.shells import crmsh, pcs  # noqa: PLC0415 - most texts have no listing

    lines = split_lines(text)
    document = (crmsh if shell == "crmsh" else pcs).read_listing(lines)
    xml, origins = document.write_xml()
    unread = tuple((number, lines[number - 1].text) for number in sorted(document.unread))
    return Translation(shell, xml, origins, unread, document.list_whole_sections())
