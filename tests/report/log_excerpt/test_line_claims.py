"""The explanations, gaps and requests in the account of the lines are true for the given input."""

import pytest

from pcmklog.report import render
from tests.support.reports import analyze_briefly

pytestmark = pytest.mark.slow
TIMED_OUT = "crmd[44]: error: Operation till_monitor_3000: Timed Out (node=oak, call=8, timeout=9000ms)"
STOP = "crmd[44]: notice: Initiating stop operation till_stop_0 locally on oak"
DETAIL = "crmd[44]: debug: Current load is 0.{}"
STDERR = "stonith-ng[41]: warning: fence_pdu[70] stderr: [ {} ]"
TRACEBACK = "Traceback (most recent call last):", "socket.error: (110, 'Connection timed out')"
LOST = "{}: crit: Lost connection to cluster layer, shutting down"
UNDATED = "09:15:0{0} oak pacemaker-controld  [44] (throttle_check_thresholds)  notice: High CPU load detected: 7.{0}\n"
FAILED = """\
Failed Resource Actions:
  * till_start_0 on oak 'error' (1): call=9, status='complete', last-rc-change='Tue Jun  2 12:00:00 2020', exec=31ms
"""


def log(*lines):
    return "".join(f"Jun  2 12:{at // 60:02}:{at % 60:02} oak {text}\n" for at, text in enumerate(lines))


CASES = {
    "no date": ("".join(map(UNDATED.format, range(4))), '--from "<date> 08:15:00"', "<year>"),
    "dated status": (FAILED, '--from "2020-06-02 ', "7 days ago"),
    "traceback": (log(*map(STDERR.format, TRACEBACK)), "wrote to stderr", "not a failure"),
    "one list of requests": (log(TIMED_OUT), "What to ask for - The output of the agent", "Still needed"),
    "unfinished stop": (log(TIMED_OUT, STOP, *map(DETAIL.format, range(70))), "ends without a result", "is 0.68"),
    "last line": (log(TIMED_OUT, *map(DETAIL.format, range(70))), "load is 0.69", "ends without a result"),
    "two daemons": (log(LOST.format("crmd[44]"), LOST.format("stonith-ng[41]")), "(and 1 similar line", "(2 times"),
}


@pytest.mark.parametrize(("text", "expected", "unsupported"), CASES.values(), ids=CASES)
def test_the_account_claims_only_what_the_lines_show(tmp_path, text, expected, unsupported):
    (tmp_path / "excerpt.txt").write_text(text)
    summary = " ".join(render(analyze_briefly([tmp_path / "excerpt.txt"], jobs=1), "text").split())
    assert expected in summary
    assert unsupported not in summary
