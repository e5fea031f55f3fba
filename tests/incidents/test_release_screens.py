"""The first screens of upgrades and downgrades name the right release, with a step that fits the state at the end."""

import pytest

from tests.support.consistency import list_contradictions
from tests.support.documents import cut_section, fold
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.golden import render_screen

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("name", "said", "unsaid"),
    [
        ("newer-cib-pushed", ["rejected a CIB", "pushed CIB", "on prod-a", "only 3.16.1"], "systemctl start"),
        ("schema-dropped", ["app is down because", "schema pacemaker-next", '"pacemaker-3.9"'], "--live-check"),
        ("schema-dropped-rolling", ["on n2 no longer supports", "on n1: cibadmin --modify"], "cib.xml.sig"),
        ("upgrade-lost-program", ["ord-pg was down for 27 seconds", "3.0.0 instead of 2.1.5"], "no downtime"),
        ("back-with-older-release", ["g3 came back with Pacemaker 2.1.5"], "half done"),
        ("rolled-back", ["vip is down because", "to 2.1.5 on n1 and n2", "cib.xml.sig"], "old image"),
        ("schema-repaired-twice", ["schema pacemaker-next", "both nodes are online"], "cib.xml.sig"),
        ("schema-upgrade-too-early", ["the DC n2 has an older version", "on n2 to 3.0.0"], "did not match"),
    ],
)
def test_the_screen_tells_what_the_releases_did(name, said, unsaid):
    report = sample_report(SAMPLES / "daemons" / f"{name}.tar.xz")
    screen = fold(render_screen(report))
    assert [text for text in said if text not in screen] == []
    assert unsaid not in screen
    assert not [*list_contradictions(report)]


@pytest.mark.parametrize(
    ("name", "repair"),
    [("schema-dropped-rolling", "cibadmin --modify"), ("upgrade-lost-program", "Install the program")],
)
def test_the_repair_comes_before_the_next_upgrade(name, repair):
    steps = cut_section(render_screen(sample_report(SAMPLES / "daemons" / f"{name}.tar.xz")), "What to do")
    assert repair in steps.partition("to Pacemaker 3.0.0")[0]


def test_a_full_upgrade_drops_a_nagios_resource_and_mixes_no_feature_sets():
    findings = sample_report(SAMPLES / "daemons/class-dropped.tar.xz")["findings"]
    assert "class-dropped" in {finding["variant"] for finding in findings}
    assert "VER312" not in {finding["code"] for finding in findings}
