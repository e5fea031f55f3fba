"""A post-mortem's timeline merges a command on several nodes, leaves out unrelated rows, and obeys `Keep entry`."""

import pytest

from pcmklog import analyze, pipeline
from pcmklog.query.notes.parse import parse_notes
from pcmklog.report import render
from pcmklog.report.parts.events import KeyedEvent, select_shown_rows
from tests.support.diagnosis import BOUND, CIB, line, start
from tests.support.row_invariants import list_missing_rows

SUDO = "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/"
MERGED, UNRELATED = "systemctl enable widgetd", "crm resource cleanup cache"
UNCERTAIN = "crm resource stop cache"


@pytest.fixture(scope="module")
def done(tmp_path_factory):
    folder = tmp_path_factory.mktemp("rows")
    logs = {
        "n1": [line(1193, SUDO + MERGED, "n1")],
        "n2": [
            line(1194, SUDO + MERGED),
            line(1195, SUDO + UNRELATED),
            line(1196, SUDO + UNCERTAIN),
            *start(1197, "error", BOUND),
        ],
    }
    for node, lines in logs.items():
        filler = [line(second, f"cron[{second}]: job ran", node) for second in range(1200, 3500, 10)]
        (folder / node).mkdir()
        (folder / node / "messages").write_text("".join(sorted([*lines, *filler], key=lambda text: text[:19])))
    cache = '<primitive id="cache" class="systemd" type="memcached"/></resources>'
    (folder / "n2/cib.xml").write_text(CIB.replace("</resources>", cache))
    return pipeline.explain(pipeline.examine([folder], jobs=1))


def conclude(done, notes=""):
    report = analyze.build_report(done._replace(notes=parse_notes(notes)) if notes else done, page=False)
    assert report.get("case_notes", {}).get("warnings", []) == []
    return report


def split_postmortem(done, notes=""):
    """Return the rows of the timeline, and all other lines."""
    lines = render(conclude(done, notes), "postmortem").splitlines()
    return [text for text in lines if text.startswith("| 10:")], [text for text in lines if not text.startswith("|")]


def select_rows(rows, command):
    return [row for row in rows if command in row]


def test_a_command_on_two_nodes_has_one_row_with_both_citations(done):
    (row,) = select_rows(split_postmortem(done)[0], MERGED)
    for part in ("`n1`", "`n2`", "n1/messages:1", "n2/messages:1", "10:19:53 and 10:19:54"):
        assert part in row


def test_a_cleanup_of_another_resource_is_left_out_but_a_possible_cause_stays(done):
    rows, _ = split_postmortem(done)
    assert (len(select_rows(rows, UNRELATED)), len(select_rows(rows, UNCERTAIN))) == (0, 1)


def test_every_row_begins_with_a_capital_letter(done):
    rows, _ = split_postmortem(done)
    assert select_rows(rows, "Resource `shop` failed to start")
    assert all(row.split(" | ")[2].lstrip("*")[0].isupper() for row in rows)


@pytest.mark.parametrize("key", ["n1/messages:1", "n2/messages:1"])
def test_each_citation_is_a_key_of_a_merged_row(done, key):
    assert not select_rows(split_postmortem(done, f"Hide entry: {key}")[0], MERGED)
    rows, _ = split_postmortem(done, f"Reword entry: {key} The unit was enabled.")
    assert (len(select_rows(rows, MERGED)), len(select_rows(rows, "The unit was enabled."))) == (0, 1)


def test_runs_that_notes_reword_differently_keep_their_own_rows(done):
    rows, _ = split_postmortem(done, "Reword entry: n1/messages:1 On one.\nReword entry: n2/messages:1 On two.")
    assert [len(select_rows(rows, text)) for text in ("On one.", "On two.")] == [1, 1]


def test_a_row_that_is_left_out_can_be_hidden_without_a_warning(done):
    (incident,) = conclude(done, "Hide entry: n2/messages:2")["postmortem"]["incidents"]
    assert [row["line"]["line"] for row in incident["narrative"]["timeline"] if row.get("is_hidden")] == [2]


@pytest.mark.parametrize(
    "notes", ["Reword entry: {} A cleanup.", "Timeline: {} A cleanup.", "Evidence: {}", "Keep entry: {}"]
)
def test_notes_bring_back_a_row_that_is_left_out(done, notes):
    rows, _ = split_postmortem(done, notes.format("n2/messages:2"))
    assert len(select_rows(rows, "cleanup")) == 1


def test_keep_entry_removes_the_other_rows_and_no_sentence(done):
    (_, before), (rows, after) = split_postmortem(done), split_postmortem(done, "Keep entry: n2/messages:3")
    assert rows == select_rows(rows, UNCERTAIN) != []
    assert set(before) <= set(after)


def test_keep_entry_leaves_a_merged_row_and_the_rows_of_the_author(done):
    rows, _ = split_postmortem(done, "Keep entry: n2/messages:1\nTimeline: 10:30 The customer called.")
    assert (len(rows), len(select_rows(rows, MERGED)), len(select_rows(rows, "customer called"))) == (2, 1, 1)


def test_the_remark_about_a_gap_counts_the_omitted_rows():
    events = [{}, {"is_omitted": True, "left_out_before": 5}, {"is_omitted": True, "count": 2}, {}]
    shown = select_shown_rows([KeyedEvent("", event) for event in events])
    assert [row.event.get("left_out_before") for row in shown] == [None, 8]


def test_the_invariant_notices_an_omitted_failure(done):
    report = conclude(done)
    assert [*list_missing_rows(report)] == []
    for row in report["postmortem"]["incidents"][0]["narrative"]["timeline"]:
        row["is_omitted"] = row["is_fault"]
    assert [*list_missing_rows(report)]
