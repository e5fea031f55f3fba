"""The lines of applications in a report: the terminal names their logs, and an option leaves them out."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.pipeline import assemble_report
from pcmklog.report import render
from pcmklog.report.data.lines.applications import name_application
from tests.support.diagnosis import BOUND, CIB, line, report_of, start
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once, unpack_lines, with_embedded_lines

pytestmark = pytest.mark.slow

FAULT = 1200
PRIVATE = "Erika Mustermann"
OWN = (
    "kernel: eth1: link becomes ready",
    "systemd[1]: Reloading the manager",
    "IPaddr2(vip)[40]: INFO: sending announcements",
    "pacemaker-based[30]:  notice: a line that no template knows",
)
FOREIGN = (
    f"shopd[8]: order of {PRIVATE}",
    f"docker[9]: container wrote {PRIVATE}",
    f"pacemaker-execd[31]:  notice: db_monitor_0[77] error output [ row of {PRIVATE} ]",
    f"sudo:      ops : PWD=/ ; USER=root ; COMMAND=/bin/grep '{PRIVATE}' orders",
)


@pytest.fixture(scope="module")
def bundle(tmp_path_factory):
    """A failed start; applications name a person in the syslog, next to the evidence, and in a log of their own."""
    folder = tmp_path_factory.mktemp("applications") / "logs"
    filler = [line(second, "cron[3]: job ran") for second in range(0, 3000, 40)]
    near = [*(line(FAULT + 3, text) for text in OWN), *(line(FAULT + 4, text) for text in FOREIGN)]
    near[-len(FOREIGN)] += f"    continued for {PRIVATE}\n"
    files = {
        "n2/var/log/messages": sorted([*filler, *start(FAULT, "error", BOUND), *near], key=lambda text: text[:19]),
        "n1/var/log/messages": [line(second, "systemd[1]: Started a timer.", "n1") for second in range(0, 3000, 40)],
        "n2/var/log/shopd/orders.log": [f"2026-11-02 10:20:0{n} INFO shipped to {PRIVATE}\n" for n in range(4)],
        "n2/var/log/shopd/crash.log": [f"no stock for {PRIVATE}\n"],
        "n2/cib.xml": [CIB],
    }
    for name, lines in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text("".join(lines))
    return folder


def test_one_footer_says_what_the_page_embeds_and_the_page_lists_the_logs(run, bundle, tmp_path):
    done = run("analyze", bundle, "--output", tmp_path)
    *_, before, files, said = done.stdout.splitlines()
    assert before
    assert files == f"Report: {tmp_path}/logs.html (also .json)"
    assert said == "The HTML has the logs and configuration; see --redact, --no-application-lines."
    assert len(said) <= 80
    page = (tmp_path / "logs.html").read_text()
    assert "<li>n2/var/log/shopd/orders.log</li><li>n2/var/log/messages (cron, " in page
    assert "<li>n1/" not in page
    assert PRIVATE in with_embedded_lines(page)
    assert "application" not in run("analyze", bundle, "--format", "json", "--output", tmp_path).stdout


def test_the_option_leaves_only_the_evidence_of_applications_in_any_report(bundle):
    report = analyze([bundle], application_lines=False)
    for name in ("html", "json", "md", "postmortem", "text"):
        shown = with_embedded_lines(render(report, name))
        assert PRIVATE not in shown, name
        assert "job ran" not in shown, name
        assert "Address already in use" in shown, name
    page = render(report, "html")
    embedded = "\n".join(unpack_lines(page)["texts"])
    assert all(text in embedded for text in (*OWN, BOUND, "Result of start"))
    assert "--no-application-lines" in page
    assert "that the bundle's logs have" not in page.replace("&#39;", "'")


def test_a_scheduler_input_is_no_log_of_an_application():
    store = examine_once(SAMPLES / "bundles/corosync3-missing-certificate.tar.xz").store
    path = next(row.path for row in store.sources if "pe-warn" in row.path)
    assert name_application(store, {"file": path, "text": "<cib>"}) is None


def test_the_option_can_stand_in_the_settings_and_the_terminal_names_what_is_left(run, bundle, tmp_path):
    (tmp_path / "config.toml").write_text("[analyze]\nno-application-lines = true\n")
    done = run("analyze", bundle, "--output", tmp_path, env={"PCMKLOG_CONFIG": str(tmp_path / "config.toml")})
    assert PRIVATE not in with_embedded_lines((tmp_path / "logs.html").read_text())
    assert "has only the evidence: widgetd\n" in done.stdout


def test_the_option_holds_for_the_errors_of_a_paste_that_are_only_listed(tmp_path):
    (tmp_path / "messages").write_text(
        "Nov  2 10:00:01 n1 billing[7]: error: payment of Erika Muster was rejected\n"
        "Nov  2 10:09:00 n1 corosync[40]:   [TOTEM ] A processor failed, forming new configuration.\n"
    )
    reports = [analyze([tmp_path], application_lines=wanted) for wanted in (True, False)]
    assert ["Erika" in render(report, "json") for report in reports] == [True, False]


def write_changed_shop(folder):
    """Write a start that fails for lack of space, after a command and repeated errors that identify a person."""
    sudo = "sudo[90]:      ops : TTY=pts/0 ; PWD=/tmp ; USER=root ; COMMAND=/usr/local/bin/"
    report_of(
        folder,
        *start(100, "ok"),
        line(200, f"{sudo}relocate /mnt/Mustermann/outbox"),
        *(line(at, f"widgetd[700]: error: export to /mnt/Mustermann/outbox/{at} failed") for at in range(210, 300, 10)),
        *start(2000, "error", "widgetd[700]: fatal: cannot write journal: No space left on device"),
    )


def test_the_option_holds_for_the_narrative_and_the_changes_since_the_last_success(tmp_path):
    write_changed_shop(tmp_path)
    whole, reduced = (analyze([tmp_path], application_lines=wanted) for wanted in (True, False))
    for key in ("narrative", "changes_since"):
        assert "relocate /mnt/Mustermann" in str(whole["postmortem"]["incidents"][0][key])
        assert "export to" in str(whole["postmortem"]["incidents"][0][key])
        assert "Mustermann" not in str(reduced["postmortem"]["incidents"][0][key])
    assert "No space left on device" in str(reduced["postmortem"]["incidents"][0]["narrative"])
    assert "--no-application-lines" in str(reduced["postmortem"]["incidents"][0]["changes_since"]["closing"])
    for name in ("html", "json", "md", "postmortem", "text"):
        assert "Mustermann" not in with_embedded_lines(render(reduced, name)), name


def test_the_option_holds_for_the_changes_in_a_prompt(run, tmp_path):
    write_changed_shop(tmp_path)
    assert "Mustermann" in run("ask", tmp_path, "--dry-run").stdout
    prompt = run("ask", tmp_path, "--dry-run", "--no-application-lines").stdout
    assert "No space left on device" in prompt
    assert "Mustermann" not in prompt


def test_the_option_holds_for_the_commands_of_planned_work():
    done = examine_once(SAMPLES / "lab/healthy/patch_day/docs-report.tar.bz2")
    whole, reduced = (
        assemble_report(done, None, application_lines=wanted, stories=False)["postmortem"] for wanted in (True, False)
    )
    for key in ("planned_work", "planned", "narrative"):
        assert "pcs node standby" in str(whole[key]), key
    assert "pcs node standby" not in str(reduced)
    assert "COMMAND=" not in str(reduced)
    assert "Service docs was down for 5 seconds" in str(reduced["planned"])
    times = ([step["at"] for work in own["planned_work"] for step in work["steps"]] for own in (whole, reduced))
    assert next(times) == next(times)
