"""Scan one log as the reader of a bundle does, but without a store."""

import io

from pcmklog.ingest.files.blocks import read_blocks
from pcmklog.ingest.scanner.scan import SourceSummary
from pcmklog.parsers.chain import read_layout
from pcmklog.parsers.cleanup.terminal import strip_terminal_codes


def scan_log(scanner, stream, summary, convert=lambda block: block):
    """Return the blocks of a log; `convert` sees each one while the summary is brought up to it."""
    data, blocks = stream.read(), []
    layout, _ = read_layout(read_blocks(io.BytesIO(data), SourceSummary()), strip_terminal_codes, summary.written_at)
    scanner.submit_log(io.BytesIO(data), summary, layout, lambda block: blocks.append(convert(block)))
    scanner.wait()
    return blocks
