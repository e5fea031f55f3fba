"""A hard reset leaves a run of NUL in a log: it ends a record, and the next one stands on the same line."""

import json
from math import inf

import pytest

from pcmklog.analyze import analyze
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.host.logs.reset_marks import find_reset_mark
from tests.support.logs import bundle, loaded, pacemaker_start, text

RUN = "\0" * 3000
STARTED = "Nov  2 10:05:00 n1 pacemakerd[7]:  notice: Starting Pacemaker 2.1.5\n"
SYSLOG = (
    "Nov  2 10:00:00 n1 pacemakerd[5]:  notice: Starting Pacemaker 2.1.5\n"
    f"Nov  2 10:01:00 n1 nginx(web)[6]: ERROR: cannot bi{RUN}{STARTED}"
    f"Nov  2 10:06:00 n1 pacemaker-controld[8]:  notice: Requesting fencing (reboot) of node n{RUN * 900}"
    "Nov  2 10:09:00 n1 shopd[3]: listening\n"
    f"{RUN}Nov  2 10:12:00 n1 shopd[4]: ready\n"
)
APPLICATION = (
    f"{RUN}2026-11-02 10:20:00 INFO up\n2026-11-02 10:21:00 INFO order 1{RUN}2026-11-02 10:25:00 ERROR no index\n"
)


@pytest.fixture(scope="module")
def store(tmp_path_factory):
    files = {"n1/var/log/messages": SYSLOG, "n1/var/log/shop/app.log": APPLICATION}
    return loaded(tmp_path_factory.mktemp("nul"), files)


def test_both_records_are_events_of_their_line_but_half_a_name_is_none(store):
    found = [(event.line, event.text) for event in store.events()]
    assert found == [(1, "Starting Pacemaker 2.1.5"), (2, "cannot bi…"), (2, "Starting Pacemaker 2.1.5")]


def test_both_records_are_lines_with_their_own_times(store):
    found = {line.message: (line.proof.line, line.ts % 3600 / 60) for line in read_lines(store, "n1", -inf, inf)}
    wanted = {"cannot bi…": (2, 1), "listening": (3, 9), "ready": (4, 12), "order 1…": (2, 21), "no index": (2, 25)}
    assert wanted.items() <= found.items()


def test_a_run_is_a_mark_in_any_log_but_not_at_its_start(store):
    up = next(line.ts for line in read_lines(store, "n1", -inf, inf) if line.message == "up")
    assert find_reset_mark(store, "n1", up + 70, up + 280).path.endswith("app.log")
    assert find_reset_mark(store, "n1", up - 100, up + 1) is None


@pytest.mark.slow
@pytest.mark.parametrize("is_reset", [True, False])
def test_the_mark_tells_a_reset_from_the_end_of_pacemakerd(tmp_path, is_reset):
    before, after = text(pacemaker_start(0)), text(pacemaker_start(300)).replace("[50]", "[51]").replace("[65]", "[75]")
    log = before[:-1] + RUN + after if is_reset else RUN + before + after
    report = analyze([bundle(tmp_path, {"node1/pacemaker.log": log})], jobs=1)
    (title,) = (finding["title"] for finding in report["findings"] if finding["code"] == "ORD109")
    assert title.startswith("Node node1" if is_reset else "pacemakerd")
    assert ("hard reset" in title) == is_reset
    assert "\\u0000" not in json.dumps(report)
