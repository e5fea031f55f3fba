"""The partial bundles of a labelled case, chosen with the report of its whole bundle."""

import filecmp
import re
import zlib
from pathlib import Path

from tools.score.cases import Json, ScoreError, list_bundles, load_truth, parse_time
from tools.score.partial.comparison import list_errors
from tools.score.partial.cutting import Bundle, Part, cut_at_fault, select_files
from tools.score.rounds import load_original_name
from tools.score.unpacking import list_files, unpack_once


def load_labels(case: Path) -> Json:
    """Return the labels of a case, with the status of the cluster at its end."""
    record = load_truth(case, "record.json") if (case / "record.json").exists() else {}
    return {"healthy": False, "status": record.get("status", []), **load_truth(case)}


def plan_parts(case: Path, labels: Json, whole: Json, work: Path) -> tuple[Bundle, list[Part]]:
    """Unpack a case below `work`, and return its bundle and the parts to cut from it."""
    bundle = _describe_bundle(unpack_once(list_bundles(case, labels), work / "whole"), whole)
    if not bundle.logs:
        raise ScoreError("its archives have no log that can be cut")
    turn = zlib.crc32(load_original_name(case).encode())
    return bundle, [*select_files(bundle), *cut_at_fault(bundle, _find_fault(whole, labels), turn)]


def select_node_files(files: frozenset[str], node: str) -> frozenset[str]:
    """Return the files that were collected on a node."""
    return frozenset(name for name in files if re.match(rf"([^/]*/|sosreport-){re.escape(node)}[/.-]", name))


def _describe_bundle(root: Path, whole: Json) -> Bundle:
    files = frozenset(list_files(root))
    sources = {name: one for one in whole["sources"] if (name := _find_file(one["path"], files))}
    logs = {name: parse_time(one["ended"]) for name, one in sources.items() if one["role"] == "log" and one["ended"]}
    nodes = {
        node: own
        for node in sorted({sources[name]["node"] for name in logs} - {None})
        if (own := select_node_files(files, node))
    }
    for link in (name for name, one in sources.items() if one["role"] == "link" and not (root / name).is_symlink()):
        # A report does not say what a hard link in an archive is, and crmsh packs pacemaker.log as one.
        if same := next((name for name in logs if filecmp.cmp(root / link, root / name, shallow=False)), None):
            logs[link] = logs[same]
    extracts = frozenset(name for name, one in sources.items() if one["role"] == "extract")
    return Bundle(root, files, logs, nodes, extracts)


def _find_file(source: str, files: frozenset[str]) -> str | None:
    """Return the file of a source, whose path may begin with the name of its archive."""
    return next((name for name in (source, re.sub(r"^[^/!]*[/!]", "", source)) if name in files), None)


def _find_fault(whole: Json, labels: Json) -> float:
    """Return when the first error or its outage began; else the first outage, or the middle of the logs."""
    faults = [parse_time(one["at"]) for one in list_errors(whole) if one["at"]]
    faults += [parse_time(one["down"]) for one in whole["impact"]]
    middle = sum(map(parse_time, whole["bundle"]["span"])) / 2
    return min(faults or [one["from"] for one in labels.get("outages", [])] or [middle])
