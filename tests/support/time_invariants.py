"""A report dates nothing that happened in the cluster after the end of its logs."""

from datetime import datetime

SLACK_S = 1.0


def list_times_after_logs(report):
    """Yield a sentence for each recovery or return of a node that lies after the end of the logs.

    Findings do not count, because status output or a service's own log can be newer than the cluster's logs.
    """
    end = report["bundle"]["span"][1]
    if end is None:
        return
    for incident in report["incidents"]:
        known_until = max(_parse(end), _parse(incident["ended"] or end))
        for what, time in _list_times(incident):
            if time and _parse(time) > known_until + SLACK_S:
                yield f"dates {what} of {incident['id']} at {time}, although the logs end at {end}"


def _list_times(incident):
    yield "the recovery", incident.get("recovered")
    for row in incident.get("returned", ()):
        yield f"the return of {row['node']}", row["at"]


def _parse(time):
    return datetime.fromisoformat(time).timestamp()
