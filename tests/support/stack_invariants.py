"""What must hold in the telling of a failure: the order of its parts, its end, and what its steps ask for."""

import re
from datetime import datetime

from pcmklog.report import facts

SLACK_S = 1.0
SEARCH = re.compile(r"(?m)^`(?:journalctl --since|z?grep -shE '\^\(.*/var/log/messages)[^`]*`")
SYSTEM_LOG = re.compile(r"(?:^|/)(?:messages|syslog|journal)[^/]*$")
DEATHS = ("FRK202", "FRK203", "FRK205")


def list_mistold(report):
    """Return a sentence for each breach."""
    rows, by_id = ({row["id"]: row for row in report[key]} for key in ("incidents", "findings"))
    found = []
    for told in report.get("postmortem", {}).get("incidents", ()):
        row = rows[told["id"]]
        own = [by_id[name] for name in row["findings"] if name in by_id]
        found += _late_triggers(told, row)
        found += _recoveries_without_daemon(report, row, own)
        found += _needless_searches(report, told, by_id.get(told["steps_of"]))
    return found


def _seconds(text):
    return datetime.fromisoformat(text).timestamp()


def _late_triggers(told, row):
    """A fault may wait for its trigger; then the failure is the outage."""
    times = [entry["at"] for entry in (told["title"], *told["failure"])]
    times += (service["down"] for service in row["services"])
    last = max(map(_seconds, filter(None, times)), default=None)
    for entry in told["trigger"][:1]:
        if last and entry["at"] and _seconds(entry["at"]) > last + SLACK_S:
            yield f"the trigger of {told['id']} at {entry['at']} is after its failure"


def _recoveries_without_daemon(report, row, findings):
    """The last process of a daemon ended in the incident, and nothing has started since on its node."""
    for death in findings if row["recovered"] else ():
        if death["code"] not in DEATHS or not death["at"]:
            continue
        runs = [run for run in report["processes"] if (run["node"], run["daemon"]) == (death["node"], death["daemon"])]
        ends = [run["ended"] for run in runs]
        if ends and all(ends) and max(map(_seconds, ends)) <= _seconds(death["until"] or death["at"]) + SLACK_S:
            yield f"{row['id']} has recovered, but {death['daemon']} on {death['node']} is down"


def _needless_searches(report, told, fault):
    if facts.is_excerpt(report) or not (fault and fault["at"]):
        return
    at = _seconds(fault["at"])
    logs = (source for source in report["sources"] if SYSTEM_LOG.search(source["path"]) and source["began"])
    logged = {log["node"] for log in logs if _seconds(log["began"]) <= at <= _seconds(log["ended"])}
    logged -= {row["node"] for row in report["logs"] if row["gaps"] or row["holes"]}
    with_kernel = logged & {source["node"] for source in report["sources"] if "kern.log" in source["path"]}
    for step in told["actions"]:
        for search in SEARCH.finditer(step):
            named = [word for word in re.findall(r"[\w-]+", step[: search.start()]) if word in fault["nodes"]]
            if (named[-1] if named else fault["node"]) in (with_kernel if "kernel" in search[0] else logged):
                yield f"{told['id']} searches a log that the bundle has: {step}"
