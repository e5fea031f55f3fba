"""A service that should run and does not is an incident, with the reasons in the CIB as its cause."""

import pytest

from pcmklog.analyze import analyze
from tests.rules.checks.cibs import ban, cib, online, pairs, primitive
from tests.support.diagnosis import line, start
from tests.support.paths import ROOT
from tests.support.reports import analyze_briefly, sample_report

FENCE = primitive("pdu", "stonith:fence_apc")
BEGIN = 1793613600  # second 0 of `line`


def list_told(report):
    own = (one for one in report["findings"] if one["code"] == "RSC810" and one["severity"] != "info")
    return {" ".join(one["resources"]): one["severity"] for one in own}


def diagnose(report, resource):
    (finding,) = [one for one in report["findings"] if one["code"] == "RSC810" and resource in one["resources"]]
    (incident,) = [one for one in report["incidents"] if finding["id"] in one["findings"]]
    return incident["diagnosis"]


def said(diagnosis, *roles):
    return " | ".join(one["text"] for one in diagnosis["statements"] if one["role"] in roles)


@pytest.fixture(scope="module")
def silent():
    return sample_report(ROOT / "sample_logs/outages/three-silent-outages.tar.xz")


def test_what_was_disabled_is_planned_and_what_it_dragged_down_is_not(silent):
    assert list_told(silent) == {"shop-ip shop-web": "error", "cache-ip cache": "error", "shop-web": "error"}
    diagnosis = diagnose(silent, "cache")
    assert "report-ip has target-role=Stopped" in said(diagnosis, "cause")
    assert "report-then-cache" in said(diagnosis, "cause")
    assert said(diagnosis, "trigger") == "ops ran: pcs resource disable report-ip"
    assert "maintenance-mode=false" in diagnosis["fix"]  # it was set later, and nothing starts while it lasts
    assert "if report-ip should be running, enable it" in str(
        [told["actions"] for told in silent["postmortem"]["incidents"]]
    )


def test_an_outage_that_has_ended_is_explained_by_the_input_of_its_time(silent):
    diagnosis = diagnose(silent, "shop-ip")
    assert "shop-needs-net" in said(diagnosis, "cause")
    assert "pingd=0" in said(diagnosis, "cause")
    assert "changed from 1000 to 0" in said(diagnosis, "trigger")
    assert "by pinging its only target" in said(diagnosis, "cause")
    assert "host_list" in diagnosis["fix"]


def test_a_service_that_dies_in_maintenance_is_told(silent):
    (incident,) = [
        one for one in silent["incidents"] if "did not recover the service" in said(one["diagnosis"], "cause")
    ]
    assert said(incident["diagnosis"], "before") == "ops ran: pcs property set maintenance-mode=true"


def test_intent_is_read_from_the_roots_of_the_chain(tmp_path):
    stopped = pairs("meta_attributes", "off", {"target-role": "Stopped"})
    hours = '<rule id="r" score="-INFINITY"><date_expression id="d" operation="gt" start="2020-01-01"/></rule>'
    resources = FENCE + f'<group id="off">{stopped}{primitive("off1")}{primitive("off2")}</group>'
    resources += "".join(map(primitive, ("banned", "pinned", "timed", "geo", "starting")))
    constraints = ban("banned", "b") + ban("pinned", "b", "only-on-a")
    constraints += f'<rsc_location id="hours" rsc="timed">{hours}</rsc_location>'
    constraints += '<rsc_ticket id="site" rsc="geo" ticket="t"/>'
    text = cib(resources, constraints, status=online("a", standby="on") + online("b"), top=f'execution-date="{BEGIN}"')
    (tmp_path / "cib.xml").write_text(text)
    report = analyze([tmp_path], page=False)
    assert list_told(report) == {"banned": "error", "pinned": "error", "timed": "error"}
    assert "`crm_resource --clear --resource banned --node b`" in str(report["postmortem"]["incidents"])


@pytest.mark.slow
@pytest.mark.parametrize(("seconds", "told"), [(10, {}), (300, {"shop": "error"})])
def test_a_ban_during_planned_work_counts_only_if_the_cluster_waited(tmp_path, seconds, told):
    stop = line(1002, "pacemaker-controld[117]:  notice: Result of stop operation for shop on n2: ok")
    (tmp_path / "messages").write_text("".join([*start(100, "ok"), stop, *start(1002 + seconds, "ok")]))
    for number, (second, standby) in enumerate([(1000, "on"), (1002 + seconds, "off")]):
        status, top = online("n1") + online("n2", standby=standby), f'execution-date="{BEGIN + second}"'
        text = cib(FENCE + primitive("shop"), ban("shop", "n1"), nodes="n1 n2", status=status, top=top)
        (tmp_path / f"pe-input-{number}").write_text(text)
    assert list_told(analyze([tmp_path], page=False)) == told


@pytest.mark.slow
def test_what_stays_down_after_a_stop_of_the_whole_cluster_is_dated_after_the_restart(tmp_path):
    stop = line(1002, "pacemaker-controld[117]:  notice: Result of stop operation for shop on n2: ok")
    (tmp_path / "messages").write_text("".join([*start(100, "ok"), stop, *start(1500, "ok")]))
    stopping = online("n1", shutdown=str(BEGIN + 1000)) + online("n2", shutdown=str(BEGIN + 1000))
    states = {1000: stopping, 1100: online("n1"), 1499: online("n1") + online("n2")}
    for number, (second, status) in enumerate(states.items()):
        top = f'execution-date="{BEGIN + second}"'
        text = cib(FENCE + primitive("shop"), ban("shop", "n1"), nodes="n1 n2", status=status, top=top)
        (tmp_path / f"pe-input-{number}").write_text(text)
    findings = analyze_briefly([tmp_path])["findings"]
    assert [one["at"][11:19] for one in findings if one["code"] == "RSC810"] == ["10:18:20"]


def test_a_missing_quorum_that_is_ignored_is_not_given_as_the_reason(tmp_path):
    text = cib(FENCE + primitive("shop"), properties={"no-quorum-policy": "ignore"}, status=online("a") + online("b"))
    (tmp_path / "cib.xml").write_text(text.replace('have-quorum="1"', 'have-quorum="0"'))
    (title,) = [one["title"] for one in analyze_briefly([tmp_path])["findings"] if one["code"] == "RSC810"]
    assert "quorum" not in title


@pytest.mark.slow
@pytest.mark.parametrize(("plan", "told"), [((), {"shop": "error"}), ((" * Start      shop     ( n1 )",), {})])
def test_a_service_that_the_last_transition_leaves_stopped_needs_no_known_reason(tmp_path, plan, told):
    texts = (*plan, "Calculated transition 3, saving inputs in /var/lib/pacemaker/pengine/pe-input-0.bz2")
    (tmp_path / "messages").write_text("".join(line(9, f"pacemaker-schedulerd[116]:  notice: {one}") for one in texts))
    status, top = online("n1") + online("n2"), f'execution-date="{BEGIN + 9}"'
    (tmp_path / "pe-input-0").write_text(cib(FENCE + primitive("shop"), nodes="n1 n2", status=status, top=top))
    assert list_told(analyze([tmp_path], page=False)) == told


def test_an_anti_colocation_is_fixed_also_when_the_standby_is_over(tmp_path):
    stop = line(1002, "pacemaker-controld[117]:  notice: Result of stop operation for shop on n2: ok")
    (tmp_path / "messages").write_text("".join([*start(100, "ok"), stop, *start(1302, "ok")]))
    apart = '<rsc_colocation id="apart" rsc="shop" with-rsc="db" score="-INFINITY"/>'
    for number, (second, standby) in enumerate([(1000, "on"), (1301, "off")]):
        status, top = online("n1") + online("n2", standby=standby), f'execution-date="{BEGIN + second}"'
        text = cib(FENCE + primitive("shop") + primitive("db"), apart, nodes="n1 n2", status=status, top=top)
        (tmp_path / f"pe-input-{number}").write_text(text)
    report = analyze([tmp_path], page=False)
    assert list_told(report)["shop"] == "warning"
    assert 'id="apart" score="-1000"' in diagnose(report, "shop")["fix"]


@pytest.mark.slow
def test_a_planned_reboot_under_a_shutdown_lock_says_why_no_node_took_over():
    report = sample_report(ROOT / "sample_logs/outages/reboot-under-shutdown-lock.tar.bz2")
    (entry,) = report["postmortem"]["planned"]
    assert entry["text"].count("took over because shutdown-lock=true keeps the resources of oly-1") == 1


@pytest.mark.slow
def test_a_shutdown_lock_is_one_cause_and_needs_no_logs_of_its_node():
    report = sample_report(ROOT / "sample_logs/lab/shutdown/shutdown_lock_left_on/erp-report.tar.bz2")
    assert list_told(report) == {"erp-fs erp-pg erp-ip": "error"}
    assert "went down at 14:53:32" in report["impact"][0]["text"]


@pytest.mark.slow
def test_a_short_stop_that_was_not_asked_for_is_explained_by_the_input_of_its_time(tmp_path):
    stop = line(1002, "pacemaker-controld[117]:  notice: Result of stop operation for shop on n2: ok")
    (tmp_path / "messages").write_text("".join([*start(100, "ok"), stop, *start(1015, "ok")]))
    rule = '<rule id="r" score="-INFINITY"><expression id="e" attribute="ready" operation="ne" value="1"/></rule>'
    constraint = f'<rsc_location id="needs-ready" rsc="shop">{rule}</rsc_location>'
    for number, (second, ready) in enumerate([(1000, "0"), (1015, "1")]):
        status, top = online("n1", ready="0") + online("n2", ready=ready), f'execution-date="{BEGIN + second}"'
        text = cib(FENCE + primitive("shop"), constraint, nodes="n1 n2", status=status, top=top)
        (tmp_path / f"pe-input-{number}").write_text(text)
    report = analyze([tmp_path], page=False)
    assert list_told(report) == {"shop": "warning"}
    assert "needs-ready" in said(report["incidents"][0]["diagnosis"], "cause")
