"""`watch` and `analyze --local` give the same diagnosis for the tree of one node of the lab."""

import os
from collections.abc import Sequence
from pathlib import Path

import pytest

from pcmklog import pipeline
from pcmklog.bundle.machine import select_machine_files
from pcmklog.cli.watch.analysis import DetectedIncident
from pcmklog.cli.watch.history import IncidentEvent, IncidentHistory
from pcmklog.cli.watch.loop import Watcher
from pcmklog.cli.watch.notify import format_text
from pcmklog.cli.watch.sources import open_sources
from pcmklog.report.data.incidents import build_incident_row
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.plain import PlainNarrative
from tests.support.paths import SAMPLES, unpack_sample


class EventCollector:
    """Keeps the events of the first analysis, and then ends the watch as Ctrl-C does."""

    def __init__(self) -> None:
        self.events: list[IncidentEvent] = []

    def announce_start(self, names: Sequence[str], before: Sequence[DetectedIncident]) -> None:
        assert names
        assert not before

    def report(self, event: IncidentEvent) -> bool:
        self.events.append(event)
        return True

    def warn(self, sentence: str) -> None:
        pytest.fail(sentence)

    def tick(self) -> None:
        raise KeyboardInterrupt


def unpack_machine(case: str, node: str, folder: Path) -> Path:
    """Unpack a case, and return the tree of a node as the root of a machine."""
    unpack_sample(next((SAMPLES / "lab" / case).glob("*.tar.xz")), folder)
    (root,) = folder.glob(f"*/{node}")
    (root / "usr/bin").mkdir(parents=True, exist_ok=True)
    return root


def rotate_twice(log: Path, words: str) -> None:
    """Rotate a log after its last line with the words, and again one line later."""
    lines, mtime = log.read_text().splitlines(keepends=True), log.stat().st_mtime
    cut = max(number for number, line in enumerate(lines, 1) if words in line)
    for age, part in enumerate((lines[cut + 1 :], lines[cut : cut + 1], lines[:cut])):
        path = log.with_suffix(f".{age}") if age else log
        path.write_text("".join(part))
        os.utime(path, (mtime - age, mtime - age))


def watch_machine(root: Path) -> list[IncidentEvent]:
    """Return what a watch reports of a machine's past."""
    collector = EventCollector()
    config = open_sources([], collector.warn, root)
    config.since, config.options = 0.0, {"jobs": 1}
    with pytest.raises(KeyboardInterrupt):
        Watcher(config, IncidentHistory(), collector).run()
    return collector.events


@pytest.mark.slow
@pytest.mark.parametrize(
    ("case", "node", "rotated_after", "named"),
    [
        ("service_start/port_taken_in_root_shell", "web-b", "Started apache2", "apache2.service"),
        ("network/firewall_at_boot", "mq-c", "name=nftables", "nftables"),
        ("shutdown/order_not_symmetrical", "dms-a", "", "symmetrical=false"),
    ],
)
def test_watch_gives_the_diagnosis_of_analyze(
    tmp_path: Path, case: str, node: str, rotated_after: str, named: str
) -> None:
    root = unpack_machine(case, node, tmp_path)
    if rotated_after:
        rotate_twice(root / "var/log/syslog", rotated_after)
    event, *updates = watch_machine(root)
    assert all(update.what == "update" and update.losses for update in updates)  # a fencing that the title omits
    done = pipeline.explain(pipeline.examine([root], jobs=1))
    (report,) = done.reports or ()
    row, text = build_incident_row(PlainNarrative(IncidentContext(done.store, report))), format_text(event)
    assert row["diagnosis"]
    watched, analysed = (
        [(statement["grade"], statement["text"]) for statement in diagnosis["statements"]]
        for diagnosis in (event.details["diagnosis"], row["diagnosis"])
    )
    assert watched == analysed
    assert (event.details["title"], event.details["brief"]) == (row["sentence"], row["brief"])
    assert (event.details["sentences"], event.details["next"]) == (row["sentences"], row["diagnosis"]["fix"])
    assert (event.details["grade"], event.details["read"]) == (report.grade, "all files")
    assert event.details["open_question"] == report.open_question
    assert named in text
    assert ("Cause:" if report.grade == "cause" else "What happened:") in text
    assert ("The cause was not found." in text) == (report.grade != "cause")


def test_the_newest_files_that_fit_are_selected_without_a_gap(tmp_path: Path) -> None:
    megabytes = {"syslog": 1, "syslog.1": 5, "syslog.2": 1, "pacemaker.log": 1, "pacemaker.log-20261101.gz": 1}
    (tmp_path / "var/log").mkdir(parents=True)
    for age, (name, size) in enumerate(megabytes.items()):
        (path := tmp_path / "var/log" / name).write_bytes(bytes(size << 20))
        os.utime(path, (100 - age, 100 - age))
    files, is_complete = select_machine_files(tmp_path, 4 << 20)
    assert ([file.name for file in files], is_complete) == (["var/log/pacemaker.log", "var/log/syslog"], False)
    assert select_machine_files(tmp_path, 64 << 20)[1]
