"""`pcmklog why`, and a CIB as the input of `analyze`."""

import bz2
import json

import pytest

from pcmklog.analyze import why
from pcmklog.model import PcmklogError
from pcmklog.parsers.cib import document as cib_module
from pcmklog.pipeline import examine
from pcmklog.query.why.bundle import ask_bundle
from pcmklog.query.why.present import CANNOT_TELL
from pcmklog.query.why.text import render_json, render_text
from tests.state.placement.cibs import DOWN, LOST, NOW, QUORATE, ban, cib, history, node, pairs, primitive, wrap
from tests.support.paths import ROOT
from tests.support.reports import analyze_briefly, examine_once

WEB = wrap("group", "web", primitive("ip"), primitive("httpd"))
RUNNING = history("ip", "start"), history("httpd", "start")
BANNED = cib(WEB, ban("web", "a"), node("a") + node("b", state=DOWN))
BY_OPS = 'update-origin="a" update-client="crm_resource" update-user="ops"'


def write(folder, text, name="cib.xml"):
    folder.mkdir(parents=True, exist_ok=True)
    (folder / name).write_bytes(bz2.compress(text.encode()) if name.endswith(".bz2") else text.encode())
    return folder / name


def as_text(answer):
    return " ".join(render_text(answer, 100).replace("`", "").split())


@pytest.fixture(scope="module")
def inputs(tmp_path_factory):
    """200 scheduler inputs a minute apart: web runs on a, is banned from it in the 198th, and then loses b."""
    folder = tmp_path_factory.mktemp("inputs")
    statuses = {198: node("a") + node("b", *RUNNING), 199: node("a") + node("b", state=DOWN)}
    for n in range(200):
        root = f'{QUORATE} execution-date="{NOW + 60 * n}" {BY_OPS}'
        status = statuses.get(n, node("a", *RUNNING) + node("b"))
        text = cib(WEB, ban("web", "a") * (n >= 197), status, root=root, epoch=5 + (n >= 197))
        write(folder / "a/pengine", text, f"pe-input-{n}.bz2")
    database = folder.parent / "inputs.db"
    return examine([folder], database=database), database


def test_the_command_prints_the_chain_with_ids_and_commands(run, tmp_path):
    done = run("why", write(tmp_path, BANNED), "is", "HTTPD", "stopped")
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.startswith("`httpd` cannot run on any node.\n1. `b` is offline.")
    line = BANNED[: BANNED.index("cli-ban")].count("\n") + 1
    assert "cli-ban-web-on-a" in done.stdout
    assert f"line {line} of the CIB" in " ".join(done.stdout.split())
    assert "     crm_resource --clear --resource web --node a\n" in done.stdout


def test_json_has_every_node_and_resource(tmp_path):
    answer = json.loads(render_json(why([write(tmp_path, BANNED)])))
    assert [(each["name"], each["state"]) for each in answer["nodes"]] == [("a", "online"), ("b", "offline")]
    ip = next(each for each in answer["resources"] if each["id"] == "ip")
    assert (ip["running_on"], ip["failed"], ip["blocked"]) == ([], False, True)
    assert [(each["kind"], each["node"]) for each in ip["reasons"]] == [("offline", "b"), ("ban", "a")]


def test_an_unknown_name_gets_the_nearest(tmp_path):
    with pytest.raises(PcmklogError, match="No resource or node is called htpd; nearest: httpd"):
        why([write(tmp_path, BANNED)], "htpd")


def test_it_says_where_it_cannot_tell(tmp_path):
    text = as_text(why([write(tmp_path, cib(WEB))], "web"))
    assert text.startswith("web is stopped, and nothing found forbids a and b. The CIB does not show why")


def test_a_cib_without_status_is_not_taken_for_a_stopped_cluster(tmp_path):
    answer = why([write(tmp_path, cib(WEB, status=""))])
    assert (answer["explanations"], answer["nodes"][0]["state"]) == ([], "unknown")
    assert "This CIB has no status section" in as_text(answer)


def test_a_command_that_the_release_lacks_is_not_advised(tmp_path):
    old = cib(WEB, ban("web", "a") + ban("web", "b"), properties="dc-version=1.1.7-6.el6")
    assert "--clear" not in as_text(why([write(tmp_path, old)], "web"))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["cib.xml", "pe-input-1.bz2"])
def test_secrets_are_hidden(tmp_path, name):
    db = primitive("db", inside=pairs("db", "password=Tr0ub4dor-3x", "instance_attributes"))
    failure = history("db", "start=6").replace("interval=", 'exit-reason="login with Tr0ub4dor-3x refused" interval=')
    file = write(tmp_path, cib(db, "", node("a", failure) + node("b")), name)
    assert "login with" in render_json(why([file]))
    assert "Tr0ub4dor" not in render_json(why([file]))


def test_text_from_the_cib_cannot_steer_the_terminal(tmp_path):
    failure = history("ip", "start=6").replace("interval=", 'exit-reason="&#x9b;2J&#10;boom" interval=')
    answer = why([write(tmp_path, cib(WEB, "", node("a", failure) + node("b")))])
    assert "boom" in render_text(answer, 100)
    assert "\x9b" not in render_text(answer, 100) + render_json(answer)


def test_who_set_a_reason_and_why_a_resource_moved(inputs):
    done, _ = inputs
    now = ask_bundle(done.store, done.findings, "web", None)
    assert [step["kind"] for step in now["explanations"][0]["chain"]] == ["offline", "ban"]
    assert "set at 2026-09-21 17:30:20 by ops on a with crm_resource." in as_text(now)
    earlier = ask_bundle(done.store, done.findings, "web", "17:31:30")
    assert earlier["explanations"][0]["state"] == "running"
    assert "move ip and httpd from a to b. 1. Location constraint cli-ban-web-on-a bans web from a." in as_text(earlier)
    with pytest.raises(PcmklogError, match="begins later"):
        ask_bundle(done.store, done.findings, "web", "2020-01-01")


def test_a_database_answers_the_same_and_parses_only_the_inputs_that_it_needs(inputs, monkeypatch):
    done, database = inputs
    expected, parsed, parse = ask_bundle(done.store, done.findings, "web", None), [], cib_module.parse_cib
    monkeypatch.setattr(cib_module, "parse_cib", lambda *given: parsed.append(1) or parse(*given))
    assert why([database], "web") == expected
    assert len(parsed) <= 3  # the newest, that of the move, and that of the incident


@pytest.mark.slow
def test_logs_alone_tell_moves_and_fencing():
    done = examine_once(ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz")
    moved = as_text(ask_bundle(done.store, done.findings, "vip", None))
    assert "planned to move vip from pcmk-3 to pcmk-1" in moved
    assert "The bundle has no CIB" in moved
    fenced = as_text(ask_bundle(done.store, done.findings, "pcmk-3", None))
    assert "Fencing of pcmk-3 (reboot): succeeded." in fenced
    assert "peer is no longer part of the cluster" in fenced


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "status", "codes"),
    [
        ("cib.xml", node("a", history("ip", "start"), history("httpd", "start=1")) + node("b"), {"RSC802"}),
        ("pe-warn-3.bz2", node("a") + node("b", *RUNNING, state=LOST), {"MEM407"}),
        ("pe-input-3.bz2", node("a") + node("b"), set()),  # all is about to be started
    ],
    ids=["failed", "unclean", "starting"],
)
def test_the_status_of_a_lone_cib_is_a_snapshot(tmp_path, name, status, codes):
    file = write(tmp_path, cib(WEB, "", status, root=f'{QUORATE} execution-date="{NOW}"'), name)
    findings = analyze_briefly([file])["findings"]
    assert {each["code"] for each in findings if each["severity"] in ("error", "critical")} == codes


def test_a_fenced_node_without_logs_can_be_asked_about():
    answer = why([ROOT / "sample_logs/rules/FEN601/bad"], "node3")
    assert "peer is no longer part of the cluster" in " ".join(render_text(answer, 100).split())


def test_a_command_in_an_explanation_keeps_its_backticks():
    answer = why([ROOT / "sample_logs/rules/FEN601/bad"], "node3")
    answer["explanations"] = [{"summary": CANNOT_TELL, "chain": [], "resources": ["crm_simulate"]}]
    assert "`crm_simulate --show-scores --xml-file FILE`" in render_text(answer, 200)


def test_a_sentence_of_the_timeline_is_not_quoted_as_a_log_message():
    answer = why([ROOT / "sample_logs/hazards/gfs2-crash.tar.xz"])
    quotes = [text for event in answer["events"] for text in event["logged"]]
    assert "Scheduling node node3 for fencing" in quotes
    assert not [text for text in quotes if "lost this node" in text]
