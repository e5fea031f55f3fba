"""The pictures and tables of the page say nothing that its text contradicts."""

import json

import pytest

from pcmklog.report import render
from pcmklog.report.html.settings import SettingsTable, list_settings_tables, summarize_differences
from tests.support.paths import ROOT, SAMPLES
from tests.support.reports import analyze_briefly, sample_report


@pytest.fixture(scope="module")
def mixed():
    return json.loads((ROOT / "tests/golden/plugin-v0-with-v1.json").read_text("utf-8"))


def test_a_node_that_could_not_join_is_not_drawn_as_well():
    picture = sample_report(SAMPLES / "bundles/plugin-v0-with-v1.tar.bz2")["postmortem"]["incidents"][0]["picture"]
    assert [lane["bars"][-1]["state"] for lane in picture["lanes"] if lane["kind"] == "node"] == ["well", "degraded"]


def test_a_file_with_one_copy_is_not_said_to_be_equal_on_all_nodes():
    tables = [SettingsTable("cib.xml", ("a", "b"), (), ()), SettingsTable("packages", ("a",), (), ())]
    equal, _, rest = summarize_differences(tables).partition("Not compared")
    assert ("cib.xml" in equal, "packages" in equal, "packages" in rest) == (True, False, True)


@pytest.mark.slow
@pytest.mark.parametrize("is_linked", [False, True])
def test_packages_differ_if_the_collector_says_so_but_kept_one_list(tmp_path, is_linked):
    for node in ("oak", "elm", "ash"):
        (tmp_path / node).mkdir()
        (tmp_path / node / "ha-log.txt").write_text(f"Jun  2 12:00:00 {node} crmd[4]: notice: Quorum acquired\n")
        if is_linked:
            (tmp_path / node / "sysinfo.txt").symlink_to("../sysinfo.txt")
    (tmp_path / "sysinfo.txt").write_text("sbd 1.4-1 x86_64\npcs 0.9-1 x86_64\n")
    diff = "--- /r/oak/sysinfo.txt\t2026\n+++ /r/{}/sysinfo.txt\t2026\n@@ -1 +1 @@\n-{} x86_64\n+{} x86_64\n"
    diffs = diff.format("elm", "sbd 1.4-1", "sbd 1.4-2") + diff.format("ash", "pcs 0.9-1", "pcs 0.9-3")
    (tmp_path / "analysis.txt").write_text(f"Diff sysinfo.txt...\n{diffs}\nDiff cib.xml... OK\n")
    report = analyze_briefly([tmp_path], jobs=1)
    assert {row["path"]: row["values"] for row in report["settings"] if row["differs"]} == {
        "sbd": {"oak": "1.4-1", "elm": "1.4-2", "ash": "1.4-1"},
        "pcs": {"oak": "0.9-1", "elm": "0.9-1", "ash": "0.9-3"},
    }
    assert summarize_differences(list_settings_tables(report)).startswith("2 values not the same")


@pytest.mark.slow
def test_a_total_of_two_parts_of_the_page_names_both():
    page = render(sample_report(SAMPLES / "ordering/late-database.tar.xz"), "html")
    assert "Planned work and interruptions</th>" in page
