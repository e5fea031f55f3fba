"""Where the text of a log is cut into frames."""

import io
from datetime import UTC, datetime, timedelta

import zstandard

from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.markers import Marker
from pcmklog.ingest.scanner.frames import FRAME_BYTES
from pcmklog.ingest.scanner.scan import Scanner, SourceSummary
from tests.support.scanning import scan_log

SAID = "{:%b %d %H:%M:%S} node1 pacemaker-based[51]:  {}\n"
BEGUN = datetime(2000, 12, 30, 10, 15, 1, tzinfo=UTC)


def cut(lines):
    """The text of each frame with its signs, and the last stamp that was known with it."""
    scanner, summary = Scanner(Catalog.load()), SourceSummary()
    stream = io.BytesIO("".join(lines).encode())
    return scan_log(
        scanner, stream, summary, lambda block: (zstandard.decompress(block.z).decode(), block.signs, summary.last)
    )


def test_a_line_is_had_by_unpacking_little_and_each_frame_knows_its_last_stamp():
    said = [(BEGUN + timedelta(minutes=n), f"info: Line {n} {'x' * 900}") for n in range(4000)]
    lines = [SAID.format(at, text) + "without a stamp\n" for at, text in said]
    frames = cut(lines)
    assert "".join(text for text, _, _ in frames) == "".join(lines)
    assert max(len(text) for text, _, _ in frames) < 2 * FRAME_BYTES
    lasts = [datetime.fromtimestamp(local, UTC).replace(year=2000 + turns) for _, _, (turns, local, _) in frames]
    written = [text[: text.rindex(" node1")].rpartition("\n")[2] for text, _, _ in frames]
    assert [f"{last:%b %d %H:%M:%S}" for last in lasts] == written
    assert lasts == sorted(lasts)  # over the new year


def test_a_change_of_the_configuration_is_not_cut_apart():
    edit = "info: +  /cib/configuration/nodes/node[@id='1']:  @uname=b"
    near = range(200, 320)  # lines about where a frame would end
    frames = cut([SAID.format(BEGUN, edit if n in near else "info: " + "x" * 1000) for n in range(900)])
    with_edits = [text.count(edit) for text, _, _ in frames]
    assert len(frames) > 1
    assert [count for count in with_edits if count] == [len(near)]
    assert [bool(signs & Marker.EDIT) for _, signs, _ in frames] == [bool(count) for count in with_edits]
