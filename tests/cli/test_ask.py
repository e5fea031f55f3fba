"""`pcmklog ask`, with small shell scripts as the model."""

import json
import os
import re

import pytest
from markdown_it import MarkdownIt

from pcmklog import analyze, pipeline
from pcmklog.cli.commands.ask import split_question
from pcmklog.cli.model_command import ModelCommand
from pcmklog.model import PcmklogError
from pcmklog.query.notes.citations import Quotation
from pcmklog.query.notes.dialogue import Dialogue
from pcmklog.report import render
from tests.support.documents import fold
from tests.support.paths import ROOT, SAMPLES

pytestmark = pytest.mark.slow

HIDDEN_VALUE = "Winter25xyzzy"
RESULT = "alpha1 pacemaker-controld[65]: notice: Result of"
LOG = f"""2026-03-01T10:00:00+00:00 {RESULT} start operation for shopweb on alpha1: ok
2026-03-01T10:00:50+00:00 alpha1 NetworkManager[7]: device (bond0): released bond slave ens1
2026-03-01T10:00:51+00:00 alpha1 backup[8]: error: connecting with password={HIDDEN_VALUE}
2026-03-01T10:01:00+00:00 {RESULT} monitor operation for shopweb on alpha1: error
2026-03-01T10:01:05+00:00 {RESULT} start operation for shopweb on alpha1: error
"""
CAUSE = "Author: Dana\nCause: The bond of node1 lost its port.\nFix: Replace the cable.\n`touch ran`\n"
GOOD, BAD = (f'{CAUSE}Evidence: messages:2 "{quote}"\n' for quote in ("released bond slave", "node1 burned"))
SCRIPT = "n=1; [ -e prompt1 ] && n=2; cat > prompt$n; cat answer$n"
VIEWS = ("text", "md", "postmortem", "html")


@pytest.fixture(scope="module")
def case(tmp_path_factory):
    folder = tmp_path_factory.mktemp("ask") / "case"
    (folder / "alpha1").mkdir(parents=True)
    (folder / "alpha1/messages").write_text(LOG)
    return folder


@pytest.fixture(scope="module")
def done(case):
    return pipeline.explain(pipeline.examine([case]))


@pytest.fixture
def ask(run, case, tmp_path):
    def call(*words, **variables):
        return run(
            "ask", case, *words, "-f", "json", cwd=tmp_path, env=os.environ | {"PYTHONPATH": str(ROOT)} | variables
        )

    return call


def write_model(folder, *answers):
    for number, answer in enumerate(answers, 1):
        (folder / f"answer{number}").write_text(answer)
    return f"cd '{folder}'; {SCRIPT}"


def report_answers(done, folder, *answers):
    dialogue = Dialogue(done, analyze.build_report(done, page=False), None, "i1", "sh")
    answer = dialogue.request_notes("Why?", ModelCommand(write_model(folder, *answers), 60).fetch_answer, print)
    return analyze.build_report(done._replace(notes=answer.sections))


def test_the_model_gets_what_a_dry_run_prints_and_its_corrected_notes_lead(ask, case, tmp_path):
    (reports := tmp_path / "reports").mkdir()
    (reports / "case-ask.json").write_text("mine")
    (reports / "case-ask-2.notes.md").symlink_to("nowhere")
    words = (
        f"Why did alpha1 fail on /srv? We use {HIDDEN_VALUE}",
        "--show-secrets",
        "--with",
        write_model(tmp_path, BAD, GOOD),
    )
    printed = ask(*words, "--dry-run").stdout
    assert not (tmp_path / "prompt1").exists()
    result = ask(*words)
    assert result.returncode == 1
    assert printed == (tmp_path / "prompt1").read_text()
    second = (tmp_path / "prompt2").read_text()
    assert second.startswith(printed)
    assert "Why did node1 fail on /srv?" in printed
    assert 'that file and line: messages:2 "node1 burned"' in second
    assert not re.search(f"alpha1|{HIDDEN_VALUE}", second)
    assert "Language model: The bond of alpha1" in fold(result.stdout)
    assert (reports / "case-ask.json").read_text() == "mine"
    assert not (tmp_path / "ran").exists()
    notes = json.loads((reports / "case-ask-3.json").read_text())["case_notes"]
    assert notes["by_model"]
    assert notes == analyze.analyze([case], notes=reports / "case-ask-3.notes.md", page=False)["case_notes"]


@pytest.mark.parametrize("question", ["なぜalpha1が停止した？", "alpha1가 왜 죽었나요?", "Why did “alpha1” fail?"])  # noqa: RUF001
def test_a_name_is_replaced_in_a_script_that_has_no_spaces(ask, question):
    assert question.replace("alpha1", "node1") in ask(question, "--dry-run").stdout


def test_what_a_model_copies_from_the_form_is_no_answer(ask, tmp_path):
    form = [line for line in ask("Why?", "--dry-run").stdout.splitlines() if line.startswith(("Summary:", "Prevent:"))]
    result = ask("Why?", "--with", write_model(tmp_path, "\n".join([*form, GOOD])))
    assert "Language model: The bond of alpha1" in fold(result.stdout)
    assert "at most 25 words" not in (tmp_path / "reports/case-ask.json").read_text()


@pytest.mark.parametrize(
    ("line", "is_quoted"),
    [
        ('<nvpair id="a" name="clone-min" value="3"/>', True),
        ('<op name="monitor" clone-min="3"/>', True),
        ('<nvpair id="a" name="clone-min" value="30"/>', False),
        ('<nvpair id="clone-min" name="clone-max" value="3"/>', False),
    ],
)
def test_a_setting_can_be_quoted_as_the_evidence_prints_it(line, is_quoted):
    assert Quotation("clone-min=3").is_in(line) == is_quoted


def test_real_names_are_sent_without_passwords(ask):
    printed = ask(f"Is it {HIDDEN_VALUE} ?", "--real-names", "--show-secrets", "--dry-run").stdout
    assert "alpha1" in printed
    assert HIDDEN_VALUE not in printed


@pytest.mark.parametrize("name", ["config.toml", "{}/config.toml"])
def test_settings_of_the_current_folder_run_nothing_and_the_report_is_written(ask, tmp_path, name):
    (tmp_path / "config.toml").write_text(f'[ask]\nwith = "touch {tmp_path}/ran"')
    result = ask(PCMKLOG_CONFIG=name.format(tmp_path))
    assert (result.returncode, result.stderr.count("\n")) == (2, 1)
    assert not (tmp_path / "ran").exists()
    assert [path.name for path in (tmp_path / "reports").iterdir()] == ["case-ask.json"]


def test_a_command_of_the_settings_finds_no_script_of_the_current_folder(ask, case, tmp_path):
    (case.parent / "own.toml").write_text('[ask]\nwith = "./model"')
    (tmp_path / "model").write_text("echo Summary: fine")
    (tmp_path / "model").chmod(0o755)
    assert "was not found" in ask(PCMKLOG_CONFIG=str(case.parent / "own.toml")).stderr


@pytest.mark.parametrize(
    ("line", "reason"),
    [
        ("./no-model", "not found"),
        ("echo no key >&2; exit 3", r"status 3 \(no key\)"),
        ("true", "no answer"),
        ("yes", "more than"),
        ("yes >&2", "more than"),
        ("kill $$", "signal 15"),
    ],
)
def test_a_failure_is_named(line, reason):
    with pytest.raises(PcmklogError, match=reason):
        ModelCommand(line, 60).fetch_answer("x" * 200_000)


@pytest.mark.parametrize("end", ["wait", "yes"])
def test_the_limits_end_the_children_too(tmp_path, end):
    with pytest.raises(PcmklogError, match="was stopped"):
        ModelCommand(f"trap '' TERM; sleep 60 & echo $! > {tmp_path}/pid; {end}", 2).fetch_answer("x" * 200_000)
    pid = (tmp_path / "pid").read_text().strip()
    ModelCommand(f"while grep -qs sleep /proc/{pid}/cmdline; do sleep 0.1; done; echo gone", 20).fetch_answer("")


def test_a_child_that_keeps_the_pipe_does_not_delay_the_answer():
    assert ModelCommand("sleep 60 & cat", 30).fetch_answer("x" * 90_000) == "x" * 90_000


def test_the_author_has_no_key():
    assert ModelCommand("KEY='a b' /bin/llm --key c", 1).program == "llm"
    assert not ModelCommand("KEY=$(echo b c) llm", 1).program


@pytest.mark.parametrize(
    "answer",
    [
        BAD,
        CAUSE,
        f"{CAUSE}Evidence: messages:2",
        f'{CAUSE}Evidence: messages:2 "e ... a"',
        f"# Mine\n{BAD}",
        f'{CAUSE}Evidence: messages:3 "password={HIDDEN_VALUE}"',
        "Summary: All is well.\nRejected: It is wrong.",
    ],
)
def test_an_answer_without_a_verified_quotation_replaces_nothing(done, tmp_path, answer):
    told = report_answers(done, tmp_path, answer, answer)["postmortem"]
    told["incidents"][0].pop("remarks", None)
    assert told["incidents"] == analyze.build_report(done, page=False)["postmortem"]["incidents"]
    assert not told["statements"]


@pytest.mark.parametrize(
    "form", ["Sure:\n```markdown\n{}```", "<think>\nCause: A guess.\n</think>{}", '{}Evidence: x:1 "y"']
)
def test_wrappers_and_a_failed_second_try_lose_no_answer(done, tmp_path, form):
    (incident,) = report_answers(done, tmp_path, form.format(GOOD))["postmortem"]["incidents"]
    assert incident["title"]["text"] == "Language model: The bond of node1 lost its port."


@pytest.mark.parametrize("answer", [GOOD, BAD, f"# Mine\n{GOOD}"])
def test_every_view_marks_the_answer_and_keeps_it_as_text(done, tmp_path, answer):
    markup = "<img src=x> ![a](x.png) \x1b]0;title\x07\x1bP\x9b\u202e\0"
    marked = answer.replace("port.", f"port {markup}").replace("cable.", f"cable {markup}")
    report = report_answers(done, tmp_path, marked)
    for view in VIEWS:
        shown = render(report, view)
        assert "Language model, unchecked" in shown, view
        assert ("own finding" in shown) == (answer == GOOD), view
        assert not re.search("Dana|[\x1b\x9b\u202e\0]", shown), view
        if view != "text":
            assert not re.search('<img src="?x', shown if view == "html" else MarkdownIt().render(shown)), view


def test_its_steps_stand_within_the_precautions_for_data(tmp_path):
    done = pipeline.explain(pipeline.examine([SAMPLES / "lab/storage/drbd_split_brain"]))
    ours = analyze.build_report(done, page=False)
    line, precautions = ours["findings"][0]["evidence"][0], ours["postmortem"]["incidents"][0]["precautions"]
    answer = f'{CAUSE}Prevent: Format it.\nEvidence: {line["file"]}:{line["line"]} "{line["text"][-20:]}"'
    incident = report_answers(done, tmp_path, answer)["postmortem"]["incidents"][0]
    assert precautions
    assert incident["actions"][: len(precautions)] == precautions
    assert incident["actions"][-1] in incident["closing_steps"]
    assert sum("unchecked" in step for step in incident["actions"]) == 2


def test_the_question_is_told_from_times_and_incidents():
    assert split_question(["b", "Why?", "i2"]) == (["b", "i2"], "Why?")
    assert split_question(["b", "around", "2026-03-01 10:00"])[1] == ""


def test_chatter_gets_one_warning(done, tmp_path):
    assert len(report_answers(done, tmp_path, "1. It failed.\n" * 12)["case_notes"]["warnings"]) == 1


def test_evidence_prints_the_same_prompt_in_the_display_zone(run, ask, case):
    printed = run("evidence", case, "--prompt", "--redact", "--display-tz", "+08:00").stdout
    assert "Evidence for i1, from 2026-03-01 18:0" in printed
    assert printed == ask("--dry-run", "--display-tz", "+08:00").stdout


def test_it_says_what_it_quotes_and_cannot_replace_and_leaves_applications_out(run, tmp_path):
    more = (
        "0:52+00:00 alpha1 billing[7]: error: payment of Erika Muster rejected",
        "0:53+00:00 alpha1 kernel: nfs: server backup not responding, still trying",
        "1:40+00:00 alpha1 sudo[9]: ops : PWD=/ ; USER=root ; COMMAND=/bin/systemctl restart Erika",
    )
    lines = sorted([*LOG.splitlines(), *(f"2026-03-01T10:0{line}" for line in more)])
    (log := tmp_path / "messages").write_text("\n".join(lines) + "\n")
    full = run("ask", log, "--with", "cat > prompt", "-f", "json", cwd=tmp_path)
    assert "Erika" in (tmp_path / "prompt").read_text()
    assert re.search(r"(?s)Not replaced.*backup.*billing.*Sending", full.stderr)
    reduced = run("ask", log, "--dry-run", "--no-application-lines", "--quiet")
    assert "not responding" in reduced.stdout
    assert not re.search("Erika|billing", reduced.stdout + reduced.stderr)
    assert "backup" in reduced.stderr
