"""`pcmklog check` uses what one file says, and asks for none that the cluster cannot have."""

import re

import pytest

from pcmklog.analyze import analyze, check
from pcmklog.query.checks import render_text
from tests.rules.checks.bundles import by_status, corosync, list_traps, write
from tests.rules.checks.cibs import cib, primitive

REMOTE_BUG, SYSTEMD_BUG = "pacemaker-remote-lacks-newer-schema", "pacemaker-systemd-reexec-fails-monitors"


def write_cluster_conf(*methods, agent="fence_apc"):
    """Return a cluster.conf in which ash has the device `rack`, and elm a method for each of these lists of devices."""

    def write_node(name, own):
        devices = ("".join(f'<device name="{one}"/>' for one in method.split()) for method in own)
        fence = "".join(f'\n<method name="m{n}">{inside}</method>' for n, inside in enumerate(devices))
        return f'\n<clusternode name="{name}" nodeid="{ord(name[0])}"><fence>{fence}</fence></clusternode>'

    return (
        f'<cluster name="depot" config_version="2"><clusternodes>{write_node("ash", ["rack"])}'
        f'{write_node("elm", methods)}</clusternodes>\n<fencedevices><fencedevice name="rack" agent="{agent}"/>'
        '</fencedevices>\n<rm><vm name="guest"/></rm></cluster>\n'
    )


@pytest.mark.parametrize(
    ("methods", "traps", "remarks"),
    [
        (["rack"], None, None),
        (["rack ilo"], ["elm cannot be fenced: cluster.conf does not define ilo."], None),
        (["ilo", "rack"], None, ["A fence method of elm fails: cluster.conf does not define ilo."]),
        ([], ["elm cannot be fenced: it has no fence method with a device."], None),
    ],
)
def test_each_node_of_rgmanager_needs_a_method_with_defined_devices(tmp_path, methods, traps, remarks):
    answer = check(write(tmp_path, {"cluster.conf": write_cluster_conf(*methods)}))
    assert list_traps(answer).get("fence-targets") == traps
    assert list_traps(answer, "remarks").get("fence-targets") == remarks
    assert "cib.xml" not in render_text(answer, 200)


def test_a_cut_cluster_conf_does_not_show_that_a_device_is_missing(tmp_path):
    text = write_cluster_conf("rack").replace("<clusternodes>", '<rm><vm name="early"/></rm><clusternodes>')
    answer = check(write(tmp_path, {"cluster.conf": text.partition("<fencedevices>")[0]}))
    assert "fence-targets" in by_status(answer, "not checked")


def test_cman_that_leaves_fencing_to_pacemaker_needs_the_cib(tmp_path):
    answer = check(write(tmp_path, {"cluster.conf": write_cluster_conf("rack", agent="fence_pcmk")}))
    assert "cib.xml" in by_status(answer, "not checked")["fence-targets"]["not_checked"]


def test_the_settings_of_sbd_without_a_disk_are_read(tmp_path):
    sbd = "SBD_PACEMAKER=yes\nSBD_WATCHDOG_DEV=/dev/watchdog1\n"
    answer = check(write(tmp_path, {"sbd": sbd, "corosync.conf": corosync("a b c")}))
    assert "sbd-msgwait" in by_status(answer, "not applicable")
    assert "watchdog-fencing-timeout" in by_status(answer, "not checked")


def test_a_disabled_resource_without_a_monitor_is_a_remark(tmp_path):
    resources = primitive("spare", meta={"target-role": "Stopped"}, ops="")
    answer = check(write(tmp_path, {"cib.xml": cib(resources)}))
    assert list_traps(answer, "remarks")["monitors"] == ["spare, which is disabled, has no enabled recurring monitor."]
    assert "monitors" in by_status(answer, "passed")


def test_the_date_of_a_file_is_called_so(tmp_path):
    heading = render_text(check(write(tmp_path, {"cib.xml": cib(primitive("mail"))})), 200).splitlines()[2]
    assert re.search(r"CIB 0\.5\.0, .* dated [\d-]+ [\d:]+ UTC \(cib\.xml\)", heading)


@pytest.mark.parametrize(
    ("resource", "bugs"),
    [
        (primitive("mail"), []),
        (primitive("mail", "systemd:postfix"), [SYSTEMD_BUG]),
        (primitive("far", "ocf:pacemaker:remote"), [REMOTE_BUG]),
        (primitive("vm", meta={"remote-node": "guest"}), [REMOTE_BUG]),
    ],
)
def test_a_bug_is_named_only_if_the_cluster_has_what_it_needs(tmp_path, resource, bugs):
    text = cib(resource, properties={"dc-version": "2.1.2"}, top='dc-uuid="a"')
    answer = check(write(tmp_path, {"cib.xml": text}))
    remarks = " ".join(list_traps(answer, "remarks")["known-bugs"])
    assert [bug for bug in (REMOTE_BUG, SYSTEMD_BUG) if bug in remarks] == bugs


def test_a_misspelt_option_and_the_plugin_fail_their_checks(tmp_path):
    text = corosync("a b c", quorum="wait_for_al: 1\nexpected_votes: 5") + "service {\nname: pacemaker\nver: 1\n}\n"
    bundle = write(tmp_path, {"corosync.conf": text.replace("ring0_addr: a", "name: a\nring0_addr: a")})
    assert by_status(check(bundle), "failed").keys() == {"votes", "corosync-options", "corosync-plugin"}
    assert "different numbers" not in str(analyze(bundle, jobs=1, page=False))


def test_the_report_on_a_cluster_conf_names_its_traps(tmp_path):
    report = analyze(write(tmp_path, {"cluster.conf": write_cluster_conf("ilo")}))
    assert report["checks"]["summary"] == "a node that cannot be fenced"


def test_analyze_gives_no_all_clear_on_a_configuration_that_fails_a_check(tmp_path):
    report = analyze(write(tmp_path, {"cluster.conf": write_cluster_conf("ilo")}))
    told = report["postmortem"]
    assert (told["result"], told["mood"]) == ("The configuration fails 1 check", "warned")
    assert told["summary"][0]["text"] == "elm cannot be fenced: cluster.conf does not define ilo."
    assert (told["configuration"], told["traps"]) == ("a node that cannot be fenced", [told["summary"][0]["text"]])
    assert "pcmklog check " in told["actions"][0]
    assert report["verdict"]["sentences"][:2] == [f"{told['result']}.", "Configuration: a node that cannot be fenced."]
