"""`pcmklog whois` tells what one name stands for, and where the bundle says so."""

import json
import re
from dataclasses import replace

import pytest

from pcmklog.model import PcmklogError
from pcmklog.pipeline import examine
from pcmklog.query.whois import find_profiles, render_json, render_text
from tests.support.paths import ROOT
from tests.support.reports import examine_once


@pytest.fixture(scope="module")
def case():
    return examine_once(ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz")


def asked(case, name):
    return find_profiles(case.store, case.findings, name)


@pytest.mark.parametrize(
    ("name", "what"),
    [
        ("PCMK-3", "a node"),
        ("10.20.0.23", "a node; 10.20.0.23 is its address"),
        ("3", "a node; 3 is its node id"),
    ],
)
def test_a_node_is_found_by_all_its_names(case, name, what):
    (found,) = asked(case, name)
    assert (found.name, found.what) == ("pcmk-3", what)
    assert found.facts["Addresses"] == "10.20.0.23"
    assert "booted at 07:00:21 and has not rejoined" in found.chapters["Fencing"][0].text
    assert any("FEN601" in moment.text for moment in found.chapters["Findings"])
    assert found.first.text.startswith("Nov 22 06:59:22")


def test_a_process_is_told_by_node(case):
    found = asked(case, "80")
    assert [each.what for each in found] == [f"a process on pcmk-{number}" for number in (1, 2, 3)]
    assert found[2].facts["Exit status"] == "102"
    assert "pacemaker-based[80]" in found[2].last.text


def test_a_resource_has_its_outages_operations_and_lines(case):
    (found,) = asked(case, "vip")
    assert found.facts["Runs in the end"] == "pcmk-1"
    assert [moment.text for moment in found.chapters["Operations"]] == ["start on pcmk-3: ok", "start on pcmk-1: ok"]
    assert "(node lost)" in found.chapters["Unavailable"][0].text
    assert "vip_monitor_15000" in found.last.text


@pytest.mark.slow
def test_operations_that_one_word_names_are_found_too():
    old = examine_once(ROOT / "sample_logs/bundles/plugin-v0-with-v1.tar.bz2")
    (found,) = asked(old, "fs-data")
    assert [moment.text for moment in found.chapters["Operations"]] == ["start on node1: ok", "stop on node1: ok"]


def test_a_finding_has_its_causes_and_its_log_lines(case):
    fenced = next(finding for finding in case.findings if finding.code == "FEN601")
    (found,) = asked(case, fenced.id.upper())
    assert found.facts["What"] == fenced.title
    told = render_text([found], 100)
    assert all(f"{command}\n" in told for command in re.findall(r"(?m)^ +`(.+)`$", fenced.advice))
    assert [moment.text.split()[0] for moment in found.chapters["Caused by"]] == [*fenced.caused_by]
    assert "pacemaker.log:" in found.chapters["Log lines"][0].text


def test_any_other_word_of_the_logs_has_its_first_and_last_line(case):
    (found,) = asked(case, "rsyslogd")
    assert found.what.startswith("no node")
    assert found.first.ts <= found.last.ts


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("pcmk-33", "nearest: pcmk-3"),
        ("nosuch", "its nodes are pcmk-1"),
        ("", "is called ;"),
        ("9" * 60, "is called 9"),
    ],
)
def test_what_nothing_is_called_is_one_sentence(case, name, said):
    with pytest.raises(PcmklogError, match=said):
        asked(case, name)


def test_it_is_written_as_text_and_json(case):
    found = asked(case, "pcmk-3")
    text = render_text(found, 80)
    assert max(len(line) for line in text.partition("\nFirst line")[0].splitlines()) <= 80
    (told,) = json.loads(render_json(found))
    assert told["chapters"]["Startups and shutdowns"][0]["at"].startswith("2026-11-22T06:59:24")


def test_the_findings_of_a_resource_do_not_depend_on_their_wording():
    failed = examine([ROOT / "sample_logs/rules/RSC802/bad"])
    finding = next(one for one in failed.findings if one.code == "RSC802")
    reworded = replace(finding, title="It failed", explanation="", evidence=())
    other = replace(reworded, id="f99", title=f"Not {finding.resources[0]}", resources=("other",), extra={})
    (found,) = find_profiles(failed.store, [reworded, other], finding.resources[0])
    assert [moment.text.split()[0] for moment in found.chapters["Findings"]] == [finding.id]
