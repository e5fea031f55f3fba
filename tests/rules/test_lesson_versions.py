"""A lesson has a source, and is printed only for the versions and stacks to which it applies."""

from dataclasses import replace

import pytest

from pcmklog.analyze import load_rules
from pcmklog.incidents.findings.saved import load_saved_findings
from pcmklog.incidents.findings.tables import find_lesson
from pcmklog.model import Finding, PcmklogError
from pcmklog.pipeline import examine
from pcmklog.query.explain import describe_name
from pcmklog.report.narrative.findings import find_template
from pcmklog.rules.advice.environment import Environment, stack_environment
from pcmklog.rules.engine.tables import find_table, parse_table
from pcmklog.words import version_key
from tests.support.paths import RULE_SAMPLES


def make_finding(code, variant="", stack=None, pacemaker=None):
    environment = stack_environment(stack)
    if pacemaker:
        environment = replace(environment, releases={"pacemaker": (version_key(pacemaker),) * 2})
    unmet = find_table(code).list_unmet_needs(environment.satisfies)
    return Finding("n1", "", code=code, variant=variant, unmet_needs=unmet)


def list_explanations(code):
    return " ".join(lesson.explanation for lesson in find_table(code).lessons)


def test_cman_is_not_said_to_need_quorum_before_its_daemons_start():
    assert "gain quorum" not in list_explanations("ORD112")
    assert "Increase CMAN_QUORUM_TIMEOUT" not in find_table("ORD112").variants["before-quorum"]["advice"]


def test_a_busy_file_system_gets_its_users_killed_and_its_stop_can_fail():
    explanation = list_explanations("ORD115")
    assert [word for word in ("SIGTERM", "SIGKILL", "timeout") if word not in explanation] == []
    assert "until the file system is free" not in explanation


def test_a_failed_cib_request_is_not_explained_by_the_checks_of_pacemakerd():
    (entry,) = (line for line in find_table("FRK209").lines if "CIB manager" in line.title)
    finding = Finding("n1", "", code="FRK209", variant=entry.variant, operation="start", is_of_line=True)
    assert "pacemakerd" not in find_template(finding, "explanation")


def test_only_a_clean_stop_of_pacemaker_is_said_to_stop_the_managed_resources():
    explanation = find_template(Finding("n1", "", code="SYS965"), "explanation")
    assert "clean stop" in explanation
    assert "Unmanaged resources keep running" in explanation


@pytest.mark.parametrize(
    ("code", "variant", "words", "applies", "does_not_apply"),
    [
        ("FRK209", "", "regularly checks", ("corosync", "2.1.3"), ("corosync", "2.1.2")),
        ("ORD103", "too-early", "retries", ("cman", "1.1.7"), ("cman", "1.1.6")),
        ("ORD103", "", "Before version 1.1.7", ("cman", "1.1.6"), ("proxmox", None)),
        ("ORD114", "join-stalled", "`join-finalization-timeout`", ("corosync", "2.0.0"), ("corosync", "1.1.24")),
        ("ORD101", "stopped", "must be stopped before", ("plugin-v1", "1.1.7"), ("plugin-v0", "1.1.7")),
        ("FRK210", "", "shuts down", ("plugin-v1", "1.1.7"), ("plugin-v1", "1.1.6")),
        ("VER301", "", "`pacemakerd` starts", ("plugin-v0", "1.1.3"), ("plugin-v0", "1.0.9")),
        ("SYS965", "", "systemd", ("corosync", "2.1.5"), ("cman", "1.1.12")),
        ("SYS965", "", "`ver: 0`", ("plugin-v0", "1.1.7"), ("plugin-v1", "1.1.7")),
    ],
)
def test_an_explanation_is_given_only_where_it_applies(code, variant, words, applies, does_not_apply):
    assert words in find_template(make_finding(code, variant, *applies), "explanation")
    assert words not in find_template(make_finding(code, variant, *does_not_apply), "explanation")


def test_the_event_is_worded_for_every_version():
    assert "did not respond" in find_template(make_finding("FRK209", "", "corosync", "2.0.5"), "event")


def test_an_unknown_version_rules_nothing_out():
    assert find_table("FRK209").list_unmet_needs(Environment().satisfies) == ()


@pytest.mark.parametrize(("version", "needs_upgrade"), [("1.1.7", False), ("1.1.2", True)])
def test_the_version_in_the_logs_chooses_the_lesson_also_in_a_saved_database(tmp_path, version, needs_upgrade):
    prefix = "Nov 22 07:20:00 node1 corosync[32]:  "
    lines = [
        "[MAIN  ] Corosync Cluster Engine ('1.4.7'): started and ready to provide service.",
        "[pcmk  ] info: spawn_child: Forked child 40 for process cib",
        f"[SERV  ] Service engine loaded: Pacemaker Cluster Manager {version}",
    ]
    (tmp_path / "messages").write_text("".join(f"{prefix} {line}\n" for line in lines))
    analysis = examine([tmp_path], jobs=1).write_tables()
    for findings in (analysis.findings, load_saved_findings(analysis.store)):
        (finding,) = (own for own in findings if own.code == "FRK206")
        assert find_lesson(finding, "prevent").startswith("Upgrade") == needs_upgrade


def test_explain_shows_the_versions_and_the_source():
    page = " ".join(describe_name("FRK209", load_rules([])).split())
    assert "Applies to: Pacemaker 2.1.3 and later" in page
    assert "Source: pacemaker 2.1.3: daemons/pacemakerd/pcmkd_subdaemons.c" in page


@pytest.mark.parametrize(
    "needs", [{"pacemaker": "new"}, {"pacemaker": 2}, {"stack": ["plugin-v2"]}, {"init": "upstart"}, {"kernel": "6-"}]
)
def test_an_invalid_condition_is_refused(needs):
    with pytest.raises(PcmklogError, match=next(iter(needs))):
        parse_table({"code": "XYZ001", "lesson": [{"explanation": "x", "needs": needs}]}, "A table", thorough=True)


@pytest.mark.parametrize(("sample", "is_reported"), [("good-quorum-follows", False), ("bad", True)])
def test_a_start_before_quorum_is_a_fault_only_if_a_daemon_then_fails(sample, is_reported):
    findings = examine([RULE_SAMPLES / "ORD112" / sample], jobs=1).findings
    assert any(one.variant == "before-quorum" for one in findings) == is_reported
