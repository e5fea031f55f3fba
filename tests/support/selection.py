"""Choose among cases that take the same path through the code; with PCMKLOG_ALL_SAMPLES set, all are taken."""

import os

WANTS_ALL = bool(os.environ.get("PCMKLOG_ALL_SAMPLES"))


def pick_distinct(cases, key):
    """Return the first case for each value of `key`, which names the path that a case takes."""
    if WANTS_ALL:
        return [*cases]
    firsts = {}
    for case in cases:
        firsts.setdefault(key(case), case)
    return [*firsts.values()]


def name_stack(bundle):
    """Return the stack of a bundle in `sample_logs/bundles`, which decides its files and their formats."""
    return bundle.name.partition("-")[0]


def pair_in_turns(firsts, seconds):
    """Return pairs of two independent choices, so that each value of both occurs, but not each combination."""
    firsts, seconds = [*firsts], [*seconds]
    if WANTS_ALL:
        return [(first, second) for first in firsts for second in seconds]
    return [
        (firsts[turn % len(firsts)], seconds[turn % len(seconds)]) for turn in range(max(len(firsts), len(seconds)))
    ]


def list_optional(*cases):
    """Return cases that add no path to the others of their test: by default, none."""
    return [*cases] if WANTS_ALL else []


def thin_out(cases, stride):
    """Return one in so many cases."""
    return cases if WANTS_ALL else cases[::stride]
