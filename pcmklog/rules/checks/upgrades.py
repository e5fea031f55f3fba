"""An upgrade that was left half done, and what the next reboot makes of it."""

from pcmklog.rules.checks.setup import Setup, Trap, Traps
from pcmklog.state.releases.compatibility import PRODUCT_NAMES, judge_releases, shorten_release
from pcmklog.state.releases.installed import (
    PRODUCTS,
    Mismatch,
    NodeRelease,
    PendingRestart,
    find_unfinished_upgrades,
    list_pending_restarts,
    list_releases,
)
from pcmklog.words import listing

CODES = {"pacemaker": "VER305", "corosync": "VER307"}  # the rules that compare the releases


def check_upgrade_finished(setup: Setup) -> Traps:
    """Find the nodes that lag behind their peers, and those whose daemons lag behind their packages."""
    store = setup.store
    releases = {product: list_releases(store, product) for product in PRODUCTS}
    traps = [
        *(_report_mismatch(setup, one) for one in find_unfinished_upgrades(store)),
        *(_report_restart(one, releases[name]) for name in PRODUCTS for one in list_pending_restarts(store, name)),
    ]
    if not traps:
        listed = {row.node for product in PRODUCTS for row in store.settings("packages", product)}
        setup.require_of_all_nodes("a list of packages", listed)
    return traps


def _report_mismatch(setup: Setup, mismatch: Mismatch) -> Trap:
    behind = listing(one.node for one in mismatch.behind)
    effect = {
        "compatible": "",
        "rolling": f" After a reboot {behind} cannot rejoin if a newer node has become the DC.",
        "incompatible": " These cannot run together.",
    }
    text = f"{PRODUCT_NAMES[mismatch.product]} is {mismatch.format_releases()}.{effect[mismatch.fit]}"
    own = (one for one in setup.findings or () if one.code == CODES[mismatch.product] and one.until is None)
    same = tuple(one for one in own if one.variant in ("", "incompatible"))
    return Trap(text, mismatch.evidence, cause=mismatch.fit, findings=same)


def _report_restart(pending: PendingRestart, releases: list[NodeRelease]) -> Trap:
    installed = shorten_release(pending.installed)
    peers = (one for one in releases if one.node != pending.node and not one.is_remote)
    apart = [one.node for one in peers if judge_releases(pending.product, installed, one.release) == "incompatible"]
    text = (
        f"{pending.node} has {PRODUCT_NAMES[pending.product]} {installed} installed, and last started "
        f"{shorten_release(pending.running)}."
    )
    effect = f" After a reboot it cannot run together with {listing(apart)}." if apart else ""
    return Trap(text + effect, (pending.package, pending.startup.id), cause="incompatible" if apart else "restart")
