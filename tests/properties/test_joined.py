"""Samples that are joined into one long log of one cluster keep the incidents that each has alone."""

from datetime import UTC, datetime
from functools import cache
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from typing import NamedTuple

import pytest

from pcmklog.pipeline import examine
from tests.properties.stamps import read_stamp, shift_stamps
from tests.properties.variations import read_files, write_files
from tests.support.paths import SAMPLES
from tests.support.selection import list_optional

pytestmark = pytest.mark.slow

BEGIN = int(datetime(2026, 11, 22, 6, tzinfo=UTC).timestamp())
NODES = {"alpha": "pcmk-1", "beta": "pcmk-2", "gamma": "pcmk-3"}
# Only after an orderly stop of all nodes can another sample follow, for each begins with a startup.
ENDS_STOPPED = ("partition.tar.bz2", "partition.tar.bz2", "healthy.tar.gz")
ENDS_BROKEN = ("killed-and-fenced.tar.gz", "exec-failed.tar.bz2")
PAUSES_S = (5, 40, 200, 900, 90_000)


class Sample(NamedTuple):
    """The syslog of each node, and the times of the first and the last line."""

    logs: dict[str, bytes]
    first: int
    last: int


@cache
def load_sample(name):
    logs = {}
    for path, data in read_files([SAMPLES / "bundles" / f"corosync3-{name}"]).items():
        if Path(path).name.startswith("syslog"):
            node, text = path.split("/")[1], data
            for old, new in NODES.items():
                text = text.replace(old.encode(), new.encode())
            logs[NODES.get(node, node)] = text
    times = [int(at) for data in logs.values() for line in data.splitlines() if (at := read_stamp(line, BEGIN))]
    return Sample(logs, min(times), max(times))


def describe_incidents(starts):
    """Join samples, given as pairs of a name and a new first time, and return the incidents in order of time."""
    files = {}
    for age, (name, start) in enumerate(reversed(starts)):
        sample = load_sample(name)
        for node, data in sample.logs.items():
            path = f"{node}/var/log/syslog{f'.{age}' if age else ''}"
            files[path] = shift_stamps(data, sample.first, start - sample.first, UTC)
    with TemporaryDirectory() as folder:
        done = examine([write_files(files, Path(folder), starts[-1][1] + 3600)], jobs=1)
    by_id = {one.id: one for one in done.findings}

    def describe(incident):
        start = max(start for _, start in starts if start <= incident.began)
        findings = [by_id[name] for name in incident.findings if by_id[name].severity != "info"]
        return {
            "times": (round(incident.began - start), round(incident.ended - start)),
            "root and headline": (by_id[incident.root].code, by_id[incident.headline].code),
            "findings": sorted((one.code, one.node or "", *(by_id[n].code for n in one.caused_by)) for one in findings),
            "nodes": incident.nodes,
            "outages": [(row.resource, row.source) for row in incident.outages],
            "is open": incident.is_open,
        }

    return [*map(describe, sorted((one for one in done.incidents if one.began), key=lambda one: one.began))]


@cache
def describe_alone(name):
    return describe_incidents([(name, BEGIN)])


@pytest.mark.parametrize("seed", [0, 1, *list_optional(2, 3)])
def test_joined_samples_keep_their_incidents(seed):
    random, at, starts = Random(seed), BEGIN, []
    for name in (*random.sample(ENDS_STOPPED, len(ENDS_STOPPED)), ENDS_BROKEN[seed % len(ENDS_BROKEN)]):
        starts.append((name, at))
        at += load_sample(name).last - load_sample(name).first + random.choice(PAUSES_S)
    alone = [incident for name, _ in starts for incident in describe_alone(name)]
    assert len(alone) >= len(starts)
    assert describe_incidents(starts) == alone
