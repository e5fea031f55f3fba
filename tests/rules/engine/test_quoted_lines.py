"""A keyword, or output on stderr, does not tell what happened: such a line is quoted, and nothing is claimed."""

import pytest

from pcmklog.model import ONLY_QUOTED, Finding
from pcmklog.report.data.result import FAILURES, TOO_FEW_LINES
from pcmklog.rules.engine.causes import link_findings
from pcmklog.state.fencing.agents import GIVING_UP
from tests.support.reports import analyze_briefly

START = "pacemaker-execd[22]: notice: db_start_0[12] error output [ {} ]".format


def analyze_lines(tmp_path, *lines):
    """Analyse lines, each of a node of its own and an hour after the one before; a tuple is logged at once."""
    log = tmp_path / "paste.txt"
    groups = (line if isinstance(line, tuple) else (line,) for line in lines)
    log.write_text("".join(f"Feb 03 1{n}:14:07 n{n} {line}\n" for n, group in enumerate(groups) for line in group))
    return analyze_briefly([log], jobs=1)


def map_claims(report):
    """Return for each node its codes, with whether the finding claims a fault."""
    found = {}
    for one in (one for one in report["findings"] if not one["code"].startswith(("LOG", "CLK"))):
        found.setdefault(one["node"], []).append((one["code"], one["variant"] != ONLY_QUOTED))
    return found


def test_a_keyword_gives_the_code_of_a_rule_and_nothing_else(tmp_path):
    report = analyze_lines(tmp_path, "pacemaker-controld[22]: error: Could not frob TLS session")
    (finding,) = report["findings"]
    assert (finding["code"], finding["variant"], finding["name"]) == ("MEM413", ONLY_QUOTED, "quoted-line")
    assert finding["title"] == (
        "pacemaker-controld on n0 logged an error about a remote connection at 10:14:07: Could not frob TLS session."
    )
    assert "Remote" not in finding["explanation"] + finding["advice"]
    assert "what pacemaker-controld logged on n0" in report["verdict"]["next"]
    assert report["incidents"] == []
    assert TOO_FEW_LINES not in report["verdict"]["summary"]


def test_a_line_about_something_else_does_not_get_the_code_and_is_no_all_clear(tmp_path):
    report = analyze_lines(
        tmp_path,
        "cib[22]: error: Remote cib tls handshake failed",
        "pacemaker-based[22]: error: Could not frob TLS session of a remote client",
        "pacemakerd[22]: error: Could not connect to the frobbed DBus",
    )
    assert map_claims(report) == {}
    assert FAILURES["error"] in report["verdict"]["summary"]


def test_output_on_stderr_is_a_failure_only_if_something_says_so(tmp_path):
    report = analyze_lines(
        tmp_path,
        "lrmd[22]: notice: mq_start_0:9120:stderr [ Error: syntax error before: ')' ]",
        "lrmd: [22]: info: RA output: (ms:0:promote:stderr) cannot open /srv/x",
        "pacemaker-execd[22]: notice: web_stop_0[12] error output [ curl: connection refused ]",
        "pacemaker-execd[22]: notice: app_monitor_0[12] error output [ appctl: not found ]",
        "pacemaker-fenced[22]: warning: fence_aws[13] stderr: [ fence_aws:12: SyntaxWarning: invalid escape sequence ]",
        START("pg_ctl: could not start server"),
        START("ocf-exit-reason:no data directory"),
        (START("cannot open /srv/x"), "pgsql(db)[12]: ERROR: the data directory is gone"),
        "pacemaker-fenced[22]: warning: fence_aws[13] stderr: [ Failed: Unable to obtain correct plug status ]",
    )
    assert map_claims(report) == {
        "n0": [("RSC802", False)],
        "n1": [("RSC802", False)],
        "n2": [("RSC801", False)],
        "n3": [("RSC803", False)],
        "n4": [("FEN608", False)],
        "n5": [("RSC802", True)],
        "n6": [("RSC802", True)],
        "n7": [("RSC802", True)],
        "n8": [("FEN608", True)],
    }
    assert {one["severity"] for one in report["findings"] if one["variant"] == ONLY_QUOTED} == {"warning"}


def test_a_failure_in_status_output_is_not_hidden_by_the_output_of_its_agent(tmp_path):
    (tmp_path / "messages").write_text(f"Feb 03 10:14:07 n1 {START('cannot open /srv/x')}\n")
    (tmp_path / "crm_mon.txt").write_text(
        "Online: [ n1 ]\n\nFailed Actions:\n"
        "* db_start_0 on n1 'unknown error' (1): call=12, status=complete, exitreason='none',\n"
        "    last-rc-change='Tue Feb  3 10:14:07 2026', queued=0ms, exec=20ms\n"
    )
    assert map_claims(analyze_briefly([tmp_path], jobs=1)) == {"n1": [("RSC802", True)]}


@pytest.mark.parametrize(
    ("text", "gives_up"),
    [
        ("2026-05-12 08:41:53,398 ERROR: Connection timed out", True),
        ("Unable to connect/login to fencing device", True),
        ("ModuleNotFoundError: No module named 'boto3'", True),
        ("requests.exceptions.ConnectTimeout: no answer", True),
        ("urllib3.exceptions.SubjectAltNameWarning: invalid certificate", False),
        ("ERROR: cannot read the cache, going on", False),
    ],
)
def test_the_wordings_with_which_a_fence_agent_gives_up(text, gives_up):
    assert bool(GIVING_UP.search(text)) is gives_up


@pytest.mark.parametrize(("cause", "effect"), [("", ""), (ONLY_QUOTED, ""), ("", ONLY_QUOTED)])
def test_a_quoted_line_has_no_cause_and_no_effect(cause, effect):
    findings = [
        Finding("n1", "", at=10.0, code="MEM404", id="f1", severity="error", variant=cause),
        Finding("n1", "", at=12.0, code="MEM401", id="f2", severity="error", variant=effect),
    ]
    assert link_findings(findings)[1].caused_by == (() if cause or effect else ("f1",))
