"""What a scheduled job runs is a command like any other, and the fix is to change the job."""

import pytest

from pcmklog.state.host.commands.access import may_sweep
from pcmklog.state.host.commands.effects import list_script_effects
from tests.incidents.diagnosis.scenes import fail_monitor, make_activity, operate, tell
from tests.rules.checks.cibs import primitive
from tests.support.diagnosis import line

MISSED = line(1999, "widgetd[700]: ERROR: cannot open /srv/pool/a.sock: No such file or directory")


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("find /opt /srv -mtime +3 -delete", True),
        (r"find /srv -name '*.sock' -exec rm {} \;", True),
        ("find /srv -print0 | xargs -0 rm -f", True),
        ("tmpwatch --all 10d /srv", True),
        ("tmpwatch 10d /srv", False),
        ("tmpwatch -a -x /srv/pool 10d /srv", False),
        ("find /srv -type f -delete", False),
        ("find /srv -name '*.log' -delete", False),
        ("find /srv ! -path '/srv/pool/a.sock*' -delete", False),
        ("find /srv -maxdepth 1 -delete", False),
        ("systemd-tmpfiles --clean", False),
    ],
)
def test_which_files_a_cleaner_may_take(command, expected):
    effects = list_script_effects(make_activity(0, command))
    assert effects
    assert any(may_sweep(one, "/srv/pool/a.sock") for one in effects) is expected


def fail_after(command, *said):
    job = line(1995, f"CRON[900]: (root) CMD ({command})")
    back = *operate(2001, "stop", "ok", lasts=1), *operate(2003, "start", "ok")
    return [*operate(100, "start", "ok"), job, *said, fail_monitor(2000, "not running"), *back]


@pytest.mark.slow
def test_the_script_of_a_job_is_read_and_what_is_back_is_not_restored(tmp_path):
    files = {"n2/usr/local/bin/tidy": "#!/bin/sh\ncd /\nrm -f /srv/pool/*\n"}
    told = tell(tmp_path, *fail_after("/usr/local/bin/tidy", MISSED), files=files)
    assert "Change the job in /usr/local/bin/tidy on n2" in told.steps
    assert "Restore" not in told.steps


def test_a_job_of_unknown_content_is_not_suspected(tmp_path):
    told = tell(tmp_path, *fail_after("/usr/local/bin/tidy", MISSED))
    assert not told.said("candidate")
    assert "tidy" not in told.steps


def test_a_job_that_takes_the_pid_file_is_only_suspected_without_an_error(tmp_path):
    shop = primitive("shop", "ocf:heartbeat:anything", {"pidfile": "/srv/pool/a.pid"})
    told = tell(tmp_path, *fail_after("find /srv/pool -mtime +7 -delete"), resources=shop)
    assert "/srv/pool/a.pid" in told.said("candidate")[0]
    assert "/srv/pool" not in told.steps
