"""What the page says about a moment: the members, the quorum, the DC, and what ran where."""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.report import facts, wording
from pcmklog.report.data.types import Report
from pcmklog.report.html import node_states

QUORUM = {"quorate": "quorum", "inquorate": "no quorum", "member": "quorum not logged"}
AFTER_END_MS = 1000  # a state that the logs end with also holds for their last line


class Interval(NamedTuple):
    """From when until before when a text is true of a node, or without one of the cluster; in milliseconds."""

    since: int
    until: int
    node: str
    aspect: str  # view, resource or remark
    text: str


def list_intervals(report: Report) -> list[Interval]:
    """Return all that is known; of any other time, the page says that it does not know."""
    found = (*_list_views(report), *_list_runs(report))
    return [one._replace(node=wording.flatten_text(one.node), text=wording.flatten_text(one.text)) for one in found]


def _list_views(report: Report) -> Iterator[Interval]:
    for node, turns in node_states.collect_membership_views(report).items():
        for since, until, view in turns:
            if view.look == "down":
                yield Interval(since, until, node, "view", "out of the cluster")
            elif view.look in QUORUM or view.dc:
                members = f"sees {', '.join(view.members)}" if view.members else "members not logged"
                dc = f"DC {view.dc}" if view.dc else "no DC known"
                yield Interval(
                    since, until, node, "view", f"{members} · {QUORUM.get(view.look, QUORUM['member'])} · {dc}"
                )


def _list_runs(report: Report) -> Iterator[Interval]:
    first, last = map(wording.parse_epoch_ms, facts.get_section(report, "bundle").get("span") or (None, None))
    if first is None or last is None:  # without dated logs, the page has no time that could be selected
        return
    for service in facts.get_rows(report, "services"):
        for run in facts.get_rows(service, "runs"):
            since, until = wording.parse_epoch_ms(run.get("since")), wording.parse_epoch_ms(run.get("until"))
            remarks = ["promoted"] if run.get("role") == "promoted" else []
            if since is None:
                remarks.append("start not logged")
            if run.get("ending") == "unknown":
                remarks.append("end not logged")
            text = f"{service['resource']} ({', '.join(remarks)})" if remarks else service["resource"]
            yield Interval(since or first, until or last + AFTER_END_MS, str(run.get("node")), "resource", text)
    for row in facts.get_rows(report, "not_observed"):
        since, until = wording.parse_epoch_ms(row["since"]), wording.parse_epoch_ms(row["until"])
        text = "In maintenance mode: the cluster did not watch what ran."
        yield Interval(since or first, until or last + AFTER_END_MS, "", "remark", text)
