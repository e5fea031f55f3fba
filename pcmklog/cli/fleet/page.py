"""The page on an archive: what breaks most, by release, stack, customer and month."""

from functools import cache
from importlib.resources import files
from typing import Any, TypedDict

from jinja2 import Environment, PackageLoader, StrictUndefined

from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.common import packaged

STYLES = ("tokens.css", "report.css", "components.css", "topbar.css", "sections.css")
OVERVIEW = """
select count(*) filter (failure is null) as bundles, count(*) filter (failure is not null) as failed,
  (select count(*) from incidents) as incidents,
  (select count(*) from findings where severity in ('error', 'critical')) as faults,
  min(began) as began, max(ended) as ended
from bundles
"""


class PageSection(TypedDict):
    """A section of the fleet page: its title, introduction and SQL query."""

    id: str
    title: str
    text: str
    question: str


@cache
def load_sections() -> tuple[PageSection, ...]:
    """Load the sections of the fleet page from `sections.toml`."""
    found: list[PageSection] = packaged.table("pcmklog.cli.fleet", "sections.toml")["section"]
    return tuple(found)


def query_statistics(archive: Archive) -> dict[str, Any]:
    """Query an archive for the overview and the rows of each section of the fleet page."""
    with archive.reading(tables=["bundles", "nodes", "incidents", "findings"]) as database:
        overview = fetch_rows(database, OVERVIEW)[0]
        return {
            "overview": overview,
            "sections": {part["id"]: fetch_rows(database, part["question"]) for part in load_sections()},
        }


def render_page(archive: Archive) -> str:
    """Render the statistics of an archive as one self-contained HTML page."""
    environment = Environment(
        loader=PackageLoader("pcmklog.cli.fleet", "."), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    assets = files("pcmklog.report.html").joinpath("assets")
    style = "\n".join(assets.joinpath(name).read_text("utf-8") for name in STYLES)
    template = environment.get_template("page.html.j2")
    return template.render(
        name=archive.folder.name, style=style, sections=load_sections(), found=query_statistics(archive)
    )
