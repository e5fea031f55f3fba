"""The number of expected votes is wrong or differs between the nodes.

## What it finds
- Different `expected_votes` in the corosync.conf or cluster.conf of the nodes, or a value on one node that does not
  match the node list of another.
- `expected_votes` that differs from the number of votes of the configured nodes (without `two_node` and without a
  quorum device).

## Why it matters
One node with an old file can keep the whole cluster without quorum: the highest value of all members counts, and quorum
is more than half of it. If the value is too low, two groups of nodes may have quorum at the same time.

## What to do
1. Compare the expected votes:
   @show-quorum on=each
   [changes: nodelist votes] Use the same file on all nodes. If it lists the nodes (`nodelist`), remove
   `expected_votes`: the number then comes from that list. Without a list keep it, or Corosync refuses to start. More
   expected votes can cost the quorum.
   @goal corosync-reloaded edits=quorum.expected_votes when='Only while all nodes run Corosync'
"""

from collections.abc import Iterator
from dataclasses import replace

from pcmklog.model import Finding, Line
from pcmklog.rule import rule
from pcmklog.rules.engine.tables import get_advice
from pcmklog.state.config.corosync import CorosyncConfig, read_corosync_configs
from pcmklog.store import Store
from pcmklog.words import listing


@rule("QRM504", "expected-votes-differ", "error", reads=("quorum.provider", "cman.started", "quorum.waiting_for_all"))
def expected_votes_differ(store: Store) -> Iterator[Finding]:
    """Report expected votes that differ between the nodes' files, or from a file's own node list."""
    configs = read_corosync_configs(store, with_cman=True)
    configs = [config for config in configs if config.file.node] or configs
    if all(config.read_option("expected_votes") is None for config in configs):
        return
    by_votes: dict[int, list[CorosyncConfig]] = {}
    for config in configs:
        if (expected := _get_expected(config)) is not None:
            by_votes.setdefault(expected, []).append(config)
    configs = [config for config in configs if _get_expected(config) is not None]
    if len(by_votes) > 1 and len(_list_owners(configs)) > 1:
        told = "; ".join(f"{votes} on {listing(_list_owners(same))}" for votes, same in by_votes.items())
        yield _finding(f"The nodes expect different numbers of votes: {told}.", configs)
        return
    plain = (config for config in configs if config.nodes and not config.is_on("two_node") and not config.has_device)
    if wrong := [config for config in plain if _get_expected(config) != config.node_votes]:
        yield _report_wrong_total(wrong)


def _report_wrong_total(wrong: list[CorosyncConfig]) -> Finding:
    """Return the finding for files whose expected votes differ from the votes in their own node list."""
    expected, total = _get_expected(wrong[0]) or 0, wrong[0].node_votes
    where = f" on {listing(_list_owners(wrong))}" if wrong[0].file.node else ""
    finding = _finding(
        f"expected_votes is {expected}{where}, but the configured nodes have {total} votes.",
        wrong,
        None if expected > total else "warning",
    )
    variant = "cman-total" if all(config.is_cman for config in wrong) else "wrong-total"
    is_pair = variant == "cman-total" and total == len(wrong[0].nodes) == 2
    advice = get_advice("QRM504", "cman-pair") if is_pair else ""
    return replace(finding, variant=variant, extra={"total": str(total)}, advice=advice)


def _get_expected(config: CorosyncConfig) -> int | None:
    """Return the votes that a file states, or else those of its nodes if nothing else votes."""
    stated = config.read_option("expected_votes")
    return config.node_votes if stated is None and config.nodes and not config.has_device else stated


def _locate_votes(config: CorosyncConfig) -> Line | None:
    """Return the line of `expected_votes`, or else one of the first node."""
    paths = (f"{entry.section}.{key}" for entry in config.nodes for key in ("ring0_addr", "name"))
    return config.locate_option("expected_votes") or next(config.file.locate(*paths), None)


def _list_owners(configs: list[CorosyncConfig]) -> tuple[str, ...]:
    return tuple(sorted({config.file.node for config in configs if config.file.node}))


def _finding(title: str, configs: list[CorosyncConfig], severity: str | None = None) -> Finding:
    evidence = tuple(filter(None, map(_locate_votes, configs)))
    return Finding(None, title, evidence=evidence, nodes=_list_owners(configs), severity=severity)
