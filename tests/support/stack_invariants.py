"""What must hold in the telling of a failure: the order of its parts, its end, and what its steps ask for."""

import re
from datetime import datetime

from pcmklog.report import facts

SLACK_S = 1.0
SEARCH = re.compile(r"(?m)^`(?:journalctl|dmesg|(?:z?grep|tail|less|cat) [^`]*/var/log/)[^`]*`|Collect that log .*")
SYSTEM_LOG = re.compile(r"(?:messages|syslog|journal).*")
OF_KERNEL = re.compile(r"kernel|dmesg|oom\||out of memory")
DEATHS = ("FRK202", "FRK203", "FRK205")


def list_mistold(report):
    """Return a sentence for each breach."""
    rows, by_id = ({row["id"]: row for row in report[key]} for key in ("incidents", "findings"))
    found = []
    for told in report.get("postmortem", {}).get("incidents", ()):
        row = rows[told["id"]]
        own = [by_id[name] for name in row["findings"] if name in by_id]
        found += _late_triggers(told)
        found += _recoveries_without_daemon(report, row, own)
        found += _needless_searches(report, told, by_id.get(told["steps_of"]))
    return found


def _seconds(text):
    return datetime.fromisoformat(text).timestamp()


def _late_triggers(told):
    """Neither the part nor the timeline calls anything a trigger that came after the first failure shown."""
    first = min((_seconds(entry["at"]) for entry in (told["title"], *told["failure"]) if entry["at"]), default=None)
    triggers = (entry for entry in told["trigger"] if not entry.get("is_exposure"))
    for entry in (*triggers, *(row for row in told["timeline"] if row["kind"] == "trigger")):
        if first and entry["at"] and _seconds(entry["at"]) > first + SLACK_S:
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
    for step in (*told["actions"], *(suspect.get("test", "") for suspect in told["suspects"])):
        for search in SEARCH.finditer(step):
            before = step[: search.start()]
            named = [word for word in re.findall(r"[\w-]+", before) if word in fault["nodes"]]
            nodes = named[-1:] or [fault["node"]]
            if before.rstrip().endswith(("the DC:", "each node:")):
                nodes = [node["name"] for node in report["nodes"]]
            if all(_is_among(search[0], _list_logs(report, node, _seconds(fault["at"]))) for node in nodes):
                yield f"{told['id']} searches a log that the bundle has: {step}"


def _list_logs(report, node, at):
    """The names of the logs of a node that cover a time; one with a cited line of the kernel counts as kern.log too."""
    if any(row["node"] == node and (row["gaps"] or row["holes"]) for row in report["logs"]):
        return set()
    own = (source for source in report["sources"] if source["node"] == node and source["began"])
    paths = {log["path"] for log in own if _seconds(log["began"]) <= at <= _seconds(log["ended"])}
    cited = (line for finding in report["findings"] for line in finding["evidence"] if line["file"] in paths)
    return {path.rpartition("/")[2] for path in paths} | {"kern.log" for line in cited if " kernel: " in line["text"]}


def _is_among(search, logs):
    def has(name):
        return any(log.startswith(name) for log in logs)

    if OF_KERNEL.search(search):
        return has("kern.log")
    files = re.findall(r"/var/log/(?:[\w.-]+/)*([\w.-]*\w)", search)
    if files and not SYSTEM_LOG.match(files[0]):
        return any(has(name) for name in files if not SYSTEM_LOG.match(name))
    if "-u corosync -u pacemaker" in search and has("corosync.log") and has("pacemaker.log"):
        return True
    return search.startswith("`") and any(map(SYSTEM_LOG.match, logs))
