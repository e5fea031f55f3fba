"""What log lines mean, in words."""

import re
from functools import cache
from typing import Any

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily

HOLE = compile_lazily(r"<[^<>]*>")
MIN_OWN_WORDS = 2  # a template with fewer fits lines on any subject
MAX_CHARS = 1000  # of a line that are searched


@cache
def _load_meanings() -> dict[str, Any]:
    return packaged.table(__package__, "meanings.toml")


def describe_kind(kind: str) -> str:
    """Return in a sentence or two what events of a kind mean; empty if that is not written down."""
    subject, _, event = kind.partition(".")
    return str(_load_meanings()["kinds"].get(subject, {}).get(event, ""))


def describe_line(kind: str, line: str) -> str:
    """Return what a line means: by its wording, or else by its kind, which may be empty."""
    wordings = _load_meanings()["wordings"]
    fitting = (str(text) for pattern, text in wordings.items() if re.search(pattern, line[:MAX_CHARS]))
    return next(fitting, "") or describe_kind(kind)


def name_subject(kind: str, template: str) -> str:
    """Return what the lines of a template are about; empty for a catch-all, and for the user's own subjects."""
    if kind == "log.unexplained" or len(re.findall(r"\w+", HOLE.sub(" ", template))) < MIN_OWN_WORDS:
        return ""
    return str(_load_meanings()["subjects"].get(kind.partition(".")[0], ""))
