"""Analyse a bundle as it is and changed, and say what differs."""

from datetime import datetime
from functools import lru_cache
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

from pcmklog.analyze import analyze
from tests.properties.reductions import REDUCTIONS, list_gains, list_paths, reduce_logs
from tests.properties.variations import CUTS, MOMENTS, VARIATIONS, read_files, write_files
from tests.support.consistency import list_contradictions
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly, sample_report
from tests.support.shared import shared

COLLECTED_AFTER_S = 3600
VAGUER = {"MEM402": "MEM407"}
"""What is left of a finding without one side's log: the others see a node drop out, whether it lives or not."""


def analyze_files(files, last_time):
    with TemporaryDirectory() as folder:
        return analyze_briefly([write_files(files, Path(folder, "bundle"), last_time + COLLECTED_AFTER_S)], jobs=1)


def load_bundle(bundle):
    paths = list_paths(bundle)
    return _read_files(*paths), sample_report(*paths) if bundle.is_relative_to(SAMPLES) else _analyze_other(*paths)


@lru_cache(16)
def _read_files(*paths):
    return read_files(paths)


@shared
def _analyze_other(*paths):
    return analyze(paths, jobs=1, page=False)


def _describe(finding, names):
    """Return the code with its node and resources, under their new names."""
    about = [names.get(name, name) for name in (finding["node"], *finding["resources"]) if name]
    return " ".join((finding["code"], *about[:1], *sorted(about[1:])))


def _summarize(report, names):
    """Return the findings of warning and above, which led to which, and the kind of cause of each incident."""
    grave = {finding["id"]: finding for finding in report["findings"] if finding["severity"] != "info"}
    facts = {f"{finding['severity']} {_describe(finding, names)}" for finding in grave.values()}
    for finding in grave.values():
        facts |= {f"{grave[name]['code']} -> {finding['code']}" for name in finding["caused_by"] if name in grave}
    for incident in report["incidents"]:
        if incident["root"] in grave and (reason := (incident["diagnosis"] or {}).get("reason")):
            facts.add(f"{grave[incident['root']]['code']} because of {reason}")
    return facts


def _accusations(report):
    """Return the findings of warning and above, but for those that say that logs are missing."""
    findings = (one for one in report["findings"] if one["severity"] != "info" and not one["code"].startswith("LOG"))
    return {(one["code"], node): one["title"] for one in findings for node in (one["node"], *one["nodes"])}


def try_reduction(files, before, reduction):
    """Return the errors and contradictions that a bundle gains when it is reduced to one kind of log."""
    if not (kept := reduce_logs(files, before, reduction)):
        return []
    after = analyze_files(kept, datetime.fromisoformat(before["bundle"]["span"][1]).timestamp())
    return list_gains(before, after) + list_contradictions(after)


def list_differences(bundle, variation, seed=0):
    """Return what the variation of this name changes in the report that it must not."""
    files, before = load_bundle(bundle)
    if variation in REDUCTIONS:
        return try_reduction(files, before, variation)
    changed, names = (VARIATIONS | CUTS)[variation](files, before, Random(f"{seed} {bundle.name} {variation}"))
    ended = MOMENTS[variation][0] if variation in MOMENTS else datetime.fromisoformat(before["bundle"]["span"][1])
    after = analyze_files(changed, ended.timestamp())
    if variation in CUTS:
        covered = {(row["code"], row["node"]) for row in before["dropped"] if row["reason"] == "duplicate"}
        known = covered.union(_accusations(before))
        known |= {(VAGUER[code], node) for code, node in known if code in VAGUER}
        added = {f"new: {key[0]} {title}" for key, title in _accusations(after).items() if key[1] and key not in known}
        return sorted(added) + list_contradictions(after)
    was, now = _summarize(before, names), _summarize(after, {})
    differences = [*(f"lost: {fact}" for fact in was - now), *(f"new: {fact}" for fact in now - was)]
    return sorted(differences) + list_contradictions(after)
