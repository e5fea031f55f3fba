"""Any change or line may be a suspect; an entry of the catalogue, also a user's, can make it the cause."""

import json
import re
import tarfile
import textwrap

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import PcmklogError
from pcmklog.rules.engine.user_causes import parse_cause
from tests.support.diagnosis import CIB, line, report_of, said, start
from tests.support.paths import ROOT, SAMPLES
from tests.support.reports import sample_report

pytestmark = pytest.mark.slow

SUDO = "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/"
EXAMPLE = re.search(r"(?ms)^    \[cause\..*?(?=^\S)", (ROOT / "CONTRIBUTING.md").read_text("utf-8"))[0]
REVOKED = line(1190, "licensed[31]: seat 7 was revoked")
NO_SEAT = "widgetd[700]: error: cannot check out a license: no seat is assigned"


def get_incident(report):
    return report["postmortem"]["incidents"][0]


def load_case(name):
    (bundle,) = SAMPLES.glob(f"lab/{name}/*.tar*")
    return get_incident(sample_report(bundle))


def test_an_unknown_command_is_a_suspect_only_if_it_names_what_failed(tmp_path):
    commands = line(1190, f"{SUDO}frobnicate widgetd"), line(1197, f"{SUDO}tidy --all")
    report = report_of(tmp_path, *start(300, "ok"), *commands, *start(1200, "error"))
    incident = get_incident(report)
    assert incident["not_established"].startswith("The cause was not found")
    assert ["frobnicate" in entry["text"] + entry["quote"] for entry in incident["suspects"]] == [True]
    assert said(report, "cause") == []


def test_the_cause_of_a_user_heads_the_report_and_gives_the_step(run, tmp_path):
    (tmp_path / "logs").mkdir()
    without = get_incident(report_of(tmp_path / "logs", *start(300, "ok"), REVOKED, *start(1192, "error", NO_SEAT)))
    (tmp_path / "rules").mkdir()
    (tmp_path / "rules/causes.toml").write_text(textwrap.dedent(EXAMPLE))
    done = run("analyze", tmp_path / "logs", "--rules", tmp_path / "rules", "--format", "json", "--output", "-")
    incident = get_incident(json.loads(done.stdout))
    assert "license server" not in str(without)
    assert incident["grade"] == "cause"
    assert "the license server revoked seat 7 of n2" in str(incident["cause"]).replace("The license", "the license")
    assert incident["actions"][0].startswith("Assign seat 7 to n2 again")


@pytest.mark.parametrize(
    ("changes", "complaint"),
    [
        ({"pattern": "("}, "pattern"),
        ({"check": "monitors"}, "either `pattern` or `check`"),
        ({"error": None}, "what it leads to"),
        ({"text": "<seat> is gone"}, "<seat> is no group"),
        ({"step": "Do this:\n@fly"}, "The cause x: The advice refers to @fly"),
        ({"sample": "granted"}, "does not match"),
        ({"colour": "red"}, "colour"),
    ],
)
def test_a_wrong_cause_of_a_user_gets_one_sentence(changes, complaint):
    table = {"pattern": "revoked", "error": "no seat", "text": "it was revoked", "step": "Renew it."} | changes
    with pytest.raises(PcmklogError, match=re.escape(complaint)):
        parse_cause({key: value for key, value in table.items() if value}, "The cause x")


def test_the_log_of_a_namesake_does_not_outweigh_the_executor(tmp_path):
    masked = "pacemaker-execd[114]:  error: DBus request for start of systemd unit widgetd for resource shop failed: "
    (tmp_path / "n2/var/log").mkdir(parents=True)
    (tmp_path / "n2/cib.xml").write_text(CIB)
    (tmp_path / "n2/var/log/syslog").write_text(
        "".join(start(1200, "error", f"{masked}Unit widgetd.service is masked."))
    )
    (tmp_path / "n2/var/log/app.log").write_text("2026-11-02 10:20:03 ERROR cannot open /srv/x: Permission denied\n")
    told = " ".join(said(analyze([tmp_path], page=False), "cause"))
    assert "masked" in told
    assert "Permission denied" not in told


def test_a_change_by_ansible_is_undone_and_the_playbook_is_named():
    steps = load_case("startup/service_enabled_at_boot")["actions"]
    assert "systemctl disable redis-server" in steps[0]
    assert "a playbook, correct it there" in steps[1]


def test_a_proven_lead_takes_the_place_of_the_guesses():
    incident = load_case("service_failure/database_shut_down_by_hand")
    assert "because crm-db was stopped on sql-jhb-a outside the cluster" in incident["title"]["text"]
    assert "mariadb-admin" in str(incident["cause"])
    assert "max_allowed_packet" not in str([incident["cause"], incident["suspects"]])


def test_a_wording_that_several_faults_share_asserts_none_of_them(tmp_path):
    (bundle,) = SAMPLES.glob("lab/startup/new_authkey_on_one_node/*.tar*")
    with tarfile.open(bundle) as whole, tarfile.open(tmp_path / "logs.tar", "w") as part:
        for member in (one for one in whole if one.isfile() and not one.name.endswith("_history")):
            part.addfile(member, whole.extractfile(member))
    incident = get_incident(analyze([tmp_path / "logs.tar"], jobs=1, page=False))
    assert incident["grade"] != "cause"
    (comparison,) = incident["actions"]
    assert "sha256sum" in comparison


def test_a_last_command_decides_among_the_faults_that_share_a_wording():
    incident = load_case("startup/new_authkey_on_one_node")
    assert incident["grade"] == "cause"
    assert "corosync-keygen" in str(incident["cause"])
    assert "time of the command is not certain" in str(incident["grounds"])


def test_a_follower_that_stayed_down_is_not_called_restarted():
    assert "restarted only" not in str(load_case("storage/wal_archive_closed_by_chown"))


@pytest.mark.parametrize(("strict", "is_cause"), [("n2", True), ("n1", False)])
def test_a_setting_that_differs_is_a_cause_only_on_the_node_that_failed(tmp_path, strict, is_cause):
    refused = "widgetd[700]: error: mmap failed: Cannot allocate memory"
    report_of(tmp_path, *start(300, "ok", node="n1"), *start(1200, "error", refused))
    for node in ("n1", "n2"):
        (tmp_path / node / "etc").mkdir()
        (tmp_path / node / "etc/sysctl.conf").write_text(f"vm.overcommit_memory = {2 * (node == strict)}\n")
    incident = get_incident(analyze([tmp_path], page=False))
    assert ("sets vm.overcommit_memory" in str(incident["cause"])) is is_cause
    assert not incident["suspects"]
