"""What `pcs resource debug-start` and `crm_resource --force-start` print of an operation that was tried by hand.

    Operation start for vip (ocf:heartbeat:IPaddr2) returned: 'not installed' (5)
     >  stderr: ocf-exit-reason:Setup problem: couldn't find command: ip

Sources: tools/crm_resource_runtime.c of Pacemaker, 1.1.9 and later.
"""

import re
from collections.abc import Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.status._snapshot import Snapshot, TextLine

TOOL = "pcs resource debug"
HOLDS = ()
OPERATION = (
    r"[ \t]*(?:Error performing operation: .{1,60}? )?Operation (?:force-)?"
    r"(?P<task>start|stop|promote|demote|check|monitor)"
    r"(?: \(\w+\))? for (?P<rsc>[^\s:]+)(?::\d+)? \((?:ocf|lsb|systemd|service|stonith):[^)]+\) returned"
)
BEGINS = compile_lazily(re.sub(r"\(\?P<\w+>", "(?:", OPERATION))
RETURNED = compile_lazily(
    rf"{OPERATION}:? (?:'(?P<said>[^']*)' \()?(?P<code>\d+)\)?"
    r"(?: \((?P<why>[^:)]*)(?:: (?P<reason>.*))?\))?"
)
REASON = compile_lazily(r"\bocf-exit-reason:(?P<why>.+)|\bstderr:.*?\bERROR: (?P<error>.+)")
HEALTHY = ("0", "7", "8")  # of a monitor: running, stopped, promoted; unless the agent gives a reason


def read(lines: Sequence[TextLine]) -> Snapshot | None:
    """Parse `pcs resource debug-start` output into a fact on the operation, if it failed, with the agent's words."""
    match = RETURNED.match(lines[0].text)
    if match is None:
        return None
    task = "monitor" if match["task"] == "check" else match["task"]
    if match["code"] == "0" or (task == "monitor" and match["code"] in HEALTHY and not match["reason"]):
        return None
    reasons = [match["reason"]] if match["reason"] else []
    stated = [*filter(None, (REASON.search(line.text) for line in lines))]
    # An agent logs errors of the checks before its work too; an exit reason is about the result.
    reasons += (found[group] for group in ("why", "error") for found in stated if found[group])
    said = match["said"] or match["why"] or f"exit status {match['code']}"
    snapshot = Snapshot(TOOL, lines[0].number)
    snapshot.add(
        lines[0].number, "operation", match["rsc"], "failed",
        said=said, action=task, reason=reasons[0].strip() if reasons else "",
    )  # fmt: skip
    return snapshot
