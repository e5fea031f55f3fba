"""A service that is down at the end is on the first screen, and under no all-clear unless its stop was asked for."""

import re

from pcmklog.report import use_report_zone
from pcmklog.report.text import full_text

ALL_CLEAR = re.compile(r"The cluster recorded no failure(?!, but)|No \w+ fault found|Th[\w ]+ shows? no known fault")
SAYS_DOWN = re.compile(
    r"\b(?:is|are|still|be) down\b|no recovery|no later (?:start|promotion)|not started again|removed from the conf"
    r"|(?:without a|no) promoted instance|(?:not|on no) (?:run|running|node)\b|been unavailable|cannot reach"
    r"|not show a (?:later start|recovery)|ha(?:s|ve) been stopped cleanly|lasted until the end of the logs"
    r"|no node to run on"
)
SENTENCE_END = re.compile(r"(?<=\.) ")
COUNTED = re.compile(r"\b\d+ (?:more|others?)\b")


def list_untold_outages(report):
    """Return a sentence for each breach, by the report's own tables."""
    if "incidents" not in report.get("postmortem", {}):  # there is no screen
        return []
    down = [row["resource"] for row in report["services"] if _is_down(row)]
    down += (row["service"] for row in report["present"]["services"] if row["state"] in {"down", "unpromoted"})
    return _list_breaches(report, down, is_asked=not report["present"].get("left_down"))


def list_untold_true_outages(report, truth):
    """Return a sentence for each breach, by what the lab's client saw."""
    down = [row["service"] for row in truth.get("outages") or () if row.get("until", "") is None]
    return _list_breaches(report, down, is_asked=bool(truth.get("healthy")) or not down)


def _is_down(service):
    is_open = any(outage["down"] and not outage["up"] for outage in service["outages"])
    return (
        is_open
        and service["nodes"] == []
        and not service["may_run"]
        and service["form"] not in {"fencing", "connection"}
    )


def _list_breaches(report, down, *, is_asked):
    results = () if is_asked else (report["verdict"]["summary"], report["postmortem"]["result"])
    found = [f"a service is down under: {text}" for text in results if ALL_CLEAR.match(text)]
    if not down:
        return found
    with use_report_zone(report):
        sentences = SENTENCE_END.split(" ".join(full_text.render(report).split()))
    said = " ".join(filter(SAYS_DOWN.search, sentences))
    if any(COUNTED.search(entry["text"]) for entry in report["postmortem"]["summary"]):  # too many to name
        return found
    words = {*re.findall(r"[\w-]+(?:[.:][\w-]+)*", said)}
    untold = (name for name in dict.fromkeys(down) if words.isdisjoint(_list_names(report, name)))
    return [*found, *(f"{name} is down at the end, and the first screen does not say so" for name in untold)]


def _list_names(report, name):
    """A group stands for its members, and is down if one of them is."""
    parents = {row["resource"]: row["parent"] for row in report["services"]}
    parents |= {
        member: row["service"] for row in report["impact"] for member in row["resources"] if not parents.get(member)
    }
    group = parents.get(name) or name
    return {name, group, *(member for member, parent in parents.items() if parent == group)}
