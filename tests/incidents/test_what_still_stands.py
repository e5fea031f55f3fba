"""Cause, last state and steps tell what is still wrong, and blame nothing that only set the cluster up."""

import pytest

from tests.support.documents import read_summary
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow


def read_case(name):
    report = sample_report(SAMPLES / "outages" / f"{name}.tar.xz")
    return report["postmortem"]["incidents"][0], read_summary(report)


def test_the_parameters_of_a_new_resource_are_no_change_to_revert():
    incident, screen = read_case("new-member-without-device")
    assert any("Couldn't find device" in entry["quote"] for entry in incident["cause"] if entry["grade"] == "cause")
    assert "resource create uploads" in incident["trigger"][0]["quote"]
    assert "remove device" not in screen


def test_a_change_that_fails_the_start_keeps_its_repair_beside_a_misstep():
    incident, _ = read_case("bad-directive-in-maintenance")
    assert "redis.conf" in incident["actions"][0]
    assert sum("resource cleanup" in step for step in incident["actions"]) == 1
    assert all(cause in incident["title"]["text"] for cause in ("maintenance", "redis.conf"))


def test_the_screen_has_what_keeps_a_node_out_that_came_back_too_early():
    incident, screen = read_case("back-before-fencing")
    fact = incident["worse"][0]["text"].removesuffix(".")
    assert "its own fencing" in fact
    assert f"{fact} (node2/syslog:314)" in screen  # "We were allegedly just fenced"
    assert "not rejoined" not in str(incident)


def test_the_command_that_disabled_the_units_proves_why_a_node_stays_out():
    incident, screen = read_case("disabled-before-reboot")
    assert "pcs cluster disable" in incident["evidence"][0]["lines"][0]["text"]
    assert "pcs cluster disable" in screen
    assert "Apart from" not in screen


def test_an_attribute_is_set_again_on_each_node_that_lost_it():
    incident, _ = read_case("attribute-lost-on-both")
    for node in ("ha1tickets", "ha2tickets"):
        assert f"--node {node} --name ready --update yes" in incident["actions"][0]
        assert node in incident["title"]["text"]


def test_the_command_that_set_the_cluster_up_is_no_cause():
    incident, _ = read_case("attribute-lost-on-both")
    assert "configure load" not in str(incident["cause"])


def test_a_service_that_was_stopped_is_not_said_to_be_possibly_up():
    incident, _ = read_case("login-rules-tightened")
    assert "may be up" not in str(incident["state"])
