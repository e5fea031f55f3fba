"""Write the post-mortem of one incident from its findings, its diagnosis, its outages and the last known state."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from pcmklog.report import facts, wording
from pcmklog.report.facts import Report, Row
from pcmklog.report.postmortem.lessons import find_lesson, find_reason_lesson
from pcmklog.report.postmortem.types import Entry, Incident, make_entry
from pcmklog.rules.advice.next_step import first_safe_step
from pcmklog.words import NOBODY, full_stop

SpellStart = Callable[[Row], str]
"""Gives the step that brings a node of the key `present` back, with the command for its stack."""

MAX_OUTAGES = 6
MAX_RELATED = 6
MAX_STATES = 8
MAX_PREVENTION = 3
DATE = re.compile(r"(\d{4}-\d\d-\d\d): ")
START = re.compile(r"(?m)^`(?:systemctl (?:re)?start (?:corosync|pacemaker)|service \w+ (?:re)?start)")
NO_OUTAGE = "These logs record no downtime of a service."
NO_SERVICES = "These logs do not show whether a service was down."
BEFORE = "Before this fault, "
RAN = " ran: "  # between a user and a command, in a statement


class IncidentWriter:
    """Puts each fact of an incident into one part of its post-mortem."""

    def __init__(self, report: Report, row: Row, by_id: Mapping[str, Row]) -> None:
        self.report, self.row, self.by_id = report, row, by_id
        self.findings = [by_id[name] for name in row.get("findings") or () if name in by_id]
        self.headline = by_id.get(str(row.get("headline"))) or {}
        self.root = by_id.get(str(row.get("root"))) or self.headline
        self.diagnosis = facts.inner(row, "diagnosis")
        self.statements = facts.rows(self.diagnosis, "statements")
        self.aggravating = self._find_aggravating()
        # The finding that the cause is about, where it is not the root: what kept a service from being recovered.
        is_stated = any(not _split(one) for one in self._with_role("cause"))
        prolonging = (one for one in self.findings if one is not self.root and find_lesson(one, "in_cause"))
        self.prolonging = next(prolonging, {}) if is_stated else {}

    def write(self, number: int, spell_start: SpellStart | None) -> Incident:
        """Return the post-mortem without its picture."""
        date, title = split_date(self.row)
        title = wording.add_local_time(self._trim(title, self.headline), *map(self.headline.get, ("at", "local")))
        cause, nearby = self._set_apart([*self._describe_cause()])
        has_lines = any(entry["lines"] for entry in cause if entry["finding"]) or (cause and self._with_role("cause"))
        proof = [] if has_lines else _list_proof(self.headline)[:1]
        clusters = (one for one in facts.rows(self.report, "clusters") if self.row.get("root") in one["findings"])
        actions = self._list_actions(number, spell_start)
        return {
            "id": str(self.row.get("id")),
            "number": number,
            "severity": facts.severity(self.row),
            "cluster": next((one.get("name") for one in clusters), None),
            "date": date,
            "title": make_entry(title, at=_named_time(self.headline), finding=self.headline.get("id")),
            "impact": self._describe_impact(),
            "trigger": [self._state(one) for one in self._with_role("trigger")],
            "cause": cause,
            "evidence": [make_entry("", proof)] if proof else [],
            "nearby": nearby,
            "worse": [*self._describe_worse()],
            "related": self._describe_related(),
            "ruled_out": [make_entry(full_stop(_upper(text))) for text in self.diagnosis.get("ruled_out") or ()],
            "state": self._describe_state(),
            "actions": actions,
            "steps_of": (self.headline if actions[:1] == [_first_step(self.headline)] else self.root).get("id"),
            "prevention": self._list_prevention(),
            "picture": None,
        }

    def _with_role(self, role: str) -> list[Row]:
        return [one for one in self.statements if one["role"] == role]

    def _describe_impact(self) -> list[Entry]:
        outages = sorted(list_outages(self.report, self.row), key=self._is_earlier)
        # Services that went down in the same second waited for the same things.
        firsts = {str(one.get("down"))[:19]: one for one in reversed(outages)}
        parts = (one.get("parts_text") if one in firsts.values() else "" for one in outages)
        entries = [
            make_entry(f"{BEFORE * self._is_earlier(one)}{one['text']} {part or ''}".strip())
            for one, part in zip(outages, parts, strict=True)
        ]
        risks = [*map(make_entry, _unique(find_lesson(one, "risk") for one in self.findings))]
        if entries:
            return [*_limit(entries, MAX_OUTAGES, "outage"), *risks]
        lessons = (find_lesson(finding, "impact") for finding in (self.headline, self.root))
        are_followed = any(one.get("nodes") is not None for one in facts.rows(self.report, "services"))
        return [
            make_entry(f"{next(filter(None, lessons), '')} {NO_OUTAGE if are_followed else NO_SERVICES}".strip()),
            *risks,
        ]

    def _is_earlier(self, outage: Row) -> bool:
        """Return whether an outage was over before both the root and the headline, so that it is not their impact."""
        return all((wording.seconds(outage.get("up"), one.get("at")) or 0) > 1 for one in (self.root, self.headline))

    def _describe_cause(self) -> Iterator[Entry]:
        causes = self._with_role("cause")
        if self.root is not self.headline:
            entry = self._tell(self.root, lines=0 if causes and not self.prolonging else 1)
            if not self._led_to_headline() and not self.root.get("at"):
                entry["text"] = f"Not shown to have led to it: {entry['text']}"
            yield entry
        reason, before = find_reason_lesson(self.diagnosis.get("reason"), "cause"), ""
        for statement in causes:
            entry = self._state(statement)
            is_continued, before = entry["quote"] and entry["text"] == before, entry["text"]
            entry["text"] = "" if is_continued else f"{reason} {entry['text']}".strip()
            entry["at"], reason = None if is_continued else entry["at"], ""
            yield entry
        yield from (self._state(one, "Earlier: ") for one in self._with_role("before"))
        for at, clue in enumerate(self._with_role("clue")):
            yield self._state(clue, "Another clue: " if at else "A clue, not shown to be the cause: ")
        if node := self.diagnosis.get("searched"):
            yield make_entry(f"The logs do not show why: no line of {node} stands out around that time.")

    def _set_apart(self, entries: list[Entry]) -> tuple[list[Entry], list[Entry]]:
        """Return the entries on the cause of the headline, and those on a root that is only near it in time.

        The diagnosis is about the root, unless its first line is nearer to the headline.
        """
        if self._led_to_headline() or not self.root.get("at"):
            return entries, []
        at = next((one["at"] for one in entries[1:] if one["quote"]), None)
        to_root, to_headline = (abs(wording.seconds(at, one.get("at")) or 0) for one in (self.root, self.headline))
        return (entries[1:], entries[:1]) if to_headline < to_root or self.prolonging else ([], entries)

    def _led_to_headline(self) -> bool:
        finding, seen = self.headline, set()
        while finding and finding is not self.root and finding["id"] not in seen:
            seen.add(finding["id"])
            finding = self.by_id.get(next(iter(finding.get("caused_by") or ()), ""), {})
        return finding is self.root

    def _find_aggravating(self) -> list[tuple[Row | None, Row | None]]:
        """Return what made it worse as pairs of statement and finding; one that shares a line with it is the same."""
        others = [one for one in self.findings if one is not self.root and one is not self.headline]
        pairs: list[tuple[Row | None, Row | None]] = []
        for statement in self._with_role("worse"):
            places = set(map(facts.place, statement["evidence"]))
            same = (one for one in others if not places.isdisjoint(map(facts.place, _own_lines(one))))
            pairs.append((statement, next(same, None)))
        codes = {one["code"] for one in (self.root, self.headline, *(finding for _, finding in pairs)) if one}
        for finding in others:
            if finding["code"] not in codes and facts.severity(finding) != "info" and find_lesson(finding, "repair"):
                codes.add(finding["code"])
                pairs.append((None, finding))
        return pairs

    def _describe_worse(self) -> Iterator[Entry]:
        for statement, finding in self.aggravating:
            if statement:
                # What has to be repaired is named with its error.
                title = str(finding["title"]) if finding and find_lesson(finding, "repair") else ""
                error = title.partition(": ")[2].partition("; ")[0].rstrip(".")
                text = self._locate(statement, ": ".join(filter(None, (_upper(statement["text"]), error))))
                yield make_entry(text, at=statement["at"], finding=finding["id"] if finding else None)
            elif finding:
                yield self._tell(finding, lines=0)

    def _describe_related(self) -> list[Entry]:
        told = {one["id"] for one in (self.root, self.headline, *(finding for _, finding in self.aggravating)) if one}
        told.add(self.prolonging.get("id"))
        rest = [one for one in self.findings if one["id"] not in told and facts.severity(one) != "info"]
        gravest = sorted(rest, key=lambda one: facts.SEVERITIES.index(facts.severity(one)))[:MAX_RELATED]
        entries = sorted((self._tell(one, lines=0) for one in gravest), key=lambda entry: entry["at"] or "")
        return [*entries, *_count_rest(len(rest) - len(gravest), "finding")]

    def _describe_state(self) -> list[Entry]:
        # Of a service whose state is unknown, the impact says all that there is.
        rows = [row for row in self._present() if row["state"] != "unknown"]
        is_whole = len(facts.rows(self.report, "incidents")) == 1 and len(rows) == len(self._present())
        texts = facts.inner(self.report, "present").get("sentences") if is_whole else None
        return _limit([*map(make_entry, texts or (row["text"] for row in rows))], MAX_STATES, "entry")

    def _present(self) -> list[Row]:
        present = facts.inner(self.report, "present")
        rows = (*facts.rows(present, "services"), *facts.rows(present, "nodes"))
        return sorted((row for row in rows if self.row.get("id") in row["incidents"]), key=lambda row: row["well"])

    def _list_actions(self, number: int, spell_start: SpellStart | None) -> list[str]:
        verdict = facts.inner(self.report, "verdict").get("next") if number == 1 else ""
        steps: list[str] = [verdict or self.diagnosis.get("fix") or _first_step(self.root)]
        for finding in (self.headline, *(finding for _, finding in self.aggravating if finding)):
            repair, step = find_lesson(finding, "repair"), _first_step(finding)
            if repair and step not in steps:
                steps.append(f"{repair} {step}".strip())
        for node in self._present()[:MAX_STATES]:
            is_away = "node" in node and not node["well"] and node["state"] != "separated"
            if spell_start and is_away and not (node["node"] in steps[0] and START.search(steps[0])):
                steps.append(spell_start(node))
        return _unique(steps)

    def _list_prevention(self) -> list[str]:
        by_reason = find_reason_lesson(self.diagnosis.get("reason"), "prevent")
        findings = [self.prolonging, self.root, *(finding for _, finding in self.aggravating if finding)]
        findings += [self.headline] if find_lesson(self.headline, "repair") else []
        # Where the cause is known, what a rule says about its symptom is beside the point.
        lessons = [
            by_reason,
            *(find_lesson(one, "prevent") for one in findings if not (by_reason and one is self.root)),
        ]
        return _unique(lessons)[:MAX_PREVENTION]

    def _tell(self, finding: Row, *, lines: int) -> Entry:
        text = full_stop(self._trim(str(finding.get("title") or ""), finding))
        proof = _list_proof(finding)[:lines]
        return make_entry(text, proof, at=_named_time(finding), finding=finding["id"])

    def _trim(self, title: str, finding: Row) -> str:
        """Return the title of a failed operation without the agent's last words, if the cause is quoted below it."""
        quote = finding.get("quote")
        is_explained = finding is self.root and finding.get("operation") and any(map(_split, self._with_role("cause")))
        if is_explained and quote and quote in title:
            return full_stop(title.rpartition(quote)[0].rstrip(" :("))
        return title

    def _time(self, statement: Row) -> str:
        return wording.stamp(statement["at"], self.row.get("began")).split(".")[0] if statement["at"] else ""

    def _locate(self, statement: Row, text: str) -> str:
        """Return a sentence with the node and time of a statement at its end."""
        place = ", ".join(filter(None, (statement["node"] != NOBODY and statement["node"], self._time(statement))))
        return f"{text.rstrip('.')} ({place})." if place else full_stop(text)

    def _state(self, statement: Row, lead: str = "") -> Entry:
        """Return a statement of the diagnosis as a sentence, or as a log line with a sentence that introduces it."""
        at, node, text, lines = statement["at"], statement["node"], statement["text"], statement["evidence"][:1]
        when = f"at {self._time(statement)}" if at else ""
        where = f"on {node}" if node and node != NOBODY else ""
        if quoted := _split(statement):
            about, program, message = quoted
            who = f"{program} {where}".strip() if program else where.removeprefix("on ") or "the node"
            said = f"{who} logged {when}".strip()
            return make_entry(_upper(f"{lead}{about}{said}:"), lines, quote=message, at=at)
        if statement["role"] == "cause" and RAN not in text:  # a state of affairs, not an event
            return make_entry(_upper(self._locate(statement, f"{lead}{text}")), lines, at=at)
        place = " ".join(filter(None, (when, "" if where in text else where)))
        opening = f"{lead}{place if lead else _upper(place)}{', ' * bool(place)}"
        user, ran, command = text.partition(RAN)
        if ran and lines and command in wording.one_line(lines[0]["text"]):
            return make_entry(f"{opening}{user} ran:", lines, quote=command, at=at)
        return make_entry(_upper(f"{opening}{text if ran else full_stop(text)}"), lines, at=at)


def split_date(incident: Row) -> tuple[str, str]:
    """Return the date with which the title of an incident begins, and the rest of it."""
    title = str(incident.get("title") or "")
    found = DATE.match(title)
    return (found[1], title[found.end() :]) if found else ("", title)


def list_outages(report: Report, incident: Row) -> list[Row]:
    """Return the rows of `impact` that belong to an incident; a report of an earlier release has only sentences."""
    if "impact" in report:
        return [row for row in facts.rows(report, "impact") if row["incident"] == incident.get("id")]
    sentences = incident.get("brief") or incident.get("sentences") or ()
    return [{"text": text} for text in sentences if re.search(" (?:unavailable|not promoted anywhere) ", text)]


def _split(statement: Row) -> tuple[str, str, str] | None:
    """Return what failed, the program and its message, if a statement only repeats its log line."""
    if statement["role"] not in ("cause", "clue") or not statement["evidence"]:
        return None
    line, parts = wording.one_line(statement["evidence"][0]["text"]), wording.one_line(statement["text"]).split(": ")
    about = f"{parts.pop(0)}: " if re.fullmatch(r"the \w+ of \S+ failed", parts[0]) else ""
    # What the line has in these very words stays whole: secrets are hidden later, by the word before them.
    has_program = len(parts) > 1 and " " not in parts[0] and ": ".join(parts) not in line
    program = parts.pop(0) if has_program else ""
    message = ": ".join(parts)
    return (about, program, message) if message and message in line else None


def _named_time(finding: Row) -> str | None:
    """Return the time that the title names: that of a fencing is its end."""
    times = [finding[key] for key in ("at", "until") if finding.get(key)]
    named = (at for at in times if wording.stamp(at)[11:19] in str(finding.get("title")))
    return next(named, times[0] if times else None)


def _list_proof(finding: Row) -> list[Row]:
    lines = facts.rows(finding, "evidence")
    return [one for one in lines if one["node"] != finding["node"]] if find_lesson(finding, "silent") else lines


def _own_lines(finding: Row) -> list[Row]:
    """Return the lines by which a finding is recognised in a statement; others may quote its later lines too."""
    return facts.rows(finding, "evidence")[: None if find_lesson(finding, "repair") else 1]


def _first_step(finding: Row) -> str:
    return first_safe_step(str(finding.get("advice") or ""))


def _unique(texts: Iterable[str | None]) -> list[str]:
    return [text for text in dict.fromkeys(texts) if text]


def _upper(words: str) -> str:
    """Begin a sentence with words of ours; a name, such as that of a node or a path, keeps its spelling."""
    return words[0].upper() + words[1:] if re.match(r"(?:at|on|no|the) ", words) else words


def _limit(entries: Sequence[Entry], most: int, noun: str) -> list[Entry]:
    return [*entries[:most], *_count_rest(len(entries) - most, noun)]


def _count_rest(left: int, noun: str) -> list[Entry]:
    return [make_entry(f"The full report has {wording.count(left, f'more {noun}')}.")] if left > 0 else []
