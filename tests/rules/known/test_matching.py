"""A symptom makes a known problem a candidate; only a second piece of evidence makes it the cause."""

import json
import re

import pytest

from pcmklog.analyze import analyze, check
from pcmklog.model import PcmklogError
from pcmklog.report.data.result import HARMLESS
from pcmklog.report.text.full_text import render
from pcmklog.rules.known.table import Releases
from pcmklog.rules.known.wording import search_wording
from tests.support.documents import fold
from tests.support.paths import ROOT

HEADER = "Nov  2 10:00:05 alpha pacemaker-controld[812]: "
SYMPTOM = f"{HEADER}error: Ledger frobnication refused by vault-7"
CONFIRMING = f"{HEADER}notice: The ledger is sealed"
STARTED = "Nov  2 10:00:01 alpha pacemakerd[800]: notice: Starting Pacemaker {} | build=abc features:x"
COROSYNC_CONF = "totem {\n version: 2\n transport: %s\n}\n"


def write_problem(folder, name, kind="setup", more=""):
    folder.mkdir(exist_ok=True)
    (folder / f"{name}.toml").write_text(f"""
[problem]
kind = "{kind}"
title = "the ledger is {name}"
what = "So it is said."
check = "Check whether <vault> is {name}"
command = "ls /srv/<vault>"
remedy = "Undo what made it {name}."
sources = ["https://example.com/{name}"]
[[symptom]]
text = "frobnication refused by <vault:word>"
{more}
""")


@pytest.fixture
def site(tmp_path):
    write_problem(tmp_path / "site", "sealed", more='[[confirm]]\ntext = "the ledger is sealed"')
    write_problem(tmp_path / "site", "full", more='[[rule_out]]\ntext = "the ledger is empty"')
    return tmp_path / "site"


def run_on(site, *lines, **files):
    bundle = site.parent / "bundle"
    bundle.mkdir(exist_ok=True)
    for name, text in {"paste_txt": "".join(f"{line}\n" for line in lines), **files}.items():
        (bundle / name.replace("_", ".")).write_text(text)
    return analyze([bundle], rules=[site], jobs=1, page=False)


def list_named(report):
    return {row["id"]: row["confirmed"] for row in report["postmortem"]["known_problems"]}


def test_two_causes_of_one_line_are_candidates_with_their_checks(site):
    report = run_on(site, SYMPTOM)
    (incident,) = report["postmortem"]["incidents"]
    assert list_named(report) == {"full": False, "sealed": False}
    assert [entry["text"].partition(". ")[0] for entry in incident["cause"]] == [
        "The following is only a possible cause"
    ] * 2
    assert incident["now"][0].splitlines() == [
        "Check whether vault-7 is full. Run this command on alpha:",
        "`ls /srv/vault-7`",
        "If the ledger is full, do the following. Undo what made it full.",
    ]


def test_a_second_line_makes_one_the_cause(site):
    report = run_on(site, CONFIRMING, SYMPTOM)
    assert list_named(report) == {"sealed": True}
    assert report["postmortem"]["incidents"][0]["actions"][0].startswith("Undo what made it sealed.")


def test_no_cause_of_a_later_line_stands_beside_the_first_fault(site):
    hung = "Nov  2 10:00:01 alpha kernel: e1000e 0000:00:1f.6 eth0: Detected Hardware Unit Hang:"
    lost = "Nov  2 10:00:04 alpha corosync[7]:   [TOTEM ] A processor failed, forming new configuration."
    postmortem = run_on(site, hung, lost, SYMPTOM.replace(":05", ":20"))["postmortem"]
    assert [entry for entry in postmortem["incidents"][0]["cause"] if "ledger" in entry["text"]] == []
    assert [entry["problems"] for entry in postmortem["lines"] if entry["verdict"] == "known"] == [["full", "sealed"]]


def test_a_finding_that_has_only_harmless_lines_is_dropped(tmp_path):
    lost = "Nov  2 10:00:04 alpha corosync[7]:   [TOTEM ] A processor failed, forming new configuration."
    write_problem(tmp_path / "site", "fine", "harmless", '[[symptom]]\ntext = "A processor failed"')
    report = run_on(tmp_path / "site", lost)
    assert (report["findings"], report["dropped"][0]["detail"]) == ([], "the ledger is fine")


def test_a_line_of_another_hour_confirms_nothing(site):
    assert list_named(run_on(site, CONFIRMING.replace("10:00", "08:00"), SYMPTOM)) == {"full": False, "sealed": False}


def test_what_is_left_after_ruling_out_is_still_not_proven(site):
    assert list_named(run_on(site, f"{HEADER}notice: The ledger is empty", SYMPTOM)) == {"sealed": False}


@pytest.mark.slow
@pytest.mark.parametrize(("release", "named"), [("2.1.2", {"old": False}), ("2.1.5", {}), ("2.0.5", {})])
def test_a_release_can_only_speak_against_a_bug(tmp_path, release, named):
    write_problem(
        tmp_path / "site", "old", "bug", '[releases]\nproduct = "pacemaker"\nsince = "2.1.0"\nfixed = "2.1.5"'
    )
    assert list_named(run_on(tmp_path / "site", STARTED.format(release), SYMPTOM)) == named


def test_a_general_symptom_needs_a_known_release(tmp_path):
    write_problem(tmp_path / "site", "old", "bug", '[releases]\nproduct = "sbd"\nfixed = "1.5"\nonly_if_known = true')
    assert list_named(run_on(tmp_path / "site", SYMPTOM)) == {}


@pytest.mark.slow
@pytest.mark.parametrize(("transport", "named"), [("udpu", {"unicast": False}), ("knet", {})])
def test_a_setting_that_the_bundle_shows_decides(tmp_path, transport, named):
    needs = '[[requires]]\nsetting = "corosync.conf:totem.transport"\nvalue = ["UDPU"]'
    write_problem(tmp_path / "site", "unicast", more=needs)
    assert list_named(run_on(tmp_path / "site", SYMPTOM, corosync_conf=COROSYNC_CONF % transport)) == named


def test_check_remarks_on_a_bug_of_the_installed_release_and_does_not_fail(tmp_path):
    write_problem(tmp_path / "site", "old", "bug", '[releases]\nproduct = "booth"\nfixed = "0.9"')
    bundle = tmp_path / "alpha"
    bundle.mkdir()
    (bundle / "corosync.conf").write_text(COROSYNC_CONF % "knet")
    (bundle / "installed-rpms").write_text("booth-0.8-1.el8.x86_64\ncorosync-3.1.9-1.el9.x86_64\n")
    (result,) = (one for one in check([bundle], rules=[tmp_path / "site"])["clusters"][0]["checks"] if one["remarks"])
    assert (result["name"], result["status"]) == ("known-bugs", "passed")
    assert any(one["text"].endswith("the ledger is old (fixed in 0.9). [old]") for one in result["remarks"])


def test_each_warning_and_error_of_an_excerpt_is_answered(tmp_path):
    write_problem(tmp_path / "site", "fine", "harmless")
    failed = f"{HEADER}notice: Result of start operation for web on alpha: error | rc=1 call=5 key=web_start_0"
    report = run_on(tmp_path / "site", SYMPTOM, failed.replace("notice", "error"), f"{HEADER}warning: Quux is odd")
    answers = {entry["verdict"]: entry["text"].partition(": ")[0] for entry in report["postmortem"]["lines"]}
    assert answers == {"harmless": "paste.txt:1", "incident": "paste.txt:2", "unknown": "paste.txt:3"}
    assert 'vault-7" [harmless] Harmless: the ledger is fine.' in fold(render(report))


@pytest.mark.slow
def test_a_harmless_error_is_no_fault_unless_it_has_another_cause_too(tmp_path):
    write_problem(tmp_path / "site", "fine", "harmless")
    assert run_on(tmp_path / "site", SYMPTOM)["postmortem"]["result"] == HARMLESS
    write_problem(tmp_path / "site", "sealed")
    assert run_on(tmp_path / "site", SYMPTOM)["postmortem"]["result"].startswith("Faults found")


def test_the_output_of_a_command_is_analysed_if_a_problem_fits_it(site):
    assert list_named(run_on(site, "Error: frobnication refused by vault-7")) == {"full": False, "sealed": False}
    with pytest.raises(PcmklogError, match="no cluster log"):
        run_on(site, "Error: frobnication done")


@pytest.mark.slow
def test_a_hostile_field_stays_out_of_the_command(site):
    report = run_on(site, SYMPTOM.replace("vault-7", "x;`reboot`"))
    assert "reboot" not in json.dumps(report["postmortem"]["incidents"][0]["actions"])


@pytest.mark.slow
def test_the_problems_of_one_analysis_are_not_those_of_the_next(site):
    run_on(site, SYMPTOM)
    assert list_named(analyze([site.parent / "bundle"], jobs=1, page=False)) == {}


@pytest.mark.slow
def test_explain_gives_the_causes_of_a_line_and_the_page_of_a_problem(run, site):
    done = run("explain", "--rules", site, f"{SYMPTOM}: Permission denied (13)")
    labels = re.findall(r"(?m)^  (\w+) ", done.stdout)
    assert (done.returncode, labels) == (0, ["number", "harmless", "either", "or"])
    assert "https://example.com/sealed" in run("explain", "--rules", site, "sealed").stdout
    assert "setup     sealed: the ledger is sealed" in run("rules", "problems", "--rules", site).stdout


@pytest.mark.parametrize(
    ("more", "said"),
    [
        ('[[symptom]]\ntext = "a <b> c"', "10 characters in a row"),
        ('[[confirm]]\nvalue = ["x"]', "one of `text`, `agent` and `setting`"),
        ('[releases]\nproduct = "emacs"', "`product` must be one of"),
        ('[releases]\nproduct = "sbd"\nfixed = "soon"', "`fixed` must be a release"),
    ],
)
def test_a_wrong_file_is_refused_in_one_sentence(tmp_path, more, said):
    write_problem(tmp_path / "site", "wrong", more=more)
    with pytest.raises(PcmklogError, match=rf"The known problem .*wrong\.toml.*{re.escape(said)}"):
        run_on(tmp_path / "site", SYMPTOM)


def test_the_example_of_the_manual_works(tmp_path):
    name, text = re.search(
        r"`site/(.*?)`:\n\n```toml\n(.*?)```", (ROOT / "docs/contribute/known-problems.md").read_text(), re.DOTALL
    ).groups()
    (tmp_path / "site").mkdir()
    (tmp_path / "site" / name).write_text(text)
    report = run_on(tmp_path / "site", "Nov  2 10:00:05 alpha appserver[812]: ERROR: no licence for billing from lic1")
    assert "`ping -c 3 lic1`" in report["postmortem"]["incidents"][0]["now"][0]


@pytest.mark.parametrize(
    ("wording", "line", "fields"),
    [
        ("<rsc> cannot be stopped", "error: web:0 cannot be  STOPPED here", {"rsc": "web:0"}),
        ("exited with <rc:int>", "exited with -12.", {"rc": "-12"}),
        ("FAILED TO RECEIVE", "Failed to receive the leave message", None),
        ("exited with <rc:int>", "exited with an error", None),
        ("<n:int> errors were seen", "no errors were seen", None),
        ("<n:int> errors were seen", "disk: 12 errors were seen", {"n": "12"}),
        ("a.b (or [c]) <x> and <x>", "a.b (or [c]) 1 and 2", {"x": "1"}),
    ],
)
def test_a_wording_is_found_anywhere_in_a_line(wording, line, fields):
    assert search_wording(wording, line) == fields


def test_a_range_ends_before_the_fix():
    releases = Releases("pacemaker", "1.1.9", "1.1.12")
    versions = ("1.1.8", "1.1.9", "1.1.11-3.el6", "1.1.12")
    assert [releases.includes(one) for one in versions] == [False, True, True, False]
    assert [releases.overlaps(*ends) for ends in ((None, "1.1.8"), ("1.1.10", None), ("2.0", None))] == [
        False,
        True,
        False,
    ]
