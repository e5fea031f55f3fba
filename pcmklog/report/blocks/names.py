"""Highlight the names in a text that does not type them, such as the title of a finding or a user's cause.

This only chooses a style.  It runs after masking, and nothing is concluded from it.
"""

from collections.abc import Collection, Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import facts
from pcmklog.report.blocks.model import Piece
from pcmklog.report.data.types import Report
from pcmklog.words import NOBODY

UNIT_ESCAPE = r"\\x[0-9a-f]{2}"  # systemd calls the mount of /srv/mail-spool `srv-mail\x2dspool.mount`
NODE_MAP = r"(?<![\w-])[\w-]+=[\w.:-]+(?:;[\w.:-]+)+"  # such as pcmk_delay_base=a:5s;b:0s
TOKEN = compile_lazily(
    rf'"[^"]*"|{NODE_MAP}|(?:#(?=[a-z]))?(?:[\w/@*<]|{UNIT_ESCAPE})(?:[\w./@:=+*<>%-]|&\b|{UNIT_ESCAPE})*'
)
"""A quotation, which is never marked, or a word with the punctuation that names may contain."""
OBVIOUS_NAME = compile_lazily(
    r"/[\w.*<-][^:]*"  # a path
    rf"|\S*{UNIT_ESCAPE}\S*"  # a unit with an escaped character
    r"|#?[\w.@:-]+=\S+"  # a setting or a node attribute with its value
    r"|(?:[A-Z][A-Za-z]+)="  # a setting of a systemd unit
    r"|(?:eth|bond|ens|eno)\d[\w.]*"  # a network interface
    r"|(?:[\w.-]+@[\w.:-]*|[\w@.-]+)\.(?:service|target|mount|socket|timer|conf|xml|cf|lcrso|so[.\d]*)"
    r"|\d{1,3}(?:\.\d{1,3}){3}(?:[/:]\d+)?"
    r"|(?:ocf|lsb|systemd|stonith):[\w:@.-]+"
    r"|[A-Za-z][A-Za-z\d.-]*_[\w.-]+"  # an option or a program, such as two_node
    r"|(?:pacemaker|corosync|stonith|no-quorum|migration|resource|start-failure|failure|on|dc|node-health|cluster|target"
    r"|maintenance|clone|promoted|is|multiple|priority-fencing|shutdown|startup)-"
    r"(?:based|controld|execd|fenced|attrd|schedulerd|remoted|qdevice|qnetd|ng|enabled|timeout|action|policy|threshold"
    r"|stickiness|is-fatal|fail|deadtime|strategy|recheck-interval|role|mode|max|managed|active|delay|escalation|lock"
    r"|fencing|watchdog-timeout|agents)"
    r"|pacemakerd|crmd|lrmd|attrd|pengine|stonithd"
)
ARTICLES = frozenset({"a", "an", "the", "its", "their", "each", "every", "any", "no", "to", "is", "was", "be", "too"})
"""After one of these words, a name that consists only of small letters may be an ordinary word."""


def collect_names(report: Report) -> frozenset[str]:
    """Return the names of the nodes, resources and groups of a report."""
    names = {node.get("name") for node in facts.get_rows(report, "nodes")}
    names.update(row.get(key) for row in facts.get_rows(report, "services") for key in ("resource", "parent"))
    for finding in facts.get_rows(report, "findings"):
        names.update(finding.get("resources") or (), finding.get("nodes") or ())
    return frozenset(name for name in names - ARTICLES if name and name != NOBODY and not name.isdigit())


def mark_names(text: str, names: Collection[str], certain: Collection[str] = ()) -> Iterator[Piece]:
    """Yield the pieces of a text.  The `certain` names are marked even after an article."""
    position, previous = 0, ""
    for token in TOKEN.finditer(text):
        word = token[0].rstrip(".:")
        is_known = word in names and not _may_be_ordinary(word, previous)
        if is_known or word in certain or (word[:1] != '"' and OBVIOUS_NAME.fullmatch(word)):
            if token.start() > position:
                yield Piece(text[position : token.start()])
            yield Piece(word, "name")
            position = token.start() + len(word)
        previous = token[0].lower()
    if position < len(text):
        yield Piece(text[position:])


def _may_be_ordinary(word: str, previous: str) -> bool:
    is_plain = word.isalpha() and word.islower()
    return is_plain and previous in ARTICLES and (previous != "to" or word in ("start", "stop", "test", "monitor"))
