"""Every rule over its samples, its page, and the kinds of events that it names; written once for all rules."""

import re
from fnmatch import fnmatchcase

import pytest

from pcmklog import analyze
from pcmklog.ingest.catalog import Catalog
from pcmklog.model import SEVERITIES
from pcmklog.rule import REMEDY, WHAT, WHY, rules
from tests.support.catalog import KINDS, kinds_named_in
from tests.support.consistency import list_hidden_own_words
from tests.support.fact_invariants import list_untrue_statements
from tests.support.paths import ROOT, list_rule_files
from tests.support.rule_samples import RULES, examine_sample

SAMPLES = ROOT / "sample_logs/rules"
SOURCES = list_rule_files("*.py")
FAULTY = sorted(f"{path.parent.name}/{path.name}" for path in SAMPLES.glob("*/bad*"))
INNOCENT = sorted(
    f"{path.parent.name}/{path.name}" for pattern in ("good", "innocent") for path in SAMPLES.glob(f"*/{pattern}*")
)
NAMES = {
    "ORD101": "messaging-stopped-under-pacemaker",
    "ORD102": "messaging-shutdown-refused",
    "ORD103": "pacemaker-without-messaging",
    "ORD104": "pacemaker-never-started",
    "ORD105": "daemon-start-out-of-order",
    "ORD106": "daemon-stop-out-of-order",
    "ORD107": "startup-incomplete",
    "ORD108": "shutdown-stalled",
    "ORD109": "unclean-stop",
    "ORD110": "double-start",
    "ORD111": "restart-overlap",
    "ORD112": "cman-daemon-order",
    "ORD113": "start-blocked-by-dependency",
    "ORD114": "election-loop",
    "FRK201": "fork-failed",
    "FRK202": "exec-failed",
    "FRK203": "child-killed-by-signal",
    "FRK204": "child-exited",
    "FRK205": "respawn-loop",
    "FRK206": "fork-inside-corosync",
    "FRK207": "orphaned-daemons",
    "FRK208": "child-killed-in-shutdown",
    "FRK209": "child-unresponsive",
    "FRK210": "child-disabled",
    "FRK211": "alert-failed",
    "VER301": "plugin-v0-in-use",
    "VER302": "plugin-ver-differs",
    "VER303": "plugin-ver-vs-start-mode",
    "VER304": "stack-differs",
    "VER305": "pacemaker-version-differs",
    "VER306": "feature-set-refused",
    "VER307": "corosync-version-differs",
    "VER308": "plugin-load-failed",
    "VER309": "plugin-unsupported",
    "VER310": "schema-differs",
    "VER311": "binary-upgraded-under-running",
    "VER312": "feature-set-mixed",
    "VER313": "plugin-not-configured",
    "VER314": "stack-deprecated",
    "VER315": "release-newer-than-known",
    "VER316": "protocol-refused",
}


@pytest.fixture(params=RULES.values(), ids=lambda rule: f"{rule.code}-{rule.name}")
def rule(request):
    return request.param


def test_has_a_bad_and_a_good_sample(rule):
    assert f"{rule.code}/bad" in FAULTY
    assert f"{rule.code}/good" in INNOCENT


@pytest.mark.slow
@pytest.mark.parametrize("sample", FAULTY)
def test_finds_the_bad_sample(sample):
    """`bad` is the fault as it is seen most, `bad-<variant>` another face of it: a release, a stack, a daemon."""
    found = examine_sample(*sample.split("/"))
    assert any(found.proofs), f"nothing is found, or nothing is proved, in {sample}"
    rule = RULES[sample.partition("/")[0]]
    assert found.by_function or rule.table.declaration or rule.detect_last
    assert [*list_hidden_own_words(found.report), *list_untrue_statements(found.report)] == []
    assert found.undeclared_reasons == []


@pytest.mark.slow
@pytest.mark.parametrize("code", sorted(path.parent.name for path in SAMPLES.glob("*/excerpt")))
def test_a_line_that_only_an_excerpt_makes_a_finding_is_no_error(code):
    found = examine_sample(code, "excerpt")
    assert found.severities in ({"info"}, {"warning"})
    assert not found.by_function


@pytest.mark.slow
def test_the_good_sample_shows_what_the_rule_reads(rule):
    """Else it would pass because nothing was parsed.  A rule without kinds looks at the bundle itself.

    What a table alone reads is the fault, which a good sample cannot show.
    """
    kinds = examine_sample(rule.code, "good").kinds
    assert kinds & set(rule.reads) or not rule.reads or rule.table.declaration


@pytest.mark.slow
@pytest.mark.parametrize("sample", INNOCENT)
def test_passes_the_good_and_the_innocent_sample(sample):
    found = examine_sample(*sample.split("/"))
    assert found.proofs == ()
    assert found.kinds or sample.startswith("LOG")


def test_has_a_page_with_a_sentence_and_three_sections(rule):
    assert rule.summary.endswith(".")
    assert "\n" not in rule.doc.strip().split("\n\n")[0]
    assert re.findall(r"^## (.+)$", rule.doc, re.MULTILINE) == [WHAT, WHY, REMEDY]
    assert rule.what
    assert rule.why
    assert rule.remedy


def test_says_what_it_reads_in_kinds_of_the_catalogue(rule):
    assert sorted(set(rule.reads) - KINDS) == []


@pytest.mark.parametrize("path", SOURCES, ids=lambda path: path.stem)
def test_every_kind_in_a_source_is_in_the_catalogue(path):
    unknown = {kind for kind in kinds_named_in(path) if not any(fnmatchcase(known, kind) for known in KINDS)}
    assert sorted(unknown) == []


def test_module_and_code_go_together(rule):
    name = f"{rule.code.lower()}_{rule.name.replace('-', '_')}"
    if rule.table.declaration:
        assert len([*(ROOT / "pcmklog/rules").glob(f"*/{name}.toml")]) == 1
    else:
        assert rule.find.__module__.rpartition(".")[2] == name
    assert rule.severity in SEVERITIES


def test_released_codes_keep_their_names():
    assert NAMES.items() <= {code: rule.name for code, rule in RULES.items()}.items()


def test_no_name_is_used_twice():
    names = [rule.name for rule in RULES.values()]
    assert sorted(names) == sorted(set(names))


def test_every_sample_belongs_to_a_rule():
    folders = {path.name for path in SAMPLES.iterdir() if re.fullmatch(r"[A-Z]{3}\d{3}", path.name)}
    assert sorted(folders - set(RULES)) == []


def test_rules_of_the_user_are_those_of_one_analysis(tmp_path):
    (tmp_path / "own.py").write_text(
        '"""Own."""\nfrom pcmklog.rule import rule\n\n\n'
        "@rule('ZZZ998', 'own', 'info')\ndef own(store):\n    return iter(())\n"
    )
    assert "ZZZ998" in {known.code for known in rules([tmp_path])}
    assert "ZZZ998" not in {known.code for known in rules()}


@pytest.mark.slow
@pytest.mark.parametrize("dated", [(True,), (False,), (True, False)])
def test_no_rule_fails_on_any_message_with_or_without_a_time(tmp_path, dated):
    lines = []
    for number, template in enumerate(Catalog.load().templates):
        minutes, seconds = divmod(number, 60)
        time = f"Nov  2 {10 + minutes // 60:02}:{minutes % 60:02}:{seconds:02} " if dated[number % len(dated)] else ""
        daemon = template.emitter[0] if template.emitter else "corosync"
        lines.append(f"{time}node{number % 2} {daemon}[{1000 + number % 50}]: {template.sample}\n")
    (tmp_path / "messages").write_text("".join(lines))
    report = analyze.analyze([tmp_path])
    assert [note for note in report["unread"] if note["path"].startswith("rule ")] == []
    assert report["findings"]
