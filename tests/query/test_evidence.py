"""`pcmklog evidence`: the four lists of a made cluster with ten days of logs, and of a lab case that was made old."""

import json
import re
from datetime import UTC, datetime

import pytest

from pcmklog import analyze
from pcmklog.incidents.comparisons.collect import Leads
from pcmklog.incidents.comparisons.focus import focus_on_span
from pcmklog.model import PcmklogError
from pcmklog.privacy.standins import StandIns
from pcmklog.query.evidence.text import LISTS, SMALLEST, render_evidence
from pcmklog.report import render
from pcmklog.timeline import Wanted
from tests.support.aging import make_old
from tests.support.diagnosis import CIB
from tests.support.paths import ROOT
from tools.score.cases import load_truth
from tools.score.evidence import judge_old

pytestmark = pytest.mark.slow
HOUR_S, DAY_S = 3600, 86400
FAULT = datetime(2026, 11, 12, 14, tzinfo=UTC).timestamp()
SUDO = "sudo:      ops : PWD=/ ; USER=root ; COMMAND=/usr/bin/"
CONTROLLER = "pacemaker-controld[117]:  notice: "
SECRETS = ("Winter25xyzzy", "Summer26plugh", "Autumn27frotz")
MARKUP = "<b>x</b> \x1b[2J"


def write_log(node, lines):
    return "".join(
        f"{datetime.fromtimestamp(FAULT + by, UTC).isoformat()} {node} {text}\n" for by, text in sorted(lines)
    )


def start(by, node, result, *said):
    return [
        (by - 5, f"{CONTROLLER}Requesting local execution of start operation for shop on {node}"),
        *((by - 2, text) for text in said),
        (by, f"{CONTROLLER}Result of start operation for shop on {node}: {result}"),
    ]


def list_routine():
    for number, by in enumerate(range(-10 * DAY_S - 20, HOUR_S, HOUR_S)):
        yield by, f"shipper[5]: FATAL: cannot send batch {number}: connection refused"
        yield by, f"{SUDO}rm -f /var/spool/out/j{number}.tmp"
        yield by, f"{SUDO}systemctl status widgetd"


@pytest.fixture(scope="module")
def bundle(tmp_path_factory):
    """The start of `shop` fails on n2, where Ansible changed its file eight days before."""
    on_n2 = [
        (-8 * DAY_S, "ansible-ansible.builtin.lineinfile[40]: Invoked with path=/etc/widgetd/main.conf line=threads 0"),
        *(
            (-DAY_S + number, f"{SUDO}touch /opt/stamp-{'abcdefghij'[number % 10]}{chr(97 + number // 10)}")
            for number in range(200)
        ),
        (-3 * HOUR_S, f"{SUDO}dbtool --password={SECRETS[0]} flush"),
        (-9, f"netd[3]: device (bond0): released bond slave ens1 {MARKUP}"),
        *((by, "poller[8]: round complete") for by in range(-5 * HOUR_S, -600, 60)),
        *start(0, "n2", "error", "widgetd[700]: invalid value for threads in /etc/widgetd/main.conf:2"),
        (600, "netd[3]: device (eth7): cannot be found"),
    ]
    on_n1 = [*start(-9 * DAY_S, "n1", "ok"), (-2 * DAY_S, "kernel: EXT4-fs error (device sdc): lost a block")]
    files = {"n1/cib.xml": CIB}
    for node, lines, threads, secret in (("n1", on_n1, 8, SECRETS[1]), ("n2", on_n2, 0, SECRETS[2])):
        files[f"{node}/var/log/messages"] = write_log(node, [*list_routine(), *lines])
        files[f"{node}/etc/widgetd/main.conf"] = f"name {node}\nthreads {threads}\nupstream {secret}\n"
        files[f"{node}/etc/own.conf"] = f"node_name = {node}\n"
        state = "masked" if node == "n2" else "disabled"
        files[f"{node}/sos_commands/systemd/systemctl_list-unit-files"] = (
            f"cache.service {state}\nssh.service enabled\n"
        )
    folder = tmp_path_factory.mktemp("evidence") / "logs"
    for path, text in files.items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
    return folder


@pytest.fixture(scope="module")
def database(bundle):
    analyze.examine([bundle], database=(path := bundle.with_name("case.db"))).store.close()
    return path


@pytest.fixture(scope="module")
def found(database):
    return analyze.evidence([database])


def list_texts(rows):
    return [" ".join((row["text"], *(line["text"] for line in row["lines"]))) for row in rows]


def test_an_old_change_that_an_error_names_comes_before_hundreds_of_later_ones(found):
    first = found["changed"][0]
    assert (first["node"], first["at"][:10]) == ("n2", "2026-11-04")
    assert "path=/etc/widgetd/main.conf" in first["text"]
    assert first["relations"][0] == {"kind": "error", "name": "/etc/widgetd/main.conf"}


def test_routine_and_commands_that_only_read_are_in_no_list(found):
    said = " ".join(text for name in LISTS for text in list_texts(found[name]))
    assert not re.search("cannot send batch|/var/spool/out|systemctl status", said)


def test_the_error_of_the_start_and_a_rare_line_without_grave_words_lead_what_is_new(found):
    error, rare, *others = (text for text in list_texts(found["new"]) if "Result of start" not in text)
    assert ("invalid value for threads" in error, "released bond slave" in rare) == (True, True)
    assert any("came every 60 s until then: poller: round complete" in text for text in others)
    assert not any("eth7" in text for text in others)


def test_files_and_listings_differ_but_not_in_what_is_a_nodes_own(found):
    file, listing = ([line["text"] for line in row["lines"]] for row in found["differs"])
    assert [text for text in file if "upstream" not in text] == ["threads 8", "threads 0"]
    assert listing == ["cache.service disabled", "cache.service masked"]


def test_the_named_file_the_configuration_and_the_usual_duration_stand(found):
    texts = list_texts(found["stands"])
    assert texts[0].startswith("/etc/widgetd/main.conf as collected name n2 threads 0")
    assert "primitive shop systemd:widgetd home=/srv/shop/data" in texts
    assert "the failed start of shop ran 5.0 s; good ones took 5.0 s on n1" in texts


def test_each_citation_is_shown_by_the_command_that_the_text_names(found, bundle):
    citation = re.search(r"invalid value for threads.*  (\S+:\d+)\n", render_evidence({**found, "summary": ""}))[1]
    assert "invalid value for threads" in str([*analyze.show([bundle], citation).lines])


@pytest.mark.parametrize("size", [SMALLEST, 3000, 16_000])
def test_the_text_keeps_its_size_and_counts_what_it_leaves_out(found, size):
    text = render_evidence(found, size)
    assert len(text.encode()) <= size
    shown, total = (
        sum(map(int, column)) for column in zip(*re.findall(r"(?m)^# .*\((\d+) of (\d+)\)$", text), strict=True)
    )
    assert total == sum(len(found[name]) for name in LISTS) > shown
    assert f"omit {total - shown} less relevant entries" in text


def test_no_secret_and_no_escape_reaches_the_text_the_json_or_the_page(found, database):
    page = render(analyze.analyze([database]), "html")
    assert all(label in page for label in ("What changed", "What differs", "What is new"))
    for output in (render_evidence(found, 100_000), json.dumps(found), page):
        assert not any(secret in output for secret in (*SECRETS, "\x1b"))
    assert "<b>x</b>" not in page


def test_redaction_replaces_the_names_of_the_nodes(database):
    assert not re.search(r"\bn[12]\b", render_evidence(analyze.evidence([database], redact=StandIns())))


def test_a_span_in_which_the_cluster_noticed_nothing_has_its_rare_line_and_a_quiet_one_is_short(database):
    noticed, quiet = (
        analyze.evidence([database], None, Wanted(around=time)) for time in ("2026-11-10 14:00", "2026-11-02 19:30")
    )
    assert "lost a block" in noticed["new"][0]["text"]
    assert not quiet["new"][1:]
    assert len(render_evidence({**quiet, "summary": ""})) < 1000


def test_a_limit_on_large_logs_gets_a_note(tmp_path):
    lines = [(by, f"web[8]: served {'x' * 300}") for by in range(-9000, 0)]
    rare = [(-8000, "disk[2]: cannot read the label"), (-4000, "fan[3]: failed to turn")]
    (tmp_path / "messages").write_text(write_log("n1", [*lines, *rare, *start(0, "n1", "error")]))
    store, focus = analyze.examine([tmp_path]).store, focus_on_span(FAULT - 60, FAULT)
    assert [limit.unread for limit in Leads(store, focus, 0).limits] == [2]
    assert Leads(store, focus, 5).limits == []


def test_an_unknown_finding_gets_the_nearest_names(database):
    with pytest.raises(PcmklogError, match=r"^There is no incident or finding f77: the nearest (is|are) f1"):
        analyze.evidence([database], "f77")


def test_the_command_prints_the_summary_and_then_the_lists(run, database):
    done = run("evidence", database, "f1")
    assert done.returncode == 0
    assert (
        0 < done.stdout.index("\nIncident i1 ") < done.stdout.index("# Changes") < done.stdout.index("# Configuration")
    )
    assert json.loads(run("evidence", database, "--format", "json", "--no-summary").stdout)["summary"] == ""
    refused = run("evidence", database, "--size", "10")
    assert (refused.returncode, refused.stdout, refused.stderr.count("\n")) == (2, "", 1)


def test_a_lab_case_that_is_three_weeks_old_keeps_its_proof_and_a_timeline_without_routine(tmp_path):
    case = ROOT / "sample_logs/lab/startup/log_folder_removed"
    judgement = judge_old(make_old(case, tmp_path, 1), load_truth(case))
    assert judgement.place == 1
    assert judgement.routine <= 2 < judgement.rows


def test_a_unit_that_did_not_come_back_with_pacemaker_is_a_change():
    found = analyze.evidence([*(ROOT / "sample_logs/lab/quorum/qdevice_left_stopped").glob("*.tar*")], summary=False)
    assert any("corosync-qdevice.service, and did not start it again" in row["text"] for row in found["changed"][:5])


def test_the_id_of_a_finding_selects_its_incident(run, database):
    by_finding, by_incident = (run("evidence", database, name, "--no-summary").stdout for name in ("f1", "i1"))
    assert by_finding == by_incident
    assert run("evidence", database, "around", "f1", "--no-summary").stdout != by_incident
