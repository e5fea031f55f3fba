"""What every view tells in the same words: the nodes, what was checked and what was not."""

import shlex
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from pcmklog.bundle.unread import NoteFields, select_unread_logs, summarize_incompleteness
from pcmklog.model import INTERNAL_ERROR, ONLY_QUOTED, SEVERITIES
from pcmklog.report import wording
from pcmklog.report.data.types import Report as Report  # noqa: PLC0414 - the views import it from here
from pcmklog.state.sequences.record import BAD_OUTCOMES
from pcmklog.words import format_node, join_first

Row = Mapping[str, Any]

ESTIMATED = ", estimated from its messages"

NAMED = 8
"""A list of nodes longer than this is cut."""

OPTIONS = {
    1: "Corosync plugin, ver: 0",
    2: "Corosync plugin, ver: 1 + pacemakerd",
    3: "CMAN + pacemakerd",
    4: "Corosync quorum + pacemakerd",
}
"""The four ways to run Pacemaker on Corosync, as its announcement of the master control process counts them."""

OTHERS = {"proxmox": "Proxmox VE", "heartbeat": "Heartbeat", "remote": "pacemaker_remoted"}
PACEMAKER = frozenset({"mcp", "cib", "fencer", "executor", "attrd", "scheduler", "controller"})
"""The roles of its daemons."""


class StartStopSummary(NamedTuple):
    """How often a node started and stopped, and how its last start or stop ended."""

    starts: str
    stops: str
    last: str
    well: bool
    is_complete: bool


NEXT_START_S = 120.0  # from an attempt to start that failed to the next


def get_rows(report: Row, key: str) -> list[Row]:
    """Return the list under a key of the report; an empty one if it is absent or null."""
    return list(report.get(key) or ())


def get_section(report: Row, key: str) -> Row:
    """Return the dictionary under a key of the report; an empty one if it is absent or null."""
    return report.get(key) or {}


def get_severity(finding: Row) -> str:
    """Return the severity of a finding, or `info` if it is not a valid one."""
    named = str(finding.get("severity"))
    return named if named in SEVERITIES else "info"


def rank_severity(name: str) -> int:
    """Return a sort key that puts the most severe level first."""
    return -SEVERITIES.index(name)


def count_by_severity(report: Row) -> dict[str, int]:
    """Count the findings by severity, the worst first, without zeros; not those before the time range of the report."""
    earlier = get_section(report, "window").get("causes") or ()
    found = Counter(get_severity(one) for one in get_rows(report, "findings") if one.get("id") not in earlier)
    return {name: found[name] for name in reversed(SEVERITIES) if found[name]}


def format_severity_counts(report: Row) -> str:
    """Format the numbers of findings: `2 critical, 1 error, 3 warnings`."""
    return ", ".join(_tallied(name, number) for name, number in count_by_severity(report).items())


def is_only_quoted(finding: Row) -> bool:
    """Return whether a finding quotes a line and claims nothing, so that no text of its rule applies."""
    return finding.get("variant") == ONLY_QUOTED


def describe_incompleteness(report: Row) -> str:
    """Return what failed inside pcmklog and which logs could not be read; nothing if neither happened."""
    return summarize_incompleteness(_list_notes(report))


def has_unread_logs(report: Row) -> bool:
    """Return whether a file or archive that may hold a log could not be read to its end."""
    return bool(select_unread_logs(_list_notes(report)))


def _list_notes(report: Row) -> list[NoteFields]:
    return [(row.get("code") or "", row.get("path") or "", row.get("text") or "") for row in get_rows(report, "unread")]


def list_internal_errors(report: Row) -> list[Row]:
    """Return the notes on the parts of the analysis that raised an exception."""
    return [row for row in get_rows(report, "unread") if row.get("code") == INTERNAL_ERROR]


def has_whole_logs(report: Row) -> bool:
    """Return whether the input has logs from which nobody has picked lines, so that silence in them is evidence."""
    return not (is_excerpt(report) or has_no_logs(report))


def is_excerpt(report: Row) -> bool:
    """Return whether the input is a few lines that somebody chose."""
    return bool(get_section(report, "bundle").get("is_excerpt"))


def has_no_logs(report: Row) -> bool:
    """Return whether only configuration and command output were read."""
    sources = get_rows(report, "sources")
    has_files = bool(sources or report.get("sources_left_out"))
    return has_files and all(row.get("role") not in ("log", None) for row in sources)


def capitalize_sentence(text: object) -> str:
    """Capitalize the first word of a text, unless it is a path or a host name."""
    words = str(text)
    return words[:1].upper() + words[1:] if words.partition(" ")[0].isalpha() else words


def format_finding_nodes(finding: Row) -> str:
    """Return the node or nodes that a finding concerns, or `cluster`."""
    if finding.get("node"):
        return format_node(finding["node"])
    return join_names(map(format_node, finding.get("nodes") or ())) or "cluster"


def join_names(names: Iterable[str]) -> str:
    """Join names with commas, shortening a long list with `and 3 more`."""
    return join_first([*names], NAMED)


def describe_time_range(report: Report) -> str:
    """Describe the requested part of the bundle and how much lies outside it; return "" for the whole bundle."""
    asked = get_section(report, "window")
    if not asked:
        return ""
    times = f"{wording.format_short_range(asked.get('since'), asked.get('until'), None)} {wording.get_zone_name()}"
    service = f"the service {asked['service']}" if asked.get("service") else ""
    scope = " and ".join(filter(None, (asked.get("since") and f"the time range {times}", service)))
    if asked.get("incident"):
        scope = f"incident {asked['incident']}"
    counts = get_section(asked, "outside")
    outside = [wording.format_count(number, key[:-1]) for key, number in counts.items() if number]
    rest = f". It leaves out {' and '.join(outside)}" if outside else ""
    return f"This report covers only {scope}{rest}"


def is_fencing(finding: Row) -> bool:
    """Return whether a finding is about the fencing of a node."""
    return finding.get("code") == "FEN601"


def is_clock_correction(finding: Row) -> bool:
    """Return whether a finding says why the times of the report differ from those in the lines of a node."""
    return finding.get("code") in ("CLK901", "CLK902") and finding.get("severity") != "info"


def is_log_gap(finding: Row) -> bool:
    """Return whether a finding is about a time that a log lacks."""
    return finding.get("code") == "LOG002"


def format_location(evidence: Row) -> str:
    """Return the location of an evidence line as `file:line`."""
    line = evidence.get("line")
    return f"{evidence.get('file') or '?'}:{line}" if line is not None else str(evidence.get("file") or "?")


def get_first_evidence(finding: Row) -> Row | None:
    """Return the first, and strongest, evidence line of a finding."""
    return next(iter(finding.get("evidence") or ()), None)


def count_starts_and_stops(report: Report, node: object) -> StartStopSummary:
    """Count the starts and stops of a node."""
    sequences = [row for row in get_rows(report, "sequences") if row.get("node") == node]
    starts, stops = _told(sequences, "startup"), _told(sequences, "shutdown")
    if not sequences:
        return StartStopSummary(starts, stops, wording.UNKNOWN, well=False, is_complete=False)
    last = max(sequences, key=_ended)
    ending = f"{last.get('kind')} {name_outcome(last.get('outcome'), get_rows(last, 'faults'))}"
    return StartStopSummary(starts, stops, ending, not is_faulty_sequence(last), last.get("outcome") == "complete")


def get_versions(node: Row, estimated: str = ESTIMATED) -> dict[str, str]:
    """Return the software versions of a node by product; `estimated` follows those that are not exact."""
    told = get_section(node, "versions")
    releases = get_section(node, "releases")
    ranges = {name: (releases.get(name) or {}).get("range") for name in releases if not told.get(name)}
    return {name: str(value) for name, value in told.items() if value} | {
        name: f"{range_}{estimated}" for name, range_ in ranges.items() if range_
    }


def format_cluster_name(report: Report) -> str:
    """Return the cluster's name, or the number of clusters; fall back to the bundle's name."""
    several = get_rows(report, "clusters")
    if several:
        return wording.format_count(len(several), "cluster")
    return str(get_section(report, "cluster").get("name") or get_section(report, "bundle").get("name") or "Cluster")


def format_cluster_stack(report: Report) -> str:
    """Return the display name of the cluster's software stack."""
    cluster = get_section(report, "cluster")
    named = str(cluster.get("stack") or "")
    if named == "cman" and not _has_pacemaker(report):
        return "CMAN"
    option = OPTIONS.get(cluster.get("option") or 0)
    several = sorted({str(node["stack"]) for node in get_rows(report, "nodes") if node.get("stack")})
    shown = (row.get("stack") for row in reversed(get_rows(report, "snapshots")))  # the plugin, whose mode they omit
    mixed = (
        f"mixed stacks: {' and '.join(several)}" if len(several) > 1 else next(filter(None, shown), "stack not known")
    )
    return option or OTHERS.get(named, named or mixed)


def _has_pacemaker(report: Report) -> bool:
    """Whether anything in the bundle shows Pacemaker; CMAN runs rgmanager too."""
    return any(get_versions(node).get("pacemaker") for node in get_rows(report, "nodes")) or any(
        process.get("role") in PACEMAKER for process in get_rows(report, "processes")
    )


def format_product_name(named: str) -> str:
    """Return the name of a product as its makers spell it: `CMAN`, `Pacemaker`."""
    return "CMAN" if named == "cman" else named.capitalize()


def list_members(report: Report) -> list[Row]:
    """Return the nodes without those that were removed from the cluster, or are only another node's alias."""
    return [node for node in get_rows(report, "nodes") if not (node.get("removed") or node.get("is_alias"))]


def format_releases(report: Report) -> str:
    """List each product of the cluster with the releases that its nodes run."""
    found: dict[str, dict[str, None]] = {}
    for node in list_members(report):
        for name, version in get_versions(node).items():
            if name != "feature_set":
                found.setdefault(format_product_name(name), {})[version] = None
    return ", ".join(f"{name} {_join_releases(known)}" for name, known in found.items()) or "not known"


def _join_releases(versions: Collection[str]) -> str:
    """Name the stated releases and then the estimated ones, without an estimate that only repeats another."""
    stated = [one for one in versions if not one.endswith(ESTIMATED)]
    ranges = [one.removesuffix(ESTIMATED) for one in versions if one.endswith(ESTIMATED)]
    repeats = {*stated, *(f"{one} or later" for one in (*stated, *ranges))}
    estimated = [one for one in ranges if one not in repeats]
    return " and ".join((*stated, *estimated)) + ESTIMATED * bool(estimated)


def format_bundle_kind(report: Report) -> str:
    """Return the kind of bundle: `crm_report`, or `log files` if no tool made it."""
    named = str(get_section(report, "bundle").get("kind") or "kind not known")
    return "log files" if named == "logs" else named


def format_clock_offset(node: Row) -> str:
    """Format a node's clock offset: `+3.200 s`, `unknown`, or `reference` for the reference clock."""
    clock = get_section(node, "clock")
    if clock.get("offset_s") is None:
        return "unknown" if clock.get("reference") else wording.UNKNOWN
    if clock.get("reference") == node.get("name"):
        return "reference"
    return f"{clock['offset_s']:+.3f} s"


def format_file_notes(source: Row) -> str:
    """Return the remarks on an input file: its note, its continued and unrecognised lines, and its date."""
    more = {"continued": "continue the line before", "unknown": "not recognised"}
    told = [str(source["note"])] if source.get("note") else []
    told += [f"{wording.format_count(source[key], 'line')} {words}" for key, words in more.items() if source.get(key)]
    told += [f"of {wording.format_second(source['at'])}"] if source.get("at") else []
    return "; ".join(told)


def format_percentage(part: float | None, whole: float | None) -> str:
    """Format a ratio as `98.4 %`, never rounding up to `100 %`."""
    if not whole or part is None:
        return wording.UNKNOWN
    percent = 100 * part / whole
    return "100 %" if part >= whole else f"{min(percent, 99.9):.1f} %"


def describe_coverage(report: Report) -> list[str]:
    """Return sentences on what was read and how many rules were applied."""
    bundle, told = get_section(report, "bundle"), []
    if bundle.get("lines"):
        logs = [row for row in get_rows(report, "sources") if row.get("role") == "log"]
        parsed = sum((row.get("parsed") or 0) + (row.get("continued") or 0) for row in logs)
        total = sum(row.get("lines") or 0 for row in logs)
        known = f", {format_percentage(parsed, total)} of the log lines parsed" if total else ""
        lines, files = (
            wording.format_count(bundle["lines"], "line"),
            wording.format_count(bundle.get("files") or 0, "file"),
        )
        told.append(f"{lines} in {files} read{known}")
    nodes = [str(node.get("name")) for node in get_rows(report, "nodes")]
    told.append(f"{wording.format_count(len(nodes), 'node')}: {join_names(nodes) or 'none recognised'}")
    if not has_no_logs(report):
        told.append(_sequences(report))
    rules = get_section(report, "rules")
    skipped = {row.get("code") for row in get_rows(report, "not_checked") if not row.get("node")} & rules.keys()
    if rules:
        more = f"; {len(skipped)} more had no matching log lines" if skipped else ""
        told.append(f"{wording.format_count(len(rules) - len(skipped), 'rule')} applied{more}")
    return told


def group_skipped_rules(report: Report) -> list[tuple[str, str, list[str]]]:
    """Group the skipped rules as (reason, node, rule codes)."""
    found: dict[tuple[str, str], list[str]] = {}
    for row in get_rows(report, "not_checked"):
        key = str(row.get("reason") or wording.UNKNOWN), str(row.get("node") or "all nodes")
        found.setdefault(key, []).append(str(row.get("code")))
    return [(why, node, codes) for (why, node), codes in found.items()]


def _tallied(name: str, number: int) -> str:
    return wording.format_count(number, name) if name in {"error", "warning"} else f"{number:,} {name}"


def has_open_error(report: Report, sequence: Row) -> bool:
    """Return whether the node of a startup or shutdown logged an unexplained error in it, or shortly before."""
    began, ended = sequence.get("began"), sequence.get("ended")
    own = (
        row["at"] for row in get_rows(report, "open_lines") if row.get("at") and sequence.get("node") in row["nodes"]
    )
    return any((wording.measure_seconds(at, began) or 0) <= NEXT_START_S and at <= (ended or began or "") for at in own)


def _sequences(report: Report) -> str:
    found = get_rows(report, "sequences")
    if not found:
        return "no startup or shutdown in these logs"
    outcomes = [sequence.get("outcome") for sequence in found if not is_faulty_sequence(sequence)]
    verdict = "completed" if any(has_open_error(report, sequence) for sequence in found) else "without problems"
    cut = outcomes.count("cut off")
    unfinished = f", {cut:,} not finished when the log ends" if cut else ""
    total = wording.format_count(len(found), "startup or shutdown sequence")
    good = f", {len(outcomes) - cut:,} {verdict}" if len(outcomes) > cut else ""
    return f"{total}{good}{unfinished}"


def name_outcome(outcome: str | None, faults: Sequence[object]) -> str:
    """Return the outcome of a sequence for a reader: one that sounds harmless is "faulty" beside a fault."""
    return "faulty" if faults and outcome in ("complete", "cut off") else outcome or "unknown"


def is_faulty_sequence(sequence: Row) -> bool:
    """Return whether a startup or shutdown went wrong: by its outcome, its deviations, or a finding that marks it."""
    return sequence.get("outcome") in BAD_OUTCOMES or bool(sequence.get("deviations") or sequence.get("faults"))


def _told(mine: list[Row], kind: str) -> str:
    some = [sequence for sequence in mine if sequence.get("kind") == kind]
    failed = sum(map(is_faulty_sequence, some))
    return f"{len(some)} ({failed} bad)" if failed else str(len(some))


def _ended(sequence: Row) -> str:
    return str(sequence.get("ended") or sequence.get("began") or "")


def quote_inputs(report: Report) -> str:
    """Return the input as the argument of a command; a placeholder for several."""
    bundle = get_section(report, "bundle")
    name = str(bundle.get("name") or "")
    is_usable = name and name.isprintable() and "`" not in name and bundle.get("inputs", 1) == 1
    return shlex.quote(name) if is_usable else "<bundle>"


def get_incident_title(report: Report, incident: Row, *, has_date: bool = True) -> str:
    """Return the headline of a row of `incidents`; beside notes, which may reject its cause, only the event."""
    if "case_notes" in report and "event" in incident:
        date = f"{wording.format_timestamp(incident['began'])[:10]}: " if has_date and incident["began"] else ""
        return f"{date}{incident['event']}"
    return str(incident["title" if has_date else "sentence"])


def has_plan(report: Report, incident: str) -> bool:
    """Return whether the post-mortem has steps for an incident."""
    return any(told["id"] == incident and told["actions"] for told in report.get("postmortem", {}).get("incidents", ()))


def get_advice(finding: Row) -> str:
    """Return the advice of a finding as views show it."""
    return str(finding.get("advice_left", finding.get("advice")) or "")
