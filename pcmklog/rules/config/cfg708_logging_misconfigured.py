"""Cluster logs are missing or hard to use because of the logging settings.

## What it finds
Messages of the daemons about their own logging (a log file that cannot be written or has no name), and in
corosync.conf: a log file enabled without a name, all logging disabled, or only a log file without timestamps.

## Why it matters
The next failure may leave no usable log; without timestamps the events of several nodes cannot be put in order.

## What to do
1. [changes] Set the following in the `logging` section of corosync.conf on all nodes (before Corosync 3, use
   `timestamp: on`):
   `to_syslog: yes`
   `to_logfile: yes`
   `logfile: /var/log/cluster/corosync.log`
   `timestamp: hires`
2. [asks] Check that the directory exists and has free space:
   @show-free-space-of files=/var/log/cluster on=each
3. @goal corosync-reloaded edits=logging.to_logfile
"""

from collections.abc import Iterator

from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.state.config import config_files
from pcmklog.store import Query, Store
from pcmklog.words import clock

SAID = Query(
    requires="plugin.config_error | daemon.log_disabled",
    sql="""
select id, ts, node, text, daemon from event
where kind in ('plugin.config_error', 'daemon.log_disabled')
order by node, ts nulls first, id
""",
)
OFF = ("no", "off", "false", "0")
TO_FILE = ("logging.to_logfile", "logging.to_file")


@rule(
    "CFG708",
    "logging-misconfigured",
    "warning",
    reads=("corosync.started", "plugin.config_error", "daemon.log_disabled"),
)
def logging_misconfigured(store: Store) -> Iterator[Finding]:
    """Report faulty logging settings, once for each node: from the daemons' messages, else from corosync.conf."""
    told: set[str | None] = set()
    for row in store.rows(SAID):
        if row.node not in told:
            told.add(row.node)
            yield Finding(
                row.node,
                f"{row.daemon} could not log as configured on {row.node} at {clock(row.ts)}: {row.text.rstrip('.')}.",
                at=row.ts,
                evidence=(row.id,),
            )
    for file in config_files.read_files(store, "corosync.conf"):
        fault = _fault(file)
        if fault and file.node not in told:
            words, paths = fault
            yield Finding(
                file.node,
                f"corosync.conf on {file.node or 'the cluster'} {words}.",
                evidence=tuple(file.locate(*paths)),
            )


def _fault(file: config_files.ConfigFile) -> tuple[str, tuple[str, ...]] | None:
    """The first thing that is wrong, and the settings that show it."""
    to_file = any(file.get(path, "no").lower() not in OFF for path in TO_FILE)
    syslog = file.get("logging.to_syslog", "yes").lower() not in OFF
    if to_file and not file.get("logging.logfile"):
        return "enables a log file without a name", TO_FILE
    if not to_file and not syslog:
        return "disables all logging", ("logging.to_syslog", *TO_FILE)
    stamped = file.get("logging.timestamp", "off").lower() not in OFF
    if to_file and not syslog and not stamped:
        return "logs only to a file, without timestamps", ("logging.timestamp", "logging.to_syslog", *TO_FILE)
    return None
