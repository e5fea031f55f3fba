"""A scenario is a file with SETUP, TRUTH and run(cluster); playing it gives a case."""

import json
import runpy
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from tools.lab.cluster import Cluster
from tools.lab.collectors import LARGEST_SAMPLE_BYTES
from tools.lab.machine import LabError
from tools.lab.setup import Setup
from tools.lab.trees import list_versions
from tools.lab.truth import Truth

SCENARIOS = Path(__file__).parent / "scenarios"


class Scenario(NamedTuple):
    """The content of a scenario's file."""

    name: str
    title: str
    setup: Setup
    truth: Truth
    run: Callable[[Cluster], Iterator[str] | None]  # it may yield the name of a case after each bundle
    prepare: Callable[[Cluster], None] | None = None  # before the first boot

    def with_logs_like(self, system: str) -> Scenario:
        """Return the scenario with the logs of another system. Its new name lets both run at the same time."""
        return self._replace(name=f"{self.name}-{system}", setup=replace(self.setup, logs_like=system))


def load_scenario(name_or_path: str) -> Scenario:
    """Read a file, or the one in any folder of scenarios/ whose name begins so."""
    if Path(name_or_path).is_file():
        path = Path(name_or_path)
    else:
        matches = [path for path in SCENARIOS.rglob("*.py") if path.name.startswith(name_or_path)]
        if len(matches) != 1:
            raise LabError(f"{name_or_path!r} is no file, and begins {len(matches)} names in {SCENARIOS}.")
        (path,) = matches
    names = runpy.run_path(str(path))
    if lacking := [name for name in ("__doc__", "SETUP", "TRUTH", "run") if not names.get(name)]:
        raise LabError(f"{path} lacks {', '.join(lacking)}.")
    return Scenario(
        path.stem,
        names["__doc__"].strip().splitlines()[0],
        names["SETUP"],
        names["TRUTH"],
        names["run"],
        names.get("prepare"),
    )


def play_scenario(scenario: Scenario, cluster: Cluster, out: Path) -> None:
    """Run a scenario on a new cluster, and write its truth and its record beside the bundle."""
    if scenario.prepare:
        scenario.prepare(cluster)
    cluster.start()
    names = scenario.run(cluster)
    if names is None:
        write_case(scenario, cluster, out, since=0)
        return
    since = 0.0
    for name in names:
        (out / name).mkdir(exist_ok=True)
        cluster.bundles = [bundle.replace(out / name / bundle.name) for bundle in cluster.bundles]
        write_case(scenario, cluster, out / name, since)
        cluster.bundles, since = [], time.time()


def write_case(scenario: Scenario, cluster: Cluster, out: Path, since: float) -> None:
    """Write the truth and the record of the last bundle, with the actions and outages from a time on."""
    if not cluster.bundles:
        raise LabError(f"{scenario.name} has not called cluster.collect().")
    names = [bundle.name for bundle in cluster.bundles]
    outages = [
        {"service": one.service, "from": one.began, "until": one.ended}
        for one in cluster.outages
        if one.ended is None or one.ended > since
    ]
    expected = {"bundle": names[0] if len(names) == 1 else names, **scenario.truth.to_json(), "outages": outages}
    (out / "expect.json").write_text(json.dumps(expected, indent=1, ensure_ascii=False) + "\n")
    write_record(scenario.title, cluster, out, since)


def write_record(title: str, cluster: Cluster, out: Path, since: float) -> None:
    """Write the versions, the actions from a time on and the last status, and print where the case is."""
    record = {
        "title": title,
        "versions": {node.name: list_versions(node.tree) for node in cluster.nodes},
        "actions": [f"{one.at:.1f} {one.node or '-'} {one.text}" for one in cluster.journal.actions if one.at >= since],
        "status": cluster.status.splitlines(),
    }
    (out / "record.json").write_text(json.dumps(record, indent=1, ensure_ascii=False) + "\n")
    names = [bundle.name for bundle in cluster.bundles]
    size = sum(bundle.stat().st_size for bundle in cluster.bundles)
    remark = ", too large for a sample" if size >= LARGEST_SAMPLE_BYTES else ""
    print(f"The case is in {out}: {', '.join(names)} ({size // 1000} kB{remark}).", flush=True)


def analyze_case(case: Path) -> int:
    """Print the summary of a case, and write its report beside it. A fault that was found is a success here."""
    names = json.loads((case / "expect.json").read_text())["bundle"]
    bundles = [str(case / name) for name in ([names] if isinstance(names, str) else names)]
    command = [sys.executable, "-m", "pcmklog", "analyze", *bundles, "--output", str(case)]
    status = subprocess.run(command, check=False).returncode
    return 0 if status == 1 else status
