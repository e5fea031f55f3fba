"""Reports of the shipped samples, each analysed and checked for contradictions once for all tests."""

import base64
import json
import os
import re
import shutil
import zlib
from contextlib import closing
from html import unescape
from itertools import accumulate
from unittest.mock import patch

from pcmklog.analyze import analyze, build_report
from pcmklog.model import Given
from pcmklog.pipeline import examine
from pcmklog.query.cache.folder import list_entries, open_folder
from pcmklog.query.cache.session import CacheSession
from pcmklog.report import SUFFIXES, use_report_zone
from pcmklog.report.text import full_text
from tests.support.consistency import require_consistent
from tests.support.paths import RULE_SAMPLES, SAMPLES
from tests.support.row_invariants import require_entries
from tests.support.rule_samples import examine_sample
from tests.support.selection import WANTS_ALL
from tests.support.shared import get_shared_folder, shared
from tests.support.step_tables import require_marked_tables

BUNDLES = SAMPLES / "bundles"
WITHOUT_PAGE = (*(SAMPLES / name for name in ("lab", "ordering", "old_stacks", "daemons", "healthy")), RULE_SAMPLES)


def sample_report(*paths):
    """Return the report on a shipped sample as a copy that the caller may change.

    The reports of the many samples in `WITHOUT_PAGE` lack the keys that only the HTML page uses.
    """
    if paths[0].parent.parent == RULE_SAMPLES and paths[0].name.startswith("bad"):
        return examine_sample(paths[0].parent.name, paths[0].name).report
    return _analyze_once(*paths)


@shared
def _analyze_once(*paths):
    if len(paths) == 1 and paths[0].parent == BUNDLES:
        return require_consistent(build_report(require_marked_tables(require_entries(_examine_with_cache(*paths)))))
    done = require_marked_tables(require_entries(examine([*paths], jobs=1)))
    with closing(done.store):
        return require_consistent(build_report(done, page=not any(map(paths[0].is_relative_to, WITHOUT_PAGE))))


def examine_once(path):
    """Return the tables and findings of a shipped sample, in a store that belongs to the caller.

    It comes from the product's cache, whichever test is first.  Samples within `MAX_PASTE_LINES` are not kept there.
    """
    if get_shared_folder():
        _fill_cache(path)
    return _examine_with_cache(path)


def copy_analysis(path, home):
    """Put the analysis of `examine_once` into the cache in a home directory, where a command then finds it."""
    _fill_cache(path)
    with patch.dict(os.environ, XDG_CACHE_HOME=str(get_shared_folder())):
        (entry,) = (entry for entry in list_entries(open_folder()) if entry.read_inputs() == [str(path)])
    shutil.copytree(entry.path, home / ".cache" / entry.path.relative_to(get_shared_folder()))


@shared
def _fill_cache(path):
    if path.parent == BUNDLES:
        _analyze_once(path)  # a golden report is always that of the first reading
    else:
        _examine_with_cache(path).store.close()


def _examine_with_cache(path):
    """Examine a sample.  The session ends here, so nothing that the caller computes from the store is kept."""
    if not (folder := get_shared_folder()):
        return examine([path], jobs=1)
    with patch.dict(os.environ, XDG_CACHE_HOME=str(folder)), CacheSession() as session:
        # `given` is part of the key in the cache, and the commands always pass it.
        return examine([path], jobs=1, cache=session, given=Given())


def analyze_briefly(paths, **options):
    """Return a report without the page's keys and the incidents' charts and leads, for tests that read none."""
    return analyze(paths, page=WANTS_ALL, stories=WANTS_ALL, **options)


def render_details(report, **options):
    """Return the longer summary of `evidence` and `serve`."""
    with use_report_zone(report):
        return full_text.render(report, details=True, **options)


def write_views(run, bundle, folder, formats):
    """Return what one run of `analyze` writes in these formats, by format."""
    done = run("analyze", bundle, "--output", folder, *(f"--format={name}" for name in formats))
    assert done.returncode < 2, done.stderr
    by_suffix = {file.name.partition(".")[2]: file for file in folder.iterdir()}
    return {name: by_suffix[SUFFIXES.get(name, name)].read_text("utf-8") for name in formats}


def unpack_lines(page):
    """Return the columns of the raw lines that a page has compressed; None if it has none."""
    packed = re.search(r'<script type="application/zlib"[^>]*>([^<]*)', page)
    return json.loads(zlib.decompress(base64.b64decode(packed[1]))) if packed else None


def list_missing_citations(page):
    """Return the places that a page cites without having their lines."""
    table = unpack_lines(page)
    lines = zip(table["file"], accumulate(table["line"]), strict=True)
    held = {f"{table['files'][file]}:{line}" for file, line in lines}
    return sorted({*map(unescape, re.findall('data-place="([^"]+)"', page))} - held)


def with_embedded_lines(output):
    """Return an output with its compressed lines in plain text instead, to search it for what it must not have."""
    unpacked = json.dumps(unpack_lines(output), ensure_ascii=False)
    return re.sub(r'(<script type="application/zlib"[^>]*>)[^<]*', lambda found: found[1] + unpacked, output)
