"""Corosync or CMAN refused its configuration and did not start.

## What it finds
Errors with which Corosync or CMAN reject their configuration: a line that cannot be parsed, a wrong value, an unknown
transport, a missing or short key, or quorum settings that contradict each other; and exit status 8 (main
configuration) or 7 (key in 1.x) if nothing else was logged. Also a file in the bundle that Corosync 3 would refuse at
its next startup. Names are CFG702, node ids CFG703, permissions CFG706, an old `config_version` CFG704.

The default build of Corosync 3.2 also refuses a configuration without encryption, and the transports udp and udpu.
All nodes must then change together; see `pcmklog explain enable-encryption` and `pcmklog explain switch-to-knet`.

## Why it matters
The node runs no resources: Corosync does not start, and Pacemaker needs it.

## What to do
1. [changes] Correct the reported error in the configuration of <node>, and check the file:
   @check-corosync-conf
   @goal node-runs
2. [reads] If you do not find the error, compare the file with that of a working node:
   @fetch-corosync-conf
3. [changes] If the key is missing, copy it from another node (/etc/corosync/authkey, owner root, mode 0400).
"""

import re
from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.times import measure_gap
from pcmklog.common.windows import SAME_ATTEMPT_S
from pcmklog.database.near import index_by_time
from pcmklog.model import Event, Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.config._builds import blame_build, is_still_separated
from pcmklog.rules.engine.tables import get_advice
from pcmklog.rules.engine.titles import add_recovery
from pcmklog.state.sequences.failed_starts import find_failed_start
from pcmklog.state.sequences.model import version_key
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock

REFUSALS = (
    "corosync.config_error",
    "corosync.key_unreadable",
    "corosync.key_short",
    "corosync.config_version_differs",
    "quorum.config_error",
    "cman.config_error",
)
STATUS = {
    "8": "an error in its main configuration",
    "7": "it could not read its key or set up its log",
    "9": "an error in its logging configuration",
}
# What other rules report: names, node ids, permissions, the user, `config_version`.
OTHERS = compile_lazily(
    r"Nodeid \S+ appears twice|Permission denied|is not found in /etc/(?:passwd|group)"
    r"|node ?name|no nodeid in cluster\.conf|No nodeid specified|resolves to localhost|Received config version",
    re.IGNORECASE,
)
KEY_FILE = compile_lazily(r"/authkey\b")
HOST_NAME = compile_lazily(r"[A-Za-z][\w.-]*")
ECHOES = """
select id, node, ts from event
where (kind = 'corosync.failed' and fields->>'status' <> '18')
  or (kind = 'unit.main_exited' and text like 'corosync%')
order by ts, id
"""
_echoes = index_by_time(ECHOES)
MOST_ECHOES = 4
BROKEN = Query(
    requires="config_error",
    sql="""
with backup as (select source from setting where file like '% backup')
select c.source, c.node, c.line, c.line + s.first_line - 1 as shown, c.text, s.path, n.corosync
from config_error c join source s on s.id = c.source left join node n on n.name = c.node
where regexp_matches(s.path, '(corosync|openais|cluster)\\.conf|/(service|uidgid)\\.d/')
  and c.source not in (from backup) and (s.same_as is null or s.same_as in (from backup))
order by c.node nulls first, c.source, c.line
""",
)
NOT_YET = "The cluster may still run, but this node will not come back after its next restart or fencing."


@rule("CFG701", "parse-error", "critical", reads=("corosync.started", "cman.started", *REFUSALS))
def parse_error(store: Store) -> Iterator[Finding]:
    """Report starts that failed on an invalid configuration, then files that would make a start fail."""
    told: set[str | None] = set()
    for group in _attempts(store):
        if any(OTHERS.search(event.text) for event in group):
            continue
        first = group[0]
        told.add(first.node)
        echoes: list[Row] = []
        if first.node and first.ts and (until := group[-1].ts):
            echoes = _echoes(store).between([first.node], first.ts - 1, until + 2)[:MOST_ECHOES]
        product = "CMAN" if first.kind.startswith("cman") else "Corosync"
        finding = Finding(
            first.node,
            f"{product} rejected its configuration on {first.node} at {clock(first.ts)}: {_reason(first)}.",
            extra={"product": product} | _quote_rejection(first),
            at=first.ts,
            evidence=(*(event.id for event in group), *(row.id for row in echoes if row.id != first.id)),
            variant="unresolved" if HOST_NAME.fullmatch(first.fields.get("address", "")) else "",
        )
        if (first.kind, first.fields.get("status")) == ("corosync.failed", "7"):  # also if its log thread fails
            finding = replace(
                finding, title=f"Corosync failed to start on {first.node} at {clock(first.ts)}: {_reason(first)}."
            )
        if key_error := next(filter(_is_about_key, group), None):
            finding = _advise_on_key(finding, key_error)
        finding = blame_build(store, finding, first)
        mended = add_recovery(store, finding, [first])
        is_over = mended is not finding and not find_failed_start(store, first.node or "")
        if is_over and finding.variant != "unresolved" and not is_still_separated(store, first.node):
            mended = replace(mended, advice=get_advice("CFG701", "started-since"))
        yield mended
    yield from _broken_files(store, told)


def _is_about_key(error: Event) -> bool:
    return error.kind.startswith("corosync.key_") or KEY_FILE.search(error.text) is not None


def _advise_on_key(finding: Finding, error: Event) -> Finding:
    """Return a finding with the step for the key file that its error names."""
    path = re.search(r"(?<= )/[\w./-]*\w", error.text)
    if path is None or path[0].endswith("/authkey"):
        return replace(finding, advice=get_advice("CFG701", "no-key"))
    return replace(finding, advice=get_advice("CFG701", "other-key"), extra={**finding.extra, "path": path[0]})


def _attempts(store: Store) -> Iterator[list[Event]]:
    """The errors of one attempt together; an exit status counts where no error says more."""
    open_ones: dict[str | None, list[Event]] = {}
    for event in store.events(*REFUSALS, "corosync.failed"):
        if event.kind == "corosync.failed" and event.fields.get("status") not in STATUS:
            continue
        group = open_ones.get(event.node)
        if group and measure_gap(group[0].ts, event.ts) <= SAME_ATTEMPT_S:
            group.append(event)
            if event.kind == "corosync.failed":  # the exit ends the attempt
                yield open_ones.pop(event.node)
            continue
        if group:
            yield group
        open_ones[event.node] = [event]
    yield from open_ones.values()


def _quote_rejection(event: Event) -> dict[str, str]:
    """Return the error for the sentence that quotes it.  The meaning of an exit status is not a quotation."""
    return {} if event.kind == "corosync.failed" else {"rejection": _reason(event)}


def _reason(event: Event) -> str:
    if event.kind == "corosync.failed":
        status = event.fields.get("status", "")
        return f"exit status {status} ({STATUS[status]})"
    return event.text.rstrip(". ")


def _broken_files(store: Store, told: set[str | None]) -> Iterator[Finding]:
    done: set[tuple[str | None, str]] = set()
    for row in store.rows(BROKEN):
        key = (row.node, row.path.rpartition("/")[2])
        if key in done or row.node in told or _lenient(row):
            continue
        done.add(key)
        if (failure := find_failed_start(store, row.node or "")) and failure.name == "Corosync":
            yield Finding(
                row.node,
                f"Corosync failed to start on {row.node} at {clock(failure.at)}, and its {key[1]} is invalid: "
                f"line {row.shown}, {row.text}.",
                at=failure.at,
                evidence=(Line(row.source, row.line), *filter(None, [failure.event])),
                advice=get_advice("CFG701", "invalid-line"),
                extra={"line": str(row.shown), "file": key[1]},
            )
            continue
        yield Finding(
            row.node,
            f"Corosync would reject {key[1]} on {row.node or 'the cluster'} at its next startup: line {row.shown}, "
            f"{row.text}.",
            evidence=(Line(row.source, row.line),),
            explanation=NOT_YET,
            advice=get_advice("CFG701", "not-yet-read"),
            severity="error",
            confidence=0.7,
        )


def _lenient(row: Row) -> bool:
    """Releases before 3 skip a line that is no statement, and go on."""
    key = version_key(row.corosync)
    return bool(key) and key < (3,) and "brace" not in row.text and "cluster.conf" not in row.path
