"""The page on an archive: what breaks most, by release, stack, customer and month."""

from __future__ import annotations

import tomllib
from functools import cache
from importlib.resources import files
from typing import Any, TypedDict

from jinja2 import Environment, PackageLoader, StrictUndefined

from pcmklog.cli.fleet.archive import Archive, rows

OVERVIEW = """
select count(*) filter (failure is null) as bundles, count(*) filter (failure is not null) as failed,
  (select count(*) from incidents) as incidents,
  (select count(*) from findings where severity in ('error', 'critical')) as faults,
  min(began) as began, max(ended) as ended
from bundles
"""


class Section(TypedDict):
    """A part of the page: a question and how it is introduced."""

    id: str
    title: str
    text: str
    question: str


@cache
def sections() -> tuple[Section, ...]:
    """The parts of the page in their order."""
    found: list[Section] = tomllib.loads(files("pcmklog.cli.fleet").joinpath("sections.toml").read_text("utf-8"))[
        "section"
    ]
    return tuple(found)


def figures(archive: Archive) -> dict[str, Any]:
    """What the page tells: an overview, and the rows of each section."""
    with archive.reporting_damage(), archive.connect() as database:
        overview = rows(database, OVERVIEW)[0]
        return {"overview": overview, "sections": {part["id"]: rows(database, part["question"]) for part in sections()}}


def page(archive: Archive) -> str:
    """The page as HTML, in one file that needs no network."""
    environment = Environment(
        loader=PackageLoader("pcmklog.cli.fleet", "."), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    assets = files("pcmklog.report.html").joinpath("assets")
    style = "\n".join(assets.joinpath(name).read_text("utf-8") for name in ("report.css", "sections.css"))
    template = environment.get_template("page.html.j2")
    return template.render(name=archive.folder.name, style=style, sections=sections(), found=figures(archive))
