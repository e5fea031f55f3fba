"""A package upgrade replaced corosync.conf, so the node formed its own cluster and fenced its running peer."""

import pytest

from tests.properties.trial import load_bundle
from tests.support.paths import corpus_folder

pytestmark = [pytest.mark.slow, pytest.mark.corpus]


def test_the_replaced_file_the_separate_cluster_and_the_fencing_are_reported_in_order():
    _, report = load_bundle(corpus_folder() / "drawn2/v10")
    assert [node["name"] for node in report["nodes"]] == ["mel-lb01", "mel-lb02"]
    assert report["cluster"]["name"] == "shopfront"

    findings = {finding["id"]: finding for finding in report["findings"]}
    incident = report["incidents"][0]
    difference, fencing = findings[incident["root"]], findings[incident["headline"]]
    assert (difference["code"], fencing["code"]) == ("CFG704", "FEN601")
    statements = incident["diagnosis"]["statements"]
    (replacement,) = (one for one in statements if any(line["file"].endswith("/dpkg.log") for line in one["evidence"]))
    assert replacement["at"] < difference["at"] < fencing["at"]
    assert all(finding["at"] >= fencing["at"] for finding in findings.values() if finding["code"] == "ORD109")

    outages = {outage["resource"]: outage for outage in incident["services"]}
    assert (outages["shop"]["from"], outages["shop"]["to"]) == ("mel-lb02", "mel-lb01")
    assert outages["shop"]["seconds"] == pytest.approx(6, abs=1)
