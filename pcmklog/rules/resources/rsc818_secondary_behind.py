"""The secondary of a replicated database ran, and did not follow its primary.

## What it finds
A node attribute of the agent, or a line of the database on the secondary, shows that the replication was off while both
ran: of PostgreSQL, Redis, MariaDB, MySQL and any service whose file describes its replication. SAP HANA has RSC817, and
DRBD has RSC812.

It is an error if it lasts, or if the primary went down meanwhile. What is over is reported if it took 10 seconds. After
a start or a promotion a secondary needs time: that is reported if it took 15 minutes, or lasts after 20 seconds.

## Why it matters
The cluster reports no failure. If the primary fails now, either no node takes over, or one that lacks the last writes.

## What to do
1. [changes] Repair the replication, and do not move the primary until the secondary has caught up. Do not set the
   agent's attributes manually. Check their values:
   @show-attributes
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.replication.databases import index_databases
from pcmklog.state.replication.lags import VARIANT, Lag, list_lags
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.store import Store
from pcmklog.words import clock, duration

CATCHING_UP_S = 900.0  # that a restarted secondary may need to catch up, if nothing depends on it
SECONDARY_CONNECT_S = 20.0  # that a restarted secondary needs to connect
MIN_HARMLESS_LAG_S = 10.0  # a shorter lag that did no harm is not reported


@rule("RSC818", "secondary-behind", "error")
def secondary_behind(store: Store) -> Iterator[Finding]:
    """Report each time in which a secondary did not follow."""
    for lag in (one for one in list_lags(store) if index_databases(store)[one.resource].software.provides != "hana"):
        seconds = (lag.until or find_coverage(store).find_end() or lag.since) - lag.since
        is_harmful = lag.until is None or lag.has_outlasted_primary
        least_s = (
            (SECONDARY_CONNECT_S if is_harmful else CATCHING_UP_S)
            if lag.is_restart
            else 0.0
            if is_harmful
            else MIN_HARMLESS_LAG_S
        )
        if seconds >= least_s or (lag.first.is_late and lag.until is None and not lag.is_restart):
            yield _report(lag, is_harmful=is_harmful)


def _report(lag: Lag, *, is_harmful: bool) -> Finding:
    since = f"{clock(lag.since)}{' or earlier' * lag.first.is_late}"
    lead = f"The secondary of {lag.resource} on {lag.node}"
    if lag.until is None:
        title = f"{lead} has not followed the primary on {lag.primary} since {since}."
    else:
        length = f"{'at least ' * lag.first.is_late}{duration(lag.until - lag.since)}"
        title = f"{lead} did not follow the primary on {lag.primary} for {length}, from {since} to {clock(lag.until)}."
    return Finding(
        lag.node,
        title,
        at=lag.since,
        until=lag.until,
        severity=None if is_harmful else "warning",
        evidence=(lag.first.proof,),
        variant=VARIANT,
        resources=(lag.resource,),
        extra={"primary": lag.primary},
    )
