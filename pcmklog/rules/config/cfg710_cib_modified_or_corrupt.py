"""The CIB on disk was edited, damaged or lost.

## What it finds
A cib.xml that does not match its checksum, was edited while the cluster ran, is not valid XML or cannot be read; a
startup from a backup; and a daemon that found no configuration although it had written one on this node before. The
first startup of a node without a configuration is normal and not reported; one after `crm cluster init` or `join`,
which remove the CIB, or under a new node name is information.

## Why it matters
Pacemaker ignores a cib.xml that it cannot trust and continues with a backup or an empty configuration. If this node
starts first, the whole cluster runs with that: resources stop, constraints and fencing devices are missing.

## What to do
1. [asks] Check which versions of the CIB are on the disk, and whether another node runs with the right configuration:
   @list-cib-files
2. If one does, <node> gets that configuration when it joins. If Pacemaker is down there, move the damaged copy away:
   @set-cib-aside
   @goal node-runs form=pacemaker when='If you have moved it away'
3. [loses-data: damaged-cib] If no node has the right configuration, and only while Pacemaker runs on none (see
   `pcmklog explain restart-all-nodes`), copy the newest good backup (cib-*.raw) to cib.xml, remove cib.xml.sig, and
   make hacluster:haclient the owner of cib.xml.
4. [reads] Find the cause: a full disk (SYS953), a failing disk, or an edit by hand.
5. [changes] Change the configuration only with `pcs`, `crm configure` or `cibadmin`, not with an editor.
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.spans import split_runs
from pcmklog.common.times import measure_gap, unknown_first
from pcmklog.common.windows import BURST_GAP_S
from pcmklog.detectors.status import AFTER_FACTS, status_candidate, status_finding
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.engine.candidates import Candidate
from pcmklog.state.host.logs.records import LogLine
from pcmklog.state.host.logs.service_logs import select_service_logs
from pcmklog.state.renames import list_node_renames
from pcmklog.state.status.status_facts import group_by_snapshot
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock

# What a first start says as well: there is no file, and no checksum.
DAMAGED = Query(
    requires="cib.digest_wrong | cib.corrupt | cib.modified_by_hand | cib.archived_unusable | cib.backup_used | "
    "cib.not_used | cib.not_found",
    sql="""
select id, ts, node, kind, text, fields->>'reason' as reason from event
where kind in (
    'cib.digest_wrong', 'cib.corrupt', 'cib.modified_by_hand', 'cib.archived_unusable', 'cib.backup_used',
    'cib.not_used', 'cib.not_found'
  )
  and not regexp_matches(text, 'No on-disk digest present|On-disk digest (at \\S+ )?is empty|No such file'
    || '|Cluster configuration not found|Permission denied')
order by node, ts nulls first, id
""",
)
# No configuration on a node that had written one: counted from the second life of the CIB daemon on.
VANISHED = Query(
    requires="cib.emptied",
    sql="""
select e.id, e.ts, e.node, e.kind, e.text, null as reason from event e
join (
  select node, min(ts) as ts from event where kind = 'cib.written' and text like 'Wrote version%' group by node
) w on w.node = e.node
where e.kind = 'cib.emptied' and w.ts < e.ts - 1
order by e.node, e.ts, e.id
""",
)
SETUP_LOG = compile_lazily(r"(?:ha-cluster-bootstrap|crmsh)\.log")
# A join runs `init csync2_remote NODE` on the node that it joins.
SETUP = compile_lazily(r"\bcrm cluster (?:init csync2_remote (?P<joining>\S+)|(?:init|join)\b(?! \w+_remote))")
INTERACTIVE_SETUP_S = 900.0  # it asks questions before it starts the cluster
STRONGEST = (
    "cib.modified_by_hand", "cib.digest_wrong", "cib.corrupt", "cib.emptied", "cib.not_found", "cib.not_used",
    "cib.backup_used",
)  # fmt: skip


@rule(
    "CFG710",
    "cib-modified-or-corrupt",
    "error",
    reads=("cib.reading", "cib.not_found", "cib.written", "cib.digest_wrong"),
)
def cib_modified_or_corrupt(store: Store) -> Iterator[Finding]:
    """Report a CIB that was edited, damaged or lost on disk, in one finding for each node and episode."""
    rows = sorted(
        (*store.rows(DAMAGED), *store.rows(VANISHED)), key=lambda row: (row.node or "", unknown_first(row.ts), row.id)
    )
    groups = split_runs(rows, lambda last, row: last.node == row.node and measure_gap(last.ts, row.ts) <= BURST_GAP_S)
    for group in groups:
        first, until = min(group, key=_strength), group[-1].ts
        found = Finding(
            first.node,
            _title(first, group[0].ts),
            at=group[0].ts,
            until=until if until != group[0].ts else None,
            evidence=tuple(dict.fromkeys((first.id, *(row.id for row in group[:12])))),
        )
        if first.kind == "cib.emptied" and (setup := _find_setup(store, first)):
            title = f"{first.node} started with an empty CIB at {clock(found.at)}, after a new setup of the cluster."
            found = replace(found, title=title, severity="info", evidence=(*found.evidence, setup.proof))
        elif first.kind == "cib.emptied" and _is_renamed(store, first):
            title = f"{first.node} started with an empty CIB at {clock(found.at)}, under its new name."
            found = replace(found, title=title, severity="info")
        yield found


def _is_renamed(store: Store, emptied: Row) -> bool:
    return any(
        rename.new == emptied.node and abs(emptied.ts - rename.at) <= BURST_GAP_S for rename in list_node_renames(store)
    )


def _find_setup(store: Store, emptied: Row) -> LogLine | None:
    """Return the line of a command that set the node up again shortly before."""
    for log in select_service_logs(store, SETUP_LOG):
        for line in log.read(store, emptied.ts - INTERACTIVE_SETUP_S, emptied.ts):
            if (found := SETUP.search(line.message)) and (found["joining"] or line.node) == emptied.node:
                return line
    return None


def _strength(row: Row) -> tuple[int, float]:
    return (STRONGEST.index(row.kind) if row.kind in STRONGEST else len(STRONGEST), unknown_first(row.ts))


def _title(row: Row, at: float | None) -> str:
    where, when = f"on {row.node or 'a node'}", f"at {clock(at)}"
    reason = f": {row.reason.rstrip('. ')}" if row.reason else ""
    return {
        "cib.modified_by_hand": f"cib.xml failed its check {where} {when}, and Pacemaker suspected a manual edit.",
        "cib.digest_wrong": f"cib.xml did not match its checksum {where} {when}, so it had been edited or damaged.",
        "cib.corrupt": f"cib.xml was empty or not valid XML {where} {when}.",
        "cib.emptied": f"cib.xml was missing {where} {when} although it had existed before. Pacemaker started with an "
        "empty configuration.",
        "cib.backup_used": f"Pacemaker started from a backup of the CIB {where} {when}.",
    }.get(row.kind, f"Pacemaker could not use cib.xml {where} {when}{reason}.")


def detect_status(store: Store) -> Iterator[Candidate]:
    """Report a CIB that `crm_verify` refused for another reason than a missing fencing device."""
    for facts in group_by_snapshot(store):
        warnings = {fact.name: fact for fact in facts if fact.subject == "warning"}
        if fact := warnings.get("invalid configuration"):
            what = f"The cluster configuration (CIB) was not valid{f' on {fact.host}' if fact.host else ''}"
            node = fact.node or fact.host
            finding = status_finding(fact, node, what, variant="invalid-configuration", reason=fact.reason)
            candidate = status_candidate(store, fact, finding, stage=AFTER_FACTS)
            if "no fencing device" in warnings:
                candidate = candidate._replace(suppressed="the missing fencing device alone makes the CIB invalid")
            yield candidate
