"""A process has one start, one parent and one end in the timeline, the tree, the charts, the steps and the text."""

import re
from datetime import datetime
from functools import cache
from typing import NamedTuple

import pytest

from pcmklog.analyze import build_report
from pcmklog.query.sequences.answer import ask_sequences
from pcmklog.query.sequences.views import render_sequences
from pcmklog.report.sequences.process_tree import build_process_trees, describe_exit
from pcmklog.timeline.build import read_timeline
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once

FORK_FAILS, PLUGIN_FORKS = "daemons/pacemakerd-fork-fails.tar.bz2", "bundles/plugin-v0-with-v1.tar.bz2"
STACKS = {
    PLUGIN_FORKS: "plugin-v0",
    "bundles/plugin-v0-child-killed.tar.bz2": "plugin-v0",
    "old_stacks/fork-failed.tar.bz2": "plugin-v0",
    FORK_FAILS: "plugin-v1",
    "bundles/plugin-v1-stop-refused.tar.bz2": "plugin-v1",
    "bundles/cman-leave-refused.tar.gz": "cman",
    "old_stacks/beside-cman.tar.bz2": "cman",
    "bundles/corosync2-stopped-under-pacemaker.tar.gz": "corosync",
    "bundles/corosync3-exec-failed.tar.bz2": "corosync",
    "bundles/corosync3-killed-and-fenced.tar.gz": "corosync",
    "daemons/cib-read-only.tar.xz": "corosync",
}
HOW_OF_ENTRY = {
    "daemon-exited": {"exited"},
    "daemon-killed": {"killed"},
    "daemon-vanished": {"killed"},
    "daemon-failed": {"exited", "killed"},
}
HOW_OF_BAR = {"Exited": "exited", "Killed": "killed", "Terminated": "killed"}
HOW_OF_FINDING = {"FRK203": "killed", "FRK204": "exited"}
SAME_MOMENT_S = 1.0
each_sample = pytest.mark.parametrize("sample", STACKS)


class Views(NamedTuple):
    report: dict
    entries: tuple
    findings: list
    texts: dict


@cache
def read_views(sample):
    done = examine_once(SAMPLES / sample)
    report = build_report(done)
    names = [sequence["id"] for sequence in report["sequences"]]
    texts = {name: render_sequences(ask_sequences(done, report, name), width=500) for name in names}
    return Views(report, read_timeline(done.store), [*done.findings], texts)


def to_seconds(text):
    return datetime.fromisoformat(text).timestamp()


def is_at(text, seconds):
    return text is not None and abs(to_seconds(text) - seconds) < SAME_MOMENT_S


def select_processes(report, **values):
    return [row for row in report["processes"] if all(row[key] == value for key, value in values.items())]


def walk_tree(branches, parent=None):
    for branch in branches:
        yield branch, parent
        yield from walk_tree(branch.children, branch)


def name_process(row):
    return row["daemon"] if row["pid"] is None else f"{row['daemon']}[{row['pid']}]"


def list_daemon_rows(report, name):
    (chart,) = (row["chart"] for row in report["sequence_charts"] if row["id"] == name)
    rows = chart["lanes"][0]["rows"] if chart else []
    return [row for row in rows if row["kind"] == "daemon"]


def read_title(row):
    return "".join(part if isinstance(part, str) else part["text"] for part in row["title"])


def read_printed_tree(text):
    return text.partition("Who forked whom\n")[2].splitlines()


def test_daemons_that_exited_after_a_failed_fork_are_not_shown_as_running():
    assert read_printed_tree(read_views(FORK_FAILS).texts["s2"]) == [
        "  corosync[36]: running at the end of the log",
        "  pacemakerd[46]: killed by signal 6 at 07:31:26",
        "    cib[49]: running at the end of the log",
        "    stonith-ng[50]: exited at 07:31:27",
        "    lrmd[51]: running at the end of the log",
        "    attrd[52]: exited at 07:31:26",
        "    pengine[53]: running at the end of the log",
    ]


def test_daemons_that_were_forked_in_one_second_keep_the_order_of_the_log():
    views = read_views(PLUGIN_FORKS)
    forked = ["cib[41]", "stonith-ng[42]", "lrmd[43]", "attrd[44]", "pengine[45]", "crmd[46]"]
    assert [line.split(":")[0].strip() for line in read_printed_tree(views.texts["s1"])[1:]] == forked
    assert [*map(read_title, list_daemon_rows(views.report, "s1"))] == [name.split("[")[0] for name in forked]


@each_sample
def test_the_timeline_and_the_tree_have_the_same_unexpected_ends(sample):
    report, entries, _, _ = read_views(sample)
    assert STACKS[sample] in {node["stack"] for node in report["nodes"]}
    shown = []
    for entry in (entry for entry in entries if entry.kind in HOW_OF_ENTRY):
        same = select_processes(report, node=entry.node, daemon=entry.details.program, pid=entry.details.pid)
        (process,) = (row for row in same if is_at(row["ended"], entry.ts))
        assert process["how"] in HOW_OF_ENTRY[entry.kind]
        assert entry.details.status in (None, process["status"])
        assert entry.details.signal in (None, process["signal"])
        shown.append(process["id"])
    assert sorted(shown) == sorted(row["id"] for row in report["processes"] if row["how"] in ("exited", "killed"))


@each_sample
def test_the_text_has_the_parents_and_ends_of_the_tree(sample):
    report, _, _, texts = read_views(sample)
    trees = {tree.node: tree for tree in build_process_trees(report, most=len(report["processes"]))}
    for sequence in report["sequences"]:
        known = {
            (parent and name_process(parent.process), name_process(branch.process), end)
            for branch, parent in walk_tree(trees[sequence["node"]].branches)
            for end in (branch.end, describe_exit(branch.process))  # a sequence may have only the first run of a loop
        }
        printed, parent = set(), None
        for indent, name, end in re.findall(
            r"(?m)^( +)(\S+?)(?: \(adopted\))?: (.*)", "\n".join(read_printed_tree(texts[sequence["id"]]))
        ):
            is_child = len(indent) > 2
            printed.add((parent if is_child else None, name, end))
            parent = parent if is_child else name
        assert printed
        assert printed <= known


@each_sample
def test_each_step_has_the_pid_of_its_process_and_a_fork_has_its_parent(sample):
    report = read_views(sample).report
    daemons = {row["id"]: row["daemon"] for row in report["processes"]}
    for sequence in report["sequences"]:
        for step in (step for step in sequence["steps"] if step["pid"] is not None):
            same = select_processes(report, node=sequence["node"], pid=step["pid"])
            assert not same or step["process"] in {row["daemon"] for row in same}
            if step["step"].startswith("forked "):
                (child,) = (row for row in same if is_at(row["began"], to_seconds(step["at"])))
                assert (child["daemon"], daemons[child["parent"]]) == (step["process"], step["daemon"])


@each_sample
def test_the_charts_draw_the_ends_of_the_tree(sample):
    report = read_views(sample).report
    for sequence in report["sequences"]:
        for row in list_daemon_rows(report, sequence["id"]):
            processes = select_processes(report, node=sequence["node"], daemon=read_title(row))
            assert processes
            for bar in (bar for bar in row["bars"] if bar["labels"]):
                word = str(bar["labels"][0][0]).split()[0]
                began, ended = to_seconds(bar["began"]), to_seconds(bar["ended"])
                if word in HOW_OF_BAR:
                    assert any(one["how"] == HOW_OF_BAR[word] and is_at(one["ended"], began) for one in processes)
                elif bar["kind"] == "running":
                    assert any(
                        one["ended"] is None or ended < to_seconds(one["ended"]) + SAME_MOMENT_S for one in processes
                    )


@each_sample
def test_a_process_that_a_finding_calls_dead_has_that_end_in_the_tree(sample):
    report, _, findings, _ = read_views(sample)
    for finding in (finding for finding in findings if finding.code in HOW_OF_FINDING):
        subject = finding.title.partition(" on ")[0]
        for daemon, pid in re.findall(r"([\w-]+)\[(\d+)\]", subject):
            processes = select_processes(report, node=finding.node, daemon=daemon, pid=int(pid))
            assert HOW_OF_FINDING[finding.code] in {row["how"] for row in processes}, finding.title
