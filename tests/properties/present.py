"""Compare the present state of `why` with that of the summary: `python -m tests.properties.present [BUNDLE...]`."""

import sys
from pathlib import Path

from pcmklog.analyze import build_report, examine
from pcmklog.model import PcmklogError
from pcmklog.query.why.bundle import ask_bundle
from tests.properties.reductions import list_paths
from tests.properties.state import list_bundles

APART = ("separated",)
"""Such a node has not rejoined the others, and may yet be online in a cluster of its own."""
RUNS = ("running", "not promoted")
SAME_STATES = {
    "running": ("running",),
    "unpromoted": RUNS,
    "stopped": ("stopped", "blocked", "unknown"),  # on request; it may have been moved to a node without logs
    "unknown": ("unknown", "blocked", "failed"),
}
"""What `why` may say for a state of the summary; a reason in the CIB may be known where a later start is not."""


def list_differences(done, report):
    """Return what `why` says otherwise than the report, of the services and nodes in its present state."""
    if done.parts:  # `why` answers from the CIB of one cluster
        return []
    overview = ask_bundle(done.store, done.findings, None, None)
    has_status = overview["input"] and overview["input"]["has_status"]
    nodes = {row["name"]: row["state"] for row in overview["nodes"]} if has_status else {}
    listed = {row["resource"]: row for row in report["services"]}
    found = [
        f"{row['node']} is {row['state']}, but {nodes[row['node']]} for why"
        for row in report["present"]["nodes"]
        if row["node"] in nodes and row["state"] not in APART
        if (row["state"] == "member") != (nodes[row["node"]] in ("online", "standby", "maintenance", "pending"))
    ]
    for row in report["present"]["services"]:
        for name in row["resources"]:
            if name in listed and (listed[name]["nodes"] or []) != row["nodes"]:
                found.append(f"{name} is on {row['nodes']}, but on {listed[name]['nodes']} in the list of services")
            found += _compare_service(name, row, ask_bundle(done.store, done.findings, name, None), nodes)
    return found


def _compare_service(name, row, answer, nodes):
    for shown in answer["resources"] if nodes else ():
        hosts = [node for node in shown["running_on"] if nodes.get(node) != "unclean"]
        if shown["id"] == name and not shown["failed"] and {*hosts} != {*row["nodes"]}:
            yield f"{name} is on {row['nodes']}, but on {hosts} for why"
    states = (one["state"] for one in answer["explanations"] if one["name"] == name)
    state = next((state for state in states if state != "unknown"), "unknown")
    is_leaving = row["nodes"] and state in ("blocked", "not promoted", "failed")  # and is said to be still active
    if not is_leaving and state not in SAME_STATES.get(row["state"], ("stopped", "blocked", "failed")):
        yield f"{name} is {row['state']}, but {state} for why"


def main():
    compared = differing = 0
    for bundle in [*map(Path, sys.argv[1:])] or list_bundles():
        try:
            done = examine(list_paths(bundle), jobs=1)
            report = build_report(done, page=False)
            differences = list_differences(done, report)
        except PcmklogError:  # a case that is no bundle on purpose
            continue
        compared += bool(report["present"]["services"] or report["present"]["nodes"])
        differing += bool(differences)
        for difference in differences:
            print(f"{bundle.parent.name}/{bundle.name}: {difference}", flush=True)
    print(f"{differing} of {compared} bundles with a present state differ.")
    return bool(differing)


if __name__ == "__main__":
    sys.exit(main())
