"""The keys on the configuration: the `settings` of all nodes side by side, and the failed `checks`."""

from collections.abc import Iterable, Iterator
from copy import deepcopy

from pcmklog.database.once import once_per_bundle
from pcmklog.model import Section
from pcmklog.parsers.config.packages import read_differences
from pcmklog.parsers.secret_names import is_secret_setting
from pcmklog.state.config.config_files import read_files
from pcmklog.store import Query, Row, Store
from pcmklog.words import listing

ANALYSIS, CIB = "analysis.txt", "cib.xml"
MAX_DIFF_LINES = 5000  # the diffs come first, then the errors of the logs
MOST = 400  # values; those that differ stand first
# What is configured, and what is installed.  Of the CIB the options of the cluster: its resources are no setting of a
# node.  Passwords are shown to nobody.
TOLD = r"""
(
  file in ('corosync.conf', 'cluster.conf', 'packages', 'pacemaker.env')
  or (file = 'cib.xml' and regexp_matches(path, '^(property\..*|cib\.validate-with|cib\.crm_feature_set)$'))
)
"""
SETTINGS = Query(
    requires="setting",
    sql=f"""
select file, path, coalesce(node, '') as node, value, source from setting where {TOLD}
order by list_position(['packages', 'corosync.conf', 'cluster.conf', 'pacemaker.env', 'cib.xml'], file), path, 3,
  source, line
""",
)

MAX_TRAPS = 20  # of one check


def list_settings(store: Store) -> list[Section]:
    """Return the report key `settings`: each setting with its value on every node, and whether they differ.

    The node `""` stands for a file of the whole cluster.
    """
    having: dict[str, set[str]] = {}
    values: dict[tuple[str, str], dict[str, str]] = {}
    for row in _list_current_settings(store):
        having.setdefault(row.file, set()).add(row.node)
        values.setdefault((row.file, row.path), {}).setdefault(row.node, row.value)  # of two equal files the first
    if "" in having.get("packages", ()):  # crm report may link all nodes to one list although theirs differed
        for package, versions in _list_reported_versions(store):
            values.pop(("packages", package), None)
            values[ANALYSIS, package] = versions
            having.setdefault(ANALYSIS, set()).update(versions)
    found = [
        {"file": file, "path": path, "values": own, "differs": len({*own.values()}) > 1 or len(own) < len(having[file])}
        for (file, path), own in values.items()
    ]
    if len(found) > MOST:
        kept = {id(row) for row in sorted(found, key=lambda row: not row["differs"])[:MOST]}
        found = [row for row in found if id(row) in kept]
    return found


def _list_current_settings(store: Store) -> Iterator[Row]:
    """Yield the settings that may be shown.  Of a node's CIBs, only the one in force counts, and no temporary copy."""
    current_cibs = {file.source for file in read_files(store, CIB)}
    for row in store.rows(SETTINGS):
        is_other_cib = row.file == CIB and row.source not in current_cibs
        if not is_other_cib and not is_secret_setting(row.path):
            yield row


def _list_reported_versions(store: Store) -> Iterator[tuple[str, dict[str, str]]]:
    """Yield the packages of which the collector saw different versions, with the version of each node."""
    for source in store.sources:
        if source.node is None and source.path.rpartition("/")[2] == ANALYSIS:
            reported = read_differences(store.raw_lines(source.id, 1, min(source.lines, MAX_DIFF_LINES)))
            yield from ((package, own) for package, own in reported.items() if len({*own.values()}) > 1)


def summarize_checks(stores: Iterable[Store]) -> Section:
    """Return the failed checks of all clusters; what is a finding already is left out."""
    checks = [check for store in stores for check in _list_failed_checks(store)]
    return {
        "summary": listing(label for label, _ in checks),
        "failed": [deepcopy(trap) for _, traps in checks for trap in traps],
    }


@once_per_bundle
def _list_failed_checks(store: Store) -> list[tuple[str, list[Section]]]:
    """Return the label and the traps of each check that fails."""
    if not store.has("setting:cib.xml", "setting:scheduler input", "setting:corosync.conf", "setting:cluster.conf"):
        return []
    from pcmklog.rules.checks.run import run_checks  # noqa: PLC0415 - logs alone do not need them
    from pcmklog.rules.checks.setup import Setup  # noqa: PLC0415
    from pcmklog.state.placement.reasons import drop_made_up  # noqa: PLC0415

    failed: list[tuple[str, list[Section]]] = []
    for result in (result for result in run_checks(Setup(store)) if result.traps):
        traps = result.traps[:MAX_TRAPS]
        rows = [{"name": result.name, "text": trap.text, "ids": drop_made_up(trap.ids)} for trap in traps]
        failed.append((result.entry["label"], rows))
    return failed
