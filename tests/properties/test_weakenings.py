"""With one kind of log missing, or with whole seconds, pcmklog may know less about a startup or shutdown.

It may not find a broken order or another fault that the whole bundle does not have.
"""

from datetime import datetime

import pytest

from tests.corpus import scoring
from tests.properties.reductions import list_lab_cases, list_paths
from tests.properties.trial import analyze_files, load_bundle
from tests.properties.variations import read_files
from tests.properties.weakenings import WEAKENINGS, cut_to_whole_seconds, list_false_faults
from tests.support.paths import RULE_SAMPLES, SAMPLES
from tests.support.selection import thin_out
from tests.support.sequence_invariants import FAMILIES, list_sequence_contradictions

FOLDERS = ("bundles", "healthy", "old_stacks", "ordering", "boots", "daemons")
OF_RULES = [folder for family in FAMILIES for folder in sorted(RULE_SAMPLES.glob(f"{family}*/*")) if folder.is_dir()]
BUNDLES = thin_out([*(path for folder in FOLDERS for path in sorted((SAMPLES / folder).iterdir())), *OF_RULES], 6)


def name_bundle(path):
    return f"{path.parent.name}/{path.name}"


def list_weakened_reports(files, whole):
    ended = datetime.fromisoformat(whole["bundle"]["span"][1] or "2027-01-01T00:00:00Z").timestamp()
    for name, weaken in WEAKENINGS.items():
        if changed := weaken(files, whole):
            yield name, analyze_files(changed, ended)


def list_problems(files, whole):
    found = [f"whole: {text}" for text in list_sequence_contradictions(whole)]
    for name, weakened in list_weakened_reports(files, whole):
        texts = [*list_false_faults(whole, weakened), *list_sequence_contradictions(weakened)]
        found += [f"{name}: {text}" for text in texts]
    return found


@pytest.mark.slow
@pytest.mark.parametrize("bundle", BUNDLES, ids=name_bundle)
def test_a_weakened_sample_gains_no_fault(bundle):
    assert list_problems(*load_bundle(bundle)) == []


@pytest.mark.slow
@pytest.mark.corpus
@pytest.mark.parametrize(
    "case", thin_out([case for case in list_lab_cases() if (case / "expect.json").exists()], 6), ids=name_bundle
)
def test_a_weakened_bundle_of_the_lab_gains_no_fault(case):
    assert list_problems(read_files(list_paths(case)), scoring.result(case).report) == []


def test_only_the_fraction_of_a_timestamp_is_cut():
    files = {"n1/syslog": b"2027-01-01T10:00:00.123456+00:00 n1 app[1]: took 10:00:00.5 hours\n"}
    cut = cut_to_whole_seconds(files, {"sources": [{"path": "n1/syslog", "role": "log"}]})
    assert cut == {"n1/syslog": b"2027-01-01T10:00:00+00:00 n1 app[1]: took 10:00:00.5 hours\n"}
