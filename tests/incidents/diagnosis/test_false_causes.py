"""What had ended, came later, or is about something else is no cause."""

import pytest

from pcmklog.incidents.causes.grading.assessment import Chains
from pcmklog.incidents.causes.moves import statements
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import NoPlace
from pcmklog.incidents.failures.subjects import Subject
from pcmklog.model import Finding
from pcmklog.state.placement.reasons import Reason
from tests.incidents.diagnosis.scenes import (
    SCHEDULER,
    form_ring,
    operate,
    ran,
    start_corosync,
    tell,
    write_corosync_conf,
)
from tests.support.diagnosis import line
from tests.support.logs import bundle
from tests.support.reports import analyze_briefly


@pytest.mark.parametrize(("daemon", "role"), [("corosync", "worse"), ("", "cause")])
def test_maintenance_keeps_a_service_down_but_ends_no_daemon(daemon, role):
    hold = NoPlace(role="cause", reason=Reason("unmanaged", "shop", None, (), ""), **cite("inferred", 1))
    assert [claim.role for claim in Chains(Finding("n1", "", daemon=daemon), [], takeover=[hold]).cast()] == [role]


@pytest.mark.parametrize(
    ("agent", "path", "parameters", "is_rival"),
    [
        ("nginx", "/etc/httpd/a.conf", (), True),
        ("apache", "/etc/nginx/a.conf", (), True),
        ("apache", "/etc/httpd/a.conf", (), False),
        ("nginx", "/etc/shop/a.conf", (), False),
        ("nginx", "/etc/httpd/a.conf", ("/etc/httpd/nginx.conf",), False),
    ],
)
def test_the_configuration_of_another_server(agent, path, parameters, is_rival):
    subject = Subject(Finding("n1", ""), 0, 0, 0, names=frozenset(parameters), agent_name=agent)
    assert statements.is_about_rival(f"Syntax error on line 8 of {path}: bad", subject) == is_rival


@pytest.mark.slow
@pytest.mark.parametrize("complaints", [(600,), (600, 605)])
def test_a_complaint_of_the_scheduler_ends_with_a_run_without_it(tmp_path, complaints):
    error = "pacemaker-schedulerd[116]:  error: Resource start-up disabled since no STONITH resources have been defined"
    run = SCHEDULER + "Calculated transition {0}, saving inputs in /var/lib/pacemaker/pengine/pe-input-{0}.bz2"
    end = "pacemakerd[110]:  error: pacemaker-schedulerd[116] is unresponsive to ipc after 5 tries"
    end += " but we found the pid so have it killed that we can restart"
    lines = *(line(at, error) for at in complaints), *(line(at, run.format(at)) for at in (600, 605)), line(615, end)
    routine = (line(at, "cron[9]: job ran") for at in range(500))  # a paste may have left out the repeat
    assert bool(tell(tmp_path, *lines, *routine, resources="").said("cause", "clue")) == (605 in complaints)


@pytest.mark.slow
def test_the_kernel_is_given_no_memory(tmp_path):
    steps = tell(tmp_path, *operate(600, "start", "error", "kernel: Out of memory: Killed process 9 (widgetd)")).steps
    assert "Give shop more memory" in steps


@pytest.mark.slow
@pytest.mark.parametrize("edited", [590, 2500])
def test_a_difference_explains_no_loss_before_its_edit(tmp_path, edited):
    files, path = write_corosync_conf(), "n1/etc/corosync/corosync.conf"
    files[path] = files[path].replace("3000", "1000")
    loss = line(600, "corosync[87]:   [TOTEM ] A processor failed, forming new configuration.", "n1")
    edit = ran(edited, "vi /etc/corosync/corosync.conf", "n1")
    lines = sorted(
        (*start_corosync(0, "n1"), loss, *form_ring(604, "n1", "1", " left: 2"), edit), key=lambda text: text[:19]
    )
    files |= {"n1/messages": "".join(lines), "n2/messages": "".join(start_corosync(0, "n2"))}
    found = {finding["code"]: finding for finding in analyze_briefly([bundle(tmp_path, files)], jobs=1)["findings"]}
    assert (found["CFG704"]["id"] in found["MEM401"]["caused_by"]) == (edited < 600)


@pytest.mark.slow
def test_of_two_nodes_that_never_met_the_one_without_quorum_is_examined(tmp_path):
    lines = [*start_corosync(0, "n1", members="1"), *start_corosync(600, "n2", "127.0.1.1", "2")]
    lines.append(
        line(2, "corosync[87]:   [QUORUM] This node is within the primary component and will provide service.", "n1")
    )
    waits = "corosync[87]:   [VOTEQ ] Waiting for all cluster members. Current votes: 1 expected_votes: 2"
    lines += (
        line(900, "corosync[87]:   [KNET  ] pmtud: Global data MTU changed to: 1397", node) for node in ("n1", "n2")
    )
    told = tell(tmp_path, *lines, line(601, waits), files=write_corosync_conf("n{}"))
    assert any("127.0.1.1" in cause for cause in told.said("cause"))
