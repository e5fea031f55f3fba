"""The headline, cause and impact of an excerpt give only the times, counts and events that its lines show."""

import pytest

from pcmklog.report import render
from tests.support.reports import analyze_briefly

pytestmark = pytest.mark.slow
TOTEM = "corosync[30]:   [TOTEM ] "
CASES = {
    "a member that returns at once": (
        [
            (0, TOTEM + "A new membership (1.20) was formed. Members left: 4"),
            (0, TOTEM + "Failed to receive the leave message. failed: 4"),
            (0, TOTEM + "A new membership (1.24) was formed. Members joined: 4"),
        ],
        "rejoined within a second",
        "power loss",
    ),
    "two messages about one packet": (
        [(0, TOTEM + "Received message has invalid digest... ignoring."), (0, TOTEM + "Invalid packet data")],
        "could not authenticate packets at 12:00:00",
        "twice",
    ),
    "an oops": ([(0, "kernel: kernel BUG at fs/gfs2/glock.c:77!")], "oops", "kernel of oak crashed"),
    "crashes over several seconds": (
        [
            (at, f"kernel: {name}[7{at}]: segfault at 0 ip 00007f10 sp 00007ff0 error 4 in libz.so.1[7f00+1000]")
            for at, name in enumerate(("corosync", "sshd", "chronyd"))
        ],
        "between 12:00:00 and 12:00:02",
        "oak at 12:00:00 (3",
    ),
}


@pytest.mark.parametrize(("lines", "supported", "unsupported"), CASES.values(), ids=CASES)
def test_a_summary_claims_only_what_the_lines_show(tmp_path, lines, supported, unsupported):
    path = tmp_path / "excerpt.txt"
    path.write_text("".join(f"2026-06-02T12:00:{at:02}+00:00 oak {text}\n" for at, text in lines))
    summary = " ".join(render(analyze_briefly([path], jobs=1), "text").replace("`", "").split())
    assert supported in summary
    assert unsupported not in summary
