"""Compare the state that the logs give with what was so: `python -m tests.properties.state [BUNDLE...]`.

Without a bundle it takes the samples, and all cases of PCMKLOG_CORPUS.  docs/contribute/comparisons.md has the method.
"""

import argparse
import json
import sys
from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from pathlib import Path
from typing import NamedTuple
from unittest.mock import patch

from pcmklog.analyze import load
from pcmklog.database.results import Results
from pcmklog.model import PcmklogError
from pcmklog.state import derive
from pcmklog.state.cluster_state import find_state
from pcmklog.state.online import NodeStatus
from pcmklog.state.placement.history import SCHEDULER_INPUT, list_inputs
from pcmklog.state.resources.places import Place
from pcmklog.state.resources.tables import list_runs
from pcmklog.state.status import snapshots
from pcmklog.state.status.observations import ONLINE, RUNNING, read_cib_status, read_status_output
from pcmklog.store import Store
from pcmklog.words import clock
from tests.properties.reductions import list_paths
from tests.support.paths import RULE_SAMPLES, SAMPLES, corpus_folder

MARGIN_S = 3.0
TARGET = 0.98
RECORD_STEP_S = 1.0
PROMOTED = ":Promoted"
OUTCOMES = ("agree", "disagree", "blind", "unknown", "changing", "undecided")
"""`blind` is a disagreement about nodes that the snapshot could not see.  Left out are `changing`, within the margin
around a change, and `undecided`, where the snapshot has a failed resource or an unclean or pending node."""
WITHHOLD = """
delete from setting where file in ('cib.xml', 'scheduler input');
delete from snapshot;
delete from snapshot_fact;
"""


class Comparison(NamedTuple):
    """One resource or node at one time; `source` is `snapshots` or `record`, `subject` is `resources` or `nodes`."""

    source: str
    subject: str
    outcome: str
    name: str
    ts: float
    detail: str = ""


def load_logs_alone(bundle, *, with_snapshots=True):
    """Return a store whose state was derived without CIBs and status output, and what these show.

    They still help to name the nodes and to set the clocks, so that their times can be compared with those of the logs.
    """
    store, withheld, derive_state = Store(), [], derive.derive

    def derive_from_logs(store):
        snapshots.resolve_nodes_and_times(store)
        if with_snapshots:
            cibs = (read_cib_status(store, _date_input(store, one)) for one in list_inputs(store))
            withheld.extend(one for one in (*cibs, *read_status_output(store)) if one and one.taken is not None)
        store.execute(WITHHOLD)
        store.cached_results.clear()
        store.results = Results()
        derive_state(store)

    with patch.object(derive, "derive", derive_from_logs):
        load(list_paths(bundle), store, jobs=1)
    return store, withheld


def _date_input(store, cib):
    """Date a scheduler input of an old release by the one line that names its file, and a live CIB by its file."""
    if cib.is_exact:
        return cib
    if cib.kind != SCHEDULER_INPUT:
        return cib._replace(is_exact=True)
    name = f"/{cib.path.rpartition('/')[2].partition('.')[0]}."
    times = [one.ts for one in store.events("transition.calculated", node=cib.node) if name in one.text and one.ts]
    return cib._replace(ts=times[0], is_exact=True) if times else cib


def compare_with_snapshots(store, withheld):
    """Yield a comparison for each resource and node of each snapshot; none if there are no logs of Pacemaker."""
    if not any(life.role == "controller" for life in store.table("life")):
        return
    changes = defaultdict(list)
    for run in list_runs(store):
        changes[run.resource] += [ts for ts in (run.since, run.until, run.stopped) if ts is not None]
    for seen in withheld:
        state = find_state(store, seen.ts)
        yield from _compare_resources(seen, state, changes)
        yield from _compare_nodes(seen, state, find_state(store, seen.ts + MARGIN_S))


def _compare_resources(seen, state, changes):
    for name, instances in seen.resources.items():
        nodes = {one.node for one in instances if one.state in RUNNING}
        promoted = {one.node for one in instances if one.state in RUNNING and one.is_promoted}
        outcome, detail = _judge_place(state, name, nodes, promoted)
        if any(one.state in ("failed", "blocked") or seen.nodes.get(one.node) == "unclean" for one in instances):
            outcome = "undecided"
        elif any(abs(ts - seen.ts) <= MARGIN_S for ts in changes[name]):
            outcome = "changing"
        elif outcome == "disagree" and _is_blind(seen, name, state.resources[name], nodes, promoted):
            outcome = "blind"
        yield Comparison("snapshots", "resources", outcome, name, seen.ts, f"{detail} in {seen.tool}")


def _compare_nodes(seen, state, later):
    for name, shown in seen.nodes.items():
        outcome, detail = _judge_node(state, name, is_online=shown in ONLINE)
        if shown not in (*ONLINE, "offline"):
            outcome = "undecided"
        elif name in later.nodes and later.nodes[name].since >= seen.ts - MARGIN_S:
            outcome = "changing"
        yield Comparison("snapshots", "nodes", outcome, name, seen.ts, f"{detail} in {seen.tool}")


def _is_blind(seen, name, place, nodes, promoted):
    """Return whether a snapshot only lacks instances on nodes that it has not probed, or has no contact with."""
    hidden = {node for node in place.nodes if seen.is_blind(name, node) or seen.nodes.get(node) not in ONLINE}
    return ({*place.nodes} - hidden, {*place.promoted} - hidden) == (nodes, promoted)


def compare_with_record(store, record):
    """Yield a comparison for each resource and node at every step; the record has what ran from each change on."""
    times, truths = [row["t"] for row in record], [_read_record(row["nodes"]) for row in record]
    keys = sorted({key for truth in truths for key in truth})
    pairs = [*zip(times[1:], truths, truths[1:], strict=False)]
    changes = {key: [ts for ts, before, now in pairs if before.get(key) != now.get(key)] for key in keys}
    for ts in (times[0] + n * RECORD_STEP_S for n in range(int((times[-1] - times[0]) / RECORD_STEP_S))):
        state, truth = find_state(store, ts), truths[bisect_right(times, ts) - 1]
        for subject, name in keys:
            if subject == "nodes":
                outcome, detail = _judge_node(state, name, is_online=(subject, name) in truth)
            else:
                outcome, detail = _judge_place(
                    _map_to_machines(state, name), name, *truth.get((subject, name), (set(), set()))
                )
            own = changes[subject, name]
            is_changing = bisect_left(own, ts - MARGIN_S) < bisect_right(own, ts + MARGIN_S)
            yield Comparison("record", subject, "changing" if is_changing else outcome, name, ts, detail)


def _map_to_machines(state, name):
    """Name the machine in the place of a resource: a campaign runs the remote node `remote-X` on the machine X."""
    place = state.resources.get(name, Place("unknown"))
    nodes, promoted = ((*(node.removeprefix("remote-") for node in own),) for own in (place.nodes, place.promoted))
    return state._replace(resources={name: place._replace(nodes=nodes, promoted=promoted)})


def _read_record(nodes):
    """Return the nodes on which Corosync and Pacemaker run, and where each resource runs and is promoted."""
    nodes = {node: own for node, own in nodes.items() if own}  # a machine that is off has none
    truth = {("nodes", node): True for node, own in nodes.items() if {"corosync", "pacemakerd"} <= own.keys()}
    for node, own in nodes.items():
        for name in own.get("resources", ()):
            places = truth.setdefault(("resources", name.removesuffix(PROMOTED)), (set(), set()))
            places[name.endswith(PROMOTED)].add(node)
    return truth


def _judge_place(state, name, nodes, promoted):
    """Compare a place; one that only lacks instances on nodes of which nothing is known counts as unknown."""
    place = state.resources.get(name, Place("unknown"))
    detail = f"{place.state} {[*place.nodes]} {[*place.promoted]}, but {sorted(map(str, nodes))} {sorted(promoted)}"
    if place.state == "unknown":
        return "unknown", detail
    if ({*place.nodes}, {*place.promoted}) == (nodes, promoted):
        return "agree", detail
    known = {node for node, own in state.nodes.items() if own.status != "unknown"} | {*place.nodes}
    is_partial = place.nodes and ({*place.nodes}, {*place.promoted}) == (nodes & known, promoted & known)
    return "unknown" if is_partial else "disagree", detail


def _judge_node(state, name, *, is_online):
    status = state.nodes.get(name, NodeStatus("unknown")).status
    outcome = "unknown" if status == "unknown" else "agree" if (status == "online") == is_online else "disagree"
    return outcome, f"{status}, but {'online' if is_online else 'offline'}"


def compare(bundle, *, with_snapshots=True):
    """Return all comparisons for a bundle or a case of the corpus."""
    store, withheld = load_logs_alone(bundle, with_snapshots=with_snapshots)
    found = [*compare_with_snapshots(store, withheld)]
    if (labels := bundle / "tests.json").is_file():
        found += compare_with_record(store, json.loads(labels.read_text("utf-8"))["record"])
    return found


def count(comparisons):
    """Return the numbers of the outcomes by source and subject."""
    counts = defaultdict(Counter)
    for one in comparisons:
        counts[one.source, one.subject][one.outcome] += 1
    return counts


def measure_agreement(outcomes, *, with_blind=False):
    """Return the share that agrees, of the comparisons in which the state claims to know."""
    known = outcomes["agree"] + outcomes["disagree"] + outcomes["blind"] * with_blind
    return outcomes["agree"] / known if known else 1.0


def list_bundles():
    """Return the sample bundles, the samples of rules that have several files, and the cases of the corpus."""
    samples = [path for kind in ("bundles", "healthy") for path in sorted((SAMPLES / kind).iterdir())]
    samples.append(SAMPLES / "outages/three-silent-outages.tar.xz")
    samples += [path for path in sorted(RULE_SAMPLES.glob("*/*")) if path.is_dir() and len([*path.rglob("*")]) > 1]
    folder = corpus_folder()
    labels = sorted([*folder.glob("*/*/expect.json"), *folder.glob("*/*/tests.json")]) if folder else []
    return [*samples, *(path.parent for path in labels)]


def _print_cases(bundle, comparisons, outcome):
    """Print each series of like comparisons in one line."""
    series = defaultdict(list)
    for one in (one for one in comparisons if one.outcome == outcome):
        series[one.source, one.name, one.detail].append(one.ts)
    for (source, name, detail), times in series.items():
        when = f"{len(times)} from {clock(min(times))} to {clock(max(times))}"
        print(f"{bundle.parent.name}/{bundle.name}, {source}, {when}: {name} {detail}", flush=True)


def main():
    parser = argparse.ArgumentParser(prog="python -m tests.properties.state", description=__doc__)
    parser.add_argument("bundles", nargs="*", type=Path, help="bundles, or cases of the corpus")
    parser.add_argument("--list", action="append", choices=OUTCOMES, help="print these comparisons; default: disagree")
    options = parser.parse_args()
    found, compared = defaultdict(list), 0
    for bundle in options.bundles or list_bundles():
        try:
            own = compare(bundle)
        except PcmklogError:  # a case that is no bundle on purpose
            continue
        compared += bool(own)
        is_sample, is_long = SAMPLES in bundle.resolve().parents, (bundle / "tests.json").is_file()
        found["samples" if is_sample else "campaigns" if is_long else "other cases"] += own
        for outcome in options.list or ["disagree"]:
            _print_cases(bundle, own, outcome)
    everything = [one for own in found.values() for one in own]
    print(f"\n{compared} bundles have something to compare.\n{'':34}", *(f"{name:>9}" for name in OUTCOMES))
    for part, own in (*found.items(), ("all", everything)):
        for key, outcomes in sorted(count(own).items()):
            unknown = outcomes["unknown"] / (sum(outcomes[name] for name in OUTCOMES[:4]) or 1)
            strict = measure_agreement(outcomes, with_blind=True)
            shares = f"  {strict:.1%} agree ({measure_agreement(outcomes):.1%} but for blind), {unknown:.1%} unknown"
            print(f"{', '.join((part, *key)):34}", *(f"{outcomes[name]:9}" for name in OUTCOMES), shares)
    return any(measure_agreement(outcomes) < TARGET for outcomes in count(everything).values())


if __name__ == "__main__":
    sys.exit(main())
