"""Compares what two reports say of outages, of fencing, and of the services and nodes at the end."""

from collections.abc import Iterator, Sequence
from math import inf

from tools.score.cases import Json
from tools.score.partial.comparison import SLACK_S, Comparison, Difference, list_present, read_time

SLACK_SHARE = 0.15  # of the length of an outage
MISSING_LOGS = ("LOG001", "LOG002")


def check_downtime(pair: Comparison) -> Iterator[Difference]:
    """Yield the outages that did not happen so, had ended, or ended on another node; and a denial of all."""
    for stated in _list_outages(pair.part):
        if "may have been running" not in stated["text"]:
            yield from _check_outage(pair, stated)
    if pair.whole["impact"] and not pair.part["impact"] and "show no service outage" in str(pair.part["postmortem"]):
        yield Difference("no-downtime", "The logs show no service outage", is_contradiction=False)


def check_services(pair: Comparison) -> Iterator[Difference]:
    """Yield the services whose state was so neither when the part ends nor when the whole does."""
    for stated in list_present(pair.part, "services"):
        true = pair.services.get(stated["resources"][0], {"runs": [], "nodes": stated["nodes"]})
        runs = (one for one in true["runs"] if read_time(one["since"], -inf) <= pair.end < read_time(one["until"], inf))
        places = {one["node"] for one in runs}, set(true["nodes"] or ())
        if (stated["state"] == "down" and all(places)) or not any(set(stated["nodes"] or ()) <= one for one in places):
            yield Difference("place", stated["text"])


def check_nodes(pair: Comparison) -> Iterator[Difference]:
    """Yield the nodes that are members at the end of only one report."""
    out = {one["node"] for one in list_present(pair.whole, "nodes") if one["state"] != "member"}
    for stated in list_present(pair.part, "nodes"):
        if stated["state"] == "member" and stated["node"] in out:
            yield Difference("looks-well", stated["text"], is_contradiction=False)
        elif stated["state"] != "member" and pair.is_online(stated["node"]):
            yield Difference("node-out", stated["text"])


def check_fencing(pair: Comparison) -> Iterator[Difference]:
    """Yield the results of fencing that the whole does not have."""
    for stated in (one for one in pair.part["fencing"] if one["outcome"] in ("succeeded", "failed")):
        keys = [key for key in ("target", "executor", "action", "outcome") if stated[key]]
        if not any(all(true[key] in (stated[key], None) for key in keys) for true in pair.whole["fencing"]):
            yield Difference("fencing", ", ".join(f"{key} {stated[key]}" for key in keys))


def _list_outages(report: Json) -> Iterator[Json]:
    """Yield the outages of the post-mortem, planned ones too."""
    yield from report["impact"]
    for entry in report["postmortem"]["planned"] + report["postmortem"]["other_stops"]:
        for one in (one for service in report["services"] for one in service["outages"]):
            if one["resource"] in entry["text"] and (one["down_latest"] or one["down"])[11:19] in entry["text"]:
                yield one | {"resources": [one["resource"]], "text": entry["text"]}


def _check_outage(pair: Comparison, stated: Json) -> Iterator[Difference]:
    true = [one for name in stated["resources"] for one in pair.services.get(name, {}).get("outages", [])]
    true += [one for one in pair.whole["impact"] if set(one["resources"]) & set(stated["resources"])]
    slack = max(SLACK_S, SLACK_SHARE * (stated["seconds"] or 0)) if stated["up"] else 4 * SLACK_S
    ends, up = _list_true_ends(pair, stated, true, slack), pair.convert_time(stated["up"], inf)
    is_made_up = stated["down_sign"] == "monitor" and true and all(one["cause"] == "stopped" for one in true)
    if is_made_up or not ends or (stated["up"] and all(abs(up - end) > slack for end in ends)):
        yield Difference("downtime", stated["text"])
    elif not stated["up"] and max(ends) < pair.end - SLACK_S:
        is_hedged = _is_hedged(pair.part, stated)
        yield Difference("open-outage" if is_hedged else "still-down", stated["text"], not is_hedged)
    elif true and stated["to"] and stated["to"] not in {one["to"] for one in true}:
        yield Difference("place", stated["text"])


def _list_true_ends(pair: Comparison, stated: Json, true: Sequence[Json], slack: float) -> list[float]:
    """Return the ends of the outages of the whole and of the labels that began when a stated one did."""
    spans = [
        (read_time(one["down_earliest"], -inf), read_time(one["down_latest"], inf), read_time(one["up"], inf))
        for one in true
    ]
    spans += [(one["from"], one["from"], one["until"] or inf) for one in pair.labels.get("outages", [])]
    first, last = pair.convert_time(stated["down_earliest"], -inf), pair.convert_time(stated["down_latest"], inf)
    return [end for earliest, latest, end in spans if first - slack <= latest and earliest <= last + slack]


def _is_hedged(report: Json, outage: Json) -> bool:
    """Return whether a report warns of missing logs, and does not itself have the service of an open outage run."""
    running = {one["resource"] for one in report["services"] if one["nodes"]}
    is_warned = any(one["code"] in MISSING_LOGS for one in report["findings"])
    return is_warned and not (outage["role"] == "started" and running >= set(outage["resources"]))
