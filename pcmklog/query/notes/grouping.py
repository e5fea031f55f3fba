"""Decide which incident each section of notes is about, and which section speaks for the whole case."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import NamedTuple

from pcmklog.query.notes.labels import HEADER, STEPS
from pcmklog.query.notes.parse import Field, Section
from pcmklog.report.blocks.writer import Writer
from pcmklog.report.data.types import Report
from pcmklog.report.notes.anchors import has_title, is_reference, resolve_heading
from pcmklog.report.parts.account import list_accounts, split_accounts

TITLES = ("summary", "title")
SINGLE_PARTS = (*TITLES, "question", "cause", "impact", "state", "risks", "doubts")
LIST_PARTS = ("evidence", "timeline", *STEPS)


class Group(NamedTuple):
    """The fields about the incident or finding `name`, or about none.

    The group that `is_whole_case` also replaces the parts that a report has only once, such as the final state.
    """

    name: str | None
    section: Section
    is_whole_case: bool


def group_sections(report: Report, sections: Sequence[Section], warn: Callable[[int, str], None]) -> list[Group]:
    """Return one group for each incident, and one for each other heading."""
    main = _find_main_incident(report, sections)
    subjects = {resolve_heading(report, section.heading) for section in sections if is_reference(section.heading)}
    found_subjects = subjects - {None}  # a heading that refers to nothing affects only its own section
    if main and subjects and found_subjects <= {row["id"] for row in report["incidents"]}:
        sections = _move_below_heading(report, sections, main)
    groups: dict[tuple[str | None, str], Section] = {}
    for section in sections:
        name = resolve_heading(report, section.heading) if subjects else main
        fields, key = _list_filled(section), (name, "" if name else section.heading)
        if fields:
            groups.setdefault(key, Section(section.heading, section.line)).fields += fields
        _check_heading(section, name, groups.get(key), warn)
    whole_case = (main, "") if main else (None, _choose_case_heading(report, [*groups.values()]))
    return [Group(key[0], section, key == whole_case) for key, section in groups.items()]


def _list_filled(section: Section) -> list[Field]:
    return [field for field in section.fields if field.text and field.label not in HEADER]


def _check_heading(section: Section, name: str | None, group: Section | None, warn: Callable[[int, str], None]) -> None:
    is_filled = bool(_list_filled(section))
    if is_filled and name is None and is_reference(section.heading):
        omitted = "so the customer's post-mortem omits this section"
        warn(section.line, f"This report has no such incident or finding, {omitted}.")
    is_kept = is_filled and group is not None and group.heading == section.heading
    if not is_kept and has_title(section.heading):
        warn(section.line, f'The heading "{section.heading}" has no section in the report, and is left out.')


def _find_main_incident(report: Report, sections: Sequence[Section]) -> str | None:
    """Return the incident that the post-mortem is about; None if it is about several, or if there is none."""
    accounts = list_accounts(Writer(report, "engineer"))
    main, small = split_accounts(accounts)
    detailed = (own for own in sections if any(field.label not in TITLES for field in _list_filled(own)))
    noted = {resolve_heading(report, section.heading) for section in detailed}
    if len(main) != 1 or any(account.incident["id"] in noted for account in small):
        return None
    return main[0].incident["id"]


def _move_below_heading(report: Report, sections: Sequence[Section], main: str) -> list[Section]:
    """Return the sections with the parts from before the first heading in the main incident, unless it has its own."""
    general, *others = (*sections, Section(main))
    places = [place for place, section in enumerate(others) if resolve_heading(report, section.heading) == main]
    taken = {field.label for place in places for field in _list_filled(others[place])}
    movable = {*SINGLE_PARTS} - taken | {*LIST_PARTS}
    moved = [field for field in general.fields if field.label in movable]
    others[places[0]] = replace(others[places[0]], fields=[*moved, *others[places[0]].fields])
    return [replace(general, fields=[field for field in general.fields if field.label not in movable]), *others]


def _choose_case_heading(report: Report, groups: Sequence[Section]) -> str:
    """Return the heading of the fields about the whole case.  Without incidents, they may follow a title."""
    if report["incidents"]:
        return ""
    titled = (section for section in groups if not is_reference(section.heading))
    return next((own.heading for own in titled if any(field.label in SINGLE_PARTS for field in own.fields)), "")
