"""Join filled columns into a step table: choose the rows and their order, merge like columns, and word the cells.

One row, the *origin*, shows clock times.  All other rows show the seconds since the origin of their column, so that
sequences from different times can be compared.  The `main` column is the sequence that the table is about.
"""

from collections.abc import Mapping, Sequence
from math import floor, inf
from typing import NamedTuple

from pcmklog.database.rows import coalesce
from pcmklog.report import wording
from pcmklog.report.data.step_table.column import Absence, Cell, Column, Proof, Title
from pcmklog.report.data.step_table.milestones import load_milestones
from pcmklog.report.data.step_table.types import StepCell, StepColumn, StepRow
from pcmklog.report.narrative.prose import compose, locate, merge_text
from pcmklog.report.narrative.types import Place, Prose
from pcmklog.report.sequences.timing import format_offset
from pcmklog.words import format_iso

MAX_COLUMNS = 4
BEGAN, VERSIONS = Title("Began"), Title("Versions")
FAULT = "✗ "
WITHOUT_ROW = (Absence.NOT_USED, Absence.NO_RESOURCES)

type Group = Sequence[Column]
"""The sequences that share a column."""


class Origin(NamedTuple):
    """The time from which the cells of a sequence count."""

    at: float
    is_coarse: bool

    def measure(self, at: float) -> int:
        """Return the whole seconds up to a time.  A coarse origin stands for any moment of its second."""
        return floor(round(at - self.at, 3)) if self.is_coarse else round(at - self.at)


def add_origin_row(columns: Sequence[Column]) -> Title:
    """Return the row with the clock times.  If no milestone opens all columns, they get the row "Began"."""
    kind = columns[0].sequence.kind
    for title in (Title(milestone.title) for milestone in load_milestones(kind) if milestone.is_origin):
        if all(_is_origin(column, column.cells[title]) for column in columns):
            return title
    for column in columns:
        sequence = column.sequence
        first = next((step.event for step in sequence.steps), None)
        column.cells[BEGAN] = Cell(sequence.began, first or next((run.began_event for run in column.parents), None))
    return BEGAN


def _is_origin(column: Column, cell: Cell) -> bool:
    if cell.at is None:
        return False
    return column.sequence.kind == "shutdown" or floor(cell.at) <= column.sequence.began


def order_rows(columns: Sequence[Column], failing: Column | None, origin: Title) -> list[Title]:
    """Return the standard rows that any column uses, with the rows of other faults at their times."""
    standard = [Title(milestone.title) for milestone in load_milestones(columns[0].sequence.kind)]
    titles = [title for title in standard if _is_used([column.cells[title] for column in columns])]
    if origin == BEGAN:
        titles.insert(0, BEGAN)
    for column in sorted(columns, key=lambda column: column is not failing):
        for title, step in column.extra_rows.items():
            if title not in titles and (column.is_faulty or failing is None):
                titles.insert(find_place(column, titles, column.cells[title]), title)
                _copy_step(columns, title, step)
    return titles


def _is_used(cells: Sequence[Cell]) -> bool:
    """Return whether a row is worth showing.  If a version never logs the step, some column must have content."""
    if any(cell.absence is Absence.NEVER_LOGGED for cell in cells):
        return any(cell.absence is None for cell in cells)
    return any(cell.absence not in WITHOUT_ROW for cell in cells)


def find_place(column: Column, titles: Sequence[Title], new: Cell) -> int:
    """Return where a row belongs: behind the last row whose step the column had reached by then."""
    place = 1
    for number, title in enumerate(titles, 1):
        cell = column.cells.get(title)
        if not cell or cell.proof is None or cell.awaited_until:
            continue  # the column did not reach this step
        if cell.at is not None:
            if cell.at <= coalesce(new.at, inf):
                place = number
        elif place == number - 1:  # a step without a time stays with the row above it
            place = number
    return place


def _copy_step(columns: Sequence[Column], title: Title, step: str) -> None:
    for column in columns:
        if logged := column.sequence.find_step(step):
            column.cells.setdefault(title, Cell(logged.ts, logged.event))


def merge_columns(columns: Sequence[Column], main: Column, titles: Sequence[Title]) -> list[Group]:
    """Return the columns in order of time.  If there are too many, those with the same history are merged."""
    groups: dict[object, list[Column]] = {}
    for column in columns:
        is_alone = column is main or len(columns) <= MAX_COLUMNS
        history = repr([column.is_faulty, *(_summarize(column.cells.get(title)) for title in titles)])
        groups.setdefault(id(column) if is_alone else history, []).append(column)
    return [*groups.values()]


def _summarize(cell: Cell | None) -> object:
    """Return all that a cell says, apart from its times."""
    return cell and (cell.words, cell.absence, cell.at is None, cell.awaited_until is None, cell.mark is None)


def describe_group(group: Group, main: Column | None) -> StepColumn:
    """Return the head of a column."""
    sequence = group[0].sequence
    is_of_main_node = main is not None and group[0] is not main and sequence.node == main.sequence.node
    relation = ""
    if main and is_of_main_node and len(group) == 1:
        relation = "before" if sequence.began < main.sequence.began else "after"
    return {
        "nodes": [*dict.fromkeys(column.sequence.node for column in group)],
        "sequences": [column.sequence.name for column in group if column.sequence.id],
        "relation": relation,
        "is_faulty": group[0].is_faulty,
    }


class RowWriter:
    """Words the rows of a table.  The times of each column count from its cell in the row `origin`."""

    def __init__(self, groups: Sequence[Group], origin: Title, main: Column) -> None:
        self._groups, self._origin = groups, origin
        self._day = format_iso(main.sequence.began)
        proofs = [*{cell.proof: None for group in groups for cell in group[0].cells.values() if cell.proof is not None}]
        lines = zip(proofs, main.store.locate_lines(proofs), strict=True)
        self._places: Mapping[Proof | None, Place] = {proof: locate(line) for proof, line in lines if line}

    def write(self, title: Title, *, is_first_difference: bool) -> StepRow:
        """Return a row."""
        return {
            "title": compose(title.template, subject=title.subject),
            "is_first_difference": is_first_difference,
            "cells": [self._write_cell(group, title) for group in self._groups],
        }

    def _write_cell(self, group: Group, title: Title) -> StepCell:
        first = group[0].cells.get(title, Cell())
        is_fault = group[0].is_faulty and first.mark is not None
        times = self._write_times(group, title)
        if times and first.reported is not None:
            reported = format_offset(self._find_origin(group[0]).measure(first.reported))
            times.append(f" by its own message, but systemd reported it as started at {reported}")
        phrases = [times] if times else []
        text = join_phrases(phrases, first.words) or ([str(first.absence)] if first.absence else [])
        return {
            "text": merge_text([FAULT * is_fault, *text]),
            "at": format_iso(first.at),
            "seconds": None if first.at is None else self._find_origin(group[0]).measure(first.at),
            "is_fault": is_fault,
            "findings": [finding for column in group for finding in column.cells.get(title, Cell()).findings],
            "line": self._places.get(first.proof),
        }

    def _find_origin(self, column: Column) -> Origin:
        cell = column.cells[self._origin]
        digits = next((step.digits for step in column.sequence.steps if step.event == cell.proof), None)
        return Origin(coalesce(cell.at, column.sequence.began), is_coarse=digits == 0)

    def _write_times(self, group: Group, title: Title) -> Prose:
        """Return the time of a cell, or the range of the times in a merged column or row."""
        times = [
            (column, at)
            for column in group
            if (cell := column.cells.get(title))
            for at in (cell.at, cell.until, cell.awaited_until)
            if at is not None
        ]
        if not times:
            return []
        if title == self._origin:
            moments = [at for _, at in times]
            ends = [wording.format_second(format_iso(at), self._day) for at in (min(moments), max(moments))]
        else:
            seconds = [self._find_origin(column).measure(at) for column, at in times]
            ends = [format_offset(min(seconds)), format_offset(max(seconds))]
        first = group[0].cells[title]
        bound = "not by " if first.awaited_until is not None else "after " * first.is_lower_bound
        return [bound + " to ".join(dict.fromkeys(ends))]


def join_phrases(times: Sequence[Prose], words: Sequence[Prose]) -> Prose:
    """Return the phrases of a cell as one text.  "And" joins the last two of its `words`."""
    joined: Prose = []
    for place, phrase in enumerate([*times, *words]):
        is_last_of_several = len(words) > 1 and place == len(times) + len(words) - 1
        if place:
            joined.append(", and " if is_last_of_several else ", ")
        joined += phrase
    return joined
