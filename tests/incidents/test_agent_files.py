"""A fault in the files of an agent is told as such, and not as one of the service."""

import pytest

from pcmklog.analyze import analyze
from tests.state.placement.cibs import cib
from tests.support.logs import bundle

AGENT, LIBRARY = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2", "/usr/lib/ocf/lib/heartbeat/findif.sh"
RESOURCE = '<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>'
HEADER = "Nov  2 10:00:00 a pacemaker-controld[65]: notice:"
NO_SOCKET = "Invalid interface name [eth0]: Cannot open netlink socket: Address family not supported by protocol"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("result", "output", "cause"),
    [
        ("Invalid parameter", f"{AGENT}: 550: Syntax error: end of file unexpected", f"{AGENT} is damaged"),
        ("Invalid parameter", f"{AGENT}: line 9: syntax error near unexpected token `fi'", f"{AGENT} has a syntax"),
        ("Invalid parameter", f"{AGENT}: 69: .: cannot open {LIBRARY}: No such file", "reads, was missing"),
        ("Not installed (IPaddr2: No such file or directory)", "", f"{AGENT} is not installed"),
        ("Not configured", NO_SOCKET, "could not open a netlink socket"),
    ],
)
def test_the_cause_is_in_the_agent(tmp_path, result, output, cause):
    log = f"{HEADER} Result of probe operation for ip on a: {result}\n"
    if output:
        log += f"{HEADER} ip_monitor_0@a output [ {output} ]\n"
    report = analyze([bundle(tmp_path, {"a/messages": log, "a/cib.xml": cib(RESOURCE)})], jobs=1)
    (incident,) = report["postmortem"]["incidents"]
    assert cause in " ".join(entry["text"] for entry in incident["cause"])
    assert not incident["suspects"]


@pytest.mark.slow
def test_a_denied_agent_may_have_its_mode_and_lie_on_a_noexec_mount(tmp_path):
    log = (
        "Nov  2 10:00:00 a pacemaker-execd[63]: error: Unable to execute ip_monitor_0: Permission denied\n"
        f"{HEADER} Result of probe operation for ip on a: Error (Child process was unable to execute file)\n"
    )
    report = analyze([bundle(tmp_path, {"a/messages": log, "a/cib.xml": cib(RESOURCE)})], jobs=1)
    steps = " ".join(report["postmortem"]["incidents"][0]["actions"])
    assert f"chmod +x {AGENT}" in steps
    assert "findmnt -O +noexec" in steps
