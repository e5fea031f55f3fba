"""The summary's table of the startup or shutdown that went wrong."""

import re
from datetime import datetime
from pathlib import Path

import pytest

from pcmklog.incidents.sequences.faults import map_faults
from pcmklog.model import Finding
from pcmklog.report.data.sequences import build_fault_row
from pcmklog.report.sequences.comparison import compare_with_good
from pcmklog.report.text import full_text
from pcmklog.state.sequences.record import SequenceRecord, Step
from tests.support.reports import sample_report

BUNDLES = Path(__file__).parents[2] / "sample_logs" / "bundles"
AT = "2026-11-22T07:00:{:02}.100Z"
BEGAN = datetime.fromisoformat(AT.format(0)).timestamp()


def read_table(name, width=80):
    screen = full_text.render(sample_report(next(BUNDLES.glob(f"{name}*"))), width=width)
    found = re.search(r"(?m)^The (startup|shutdown), step by\s+step(\n  +\S.*)+", screen)
    return [re.split(r"  +", line.strip()) for line in found[0].splitlines()] if found else []


def mark_steps(steps, *findings, missing=()):
    sequence = {"id": "s1", "node": "a", "kind": "startup", "stack": "corosync", "outcome": "incomplete"}
    sequence |= {"began": AT.format(0), "ended": AT.format(30)}
    sequence["steps"] = [{"step": step, "at": AT.format(at)} for step, at in steps.items()]
    sequence["deviations"] = [{"kind": "missing", "step": step} for step in missing]
    observed = tuple(Step(step, "", None, BEGAN + at, 3, BEGAN + at, 0, "") for step, at in steps.items())
    record = SequenceRecord(1, "a", "startup", "corosync", BEGAN, BEGAN + 30, "incomplete", "", None, None, None)
    found = [Finding("a", "", BEGAN + at, id="f1", severity="error", code=code) for code, at in findings]
    faults = map_faults([record._replace(steps=observed)], found).get(1, ())
    sequence["faults"] = [build_fault_row(fault, None) for fault in faults]
    table = compare_with_good({"sequences": [sequence]}, "s1", None)
    return [(step, cell.words) for step, (cell,) in table.rows if cell.mood == "bad"]


def test_a_plugin_mismatch_shows_the_startup_and_not_the_shutdown_that_hung_later():
    assert read_table("plugin-v0-with-v1")[:4] == [
        ["The startup, step by step"],
        ["Step", "node1 (s1)", "node2 (s3)"],
        ["Corosync started", "07:40:46", "07:41:23"],
        [">", "Plugin loaded", "+0 s, ver: 0", "✗ +0 s, ver: 1"],
    ]


@pytest.mark.parametrize("width", [30, 50])
def test_a_narrow_screen_keeps_the_step_that_failed(width):
    words = " ".join(cell for row in read_table("plugin-v0-with-v1", width) for cell in row)
    assert re.search("Joined the.*✗ not by.* \\+89 s", words)


@pytest.mark.parametrize("name", ["corosync3-killed-and-fenced", "plugin-v0-child-killed", "corosync3-healthy"])
def test_a_fault_of_a_running_node_has_no_table(name):
    assert not read_table(name)


def test_a_missing_line_is_no_fault_without_a_finding():
    assert not mark_steps({"Corosync started": 0}, missing=["joined"])
    assert not mark_steps({"Corosync started": 0}, ("FRK201", 50))
    assert mark_steps({"Corosync started": 0}, ("ORD107", 2), missing=["joined"]) == [("joined", "not reached")]


def test_pacemakerd_that_waited_for_corosync_stands_where_it_was_started():
    marked = mark_steps({"Corosync ready": 10, "pacemakerd started": 12}, ("ORD103", 0))
    assert marked == [("pacemakerd started", "too early"), ("Corosync ready", "too late")]
