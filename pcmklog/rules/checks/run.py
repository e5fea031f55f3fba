"""Run the checks of `checks.toml` on a cluster."""

from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from typing import Any, Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.database.internal_errors import contain_errors
from pcmklog.model import Finding, Line
from pcmklog.parsers.software.facts import STORAGE
from pcmklog.rules.checks import (
    enabled,
    fencing,
    known_bugs,
    lucky_orders,
    names,
    orders,
    parameters,
    resources,
    timeouts,
    upgrades,
)
from pcmklog.rules.checks.setup import NoPacemakerError, Setup, Trap, Traps, UndecidedError

Status = Literal["failed", "passed", "not checked", "not applicable"]


def _check_storage(setup: Setup, *, is_order: bool) -> Traps:
    if not any(resource.software.provides in STORAGE for resource in setup.primitives):
        return None
    from pcmklog.rules.checks import storage  # noqa: PLC0415 - only a cluster with storage needs it

    return storage.check_storage_order(setup) if is_order else storage.check_storage_release(setup)


FUNCTIONS: dict[str, Callable[[Setup], Traps]] = {
    "fencing-enabled": fencing.check_fencing_enabled,
    "fence-targets": fencing.check_fence_targets,
    "fence-race": fencing.check_fence_race,
    "sbd-watchdog": fencing.check_sbd_watchdog,
    "quorum-device": fencing.check_quorum_device,
    "sbd-fencing-timeout": timeouts.check_sbd_fencing_timeout,
    "sbd-msgwait": timeouts.check_sbd_msgwait,
    "watchdog-fencing-timeout": timeouts.check_watchdog_fencing,
    "qdevice-sync-timeout": timeouts.check_qdevice_sync,
    "sbd-start-delay": timeouts.check_sbd_start_delay,
    "sbd-start-timeout": timeouts.check_sbd_start_timeout,
    "consensus": timeouts.check_consensus,
    "leftover-constraints": resources.check_leftover_constraints,
    "drbd-outdated": resources.check_drbd_fences,
    "fail-counts": resources.check_fail_counts,
    "monitors": resources.check_monitors,
    "parameters": parameters.check_parameters,
    "cluster-fs-quorum": resources.check_cluster_fs_quorum,
    "cluster-fs-interleave": resources.check_cluster_fs_interleave,
    "clone-interleave": resources.check_clone_interleave,
    "stack-enabled": enabled.check_stack_enabled,
    "services-disabled": enabled.check_services_disabled,
    "node-names": names.check_node_names,
    "colocation-order": orders.check_colocations_ordered,
    "lucky-order": lucky_orders.check_lucky_orders,
    "storage-order": partial(_check_storage, is_order=True),
    "storage-release": partial(_check_storage, is_order=False),
    "upgrade-finished": upgrades.check_upgrade_finished,
    "known-bugs": known_bugs.check_known_bugs,
}
"""What decides each check that no rule does, by its name in the table."""
NOT_WITH_RGMANAGER = frozenset({"cib.xml", "corosync.conf"})
FILE_NAMES = {"packages": "a list of packages"}


class Result(NamedTuple):
    """The outcome of one check; `entry` is its table in checks.toml, `undecided` says why it was not checked."""

    name: str
    entry: Mapping[str, Any]
    status: Status
    traps: Sequence[Trap] = ()
    undecided: str = ""
    remarks: Sequence[Trap] = ()
    told_by: str = ""  # an earlier check that reports all of its traps


def run_checks(setup: Setup, only: Collection[str] | None = None) -> list[Result]:
    """Return the results in the order of the table; those that need the logs only if the setup has findings."""
    results: list[Result] = []
    for name, entry in packaged.table("pcmklog.rules.checks", "checks.toml").items():
        if only is not None and name not in only:
            continue
        if _reads_logs(entry) and not setup.reads_logs:
            continue
        result = Result(name, entry, "not checked", undecided="the check failed inside pcmklog")
        with contain_errors(setup.store, f"check {name}"):
            result = _run_check(setup, name, entry, results)
        results.append(result)
    return results


def _run_check(setup: Setup, name: str, entry: Mapping[str, Any], earlier: Sequence[Result]) -> Result:
    try:
        traps = _ask_rules(setup, entry, setup.findings or ()) if "codes" in entry else FUNCTIONS[name](setup)
    except NoPacemakerError:
        return Result(name, entry, "not applicable")
    except UndecidedError as error:
        return Result(name, entry, "not checked", undecided=str(error))
    failed = [trap for trap in traps or () if not trap.is_remark]
    status: Status = "not applicable" if traps is None else "failed" if failed else "passed"
    remarks = [one for one in traps or () if one.is_remark]
    return Result(name, entry, status, failed, "", remarks, _find_earlier_report(failed, earlier))


def list_static_checks() -> list[str]:
    """Return the names of the checks that need only the configuration."""
    table = packaged.table("pcmklog.rules.checks", "checks.toml")
    return [name for name, entry in table.items() if not _reads_logs(entry)]


def _reads_logs(entry: Mapping[str, Any]) -> bool:
    return "codes" in entry or bool(entry.get("reads_logs"))


def _find_earlier_report(traps: Sequence[Trap], earlier: Sequence[Result]) -> str:
    """Return the name of a check whose traps stand for the same findings as these."""
    for result in earlier if traps else ():
        told = [finding for trap in result.traps for finding in trap.findings]
        if all(any(finding in told for finding in trap.findings) for trap in traps):
            return result.name
    return ""


def _ask_rules(setup: Setup, entry: Mapping[str, Any], findings: Sequence[Finding]) -> Traps:
    """Return the findings of the entry's rules as traps.  That there are none counts only if the files were there."""
    own = [one for one in findings if one.code in entry["codes"]]
    if not entry.get("counts_info"):
        own = [finding for finding in own if finding.severity != "info"]
    for need in () if own else entry["needs"]:
        owners = {row.node or row.source for file in need["files"] for row in setup.store.settings(file)}
        if not owners and setup.has_rgmanager and {*need["files"]} <= NOT_WITH_RGMANAGER:
            return None
        if len(owners) < need.get("nodes", 1):
            name = FILE_NAMES.get(need["files"][0], need["files"][0])
            raise UndecidedError(
                f"{name} is in the bundle for one node only" if owners else f"{name} is not in the bundle"
            )
    return [
        Trap(
            one.title, tuple(line for line in one.evidence if isinstance(line, Line)), steps=one.steps, findings=(one,)
        )
        for one in own
    ]
