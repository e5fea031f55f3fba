"""A few lines of one daemon: those of a fault name it, and those of a healthy cluster accuse nobody."""

import pytest

from tests.support.few_lines import cases, titles, told
from tests.support.reports import analyze_briefly

# By case: code and node of the finding (`me` wrote the lines), then the lines.
FAULTS = """
RSC802 me
pacemaker-controld[7]: notice: Result of start operation for shop on {me}: not running

RSC802 me
lrmd: [7]: WARN: Managed mail:start process 81 exited with return code 1.

RSC804 me
lrmd: [7]: WARN: operation monitor[9] on ocf::Xen::vm for client 8, its parameters: name=[vm] : pid [81] timed out

RSC803 elm
pengine: [7]: WARN: unpack_rsc_op: Processing failed op web_last_failure_0 on elm: not running (7)

RSC803 oak
pengine[7]: notice: Recover web:1\t(Slave oak)

RSC803 fir
attrd[7]: info: attrd_peer_update: Setting fail-count-web[fir]: (null) -> 2 from {me}

RSC810 me
pengine: [7]: WARN: native_color: Resource web cannot run anywhere

QRM501 me
pacemaker-schedulerd[7]: notice:  * Stop       web     (   {me} )   due to no quorum

RSC801 me
rgmanager[7]: [fs] 'umount /srv/mail' failed, error=1

RSC803 me
rgmanager[7]: [ip] Link for bond1: Not detected

FEN602 yew
fence_pcmk[7]: Call to fence yew (off) failed with rc=194

MEM407 bay
kernel: CMAN: removing node bay from the cluster : No response to messages

MEM407 box
pve-ha-crm[7]: node 'box': state changed from 'online' => 'unknown'

QRM501 me
pve-ha-lrm[7]: lost lock 'ha_agent_{me}_lock - cfs lock update failed - Permission denied

FRK203 me
abrt[7]: Saved core dump of pid 81 (/usr/sbin/corosync) to /var/spool/abrt/ccpp-81 (4096 bytes)
"""
HEALTHY = """
cib: [7]: WARN: send_ipc_message: IPC Channel to 81 is not connected

corosync[7]: [VOTEQ ] Waiting for all cluster members. Current votes: 1 expected_votes: 2
corosync[7]: [SERV  ] Service engine loaded: corosync vote quorum service v1.0 [5]

pacemaker-controld[7]: warning: No quorum
pacemaker-controld[7]: notice: Pacemaker controller successfully started and accepting connections

pacemaker-attrd[7]: info: Connection to CIB manager for attrd failed: Transport endpoint is not connected

crmd: [7]: info: do_dc_join_offer_all: join-3: Waiting on 2 outstanding join acks

crmd[7]: notice: Unable to get node name for nodeid 4
crmd[7]: notice: Defaulting to uname -n for the local corosync node name

lrmd: [7]: WARN: For LSB init script, no additional parameters are needed.

lrmd: [7]: WARN: Managed mail:monitor process 81 exited with return code 7.

Filesystem(srv)[8]: WARNING: Couldn't find device [/dev/drbd3]. Expected /dev/??? to exist

pvedaemon[7]: authentication failure; rhost=192.0.2.9 user=ann@pve msg=no such user

pvedaemon[7]: VM 204 qmp command failed - VM 204 qmp command 'guest-ping' failed - got timeout

multipathd[7]: sdc: failed to get udev uid: Invalid argument

kernel: drbd mail: conn( Connected -> Disconnecting )
kernel: block drbd3: disk( UpToDate -> Failed )
"""


@pytest.mark.slow
def test_the_fault_and_its_node_are_named(tmp_path):
    found = told(tmp_path, [lines for _, *lines in cases(FAULTS)])
    assert [(case, got) for case, got in zip(cases(FAULTS), found, strict=True) if case[0] not in got] == []


def test_what_healthy_clusters_log_is_no_fault(tmp_path):
    found = told(tmp_path, cases(HEALTHY))
    assert [(case, got) for case, got in zip(cases(HEALTHY), found, strict=True) if got] == []


def test_the_plugin_misses_daemons_that_are_just_starting(tmp_path):
    line = "corosync[7]: [pcmk  ] WARN: Sending message to local.cib failed: ipc delivery failed (rc=-2)"
    assert told(tmp_path, [[line]]) == [set()]


def test_a_hyphen_in_the_name_of_a_node_is_not_part_of_the_resource(tmp_path):
    found = titles(tmp_path, "crmd[7]: notice: web-1-shop-ip_start_0:12 [ ocf-exit-reason:no such interface ]")
    assert found["RSC802"].startswith("shop-ip ")


def test_any_of_the_lines_on_missing_fencing_says_so(tmp_path):
    advice = "pengine[7]: error: Either configure some or disable STONITH with the stonith-enabled option"
    summary = 'Configuration ERRORs found during PE processing.  Please run "crm_verify -L" to identify issues.'
    assert [*titles(tmp_path, advice, f"pengine[7]: notice: {summary}")] == ["FEN603"]


@pytest.mark.slow
@pytest.mark.parametrize(("others", "codes"), [(150, ["FRK203"]), (600, [])])
def test_an_error_counts_in_a_long_paste_that_shows_nothing_else(others, codes, tmp_path):
    sessions = (f"systemd[1]: Started Session {number} of user root." for number in range(others))
    assert [*titles(tmp_path, *sessions, "crmd[7]: error: Connection to the CIB terminated")] == codes


def test_remarks_behind_lines_are_not_part_of_their_messages(tmp_path):
    fine = "pacemaker-controld[7]: notice: Result of start operation for shop on web-1: ok   <<<< this worked"
    assert [*titles(tmp_path, fine, "pmxcfs[8]: [status] notice: node lost quorum  # why?", fine)] == ["QRM501"]


def test_a_single_wrapped_message_is_joined(tmp_path):
    line = "pengine[7]: warning: Processing failed start\nof shop on web-2: not installed"
    assert "on web-2" in titles(tmp_path, line)["RSC802"]


@pytest.mark.slow
@pytest.mark.parametrize("line", ["# pmxcfs[8]: [status] notice: node lost quorum", "crmd[8]:warning: Quorum lost"])
def test_a_line_without_time_is_read_in_a_comment_and_without_its_blank(line, tmp_path):
    log = tmp_path / "copied.txt"
    log.write_text(f"{line}\n")
    assert [one["code"] for one in analyze_briefly([log], jobs=1)["findings"]] == ["QRM501"]


def test_what_no_startup_or_shutdown_explains_is_told_without_times(tmp_path):
    log = tmp_path / "copied.txt"
    log.write_text("""\
elm corosync[7]: [SERV  ] Unloading all Corosync service engines.
elm corosync[7]: [pcmk  ] notice: Preventing Corosync shutdown.  Please ensure Pacemaker is stopped first.
""")
    assert [one["code"] for one in analyze_briefly([log], jobs=1)["findings"]] == ["ORD102"]
