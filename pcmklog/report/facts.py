"""What every view tells in the same words: the verdict, the nodes, what was checked and what was not."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from pcmklog.model import SEVERITIES, UNREAD_CIB
from pcmklog.report import wording
from pcmklog.report.data.types import Report as Report  # noqa: PLC0414 - the views import it from here
from pcmklog.words import join_first

Row = Mapping[str, Any]

ESTIMATED = ", estimated from its messages"
STACKS = {"plugin-v0": 1, "plugin-v1": 2, "cman": 3, "corosync": 4}
BAD_OUTCOMES = frozenset({"incomplete", "failed", "refused", "killed", "crashed"})

CLUSTER_FILES = ("corosync.conf", "cluster.conf", "cib.xml", "ha.cf")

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


class Lives(NamedTuple):
    """How often a node started and stopped, and how its last sequence ended."""

    starts: str
    stops: str
    last: str
    well: bool


def rows(report: Row, key: str) -> list[Row]:
    """Give a list of the report that may be absent or null."""
    return list(report.get(key) or ())


def inner(report: Row, key: str) -> Row:
    """Give an object of the report that may be absent or null."""
    return report.get(key) or {}


def severity(finding: Row) -> str:
    """Give the severity of a finding, `info` for one we do not know."""
    named = str(finding.get("severity"))
    return named if named in SEVERITIES else "info"


def rank_severity(name: str) -> int:
    """Return a sort key that puts the gravest severity first."""
    return -SEVERITIES.index(name)


def counts(report: Row) -> dict[str, int]:
    """Count the findings by severity, the worst first, without zeros."""
    found = Counter(severity(finding) for finding in rows(report, "findings"))
    return {name: found[name] for name in reversed(SEVERITIES) if found[name]}


def tally(report: Report) -> str:
    """Give `2 critical, 1 error, 3 warnings`."""
    return ", ".join(_tallied(name, number) for name, number in counts(report).items())


def mood(report: Row) -> str:
    """Give the verdict as one word: `faulty`, `warned` or `healthy`."""
    found = counts(report)
    if "critical" in found or "error" in found:
        return "faulty"
    return "warned" if "warning" in found or rows(report, "open_lines") else "healthy"


def headline(report: Report, *, counts_info: bool = True) -> str:
    """Give the verdict as one short sentence, true whatever the findings are."""
    number = len(rows(report, "findings"))
    is_configured = any(row.get("file") in CLUSTER_FILES for row in rows(report, "settings"))
    lacks_cib = any(row.get("code") == UNREAD_CIB for row in rows(report, "unread"))
    if lacks_cib and mood(report) == "healthy" and logless(report):
        return "No result: a CIB could not be read"
    if not (rows(report, "nodes") or number or rows(report, "snapshots") or is_configured):
        return "No result: no node was recognised in this bundle"
    told = {"faulty": "Faults found", "warned": "No serious fault found", "healthy": "No faults found"}[mood(report)]
    found = [tally(report)] if number and (counts_info or mood(report) != "healthy") else []
    errors = sum(int(row.get("count") or 0) for row in rows(report, "open_lines"))
    if errors and mood(report) == "warned":
        told = "Warnings found" if "warning" in counts(report) else "No known fault found"
        found.append(f"{wording.count(errors, 'error')} not recognised")
    if lacks_cib and mood(report) != "faulty":
        told += ", but a CIB could not be read"
    return f"{told}: {', '.join(found)}" if found else told


def counted(name: str, number: int) -> str:
    """Give the word that stands behind a number of findings of a severity: `critical`, `error`, `errors`."""
    return name + ("s" if name in {"error", "warning"} and number != 1 else "")


def logless(report: Report) -> bool:
    """Whether all that was read is configuration and the output of commands."""
    sources = rows(report, "sources")
    return bool(sources) and all(row.get("role") not in ("log", None) for row in sources)


def capital(text: object) -> str:
    """Give a text that begins a sentence; a path or a host name at its beginning keeps its spelling."""
    words = str(text)
    return words[:1].upper() + words[1:] if words.partition(" ")[0].isalpha() else words


def whereabouts(finding: Row) -> str:
    """Name the node of a finding, or the nodes it concerns, or the cluster."""
    if finding.get("node"):
        return str(finding["node"])
    return enumerated(str(node) for node in finding.get("nodes") or ()) or "cluster"


def enumerated(names: Iterable[str]) -> str:
    """Give names as a list that stays short."""
    return join_first([*names], NAMED)


def window(report: Report) -> str:
    """Say which time range was asked for, and how much lies outside of it; empty for the whole bundle."""
    asked = inner(report, "window")
    if not asked:
        return ""
    outside = [wording.count(number, key[:-1]) for key, number in inner(asked, "outside").items() if number]
    rest = f"; outside of it: {', '.join(outside)}" if outside else ""
    return f"Time range {wording.brief(asked.get('since'), asked.get('until'))} {wording.zone()}{rest}"


def place(evidence: Row) -> str:
    """Give `file:line` of an evidence."""
    line = evidence.get("line")
    return f"{evidence.get('file') or '?'}:{line}" if line is not None else str(evidence.get("file") or "?")


def proof(finding: Row) -> Row | None:
    """Give the strongest evidence of a finding, which is the first."""
    return next(iter(finding.get("evidence") or ()), None)


def lives(report: Report, node: object) -> Lives:
    """Count the starts and stops of a node."""
    mine, ended = [row for row in rows(report, "sequences") if row.get("node") == node], last(report, node)
    ending = f"{ended.get('kind')} {ended.get('outcome') or 'unknown'}" if ended else wording.UNKNOWN
    return Lives(_told(mine, "startup"), _told(mine, "shutdown"), ending, bool(ended) and not _bad(ended or {}))


def last(report: Report, node: object) -> Row | None:
    """Give the start or stop of a node that ended last."""
    return max((row for row in rows(report, "sequences") if row.get("node") == node), key=_ended, default=None)


def versions(node: Row) -> dict[str, str]:
    """Give the known versions of a node by name."""
    told = inner(node, "versions")
    releases = inner(node, "releases")
    ranges = {name: (releases.get(name) or {}).get("range") for name in releases if not told.get(name)}
    return {name: str(value) for name, value in told.items() if value} | {
        name: f"{range_}{ESTIMATED}" for name, range_ in ranges.items() if range_
    }


def name(report: Report) -> str:
    """Name the cluster, or how many there are; the bundle where no file names one."""
    several = rows(report, "clusters")
    if several:
        return wording.count(len(several), "cluster")
    return str(inner(report, "cluster").get("name") or inner(report, "bundle").get("name") or "Cluster")


def stack(report: Report) -> str:
    """Name the cluster's stack."""
    cluster = inner(report, "cluster")
    named = str(cluster.get("stack") or "")
    if named == "cman" and not _has_pacemaker(report):
        return "CMAN"
    option = OPTIONS.get(cluster.get("option") or 0)
    several = sorted({str(node["stack"]) for node in rows(report, "nodes") if node.get("stack")})
    mixed = f"mixed stacks: {' and '.join(several)}" if len(several) > 1 else "stack not known"
    return option or OTHERS.get(named, named or mixed)


def _has_pacemaker(report: Report) -> bool:
    """Whether anything in the bundle shows Pacemaker; CMAN runs rgmanager too."""
    return any(versions(node).get("pacemaker") for node in rows(report, "nodes")) or any(
        process.get("role") in PACEMAKER for process in rows(report, "processes")
    )


def stack_of(node: Row) -> str:
    """Name the stack of a node as `stack` does; `not known` where nothing tells."""
    named = str(node.get("stack") or "")
    return OPTIONS.get(STACKS.get(named, 0), OTHERS.get(named, named or "not known"))


def product(named: str) -> str:
    """Name a product as its makers write it."""
    return "CMAN" if named == "cman" else named.capitalize()


def releases(report: Report) -> str:
    """Name the releases of the cluster: each product once, all of its releases where nodes differ."""
    found: dict[str, dict[str, None]] = {}
    for node in rows(report, "nodes"):
        for name, version in versions(node).items():
            if name != "feature_set":
                found.setdefault(product(name), {})[version] = None
    return ", ".join(f"{name} {' and '.join(known)}" for name, known in found.items()) or "not known"


def kind(report: Report) -> str:
    """Name what the bundle is: `crm_report`, or `log files` where no tool made it."""
    named = str(inner(report, "bundle").get("kind") or "kind not known")
    return "log files" if named == "logs" else named


def did(report: Report) -> bool:
    """Whether the report tells what the cluster did."""
    return any(rows(report, key) for key in ("questions", "operations", "fencing", "invariants", "memberships"))


def offset(node: Row) -> str:
    """Give the clock's offset: `+3.200 s`, `unknown`, `reference` for the clock that the others are measured by."""
    clock = inner(node, "clock")
    if clock.get("offset_s") is None:
        return "unknown" if clock.get("reference") else wording.UNKNOWN
    if clock.get("reference") == node.get("name"):
        return "reference"
    return f"{clock['offset_s']:+.3f} s"


def noted(source: Row) -> str:
    """Tell what else is known of a file: what it is the same as, lines that are no record of their own, its date."""
    more = {"continued": "continue the line before", "unknown": "not recognised"}
    told = [str(source["note"])] if source.get("note") else []
    told += [f"{wording.count(source[key], 'line')} {words}" for key, words in more.items() if source.get(key)]
    told += [f"of {wording.stamp(source['at']).split('.')[0]}"] if source.get("at") else []
    return "; ".join(told)


def share(part: float | None, whole: float | None) -> str:
    """Give `98.4 %`; never `100 %` when something is lacking."""
    if not whole or part is None:
        return wording.UNKNOWN
    percent = 100 * part / whole
    return "100 %" if part >= whole else f"{min(percent, 99.9):.1f} %"


def checked(report: Report) -> list[str]:
    """Say what was looked at, one sentence each; the ground on which `No faults found` stands."""
    bundle, told = inner(report, "bundle"), []
    if bundle.get("lines"):
        logs = [row for row in rows(report, "sources") if row.get("role") == "log"]
        parsed = sum((row.get("parsed") or 0) + (row.get("continued") or 0) for row in logs)
        total = sum(row.get("lines") or 0 for row in logs)
        known = f", {share(parsed, total)} of the log lines parsed" if total else ""
        lines, files = wording.count(bundle["lines"], "line"), wording.count(bundle.get("files") or 0, "file")
        told.append(f"{lines} in {files} read{known}")
    told.append(f"{wording.count(len(rows(report, 'nodes')), 'node')}: {_names(report)}")
    if not logless(report):
        told.append(_sequences(report))
    rules = inner(report, "rules")
    skipped = {row.get("code") for row in rows(report, "not_checked") if not row.get("node")} & rules.keys()
    if rules:
        more = f"; {len(skipped)} more had no matching log lines" if skipped else ""
        told.append(f"{wording.count(len(rules) - len(skipped), 'rule')} applied{more}")
    return told


def missed(report: Report) -> list[tuple[str, str, list[str]]]:
    """Group the rules that were skipped: why, on which node, and the codes of the rules."""
    found: dict[tuple[str, str], list[str]] = {}
    for row in rows(report, "not_checked"):
        key = str(row.get("reason") or wording.UNKNOWN), str(row.get("node") or "all nodes")
        found.setdefault(key, []).append(str(row.get("code")))
    return [(why, node, codes) for (why, node), codes in found.items()]


def _tallied(name: str, number: int) -> str:
    return wording.count(number, name) if name in {"error", "warning"} else f"{number:,} {name}"


def _names(report: Report) -> str:
    return enumerated(str(node.get("name")) for node in rows(report, "nodes")) or "none recognised"


def _sequences(report: Report) -> str:
    found = rows(report, "sequences")
    if not found:
        return "no startup or shutdown in these logs"
    outcomes = [sequence.get("outcome") for sequence in found if not _bad(sequence)]
    cut = outcomes.count("cut off")
    unfinished = f", {cut:,} not finished when the log ends" if cut else ""
    total = wording.count(len(found), "startup or shutdown sequence")
    return f"{total}, {len(outcomes) - cut:,} without problems{unfinished}"


def _bad(sequence: Row) -> bool:
    return sequence.get("outcome") in BAD_OUTCOMES or bool(sequence.get("deviations"))


def _told(mine: list[Row], kind: str) -> str:
    some = [sequence for sequence in mine if sequence.get("kind") == kind]
    failed = sum(sequence.get("outcome") in BAD_OUTCOMES for sequence in some)
    return f"{len(some)} ({failed} bad)" if failed else str(len(some))


def _ended(sequence: Row) -> str:
    return str(sequence.get("ended") or sequence.get("began") or "")
