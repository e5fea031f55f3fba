"""Print the procedures to which the repairs in a customer's post-mortem refer."""

from collections.abc import Iterator

from pcmklog.report.blocks.model import Block, Items, make_paragraphs, make_section, plain
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.postmortem.types import Postmortem
from pcmklog.report.data.types import Report
from pcmklog.report.parts.customer_steps import Guide, list_guides

UNTESTED = "This procedure follows the upstream documentation, but it is untested."


def write_guides(writer: Writer, report: Report) -> list[Block]:
    """Return a section for each procedure.  `report` must still have the references that the writer's report lacks."""
    guides = list_guides(_list_steps(report["postmortem"]), report)
    return [block for guide in guides for block in _write_guide(writer, guide)]


def _list_steps(postmortem: Postmortem) -> Iterator[str]:
    yield from postmortem["actions"]
    for incident in (*postmortem["incidents"], *postmortem.get("other_incidents", ())):
        yield from incident["actions"]


def _write_guide(writer: Writer, guide: Guide) -> list[Block]:
    caution = make_paragraphs(plain(guide.tested or UNTESTED), tone="warning")
    steps = Items([writer.write_step(step) for step in guide.steps], first_number=1)
    return make_section(f"Procedure: {guide.title}", [*caution, *writer.write_step(guide.conditions), steps])
