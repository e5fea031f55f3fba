"""Collect and print everything about one name: a node, an address, a node id, a process, a resource or a sequence."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from difflib import get_close_matches
from itertools import chain
from typing import Any, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.text_fit import wrap
from pcmklog.incidents.explain import explain_incidents
from pcmklog.ingest.time.raw_lines import RawLine, find_first_and_last
from pcmklog.model import Finding, Line, PcmklogError
from pcmklog.query.data_formats import format_json
from pcmklog.query.examined import Examined
from pcmklog.query.incident_names import find_incident
from pcmklog.report.narrative.lengths import spell_outage, spell_total
from pcmklog.report.narrative.outage_sentences import spell_begin
from pcmklog.report.wording import flatten_text
from pcmklog.rules.advice.render import print_steps
from pcmklog.state.fencing.requests import DONE_OUTCOMES
from pcmklog.state.nodes.absences import describe_return, find_absence
from pcmklog.state.resources.tables import list_outages
from pcmklog.store import Row, Store
from pcmklog.words import COMMAND, IN_UTC, Zone, clock, duration, format_iso, listing, local, shown_in

MAX_ENTRIES = 40  # moments of a chapter on a terminal
LABEL_WIDTH = 17


class ProfileEntry(NamedTuple):
    """A state or event in a profile, with its time."""

    ts: float | None
    text: str


@dataclass(frozen=True)
class Profile:
    """The facts and history of one node, process, resource or finding, with its first and last log line."""

    name: str
    what: str
    facts: dict[str, str]
    chapters: dict[str, list[ProfileEntry]] = field(default_factory=dict)
    first: RawLine | None = None
    last: RawLine | None = None
    zone: Zone = IN_UTC  # in which times are shown


NODES = """
select n.*, c.cluster, list(a.host order by a.host) filter (lower(a.host) <> lower(n.name)) as aliases
from node n left join node_alias a on a.node = n.name left join node_cluster c on c.node = n.name group by all
"""
STARTUPS = (
    "select id, began as ts, kind, outcome, ended - began as seconds from sequence where node = ? order by ts, id"
)
ENDS = """
select distinct on (ts) ts, observer, back from departure where node = ? and ts is not null order by ts, observer
"""
FENCINGS = """
select *, coalesce(wanted, tried, ended) as ts from fencing
where target = $1 or origin = $1 or executor = $1 order by ts, id
"""
DC = "select since as ts, until from state where aspect = 'dc' and value = node and node = ? order by since"
MOVES = "select * from outage where source = $1 or target = $1 order by began, resource"
RUNNING = "select resource from service where list_contains(nodes, ?) order by resource"
OUTAGES = "select * from outage where resource = ? order by began"
RESULTS = """
select o.ts, o.observer as node, o.task, o.kind, e.text from resource_operation o join event e on e.id = o.event
where o.name = ? and o.kind in ('resource.ok', 'resource.failed', 'resource.timed_out')
  and (o.result <> 'ok' or o.task not in ('monitor', 'probe'))
order by o.ts, o.event
"""
PROCESSES = """
select l.*, p.pid as parent_pid, p.daemon as parent_daemon,
  (select list(c.daemon || '[' || c.pid || ']' order by c.began, c.id) from life c
    where c.forked_by = l.id) as children
from life l left join life p on p.id = l.forked_by
where l.pid = ? order by l.node, l.began, l.id
"""
FINDINGS = "Findings"
MAX_PID_DIGITS = 10
ADDRESS = compile_lazily(r"[\d.]+|[\da-f]*:[\da-f:]+", re.IGNORECASE)
# Names stand in keys of operations too: web_start_0.
ENDING = r"(?=$|[^\w-]|_[a-z]+(?:_[a-z]+)*_\d)"


def write_incident_plan(done: Examined, finding: str) -> str:
    """Return the steps of the incident that has a finding; they know more than the advice of its rule."""
    ordered = sorted(done.incidents, key=lambda incident: finding.lower() not in incident.findings)
    if not ordered or finding.lower() not in ordered[0].findings:
        return ""
    with shown_in(done.store.zone):
        return print_steps(explain_incidents(done.store, ordered, done.findings, done.parts, 1)[0].actions)


def shorten_advice(done: Examined, name: str) -> list[Finding]:
    """Return all findings; the one with this id has only the advice that the logs of its cluster leave."""
    from pcmklog.report.data.advice import write_advice_left  # noqa: PLC0415 - only a finding has advice

    groups = [(part.store, part.localize_findings()) for part in done.parts] or [(done.store, [*done.findings])]
    named = ((store, finding) for store, findings in groups for finding in findings if finding.id == name.lower())
    with shown_in(done.store.zone):
        left = {finding.id: write_advice_left(store, finding) for store, finding in named}
    return [replace(finding, advice=left.get(finding.id, finding.advice)) for finding in done.findings]


def build_incident_profile(done: Examined, name: str) -> Profile:
    """Return the headline, time, outages, findings and steps of an incident; raise PcmklogError if there is none."""
    incident, zone = find_incident(done.incidents, name), done.store.zone
    ordered = sorted(done.incidents, key=lambda other: other is not incident)
    with shown_in(zone):
        report = explain_incidents(done.store, ordered, done.findings, done.parts, 1)[0]
        facts = {
            "What": done.write_title(report),
            "Began": format_time(incident.began, zone),
            "Recovered": "not in these logs" if incident.recovered is None else format_time(incident.recovered, zone),
            "Nodes": ", ".join(incident.nodes),
            "Next": print_steps(report.actions),
            "More": f"pcmklog analyze BUNDLE {incident.id}",
        }
    outages = [ProfileEntry(row.began, f"{row.resource}: {_outage(row, zone)}") for row in incident.outages]
    chapters = {"Unavailable": outages} if outages else {}
    chapters |= build_findings_chapter(finding for finding in done.findings if finding.id in incident.findings)
    return Profile(incident.id, f"an incident, {incident.severity}", _told(facts), chapters, zone=zone)


def find_profiles(
    store: Store, findings: Sequence[Finding], name: str, plan: str = "", others: Sequence[Profile] = ()
) -> list[Profile]:
    """Return the profiles of this name, with `others`; raise PcmklogError, with similar names, if there is none."""
    nodes = store.rows(NODES)
    found = [_node(store, findings, node, name) for node in nodes if name.lower() in _names(node)]
    if name.isdecimal() and len(name) <= MAX_PID_DIGITS:
        found += [_process(findings, row, store) for row in store.rows(PROCESSES, int(name))]
    found += [_resource(store, findings, row) for row in store.rows("from service where resource = ?", name)]
    found += [_finding(store, findings, one, plan) for one in findings if one.id == name.lower()]
    found += others
    if found:
        return [replace(profile, zone=store.zone) for profile in found]
    lines = find_first_and_last(store, _pattern([name])) if name.strip() else None
    if lines:
        about = _about(store, findings, name)
        return [Profile(name, "no node, resource or process, but log lines name it", {}, about, *lines, store.zone)]
    services = [row.resource for row in store.rows("select resource from service")]
    near = get_close_matches(name, [*chain.from_iterable(map(_names, nodes)), *services], 3, 0.5)
    known = f"nearest: {', '.join(near)}" if near else f"its nodes are {listing(node.name for node in nodes)}"
    raise PcmklogError(f"Nothing in the bundle is called {name}; {known}.")


def _names(node: Row) -> list[str]:
    """All that a node is called, in small letters."""
    return [
        str(each).lower() for each in (node.name, *(node.aliases or ()), *(node.addresses or ()), node.nodeid) if each
    ]


def _node(store: Store, findings: Sequence[Finding], node: Row, asked: str) -> Profile:
    releases = {"corosync": node.corosync, "CMAN": node.cman, "pacemaker": node.pacemaker}
    running = [row.resource for row in store.rows(RUNNING, node.name)]
    facts = {
        "Also called": ", ".join(node.aliases or ()),
        "Node id": node.nodeid,
        "Addresses": ", ".join(node.addresses or ()),
        "Cluster": node.cluster,
        "Software": ", ".join(f"{name} {release}" for name, release in releases.items() if release),
        "Stack": node.stack,
        "Logs": f"{format_time(node.first_ts, store.zone)} to {format_time(node.last_ts, store.zone)}"
        if node.has_logs
        else "none in the bundle",
        "Runs in the end": ", ".join(running),
    }
    chapters = {
        "Startups and shutdowns": [
            ProfileEntry(
                row.ts,
                f"{row.kind} {row.outcome}"
                + (f" after {duration(row.seconds)}" if row.seconds else "")
                + f" (s{row.id})",
            )
            for row in store.rows(STARTUPS, node.name)
        ],
        "Losses": [
            ProfileEntry(
                row.ts,
                f"lost by {row.observer}"
                + (
                    f", rejoined the cluster at {clock(row.back, store.zone)}"
                    if row.back
                    else ", no member again in these logs"
                ),
            )
            for row in store.rows(ENDS, node.name)
        ],
        "Fencing": [ProfileEntry(row.ts, _fencing(store, row, node.name)) for row in store.rows(FENCINGS, node.name)],
        "DC": [ProfileEntry(row.ts, f"DC until {clock(row.until, store.zone)}") for row in store.rows(DC, node.name)],
        "Resources": [
            ProfileEntry(row.began, f"{row.resource}: {_outage(row, store.zone)}")
            for row in store.rows(MOVES, node.name)
        ],
    }
    of_it = [one for one in findings if node.name in (one.node, *one.nodes)]
    names = [each for each in (node.name, *(node.aliases or ()), *(node.addresses or ())) if each]
    what = "a node" if asked.lower() == node.name.lower() else f"a node; {asked} is its {_kind(node, asked)}"
    return _profile(store, node.name, what, facts, chapters | build_findings_chapter(of_it), names)


def _kind(node: Row, asked: str) -> str:
    return "node id" if asked == node.nodeid else "address" if ADDRESS.fullmatch(asked) else "other name"


def _finding(store: Store, findings: Sequence[Finding], one: Finding, plan: str) -> Profile:
    """What was found, with its causes, its consequences and the log lines that prove it."""
    facts = {"What": one.title, "Explanation": one.explanation, "Next": plan or one.advice}
    facts["In general"] = one.advice if plan not in ("", one.advice) else ""
    facts["More"] = f"pcmklog rules show {one.code}"
    lines = []
    for proof, said in zip(one.evidence, store.evidences(one.evidence, one.node, 1), strict=True):
        ts = one.at if isinstance(proof, Line) else store.event(proof).ts
        lines += [ProfileEntry(ts, f"{line.file}:{line.line}: {line.text.strip()}") for line in said]
    chapters = {
        "Caused by": build_findings_chapter(each for each in findings if each.id in one.caused_by).get(FINDINGS, []),
        "Led to": build_findings_chapter(each for each in findings if one.id in each.caused_by).get(FINDINGS, []),
        "Log lines": lines,
    }
    told = {head: moments for head, moments in chapters.items() if moments}
    return Profile(one.id, f"a finding, {one.severity} {one.code}", _told(facts), told)


def _process(findings: Sequence[Finding], row: Row, store: Store) -> Profile:
    facts = {
        "Version": row.version,
        "Started by": f"{row.parent_daemon}[{row.parent_pid}]" if row.parent_pid else "",
        "Started": format_time(row.began, store.zone) if row.began else "before the logs begin",
        "Ended": f"{format_time(row.ended, store.zone)}, {row.how}" if row.ended else f"{row.how} when the logs end",
        "Exit status": "" if row.status is None else str(row.status),
        "Signal": "" if row.signal is None else str(row.signal),
        "Its processes": ", ".join(row.children or ()),
    }
    of_it = [
        one for one in findings if row.pid in (one.pid, *one.other_pids) and row.node in (one.node, *one.nodes, None)
    ]
    lines = find_first_and_last(store, re.compile(rb"\[%d\]" % row.pid), [row.node])
    name = f"{row.daemon}[{row.pid}]"
    return Profile(name, f"a process on {row.node}", _told(facts), build_findings_chapter(of_it), *(lines or ()))


def _resource(store: Store, findings: Sequence[Finding], row: Row) -> Profile:
    kind = {"fencing": "a fence device", "connection": "the connection to a Pacemaker Remote node"}
    own = (one for one in list_outages(store) if (one.resource, one.role) == (row.resource, "started"))
    finished = [outage for outage in own if outage.ended is not None and not outage.is_partial]
    facts = {
        "Part of": row.parent,
        "Runs in the end": "not in these logs" if row.nodes is None else ", ".join(row.nodes) or "nowhere",
        "Promoted on": ", ".join(row.promoted or ()),
        "Down in all": spell_total(finished) if finished else "",
    }
    chapters = {
        "Unavailable": [
            ProfileEntry(each.began, _outage(each, store.zone)) for each in store.rows(OUTAGES, row.resource)
        ],
        "Operations": [
            ProfileEntry(each.ts, f"{each.task or 'operation'} on {each.node}: {_result(each)}")
            for each in store.rows(RESULTS, row.resource)
        ],
    }
    what = kind.get(row.form, f"a resource ({row.form})")
    return _profile(store, row.resource, what, facts, chapters | _about(store, findings, row.resource), [row.resource])


def _result(row: Row) -> str:
    """What an operation came to, in the words of the log where it failed."""
    return "ok" if row.kind == "resource.ok" else str(row.text).partition(" | ")[0]


def _profile(
    store: Store,
    name: str,
    what: str,
    facts: dict[str, Any],
    chapters: dict[str, list[ProfileEntry]],
    names: Iterable[str],
) -> Profile:
    lines = find_first_and_last(store, _pattern(names))
    return Profile(name, what, _told(facts), {head: told for head, told in chapters.items() if told}, *(lines or ()))


def _told(facts: dict[str, Any]) -> dict[str, str]:
    return {name: str(value) for name, value in facts.items() if value}


def build_findings_chapter(found: Iterable[Finding]) -> dict[str, list[ProfileEntry]]:
    """Return the chapter that lists some findings, if there are any."""
    ordered = sorted(found, key=lambda one: int(one.id[1:]))
    told = [ProfileEntry(one.at, f"{one.id} {one.severity} {one.code}: {one.title}") for one in ordered]
    return {FINDINGS: told} if told else {}


def _about(store: Store, findings: Iterable[Finding], name: str) -> dict[str, list[ProfileEntry]]:
    """Return the findings that are about the name, or whose evidence has it in a message."""
    pattern, findings = _pattern([name]), [*findings]
    events = store.known({proof for one in findings for proof in one.evidence if not isinstance(proof, Line)})

    def is_about(one: Finding) -> bool:
        if name in (*one.resources, one.node, *one.nodes, one.daemon):
            return True
        messages = [events[proof].text for proof in one.evidence if not isinstance(proof, Line)]
        lines = store.evidences([proof for proof in one.evidence if isinstance(proof, Line)], one.node, 1)
        messages += [line.text for line in chain.from_iterable(lines)]
        return any(pattern.search(text.encode("utf-8", "replace")) for text in messages)

    return build_findings_chapter(filter(is_about, findings))


def _pattern(names: Iterable[str]) -> re.Pattern[bytes]:
    """Any of the names as a whole word; one that begins with its letters is found ten times as fast."""
    escaped = map(re.escape, sorted(names, key=len, reverse=True))
    some = "|".join(rf"{name}(?<![\w.-]{name})" for name in escaped)
    return re.compile(rf"(?:{some}){ENDING}".encode("utf-8", "replace"), re.MULTILINE)


def _fencing(store: Store, row: Row, name: str) -> str:
    how = f"({row.action}) " if row.action else ""
    by = "".join(f" {word} {who}" for word, who in (("by", row.executor), ("at the request of", row.origin)) if who)
    absence = find_absence(store, row.target, row.ended) if row.outcome in DONE_OUTCOMES else None
    with shown_in(store.zone):
        returned = describe_return(absence) if absence else ""
    back = returned and f"; {returned}"
    whom = "" if row.target == name else f"of {row.target} "
    return f"fencing {whom}{how}{row.outcome}{by}{back}" + (f": {row.reason}" if row.reason else "")


def _outage(row: Row, zone: Zone) -> str:
    """Return an outage with the same duration as the reports give it."""
    where = f" on {row.source}" if row.source else ""
    with shown_in(zone):
        begin, end = spell_begin(row), clock(row.ended) if row.ended is not None else ""
    if end:
        length = f" after {spell_outage(row)}" if spell_outage(row) else ""
        outcome = f"up on {row.target} {'at' if row.is_end_seen else 'by'} {end}{length}"
    else:
        outcome = "removed from the configuration" if row.is_removed else "no later start in these logs"
    return f"down{where} ({row.cause}) {begin}; {outcome}"


def format_time(ts: float | None, zone: Zone) -> str:
    """Return the date and time in a zone."""
    return "an unknown time" if ts is None else local(ts, zone).strftime("%Y-%m-%d %H:%M:%S")


def render_text(profiles: Sequence[Profile], width: int) -> str:
    """Render the profiles of `pcmklog whois` for the terminal, truncating long sections with a note."""
    text = "\n".join(_format_profile(profile, max(width, 60)) for profile in profiles)
    return f"{text}\nTimes are in {profiles[0].zone.name}.\n"


def render_json(profiles: Sequence[Profile]) -> str:
    """Render the profiles of `pcmklog whois` as JSON, in full."""
    return format_json([_serialize_profile(profile) for profile in profiles])


def _format_profile(profile: Profile, width: int) -> str:
    lines = [f"{flatten_text(profile.name)}: {flatten_text(profile.what)}"]
    for name, value in profile.facts.items():
        head = f"  {name:{LABEL_WIDTH}}"
        # Only the steps of an advice are ours; other values may hold anything.
        for part in value.splitlines() if name in ("Next", "In general") else [value]:
            is_command = COMMAND.fullmatch(part.strip())
            text = flatten_text(part)
            lines += [f"{head}   {text.strip('`')}"] if is_command else wrap(text, width, head, " " * len(head))
            head = " " * len(head)
    for head, moments in profile.chapters.items():
        lines += ["", head]
        for moment in moments[:MAX_ENTRIES]:
            stamp = f"  {_format_entry_time(moment, profile.zone)}  "
            lines += wrap(flatten_text(moment.text), width, stamp, " " * len(stamp))
        lines += (
            [f"  ... and {len(moments) - MAX_ENTRIES:,} more: --format json has all"]
            if len(moments) > MAX_ENTRIES
            else []
        )
    for head, line in (("First line about it", profile.first), ("Last line about it", profile.last)):
        if line:
            lines += ["", f"{head}, {flatten_text(line.file)}:{line.line}", f"  {flatten_text(line.text)}"]
    return "\n".join(lines) + "\n"


def _format_entry_time(moment: ProfileEntry, zone: Zone) -> str:
    return "before the logs    " if moment.ts is None else format_time(moment.ts, zone)


def _serialize_profile(profile: Profile) -> dict[str, Any]:
    return {
        "name": profile.name,
        "what": profile.what,
        "facts": profile.facts,
        "chapters": {
            head: [{"at": format_iso(moment.ts), "text": moment.text} for moment in moments]
            for head, moments in profile.chapters.items()
        },
        "first_line": _serialize_line(profile.first),
        "last_line": _serialize_line(profile.last),
    }


def _serialize_line(line: RawLine | None) -> dict[str, Any] | None:
    return line and {
        "at": format_iso(line.ts),
        "node": line.node,
        "file": line.file,
        "line": line.line,
        "text": line.text,
    }
