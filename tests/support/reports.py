"""Reports of the shipped samples, each analysed once in a process."""

import pickle
from functools import cache

from pcmklog.analyze import analyze


def sample_report(path):
    """Return the report of `analyze([path])` as a copy that the caller may change.  Not for tests that patch."""
    return pickle.loads(_analyze_once(path))  # noqa: S301 - written below


@cache
def _analyze_once(path):
    return pickle.dumps(analyze([path]))
