"""A sentence that contradicts the timeline, the final state or its cited lines is weakened or left out."""

import logging

import pytest

from pcmklog.pipeline import assemble_report, explain
from pcmklog.report.narrative import build, cause, laws
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.prose import quote, say, spell
from tests.support.documents import read_postmortem
from tests.support.shop import CIB, FAILED, LOST, QUIET, analyze_shop, examine_shop, start_shop


@pytest.fixture(scope="module")
def examined(tmp_path_factory):
    return explain(examine_shop(tmp_path_factory.mktemp("shop"), *FAILED))


@pytest.fixture
def case(examined):
    return IncidentContext(examined.store, examined.reports[0])


def settle(case, assertion, weaker=None):
    return spell(laws.settle(case, laws.Statement(["Strong."], [assertion], weaker)))


def test_a_cause_may_not_be_later_than_its_effect(case):
    assert settle(case, laws.Precedes(100, 100)) == settle(case, laws.Precedes(None, 100)) == "Strong."
    assert not case.violations
    assert settle(case, laws.Precedes(110, 100)) == ""
    assert case.violations == [{"law": laws.ORDER, "is_left_out": True}]


def test_an_outage_with_other_times_than_its_rows_gets_the_weaker_sentence(case):
    outage, weaker = case.main_outages[0].outage, laws.Statement(["Weak."])
    assert settle(case, laws.OutageHasRows(outage), weaker) == "Strong."
    assert settle(case, laws.OutageHasRows(outage._replace(ended=outage.ended + 30)), weaker) == "Weak."
    assert case.violations == [{"law": laws.ROWS, "is_left_out": False}]


def test_a_quotation_has_to_be_in_the_cited_lines(case):
    def holds(message):
        sentence = say("It logged <message>", message=quote(message))
        return laws.holds(case, *laws.list_quotations(sentence, case.first_failure.evidence))

    assert holds("Result of monitor operation for db")
    assert holds("Result of monitor operation for db on n1: Not runn…")
    assert not holds("db has no space left")


def test_a_period_has_no_end_if_the_final_state_disagrees(tmp_path):
    done = explain(examine_shop(tmp_path, *LOST))
    case = IncidentContext(done.store, done.reports[0])
    outage = case.main_outages[0].outage
    assert not laws.holds(case, laws.ServiceCameBack(outage._replace(ended=outage.began + 5)))
    assert not laws.holds(case, laws.NodeCameBack("n1", outage.began))
    assert laws.holds(case, laws.NodeCameBack("n2", outage.began))


def test_a_sentence_that_is_left_out_gets_a_warning(examined, monkeypatch, caplog):
    def invent_error(case):
        sentence = say("The error was <message>", message=quote("flux capacitor empty"))
        return laws.settle(case, laws.Statement(sentence, laws.list_quotations(sentence, case.first_failure.evidence)))

    for module in (build, cause):
        monkeypatch.setattr(module, "write_error", invent_error)
    with caplog.at_level(logging.WARNING):
        report = assemble_report(examined, None)
    assert "flux" not in read_postmortem(report)
    assert caplog.messages == [
        f"A sentence about incident i1 was left out, because it failed the check that {laws.QUOTATION}."
    ]


def test_a_health_check_that_only_noticed_an_outage_is_not_its_cause(tmp_path):
    killed = (90, "n1", "systemd[1]: mysql.service: Main process exited, code=killed, status=9/KILL")
    cib = {"n2/cib.xml": CIB.replace('class="ocf" provider="heartbeat" type="mysql"', 'class="systemd" type="mysql"')}
    report = analyze_shop(tmp_path, killed, *FAILED, more=cib)
    assert report["incidents"][0]["sentence"] == "shop was down for 20 seconds after db failed on n1."


def test_the_parts_of_a_post_mortem_are_in_the_order_of_reading(tmp_path):
    postmortem = read_postmortem(analyze_shop(tmp_path, *QUIET, *LOST, *start_shop(330, "n2")))
    parts = ["What happened:", "Impact:", "State at the end of the logs (10:08:20):", "Still at risk:", "## Timeline"]
    places = [postmortem.index(part) for part in (*parts, "## Evidence", "## What to do")]
    assert places == sorted(places)
    assert "**Cause:**" not in postmortem
    assert "Node n1 was fenced at 10:05:24." in postmortem
