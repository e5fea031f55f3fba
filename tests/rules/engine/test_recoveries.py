"""A fault that was over is told with its recovery, and only with its own."""

import pytest

from tests.support.reports import analyze_briefly

LINK = "corosync[3]:   [KNET  ] link: host: 2 link: 1 is down"
FAULTY = "corosync[3]:   [TOTEM ] Marking ringid 1 interface 192.0.2.5 FAULTY"
RECOVERED = "corosync[3]:   [TOTEM ] Automatically recovered ring 1"
BANNER = "corosync[3]:   [MAIN  ] Corosync Cluster Engine ('1.2.7'): started and ready to provide service."
REFUSED = "corosync[3]:   [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1397."
FORMED = "corosync[3]:   [TOTEM ] A processor joined or left the membership and a new membership was formed."
UNCONNECTED = (
    "pacemaker-remoted[4]: warning: Cannot proxy IPC connection from uid 0 gid 0 to cib_rw "
    "because not connected to cluster"
)
ACCEPTED = "pacemaker-remoted[4]: notice: Remote client connection accepted"


def link_up(link):
    return f"corosync[3]:   [KNET  ] rx: host: 2 link: {link} is up"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "ending"),
    [
        ({0: LINK, 1: link_up(1)}, "went down at 10:00:00; it was up again within 1 s."),
        ({0: LINK, 1: link_up(0)}, "unless node 2 itself was down (its logs are missing)."),
        ({0: FAULTY, 1: RECOVERED, 60: FAULTY, 62: RECOVERED}, "; it recovered within 2 s each time."),
        ({0: FAULTY, 1: RECOVERED, 60: FAULTY}, "(twice in total, last at 10:01:00)."),
        ({0: BANNER, 1: REFUSED, 90: BANNER, 91: FORMED}, "; a later start succeeded at 10:01:31."),
        ({0: BANNER, 1: REFUSED, 90: BANNER}, "its main configuration)."),
        ({0: UNCONNECTED, 96: ACCEPTED}, "; the cluster connected to it at 10:01:36."),
    ],
)
def test_a_title_ends_with_the_recovery_that_the_log_shows(tmp_path, lines, ending):
    log = tmp_path / "messages"
    log.write_text("".join(f"Nov  2 10:{at // 60:02}:{at % 60:02} n1 {line}\n" for at, line in lines.items()))
    report = analyze_briefly([log], jobs=1)
    assert report["incidents"][0]["event"].endswith(ending)
    assert report["present"]["nodes"] == []
