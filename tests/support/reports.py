"""Reports of the shipped samples, each analysed once for all tests."""

import base64
import json
import re
import zlib

from pcmklog.analyze import analyze
from tests.support.paths import RULE_SAMPLES, SAMPLES
from tests.support.rule_samples import examine_sample
from tests.support.selection import WANTS_ALL
from tests.support.shared import shared

WITHOUT_PAGE = (SAMPLES / "lab", SAMPLES / "ordering", RULE_SAMPLES)


def sample_report(*paths):
    """Return the report on a shipped sample as a copy that the caller may change.  Not for tests that patch.

    The reports of the many samples in `WITHOUT_PAGE` lack the keys that only the HTML page uses.
    """
    if paths[0].parent.parent == RULE_SAMPLES and paths[0].name.startswith("bad"):
        return examine_sample(paths[0].parent.name, paths[0].name).report
    return _analyze_once(*paths)


@shared
def _analyze_once(*paths):
    return analyze(paths, jobs=1, page=not any(map(paths[0].is_relative_to, WITHOUT_PAGE)))


def analyze_briefly(paths, **options):
    """Return a report without the page's keys and the incidents' timelines and leads, for tests that read none."""
    return analyze(paths, page=WANTS_ALL, stories=WANTS_ALL, **options)


def unpack_lines(page):
    """Return the columns of the raw lines that a page has compressed; None if it has none."""
    packed = re.search(r'<script type="application/zlib"[^>]*>([^<]*)', page)
    return json.loads(zlib.decompress(base64.b64decode(packed[1]))) if packed else None


def with_embedded_lines(output):
    """Return an output with its compressed lines in plain text instead, to search it for what it must not have."""
    unpacked = json.dumps(unpack_lines(output), ensure_ascii=False)
    return re.sub(r'(<script type="application/zlib"[^>]*>)[^<]*', lambda found: found[1] + unpacked, output)
