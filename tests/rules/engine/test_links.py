"""Findings are linked by identity before time, and one cause makes one incident."""

from pcmklog.incidents.grouping.incidents import group_findings
from pcmklog.incidents.steps.choice import choose_most_urgent
from pcmklog.model import Finding, Line
from pcmklog.rules.engine import causes


def finding(code, at=0.0, node="n1", severity="error", **more):
    return Finding(node, f"{code} on {node}.", at=at, code=code, severity=severity, **more)


def linked(*findings):
    return causes.link_findings(causes.number_findings(findings))


def cause_of_last(*findings):
    *others, last = linked(*findings)
    return next(one for one in others if one.id in last.caused_by), last.link


def test_the_crash_of_the_same_process_comes_before_a_nearer_one():
    crashes = finding("SYS952", 0.0, pid=7), finding("SYS952", 4.0, pid=8)
    cause, link = cause_of_last(*crashes, finding("FRK203", 5.0, pid=7))
    assert (cause.pid, link) == (7, ("logged", "pid"))


def test_the_failure_that_the_scheduler_names_is_the_cause_of_the_fencing():
    stop = finding("RSC801", 0.0, resources=("fs",), operation="stop")
    fenced = finding("FEN601", 9.0, ids=frozenset({("fencing reason", "n1 fs")}))
    cause, link = cause_of_last(stop, finding("MEM407", 8.0), fenced)
    assert (cause.code, link) == ("RSC801", ("logged", "fencing reason"))


def test_a_link_by_the_graph_alone_is_inferred():
    assert cause_of_last(finding("MEM401"), finding("MEM407", 3.0))[1] == ("inferred", "time window")


def test_a_resource_that_fails_on_the_next_node_too_is_one_incident_and_another_resource_is_not():
    first = finding("RSC802", 0.0, resources=("db",))
    assert len(group_findings(linked(first, finding("RSC802", 5.0, "n2", resources=("db",))))) == 1
    assert len(group_findings(linked(first, finding("RSC802", 5.0, "n2", resources=("db2",))))) == 2


def test_an_ignored_block_hangs_no_daemon_but_is_why_the_files_differ():
    block = {"at": None, "evidence": (Line(1, 42),)}
    hung = [finding("FRK209", 9.0, node, "warning", daemon="pacemaker-attrd") for node in ("n1", "n2")]
    found = linked(finding("VER309", **block), finding("CFG704", **block), *hung)
    codes = {one.id: one.code for one in found}
    groups = [sorted(codes[name] for name in one.findings) for one in group_findings(found)]
    assert groups == [["CFG704", "VER309"], ["FRK209", "FRK209"]]
    assert causes.find_roots(found)[0].code == "VER309"


def test_what_came_after_the_headline_is_not_the_root():
    found = linked(finding("QRM501", 0.0, severity="critical"), finding("RSC802", 12.0))
    (incident,) = group_findings(found)
    assert incident.root == incident.headline == found[0].id


def test_a_setting_that_led_to_failed_fencing_is_dealt_with_first():
    fencing, stack = linked(finding("VER304", None), finding("FEN602", 5.0, severity="critical"))
    assert choose_most_urgent(fencing, stack) is stack
