"""A line that an incident quotes is attributed to the node that wrote it, and has to bear on the failure."""

from pcmklog.analyze import analyze
from tests.support.logs import bundle

PIDS = range(70)


def list_quoted(report):
    [incident] = report["postmortem"]["incidents"]
    return [line for entry in incident["key_lines"] for line in entry["lines"]]


def test_a_line_of_a_combined_log_is_quoted_with_its_own_node(tmp_path):
    lines = [
        *(f"07:00 ash crmd: [{n}]: info: do_state_transition: State transition S_PENDING -> S_NOT_DC" for n in PIDS),
        "07:01 elm corosync[40]:  [MAIN  ] Corosync Cluster Engine ('1.4.3'): started and ready to provide service.",
        "07:43 elm stonith-ng: [56]: ERROR: ais_dispatch: Receiving message body failed: (2) Library error: busy (11)",
        "07:43 elm stonith-ng: [56]: ERROR: ais_dispatch: AIS connection failed",
        "07:43 elm cib: [55]: ERROR: ais_dispatch: AIS connection failed",
        "07:48 ash corosync[41]:  [TOTEM ] A processor failed, forming new configuration.",
    ]
    report = analyze([bundle(tmp_path, {"ha-log.txt": "".join(f"Dec 14 20:{line}\n" for line in lines)})])
    quoted = list_quoted(report)
    assert any("Receiving message body failed" in line["text"] for line in quoted)
    assert [line["node"] for line in quoted] == [line["text"].split()[3] for line in quoted]


def test_the_routine_lines_of_a_service_on_another_node_are_not_quoted(tmp_path):
    lines = [
        *(f"20:{n // 60:02d}:{n % 60:02d} ash cron[9]: a routine job" for n in range(0, 1200, 15)),
        "20:23:30 ash haproxy[465]: Proxy stats started.",
        "20:23:36 ash pacemaker-attrd[85]:  notice: Setting fail-count-haproxy#monitor_5000[elm]: (unset) -> 1",
        "20:30:00 ash cron[9]: a routine job",
    ]
    report = analyze([bundle(tmp_path, {"messages": "".join(f"Mar 18 {line}\n" for line in lines)})])
    assert not any("Proxy stats" in line["text"] for line in list_quoted(report))
    assert [finding["node"] for finding in report["findings"] if finding["code"] == "RSC803"] == ["elm"]
