"""The state from the logs agrees with what was so, and `why` has the same present state as the summary."""

import pytest

from pcmklog.analyze import build_report
from tests.properties.present import list_differences
from tests.properties.state import TARGET, compare, count, measure_agreement
from tests.support.paths import SAMPLES, corpus_folder
from tests.support.reports import examine_once

pytestmark = pytest.mark.slow
WITH_INPUTS = ("bundles/corosync3-partition.tar.bz2", "outages/three-silent-outages.tar.xz")
LAB_CASES = ("services/v04*", "services/v16*", "services2/w02*", "services2/w10*", "modern/s05b*", "modern/s02-*")
MAX_UNKNOWN = 0.25


def check(comparisons, *keys):
    counts = count(comparisons)
    for key in keys:
        assert measure_agreement(counts[key]) >= TARGET, [one for one in comparisons if one.outcome == "disagree"]
        assert counts[key]["unknown"] < MAX_UNKNOWN * (counts[key]["agree"] + counts[key]["unknown"])


def test_the_logs_of_the_samples_agree_with_their_scheduler_inputs():
    check([one for name in WITH_INPUTS for one in compare(SAMPLES / name)], ("snapshots", "resources"))


@pytest.mark.corpus
def test_the_logs_of_the_lab_agree_with_its_snapshots():
    cases = [case for pattern in LAB_CASES for case in corpus_folder().glob(pattern)]
    check([one for case in cases for one in compare(case)], ("snapshots", "resources"), ("snapshots", "nodes"))


@pytest.mark.corpus
def test_the_logs_of_a_campaign_agree_with_its_record():
    found = [one for case in corpus_folder().glob("campaigns/*") for one in compare(case, with_snapshots=False)]
    check(found, ("record", "resources"), ("record", "nodes"))


@pytest.mark.parametrize("name", [*WITH_INPUTS, "bundles/corosync3-killed-and-fenced.tar.gz"])
def test_why_and_the_summary_have_the_same_present_state(name):
    done = examine_once(SAMPLES / name)
    assert list_differences(done, build_report(done, page=False)) == []
