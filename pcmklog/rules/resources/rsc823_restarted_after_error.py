"""An operator restarted or cleaned up a resource whose program had logged a fatal error.

## What it finds
A command that restarted or cleaned up a resource for which the cluster had recorded no failure. It is an error if the
program's last message before the command reports a fatal error, and the program logged nothing later that shows it
alive. Otherwise the finding is only information, and quotes the program's last messages.

## Why it matters
The service may have been down since the error, while the cluster showed the resource as started.

## What to do
1. [changes: harmless] Make the monitor of <resource> check that the program responds, so that Pacemaker recovers the
   resource after such an error.
"""

from collections.abc import Iterator

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.host.logs.lines import LogLine
from pcmklog.state.planned import list_fault_times
from pcmklog.state.resources.restarts import FATAL_ERROR, NO_ERROR, UNTRACKED, ManualRestart, list_manual_restarts
from pcmklog.store import Store
from pcmklog.words import clock


@rule("RSC823", "restarted-after-error", "error")
def restarted_after_error(store: Store) -> Iterator[Finding]:
    """Report each fatal error once.  In logs without any failure, also report the other restarts."""
    reported: set[Line] = set()
    for restart in list_manual_restarts(store):
        if restart.fatal_error is None:
            # Operators clean up as a routine, and restart units directly during maintenance.
            is_notable = bool(restart.last_lines) if restart.is_cleanup else not restart.bypasses_cluster
            if is_notable and not list_fault_times(store):
                yield _describe_last_lines(restart)
        elif restart.fatal_error.proof not in reported:
            reported.add(restart.fatal_error.proof)
            yield _describe_fatal_error(restart, restart.fatal_error)


def _name_action(restart: ManualRestart) -> str:
    return "cleaned up" if restart.is_cleanup else "restarted"


def _describe_fatal_error(restart: ManualRestart, error: LogLine) -> Finding:
    command, action = restart.command, _name_action(restart)
    lead = f"{restart.resource} logged a fatal error on {restart.node} at {clock(error.ts)} and was {action} manually"
    return Finding(
        restart.node,
        f"{lead}: {error.message}",
        at=error.ts,
        until=command.ts,
        evidence=(error.proof, *restart.hiding_settings, command.proof),
        variant=UNTRACKED if restart.hiding_settings else FATAL_ERROR,
        resources=(restart.resource,),
        quote=error.message,
        lead=lead,
        extra={
            "resource": restart.resource,
            "unit": restart.unit,
            "action": action,
        },
    )


def _describe_last_lines(restart: ManualRestart) -> Finding:
    command = restart.command
    return Finding(
        restart.node,
        f"{restart.resource} was {_name_action(restart)} manually at {clock(command.ts)}, although the cluster had "
        "recorded no failure of it.",
        at=command.ts,
        evidence=(command.proof, *(line.proof for line in restart.last_lines)),
        severity="info",
        variant=NO_ERROR,
        resources=(restart.resource,),
    )
