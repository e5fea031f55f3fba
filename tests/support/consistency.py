"""What must hold in every report, whatever the bundle: `list_contradictions(report)` is empty."""

import re
from collections import Counter
from datetime import datetime

SLACK_S = 1.0
"""Many timestamps have whole seconds."""
PAUSES = (None, "machine", "all-silent", "corosync-alone")
DATED_BY_ITS_END = {*(("MEM405", variant) for variant in PAUSES), ("SYS960", "crash-dump")}
"""Codes and variants whose title says that their time is when they were over: a pause, and the saving of a dump."""
ASKED_LOGS = re.compile(r"the logs of (?P<nodes>.+?)(?: from (?P<since>[\d-]+ [\d:]+) to (?P<until>[\d:]+))?")


def list_contradictions(report):
    """Return a sentence for each place where the report contradicts itself."""
    checks = (
        _causes_after_effects,
        _returns_before_losses,
        _sequences_that_end_first,
        _needless_requests,
        _repetitions,
        _unearned_all_clear,
        _all_clear_beside_outage,
        _denied_downtime,
    )
    return [text for check in checks for text in check(report)]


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
            is_told_late = (cause["code"], cause["variant"]) in DATED_BY_ITS_END
            if not is_told_late and _is_after(cause["at"], effect["until"] or effect["at"]):
                yield f"{cause['code']} at {cause['at']} is the cause of {effect['code']} at {effect['at']}"
    for incident in report["incidents"]:
        for said in (incident["diagnosis"] or {}).get("statements", ()):
            if said["role"] in {"trigger", "cause"} and _is_after(said["at"], incident["ended"]):
                yield f"the {said['role']} of {incident['id']} at {said['at']} is after its end, {incident['ended']}"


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
        if quoted and len(report["incidents"]) == 1:
            for unknown in report["verdict"]["unknown"]:
                if "what the agent printed" in unknown:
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
    texts = {one["id"]: str(one["impact"]) for one in report.get("postmortem", {}).get("incidents", ())}
    for incident in report["incidents"]:
        if not incident["began"] or "record no downtime" not in texts.get(incident["id"], ""):
            continue
        for row in (one for one in (*told, *ended) if one["cause"] != "removed" and one["from"] in incident["nodes"]):
            has_begun = _is_after(incident["ended"], row["down"])
            if has_begun and (not row["up"] or _is_after(row["up"], incident["began"])):
                yield f"{incident['id']} denies downtime, but {row['resource']} was down from {row['down']}"


def _unearned_all_clear(report):
    grave = [finding["code"] for finding in report["findings"] if finding["severity"] in {"critical", "error"}]
    if grave and re.match(r"No (known )?faults? found", report["verdict"]["summary"]):
        yield f"gives the all-clear beside {grave[0]}"


def _all_clear_beside_outage(report):
    results = report["verdict"]["summary"], report.get("postmortem", {}).get("result", "")
    if any(re.match(r"No (known |serious )?faults? found", text) for text in results):
        for service in (report.get("present") or {}).get("services", ()):
            if service["state"] in {"down", "unpromoted"}:
                yield f"finds no serious fault, but {service['service']} is {service['state']}"
