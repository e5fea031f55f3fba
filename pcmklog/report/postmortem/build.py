"""Build the post-mortem from the other keys of a report."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from typing import cast

from pcmklog.report import facts, order, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.incident import IncidentWriter, SpellStart, list_outages, split_date
from pcmklog.report.postmortem.picture import Painter
from pcmklog.report.postmortem.scope import describe_assumed_year, list_checked, list_not_covered
from pcmklog.report.postmortem.types import LABELS, Entry, Incident, Note, Postmortem, make_entry
from pcmklog.report.text.commands import collect_steps
from pcmklog.rules.advice.next_step import first_safe_step
from pcmklog.rules.engine.causes import restates_cause
from pcmklog.words import full_stop, listing

MAX_INCIDENTS = 10
"""So many incidents are told in full, if they are grave; each of the others is one sentence."""
MAX_FURTHER, MAX_NOTES = 40, 12
MAX_TRAPS = 4
GRAVE = ("critical", "error")


def find_postmortem(report: Report) -> Postmortem:
    """Return the post-mortem of a report; that of an earlier release has none, and gets one here."""
    return cast("Postmortem", report.get("postmortem")) or build_postmortem(report)


def build_postmortem(report: Report, spell_start: SpellStart | None = None) -> Postmortem:
    """Return the post-mortem.  Without `spell_start` no action starts the cluster on a node that has not rejoined."""
    by_id = {str(finding.get("id")): finding for finding in facts.rows(report, "findings")}
    rows = facts.rows(report, "incidents")
    in_full = [row for at, row in enumerate(rows[:MAX_INCIDENTS]) if at == 0 or facts.severity(row) in GRAVE]
    incidents = [*_write_incidents(report, in_full, by_id, spell_start)]
    entries = [entry for incident in incidents for part in LABELS for entry in incident[part]]
    said = " ".join(entry["text"] for entry in entries)
    checks = facts.inner(report, "checks")
    result = facts.headline(report)
    return {
        "title": _write_title(report, incidents),
        "result": result.removesuffix(f": {facts.tally(report)}") if facts.mood(report) == "healthy" else result,
        "mood": facts.mood(report),
        "assumed": describe_assumed_year(report),
        "summary": [] if rows else _summarize(report),
        "actions": [] if rows else [step for step in (choose_next_step(report),) if step],
        "incidents": incidents,
        "further_incidents": _list_further(report, rows, len(incidents), by_id),
        "notes": _list_notes(report),
        "configuration": str(checks.get("summary") or ""),
        "traps": _list_traps([row for row in facts.rows(checks, "failed") if row["text"].rstrip(".") not in said]),
        "checked": list_checked(report),
        "not_covered": list_not_covered(report, {facts.place(line) for entry in entries for line in entry["lines"]}),
        "needed": [str(row.get("what")) for row in facts.rows(report, "lacks")],
        "requests": [{"text": text, "commands": commands} for text, commands in collect_steps(report)],
    }


def _write_incidents(
    report: Report, rows: Sequence[Row], by_id: Mapping[str, Row], spell_start: SpellStart | None
) -> Iterator[Incident]:
    """Yield the incidents; a state or an action that an earlier one has named is not repeated."""
    painter = Painter(report) if rows else None
    said: set[str] = set()
    for number, row in enumerate(rows, 1):
        incident = IncidentWriter(report, row, by_id).write(number, spell_start)
        incident["picture"] = painter.draw(row, incident) if painter else None
        incident["state"] = [entry for entry in incident["state"] if entry["text"] not in said]
        incident["actions"] = [step for step in incident["actions"] if step not in said]
        incident["prevention"] = [step for step in incident["prevention"] if step not in said]
        said |= {*(entry["text"] for entry in incident["state"]), *incident["actions"], *incident["prevention"]}
        yield incident


def _write_title(report: Report, incidents: Sequence[Incident]) -> str:
    dates = sorted({incident["date"] for incident in incidents} - {""})
    when = f", {' to '.join(dict.fromkeys((dates[0], dates[-1])))}" if dates else ""
    return f"{'Post-mortem' if incidents else 'Log review'}: {facts.name(report)}{when}"


def _summarize(report: Report) -> list[Entry]:
    """Return what there is to say where nothing failed; findings, errors and checks have parts of their own."""
    if facts.logless(report):
        return [make_entry("The bundle has no logs, only configuration or the output of commands.")]
    if facts.rows(report, "nodes") or facts.rows(report, "findings"):
        return []
    return [make_entry("The bundle has no cluster logs.")]


def choose_next_step(report: Report) -> str:
    """Return the verdict's step, else how to read on; that nothing was found does not show that nothing is wrong."""
    named = facts.inner(report, "verdict").get("next")
    if named or not facts.rows(report, "nodes"):
        return str(named or "")
    for row in facts.rows(report, "findings"):
        if facts.severity(row) != "info" and row.get("advice"):
            return first_safe_step(str(row["advice"]))
    bundle = str(facts.inner(report, "bundle").get("name") or "")
    bundle = shlex.quote(bundle) if bundle.isprintable() and bundle and "`" not in bundle else "<bundle>"
    errors = facts.rows(report, "open_lines")
    if errors and errors[0].get("at"):
        at = wording.stamp(errors[0]["at"]).split(".")[0]
        command = f"`pcmklog timeline {bundle} --around '{at}'`"
        return f"Read what was logged around the first error that is not explained:\n{command}"
    if facts.inner(facts.inner(report, "window"), "outside").get("findings"):
        return f"Read what was found outside of this time range:\n`pcmklog analyze {bundle}`"
    if facts.logless(report):
        return "Add the logs of the nodes, if a service failed: most faults show only there."
    command = f"`pcmklog timeline {bundle} --around '<time>'`"
    return f"If a service failed all the same, read what was logged at that time:\n{command}"


def _list_further(report: Report, rows: Sequence[Row], told: int, by_id: Mapping[str, Row]) -> list[Note]:
    """Return the incidents that are not told in full; where they are many, those of one kind as one."""
    groups: dict[object, list[tuple[int, Row]]] = {}
    for number, row in enumerate(rows[told:], told + 1):
        kind = facts.severity(row), by_id.get(str(row.get("headline")), {}).get("code")
        groups.setdefault(kind if len(rows) - told > MAX_FURTHER else number, []).append((number, row))
    notes: list[Note] = []
    for (number, row), *alike in groups.values():
        outages = (one["text"] for one in list_outages(report, row)[:1])
        title = split_date(row)[1] if wording.only_day(report) else str(row.get("title"))
        text = " ".join((_count_alike(title, len(alike)), *outages))
        notes.append(
            {"severity": facts.severity(row), "text": text, "finding": row.get("headline"), "incident": number}
        )
    return _limit(notes, MAX_FURTHER, "incident")


def _list_traps(failed: Sequence[Row]) -> list[str]:
    """Return the first trap that each check of the configuration found."""
    first = {row["name"]: full_stop(row["text"]) for row in reversed(failed)}
    texts = [first[name] for name in dict.fromkeys(row["name"] for row in failed)]
    more = f"The command pcmklog check lists {len(failed) - min(len(texts), MAX_TRAPS)} more."
    return [*texts[:MAX_TRAPS], *([more] if len(failed) > len(texts[:MAX_TRAPS]) else [])]


def _list_notes(report: Report) -> list[Note]:
    """Return the findings that belong to no incident, the gravest first and one for each code."""
    told = {name for row in facts.rows(report, "incidents") for name in row.get("findings") or ()}
    groups: dict[tuple[str, object], list[Row]] = {}
    for finding in (entry.finding for story in order.stories(report) for entry in story.entries):
        is_echo = restates_cause(str(finding.get("code")), finding.get("severity"), finding.get("caused_by") or ())
        if not (finding.get("id") in told or is_echo or _is_requested(report, finding)):
            groups.setdefault((facts.severity(finding), finding.get("code")), []).append(finding)
    notes: list[Note] = [
        {
            "severity": severity,
            "text": _name_alike(first, alike),
            "finding": first.get("id"),
            "incident": None,
        }
        for (severity, _), (first, *alike) in groups.items()
    ]
    return _limit(sorted(notes, key=lambda note: facts.SEVERITIES.index(note["severity"])), MAX_NOTES, "finding")


def _is_requested(report: Report, finding: Row) -> bool:
    """Return whether a finding only says that logs are missing, which the post-mortem asks for."""
    asked = (str(row.get("what")) for row in facts.rows(report, "lacks"))
    return finding.get("code") == "LOG001" and any(what.startswith("the logs of ") for what in asked)


def _locate(finding: Row) -> str:
    """Return the title, behind its node where it names none."""
    title, nodes = str(finding.get("title") or ""), [finding.get("node"), *(finding.get("nodes") or ())]
    is_named = not finding.get("node") or any(str(node) in title for node in nodes if node)
    return title if is_named or finding["node"] == "localhost" else f"{finding['node']}: {title}"


def _count_alike(title: str, others: int) -> str:
    return (
        f"{full_stop(title)} {others:,} more {'is' if others == 1 else 'are'} like it." if others else full_stop(title)
    )


def _name_alike(first: Row, alike: Sequence[Row]) -> str:
    nodes = [one.get("node") for one in (first, *alike)]
    if alike and all(nodes) and len(set(nodes)) == len(nodes):
        return f"{full_stop(_locate(first))} Likewise on {listing(sorted(map(str, nodes[1:])))}."
    return _count_alike(_locate(first), len(alike))


def _limit(notes: list[Note], most: int, noun: str) -> list[Note]:
    if len(notes) <= most:
        return notes
    text = f"The full report has {wording.count(len(notes) - most, 'more kind')} of {noun}."
    return [*notes[:most], {**notes[most], "text": text, "finding": None, "incident": None}]
