"""The cluster configuration differs between the nodes.

## What it finds
Settings of corosync.conf or cluster.conf that must be equal on all nodes and are not: cluster name, transport,
encryption, timeouts, addresses, ids, quorum settings and service blocks. Settings of a single node, logging, comments
and order are ignored. If the files do not differ, messages about another configuration are used: `config_version`,
cluster name, addresses, `compatibility`, or packets without encryption. A node that has been alone since a start,
beside a peer that ran on, is named as the one with the wrong file. So is a node that started under a name by which the
cluster does not know it, as happens when the sample corosync.conf of a package replaces the real file. Equal files can
also have different effects, because the default build of Corosync 3.2 always encrypts and earlier versions do not.

## Why it matters
Nodes may not see each other (encryption, addresses), drop out of the cluster (timeouts), or form two groups that both
have quorum (votes). Corosync does not compare the files itself.

## What to do
1. [changes: nodelist] Compare the configuration file on all nodes:
   @hash-corosync-conf
   If the files differ, decide which version of the file is correct, and undo any unintended edit.
   If only timeouts or `config_version` differ, copy the intended file to all nodes, unless it contains a node-specific
   `bindnetaddr`, `totem.nodeid` or `cman.nodename`:
   @copy-corosync-conf
   @goal corosync-reloaded when='If you have copied the file to a node where Corosync is running'
2. [reads] For an intended change of nodes or addresses, see `pcmklog explain change-nodelist`; for one of encryption,
   transport, cluster name or quorum, `pcmklog explain restart-all-nodes`.
"""

import re
from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import replace
from math import inf

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.database.rows import coalesce, group_rows
from pcmklog.ingest.identity.host_keys import get_host_keys
from pcmklog.model import Finding
from pcmklog.rule import rule
from pcmklog.rules.config._builds import report_split
from pcmklog.rules.engine.series import report_series
from pcmklog.state.config import config_files
from pcmklog.state.config.shared_settings import SharedSettings, get_shared_value, read_shared_settings
from pcmklog.state.fencing.requests import FencingRow, read_fencings
from pcmklog.state.history.changes import read_change_history
from pcmklog.state.host.network.bound_addresses import find_own_entry
from pcmklog.state.membership.isolation import find_isolation, find_last_membership, find_unseen_fencing
from pcmklog.state.membership.tenures import date_removals
from pcmklog.state.membership.unreadable_packets import IS_UNENCRYPTED
from pcmklog.state.nodes.intervals import group_intervals, select_intervals
from pcmklog.state.nodes.misnamed import MisnamedRun, find_misnamed_run, list_misnamed_runs
from pcmklog.state.nodes.run_index import find_last_run
from pcmklog.state.nodes.stacks import PLUGIN
from pcmklog.state.releases import builds
from pcmklog.state.sequences.coverage import find_coverage
from pcmklog.state.sequences.daemon_run import MESSAGING, DaemonRunRow, read_runs
from pcmklog.state.sequences.failed_starts import find_last_words, is_file_refused
from pcmklog.store import Query, Row, Store
from pcmklog.words import clock, list_first, listing

OWN_SETTING = compile_lazily(r"totem\.nodeid|cman\.nodename|totem\.interface\[\d+\]\.bindnetaddr")
PARTS_NODES = compile_lazily(r"totem\.(?:transport|crypto_\w+|secauth|ip_version|interface .*)|node .*")
SYMPTOMS = """
select id from event
where kind in ('knet.decrypt_failed', 'knet.digest_invalid', 'totem.digest_invalid', 'totem.crypto_differs',
               'totem.config_differs', 'cman.node_conflict', 'cman.config_version_differs',
               'corosync.config_version_differs')
order by ts nulls first, id
limit 6
"""
SAID = Query(
    requires="totem.config_differs | cman.node_conflict | cman.config_version_differs | "
    "corosync.config_version_differs",
    sql="""
select id, ts, node, text, kind from event
where node is not null and kind in ('totem.config_differs', 'cman.node_conflict', 'cman.config_version_differs',
                                    'corosync.config_version_differs')
order by ts nulls first, id
""",
)
PLAIN = Query(
    requires="knet.packet_invalid | knet.decrypt_failed",
    sql=f"""
select node, min(ts) as ts, max(ts) as until, list(id order by ts, id) as ids from event
where {IS_UNENCRYPTED}
group by node order by ts nulls first, node
""",  # noqa: S608 (the condition is a constant)
)
MODES = Query(
    requires="corosync.sync_mode",
    sql="""
select node, arg_max(fields->>'mode', id) as mode, max(ts) as at, max(id) as id from event
where kind = 'corosync.sync_mode' and node is not null
group by node order by node
""",
)
NOT_RELOADED = ("crypto_", "secauth", "transport", "addr", "quorum.provider")


@rule(
    "CFG704",
    "config-differs",
    "error",
    reads=("corosync.started", "cman.started", "pacemakerd.started", "cman.config_read"),
)
def config_differs(store: Store) -> Iterator[Finding]:
    """Report settings that differ between the nodes' copies of corosync.conf or cluster.conf."""
    if splits := builds.list_encryption_splits(store):
        # A comparison would advise copying the file of the unencrypted nodes, with which these nodes cannot join.
        yield from (report_split(store, split) for split in splits)
    elif finding := _compare_copies(store, "corosync.conf") or _compare_copies(store, "cluster.conf"):
        yield finding
    else:
        yield from _said(store)
        yield from _report_wrong_names(store)


def _compare_copies(store: Store, kind: str) -> Finding | None:
    """Return the finding for the copies of one file, if they differ in a setting that all nodes must share."""
    files = [file for file in config_files.read_files(store, kind) if not is_file_refused(store, file)]
    files = [file for file in files if file.node not in date_removals(store)]
    by_node = {file.node: read_shared_settings(file) for file in files if file.node is not None}
    different = _list_different_keys(by_node.values())
    if _is_encryption_equal_by_default(store, files):
        different = [key for key in different if key not in builds.ENCRYPTION_SETTINGS]
    if not different:
        return None
    finding = _finding(store, kind, by_node, different)
    if kind != "corosync.conf":
        return finding
    # A difference has no time of its own.  It takes that of its effect, or else that of the edit that made it.
    finding = _tie_to_exit(store, finding, by_node, different)
    if not finding.at:
        finding = _tie_to_isolation(store, finding, by_node, different)
    if finding.at is None and (edited := _date_later_edit(store, by_node)):
        finding = replace(finding, at=edited, extra={"dated by": "edit"})
    return _keep_own_settings(finding, files)


def _list_different_keys(copies: Collection[SharedSettings]) -> list[str]:
    keys = sorted({key for settings in copies for key in settings})
    return [key for key in keys if len({get_shared_value(settings, key) for settings in copies}) > 1]


def _is_encryption_equal_by_default(store: Store, files: list[config_files.ConfigFile]) -> bool:
    """Return whether a build that encrypts by default makes files with different settings select the same cipher."""
    has_new_default = any(builds.requires_encryption(store, file.node) for file in files)
    return has_new_default and len({builds.read_encryption(store, file) for file in files}) == 1


def _said(store: Store) -> Iterator[Finding]:
    """Where the files are not there, or are equal by now: what the daemons say of their peers' files."""
    kept: dict[str, list[Row]] = group_rows(store.rows(SAID), "node")
    for node, rows in kept.items():
        has_exited = rows[0].kind == "corosync.config_version_differs"
        yield replace(report_series(node, _heard(node, rows[0]), rows), severity="critical" if has_exited else None)
    for row in () if kept else store.rows(PLAIN):
        yield Finding(
            row.node,
            f"{row.node or 'A node'} has received packets without its encryption since {clock(row.ts)}, so another "
            "node probably has different settings.",
            at=row.ts,
            until=row.until if row.until != row.ts else None,
            evidence=tuple(row.ids[:12]),
            confidence=0.7,
        )
    modes = store.rows(MODES)
    if len({row.mode for row in modes}) > 1:
        yield Finding(
            None,
            f"`compatibility` differs between the nodes: {', '.join(f'{m.mode} on {m.node}' for m in modes)}.",
            at=max(row.at for row in modes),
            evidence=tuple(row.id for row in modes),
            nodes=tuple(row.node for row in modes),
        )


def _heard(node: str, row: Row) -> str:
    return f"{node} received a configuration that differs from its own at {clock(row.ts)}: {row.text.rstrip('!. ')}."


def _finding(store: Store, kind: str, own: dict[str, SharedSettings], different: list[str]) -> Finding:
    odd = _odd_one(own, different)
    shown = _describe_missing_block(own, different) or ", and ".join(_difference(own, key) for key in different[:4])
    more = f" and {len(different) - 4} more" if len(different) > 4 else ""
    files = [own[node] for node in sorted(own, key=lambda node: node != odd)]
    lines = [line for key in different for facts in files if key in facts for line in facts[key][1]]
    needs_restart = kind == "corosync.conf" and any(word in key for key in different for word in NOT_RELOADED)
    is_about_plugin = _is_about_plugin(store, different)
    without_mcp = [node for node in own if get_shared_value(own[node], "service pacemaker.ver") != "1"]
    return Finding(
        odd,
        f"{kind} differs {f'on {odd}' if odd else f'between {listing(own)}'}: {shown}{more}.",
        evidence=(*dict.fromkeys(lines[:24]), *(row.id for row in store.rows(SYMPTOMS))),
        nodes=tuple(own),
        variant="plugin" if is_about_plugin else "no-reload" if needs_restart else "",
        extra={"nodes to change": listing(without_mcp or own)} if is_about_plugin else _name_settings(different),
    )


def _name_settings(different: list[str]) -> dict[str, str]:
    """Return the settings that differ, as the value of a placeholder."""
    return {"settings": list_first([*map(_name_setting, different)], 4)}


def _name_setting(key: str) -> str:
    if key.endswith(" addresses"):
        return f"the address of {key.removesuffix(' addresses')}"
    return f"the entry for {key}" if " " in key else key


def _describe_missing_block(own: dict[str, SharedSettings], different: list[str]) -> str:
    """Return which nodes lack the service block for Pacemaker's plugin, if nothing else differs."""
    lacking = [node for node, facts in own.items() if "service pacemaker.name" not in facts]
    others = {node: facts for node, facts in own.items() if node not in lacking}
    if not (lacking and others) or not all(key.startswith("service pacemaker.") for key in different):
        return ""
    if any(len({get_shared_value(facts, key) for facts in others.values()}) > 1 for key in different):
        return ""
    return f"the service block that loads the Pacemaker plugin is missing on {listing(lacking)}"


def _tie_to_exit(store: Store, finding: Finding, own: dict[str, SharedSettings], different: list[str]) -> Finding:
    """Return the finding for the node whose Corosync ended over one of the settings; a running node's file is right."""
    last_runs = {run.node: run for run in read_runs(store) if run.role == MESSAGING and run.node in own}
    running = sorted(node for node, run in last_runs.items() if run.how == "running")
    for node, run in sorted(last_runs.items()):
        if (words := find_last_words(store, run)) is None:
            continue
        said = f" {' '.join(re.findall('[a-z0-9]+', words.text.lower()))} "
        named = [key for key in different if f" {re.split('[. ]', key)[-1].replace('_', ' ')} " in said]
        sources = [
            peer
            for peer in running
            if any(get_shared_value(own[peer], key) != get_shared_value(own[node], key) for key in named)
        ]
        if sources:
            variant = "" if run.stack == "proxmox" else "left-behind"
            return replace(finding, node=node, at=words.ts, variant=variant, extra={"working node": sources[0]})
    return finding


def _tie_to_isolation(store: Store, finding: Finding, own: dict[str, SharedSettings], different: list[str]) -> Finding:
    """Return the finding for a node that has been alone since a start; a peer that ran on has the right file."""
    for run, peer in _list_lone_starts(store, own):
        pair = {node: own[node] for node in (run.node, peer)}
        keys = [key for key in different if get_shared_value(own[run.node], key) != get_shared_value(own[peer], key)]
        if not any(map(PARTS_NODES.fullmatch, keys)):
            continue
        keys.sort(key=lambda key: (not PARTS_NODES.fullmatch(key), run.node not in key))
        keys.sort(key=lambda key: key != "totem.cluster_name")
        more = f" and {len(keys) - 2} more" if len(keys) > 2 else ""
        entry = find_own_entry(store, run.node)
        is_renamed = entry and entry.name and f"node {get_host_keys(store).shorten(entry.name)} nodeid" not in own[peer]
        last = find_last_run(store, run.node, MESSAGING, inf) or run
        again = "" if last.id == run.id else f", also after a restart at {clock(last.began)}. Its last file has"
        variant = "alone-renamed" if is_renamed else "alone"
        course = f"has been isolated since it started at {clock(run.began)}"
        if _has_formed_own_cluster(store, run, own[run.node]):
            name = f" as {entry.name}" if entry and is_renamed else ""
            course = f"formed a separate one-node cluster{name} at {clock(run.began)}"
            variant = "own-cluster-renamed" if is_renamed else "own-cluster"
        return replace(
            finding,
            node=run.node,
            title=f"corosync.conf differs on {run.node}, which {course}{again}: "
            f"{', and '.join(_difference(pair, key) for key in keys[:2])}{more}.",
            at=run.began,
            until=last.began if last.id != run.id else None,
            variant=variant,
            extra={"working node": peer, "name": entry.name if entry else "", "setting": keys[0]},
        )
    return finding


def _list_lone_starts(store: Store, nodes: Collection[str]) -> Iterator[tuple[DaemonRunRow, str]]:
    """Yield the starts since which a node has been alone, each with a peer whose file is taken to be right."""
    runs = [run for run in read_runs(store) if run.role == MESSAGING and run.node in nodes and run.stack != "proxmox"]
    joined = {node: find_last_membership(store, node, inf) for node in nodes}
    misnamed = {node for node in nodes if find_misnamed_run(store, node, find_coverage(store).find_end())}
    for run in runs:
        if run.began is None or run.began <= joined[run.node]:
            continue
        if run.node in misnamed and find_misnamed_run(store, run.node, run.began):
            yield from ((run, peer) for peer in sorted(nodes) if peer not in misnamed)
        elif isolation := find_isolation(store, run.node, run.began):
            peers = (peer for peer in isolation.peers if peer in nodes and peer not in misnamed)
            yield from ((run, peer) for peer in peers if _has_run_on(store, peer, run.began, joined[peer]))


def _has_run_on(store: Store, peer: str, at: float, joined: float) -> bool:
    """Return whether a peer had been in the cluster, and ran on until the end or until the lone node fenced it."""
    last = find_last_run(store, peer, MESSAGING, inf)
    if last and last.how == "running" and joined > coalesce(last.began, -inf):
        return True
    run = find_last_run(store, peer, MESSAGING, at)
    if run is None or find_unseen_fencing(store, run) is None:
        return False
    return run.began is None or joined > run.began


def _has_formed_own_cluster(store: Store, run: DaemonRunRow, settings: SharedSettings) -> bool:
    """Return whether a node's file lists only one node, and the node had quorum in a run."""
    listed = [key for key in settings if key.startswith("node ") and key.endswith(" nodeid")]
    since = coalesce(run.began, inf)
    states = select_intervals(group_intervals(store, "quorum")[run.node], since, coalesce(run.ended, inf))
    return len(listed) == 1 and any(state.value == "yes" and state.since >= since for state in states)


def _report_wrong_names(store: Store) -> Iterator[Finding]:
    """Yield the runs under a wrong node name, where the files are not in the bundle or were corrected since."""
    faults = (run for run in list_misnamed_runs(store) if not _is_installation(store, run))
    for node, runs in group_rows(faults, "node").items():
        first, last = runs[0], runs[-1]
        yield Finding(
            node,
            f"{node} started under the wrong node name {first.name} at {clock(first.since)}, so its cluster "
            "configuration probably differed from that of the other nodes.",
            at=first.since,
            until=last.since if last is not first else None,
            evidence=tuple(run.event for run in runs[:12]),
            variant="wrong-name" if last.until == inf else "wrong-name-corrected",
            extra={"name": first.name},
            confidence=0.8,
        )


def _is_installation(store: Store, run: MisnamedRun) -> bool:
    """Return whether a package started its sample before the node was configured, and that run fenced no node."""
    if run.until == inf or any(_is_fencing_of(row, run) for row in read_fencings(store)):
        return False
    earlier = (one for one in read_runs(store) if one.node == run.node and coalesce(one.began, -inf) < run.since)
    return all(find_misnamed_run(store, run.node, one.began) for one in earlier if one.role == MESSAGING)


def _is_fencing_of(fencing: FencingRow, run: MisnamedRun) -> bool:
    return fencing.origin == run.node and run.since <= coalesce(fencing.wanted, fencing.ended, -inf) < run.until


def _date_later_edit(store: Store, own: dict[str, SharedSettings]) -> float | None:
    """Return the first logged edit, if a token was lost before: without a time, the difference would explain that.

    Where nodes had not joined, or reject each other's packets, an edit may be an attempt at a repair.
    """
    lost = min((event.ts for event in store.events("totem.token_lost") if event.ts), default=None)
    if lost is None or store.rows(SYMPTOMS):
        return None
    edited = next((change.ts for change in read_change_history(store).list_writes("corosync.conf")), -inf)
    runs = filter(None, (find_last_run(store, node, MESSAGING, edited) for node in own))
    if edited <= lost or any(run.began and find_last_membership(store, run.node, edited) < run.began for run in runs):
        return None
    return edited


def _keep_own_settings(finding: Finding, files: list[config_files.ConfigFile]) -> Finding:
    """Advise an edit in place of a copy, if the right file has an address, id or name that may be its node's own."""
    if not finding.variant or "working node" not in finding.extra:
        return finding
    by_node = {file.node: file for file in files}
    right, wrong = by_node[finding.extra["working node"]], by_node[finding.node]
    paths = [path for path in right.values if OWN_SETTING.fullmatch(path) and right.get(path) != wrong.get(path)]
    if not paths:
        return finding
    names = listing(dict.fromkeys(path.rpartition("].")[2] for path in paths))
    return replace(finding, variant="own-settings", extra={**finding.extra, "own settings": names})


def _is_about_plugin(store: Store, different: list[str]) -> bool:
    """Return whether only the block of Pacemaker's plugin differs, in a cluster that loads it."""
    is_block = all(key.startswith("service pacemaker.") for key in different)
    return is_block and any(node.stack in PLUGIN for node in store.table("node"))


def _odd_one(own: dict[str, SharedSettings], different: list[str]) -> str | None:
    """The one node that differs where all the others agree."""
    alone: Counter[str] = Counter()
    for key in different:
        values = Counter(get_shared_value(facts, key) for facts in own.values())
        for node, facts in own.items():
            alone[node] += values[get_shared_value(facts, key)] == 1 and len(values) == 2 and len(own) > 2
    (node, count), *_ = alone.most_common(1)
    return node if count == len(different) else None


def _difference(own: dict[str, SharedSettings], key: str) -> str:
    held: dict[str, list[str]] = {}
    for node, facts in own.items():
        held.setdefault(facts[key][0] if key in facts else "not set", []).append(node)
    if key.endswith(" addresses"):
        values = (f"{value} in the file on {listing(nodes)}" for value, nodes in held.items())
        return f"{_name_setting(key)} is {' but '.join(values)}"
    is_of_plugin = key.startswith("service pacemaker.")
    setting = f'the "{key.partition(".")[2]}" setting of the Pacemaker plugin' if is_of_plugin else key
    return f"{setting} is {' but '.join(f'{value} on {listing(nodes)}' for value, nodes in held.items())}"
