"""Rules and questions tell nodes apart that differ only in their domain."""

import pytest

from pcmklog.query.why.present import resolve_name
from tests.support.logs import bundle
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import analyze_briefly

NAMES = {"node1": "db.fra.example.com", "node2": "db.ams.example.com"}


def rename(text):
    for old, new in NAMES.items():
        text = text.replace(old, new)
    return text


@pytest.mark.parametrize("sample", ["CFG713/bad", "CFG713/good"])
def test_a_copied_node_name_is_found_among_namesakes_too(tmp_path, sample):
    folder = RULE_SAMPLES / sample
    files = {rename(str(path.relative_to(folder))): rename(path.read_text()) for path in folder.glob("*/*")}
    before, after = (analyze_briefly([one], jobs=1)["findings"] for one in (folder, bundle(tmp_path, files)))
    assert {(one["code"], one["node"]) for one in after} == {(one["code"], NAMES.get(one["node"])) for one in before}


@pytest.mark.parametrize(("asked", "meant"), [("db", None), ("DB.ams", NAMES["node2"]), ("web", "web.example.com")])
def test_a_shortened_name_means_a_node_only_if_no_other_fits(asked, meant):
    assert resolve_name(asked, [*NAMES.values(), "web.example.com"]) == meant
