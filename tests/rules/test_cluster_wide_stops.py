"""A setting of the whole cluster that leaves the services stopped is an incident, unless it was undone."""

import pytest

from tests.support.shop import CIB, analyze_shop, result, start_shop, stop

pytestmark = pytest.mark.slow

DEFAULTS = "rsc_defaults/meta_attributes[@id='site']"
PROPERTIES = "crm_config/cluster_property_set[@id='cib-bootstrap-options']"
OWN_META = "resources/group[@id='shop']/meta_attributes[@id='shop-meta']"
STOPS = [*stop(101, "n1", "vip"), *stop(103, "n1", "db")]
RESTORE = "crm_attribute --type rsc_defaults --name target-role --update Started"


def write_pair(name, value):
    return f'<nvpair id="set-{name}" name="{name}" value="{value}"/>'


def log_edit(at, epoch, edit):
    texts = (
        f"Diff: --- 0.{epoch - 1}.0 2",
        f"Diff: +++ 0.{epoch}.0 (null)",
        f"+  /cib:  @epoch={epoch}, @num_updates=0",
        edit,
        f"Completed cib_apply_diff operation for section 'all': OK (rc=0, origin=n2/cibadmin/2, version=0.{epoch}.0)",
    )
    return [(at, "n2", f"pacemaker-based[67]:  info: {text}") for text in texts]


def log_setting(section, name, value):
    return log_edit(100, 2, f"++ /cib/configuration/{section}:  {write_pair(name, value)}")


def write_cib(*, default="", option="", own="", status=""):
    defaults = f'<rsc_defaults><meta_attributes id="site">{default}</meta_attributes></rsc_defaults>'
    options = f'<cluster_property_set id="cib-bootstrap-options">{option}</cluster_property_set>'
    text = CIB.replace(' epoch="1"', ' epoch="2" have-quorum="1"').replace(
        "<crm_config/>", f"<crm_config>{options}</crm_config>"
    )
    text = text.replace(
        '<group id="shop">', f'<group id="shop"><meta_attributes id="shop-meta">{own}</meta_attributes>'
    )
    return {"n2/cib.xml": text.replace("</configuration>", f"{defaults}</configuration>{status}")}


STATUS = "<status>{}</status>".format(
    "".join(
        f'<node_state id="{number}" uname="n{number}" in_ccm="true" crmd="online" join="member" expected="member"/>'
        for number in (1, 2)
    )
)
STOPPED = write_pair("target-role", "Stopped")
STOP_ALL = write_pair("stop-all-resources", "true")
SET_DEFAULT = log_setting(DEFAULTS, "target-role", "Stopped")
SET_STOP_ALL = log_setting(PROPERTIES, "stop-all-resources", "true")
NO_CIB = {"n2/cib.xml": ""}
FAULTS = {
    "default in the logs and the CIB": (SET_DEFAULT, write_cib(default=STOPPED), "target-role=Stopped", RESTORE),
    "default in the logs alone": (SET_DEFAULT, NO_CIB, "target-role=Stopped", RESTORE),
    "default that is newer than the CIB": (SET_DEFAULT, {}, "target-role=Stopped", RESTORE),
    "default in the CIB alone": ([], write_cib(default=STOPPED), "target-role=Stopped", RESTORE),
    "default in a CIB with a status": (
        SET_DEFAULT,
        write_cib(default=STOPPED, status=STATUS),
        "target-role=Stopped",
        RESTORE,
    ),
    "stop-all in the logs alone": (SET_STOP_ALL, NO_CIB, "stop-all-resources", "stop-all-resources --update false"),
    "stop-all in a CIB with a status": (
        SET_STOP_ALL,
        write_cib(option=STOP_ALL, status=STATUS),
        "stop-all-resources",
        "stop-all-resources --update false",
    ),
    "opt-in in the logs alone": (
        log_setting(PROPERTIES, "symmetric-cluster", "false"),
        NO_CIB,
        "symmetric-cluster",
        "symmetric-cluster --update true",
    ),
}


@pytest.mark.parametrize("case", FAULTS)
def test_the_setting_is_the_cause_and_a_step_undoes_it(tmp_path, case):
    lines, files, setting, command = FAULTS[case]
    report = analyze_shop(tmp_path, *lines, *STOPS, more=files)
    (incident,) = report["postmortem"]["incidents"]
    assert report["verdict"]["status"] == "fault"
    assert {service["state"] for service in report["present"]["services"]} == {"down"}
    assert any(setting in entry["text"] for entry in incident["cause"] if entry["grade"] == "cause")
    assert sum(command in step for step in incident["actions"]) == 1


PAIR = f"/cib/configuration/{DEFAULTS}/nvpair[@id='set-target-role']"
OPTION = f"/cib/configuration/{PROPERTIES}/nvpair[@id='set-stop-all-resources']"
OWN_STOP = log_setting(OWN_META, "target-role", "Stopped")
INNOCENT = {
    "one group is disabled": (OWN_STOP, write_cib(own=STOPPED)),
    "one group is disabled under a standing default": (
        OWN_STOP,
        write_cib(default=STOPPED.replace("set-", "site-"), own=STOPPED, status=STATUS),
    ),
    "the default is removed": ([*SET_DEFAULT, *log_edit(200, 3, f"-- {PAIR}"), *start_shop(202, "n1")], {}),
    "the set of defaults is removed as the logs end": (
        [*SET_DEFAULT, *log_edit(499, 3, f"-- /cib/configuration/{DEFAULTS}")],
        write_cib(default=STOPPED),
    ),
    "stop-all is ended": (
        [*SET_STOP_ALL, *log_edit(200, 3, f"+  {OPTION}:  @value=false"), *start_shop(202, "n1")],
        write_cib(option=STOP_ALL),
    ),
    "a later CIB no longer has the default": (SET_DEFAULT, {"n2/cib.xml": CIB.replace(' epoch="1"', ' epoch="3"')}),
}


@pytest.mark.parametrize("case", INNOCENT)
def test_a_deliberate_or_finished_stop_is_no_fault(tmp_path, case):
    lines, files = INNOCENT[case]
    report = analyze_shop(tmp_path, *lines, *STOPS, more=files)
    assert (report["verdict"]["status"], report["incidents"]) == ("no-fault", [])


def test_a_default_that_demotes_every_primary_is_a_fault(tmp_path):
    lines = [result(20, "n1", "promote", "db"), *log_setting(DEFAULTS, "target-role", "Unpromoted")]
    report = analyze_shop(tmp_path, *lines, result(102, "n1", "demote", "db"), more=NO_CIB)
    (incident,) = report["postmortem"]["incidents"]
    assert "target-role=Unpromoted" in incident["cause"][0]["text"]
    assert any(RESTORE in step for step in incident["actions"])


@pytest.mark.parametrize(
    ("package", "command"),
    [
        ("pcs-0.11.7-2.el9", "pcs resource defaults set update site meta target-role=Started"),
        ("pcs-0.10.4-6.el8", RESTORE),
        ("crmsh-4.4.0-1", "crm configure rsc_defaults site: target-role=Started"),
    ],
)
def test_the_step_edits_the_set_that_has_the_default(tmp_path, package, command):
    packages = {"n2/installed-rpms": f"{package}.x86_64    Mon Jan  5 10:00:00 2026\n"}
    report = analyze_shop(tmp_path, *SET_DEFAULT, *STOPS, more=write_cib(default=STOPPED) | packages)
    assert any(command in step for step in report["postmortem"]["incidents"][0]["actions"])
