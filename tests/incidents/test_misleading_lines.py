"""Lines that are easily taken for more or less than they say, in made-up logs."""

import pytest

from tests.incidents.diagnosis.scenes import (
    fail_monitor,
    form_ring,
    operate,
    start_corosync,
    tell,
    write_corosync_conf,
)
from tests.support.diagnosis import line
from tests.support.logs import bundle
from tests.support.paths import RULE_SAMPLES
from tests.support.reports import analyze_briefly

pytestmark = pytest.mark.slow

WORKED = *operate(100, "start", "ok"), *operate(200, "stop", "ok")


def find(folder, code, *lines):
    filler = [line(second, f"cron[{second}]: job ran") for second in range(0, 3000, 60)]
    log = "".join(sorted((*filler, *lines), key=lambda text: text[:19]))
    report = analyze_briefly([bundle(folder, {"n2/messages": log, **write_corosync_conf()})], jobs=1)
    return [one for one in report["findings"] if one["code"] == code]


def test_a_second_fatal_start_belongs_to_the_finding(tmp_path):
    fatal = "pacemakerd[{}]:  warning: Shutting cluster down because pacemaker-attrd[{}] had fatal failure"
    (finding,) = find(tmp_path, "FRK210", line(100, fatal.format(93, 97)), line(117, fatal.format(193, 197)))
    assert "10:01:57" in finding["until"]


@pytest.mark.parametrize(
    ("message", "ending"),
    [
        ("Pacemaker child process crmd no longer wishes to be respawned. Shutting ourselves down.", "shut down."),
        ("Child process crmd no longer wishes to be respawned", "it was not restarted."),
    ],
)
def test_only_one_wording_of_an_inhibited_respawn_shuts_pacemaker_down(tmp_path, message, ending):
    (finding,) = find(tmp_path, "FRK210", line(100, f"pacemakerd[93]:  warning: {message}"))
    assert finding["title"].endswith(ending)


def test_stopping_corosync_after_a_fatal_exit_is_no_recovery():
    (incident,) = analyze_briefly([RULE_SAMPLES / "FRK210/bad"], jobs=1)["incidents"]
    assert incident["recovered"] is None


@pytest.mark.parametrize(("second", "severity"), [(300, "info"), (400, "warning")])
def test_retransmissions_are_normal_only_while_a_node_returns(tmp_path, second, severity):
    rings = (
        *start_corosync(10, "n2"),
        *form_ring(200, "n2", "2", " left: 1"),
        *form_ring(300, "n2", "1 2", " joined: 1"),
    )
    burst = [line(second + 1, f"corosync[87]:   [TOTEM ] Retransmit List: {n}") for n in range(10)]
    assert [one["severity"] for one in find(tmp_path, "MEM406", *rings, *burst)] == [severity]


def test_the_probe_of_a_process_is_not_quoted_like_a_kill(tmp_path):
    said = "pgsql(shop)[700]: ERROR: command failed: runuser postgres -c cd /srv; kill -s 0 1316 >/dev/null 2>&1"
    (finding,) = find(tmp_path, "RSC803", line(500, said), fail_monitor(500, "not running"))
    assert finding["title"].endswith("the agent did not find its process 1316.")


def test_the_executors_hint_is_no_reason_for_a_timeout(tmp_path):
    hint = "Investigate reason for timeout, and adjust configured operation timeout if necessary"
    (finding,) = find(tmp_path, "RSC801", *operate(500, "stop", f"Timed Out after 4s ({hint})"))
    assert "Investigate" not in finding["title"]


def test_a_certificate_is_compared_with_the_key_that_the_error_names(tmp_path):
    said = "widgetd[700]: fatal: Certificate and private key n2:443:0 from /etc/a.crt and /etc/a.key do not match"
    steps = tell(tmp_path, *WORKED, *operate(1000, "start", "error", said)).steps
    assert "-pubkey -in /etc/a.crt" in steps
    assert "-pubout -in /etc/a.key" in steps


@pytest.mark.parametrize(("path", "is_cause"), [("/etc/widgetd/a.conf", True), ("/var/lib/widgetd/a.db", False)])
def test_a_private_mode_from_ansible_explains_a_denial_only_under_etc(tmp_path, path, is_cause):
    task = line(900, f"ansible-file: Invoked with path={path} mode=0600 recurse=False")
    failed = operate(1000, "start", "error", f'widgetd[700]: fatal: cannot open "{path}": Permission denied')
    assert ("Ansible" in " ".join(tell(tmp_path, *WORKED, task, *failed).said("cause"))) == is_cause


def test_the_full_file_system_is_named_by_the_folder_in_the_error(tmp_path):
    failed = operate(1000, "start", "error", 'widgetd[700]: fatal: cannot write "/srv/run/a": No space left on device')
    assert "the file system that holds /srv/run," in tell(tmp_path, *WORKED, *failed).steps


def test_a_retransmit_list_does_not_prove_that_messages_were_lost(tmp_path):
    line = "Nov 12 08:15:{0:02} oak corosync[40]:   [TOTEM ] Retransmit List: a{0}\n"
    (log := tmp_path / "messages").write_text("".join(map(line.format, range(9))))
    report = analyze_briefly([log], jobs=1)
    assert "were lost or delayed" in report["findings"][0]["title"]
    assert "lost messages" not in report["incidents"][0]["title"]
