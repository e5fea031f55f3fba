"""Where copies of a database may differ, every view has their backup before any step that changes something."""

import json
import re
import tarfile
from functools import partial

import pytest

from pcmklog.analyze import analyze
from pcmklog.report.text.full_text import render
from tests.properties.variations import read_files, write_files
from tests.support.documents import cut_section, fold
from tests.support.paths import SAMPLES, corpus_folder
from tests.support.replicas import (
    DISCONNECTED,
    IN_SYNC,
    NOT_PROMOTED,
    PGSQL,
    QUIET,
    REDIS,
    add,
    analyze_replicas,
    finish,
    list_steps,
    read_sample,
    run_sudo,
)
from tests.support.reports import sample_report, write_views

LOCKED = SAMPLES / "lab/service_start/old_primary_locked/ledger-report.tar.gz"
COLLECTED = 1798311700  # just after its logs end
HANA = REDIS.replace('provider="heartbeat" type="redis"', 'provider="suse" type="SAPHana"')
LOCK = "pgsql(db)[9]: ERROR: My data may be inconsistent. You have to remove /var/lib/pgsql/tmp/PGSQL.lock file to force start."  # noqa: E501
UNREGISTERED = "SAPHana(db)[9]: WARNING: LPA: OLD primary needs manual registration (AUTOMATED_REGISTER='false')"
GUIDE = "explain rebuild-replica"
REFRESH_IN_GUIDE = "Let the cluster detect the current roles"  # after the backup and the choice of a copy
CLEANUP = re.compile(r"resource (?:--)?(?:cleanup|refresh)")
PROMOTION = run_sudo("10:15:00", "node2", "/usr/bin/pg_ctl -D /var/lib/pgsql/data promote")


@pytest.fixture
def report_of(tmp_path):
    return partial(analyze_replicas, tmp_path)


def tell(report, width=80):
    return fold(render(report, width=width))


def assert_in_order(text, *pieces):
    places = [text.find(piece) for piece in pieces]
    assert -1 not in places
    assert places == sorted(places)


def list_takeovers(report):
    return [(row["to_node"], row["data_lost"]) for incident in report["incidents"] for row in incident["takeovers"]]


@pytest.mark.slow
@pytest.mark.parametrize("width", [60, 80, 200])
def test_a_partition_is_healed_only_after_the_backup(width):
    screen = tell(sample_report(SAMPLES / "replication/redis-partition.tar.xz"), width)
    assert_in_order(screen, "redis.sock save", "tar -czhf", "iptables -D", GUIDE)
    assert "db-frankfurt2 has been the primary since" in screen  # the newest CIB is that of the other side


@pytest.mark.slow
def test_a_recorded_takeover_by_hand_is_told_and_maintenance_is_not_ended():
    report = sample_report(SAMPLES / "replication/pgsql-takeover-by-hand.tar.xz")
    screen = tell(report)
    assert list_takeovers(report) == [("db-frankfurt2", "yes")]
    assert_in_order(screen, "pg_dumpall", "Decide which copy", GUIDE, "Wait until", "end maintenance mode")
    assert "maintenance-mode=false" not in screen
    assert cut_section(render(report), "Cause").count("property maintenance-mode is true") <= 1
    assert "Is the server running" not in screen  # that was before the replication worked


def test_either_copy_of_postgresql_gets_what_its_agent_needs_to_keep_it_promoted(report_of, run):
    assert GUIDE in tell(report_of(add(NOT_PROMOTED, PROMOTION), PGSQL))
    guide = " ".join(run(*GUIDE.split()).stdout.split())
    assert all(piece in guide for piece in ("--update 1000", "--update LATEST", "PGSQL.lock", "--refresh"))


def test_the_backup_needs_no_cib(tmp_path):
    (tmp_path / "messages").write_text(add(read_sample("RSC819/bad")[0], finish("10:10:06", "node1", "start", "error")))
    assert_in_order(tell(analyze([tmp_path], page=False)), "may differ", "Back up the data of db", GUIDE)


def test_after_a_takeover_by_hand_the_old_primary_is_not_simply_brought_back(report_of):
    timeline = "10:15:00 node2 postgres[5]: LOG:  selected new timeline ID: 2"
    report = report_of(add(NOT_PROMOTED, IN_SYNC, DISCONNECTED, PROMOTION, timeline), PGSQL)
    assert list_takeovers(report) == [("node2", "yes")]
    assert_in_order(tell(report), "node2 was promoted manually", "pg_dumpall", GUIDE)
    assert "PGSQL.lock" not in tell(report)


def test_a_command_to_promote_is_enough_for_care_but_proves_no_promotion(report_of):
    report = report_of(add(NOT_PROMOTED, IN_SYNC, DISCONNECTED, PROMOTION), PGSQL)
    assert list_takeovers(report) == [(None, "yes")]
    assert_in_order(tell(report), "do not show its result", "pg_dumpall", GUIDE)


@pytest.mark.slow
@pytest.mark.parametrize(("cib", "refusal"), [(PGSQL, LOCK), (HANA, UNREGISTERED)], ids=["pgsql", "HANA"])
def test_a_copy_that_has_started_since_its_refusal_is_not_to_be_rebuilt(report_of, cib, refusal):
    failback = ("10:14:00", "node1", "start"), ("10:17:00", "node2", "demote"), ("10:17:01", "node2", "stop")
    log = add(QUIET, IN_SYNC, f"10:10:06 node1 {refusal}", finish("10:10:06", "node1", "start", "error"))
    report = report_of(add(log, *(finish(*row) for row in failback), finish("10:17:03", "node1", "promote")), cib)
    advice = [told["actions"] for told in report["postmortem"]["incidents"]], [f["advice"] for f in report["findings"]]
    assert not re.search("only node1 has|node1 (is|must be) registered|registered as|lock on node1", str(advice))


def test_a_site_that_is_not_registered_gets_no_cleanup(report_of):
    log = add(QUIET, f"10:10:06 node1 {UNREGISTERED}", finish("10:10:06", "node1", "start", "error"))
    steps = list_steps(report_of(log, HANA))
    assert_in_order(" ".join(steps), "Back up both sites", "registered as secondary", "explain register-hana")
    assert not any(map(CLEANUP.search, steps))


def test_a_running_redis_saves_its_memory_before_its_files_are_copied(report_of):
    assert_in_order(tell(report_of(*read_sample("RSC821/bad"))), "redis.sock save", "tar -czhf", GUIDE)


def test_a_crashed_redis_is_not_taken_for_the_newer_copy(report_of, run):
    log = re.sub(r".*promote operation for db on node2.*\n", "", read_sample("RSC819/bad")[0])
    assert_in_order(tell(report_of(log)), "redis.sock save", "that you choose", GUIDE)
    assert "may have more" in " ".join(run(*GUIDE.split()).stdout.split())


def test_a_resource_without_data_needs_no_backup(report_of):
    log = add(QUIET, finish("10:10:06", "node1", "start", "error"))
    assert "The copies of" not in str(report_of(log, REDIS.replace('"redis"', '"Stateful"')))


@pytest.mark.slow
def test_every_view_has_the_backup_and_the_guide_but_no_cleanup(run, tmp_path):
    """The site has its own copy of the agent, so the runbook for a former pgsql primary does not apply."""
    files = read_files([LOCKED])
    own_agent = {
        name: content.replace(b'provider="heartbeat" type="pgsql"', b'provider="site" type="pgsql"')
        for name, content in files.items()
    }
    locked = write_files(own_agent, tmp_path / "locked", COLLECTED)
    views = write_views(run, locked, tmp_path, ("md", "html", "postmortem", "json"))
    report = json.loads(views.pop("json"))
    outline, _, views["html"] = views["html"].partition("Show all steps, cautions and commands")
    assert_in_order(outline, "the copies of the data may differ", "Back up", "rebuild-replica")  # it has no commands
    assert not CLEANUP.search(outline)
    single = report["verdict"]["next"], report["incidents"][0]["diagnosis"]["fix"]
    advice = [finding["advice"] for finding in report["findings"] if "failure-cleared" in finding["advice"]]
    assert advice
    answers = run("why", locked, "ledger-db").stdout, run("check", locked).stdout
    for text in (*views.values(), *single, *advice, *answers):
        assert_in_order(text, "pg_dumpall", "Rebuild replicas" if text is views["postmortem"] else "rebuild-replica")
        assert len(CLEANUP.findall(text)) == text.count(REFRESH_IN_GUIDE)


@pytest.mark.slow
def test_a_cib_alone_gets_the_backup_too(run, tmp_path):
    with tarfile.open(LOCKED) as archive:
        member = next(member for member in archive if member.name.endswith("/cib.xml") and member.isfile())
        (tmp_path / "cib.xml").write_bytes(archive.extractfile(member).read())
    for command in (("why", tmp_path / "cib.xml", "ledger-db"), ("check", tmp_path / "cib.xml")):
        assert_in_order(run(*command).stdout, "may differ", "pg_dumpall", "rebuild-replica")


def test_our_fix_keeps_its_precautions_beside_the_first_step_of_notes(report_of, tmp_path_factory):
    (notes := tmp_path_factory.mktemp("notes") / "notes.md").write_text("## i1\nNow: Call the customer.\n")
    report = report_of(*read_sample("RSC821/bad"), notes=notes)
    assert_in_order(" ".join(list_steps(report)), "redis.sock save", "Call the customer", "take what is missing")


def analyze_sap_case(folder, case, node, time, user, command):
    """Return the report on a case of the corpus with one more line of sudo."""
    with tarfile.open(next(corpus_folder().glob(f"sap/{case}*/*.tar.xz"))) as archive:
        for member in (member for member in archive if member.isfile()):
            (folder / member.name).parent.mkdir(parents=True, exist_ok=True)
            (folder / member.name).write_bytes(archive.extractfile(member).read())
    log = next(folder.glob(f"*/{node}/var/log/auth.log"))
    added = run_sudo(f"2026-12-30T{time}.000000+01:00", node, command, user)
    log.write_text("\n".join(sorted([*log.read_text().splitlines(), added])) + "\n")
    return analyze([folder], page=False)


@pytest.mark.corpus
def test_a_report_of_the_hook_counts_although_the_cib_did_not_get_it(tmp_path):
    command = "/usr/sbin/crm_attribute -n hana_ha1_site_srHook_SOUTH -v SFAIL -t crm_config -s SAPHanaSR"
    report = analyze_sap_case(tmp_path, "sap04", "hana01", "16:13:10", "ha1adm", command)
    assert list_takeovers(report) == [("hana02", "yes")]


@pytest.mark.corpus
def test_a_takeover_of_hana_by_hand_is_protected(tmp_path):
    command = "/usr/bin/su - ha1adm -c 'hdbnsutil -sr_takeover'"
    screen = tell(analyze_sap_case(tmp_path, "sap02", "hana02", "16:10:50", "ops", command))
    assert_in_order(screen, "Data may have been lost", "Back up both sites", "explain register-hana")
    assert "systemctl start" not in screen
