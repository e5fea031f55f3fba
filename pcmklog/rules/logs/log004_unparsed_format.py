"""The format of a log file was not recognised.

## What it finds
A file that looks like a log but has no known format. In a collector's bundle, the file is reported only if its name or
its first lines refer to the cluster. Other unread files are only listed under coverage. The log of a service is not
reported if it has timestamps, because it is read near incidents.

## Why it matters
The file was not read: the report may miss a fault that it shows.

## What to do
1. [asks] Check whether the file belongs to the cluster. If not, ignore this finding.
2. [reads] If it does, export the log in a known format (syslog, journal, Corosync or Pacemaker), for example:
   @export-journal
"""

from collections.abc import Iterator

from pcmklog.model import UNKNOWN_FORMAT, Finding, Line
from pcmklog.rule import rule
from pcmklog.state.host.collected.unknown_formats import list_unknown_logs
from pcmklog.store import Store


@rule("LOG004", "unparsed-format", "warning")
def unparsed_format(store: Store) -> Iterator[Finding]:
    """Report the logs in an unknown format that may matter for the cluster."""
    for log in list_unknown_logs(store):
        source = log.source
        if not log.may_matter:
            continue
        if log.has_records:
            yield Finding(
                source.node,
                f"The format of {source.path} was not recognised ({source.lines} lines were not read).",
                evidence=tuple(Line(source.id, line) for line in range(1, 4)),
            )
        else:
            yield Finding(None, f"{source.path} was not read: {UNKNOWN_FORMAT}", lead=f"{source.path} was not read.")
