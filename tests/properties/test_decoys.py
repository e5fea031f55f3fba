"""Unrelated commands, jobs and errors just before a fault change neither its trigger, its cause nor the steps."""

import re
from datetime import datetime
from itertools import groupby
from random import Random

import pytest

from tests.properties.decoys import add_decoys
from tests.properties.trial import analyze_files, load_bundle
from tests.properties.variations import SYSLOG
from tests.support.paths import SAMPLES
from tests.support.selection import WANTS_ALL, pick_distinct

pytestmark = pytest.mark.slow

FOLDERS = (one for one in SAMPLES.glob("rules/*/bad*") if any(SYSLOG.search(str(path)) for path in one.rglob("*")))
LAB_CHOICE = (  # few, since these have decoys of their own
    "startup/iscsi_after_pacemaker/docs-before.tar.xz",
    "nodes/panic_without_console/homes-logs.tar.xz",
    "service_failure/dies_without_monitor/edge-report.tar.bz2",
    "shutdown/shut_down_from_outside/crm-logs.tar.xz",
    "service_start/port_taken_in_root_shell/portal-logs.tar.xz",
)
LAB = sorted(SAMPLES.glob("lab/*/*/*.tar*")) if WANTS_ALL else [SAMPLES / "lab" / name for name in LAB_CHOICE]
GROUPS = {
    **{code: [*folders] for code, folders in groupby(sorted(FOLDERS), lambda folder: folder.parent.name)},
    **{bundle.parent.name: [bundle] for bundle in LAB},
    "bundles": sorted(SAMPLES.glob("bundles/*.tar.*")),
    "silent-outages": [SAMPLES / "outages/three-silent-outages.tar.xz"],
}


def summarize(report):
    """Return trigger, cause, candidates and step of each incident; without years, which the times of the files give."""
    diagnoses = (one["diagnosis"] or {"statements": [], "fix": None} for one in report["incidents"])
    roles = ("trigger", "cause", "candidate")
    told = [
        ([(one["role"], one["text"]) for one in own["statements"] if one["role"] in roles], own["fix"])
        for own in diagnoses
    ]
    return re.sub(r"(?:<year>|\d{4})(?=-\d\d-\d\d )", "", repr((told, report["verdict"]["next"])))


def mix_decoys(bundles):
    """Yield each bundle that has an incident and a syslog of its time, with its report and its files with decoys."""
    for bundle in bundles:
        files, report = load_bundle(bundle)
        if (mixed := add_decoys(files, report, Random(bundle.name))) != files:
            yield bundle, report, mixed


def outline_diagnoses(report):
    """Return how far each diagnosis got: its kind of reason, and the roles of its statements."""
    diagnoses = filter(None, (incident["diagnosis"] for incident in report["incidents"]))
    return frozenset(
        (diagnosis["reason"], statement["role"]) for diagnosis in diagnoses for statement in diagnosis["statements"]
    )


@pytest.mark.parametrize("group", GROUPS)
def test_decoys_are_not_blamed(group):
    for bundle, before, mixed in pick_distinct(mix_decoys(GROUPS[group]), lambda trial: outline_diagnoses(trial[1])):
        end = datetime.fromisoformat(before["bundle"]["span"][1]).timestamp()
        if (after := summarize(analyze_files(mixed, end))) != summarize(before):
            # The copy lacks the times of the files, on which a cause may rest.
            assert after == summarize(analyze_files(load_bundle(bundle)[0], end)), bundle


def test_the_demo_gets_decoys_of_every_kind():
    mixed = add_decoys(*load_bundle(SAMPLES / "bundles/corosync3-missing-certificate.tar.xz"), Random(0))
    text = b"".join(mixed.values())
    assert all(word in text for word in (b"nft list ruleset", b"fetch-weather", b"water-plants", b"for zoe", b"7.png"))
