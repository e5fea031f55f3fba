"""Recognise the files that pcmklog wrote, so that a report in an input directory is not read as a log.

Only the content counts, because users rename and copy reports.  Each signature is anchored at the beginning of the
file, so a log or a terminal session that contains some of our output further down is still read.
"""

import io
import tarfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from pcmklog.bundle import decode
from pcmklog.bundle.files import BULK_PATH
from pcmklog.bundle.limits import Limits, UnpackBudget
from pcmklog.bundle.streams import CountingFile, Stream
from pcmklog.bundle.unread import COPY_LISTING
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Member

SIGNATURE_BYTES = 1 << 13
_DAY, _CLOCK = rb"\d{4}-\d\d-\d\d", rb"\d\d:\d\d:\d\d"
_ISO_TIME = _DAY + b"T" + _CLOCK + rb"\.\d+(?:Z|[+-]\d\d:\d\d)"
_HEADLINE = rb"(?:[^\n]+\n){1,8}?"
_SUBJECT = rb"(?:Clusters?|Nodes?) `"
_SOFTWARE = rb"(?:Pacemaker|Corosync|Heartbeat|CMAN|OpenAIS) "
_PERIOD = rb"(?:Logs\sfrom\s%s,?\s%s|Input\sfrom\s%s)[^.]{0,60}\.\s" % (_DAY, _CLOCK, _DAY)
REPORT_SIGNATURES = (
    # JSON
    rb'\{\s*"(?:schema": "pcmklog\.|pcmklog map": )',
    rb'\{\s*"\$schema": "https://[^"]+",[^\0]{0,200}?"pcmklog"',  # SARIF, and the format definition for lnav
    rb'\{\s*"about": [^\n]*\n\s*"heading": ',  # `evidence`
    rb'\[\s*\{\s*"number": "\d+",\s*"node": ',  # `transition`
    rb'\{\s*"format": [^\n,]+,\s*"(?:parts|until)": ',  # the list of a fleet archive, and the state of `watch`
    # HTML and SVG
    rb'<!doctype html>\n<html lang="en"[^\0]{0,2000}?(?:name="pcmklog-|<style>\s*/\* The design tokens)',
    rb'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 [^<>]*font-family="system-ui, [^<>]* role="img"><title>',
    # Markdown
    rb"# [^\n]+\n\n(?:%s|%s)[^\n]*\. Times are (?:in|the nodes'|given) " % (_SUBJECT, _SOFTWARE),
    rb"# [^\n]+\n\n(?:%s[^\n]*`\)?, %s|Times are (?:in \S+|the nodes' [^\n]*) on %s\.)" % (_SUBJECT, _SOFTWARE, _DAY),
    rb"# (?:Two bundles compared|Startups and shutdowns)\n",
    rb"<!-- Fill in what you know, then run: pcmklog ",
    # Text
    _HEADLINE + rb"(?:(?:Clusters? `|%s)[^\0]{0,400}?\.\s)?" % _SOFTWARE + _PERIOD,
    _HEADLINE + rb"Clusters? `[^`\n]+`,\s" + _SOFTWARE,
    _HEADLINE + rb"(?:[^\n]*\. )?Times\sare\sgiven\sin\s[^,]{1,40},\sexcept\sin\squoted\slines\.",
    _HEADLINE + rb"This is incident i\d+ on " + _DAY,
    rb"(?:# )?Timeline of [^\n]+\n\n?It covers " + _DAY,
    rb"[^\n]+: \d+ (?:failed|passed)[^\n]*\n\npcmklog checked ",  # `check`
    rb"A: [^\n]+; [^\n]+\nB: [^\n]+; ",  # `compare`
    rb"[if]\d+: an? (?:incident|finding)\b[^\n]*\n  \w",  # `whois`
    _DAY + rb", times in [^\n]+\n +id  node  ",  # `sequences`
    rb"%s %s\.\d{3}  +\d+  \S+  +(?:nothing to do|[a-z]+ \S+ (?:on|from) )" % (_DAY, _CLOCK),  # `transition`
    rb"[^\n]+, %s %s to [^\n]+\n\S+ with quorum  " % (_DAY, _CLOCK),  # the lanes of `timeline`
    rb"You are helping a support engineer [^\n]*\n[^\n]* pcmklog",  # the prompt of `ask`
    # CSV
    rb"at,(?:earliest,latest,node,subject,kind|node,count)\b|id,node,kind,began,ended,",
    # A stamp, on a file system without extended attributes
    rb"[0-9a-f]{64} [0-9a-f]{64}\n\Z",
    # Databases and pictures.  Those of other programs may match too, but pcmklog could not read them either.
    rb"[\0-\xff]{8}DUCK|PAR1\x15",
    rb'SQLite format 3\0[\0-\xff]*CREATE INDEX "changes_node"',
    rb"\n[\0-\xff]2[\0-\xff]\n[\0-\xff]\x08\x06\x10",  # the clocks with which a Perfetto trace begins
    rb"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0(?:\x09\x60|\x04\xb0)[\0-\xff]{17}(?:IDAT|PLTE)",  # 2400 or 1200 pixels wide
)
EXPORTED_LINES_SIGNATURES = (
    rb'\{"schema": "pcmklog\.lines/',
    rb'\{"datetime": "[^"]+", "timestamp_desc": "[^"]+", "message": "[^\n]*", "node": ',
    rb"(?:\w+,)*node,(?:\w+,)*file,line\b",  # `lines` and `sql` as CSV
    rb"(?:\w+  +)*node  +(?:\w+  +)*file  +line\b[^\n]*\n-+  -",  # `sql` as a table
    rb'\[\n\{[^\n]*"node": [^\n]*"file": "[^"]+", "line": \d',  # `sql` as JSON
    _ISO_TIME + rb" \S+ +\S+:\d+: ",
)
EXPORTED_LINES = compile_lazily(b"|".join(EXPORTED_LINES_SIGNATURES))
OWN_OUTPUT = compile_lazily(b"|".join((*REPORT_SIGNATURES, *EXPORTED_LINES_SIGNATURES)))

COPY_SUFFIXES = (".tar", ".tar.gz", ".tgz", ".tar.bz2", ".tbz", ".tar.xz", ".txz")
LISTED_DIRECTORY = compile_lazily(r"(?m)^  \S.*?  +([^/\s][^/\n]*)/")
TIME_OF_DAY = compile_lazily(rb"(?<![\da-fA-F:])[0-2]\d:[0-5]\d:[0-5]\d(?:\.\d+)?(?![\da-fA-F:])")
COMPARED_LINES, COMPARED_BYTES = 30, 1 << 16
# A hidden value or a joined line can change the times in a few files of a large copy.
MIN_MATCHING_SHARE = 0.9
MIN_COMPARED_TIMES = 5

ReadMembers = Callable[[Callable[[str], bool]], Iterable[Member]]
"""Reads the members of those entries of the input directory whose name passes a test."""


class FileSample(NamedTuple):
    """What is compared of a file: the times of day in its first lines, and a hash of those lines."""

    times: tuple[bytes, ...]
    text_hash: int
    is_listing: bool


def is_own_output(path: str, head: bytes) -> bool:
    """Return whether a file is a report, export, picture or database that pcmklog wrote."""
    return OWN_OUTPUT.match(head, 0, SIGNATURE_BYTES) is not None and not BULK_PATH.search(path)


def is_export_of_lines(head: bytes) -> bool:
    """Return whether one of our outputs consists of log lines, which the user may have expected to be analysed."""
    return EXPORTED_LINES.match(head, 0, SIGNATURE_BYTES) is not None


def is_within(name: str, places: Iterable[str]) -> bool:
    """Return whether a relative path is one of these files, or is below one of these directories."""
    return any(name == place or name.startswith(f"{place}/") for place in places)


def find_redacted_copies(root: Path, read_members: ReadMembers) -> list[list[str]]:
    """Return the files and directories of each redacted copy below `root` whose original is there too.

    A copy without its original is evidence, for example if a customer sent only the copy.  Redaction changes the names
    but not the timestamps, so the timestamps show whether the original is present.
    """
    candidates = [*_list_possible_copies(root)]
    if not candidates:
        return []
    places = [place for candidate in candidates for place in candidate]
    originals = [*map(_sample, read_members(lambda name: not is_within(name, places)))]
    original_times = {sample.times for sample in originals if sample.times}
    original_texts = {sample.text_hash for sample in originals}
    if not original_times:
        return []

    def has_original(candidate: list[str]) -> bool:
        samples = [*map(_sample, read_members(lambda name: is_within(name, candidate)))]
        timed = [sample for sample in samples if sample.times]
        matching = [sample for sample in timed if sample.times in original_times]
        if not matching or len(matching) < MIN_MATCHING_SHARE * len(timed):
            return False
        # A copy from which nothing was left out has no listing.  Its lines have the same times, but other names.
        has_listing = any(sample.is_listing for sample in samples)
        return has_listing or any(
            len(sample.times) >= MIN_COMPARED_TIMES and sample.text_hash not in original_texts for sample in matching
        )

    return [*filter(has_original, candidates)]


def _list_possible_copies(root: Path) -> Iterator[list[str]]:
    """Yield the relative paths that make up each archive or directory that `redact` may have written."""
    for directory, _, files in root.walk():
        inside = directory.relative_to(root)
        for name in sorted(files):
            if name.endswith(COPY_SUFFIXES) and _begins_like_copy(directory / name):
                yield [(inside / name).as_posix()]
        if COPY_LISTING not in files:
            continue
        if directory != root:
            yield [inside.as_posix()]
        elif listed := _list_copied_directories(directory / COPY_LISTING):  # it was unpacked next to its original
            yield [*listed, COPY_LISTING]


def _list_copied_directories(listing: Path) -> list[str]:
    with suppress(OSError), CountingFile(listing, lambda _count: None, follow=False).stream() as stream:
        return sorted(set(LISTED_DIRECTORY.findall(stream.head(COMPARED_BYTES).decode(errors="replace"))))
    return []


def _begins_like_copy(archive: Path) -> bool:
    """Return whether an archive begins with a file that has no owner.  Collectors and `tar` record the owner."""
    errors = (OSError, ValueError, tarfile.TarError)  # the reader of the bundle reports what is wrong with the file
    with suppress(*errors), CountingFile(archive, lambda _count: None, follow=False).stream() as file:
        stream = file
        if codec := decode.detect_codec(file.head(decode.LONGEST_START)):
            stream = Stream(decode.DecompressingReader(codec, file, UnpackBudget(Limits.unpacked), Limits()).pull)
        with tarfile.open(fileobj=io.BytesIO(stream.head(SIGNATURE_BYTES)), mode="r:") as tar:
            first = tar.next()
        return first is not None and not first.isdir() and not first.uname and first.uid == 0
    return False


def _sample(member: Member) -> FileSample:
    # A copy has the text of a binary journal, which cannot be compared with its original.
    is_comparable = not (member.path.endswith((".journal", ".journal~")) or BULK_PATH.search(member.path))
    lines = member.stream.read(COMPARED_BYTES).split(b"\n", COMPARED_LINES)[:COMPARED_LINES] if is_comparable else []
    times = tuple(found[0] for line in lines if (found := TIME_OF_DAY.search(line)))
    return FileSample(times, hash(tuple(lines)), member.path.endswith(COPY_LISTING))
