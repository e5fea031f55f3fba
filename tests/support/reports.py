"""Reports of the shipped samples, each analysed once for all tests."""

import base64
import json
import re
import zlib

from pcmklog.analyze import analyze
from tests.support.shared import shared


@shared
def sample_report(path):
    """Return the report of `analyze([path])` as a copy that the caller may change.  Not for tests that patch."""
    return analyze([path])


def unpack_lines(page):
    """Return the columns of the raw lines that a page has compressed; None if it has none."""
    packed = re.search(r'<script type="application/zlib"[^>]*>([^<]*)', page)
    return json.loads(zlib.decompress(base64.b64decode(packed[1]))) if packed else None


def with_embedded_lines(output):
    """Return an output with its compressed lines in plain text instead, to search it for what it must not have."""
    unpacked = json.dumps(unpack_lines(output), ensure_ascii=False)
    return re.sub(r'(<script type="application/zlib"[^>]*>)[^<]*', lambda found: found[1] + unpacked, output)
