"""Unrelated commands, jobs and errors just before a fault change neither its trigger, its cause nor the steps."""

import re
from datetime import datetime
from random import Random

import pytest

from tests.properties.decoys import add_decoys
from tests.properties.trial import analyze_files, load_bundle
from tests.properties.variations import SYSLOG
from tests.support.paths import SAMPLES, thin_out

pytestmark = pytest.mark.slow

FOLDERS = (one for one in SAMPLES.glob("rules/*/bad*") if any(SYSLOG.search(str(path)) for path in one.rglob("*")))
LAB = thin_out(sorted(SAMPLES.glob("lab/*/*.tar*")), 40)  # these have decoys of their own
BUNDLES = sorted((*FOLDERS, *LAB, *SAMPLES.glob("bundles/*.tar.*"), *SAMPLES.glob("stopped/*.tar.*")))


def summarize(report):
    """Return trigger, cause, candidates and step of each incident; without years, which the times of the files give."""
    diagnoses = (one["diagnosis"] or {"statements": [], "fix": None} for one in report["incidents"])
    roles = ("trigger", "cause", "candidate")
    told = [
        ([(one["role"], one["text"]) for one in own["statements"] if one["role"] in roles], own["fix"])
        for own in diagnoses
    ]
    return re.sub(r"(?:<year>|\d{4})(?=-\d\d-\d\d )", "", repr((told, report["verdict"]["next"])))


@pytest.mark.parametrize("bundle", BUNDLES, ids=lambda path: str(path.relative_to(SAMPLES)))
def test_decoys_are_not_blamed(bundle):
    files, before = load_bundle(bundle)
    mixed = add_decoys(files, before, Random(bundle.name))
    if mixed != files:  # else it has no incident, or no syslog of that time
        after = analyze_files(mixed, datetime.fromisoformat(before["bundle"]["span"][1]).timestamp())
        assert summarize(after) == summarize(before)


def test_the_demo_gets_decoys_of_every_kind():
    mixed = add_decoys(*load_bundle(SAMPLES / "bundles/corosync3-missing-certificate.tar.xz"), Random(0))
    text = b"".join(mixed.values())
    assert all(word in text for word in (b"nft list ruleset", b"fetch-weather", b"water-plants", b"for zoe", b"7.png"))
