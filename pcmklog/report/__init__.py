"""The reports: views of one dictionary, which is the JSON report.

    narrative/ -> data/ -> parts/ -> document/ -> text/, markdown/ and html/

`narrative/` words the analysis, and `data/` builds the dictionary.  `parts/` and `document/` select and arrange its
content.  `facts.py` and `wording.py` have the lookups and formats that all views share.

Each view is a module with `render(report, ...)`, a pure function of the dictionary.  Views are imported when they are
asked for: the terminal does not need jinja2.
"""

from collections.abc import Iterable, Mapping
from contextlib import AbstractContextManager
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pcmklog.words import IN_UTC, NODE_TIME, shown_in

if TYPE_CHECKING:
    from pcmklog.report.output.writer import OutputWriter
    from pcmklog.report.picture.shapes import Scene

RENDERERS: dict[str, str] = {
    "html": "pcmklog.report.html.page",
    "md": "pcmklog.report.markdown.ticket",
    "postmortem": "pcmklog.report.markdown.postmortem",
    "text": "pcmklog.report.text.full_text",
    "json": "pcmklog.report.json_view",
    "svg": "pcmklog.report.picture.svg",
    "customer": "pcmklog.report.html.customer",
    "outages": "pcmklog.report.markdown.outages",
}
"""Format -> the module that renders it as text."""

PAINTERS = {"png": "pcmklog.report.picture.png"}
"""Format -> the module that renders it as bytes."""

SUFFIXES = {"text": "txt", "postmortem": "postmortem.md", "customer": "customer.html", "outages": "outages.md"}
"""The suffix of a format's file where it is not the format's name."""


def render(report: Mapping[str, Any], fmt: str) -> str:
    """Render the report as text in one format, a key of `RENDERERS`."""
    with use_report_zone(report):
        text: str = import_module(RENDERERS[fmt]).render(report)
    return text


def render_bytes(report: Mapping[str, Any], fmt: str) -> bytes:
    """Render the report as the bytes of a file; `fmt` is a key of `RENDERERS` or `PAINTERS`."""
    if fmt in RENDERERS:
        return render(report, fmt).encode("utf-8")
    with use_report_zone(report):
        painted: bytes = import_module(PAINTERS[fmt]).render(report)
    return painted


def use_report_zone(report: Mapping[str, Any]) -> AbstractContextManager[None]:
    """Return a context in which times are formatted in the report's display time zone."""
    from pcmklog.ingest.time.display import parse_display_zone  # noqa: PLC0415 - views of what is analysed already need no more

    wanted = parse_display_zone(report.get("display_timezone"))
    clocks = [node.get("clock") or {} for node in report.get("nodes") or ()]
    untold = clocks and all(clock.get("timezone_proof", wanted) is None for clock in clocks)
    untold = untold or (not clocks and _is_excerpt_without_zone(report))
    return shown_in(NODE_TIME if untold and wanted == IN_UTC else wanted)


def _is_excerpt_without_zone(report: Mapping[str, Any]) -> bool:
    from pcmklog.ingest.files.excerpts import has_zoned_time  # noqa: PLC0415 - only for a report without nodes

    paste = (report.get("postmortem") or {}).get("paste")
    return paste is not None and not any(has_zoned_time(row["evidence"]["text"]) for row in paste["quoted"])


def render_scene(scene: Scene, fmt: str) -> bytes:
    """Render a drawing as SVG or PNG."""
    picture: str | bytes = import_module(PAINTERS.get(fmt) or RENDERERS[fmt]).draw(scene)
    return picture.encode("utf-8") if isinstance(picture, str) else picture


def _render_file(report: Mapping[str, Any], fmt: str, image: str | None) -> bytes:
    """Render one of several files.  The post-mortem links to the `image` that is written next to it."""
    from pcmklog.report.json_view import PAGE_ONLY  # noqa: PLC0415 - views are imported when they are needed

    if fmt != "html":  # the report has these keys only if a page is written too, except for the chart of an image
        report = {key: value for key, value in report.items() if key not in PAGE_ONLY or key == "bundle_chart"}
    if fmt != "postmortem" or image is None:
        return render_bytes(report, fmt)
    with use_report_zone(report):
        text: str = import_module(RENDERERS[fmt]).render(report, image)
    return text.encode("utf-8")


def name_report_files(stem: Path, formats: Iterable[str] = (*RENDERERS, *PAINTERS)) -> dict[str, Path]:
    """Return the path of the report in each format: `stem` with that format's suffix."""
    return {fmt: Path(f"{stem}.{SUFFIXES.get(fmt, fmt)}") for fmt in formats}


def write_reports(
    report: Mapping[str, Any],
    formats: Iterable[str],
    stem: Path,
    writer: OutputWriter,
    companions: Iterable[Path] = (),
    *,
    json_report: Mapping[str, Any] | None = None,
) -> list[Path]:
    """Write the report in each format, and return the paths in that order.  For `companions`, see `open_batch`.

    If there is a `json_report`, which has another time zone, the JSON file is rendered from it.
    """
    paths = name_report_files(stem, formats)
    image = paths.get("png") or paths.get("svg")
    with writer.open_batch(stem, companions) as batch:
        for fmt, path in paths.items():
            own = json_report if json_report and fmt == "json" else report
            content = _render_file(own, fmt, image.name if image else None)
            with batch.open_file(path) as stream:
                stream.write(content)
    return [*paths.values()]
