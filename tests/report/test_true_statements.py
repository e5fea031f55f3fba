"""A post-mortem dates each event by its own line, tells the cause in order, and says each thing once."""

from pcmklog.analyze import load
from pcmklog.parsers.cib.document import parse_cib
from pcmklog.state.resources.outside.manual_work import map_manual_work
from pcmklog.store import Store
from tests.support.documents import read_narrative, read_postmortem
from tests.support.paths import RULE_SAMPLES, SAMPLES
from tests.support.reports import sample_report
from tests.support.shop import CIB, QUIET, analyze_shop, corosync, startup, write_shop
from tests.support.timelines import leave, list_rows, read_entries, stop_cluster, sudo, systemd

KILLED = "corosync.service: Main process exited, code=killed, status=9/KILL"


def test_an_orderly_departure_does_not_become_a_loss_when_the_next_start_fails(tmp_path):
    entries = read_entries(tmp_path, *stop_cluster(100), *leave(103), *startup(104.5, "n1"), systemd(106, "n1", KILLED))
    assert list_rows(entries, "node-left", "node-lost") == [(103, "n1", "The node left the membership.")]


def test_a_start_that_failed_has_only_the_row_of_its_failure(tmp_path):
    failed = [
        corosync(200, "n1", "[MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
        corosync(200.1, "n1", "[MAIN  ] Could not open /etc/corosync/authkey: No such file or directory"),
        corosync(200.2, "n1", "[MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445."),
    ]
    text = read_postmortem(analyze_shop(tmp_path, *QUIET, *stop_cluster(100), *leave(103), *failed))
    assert "Corosync failed to start" in text
    assert "Corosync started" not in text.partition("## Timeline")[2].partition("##")[0]


def test_the_cause_states_a_pause_once():
    cause = read_narrative(read_sample("nodes/database_machine_paused"), "cause_sentences")
    assert cause.startswith("Node bill-db2 was paused for 18 s")
    assert cause.count("longer than the token timeout") == 1


def read_sample(name):
    return sample_report(next((SAMPLES / "lab" / name).glob("*.tar*")))


def test_the_cause_is_told_in_order_of_time():
    cause = read_narrative(read_sample("fencing/wrong_fence_password"), "cause_sentences")
    assert cause.index("fence-pdu failed to start") < cause.index("went down uncleanly") < cause.index("Fencing of")
    cause = read_narrative(read_sample("shutdown/slow_squid_stop"), "cause_sentences")
    assert cause.index("systemctl reboot") < cause.index("announced a wait")


def test_a_service_that_ran_on_while_cut_off_is_dated_by_its_end():
    text = read_postmortem(read_sample("network/firewall_blocks_corosync"))
    assert "intra went down. The nodes had lost contact, so clients may have lost the service up to 13 seconds" in text
    assert "check that it allows UDP port 5405 between the nodes" in text


def test_the_evidence_of_a_crash_has_the_token_timeout_and_the_time_of_the_next_boot():
    report = read_sample("nodes/sudden_reset")
    lines = [quote["line"] for (quote,) in report["postmortem"]["incidents"][0]["narrative"]["evidence"]]
    assert "token timed out" in lines[0]["text"]
    assert lines[-1]["text"].startswith("-- Boot")
    assert lines[-1]["at"] is not None


def test_a_refused_stop_needs_no_recovery():
    assert "No recovery was found" not in read_postmortem(sample_report(RULE_SAMPLES / "ORD102" / "bad"))


def test_an_edit_of_settings_among_the_data_is_no_work_on_the_storage(tmp_path):
    pair = '<instance_attributes id="a"><nvpair id="d" name="datadir" value="/srv/db"/></instance_attributes>'
    cib = CIB.replace('type="mysql"/>', f'type="mysql">{pair}</primitive>')
    edits = [
        sudo(at, "n1", f"/usr/bin/sed -i s/a/b/ /srv/db/{name}") for at, name in ((100, "my.cnf"), (110, "ibdata1"))
    ]
    store = Store()
    load([write_shop(tmp_path, *edits)], store)
    works = map_manual_work(store, parse_cib(cib.encode()))["db"]
    assert [work.activity.subject for work in works] == ["sed -i s/a/b/ /srv/db/ibdata1"]
