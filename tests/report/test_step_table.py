"""The step table: its rows and marks on recordings of each stack, its columns, and its views."""

import pytest

from pcmklog.incidents.sequences.faults import map_faults
from pcmklog.model import Finding
from pcmklog.report import render
from pcmklog.report.data.step_table.column import Cell, Column, Mark, Title, Urgency
from pcmklog.report.data.step_table.marks import _add_mark
from pcmklog.report.data.step_table.selection import list_overview
from pcmklog.report.data.step_table.tables import StepTables
from pcmklog.report.narrative.prose import spell
from pcmklog.state.sequences.record import SequenceRecord, Step, list_sequences
from tests.support.logs import COROSYNC_START, COROSYNC_STOP, corosync, loaded, pacemaker_start, pacemaker_stop, text
from tests.support.reports import SAMPLES, list_missing_citations, sample_report
from tests.support.step_tables import read_heads, read_rows

MIXED = "bundles/plugin-v0-with-v1.tar.bz2"
NO_INCIDENTS = {"postmortem": {"incidents": [], "other_incidents": []}}
NODES = [f"node{number}" for number in range(1, 17)]


def get_table(sample):
    return sample_report(SAMPLES / sample)["postmortem"]["incidents"][0]["step_table"]


def list_places(table):
    return [f"{line['node']}:{line['line']}" for line in table["lines"]]


def test_a_failed_fork_is_compared_with_a_startup_that_only_got_further():
    table = get_table("old_stacks/fork-failed.tar.bz2")
    assert read_heads(table) == ["node1 (s1)", "node2 (s2)"]
    assert read_rows(table) == {
        "Corosync started": ["07:30:33", "07:30:36"],
        "Plugin loaded": ["+1 s, ver: 0", "+0 s, ver: 0"],
        "> Daemons forked": ["6 by Corosync", "✗ 3 of 6 by Corosync, and a fork by corosync failed"],
        "Joined the cluster": ["+23 s", "not reached"],
        "Quorum gained": ["not by +23 s", "not reached"],
    }
    assert list_places(table) == ["node2:52"]
    assert spell(table["remarks"][0]).startswith("cib and stonith-ng ended during this startup")


def test_different_plugin_versions_are_marked_and_both_settings_are_quoted():
    table = get_table(MIXED)
    assert read_rows(table) == {
        "Corosync started": ["07:40:46", "07:41:23"],
        "> Plugin loaded": ["+0 s, ver: 0", "✗ +0 s, ver: 1"],
        "pacemakerd started": ["not used", "+2 s"],
        "Daemons forked": ["6 by Corosync", "6 by pacemakerd"],
        "Joined the cluster": ["+22 s", "✗ not by +89 s"],
        "Quorum gained": ["+37 s", "+2 s"],
    }
    assert [line["text"].strip() for line in table["lines"]] == ["ver: 0", "ver: 1"]


def test_the_first_difference_of_a_shutdown_is_the_earliest_fault_and_not_the_top_one():
    table = get_table("bundles/plugin-v1-stop-refused.tar.bz2")
    assert read_rows(table) == {
        "Pacemaker asked to stop": ["07:21:14", "07:21:20"],
        "Resources stopped": ["+0 s", "+0 s"],
        "Daemons stopped": ["✗ 5 of 6, and cib exited with status 1", "6"],
        "Pacemaker stopped": ["+0 s", "+0 s"],
        "> Corosync asked to stop": ["✗ -41 s, refused while Pacemaker ran", "+1 s"],
        "Corosync stopped": ["✗ +0 s, before Pacemaker had stopped", "+1 s"],
    }
    assert list_places(table) == ["node1:203"]


def test_a_late_unit_is_shown_in_the_boots_before_and_after_the_race():
    table = get_table("ordering/late-database.tar.xz")
    rows = read_rows(table)
    assert read_heads(table) == ["app2, before (s4)", "app2 (s6)", "app2, after (s8)"]
    assert rows["> mariadb.service ready"] == ["-10 s", "✗ +32 s, too late", "+31 s"]
    assert rows["Start of api began"] == ["+11 s", "+12 s", "+38 s"]
    assert rows["Start of api ended"] == ["+14 s", "✗ +14 s, failed", "+41 s"]


def test_a_refused_second_start_marks_a_startup_that_was_complete():
    rows = read_rows(get_table("old_stacks/pacemakerd-beside-v0.tar.gz"))
    assert any("refused because the plugin runs Pacemaker" in cell for cell in rows["> pacemakerd started"])


def test_a_stop_that_cman_refused_has_a_table_although_no_shutdown_began():
    table = get_table("rules/ORD102/bad-cman")
    assert read_heads(table) == ["node1"]
    assert read_rows(table)["> Corosync asked to stop"] == ["✗ +0 s, refused while Pacemaker ran"]


def test_a_start_that_no_daemon_logged_is_a_column_of_its_own():
    rows = read_rows(get_table("daemons/corosync-emptied.tar.xz"))
    assert rows["> Corosync started"] == ["+0 s", "✗ did not start"]
    assert rows["Joined the cluster"] == ["+21 s", "not reached"]


def test_a_stop_that_timed_out_is_the_first_difference_and_its_resource_does_not_count_as_stopped():
    rows = read_rows(get_table("ordering/stop-hangs.tar.xz"))
    assert rows["> Stop of ingest ended"] == ["+2 s", "✗ +31 s, timed out", "+2 s"]
    assert rows["Resources stopped"] == ["+3 s", "0 of 2", "+3 s"]
    assert rows["Stop of haproxy.service"] == ["+0 s", "+0 s, while ingest was running", "+3 s"]


def test_a_stop_that_never_ended_has_a_row_although_systemd_completed_the_shutdown():
    (bundle,) = (SAMPLES / "lab/shutdown/unit_stop_timeout").glob("*.tar*")
    assert read_rows(get_table(bundle))["> Stop of ledger ended"] == ["✗ not by +33 s"]


@pytest.mark.parametrize(("began", "step"), [(0, "crmd ended"), (4, "Corosync ended")])
def test_a_stalled_shutdown_is_blamed_on_corosync_only_if_pacemaker_had_stopped(began, step):
    times = {"stopping crmd": 0, "crmd ended": 3, "Pacemaker stopped": 4, "Corosync ended": 20}
    steps = tuple(Step(name, "", None, at, 3, at, 0, "") for name, at in times.items())
    shutdown = SequenceRecord(1, "a", "shutdown", "corosync", 0, 20, "complete", "", None, None, None, steps=steps)
    (fault,) = map_faults([shutdown], [Finding("a", "", at=began, code="ORD108", severity="error")])[1]
    assert fault.step == step


def test_the_page_links_each_cell_to_a_line_that_it_has_and_the_customer_gets_no_ids():
    report = sample_report(SAMPLES / MIXED)
    page, postmortem = render(report, "html"), render(report, "postmortem")
    assert '<a class="step" href="#log" data-place="' in page
    assert not list_missing_citations(page)
    assert "| Step | node1 | node2 |" in postmortem
    assert "| \\> | Plugin loaded | +0 s, ver: 0 | **✗ +0 s, ver: 1** |" in postmortem


def write_node(node):
    """Return the logs of a node that was restarted twice.  The last node's Corosync then dies 20 times in a row."""
    starts, stops = [NODES.index(node) + 200 * turn for turn in range(3)], [100, 300]
    lines = [line for turn, at in enumerate(starts) for line in corosync(at, COROSYNC_START, node, 40 + turn)]
    lines += (line for turn, at in enumerate(stops) for line in corosync(at + 1, COROSYNC_STOP, node, 40 + turn))
    pacemaker = [line for at in starts for line in pacemaker_start(at + 2, node=node)]
    pacemaker += (line for at in stops for line in pacemaker_stop(at, node))
    if node == NODES[-1]:
        crash = [COROSYNC_START[0], (0.1, "[MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445.")]
        lines += corosync(501, COROSYNC_STOP, node, 42)
        lines += (line for turn in range(20) for line in corosync(600 + 10 * turn, crash, node, 100 + turn))
        pacemaker += pacemaker_stop(500, node)
    return {f"{node}/corosync.log": text(lines), f"{node}/pacemaker.log": text(pacemaker)}


@pytest.fixture(scope="module")
def many(tmp_path_factory):
    files = {name: content for node in NODES for name, content in write_node(node).items()}
    return StepTables(loaded(tmp_path_factory.mktemp("many"), files), [])


def test_the_latest_startups_of_many_healthy_nodes_share_a_column(many):
    healthy = [sequence for sequence in list_sequences(many.store) if not many.is_faulty(sequence)]
    (table,) = list_overview(many, NO_INCIDENTS, healthy)
    rows = read_rows(table)
    assert read_heads(table)[1:] == ["15 other startups"]
    assert rows["Corosync started"] == ["10:06:40", "10:06:41 to 10:06:55"]
    assert rows["Joined the cluster"] == ["+22 s", "+22 s"]


def test_a_restart_loop_is_one_table_with_one_column_for_the_further_attempts(many):
    (table,) = list_overview(many, NO_INCIDENTS, list_sequences(many.store))
    before, first, others = read_heads(table)
    assert (before.split(" (")[0], first.split(" (")[0]) == ("node16, before", "node16")
    assert others == "19 other startups of node16"
    assert read_rows(table)["> corosync ended"] == ["", *["✗ +0 s, exited with status 8"] * 2]


def test_a_fault_comes_before_a_side_effect_of_the_same_second():
    effect, fault = Cell(mark=Mark(Urgency.SIDE_EFFECT, 10.0)), Cell()
    for cell in (effect, fault):
        _add_mark(cell, Finding("n1", "failed"), 10.0)
    cells = {Title("Daemons stopped"): effect, Title("Corosync asked to stop"): fault}
    column = Column(store=None, sequence=None, cells=cells)
    assert [title for title, _ in column.list_marked()] == [Title("Corosync asked to stop"), Title("Daemons stopped")]
