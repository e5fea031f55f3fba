"""Lines that begin with a time of day, because somebody removed the date."""

import pytest

from pcmklog.parsers.chain import unwrap_blocks
from tests.support.shapes import rows

AGENT = "08:15:01  Filesystem(share): INFO: Running start for /dev/vdb on /srv/share"
BARE = [
    "08:15:02  share start (call 12) exited with status 0 (execution time 310ms)",
    "08:15:02  Result of start operation for share on oak: ok | call=12 key=share",
    "08:15:03  Initiating monitor operation share_monitor_20000 locally on oak",
    "08:15:04  Result of monitor operation for share on oak: error | call=13 rc=1",
]


def unwrap(lines):
    blocks = unwrap_blocks(["".join(f"{line}\n" for line in lines).encode()], lambda block: block)
    return b"".join(text for _, text in blocks).decode().splitlines()


@pytest.mark.parametrize("ending", ["", " "], ids=["plain", "trailing blank"])
@pytest.mark.parametrize("count", [1, 4])
def test_a_line_with_its_own_time_does_not_continue_the_line_above(count, ending):
    lines = [line + ending for line in (AGENT, *BARE[:count])]
    assert unwrap(lines)[1:] == lines[1:]


def test_the_lines_stay_apart_after_the_date_was_added_to_a_header():
    lines = [BARE[2], AGENT[:-10], *BARE, "08:15:05  Actions: Recover share"]
    assert unwrap(lines)[2:-1] == BARE


def test_a_time_in_a_wrapped_message_still_continues_a_dated_line():
    first = "Nov 12 08:15:01 oak pacemaker-fenced[71]: notice: Node elm was last seen at"
    assert unwrap([first, "08:14:40 by oak"]) == [f"{first} 08:14:40 by oak", ""]


@pytest.mark.parametrize("time", ["08:15:01", "08:15:01.250", "2026-11-12 08:15:01"])
def test_a_line_of_the_detail_log_is_recognised_behind_any_time(time):
    line = "oak pacemaker-controld  [812] (crm_update_quorum)    warning: Quorum lost\n"
    ((_, *wanted),) = rows(f"Nov 12 08:15:01 {line}")
    assert [rest for _, *rest in rows(f"{time} {line}")] == [wanted]
