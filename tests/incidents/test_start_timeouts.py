"""systemd stops a Pacemaker whose start has timed out, which interrupts the services that it already runs."""

from tests.support.logs import bundle
from tests.support.reports import analyze_briefly


def operate(at, node, task):
    program = f"{node} pacemaker-controld[60]:  notice:"
    return [
        (at, f"{program} Requesting local execution of {task} operation for web on {node}"),
        (at + 1, f"{program} Result of {task} operation for web on {node}: ok"),
    ]


def move(at, source, target):
    return [*operate(at, source, "stop"), *operate(at + 2, target, "start")]


def time_out(at):
    return [
        (at, "elm systemd[1]: pacemaker.service: start operation timed out. Terminating."),
        (at, "elm pacemakerd[50]:  notice: Caught 'Terminated' signal"),
        (at, "elm pacemakerd[50]:  notice: Shutting down Pacemaker"),
        *move(at, "elm", "oak"),
        (at + 2, "elm pacemakerd[50]:  notice: Shutdown complete"),
        (at + 2, "elm systemd[1]: pacemaker.service: Failed with result 'timeout'."),
        (at + 4, "elm systemd[1]: Starting pacemaker.service - Pacemaker High Availability Cluster Manager..."),
        (at + 4, "elm pacemakerd[50]:  notice: Starting Pacemaker 2.1.5"),
    ]


def test_the_moves_of_a_restart_loop_belong_to_the_timeout(tmp_path):
    lines = [*operate(0, "oak", "start"), *move(20, "oak", "elm")]
    for at in (100, 200):
        lines += [*time_out(at), *move(at + 10, "oak", "elm")]
    lines += move(500, "elm", "oak")
    files = {"oak/syslog": "", "elm/syslog": ""}
    for at, text in sorted(lines, key=lambda line: line[0]):
        files[f"{text[:3]}/syslog"] += f"2026-03-12T14:{at // 60:02}:{at % 60:02}+00:00 {text}\n"
    bundle(tmp_path, files)
    report = analyze_briefly([tmp_path], jobs=1)
    (incident,) = report["incidents"]
    downs = [row["down"][14:19] for row in report["impact"] if row["incident"] == incident["id"]]
    assert downs == ["01:40", "01:50", "03:20", "03:30"]
    assert "no service outage" not in " ".join(incident["sentences"])
    assert incident["recovered"] is None
