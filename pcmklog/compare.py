"""Two reports beside each other: a bad start against a good one, last week against today.

What differs is put into tables, each with a title, heads and rows; text and Markdown are views of these.  Findings are
matched by code and node, or by code alone where the nodes of the two bundles have other names, never by time.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from rich.console import Console
from rich.table import Column, Table
from rich.text import Text

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import shorten
from pcmklog.ingest.time.display import parse_display_zone
from pcmklog.model import PcmklogError
from pcmklog.query.data_formats import format_json
from pcmklog.query.examined import Examined
from pcmklog.query.sequences.answer import describe_tables
from pcmklog.query.sequences.views import format_tables_as_markdown, format_tables_as_text
from pcmklog.report import facts, use_report_zone, wording
from pcmklog.report.data.settings_matrix import TOLD
from pcmklog.report.data.step_table.tables import StepTables
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.markdown.markup import escape_markdown
from pcmklog.report.markdown.markup import format_table as as_table
from pcmklog.report.sequences.comparison import compare_sequences
from pcmklog.report.sequences.timing import build_timed_sequence, list_marked_sequences
from pcmklog.state.sequences.record import list_sequences
from pcmklog.store import Store
from pcmklog.words import IN_UTC, shown_in

NOTABLE_DIFFERENCE_S = 1.0  # by which a step took longer or shorter
MOST = 40  # rows of a table in text and Markdown
LEAST_CELLS = 6  # of a column with its gap, however narrow the terminal
SETTINGS = f"""
select file, path, list_sort(list_distinct(list(value))) as found from setting where {TOLD}
group by file, path order by file, path
"""
OWN = compile_lazily(r"(?:name|addr|addr0)$")
PARTS: tuple[tuple[str, str, tuple[str, ...]], ...] = (
    ("counts", "In numbers", ("what", "a", "b")),
    ("versions", "Stacks and releases", ("what", "a", "b")),
    ("configuration", "Configuration", ("file", "path", "a", "b")),
    ("only_a", "Findings only in A", ("code", "severity", "where", "times", "title")),
    ("only_b", "Findings only in B", ("code", "severity", "where", "times", "title")),
    ("both", "Findings in both", ("code", "severity", "where", "a", "b")),
    ("pairs", "Startups and shutdowns compared", ("kind", "a", "b", "result")),
)
"""Key of the comparison -> its title and columns."""

ALIKE = frozenset({"Findings in both", "Startups and shutdowns compared"})
"""Titles of parts that are told though nothing differs."""


class Side(NamedTuple):
    """One of two compared bundles: its report, and its configuration values by file and path."""

    report: Report
    settings: dict[tuple[str, str], list[str]]


def side(report: Report, store: Store) -> Side:
    """Collect the report and the configuration values of an analysed bundle for a comparison."""
    return Side(report, {(row.file, row.path): row.found for row in store.rows(SETTINGS)})


def compare(a: Side, b: Side) -> dict[str, Any]:
    """Return the differences between two bundles, in the shape of the JSON view."""
    same = bool(_names(a.report) & _names(b.report))
    found = [_findings(each.report, same=same) for each in (a, b)]
    matched = _matched(a.report, b.report, same=same)
    return {
        "schema": "pcmklog.compare/1",
        "a": _head(a.report),
        "b": _head(b.report),
        "counts": _differing(_counts(a.report), _counts(b.report)),
        "versions": _differing(_versions(a.report, same=same), _versions(b.report, same=same)),
        "configuration": _configuration(a.settings, b.settings, same=same),
        "only_a": [_told(key, rows) for key, rows in found[0].items() if key not in found[1]],
        "only_b": [_told(key, rows) for key, rows in found[1].items() if key not in found[0]],
        "both": [
            _told(key, rows) | {"a": len(rows), "b": len(found[1][key])}
            for key, rows in found[0].items()
            if key in found[1]
        ],
        "pairs": list(_compared(matched, b.report)),
        "sequences": [_pair(first, second) for first, second in matched if second],
    }


def sequences(report: Report, first: str, second: str) -> dict[str, Any]:
    """Compare two startups, or two shutdowns, of one bundle.

    Raises PcmklogError if one does not exist, or if they are of different kinds.
    """
    known = {str(row["id"]): row for row in list_marked_sequences(report)}
    for name in (first, second):
        if name not in known:
            have = f"it has {', '.join(known)}" if known else "it has none"
            raise PcmklogError(f"There is no startup or shutdown {name} in this bundle; {have}.")
    if known[first]["kind"] != known[second]["kind"]:
        raise PcmklogError(f"{first} is a {known[first]['kind']} and {second} a {known[second]['kind']}.")
    head = _head(report)
    pair = _pair(known[first], known[second], whole=True)
    return {"schema": "pcmklog.compare/1", "a": head, "b": head, "sequences": [pair]}


def tabulate_sequences(done: Examined, report: Report, first: str, second: str) -> dict[str, Any]:
    """Return the keys with the step table of two sequences, which `sequences` has checked."""
    records = {record.name: record for record in list_sequences(done.store)}
    tables = StepTables(done.store, done.findings, done.parts)
    with use_report_zone(report):
        return describe_tables(done.store, [tables.explain(records[first], others=[records[second]])])


def render(compared: Row, fmt: str, width: int = 80) -> str:
    """Format a comparison as `text`, `md` (Markdown) or `json`."""
    if fmt == "json":
        return format_json(compared, indent=2)
    return "\n".join(_markdown(compared) if fmt == "md" else _text(compared, width)) + "\n"


# ---------------------------------------------------------------------- what is compared


def _names(report: Report) -> set[str]:
    return {str(node["name"]) for node in facts.get_rows(report, "nodes")}


def _head(report: Report) -> dict[str, Any]:
    bundle, zone = facts.get_section(report, "bundle"), report.get("display_timezone", IN_UTC.name)
    return {
        **({} if zone == IN_UTC.name else {"display_timezone": zone}),
        "name": bundle.get("name"),
        "span": bundle.get("span"),
        "nodes": sorted(_names(report)),
        "verdict": facts.get_section(report, "postmortem").get("result", ""),
        "status": facts.get_section(report, "verdict").get("status"),
        "unread": facts.describe_incompleteness(report),
        "findings": facts.count_by_severity(report),
    }


def _counts(report: Report) -> dict[str, str]:
    walks = facts.get_rows(report, "sequences")
    told: Counter[str] = Counter()
    told["nodes"] = len(facts.get_rows(report, "nodes"))
    told["memberships"] = len(facts.get_rows(report, "memberships"))
    told["memberships that lost a node"] = sum(bool(row.get("left")) for row in facts.get_rows(report, "memberships"))
    for row in facts.get_rows(report, "fencing"):
        told[f"fencing {row.get('outcome')}"] += 1
    for row in walks:
        told[f"{row['kind']} {row['outcome']}"] += 1
    for severity, number in facts.count_by_severity(report).items():
        told[f"findings: {severity}"] = number
    return {what: str(number) for what, number in told.items()}


def _versions(report: Report, *, same: bool) -> dict[str, str]:
    """Releases by node, or of all nodes together where the nodes have other names."""
    told: dict[str, dict[str, None]] = {"stack": {facts.format_cluster_stack(report): None}}
    for node in facts.get_rows(report, "nodes"):
        for product, version in facts.get_versions(node).items():
            told.setdefault(f"{product} on {node['name']}" if same else product, {})[version] = None
    return {what: ", ".join(sorted(values)) for what, values in told.items()}


def _differing(a: Mapping[str, str], b: Mapping[str, str]) -> list[dict[str, Any]]:
    every = dict.fromkeys((*a, *b))
    return [{"what": what, "a": a.get(what), "b": b.get(what)} for what in every if a.get(what) != b.get(what)]


def _configuration(
    a: Mapping[tuple[str, str], list[str]], b: Mapping[tuple[str, str], list[str]], *, same: bool
) -> list[dict[str, Any]]:
    """Values that differ in files that both have; names and addresses only where the nodes are the same."""
    both = {file for file, _ in a} & {file for file, _ in b}
    return [
        {"file": file, "path": path, "a": _values(a.get((file, path))), "b": _values(b.get((file, path)))}
        for file, path in sorted({*a, *b})
        if file in both and a.get((file, path)) != b.get((file, path)) and (same or not OWN.search(path))
    ]


def _values(found: Sequence[str] | None) -> str | None:
    return None if found is None else ", ".join(found)


def _findings(report: Report, *, same: bool) -> dict[tuple[str, str], list[Row]]:
    found: dict[tuple[str, str], list[Row]] = {}
    for row in facts.get_rows(report, "findings"):
        where = (facts.format_finding_nodes(row) if same else "a node") if row.get("node") else "cluster"
        found.setdefault((str(row["code"]), where), []).append(row)
    return found


def _told(key: tuple[str, str], rows: list[Row]) -> dict[str, Any]:
    worst = min(rows, key=lambda row: facts.rank_severity(facts.get_severity(row)))
    return {
        "code": key[0],
        "severity": facts.get_severity(worst),
        "where": key[1],
        "times": len(rows),
        "title": worst.get("title"),
        "ids": [row.get("id") for row in rows],
    }


def _matched(a: Report, b: Report, *, same: bool) -> list[tuple[Row, Row | None]]:
    """The starts and stops of A, each with that of B which it is compared with.

    They are of one kind and one node, of any where the nodes have other names.  First those with the same outcome find
    each other, the nearest first; then the rest.  What still has none, a second start that failed where B has one
    start, is compared with the nearest though that is taken: it is what differs.
    """
    of_b = list_marked_sequences(b)
    left = {str(row["id"]): row for row in of_b}
    rows, found = list_marked_sequences(a), dict[str, Row]()
    places = [_places(each) for each in (a, b)]

    def gap(row: Row, other: Row) -> float:
        return abs(places[0][str(row["id"])] - places[1][str(other["id"])])

    def likes(row: Row, others: Iterable[Row], *, outcome: bool = False) -> list[tuple[float, Row, Row]]:
        return [
            (gap(row, other), row, other)
            for other in others
            if row["kind"] == other["kind"]
            and (not same or row["node"] == other["node"])
            and (not outcome or row["outcome"] == other["outcome"])
        ]

    for outcome in (True, False):
        every = [pair for row in rows for pair in likes(row, left.values(), outcome=outcome)]
        for _, row, other in sorted(every, key=lambda pair: pair[0]):
            if str(row["id"]) not in found and str(other["id"]) in left:
                found[str(row["id"])] = left.pop(str(other["id"]))
    for row in rows:
        near = min(likes(row, of_b), key=lambda pair: pair[0], default=None)
        if near and str(row["id"]) not in found and near[2]["outcome"] != row["outcome"]:
            found[str(row["id"])] = near[2]
    return [(row, found.get(str(row["id"]))) for row in rows]


def _places(report: Report) -> dict[str, float]:
    """Where in the time of its bundle each start and stop began, in seconds from the bundle's first line."""
    first = (facts.get_section(report, "bundle").get("span") or [None])[0]
    return {
        str(row["id"]): wording.measure_seconds(first, row.get("began") or row.get("ended")) or 0.0
        for row in facts.get_rows(report, "sequences")
    }


def _compared(matched: Sequence[tuple[Row, Row | None]], b: Report) -> Iterator[dict[str, Any]]:
    """A row for each start and stop of both bundles: which was compared with which, and how many steps differ."""
    for row, other in matched:
        yield _row(row, other)
    taken = {str(other["id"]) for _, other in matched if other}
    for row in facts.get_rows(b, "sequences"):
        if str(row["id"]) not in taken:
            yield _row(None, row)


def _row(a: Row | None, b: Row | None) -> dict[str, Any]:
    told = [_named(_sequence(row)) if row else None for row in (a, b)]
    alike = _pair(a, b)["steps"] if a and b else ()
    differ = f"{wording.format_count(len(alike), 'step')} differ" if len(alike) != 1 else "1 step differs"
    return {
        "kind": (a or b or {}).get("kind"),
        "a": told[0],
        "b": told[1],
        "result": "no counterpart in the other bundle" if not (a and b) else differ if alike else "alike",
    }


def _pair(a: Row, b: Row, *, whole: bool = False) -> dict[str, Any]:
    """Two sequences step by step: seconds since the step before; of all steps, or of those that differ."""
    rows: list[dict[str, Any]] = []
    for step, (first, second) in compare_sequences([build_timed_sequence(a), build_timed_sequence(b)]).rows:
        faults = {which: cell.words for which, cell in (("a", first), ("b", second)) if cell.is_fault}
        lacks = None if first.row and second.row else "b" if first.row else "a" if second.row else "both"
        is_slower = abs((first.gap or 0.0) - (second.gap or 0.0)) >= NOTABLE_DIFFERENCE_S
        differs = lacks in ("a", "b") or is_slower or first.is_fault != second.is_fault
        if differs or (whole and (faults or not lacks)):
            rows.append({"step": step, "a": first.gap, "b": second.gap, "lacks": lacks, "faults": faults})
    return {"kind": a["kind"], "a": _sequence(a), "b": _sequence(b), "steps": rows}


def _sequence(row: Row) -> dict[str, Any]:
    length = wording.measure_seconds(row.get("began"), row.get("ended"))
    named = {name: row.get(name) for name in ("id", "node", "stack", "began", "outcome")}
    return named | {"seconds": None if length is None else round(length, 3)}


# ---------------------------------------------------------------------- views


def _tables(compared: Row) -> Iterator[tuple[str, tuple[str, ...], list[tuple[str, ...]]]]:
    """Title, heads and rows of what differs; parts without a row are left out."""
    for key, title, heads in PARTS:
        rows = [tuple(_cell(row[head]) for head in heads) for row in compared.get(key) or ()]
        if rows:
            yield title, heads, rows
    for pair in compared["sequences"]:
        rows = [(row["step"], _seconds(row, "a"), _seconds(row, "b")) for row in pair["steps"]]
        title = f"{pair['kind']}: A {_named(pair['a'])}; B {_named(pair['b'])}"
        if rows or pair["a"]["outcome"] != pair["b"]["outcome"]:
            yield title, ("step, seconds after the previous one", "a", "b"), rows


def _differ(compared: Row) -> bool:
    """Whether there is more than what both have."""
    return any(title not in ALIKE for title, _, _ in _tables(compared)) or any(
        row["result"] != "alike" for row in compared.get("pairs") or ()
    )


def _named(sequence: Row) -> str:
    took = wording.format_exact_duration(sequence["seconds"])
    return f"{sequence['id']} of {sequence['node']} {sequence['outcome']}, {took}"


def _seconds(row: Row, which: str) -> str:
    seconds = None if row[which] is None else f"{row[which]:.3f}"
    return ", ".join(filter(None, (seconds, row.get("faults", {}).get(which)))) or "not logged"


def _cell(value: object) -> str:
    return wording.UNKNOWN if value is None else wording.flatten_text(str(value))


def _heads(compared: Row) -> Iterator[str]:
    for letter in ("a", "b"):
        head = compared[letter]
        zone = parse_display_zone(head.get("display_timezone"))
        with shown_in(zone):
            stretch = wording.format_short_range(*(head.get("span") or (None, None)))
        yield f"{letter.upper()}: {head['name']}, {stretch} {zone.name}; {', '.join(head['nodes'])}; {head['verdict']}"
        if unread := head.get("unread"):
            yield f"{letter.upper()}: {unread}"


def _text(compared: Row, width: int) -> Iterator[str]:
    for line in _heads(compared):
        yield from _lay_out([(wording.flatten_text(line),)], width)
    yield from format_tables_as_text(compared, width)
    for title, heads, rows in _tables(compared):
        yield ""
        yield from _lay_out([(title,)], width)
        if rows:
            yield from (f"  {line}" for line in _lay_out([heads, *rows[:MOST]], width - 2))
        if len(rows) > MOST:
            yield f"  ... and {len(rows) - MOST} more, see --format json"
    if not _differ(compared):
        yield ""
        yield "No differences."


def _lay_out(rows: Sequence[tuple[str, ...]], width: int) -> list[str]:
    """Return the lines of a table of this width, in which long cells are wrapped and nothing is cut."""
    table = Table.grid(*(Column(overflow="fold") for _ in rows[0]), padding=(0, 2))
    for row in rows:
        table.add_row(*map(Text, row))
    lines = Console(width=max(width, LEAST_CELLS * len(rows[0]))).render_lines(table, pad=False)
    return ["".join(piece.text for piece in line).rstrip() for line in lines]


def _markdown(compared: Row) -> Iterator[str]:
    yield "# Two bundles compared" if "pairs" in compared else "# Two sequences compared"
    for line in _heads(compared):
        yield f"\n{escape_markdown(line)}"
    yield from (f"\n{block}" for block in format_tables_as_markdown(compared))
    for title, heads, rows in _tables(compared):
        yield f"\n## {escape_markdown(title)}"
        if rows:
            yield "\n" + as_table(heads, ([escape_markdown(shorten(cell, 300)) for cell in row] for row in rows[:MOST]))
        if len(rows) > MOST:
            yield f"\n*… and {len(rows) - MOST} more.*"
    if not _differ(compared):
        yield "\nNo differences."
