"""lnav: the merged log, and the description of its format in a folder that `lnav -I` takes."""

from __future__ import annotations

from importlib.resources import files as packaged

from pcmklog.query.export import Case, Files
from pcmklog.query.export.merged import merged
from pcmklog.report.wording import escape_controls


def files(case: Case) -> Files:
    """The format where lnav looks for it, and the log; its text is tame, because lnav obeys escape sequences."""
    yield "formats/pcmklog/pcmklog.json", iter([packaged(__package__).joinpath("lnav.json").read_bytes()])
    yield "merged.jsonl", merged(case, escape_controls)
