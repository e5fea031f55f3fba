"""The headline is the harm and its cause, whoever states that; one outage has one."""

import subprocess

import pytest

from pcmklog.analyze import analyze
from pcmklog.incidents.causes.grading.assessment import grade_claims
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.grouping.incidents import group_findings
from pcmklog.model import Line
from pcmklog.rules.engine import causes
from tests.support.findings import NOON, finding
from tests.support.logs import bundle
from tests.support.paths import SAMPLES
from tests.support.reports import analyze_briefly, sample_report


@pytest.mark.slow
@pytest.mark.parametrize(
    ("case", "harm", "cause"),
    [
        ("service_failure/deployment_stops_service", "www was down", "nginx was stopped outside the cluster"),
        (
            "nodes/database_machine_paused",
            "bill-db2 was fenced and bill was down",
            "the whole machine bill-db2 was paused",
        ),
        ("placement/still_standby", "intra is down", "pollux is in standby"),
        ("service_failure/rotated_password", "shop is down", "the login of user clustercheck was refused"),
        ("network/firewall_at_boot", "mq-c", "/etc/nftables.conf was changed"),
        ("quorum/alone_after_power_work", "ftp is down", "wait_for_all made ftp-north wait for ftp-south"),
    ],
)
def test_a_known_cause_stands_behind_the_harm(case, harm, cause):
    (incident,) = sample_report(*SAMPLES.glob(f"lab/{case}/*.tar*"))["postmortem"]["incidents"]
    assert incident["title"]["text"].startswith(harm)
    assert f" because {cause}" in incident["title"]["text"]


@pytest.mark.parametrize(("at", "proof", "incidents"), [(72.0, Line(1, 1), 1), (300.0, Line(1, 1), 2), (72.0, 7, 2)])
def test_a_node_that_status_output_lacks_belongs_to_the_lack_of_quorum_of_that_time(at, proof, incidents):
    found = [finding("QRM502", until=NOON + 70), finding("MEM407", at, "node2", evidence=(proof,))]
    assert len(group_findings(causes.number_findings(found))) == incidents


@pytest.mark.slow
def test_the_crash_of_another_program_does_not_take_the_outage_of_a_later_failure(tmp_path):
    (bundle,) = SAMPLES.glob("lab/storage/local_volume_full/*.tar*")
    subprocess.run(["tar", "-xf", bundle, "-C", tmp_path], check=True)
    crash = "cmdb[2433]: segfault at 18 ip 0000347775aec278 sp 0000aad4e66ef1ad error 6 in cmdb[dad5e900+4000]"
    (tmp_path / "crmdb-logs/sql-b/var/log/kern.log").write_text(f"2026-12-26T10:45:25-07:00 sql-b kernel: {crash}\n")
    report = analyze([tmp_path], jobs=1, page=False)
    assert report["postmortem"]["incidents"][0]["title"]["text"].startswith("customers is down because a file system")
    assert [bool(incident["services"]) for incident in report["incidents"]] == [True, False]


@pytest.mark.parametrize(
    ("error", "grade"),
    [
        ('connection to server on socket "/run/postgresql/.s.PGSQL.5432" failed', "failure"),
        ('could not open file "/srv/pg/global/pg_control"', "cause"),
    ],
)
def test_a_socket_that_nobody_listens_on_is_no_cause(error, grade):
    quote = f"{error}: No such file or directory"
    assert grade_claims([ProgramLogged(role="cause", program="psql", quote=quote, **cite("logged", 1))]) == [grade]


def test_a_service_leads_the_fence_devices_that_failed_with_it(tmp_path):
    line = "May 14 06:30:11 n1 pengine[9]: warning: Processing failed op monitor for {} on {}: unknown error (1)\n"
    failed = [("fence-n2", "n1"), ("fence-n1", "n2"), ("shop", "n2")]
    report = analyze_briefly([bundle(tmp_path, {"paste.txt": "".join(line.format(*one) for one in failed)})])
    (first,) = (one for one in report["findings"] if one["id"] == "f1")
    assert (first["node"], first["resources"]) == ("n2", ["shop", "fence-n1"])
