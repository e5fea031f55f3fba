"""The list "stands": the configuration of what failed, its traps, named files, and the state at the end."""

from collections.abc import Iterable, Iterator, Sequence

from pcmklog.common.times import is_after, unknown_first
from pcmklog.incidents.claims.observed import EndState
from pcmklog.incidents.comparisons.changes.needs import Relations, rate_relations
from pcmklog.incidents.comparisons.differs import SETTING_FILES
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import (
    Configured,
    Durations,
    FileQuoted,
    FileWritten,
    Lead,
    Relation,
    rank_leads,
)
from pcmklog.incidents.comparisons.objects import PATH
from pcmklog.incidents.failures.reasons import extract_arguments
from pcmklog.incidents.failures.subjects import find_beginning, load_results
from pcmklog.incidents.impact.decisions import is_fallback
from pcmklog.model import Finding, Line
from pcmklog.parsers.cib.model import Cib
from pcmklog.parsers.cib.tree import Element
from pcmklog.parsers.resource_names import strip_instance
from pcmklog.rules.checks.run import run_checks
from pcmklog.rules.checks.setup import Setup
from pcmklog.state.config.config_files import ConfigFile
from pcmklog.state.config.corosync import read_corosync_configs
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.changes import HostChange
from pcmklog.state.host.collected.outputs import map_node_files
from pcmklog.state.host.peers.peer_files import FileLine, is_compared_by_lines, read_file_lines
from pcmklog.state.reactions.history import find_unusual_settings, list_decisions
from pcmklog.store import Row, Store

# Points.
RESOURCE, CONSTRAINT, OPTIONS, NODE, SECTION, TRAP, OTHER_FINDING, STATE = 0.5, 2.5, 3.0, 2.0, 1.5, 1.5, 1.5, 3.0
NAMED_FILE, UNCOLLECTED, SLOWER, DURATION, NEAR = 5.0, 2.5, 5.0, 2.0, 1.5
OWN_PART = 1.5  # for that of a node or resource that failed
OF_NODE = 2.5  # for a trap outside of the CIB, on a node whose stack failed
LEAST = 2.0
MAX_FILES, WHOLE_FILE_LINES, MAX_QUOTED = 6, 12, 6
MAX_GOOD_RUNS = 3
MAX_SOURCES = 5  # of the best changes, whose files are quoted
Pairs = tuple[tuple[str, str], ...]
RESOURCES = ("primitive", "group", "clone", "master", "bundle", "template")
SETS = {"instance_attributes": "", "cluster_property_set": "", "meta_attributes": "meta", "utilization": "utilization"}
SELF_EVIDENT = ("id", "class", "provider", "type", "uname", "description")
SET_BY_PACEMAKER = ("dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh")
NO_WATCHDOG = ("have-watchdog", "false")


def list_stands(
    store: Store,
    focus: Focus,
    relations: Relations,
    named: tuple[Sequence[str], Sequence[Lead]],
    known: tuple[Sequence[Finding], Iterable[EndState]],
) -> list[Lead]:
    """Return the list, the best first.

    `named` are the errors and the changes whose files are quoted, `known` the findings of other times and the states
    at the end.  Without a finding, the configuration matters only where an error names it.
    """
    findings, states = known
    leads = [*_list_files(store, focus, relations, *named), *_list_findings(store, focus, relations, findings)]
    named_by_errors = (
        lead for lead in _list_cib(focus, relations) if any(one.kind in ("error", "word") for one in lead.relations)
    )
    leads += _list_cib(focus, relations) if focus.findings else named_by_errors
    leads += _list_doubts(store, focus, relations) if focus.findings else _list_settings(store, focus)
    if focus.findings:
        leads += _list_membership(store, focus, relations)
        leads += (
            Lead(state, STATE - state.is_well, state.at, proof=next(iter(state.evidence), None), sort="state")
            for state in states
        )
    return rank_leads(leads, LEAST)


def _list_doubts(store: Store, focus: Focus, relations: Relations) -> list[Lead]:
    """Return the failed checks, the rare settings, and how long what failed took otherwise."""
    return [*_list_traps(store, focus, relations), *_list_settings(store, focus), *_list_durations(store, focus)]


def _list_settings(store: Store, focus: Focus) -> Iterator[Lead]:
    """Yield the rare settings of what failed; one that somebody is seen to change counts more."""
    if not store.has("setting"):
        return
    of_cib = find_unusual_settings(store, focus.onset, focus.resources if focus.findings else None)
    for decision in filter(None, (of_cib, *list_decisions(store, focus.moments[0].began - 1, focus.until))):
        if is_fallback(decision):
            is_changed = any(origin and origin.user for origin in decision.origins)
            is_of_fault = decision.reaction.kind != "fenced"  # that has worked
            yield Lead(
                decision, OPTIONS + is_of_fault + is_changed / 2, proof=decision.settings[0].proof, sort=decision.entry
            )


def _list_cib(focus: Focus, relations: Relations) -> Iterator[Lead]:
    if relations.cib is None or relations.cib_source is None:
        return
    for element, part in list_cib_parts(relations.cib):
        is_resource = element.tag in RESOURCES
        if part.sections or is_resource:
            points = (
                RESOURCE if is_resource else NODE if element.tag == "node" else CONSTRAINT if element.id else OPTIONS
            )
            found = relations.find(_join_words(part))
            is_of_topic = is_resource and any(relation.kind == "topic" for relation in found)
            points += (element.id in relations.failed or is_of_topic) * OWN_PART + (
                element.get("uname") in focus.nodes
            ) * OWN_PART
            yield Lead(
                part, points + rate_relations(found), proof=Line(relations.cib_source, element.line), relations=found
            )


def _list_membership(store: Store, focus: Focus, relations: Relations) -> Iterator[Lead]:
    files = sorted(
        (config.file for config in read_corosync_configs(store, with_cman=True)),
        key=lambda file: file.node not in focus.nodes,
    )
    for line, part in list_file_parts(files[0]) if files else ():
        found = relations.find(_join_words(part).replace("corosync", ""))  # the whole file is of Corosync
        points = SECTION + (part.title in ("totem", "quorum")) + rate_relations(found)
        yield Lead(part, points, proof=Line(files[0].source, line), relations=found)


def _join_words(part: Configured) -> str:
    settings = (word for name, pairs in part.sections for word in (name, *(text for pair in pairs for text in pair)))
    return " ".join((part.title, *settings))


def _list_traps(store: Store, focus: Focus, relations: Relations) -> Iterator[Lead]:
    for result in run_checks(Setup(store, at=focus.onset)):
        for trap in result.traps:
            found = relations.find(" ".join((result.name, *trap.ids, *trap.values.values())))
            is_of_node = not (trap.ids or focus.resources) and trap.values.get("node") in focus.nodes
            yield Lead(
                trap,
                TRAP + rate_relations(found) + OF_NODE * is_of_node,
                proof=next(iter(trap.proofs), None),
                relations=found,
                sort=result.name,
            )


def _list_findings(store: Store, focus: Focus, relations: Relations, findings: Sequence[Finding]) -> Iterator[Lead]:
    """Yield of each kind of fault outside of the incident the last one before it, or one that has no time."""
    earlier = (
        one
        for one in findings
        if one.severity != "info" and not is_after(one.at, focus.last_symptom) and not one.is_only_quoted
    )
    latest = {
        (finding.code, finding.node): finding
        for finding in sorted(earlier, key=lambda finding: unknown_first(finding.at))
    }
    proofs = [next(iter(finding.evidence), Line(-1, 0)) for finding in latest.values()]
    for finding, proof, lines in zip(latest.values(), proofs, store.evidences(proofs, most=1), strict=True):
        found = relations.find(" ".join((*finding.resources, finding.daemon, *(line.text for line in lines))))
        points = (
            OTHER_FINDING
            + rate_relations(found)
            + NEAR * focus.rate_nearness(finding.until or finding.at or focus.onset)
        )
        yield Lead(
            finding, points, finding.at, finding.node, proof if lines else None, relations=found, sort=finding.code
        )


def _list_durations(store: Store, focus: Focus) -> Iterator[Lead]:
    for subject in focus.subjects:
        finding = subject.finding
        if not subject.is_operation or finding.operation == "monitor":
            continue
        name, task = strip_instance(finding.resources[0]), finding.operation
        rows = [
            row
            for (logged, _), own in load_results(store).by_place.items()
            if strip_instance(logged) == name
            for row in own
        ]
        timed = [
            (row, row.ts - began)
            for row in sorted((row for row in rows if row.task == task), key=lambda row: abs(row.ts - subject.until))[
                :20
            ]
            if (began := find_beginning(store, name, task, row.node, row.ts)) is not None
        ]
        failed = next(((row, seconds) for row, seconds in timed if not row.ok and row.node == finding.node), None)
        good = {(row.node, round(row.ts)): (row.node, seconds) for row, seconds in timed if row.ok}
        if failed and good:
            took = Durations(name, task, failed[1], tuple(good.values())[:MAX_GOOD_RUNS])
            yield Lead(
                took,
                SLOWER if failed[0].timed_out else DURATION,
                failed[0].ts,
                finding.node,
                failed[0].event,
                sort="took",
            )


def _list_files(
    store: Store, focus: Focus, relations: Relations, errors: Sequence[str], changes: Sequence[Lead]
) -> Iterator[Lead]:
    """Yield the files that the errors and the best changes name."""
    files = map_node_files(store)
    wanted: dict[str, tuple[float, int, str | None]] = {}  # the points, the named line and the node
    for message in errors:
        line = extract_arguments(message).get("line", "")
        for path in PATH.findall(message):
            wanted.setdefault(path.rstrip("."), (NAMED_FILE + 1, int(line) if line.isdecimal() else 0, None))
    for place, lead in enumerate(changes[:MAX_SOURCES]):
        for path in (path for path in _list_paths(lead) if path in files):
            wanted.setdefault(path, (NAMED_FILE - place / 2 - (not lead.relations) * 1.5, 0, lead.node))
    for path, (points, number, node) in [*wanted.items()][:MAX_FILES]:
        copies = files.get(path, {})
        source = copies.get(node or "") or next((row for name, row in copies.items() if name in focus.nodes), None)
        if source is not None and source.format not in SETTING_FILES and is_compared_by_lines(path, [source]):
            yield _quote_file(store, relations, (path, source), points, number)
        elif not copies and path.startswith("/etc/"):
            yield Lead(
                FileQuoted(path, is_collected=False), UNCOLLECTED, relations=(Relation("error", path),), sort="file"
            )


def _list_paths(lead: Lead) -> list[str]:
    match subject := lead.subject:
        case FileWritten():
            return [subject.path]
        case Activity():
            return PATH.findall(subject.subject)
        case HostChange():
            return [*subject.targets, *PATH.findall(subject.command or "")]
        case _:
            return []


def _quote_file(store: Store, relations: Relations, file: tuple[str, Row], points: float, number: int) -> Lead:
    """Quote a short file whole; of a longer one the lines around the one that is named, and those with a relation."""
    path, source = file
    lines = [line for line in read_file_lines(store, source).values() if len(line.text) > 1]

    def rate(line: FileLine) -> float:
        return rate_relations(relations.find(line.text)) + 2 * max(0, 2 - abs(line.proof.line - number)) * bool(number)

    if any("PRIVATE KEY" in line.text for line in lines):
        chosen = []
    else:
        chosen = (
            lines
            if len(lines) <= WHOLE_FILE_LINES
            else sorted(filter(rate, lines), key=rate, reverse=True)[:MAX_QUOTED]
        )
    quoted = tuple(sorted(line.proof for line in chosen))
    subject = FileQuoted(path, more=len(lines) - len(chosen))
    return Lead(
        subject,
        points - 2 * (not chosen),
        None,
        source.node,
        None if chosen else Line(source.id, 1),
        quoted,
        sort="file",
    )


# ---------------------------------------------------------------------- the configuration
# Put the CIB and corosync.conf into a compact form: one part for each resource, constraint and section.


def list_cib_parts(cib: Cib) -> Iterator[tuple[Element, Configured]]:
    """Yield the parts of the configuration that say anything, in the order of the file."""
    for section in (child for top in cib.root.find_all("configuration") for child in top.children):
        if section.tag in ("crm_config", "rsc_defaults", "op_defaults"):
            yield section, Configured(section.tag, tuple(("", pairs) for _, pairs in _list_sections(section)))
        elif section.tag == "resources":
            yield from ((element, _describe(element)) for element in section.walk() if element.tag in RESOURCES)
        elif section.tag in ("nodes", "constraints", "fencing-topology"):
            yield from ((element, _describe(element)) for element in section.children)


def _describe(element: Element) -> Configured:
    agent = ":".join(filter(None, map(element.get, ("class", "provider", "type")))) if element.tag != "node" else ""
    members = " ".join(child.id for child in element.children if child.tag in RESOURCES)
    title = " ".join(filter(None, (element.tag, element.get("uname") or element.id, agent, members and f"({members})")))
    own = (("", _list_attributes(element)),) if _list_attributes(element) else ()
    return Configured(title, (*own, *_list_sections(element)))


def _list_sections(element: Element) -> Iterator[tuple[str, Pairs]]:
    for child in element.children:
        if child.tag in SETS:
            pairs = ((pair.get("name"), pair.get("value")) for pair in child.find_all("nvpair"))
            if kept := tuple(pair for pair in pairs if pair[0] not in SET_BY_PACEMAKER and pair != NO_WATCHDOG):
                yield SETS[child.tag], kept
        elif child.tag == "op":
            settings = (pair for pair in _list_attributes(child) if pair[0] != "name" and pair[1] not in ("0", "0s"))
            yield f"op {child.get('name')}", tuple(settings)
        elif child.tag == "resource_ref":
            yield child.id, ()
        elif child.tag not in (*RESOURCES, "nvpair", "operations"):
            yield child.tag, _list_attributes(child)
        if child.tag not in RESOURCES:
            yield from _list_sections(child)


def _list_attributes(element: Element) -> Pairs:
    return tuple(pair for pair in element.attributes.items() if pair[0] not in SELF_EVIDENT)


def list_file_parts(file: ConfigFile) -> Iterator[tuple[int, Configured]]:
    """Yield the sections of corosync.conf or cluster.conf, each with its first line."""
    parts: dict[str, dict[str, list[tuple[str, str]]]] = {}
    lines: dict[str, int] = {}
    for path, row in sorted(file.values.items(), key=lambda item: item[1].line):
        top, _, rest = path.removeprefix("cluster.").partition(".")
        section, _, name = rest.rpartition(".")
        parts.setdefault(top, {}).setdefault(section, []).append((name or top, row.value))
        lines.setdefault(top, row.line)
    for top, sections in parts.items():
        yield lines[top], Configured(top, tuple((name, tuple(pairs)) for name, pairs in sections.items()), is_xml=False)
