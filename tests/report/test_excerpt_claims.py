"""An excerpt is read in the same way however it is passed, and its summary claims only what the lines hold."""

import pytest

from pcmklog.model import PcmklogError
from pcmklog.report import render
from tests.support.reports import analyze_briefly

LOST_START = """\
pacemaker-controld[77] error: Node n2 did not send start result (via controller) within 90000ms (action timeout)
pacemaker-controld[77] error: [Action   12]: In-flight rsc op mail_start_0     on n2 (priority: 0, waiting: none)
"""
UNIT_STATUS = """\
[root@n1 ~]# systemctl status pacemaker
* pacemaker.service - Pacemaker High Availability Cluster Manager
     Active: inactive (dead) since Mon 2024-02-05 09:00:00 UTC; 2h ago
     CGroup: /system.slice/pacemaker.service
             `-812 {}
"""
FENCED = """\
Feb  5 09:00:03 n1 corosync[68]:   [TOTEM ] A processor failed, forming new configuration.
Feb  5 09:00:07 n1 pacemaker-controld[85]:  notice: Node n2 state is now lost
Feb  5 09:00:11 n1 pacemaker-controld[85]:  notice: Peer n2 was terminated (reboot) by n1 on behalf of crmd.85: OK
"""
RESTART = """\
2024-02-05T18:00:00+00:00 n1 pacemakerd[81]:  notice: Starting Pacemaker 2.1.5
2024-02-05T18:00:01+00:00 n1 corosync[80]:   [QUORUM] Members[1]: 1
2024-02-05T19:00:01+00:00 n1 pacemakerd[81]:  notice: Shutting down Pacemaker
2024-02-05T19:00:02+00:00 n1 pacemakerd[81]:  notice: Shutdown complete
2024-02-05T19:00:03+00:00 n1 corosync[80]:   [MAIN  ] Corosync Cluster Engine exiting normally
2024-02-05T19:00:06+00:00 n1 systemd[1]: Reached target Shutdown.
{0}:02+00:00 n1 kernel: Linux version 6.1.0-18-amd64 (build@host) (gcc 12.2.0) #1 SMP
{0}:10+00:00 n1 corosync[60]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up
{0}:11+00:00 n1 corosync[60]:   [QUORUM] Members[1]: 1
{0}:12+00:00 n1 pacemakerd[61]:  notice: Starting Pacemaker 2.1.5
"""


@pytest.fixture
def examine(tmp_path):
    def examine_text(text):
        (tmp_path / "excerpt.txt").write_text(text)
        return analyze_briefly([tmp_path / "excerpt.txt"], jobs=1)

    return examine_text


def summarize(report):
    return " ".join(render(report, "text").replace("`", "").split())


def list_titles(report):
    return [finding["title"] for finding in report["findings"]]


def test_a_directory_with_one_file_gives_the_analysis_of_that_file(examine, tmp_path):
    of_file = examine(LOST_START)
    assert [finding["code"] for finding in of_file["findings"]] == ["RSC804"]
    assert list_titles(analyze_briefly([tmp_path], jobs=1)) == list_titles(of_file)


def test_a_step_has_the_resource_that_the_next_line_identifies(examine):
    assert "Find out what mail was waiting for" in summarize(examine(LOST_START))


def test_a_short_text_that_mentions_the_cluster_software_is_analysed(examine):
    assert examine("Since Monday, Corosync takes a minute to start.\n")["findings"] == []
    with pytest.raises(PcmklogError, match="no cluster log"):
        examine("Since Monday, the printer takes a minute to start.\n")


def test_a_retried_sctp_connection_of_dlm_is_a_fault(examine):
    report = examine("Feb  5 09:00:03 n1 kernel: [ 51.100200] dlm: Can't start SCTP association - retrying\n")
    assert "DLM on n1 could not reach another node" in list_titles(report)[0]


@pytest.mark.parametrize(
    ("process", "state"),
    [("/usr/sbin/pacemakerd -f", "was running"), ("/usr/libexec/pacemaker/pacemaker-execd", "was not running")],
)
def test_an_inactive_unit_is_running_if_its_daemon_is_listed(examine, process, state):
    (title,) = list_titles(examine(UNIT_STATUS.format(process)))
    assert title.startswith(f"pacemaker {state} on n1")


def test_the_lines_of_the_init_script_belong_to_the_cluster(examine):
    text = (
        "Signaling Pacemaker Cluster Manager to terminate     [  OK  ]\nWaiting for cluster services to unload......\n"
    )
    report = examine(f"Feb  5 09:00:03 n1 pacemakerd[16]:   notice: Shutting down Pacemaker\n{text}")
    assert "Waiting for cluster services" in summarize(report)
    assert "no known tie" not in summarize(report)


def test_an_excerpt_has_no_final_state(examine):
    report = examine(FENCED)
    assert "n2 was fenced" in summarize(report)
    assert "State at the end" not in render(report, "postmortem")
    assert report["postmortem"]["incidents"][0]["narrative"]["brief"]["outcome"] == "unknown"


def test_status_output_shows_the_final_state_of_an_excerpt(examine):
    status = "[root@n1 ~]# crm_mon -1\nCurrent DC: n1 - partition with quorum\nOnline: [ n1 ]\nOFFLINE: [ n2 ]\n"
    assert "State at the end" in render(examine(FENCED + status), "postmortem")


def test_lines_of_knet_imply_corosync_3_and_no_configuration(examine):
    postmortem = render(examine("[KNET  ] nsscrypto: Digest does not match\n"), "postmortem")
    assert "Corosync 3.0.0 or later" in postmortem
    assert "configuration in the bundle" not in postmortem


def test_a_service_of_rgmanager_is_not_recovered_by_pacemaker(examine):
    summary = summarize(
        examine("Feb  5 09:00:03 n1 rgmanager[31]: #68: Failed to start service:web; return value: 1\n")
    )
    assert "clusvcadm" in summary
    assert "Pacemaker" not in summary


def test_a_plugin_that_runs_is_not_called_unnecessary(examine):
    line = (
        "Feb  5 09:00:03 corosync [pcmk  ] ERROR: process_ais_conf: You have configured a cluster using the Pacemaker "
        "plugin for Corosync. The plugin is not supported in this environment and will be removed very soon.\n"
    )
    summary = summarize(examine(line))
    assert "migrate-to-cman" in summary
    assert "nothing depends on it" not in summary


def test_a_later_peak_of_the_load_has_its_own_time(examine):
    line = "2024-02-0{}+00:00 n1 pacemaker-controld[91]:  notice: High CPU load detected: {}\n"
    (title,) = list_titles(examine(line.format("5T09:00:00", 4.5) + line.format("8T20:30:00", 40.5)))
    assert (
        title == "The load was high on n1 at 09:00:00 on 2024-02-05 (twice), and reached 40.5 at 2024-02-08 20:30:00."
    )


@pytest.mark.parametrize(("boot", "is_reboot"), [("2024-02-05T19:02", True), ("2024-02-09T07:00", False)])
def test_a_node_that_stays_off_was_not_rebooted(examine, boot, is_reboot):
    (work,) = examine(RESTART.format(boot))["postmortem"]["planned_work"]
    assert ("was rebooted" in work["text"]) == is_reboot
    assert ("n1 was off from 19:00:06 to 2024-02-09 07:00:02" in work["text"]) != is_reboot
    assert "no outage" not in work["text"]


def test_a_line_without_a_timestamp_does_not_get_the_time_of_its_neighbour(examine):
    text = (
        "Feb 05 09:00:03 [501] n1 crmd: notice: do_state_transition: State transition S_POLICY_ENGINE -> S_IDLE\n"
        "[434] n1 corosyncnotice  [TOTEM ] A processor failed, forming new configuration.\n"
        "Feb 05 09:20:00 [501] n1 crmd: notice: do_state_transition: State transition S_IDLE -> S_POLICY_ENGINE\n"
    )
    assert "timed out on n1 at or after 09:00:03" in summarize(examine(text))
