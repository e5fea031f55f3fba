"""Texts for people use the nodes' time zone, and nothing that scripts read or stored notes say changes its meaning."""

import json
import shlex

import pytest

from pcmklog.analyze import analyze
from pcmklog.ingest.time.display import parse_display_zone
from pcmklog.pipeline import assemble_report, examine, examine_in_zone
from tests.support.logs import bundle
from tests.support.paths import SAMPLES

NO_QUORUM = "This node is within the non-primary component and will NOT provide any services."
LINES = (
    ("10:00:00", "corosync[90]:   [QUORUM] Members[2]: 1 2"),
    ("10:05:00", f"corosync[90]:   [QUORUM] {NO_QUORUM}"),
    ("10:05:00", "corosync[90]:   [QUORUM] Members[1]: 1"),
    ("10:06:40", "corosync[90]:   [QUORUM] This node is within the primary component and will provide service."),
    ("10:06:40", "corosync[90]:   [QUORUM] Members[2]: 1 2"),
    ("10:09:00", "chronyd[8]: Selected source 192.0.2.1"),
)


def write_log(node, offset="+08:00", lines=LINES):
    return "".join(f"2026-03-02T{time}.000000{offset} {node} {text}\n" for time, text in lines)


@pytest.fixture
def logs(tmp_path):
    return bundle(tmp_path / "logs", {"kestrel/messages": write_log("kestrel")})


def find_line(text, words):
    return next(line for line in text.splitlines() if words in line)


def write_postmortem(run, logs, *options):
    return run("analyze", logs, "--format=postmortem", "--output=-", *options)


def test_only_the_json_of_the_run_stays_in_utc_with_the_same_pseudonyms(run, logs, tmp_path):
    done = run("analyze", logs, "--format=postmortem", "--format=json", "--redact", "--output", tmp_path / "out")
    text = next((tmp_path / "out").glob("*.postmortem.md")).read_text()
    report = json.loads(next((tmp_path / "out").glob("*.json")).read_text())
    assert "10:05:00" in text
    assert "02:05:00" not in text
    assert "10:05:00" in done.stdout
    assert "02:05:00" not in done.stdout
    assert report["display_timezone"] == "UTC"
    assert "02:05:00" in report["findings"][0]["title"]
    assert "kestrel" not in text
    assert f"`{report['findings'][0]['node']}`" in text


def test_the_text_equals_that_of_the_explicit_option_and_a_chosen_zone_wins(run, logs):
    assert write_postmortem(run, logs).stdout == write_postmortem(run, logs, "--display-tz=node").stdout
    assert "02:05:00" in write_postmortem(run, logs, "--display-tz=utc").stdout


def test_nodes_that_disagree_leave_it_in_utc(run, logs):
    bundle(logs, {"merlin/messages": write_log("merlin", "+00:00", [("02:00:00", LINES[0][1])])})
    assert "02:05:00" in write_postmortem(run, logs).stdout


def test_a_typed_time_is_local_and_one_in_utc_gets_a_hint(run, logs):
    done = write_postmortem(run, logs, "--around=10:05")
    assert "10:05:00" in done.stdout
    assert done.stderr == "pcmklog: The selected time range is 2026-03-02 10:04:00 to 2026-03-02 10:06:00 UTC+08:00.\n"
    missed = write_postmortem(run, logs, "--around=02:05")
    assert missed.returncode == 2
    assert 'If you meant UTC, write "02:05 UTC".' in missed.stderr


def test_json_keeps_a_typed_time_in_utc_and_a_database_is_read_in_the_zone_of_each_format(run, logs, tmp_path):
    database = tmp_path / "case.db"
    done = run(
        "analyze", logs, "--format=json", "--format=md", "--around=02:05", "--database", database, "--output", tmp_path
    )
    report = json.loads((tmp_path / "logs.json").read_text())
    assert report["window"]["since"] == "2026-03-02T02:04:00.000Z"
    assert "02:05:00" in report["findings"][0]["title"]
    assert "10:05:00" in done.stdout
    assert "02:05:00" in run("sql", database, "select title from findings", "--format=csv").stdout

    table = run("lines", database, "--around=02:05", "--format=csv")
    assert ("2026-03-02T02:05:00" in table.stdout, table.stderr) == (True, "")
    assert run("lines", database, "--around=10:05").stdout.startswith("2026-03-02T10:05:00")


def test_a_printed_command_selects_the_same_lines_with_every_format(run, tmp_path):
    planned = ("10:05:01", "pacemaker-schedulerd[8]:  notice: Calculated transition 4, saving inputs in pe-input-9.bz2")
    logs = bundle(tmp_path, {"kestrel/messages": write_log("kestrel", lines=[*LINES[:3], planned, *LINES[3:]])})
    text = run("transition", logs, "4").stdout
    words = shlex.split(text[text.index("pcmklog lines") : text.index("Times are in")].replace("\\\n", ""))
    assert "Calculated transition 4" in run(*words[1:], "--format=csv").stdout


def test_a_time_that_is_copied_into_the_template_keeps_its_meaning(run, logs, tmp_path):
    template = run("notes", logs).stdout
    assert "\nTime zone: UTC+08:00\n" in template
    assert "10:05:00" in template
    notes = tmp_path / "notes.md"
    filled = template.replace("\nTimeline:", "\nTimeline: 10:05:30 The customer called.")
    notes.write_text(filled.replace("\nRemark:", "\nRemark: The switch was restarted at 10:04:58."))
    done = run("analyze", logs, "--notes", notes, "--format=postmortem", "--format=json", "--output", tmp_path)
    assert done.stderr == ""
    assert "10:05:30" in find_line((tmp_path / "logs.postmortem.md").read_text(), "The customer called")
    (conclusion,) = json.loads((tmp_path / "logs.json").read_text())["case_notes"]["conclusions"]
    assert conclusion["timeline"][0]["at"] == "2026-03-02T02:05:30.000Z"


def test_stored_notes_get_a_warning_if_the_logs_cover_both_readings(run, tmp_path):
    lines = [*LINES, ("23:00:00", LINES[0][1])]
    logs = bundle(tmp_path / "logs", {"kestrel/messages": write_log("kestrel", lines=lines)})
    done = run(
        "analyze",
        logs,
        "--notes=-",
        "--format=postmortem",
        "--output=-",
        input="Timeline: 10:05:30 The customer called.\n",
    )
    assert "18:05:30" in find_line(done.stdout, "The customer called")
    assert "The time 10:05:30 was read as UTC, but the same time in the nodes' zone is closer" in done.stderr


def test_the_time_of_a_noted_entry_is_converted_and_a_local_one_gets_a_warning(run, logs, tmp_path):
    notes = tmp_path / "notes.md"
    notes.write_text("Timeline: 02:05:30 The customer called.\nTimeline: 10:05:45 We answered at 02:06 UTC.\n")
    done = write_postmortem(run, logs, "--notes", notes)
    assert "10:05:30" in find_line(done.stdout, "The customer called")
    assert "line 2 of the notes: The time 10:05:45 was read as UTC" in done.stderr


def test_a_time_in_the_authors_sentence_keeps_its_meaning(run, logs, tmp_path):
    notes = tmp_path / "notes.md"
    notes.write_text("Cause: The switch was restarted at 02:04:58.\n")
    done = write_postmortem(run, logs, "--notes", notes)
    assert "02:05:00" in done.stdout
    assert "The reports use UTC, because line 1" in done.stderr


def test_redaction_keeps_the_name_of_the_zone_if_a_node_is_named_after_its_city(run, tmp_path):
    logs = bundle(tmp_path, {"perth/messages": write_log("perth"), "perth/etc/timezone": "Australia/Perth\n"})
    text = write_postmortem(run, logs, "--redact").stdout
    assert "Australia/Perth" in text
    assert "perth" not in text.replace("Australia/Perth", "").lower()


def check_second_report(path, **options):
    """Check that a second report from the same tables equals that of a new analysis in its zone."""
    done = examine([path], jobs=1, **options)
    assemble_report(done, None)
    with examine_in_zone(done, parse_display_zone("+08:00")) as local:
        second = assemble_report(local, None)
    assert second == analyze([path], jobs=1, display_tz="+08:00", secrets=True, page=False, **options)
    return second


@pytest.mark.slow
def test_the_second_report_of_an_incident_with_an_open_cause_is_complete():
    check_second_report(SAMPLES / "lab/shutdown/slow_squid_stop", incident="i1")


@pytest.mark.slow
def test_the_second_report_keeps_the_clusters_and_the_baseline(tmp_path):
    baseline = tmp_path / "accepted.toml"
    baseline.write_text('[[accepted]]\ncode = "QRM501"\nnode = "kestrel"\nreason = "known"\n')
    files = {}
    for cluster, nodes in (("birds", ("kestrel", "merlin")), ("trees", ("beech", "larch"))):
        members = (f"node {{\n name: {node}\n nodeid: {number}\n}}\n" for number, node in enumerate(nodes, 1))
        config = f"totem {{\n version: 2\n cluster_name: {cluster}\n}}\nnodelist {{\n{''.join(members)}}}\n"
        files |= {f"{cluster}/{node}/corosync.conf": config for node in nodes}
        files[f"{cluster}/{nodes[0]}/messages"] = write_log(nodes[0])
        files[f"{cluster}/{nodes[1]}/messages"] = write_log(nodes[1], lines=LINES[:1])
    report = check_second_report(bundle(tmp_path / "logs", files), baseline=baseline)
    assert [len(report[key]) for key in ("clusters", "accepted", "incidents")] == [2, 1, 1]
