"""`two_node` is set where it does not fit.

## What it finds
- `two_node` with a nodelist or cluster.conf of other than two nodes.
- `two_node` with expected votes that do not fit: CMAN wants 1, votequorum 2.
- What votequorum reports about it (`two_node was set but there are more than 2 nodes`).
- As a warning: `two_node` in a cluster whose fencing is disabled.

## Why it matters
Both sides of a network partition may have quorum and run the same resources, because with `two_node` one vote is
enough. Only working fencing prevents this.

## What to do
1. [changes: votes] If the cluster does not have exactly two nodes, remove `two_node` from corosync.conf or cluster.conf
   on all nodes, while all are online. If the file lists the nodes, remove `expected_votes` too.
2. [changes: votes] With two nodes, remove `expected_votes` from corosync.conf if that has a `nodelist`; without one
   keep it at 2, or Corosync refuses to start. In cluster.conf it must be 1:
   `<cman two_node="1" expected_votes="1"/>`
3. [changes: enable-fencing] Configure fencing, delay it for one of the nodes, and keep `wait_for_all`. See
   `pcmklog explain test-fencing`.
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.state.config.corosync import CorosyncConfig, read_corosync_configs
from pcmklog.state.config.properties import is_on, list_property_settings
from pcmklog.store import Row, Store
from pcmklog.words import listing


@rule("QRM503", "two-node-misuse", "error", reads=("quorum.provider", "cman.started", "quorum.config_warned"))
def two_node_misuse(store: Store) -> Iterator[Finding]:
    """Report `two_node` where it does not fit, in one finding with one reason for all files that set it."""
    configs = [config for config in read_corosync_configs(store, with_cman=True) if config.is_on("two_node")]
    reasons: dict[str, list[CorosyncConfig]] = {}
    for config in configs:
        for reason in _list_reasons(config):
            reasons.setdefault(reason, []).append(config)
    warned = [
        event
        for event in store.events("quorum.config_warned", "cman.config_error")
        if "two_node" in event.text or "two-node option" in event.text
    ]
    if warned and not reasons:
        reasons["votequorum reported that it conflicts with the configuration"] = configs
    for reason, unfit in reasons.items():
        votes = filter(None, (config.locate_option("expected_votes") for config in unfit))
        yield _finding(reason, unfit, [*votes, *(event.id for event in warned)])
    if configs and not reasons:
        disabled = _disabled(store)
        if disabled:
            proof = [Line(row.source, row.line) for row in disabled]
            yield replace(_finding("fencing is disabled", configs, list(proof), "warning"), variant="two-unfenced")


def _disabled(store: Store) -> list[Row]:
    """The settings that switch fencing off, if no file has it on."""
    rows = list_property_settings(store, "fencing-enabled")
    return [] if any(is_on(row) for row in rows) else rows


def _list_reasons(config: CorosyncConfig) -> Iterator[str]:
    if len(config.nodes) not in (0, 2):
        yield f"{len(config.nodes)} nodes are configured"
    expected, wanted = config.read_option("expected_votes"), 1 if config.is_cman else 2
    if expected not in (None, wanted):
        yield f"expected_votes is {expected}, not {wanted}"


def _finding(
    reason: str, configs: list[CorosyncConfig], more: list[int | Line], severity: str | None = None
) -> Finding:
    nodes = tuple(dict.fromkeys(config.file.node for config in configs if config.file.node is not None))
    lines = filter(None, (config.locate_option("two_node") for config in configs))
    where = f" on {listing(nodes)}" if nodes else ""
    has_wrong_votes = all(
        config.is_cman and len(config.nodes) == 2 and config.read_option("expected_votes") not in (None, 1)
        for config in configs
    )
    return Finding(
        None,
        f"two_node is set{where} although {reason}.",
        evidence=tuple(dict.fromkeys([*lines, *more])),
        nodes=nodes,
        severity=severity,
        variant="cman-votes" if configs and has_wrong_votes else "",
    )
