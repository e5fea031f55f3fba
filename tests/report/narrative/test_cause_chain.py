"""The part "Cause" gives the change, the fault and the reaction in order, and "What happened" only the record."""

import re

import pytest

from tests.support.documents import read_narrative, render
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow


def read_lab_case(case):
    (bundle,) = (SAMPLES / "lab" / case).glob("*.tar.*")
    return sample_report(bundle)


def test_a_failback_opens_the_chain_and_the_return_ends_it():
    report = sample_report(SAMPLES / "ordering/late-database.tar.xz")
    assert len(report["postmortem"]["incidents"][0]["narrative"]["cause_sentences"]) == 3
    links = ("constraint orders-home", "before mariadb.service was ready", "so api failed to start", "back on app1")
    assert re.search(".*".join(links), read_narrative(report, "cause_sentences"))


def test_a_change_comes_before_its_trigger_and_the_failure_is_stated_once():
    cause = read_narrative(read_lab_case("service_start/unit_left_masked"), "cause_sentences")
    assert re.search("systemctl mask squid.* node standby px-north.*, so proxy-squid failed to start", cause)
    assert cause.count("failed to start") == 1


def test_the_title_names_the_firewall_and_not_the_gateway_that_it_made_unreachable():
    assert "because the firewall on maps1 blocked" in read_narrative(
        read_lab_case("network/ufw_denies_gateway"), "title"
    )


def test_an_edit_that_no_error_names_is_not_part_of_the_account():
    report = read_lab_case("network/firewall_blocks_corosync")
    assert "nftables" not in read_narrative(report, "cause_sentences") + read_narrative(report, "title")


def test_without_a_proven_cause_the_part_is_the_record_and_predicts_nothing():
    report = read_lab_case("service_start/start_too_slow")
    postmortem = render(report, "postmortem")
    assert "**What happened:**" in postmortem
    assert "**Cause:**" not in postmortem
    assert re.search("The cause (is not established|was not found)", postmortem)
    assert report["postmortem"]["incidents"][0]["narrative"]["risks"] == []
