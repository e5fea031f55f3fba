"""Of a seeded choice of partial bundles of the lab, no more are contradicted by their whole than the ceiling allows."""

import tomllib
from pathlib import Path
from random import Random

import pytest

from pcmklog.analyze import analyze
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.score.cases import list_bundles
from tools.score.partial.comparison import Comparison
from tools.score.partial.contradictions import list_differences
from tools.score.partial.cutting import write_part
from tools.score.partial.lab_case import load_labels, plan_parts
from tools.score.rounds import load_original_name

CHOICE_FILE = Path(__file__).with_name("partial_bundles.toml")
CHOICE = tomllib.loads(CHOICE_FILE.read_text("utf-8"))


def list_contradicted(name, work):
    labels = load_labels(case := SAMPLES / "lab" / name)
    whole = sample_report(*list_bundles(case, labels))
    bundle, parts = plan_parts(case, labels, whole, work)
    for part in Random(f"{CHOICE['seed']} {load_original_name(case)}").sample(parts, CHOICE["parts_per_case"]):
        folder = write_part(bundle, part, work / part.name)
        differences = list_differences(Comparison(whole, analyze([folder], jobs=1, page=False), labels, folder))
        if wrong := [f"{one.kind}: {one.text}" for one in differences if one.is_contradiction]:
            yield f"{name} {part.name} {'; '.join(wrong)}"


@pytest.mark.slow
@pytest.mark.needs("journalctl")
def test_the_number_of_contradicted_reports_only_falls(tmp_path):
    contradicted = [line for name in CHOICE["cases"] for line in list_contradicted(name, tmp_path / Path(name).name)]
    assert len(contradicted) <= CHOICE["ceiling"], "\n".join(contradicted)
    assert len(contradicted) == CHOICE["ceiling"], f"lower the ceiling in {CHOICE_FILE.name} to {len(contradicted)}"
