"""The steps in the summary of an excerpt presuppose nothing that its lines do not show."""

import pytest

from pcmklog.report import render
from tests.support.reports import analyze_briefly

SPARE_LINK = """\
Feb  5 09:00:03 n1 corosync[68]:   [KNET  ] link: host: 2 link: 1 is down
Feb  5 09:00:03 n1 corosync[68]:   [KNET  ] host: host: 2 (passive) best link: 0 (pri: 1)
Feb  5 09:00:04 n1 corosync[68]:   [KNET  ] rx: host: 2 link: 1 is up
"""
DLM_REQUEST = """\
Feb  5 09:00:03 n1 dlm_controld[90]: 412 fence request 2 pid 95 startup time 1707123600 fence_all dlm_stonith
Feb  5 09:00:03 n1 stonith-ng[81]: notice: Client stonith-api.95.0a1b wants to fence (reboot) '2' with device '(any)'
"""
RING_TIMEOUT = "Feb  5 09:00:03 n1 corosync[68]:   [TOTEM ] A processor failed, forming new configuration.\n"
FAILED_FENCING = (
    "Feb  5 09:00:03 n1 stonith-ng[81]:    error: Operation reboot of n2 by n1 for crmd.85@n1.0a1b2c3d: Timer expired\n"
)
DEPENDENCY = """\
Feb  5 09:00:03 n1 Filesystem(data)[70]: INFO: Running start for /dev/vdb on /srv
Feb  5 09:00:03 n1 systemd: Starting Prepare web settings...
Feb  5 09:00:03 n1 systemd: Started Prepare web settings.
Feb  5 09:00:03 n1 systemd: Starting Prepare web settings...
Feb  5 09:00:03 n1 systemd: Started Prepare web settings.
Feb  5 09:00:03 n1 apache(web)[71]: ERROR: open(/srv/web/site.conf): No such file or directory
"""


@pytest.mark.parametrize(
    ("text", "expected", "unfounded"),
    [
        pytest.param(SPARE_LINK, "affected network path", "lost each other", id="spare link"),
        pytest.param(DLM_REQUEST, "why DLM requested the fencing", "scheduler", id="DLM request"),
        pytest.param(RING_TIMEOUT, "why the token timed out", "node that dropped out", id="token"),
        pytest.param(FAILED_FENCING, "Fix fencing for n2", "fence agent reported", id="failed fencing"),
        pytest.param(DEPENDENCY, "/srv/web/site.conf", "next run", id="dependency"),
    ],
)
def test_steps_have_no_unfounded_premise(tmp_path, text, expected, unfounded):
    (tmp_path / "excerpt.txt").write_text(text)
    summary = render(analyze_briefly([tmp_path / "excerpt.txt"], jobs=1), "text")
    steps = " ".join(summary.replace("`", "").split()).partition("What to do")[2]
    assert expected in steps
    assert unfounded not in steps
