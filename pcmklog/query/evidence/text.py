"""Print the evidence as plain text of a limited size: the entries are ranked already, and the last ones give way."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import get_args

from pcmklog.common.text_fit import shorten
from pcmklog.query.evidence.types import EvidenceLists, ListName, UnrankedLists, UnrankedRow
from pcmklog.report.data.postmortem.types import LeadRow
from pcmklog.report.wording import flatten_text, format_timestamp
from pcmklog.words import list_first

SIZE, SMALLEST = 16_000, 2_000  # bytes
LISTS: tuple[ListName, ...] = get_args(ListName)
HEADINGS: Mapping[ListName, str] = {
    "changed": "Changes and commands",
    "differs": "Differences between the nodes or from the last boot",
    "new": "Unusual log messages",
    "stands": "Configuration and state",
}
SUBJECTS: Mapping[ListName, str] = {
    "changed": "changes",
    "differs": "differences",
    "new": "unusual log messages",
    "stands": "relevant settings",
}
FIRST_ENTRIES = 5  # of each list get room before any other, and are not shortened
LONGEST, SHORTENED = 2_000, 280  # characters of a line in the first entries, and in the others
SUMMARY_SHARE = 3  # the summary takes at most a third
BYTES_PER_RULED_OUT = 2_500  # of the whole text
BYTES_PER_LATER_ACT = 1100
MAX_INCIDENTS = 6
BRIEF_SIZE = 8_000  # bytes
LISTS_SHARE, LISTS_SHARE_WITH_CAUSE = 0.3, 0.2  # of a brief text
BRIEF_SUMMARY_LIMIT = 0.75  # of the text; a brief summary is fitted already, so this only cuts a very long opening

TIMELINE_SHARE, COMMANDS_SHARE, LOG_SHARE = 0.22, 0.08, 0.16  # of the text
HEADINGS_SIZE = 320  # bytes
MAX_TEXT = 200  # characters


def fit_evidence(found: EvidenceLists, size: int, bundle: str, *, brief: bool = False) -> EvidenceLists:
    """Return the evidence with the entries that `render_evidence` prints in `size` bytes."""
    summary_room = int(size * BRIEF_SUMMARY_LIMIT) if brief else size // SUMMARY_SHARE
    fitted: EvidenceLists = {**found, "summary": _cut_summary(found["summary"], summary_room)}
    fitted["ruled_out"] = found.get("ruled_out", [])[: size // BYTES_PER_RULED_OUT]
    fitted["no_link"] = found.get("no_link", [])[: size // BYTES_PER_RULED_OUT - len(fitted["ruled_out"])]
    fitted["afterwards"] = found.get("afterwards", [])[: size // BYTES_PER_LATER_ACT]
    if brief:
        fitted["no_link"] = []  # the list of changes has the same entries
        fitted["afterwards"] = fitted["afterwards"][: size // BYTES_PER_RULED_OUT]
    writer = _BriefWriter(found, bundle) if brief else _Writer(found, bundle)
    empty: EvidenceLists = {**fitted, "changed": [], "differs": [], "new": [], "stands": []}
    empty.pop("unranked", None)
    empty["left_out"] = {name: len(found[name]) for name in LISTS if found[name]}
    room = size - _measure("\n".join(writer.write_all(empty))) - 4 * len(LISTS) - 1
    if unranked := found.get("unranked"):
        fitted["unranked"] = _fit_unranked(unranked, found["at"], room, size)
        room -= _measure("\n".join(_write_unranked(fitted["unranked"], found["at"]))) + 1
        entries_shown = (*fitted["unranked"]["timeline"], *fitted["unranked"]["commands"])
        listed = {f"{row['file']}:{row['line']}" for row in entries_shown}
        found = {**found, "changed": [row for row in found["changed"] if row["source"] not in listed]}
    if brief:
        room = min(room, int(size * (LISTS_SHARE_WITH_CAUSE if found.get("has_cause") else LISTS_SHARE)))
    counts, full = dict.fromkeys(LISTS, 0), set()
    entries = ((place, name, row) for name in LISTS for place, row in enumerate(found[name]))
    for place, name, row in sorted(
        entries, key=lambda entry: (min(entry[0], FIRST_ENTRIES), -entry[2]["score"], entry[0])
    ):
        if name not in full and (needed := _measure("\n".join(writer.write_row(place, row))) + 1) <= room:
            room, counts[name] = room - needed, counts[name] + 1
        else:
            full.add(name)
    for name in LISTS:
        fitted[name] = found[name][: counts[name]]
    fitted["left_out"] = {name: len(found[name]) - counts[name] for name in LISTS if name in full}
    return fitted


def render_evidence(found: EvidenceLists, size: int = SIZE, bundle: str = "BUNDLE", *, brief: bool = False) -> str:
    """Return the text in the bound time zone; `bundle` is how the commands in it name the input."""
    writer = _BriefWriter(found, bundle) if brief else _Writer(found, bundle)
    return "\n".join(writer.write_all(fit_evidence(found, size, bundle, brief=brief))) + "\n"


class _Writer:
    """Writes the lines; citations leave out the folder that all of them share."""

    longest_first = LONGEST

    def __init__(self, found: EvidenceLists, bundle: str) -> None:
        self._at, self._bundle = found["at"], bundle
        rows = [row for name in LISTS for row in found[name]]
        files = [
            *(row["source"] for row in rows if row["source"]),
            *(line["file"] for row in rows for line in row["lines"]),
        ]
        nodes = {row["node"] for row in rows}
        tops = {file.partition("/")[0] for file in files}
        is_shared = len(tops) == 1 and tops.isdisjoint(nodes) and all(file.count("/") > 1 for file in files)
        self._folder = f"{tops.pop()}/" if is_shared else ""

    def write_all(self, found: EvidenceLists) -> Iterator[str]:
        """Yield the whole text."""
        opening = found["summary"].rstrip() or flatten_text(found.get("unread", ""))  # a summary begins with that
        yield from (opening, "") if opening else ()
        yield _write_title(found)
        for name in LISTS:
            total = len(found[name]) + found["left_out"].get(name, 0)
            if total:
                yield from ("", f"# {HEADINGS[name]} ({len(found[name])} of {total})")
                yield from (line for place, row in enumerate(found[name]) for line in self.write_row(place, row))
        if unranked := found.get("unranked"):
            yield from _write_unranked(unranked, self._at)
        if later := found.get("afterwards"):
            yield from ("", "# Actions after the failure", *(f"- {_shorten(text, SHORTENED)}" for text in later))
        if ruled_out := found["ruled_out"]:
            yield from ("", "# Ruled out", *(f"- {_shorten(text, SHORTENED)}" for text in ruled_out))
        if no_link := found["no_link"]:
            yield from ("", "# No link found", *(f"- {_shorten(text, SHORTENED)}" for text in no_link))
        if ruled_out or no_link:
            yield "These entries keep their rank above, because pcmklog can test only what the bundle contains."
        yield from ("", *self._write_notes(found))

    def write_row(self, place: int, row: LeadRow) -> Iterator[str]:
        """Yield an entry, and the lines below it."""
        longest = self.longest_first if place < FIRST_ENTRIES else SHORTENED
        time = format_timestamp(row["at"], self._at).partition(".")[0] if row["at"] else ""
        source = (row["source"] or "").removeprefix(self._folder)
        parts = (
            f"{place + 1}.",
            time,
            row["node"],
            _shorten(row["text"], longest),
            row["remarks"] and f"({row['remarks']})",
        )
        yield flatten_text(" ".join(filter(None, parts))) + f"  {flatten_text(source)}" * bool(source)
        last = source.rpartition(":")[0]
        for line in row["lines"]:
            file = line["file"].removeprefix(self._folder)
            yield f"    {flatten_text(file) * (file != last)}:{line['line']}  {_shorten(line['text'], longest)}"
            last = file

    def _write_notes(self, found: EvidenceLists) -> Iterator[str]:
        if empty := [name for name in LISTS if not found[name] and name not in found["left_out"]]:
            yield f"pcmklog found no {' and no '.join(SUBJECTS[name] for name in empty)}."
        yield from found["limits"]
        if count := sum(found["left_out"].values()):
            yield f"The lists omit {count:,} less relevant entries. To see all, add `--format json`."
        if others := found["other_incidents"]:
            names = list_first(others, MAX_INCIDENTS)
            yield f"To see another incident ({names}), run `pcmklog evidence {self._bundle} {others[0]}`"
        if found["about"] == "end":
            yield f"If a service failed, give the time: `pcmklog evidence {self._bundle} --around '<time>'`"
        if len(empty) < len(LISTS):
            yield f"To see the lines around a citation, run `pcmklog show {self._bundle} FILE:LINE`"
            yield f"To add your conclusion to the reports, run `pcmklog notes {self._bundle}`"


class _BriefWriter(_Writer):
    """Writes shorter entries, and only the notes that are specific to this bundle."""

    longest_first = SHORTENED

    def _write_notes(self, found: EvidenceLists) -> Iterator[str]:
        yield "The ranked lists do not repeat what another section quotes."
        yield from found["limits"]
        if found["left_out"]:
            yield "To see the entries that were left out, raise `--size`."
        if others := found["other_incidents"]:
            yield f"For the evidence on another incident ({list_first(others, MAX_INCIDENTS)}), add its id."
        if found["about"] == "end":
            yield "If a service failed, add `--around '<time>'`."


def _write_title(found: EvidenceLists) -> str:
    at, until = (format_timestamp(time).partition(".")[0] for time in (found["at"], found["until"]))
    if found["at"] is None:
        about = "logs without times"
    elif found["about"] == "span":
        about = f"{at} to {until}"
    else:
        about = f"the end of the logs, {until}" if found["about"] == "end" else f"{found['about']}, from {at}"
    return f"Evidence for {about} ({found['zone']}), ranked by relevance, rarity and time. No entry is a proven cause."


def _shorten(text: str, longest: int) -> str:
    """Return a text as one line; a long one loses its middle, for the reason often stands at the end."""
    flat = " ".join(flatten_text(text).split())
    return flat if len(flat) <= longest else f"{flat[: longest * 2 // 3]} [...] {flat[-longest // 3 :]}"


def _cut_summary(summary: str, room: int) -> str:
    if _measure(summary) <= room:
        return summary
    return (
        summary.encode(errors="replace")[:room].decode(errors="ignore").rpartition("\n")[0]
        + "\n(For the full summary, run `pcmklog analyze`.)"
    )


def _measure(text: str) -> int:
    return len(text.encode(errors="replace"))


def _fit_unranked(lists: UnrankedLists, at: str | None, room: int, size: int) -> UnrankedLists:
    """Return the rows that fit into `room` bytes of a text of `size` bytes.

    The timeline keeps its key entries first, and the other lists keep the rows that are nearest to the failure `at`.
    """
    room -= HEADINGS_SIZE
    timeline, commands, log = lists["timeline"], lists["commands"], lists["log"]
    by_importance = sorted(range(len(timeline)), key=lambda place: not timeline[place].get("is_key"))
    timeline = _keep_rows(timeline, by_importance, at, min(room, int(size * TIMELINE_SHARE)))
    room -= sum(_measure_row(row, at) for row in timeline)
    earlier = sum((row["at"] or "") <= (at or "") for row in commands)
    by_nearness = sorted(range(len(commands)), key=lambda place: abs(place - earlier + 0.5))
    commands = _keep_rows(commands, by_nearness, at, min(room, int(size * COMMANDS_SHARE)))
    room -= sum(_measure_row(row, at) for row in commands)
    log = _keep_rows(log, reversed(range(len(log))), at, min(room, int(size * LOG_SHARE)))
    return {**lists, "timeline": timeline, "commands": commands, "log": log}


def _write_unranked(lists: UnrankedLists, at: str | None) -> Iterator[str]:
    """Yield the lines of the lists.  `at` is the time whose day needs no date."""
    timeline, commands = lists["timeline"], lists["commands"]
    if lists["timeline_count"]:
        yield from ("", f"# Timeline ({_describe_extent(len(timeline), lists['timeline_count'])})")
        yield from (_write_row(row, at) for row in timeline)
    if lists["command_count"]:
        extent = _describe_extent(len(commands), lists["command_count"])
        yield from ("", f"# Other commands and changes on the cluster ({extent}, from a day before)")
        yield from (_write_row(row, at) for row in commands)
    if len(timeline) < lists["timeline_count"] or len(commands) < lists["command_count"]:
        yield "To see all entries, run `pcmklog timeline`."
    if log := lists["log"]:
        yield from ("", "# The last log lines up to the first failure (all programs except Pacemaker)")
        yield from (_write_row(row, at) for row in log)


def _describe_extent(shown: int, count: int) -> str:
    return f"all {count}" if shown == count else f"{shown} of {count}"


def _keep_rows(rows: Sequence[UnrankedRow], priorities: Iterable[int], at: str | None, room: int) -> list[UnrankedRow]:
    """Return the rows that fit, in their order.  `priorities` are their places, the most important first."""
    kept: list[int] = []
    for place in priorities:
        room -= _measure_row(rows[place], at)
        if room < 0:
            break
        kept.append(place)
    return [rows[place] for place in sorted(kept)]


def _measure_row(row: UnrankedRow, at: str | None) -> int:
    return _measure(_write_row(row, at)) + 1


def _write_row(row: UnrankedRow, at: str | None) -> str:
    time = format_timestamp(row["at"], at).partition(".")[0] if row["at"] else "undated"
    citation = f"{row['file']}:{row['line']}"
    if row["node"] and not citation.startswith(f"{row['node']}/"):
        citation = f"{row['node']} {citation}"
    return flatten_text(f"{time} {citation} {shorten(row['text'], MAX_TEXT)}")
