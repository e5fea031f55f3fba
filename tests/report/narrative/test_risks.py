"""The part "Still at risk", and the bars that belong to the final state."""

import pytest

from pcmklog.report import render
from tests.support.documents import cut_section, read_postmortem
from tests.support.paths import corpus_folder
from tests.support.reports import sample_report
from tests.support.shop import CIB, FAILED, LOST, QUIET, analyze_shop, result, start_shop, stop
from tests.support.timelines import sudo

BAR = "pacemaker-schedulerd[64]:  warning: db cannot run on n1 due to reaching migration threshold (clean up resource to allow again)"  # noqa: E501
FAILED_START = [*FAILED[:5], result(108, "n1", "start", "db", 1), (108.5, "n2", BAR), *stop(109, "n1", "db")]
FAILOVER = [*FAILED_START, *start_shop(112, "n2")]
NO_FENCING = '<nvpair id="s" name="stonith-enabled" value="false"/>'
BARRED = "db cannot run on n1 until the recorded failure is cleared or expires."


def analyze(folder, *lines, **options):
    return analyze_shop(folder, *QUIET, *lines, **options)


def read_part(folder, heading, *lines, **options):
    return cut_section(render(analyze(folder, *lines, **options), "text"), heading)


def test_a_bar_remains_a_risk_after_the_service_has_recovered(tmp_path):
    report = analyze(tmp_path, *FAILOVER)
    assert BARRED in read_postmortem(report).partition("Still at risk:")[2]
    assert not report["postmortem"]["narrative"]["is_restored"]


def test_a_bar_that_somebody_has_cleared_is_no_risk(tmp_path):
    assert BARRED not in read_part(tmp_path, "Still at risk", *FAILOVER, sudo(200, "n2", "/sbin/pcs resource cleanup"))


def test_a_bar_on_a_service_that_is_down_is_part_of_the_final_state(tmp_path):
    postmortem = read_postmortem(analyze(tmp_path, *FAILED_START))
    assert BARRED in postmortem.partition("State at the end of the logs")[2].partition("Still at risk")[0]
    assert postmortem.count(BARRED) == 1


def test_a_node_that_has_not_returned_cannot_take_over(tmp_path):
    assert "No service can fail over to n1." in read_part(tmp_path, "Still at risk", *LOST, *start_shop(330, "n2"))


@pytest.mark.parametrize(
    ("old", "new", "risk"),
    [
        (
            "<constraints/>",
            '<constraints><rsc_location id="cli-prefer-shop" rsc="shop" node="n1" score="INFINITY"/></constraints>',
            "Constraint cli-prefer-shop remains from a move, so shop returns to n1 whenever it can.",
        ),
        (
            "<constraints/>",
            '<constraints><rsc_location id="cli-ban-shop-on-n2" rsc="shop" node="n2" score="-INFINITY"/></constraints>',
            "Constraint cli-ban-shop-on-n2 still bans shop from n2.",
        ),
        (
            "<crm_config/>",
            f'<crm_config><cluster_property_set id="o">{NO_FENCING}</cluster_property_set></crm_config>',
            "Fencing is disabled",
        ),
    ],
)
def test_a_healthy_cluster_has_the_risks_of_its_configuration(tmp_path, old, new, risk):
    assert risk in read_part(tmp_path, "Still at risk", more={"n2/cib.xml": CIB.replace(old, new)})


@pytest.mark.corpus
def test_a_node_whose_fencing_nobody_has_asked_for_is_not_said_to_need_it():
    report = sample_report(*corpus_folder().glob("sweep/s136/*.tar*"))
    risks = cut_section(render(report, "text"), "Still at risk")
    assert "No service can fail over to web2." in risks
    assert "must be fenced" not in risks
