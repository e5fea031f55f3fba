"""The trace says which code offered and which dropped each part of an answer."""

import tarfile

import pytest

from pcmklog.rules.advice.plan import Action
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once
from tools.trace import main, name_origin, trace_incidents

pytestmark = pytest.mark.slow
ZONE = SAMPLES / "outages/zone-expired.tar.xz"
BUNDLES = [ZONE, *sorted(path for path in (SAMPLES / "bundles").glob("*.tar.*") if "healthy" not in path.name)]


@pytest.mark.parametrize("path", BUNDLES, ids=lambda path: path.name)
def test_each_part_has_its_origin_and_each_lost_offer_its_function(path):
    traced = trace_incidents(examine_once(path))
    assert traced
    for report, recorder in traced:
        claims = [report.headline, *report.select_graded("cause"), *report.select_graded("suspect")]
        assert all(name_origin(claim, recorder) for claim in claims)
        assert all(action.origin for action in report.plan.actions)
        kept = [recorder.find_offer(claim) for claim in report.diagnosis.claims]
        offered = (offer for offer in recorder.offers if hasattr(offer.item, "role"))
        lost = [offer for offer in offered if all(offer.item != other.item for other in kept if other)]
        assert all(offer.dropped_by for offer in lost)
        steps = (offer for offer in recorder.offers if isinstance(offer.item, Action) and not offer.dropped_by)
        assert {offer.item.origin for offer in steps} <= {action.origin for action in report.plan.actions}


def test_an_unknown_incident_is_one_sentence(capsys):
    with pytest.raises(SystemExit, match="2"):
        main([str(ZONE), "i9"])
    assert capsys.readouterr().err == "The bundle has no incident i9.\n"


def test_several_archives_are_one_bundle_whose_impact_is_shown(tmp_path, capsys):
    with tarfile.open(next((SAMPLES / "lab/network/token_lowered").glob("*.tar.*"))) as whole:
        for name, is_second in (("first.tar", False), ("second.tar", True)):
            with tarfile.open(tmp_path / name, "w") as part:
                for member in whole:
                    if member.isfile() and ("/lb-2/" in member.name) == is_second:
                        part.addfile(member, whole.extractfile(member))
    assert main([str(tmp_path / "first.tar"), str(tmp_path / "second.tar"), "i1"]) == 0
    assert {"headline", "impact"} <= {line.split()[0] for line in capsys.readouterr().out.splitlines()}


def test_planned_work_and_settings_are_shown_without_an_incident(capsys):
    assert main([str(SAMPLES / "settings/promoted-node-max.tar.xz")]) == 0
    assert {"work", "setting"} <= {line.split()[0] for line in capsys.readouterr().out.splitlines()}
