"""A service that is down at the end opens every view."""

import os
from datetime import UTC, datetime

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from pcmklog.report.text import full_text
from tests.support.documents import fold
from tests.support.down_invariants import list_untold_outages, list_untold_true_outages
from tests.support.reconfiguring import calculate, delete, shutdown, start, update
from tests.support.shop import CIB, FAILED, analyze_shop, result, stop, write_shop

BEGIN = int(datetime(2026, 11, 2, 10, tzinfo=UTC).timestamp())
CACHE = [result(20, "n2", "start", "cache"), *stop(301, "n2", "cache")]
RESTART = [*shutdown(300, "n2"), *start(400, "n2"), calculate(425, 0)]
STOPPED = "cache was stopped cleanly, and not started again in these logs."


def list_codes(report):
    return [finding["code"] for finding in report["findings"]]


def test_another_incident_does_not_hide_it(tmp_path):
    noise = [(430 + n / 100, "n1", "CRON[9]: (root) CMD (true)") for n in range(600)]
    report = analyze([write_shop(tmp_path, *FAILED, *CACHE, *noise)])
    for text in (full_text.render(report), render(report, "md"), render(report, "postmortem")):
        assert "cache has been stopped cleanly" in fold(text)[:700].partition("State at the end of the logs")[2]
        assert "cache went down at 10:05:01, and the logs do not show a later start." in fold(text)
    notice = render(report, "html").partition('<div class="row of-state">')[2].partition("</p>")[0]
    assert "<code>cache</code> has been stopped cleanly" in notice
    report["postmortem"]["summary"] = []
    report["postmortem"]["narrative"] |= {"final_state": [], "interruptions": [], "interruptions_summary": []}
    assert list_untold_outages(report)
    assert list_untold_true_outages(report, {"outages": [{"service": "cache", "until": None}]})


def test_an_unknown_error_does_not_bring_the_all_clear_back(tmp_path):
    report = analyze_shop(tmp_path, *CACHE, (50, "n1", "pacemaker-based[60]:  error: The gizmo is askew"))
    assert report["postmortem"]["result"].startswith("A service stopped")
    assert report["verdict"]["sentences"][1].startswith("cache stopped")


@pytest.mark.parametrize(("lines", "is_found"), [([], True), ([result(426, "n2", "probe", "cache", 7)], False)])
def test_a_start_of_the_cluster_without_it_is_an_incident(tmp_path, lines, is_found):
    root = write_shop(tmp_path, *CACHE, *RESTART, *lines)
    os.utime(root / "n2/cib.xml", (BEGIN + 430, BEGIN + 430))
    report = analyze([root])
    assert ("CFG716" in list_codes(report)) == is_found
    assert not is_found or [row["service"] for row in report["impact"]] == ["cache"]


@pytest.mark.parametrize(("operation", "is_found"), [("cib_replace", True), ("cib_delete", False)])
def test_a_replacement_needs_no_logged_command(tmp_path, operation, is_found):
    report = analyze_shop(tmp_path, *update(100, 2, delete("vip"), operation=operation), *stop(100.5, "n1", "vip"))
    assert ("CFG716" in list_codes(report)) == is_found
    assert "removed from the configuration" in " ".join(full_text.render(report).split())


def test_a_rule_on_dates_is_judged_at_the_last_run_on_an_unchanged_input(tmp_path):
    rule = (
        '<constraints><rsc_location id="freeze" rsc="shop"><rule id="r" score="-INFINITY">'
        '<date_expression id="d" operation="gt" start="2026-11-02 10:04:59Z"/></rule></rsc_location></constraints>'
    )
    states = (
        f'<node_state id="{n}" uname="n{n}" in_ccm="true" crmd="online" join="member" expected="member"/>' for n in "12"
    )
    cib = CIB.replace("<constraints/>", rule).replace("</cib>", f"<status>{''.join(states)}</status></cib>")
    cib = cib.replace("<cib ", f'<cib have-quorum="1" execution-date="{BEGIN + 100}" ').replace(
        "<crm_config/>",
        '<crm_config><cluster_property_set id="o"><nvpair id="s" name="stonith-enabled" value="false"/>'
        "</cluster_property_set></crm_config>",
    )
    plan = 300, "n2", "pacemaker-schedulerd[64]:  notice: Actions: Stop       db     (  n1 )  due to node availability"
    lines = calculate(100, 1), plan, calculate(300, 2), *stop(301, "n1", "vip"), *stop(303, "n1", "db")
    report = analyze_shop(tmp_path, *lines, more={"n2/pengine/pe-input-1": cib})
    assert "a rule of location constraint freeze excludes n1 and n2" in report["verdict"]["summary"]
