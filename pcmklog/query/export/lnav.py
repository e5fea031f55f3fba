"""lnav: the merged log, and the description of its format in a folder that `lnav -I` takes."""

from importlib.resources import files as packaged

from pcmklog.query.export import ExportSource, Files
from pcmklog.query.export.merged import stream_merged_log
from pcmklog.report.wording import escape_controls


def files(case: ExportSource) -> Files:
    """Yield lnav's format definition and the merged log, with control characters escaped because lnav obeys them."""
    yield "formats/pcmklog/pcmklog.json", iter([packaged(__package__).joinpath("lnav.json").read_bytes()])
    yield "merged.jsonl", stream_merged_log(case, escape_controls)
