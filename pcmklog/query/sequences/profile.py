"""What `pcmklog whois` says of a startup or shutdown: the short form of the answer of `pcmklog sequences`."""

from datetime import datetime

from pcmklog.query.examined import Examined
from pcmklog.query.sequences.answer import describe_sequence
from pcmklog.query.sequences.views import MARKS, describe_divergence, describe_outcome, describe_software
from pcmklog.query.whois import Profile, ProfileEntry, build_findings_chapter, format_time
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.sequences.timing import format_seconds


def build_sequence_profile(done: Examined, report: Report, name: str) -> Profile:
    """Return the facts of the sequence with this id, its logged steps, and its findings."""
    answer, zone = describe_sequence(done, report, name), done.store.zone
    entry = answer["sequence"]
    facts = {
        "Began": format_time(_parse_time(entry["began"]), zone),
        "Outcome": describe_outcome(entry),
        "Took": format_seconds(entry["seconds"]),
        "Software": describe_software(entry),
        "Asked by": entry["asked_by"],
        "Diverged at": describe_divergence(answer),
        "More": f"pcmklog sequences BUNDLE {entry['id']}",
    }
    steps = [_describe_step(step) for step in answer["steps"] if step["at"]]
    chapters = {"Steps": steps} if steps else {}
    chapters |= build_findings_chapter(finding for finding in done.findings if finding.id in entry["findings"])
    known = {label: text for label, text in facts.items() if text}
    return Profile(entry["id"], f"a {entry['kind']} of {entry['node']}", known, chapters, zone=zone)


def _describe_step(step: Row) -> ProfileEntry:
    text = ": ".join(filter(None, (step["step"], step["remark"])))
    return ProfileEntry(_parse_time(step["at"]), f"{MARKS['wrong']} {text}" if step["state"] == "wrong" else text)


def _parse_time(text: str | None) -> float | None:
    return datetime.fromisoformat(text).timestamp() if text else None
