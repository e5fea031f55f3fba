"""What must hold in every report, whatever the bundle: `list_contradictions(report)` is empty."""

import re
from collections import Counter
from datetime import datetime

from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.report.narrative.impact import NO_OUTAGE
from pcmklog.rules.engine.causes import load_graph
from pcmklog.state.resources.tables import FAULTS
from tests.support.chart_invariants import list_chart_faults
from tests.support.down_invariants import ALL_CLEAR, list_untold_outages
from tests.support.fact_invariants import list_untrue_statements
from tests.support.plan_invariants import list_plan_faults
from tests.support.row_invariants import list_missing_rows
from tests.support.sequence_invariants import list_sequence_contradictions
from tests.support.stack_invariants import list_mistold
from tests.support.time_invariants import list_times_after_logs
from tests.support.verdict_invariants import list_verdict_disagreements

SLACK_S = 1.0
"""Many timestamps have whole seconds."""
LAST_LINE_S = 4.0
"""The last output of an operation may be logged after its result."""
PAUSES = (None, "machine", "all-silent", "corosync-alone")
DATED_BY_ITS_END = {*(("MEM405", variant) for variant in PAUSES), ("SYS960", "crash-dump")}
"""Codes and variants whose title says that their time is when they were over: a pause, and the saving of a dump."""
REACTIONS_TO_HANGS = ("ORD102", "ORD113", "FRK208")
"""Codes of what happens because a startup or shutdown does not finish."""
ASKED_LOGS = re.compile(
    r"the logs of (?P<nodes>.+?)(?: from (?P<since>(?:[\d-]+|\w{3} \d+) [\d:]+) to (?P<until>[\d:]+))?"
)
OF_OPERATIONS = ("RSC801", "RSC802", "RSC803", "RSC804")
POINT_ELSEWHERE = ("timeout", "missing device", "busy")  # classes of errors that leave the cause open
ACT = re.compile(r"\bran:|changed the configuration|was asked to")
ASKS_TO_READ = re.compile(r"Read what the (?:agent|service)|Read what it logged|pcmklog lines")
RAISES_TIMEOUT = re.compile(
    r"\b(?:[Gg]ive (?!it)\S+ a (?:longer|\w+ operation with a longer)|[Rr]aise the \w+ timeout of)"
)
QUOTING_KEYS = frozenset({"quote", "leads", "events", "raw_lines", "documents", "unexplained", "open_lines"})
MASKED_COMMAND = re.compile(r"(?m)^ *`([^`\n]*?)\[hidden by pcmklog\][^`\n]*`$")
BEFORE_SECRET = re.compile(r"""(?i)(?:passw(?:or)?d|secret|token|community)(?:=| | --parameter-value )["']?$""")
HIDDEN_IN_PROSE = re.compile(r"\b(?:is|are|was|were|been|not|the) \[hidden by pcmklog\]")
"""pcmklog puts no secret value behind these words."""


def list_contradictions(report):
    """Return a sentence for each place where the report contradicts itself."""
    checks = (
        list_broken_laws,
        _causes_after_effects,
        _returns_before_losses,
        _sequences_that_end_first,
        _needless_requests,
        _repetitions,
        _unearned_all_clear,
        _all_clear_beside_outage,
        _denied_downtime,
        list_times_after_logs,
        list_verdict_disagreements,
        list_sequence_contradictions,
        list_plan_faults,
        list_chart_faults,
        list_missing_rows,
        list_muddled_answers,
    )
    return [text for check in checks for text in check(report)]


def list_broken_laws(report):
    """Return the checks that a sentence of the post-mortem has failed."""
    postmortem = report.get("postmortem") or {}
    incidents = (*postmortem.get("incidents", ()), *postmortem.get("other_incidents", ()))
    return [
        f"a sentence about {incident['id']} failed the check that {violation['law']}"
        for incident in incidents
        for violation in incident.get("narrative", {}).get("violations", ())
    ]


def require_consistent(report):
    """Return a report, unless it contradicts itself."""
    assert not (found := list_contradictions(report)), found
    return report


def list_muddled_answers(report):
    """Return a sentence for each place where the cause, a suspect or a step disagrees with what is known."""
    checks = (
        _open_causes_beside_reasons,
        _causes_after_first_failures,
        _needless_suspects,
        _steps_that_ask_for_quotes,
        _unfounded_timeouts,
        list_mistold,
        list_untold_outages,
        list_hidden_own_words,
        list_untrue_statements,
    )
    return [text for check in checks for text in check(report)]


def list_hidden_own_words(report):
    """Yield the sentences in which masking took a word, although no line that the report quotes has such a place."""
    places = [
        (found, is_quoted) for text, is_quoted in _list_masked(report) for found in HIDDEN_IN_PROSE.finditer(text)
    ]
    quoted = {found[0] for found, is_quoted in places if is_quoted}
    yield from sorted({f"hides a word of its own: {found.string}" for found, _ in places if found[0] not in quoted})
    yield from sorted(set(_list_masked_commands(report)))


def _list_masked_commands(report):
    """Yield the advised commands that have the marker in a place where the reader is not to fill in a secret."""
    for text, is_quoted in _list_masked(report):
        for command in MASKED_COMMAND.finditer(text):
            if not is_quoted and not BEFORE_SECRET.search(command[1]):
                yield f"hides a part of its own command: {command[0]}"


def _list_masked(part, *, is_quoted=False):
    """Yield each text that has a hidden value, and whether it is a line of the bundle or made of one."""
    if isinstance(part, dict):
        for key, value in part.items():
            yield from _list_masked(value, is_quoted=is_quoted or "file" in part or key in QUOTING_KEYS)
    elif isinstance(part, list):
        for value in part:
            yield from _list_masked(value, is_quoted=is_quoted)
    elif isinstance(part, str) and "[hidden by" in part:
        yield part, is_quoted


def _seconds(text):
    return datetime.fromisoformat(text).timestamp()


def _is_after(first, second):
    return bool(first and second) and _seconds(first) > _seconds(second) + SLACK_S


def _causes_after_effects(report):
    by_id = {finding["id"]: finding for finding in report["findings"]}
    for effect in report["findings"]:
        if _is_after(effect["at"], effect["until"]):
            yield f"{effect['id']} {effect['code']} ends before it begins"
        for cause in (by_id[name] for name in effect["caused_by"]):
            if _is_after(cause["at"], effect["at"]) and not _may_be_dated_later(cause, effect):
                yield f"{cause['code']} at {cause['at']} is the cause of {effect['code']} at {effect['at']}"
    for incident in report["incidents"]:
        for said in (incident["diagnosis"] or {}).get("statements", ()):
            if said["role"] in {"trigger", "cause"} and _is_after(said["at"], incident["ended"]):
                yield f"the {said['role']} of {incident['id']} at {said['at']} is after its end, {incident['ended']}"


def _may_be_dated_later(cause, effect):
    """Return whether the times of two findings do not show which fault came first."""
    if (cause["code"], cause["variant"]) in DATED_BY_ITS_END:
        return True
    if _is_after(cause["at"], effect["until"] or effect["at"]):
        return False
    # A wrong setting or version is dated by its first sign.  A wait is dated by its start, and is blocked later.
    # Nothing reacts to a late quorum, whereas a failed start of a unit does delay the quorum.
    may_be_reaction = cause["code"] in REACTIONS_TO_HANGS and effect["code"] != "QRM507"
    is_blocked_wait = effect["code"] in load_graph().lasting and not may_be_reaction
    return cause["code"].startswith(("CFG", "VER")) or is_blocked_wait


def _returns_before_losses(report):
    for service in report["services"]:
        for outage in service["outages"]:
            if _is_after(outage["down"], outage["up"]):
                yield f"{service['resource']} is up at {outage['up']}, before it went down"
    for fencing in report["fencing"]:
        if _is_after(fencing["wanted"], fencing["returned"]):
            yield f"{fencing['target']} is back at {fencing['returned']}, before it was to be fenced"
    for incident in report["incidents"]:
        for node in incident["returned"]:
            if _is_after(incident["began"], node["at"]):
                yield f"{node['node']} is back at {node['at']}, before {incident['id']} began"


def _sequences_that_end_first(report):
    for one in report["sequences"]:
        if one["began"] and one["ended"] and _seconds(one["began"]) > _seconds(one["ended"]):
            yield f"the {one['kind']} {one['id']} of {one['node']} ends before it begins"


def _needless_requests(report):
    spans = {node["name"]: node["span"] for node in report["nodes"] if node["span"] and all(node["span"])}
    logged = {source["node"] for source in report["sources"] if source["role"] == "log" and source["classified"]}
    for lack in report["lacks"]:
        if not (asked := ASKED_LOGS.fullmatch(lack["what"])):
            continue
        names = set(re.split(r", | and | ", asked["nodes"]))
        if not asked["since"] and (there := names & logged & set(spans)):
            yield f"asks for {lack['what']}, but has those of {', '.join(sorted(there))}"
    for incident in report["incidents"]:
        quoted = any(said["role"] == "cause" for said in (incident["diagnosis"] or {}).get("statements", ()))
        unlogged = [f" on {node['name']} " for node in report["nodes"] if node["name"] not in logged]
        if quoted and len(report["incidents"]) == 1:
            for unknown in report["verdict"]["unknown"]:
                if "what the agent printed" in unknown and not any(place in unknown for place in unlogged):
                    yield f"quotes the cause, but does not know {unknown}"


def _repetitions(report):
    for incident in report["incidents"]:
        for sentence, times in Counter(incident["sentences"]).items():
            if times > 1:
                yield f"{incident['id']} says twice: {sentence}"
    titles = Counter((finding["title"], finding["at"]) for finding in report["findings"])
    yield from (f"two findings are the same: {title}" for (title, _), times in titles.items() if times > 1)


def _denied_downtime(report):
    told = [row for incident in report["incidents"] for row in incident["services"]]
    ended = [row for service in report["services"] for row in service["outages"] if row["up"]]
    ended = [row for row in ended if row["reason"] in FAULTS]  # the sentence does not deny an orderly stop
    texts = {one["id"]: str(one["impact"]) for one in report.get("postmortem", {}).get("incidents", ())}
    for incident in report["incidents"]:
        if not incident["began"] or NO_OUTAGE not in texts.get(incident["id"], ""):
            continue
        for row in (one for one in (*told, *ended) if one["cause"] != "removed" and one["from"] in incident["nodes"]):
            has_begun = _is_after(incident["ended"], row["down"])
            if has_begun and (not row["up"] or _is_after(row["up"], incident["began"])):
                yield f"{incident['id']} denies downtime, but {row['resource']} was down from {row['down']}"


def _unearned_all_clear(report):
    grave = [finding["code"] for finding in report["findings"] if finding["severity"] in {"critical", "error"}]
    if grave and ALL_CLEAR.match(report["verdict"]["summary"]):
        yield f"gives the all-clear beside {grave[0]}"


def _all_clear_beside_outage(report):
    results = report["verdict"]["summary"], report.get("postmortem", {}).get("result", "")
    if any(re.match(r"No (known |serious )?faults? found", text) for text in results):
        for service in (report.get("present") or {}).get("services", ()):
            if service["state"] in {"down", "unpromoted"}:
                yield f"finds no serious fault, but {service['service']} is {service['state']}"


def _list_told(report):
    """Yield what the reader is told of each incident, with its row and its findings."""
    rows, by_id = {one["id"]: one for one in report["incidents"]}, {one["id"]: one for one in report["findings"]}
    for told in report.get("postmortem", {}).get("incidents", ()):
        yield told, rows[told["id"]], [by_id[name] for name in rows[told["id"]]["findings"] if name in by_id]


def _gives_reason(text):
    reason = classify_reason(text)
    return reason is not None and reason.name not in POINT_ELSEWHERE and not re.search(r"(?i)connect|sock", text)


def _open_causes_beside_reasons(report):
    for told, row, findings in _list_told(report):
        said = [one["title"] for one in findings if one["id"] == row["headline"] and one["code"] in OF_OPERATIONS]
        said += [one["quote"] or "" for one in told["failure"]]
        has_cause = any(one["grade"] == "cause" for one in told["cause"])
        if told["not_established"] and (has_cause or any(map(_gives_reason, said))):
            yield f"{told['id']} says that its cause is not established, beside a reason"
        stated = (one["title"] for one in findings if one["id"] == row["headline"] and one["title"] == row.get("event"))
        if told.get("open_question") == "cause" and any(" because " in text or _quotes_reason(text) for text in stated):
            yield f"{told['id']} leaves its whole cause open, below a headline with a reason"


def _quotes_reason(title):
    return bool(re.search(r": .*(?:Permission denied|No space left|Not configured)", title))


def _causes_after_first_failures(report):
    for told, _, findings in _list_told(report):
        causes = [one for one in told["cause"] if one["grade"] == "cause" and one["at"]]
        failed = [one["at"] for one in findings if one["code"] in OF_OPERATIONS and one["at"]]
        acts = [one for one in causes if ACT.search(one["text"])]
        if failed and acts and all(_is_after(one["at"], min(failed)) for one in acts):
            yield f"the cause of {told['id']} was made after its first failure, at {min(failed)}"
        # Any other cause has the time of the line that shows it; with a trigger, it is that of a second harm.
        ends = [one["until"] or one["at"] for one in findings if one["code"] in OF_OPERATIONS and one["at"]]
        is_late = (
            ends and causes and min(_seconds(one["at"]) for one in causes) > min(map(_seconds, ends)) + LAST_LINE_S
        )
        is_told_late = any((one["code"], one["variant"]) in DATED_BY_ITS_END for one in findings)
        if is_late and not (told["trigger"] or is_told_late):
            yield f"the cause of {told['id']} shows only after its first failure, at {min(ends)}"


def _needless_suspects(report):
    for told, _, _ in _list_told(report):
        causes = [one for one in told["cause"] if one["grade"] == "cause"]
        quotes = Counter(one["quote"] for one in (*causes, *told["suspects"]) if one["quote"])
        routine = {lead["source"] for leads in told["leads"].values() for lead in leads if lead["routine"]}
        for suspect in told["suspects"]:
            if quotes[suspect["quote"]] > 1 or suspect["text"] in (one["text"] for one in causes):
                yield f"a suspect of {told['id']} only repeats: {suspect['text']}"
            if any(f"{line['file']}:{line['line']}" in routine for line in suspect["lines"]):
                yield f"a suspect of {told['id']} is routine: {suspect['text']}"


def _unfounded_timeouts(report):
    for told, _, _ in _list_told(report):
        is_too_short = any(one["grade"] == "cause" and "timeout" in one["text"] for one in told["cause"])
        if not is_too_short and any(map(RAISES_TIMEOUT.search, told["actions"])):
            yield f"{told['id']} advises a longer timeout, which is not its cause"


def _steps_that_ask_for_quotes(report):
    for told, _, _ in _list_told(report):
        is_quoted = any(one["grade"] == "cause" and one["quote"] for one in told["cause"])
        steps = [*told["actions"], *(one["test"] for one in told["suspects"])]
        for step in filter(ASKS_TO_READ.search, steps):
            if is_quoted or "pcmklog lines" in step:
                yield f"{told['id']} asks to read what the report has: {step}"
