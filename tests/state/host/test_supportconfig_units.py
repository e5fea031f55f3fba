"""Units of which a supportconfig has the output of `systemctl show` and `status`, but no files."""

from math import inf

import pytest

from pcmklog.state.divergence.jobs import find_last_blocker
from pcmklog.state.host.boots.unit_hosts import list_unit_hosts
from pcmklog.state.host.boots.unit_jobs import select_jobs
from pcmklog.state.host.boots.unit_lines import attribute_lines
from pcmklog.state.host.boots.unit_survey import list_unit_programs, read_unit_settings
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.logs.lines import read_lines
from tests.support.diagnosis import line
from tests.support.logs import loaded
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report

SHOWN_TUNNEL = """\
ExecMainPID=91
ExecStartPre={ path=/opt/open-line ; argv[]=/opt/open-line -p 7443 ; ignore_errors=no ; pid=0 ; status=0/0 }
ExecStartPreEx={ path=/opt/open-line ; argv[]=/opt/open-line -p 7443 ; flags= ; pid=0 ; status=0/0 }
FragmentPath=/etc/systemd/system/tunnel.service
Id=tunnel.service
RuntimeDirectory=tunnel
SyslogIdentifier=
"""
SHOWN_RSYSLOG = "ActiveEnterTimestamp=Mon 2026-11-02 10:00:01 UTC\nId=rsyslog.service\nLimitRSS=infinity\n"
REFUSAL = ["Failed to start bond.service - Bond.", "Dependency failed for Corosync Cluster Engine."]
MESSAGES = [
    line(1, "systemd[1]: Starting metrics.service - Metrics..."),
    line(1, "systemd[1]: Starting tunnel.service - Tunnel..."),
    line(1, "open-line[83]: listening on 127.0.0.1:7443"),
    line(1, "systemd[1]: Started metrics.service - Metrics."),
    line(1, "systemd[1]: Started tunnel.service - Tunnel."),
    line(9, "systemd[1]: Mounted srv-data.mount - Data."),
    *(line(20, f"systemd[1]: {text}").replace("+", ".950000+") for text in REFUSAL),
]
STATUS = "* corosync.service - Corosync Cluster Engine\n     Active: inactive (dead)\n\n"


def write_command(command, output):
    return f"#==[ Command ]======#\n# /usr/bin/{command}\n{output}\n"


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    shown = {"tunnel": SHOWN_TUNNEL, "rsyslog": SHOWN_RSYSLOG}
    status = STATUS + f"Nov 02 10:00:20 n2 systemd[1]: {REFUSAL[1]}\n"
    files = {
        "basic-environment.txt": write_command("uname -a", "Linux n2 6.4.0 #1 SMP x86_64 GNU/Linux\n"),
        "messages.txt": "#==[ Log File ]======#\n# /var/log/messages\n" + "".join(MESSAGES),
        "systemd.txt": "".join(write_command(f"systemctl show '{unit}.service' | sort", shown[unit]) for unit in shown),
        "etc.txt": "#==[ Configuration File ]======#\n# /etc/systemd/system/tunnel.service.d/a.conf\n[Unit]\n",
        "systemd-status.txt": write_command("systemctl status 'corosync.service'", status),
    }
    return loaded(tmp_path_factory.mktemp("scc"), {f"scc_n2_261102_1005/{name}": text for name, text in files.items()})


def list_writing_units(store, programs):
    jobs = select_jobs(read_unit_changes(store, "n2", -inf, inf), "boot")
    return [*attribute_lines(store, read_lines(store, "n2", 0, 2e9), jobs, programs)]


def test_a_message_before_the_ends_of_two_starts_belongs_to_neither_unit(store):
    assert list_writing_units(store, {}) == []


def test_the_shown_command_identifies_the_unit_of_a_message(store):
    programs = {"tunnel.service": list_unit_programs(store, "n2", "tunnel.service")}
    assert list_writing_units(store, programs) == ["tunnel.service"]


@pytest.mark.parametrize("node", ["n2", "peer"])
def test_shown_settings_have_the_form_of_a_unit_file(store, node):
    settings = [(key, value) for key, value, _ in read_unit_settings(store, node, "tunnel.service")]
    assert settings == [("ExecStartPre", "/opt/open-line -p 7443"), ("RuntimeDirectory", "tunnel")]


def test_the_outputs_of_systemctl_are_not_logs(store):
    assert {found.file.rpartition("/")[2] for found in read_lines(store, "n2", 0, 2e9)} == {"messages"}


def test_a_line_in_a_status_does_not_hide_the_unit_that_failed_before_it(store):
    assert find_last_blocker(store, "n2").unit == "bond.service"


def test_a_node_that_mounted_a_unit_is_meant_to_run_it(store):
    assert list_unit_hosts(store, "srv-data.mount") == {"n2"}


def test_a_recorded_supportconfig_gives_the_late_unit_as_the_cause():
    report = sample_report(*sorted((SAMPLES / "ordering/sles-late-key").iterdir()))
    (incident,) = report["incidents"]
    assert next(found["code"] for found in report["findings"] if found["id"] == incident["root"]) == "RSC802"
    assert incident["sentence"].endswith("because tpm-unwrap.service was not ready at boot.")
