"""The checker of trials: a right report is falsified in each way, and each is caught as what it is."""

import json
import re
import tarfile
from datetime import UTC, datetime
from pathlib import Path

import pytest

from pcmklog.analyze import analyze
from pcmklog.report import render
from tests.support import logs
from tools.score.__main__ import main
from tools.score.runner import Output
from tools.score.trials.checks.formats import OUTAGE_LENGTH
from tools.score.trials.record import make_calendar
from tools.score.trials.scoring import count_trial, judge_view
from tools.score.trials.shown import (
    read_markdown_overview,
    read_page_overview,
    read_summary,
    shows_duration,
    shows_range,
)
from tools.score.trials.tally import count_results
from tools.score.trials.verdicts import Topic, Verdict
from tools.score.trials.views import View

T0 = 1_800_000_000
SHOP, CACHE = ["shop-web", "shop-ip"], ["cache-kv", "cache-ip"]
HEADS = ["Severity", "Incident", "Downtime", "Final state"]
POSTMORTEM_HEADS = ["ID", "Time (UTC)", "Service down", "Node fenced", "Root cause"]
CAUSE = "ops ran: nginx -s quit"


def iso(second):
    return None if second is None else datetime.fromtimestamp(T0 + second, UTC).isoformat()


def make_state(second, ash, elm, boot=1):
    well = {"paused": False, "daemons": ["corosync", "pacemakerd"], "members": ["ash", "elm"]}
    well["children"] = dict.fromkeys("abcdef", 1)
    first = None if ash is None else well | {"boot": boot, "runs": ash}
    return {"at": T0 + second, "nodes": {"ash": first, "elm": well | {"boot": 1, "runs": elm}}}


def make_act(role, second, command, node="ash"):
    return {
        "role": role,
        "way": "sudo",
        "nodes": [node],
        "command": command,
        "at": T0 + second,
        "until": T0 + second + 1,
    }


def make_fault(kind, family, second, names, *acts, **more):
    return {"kind": kind, "family": family, "group": "shop", "at": T0 + second, "names": names, "acts": [*acts]} | more


def make_episode(number, fault):
    at = fault["at"]
    return {
        "number": number,
        "began": {"at": at},
        "asked": {"at": at + 80},
        "whole": at + 120,
        "ended": at + 200,
        "faults": [fault],
    }


def make_truth():
    """shop is stopped by hand at 110, its node is reset at 300, and it is moved in order at 500."""
    acts = make_act("decoy", 100, "systemctl stop cron"), make_act("inject", 110, "nginx -s quit")
    faults = [
        make_fault("stop", "service", 100, ["nginx -s"], *acts, make_act("heal", 185, "nginx -s reload")),
        make_fault("reset", "power", 300, ["reset"], traces=[]),
        make_fault("move", "orderly", 500, [], make_act("trigger", 500, "crm resource move shop ash")),
    ]
    states = [(0, SHOP, CACHE), (110, [], CACHE), (150, SHOP, CACHE), (300, None, CACHE), (340, None, SHOP + CACHE)]
    states += [(360, [], SHOP + CACHE, 2), (502, [], CACHE, 2), (512, SHOP, CACHE, 2)]
    return {
        "until": T0 + 700,
        "groups": {"shop": SHOP, "cache": CACHE},
        "episodes": [make_episode(*one) for one in enumerate(faults, 1)],
        "states": [make_state(*one) for one in states],
        "fencings": [[T0 + 330, "ash", "elm"]],
        "ends": [[T0 + 20, "ash", "shutdown"], [T0 + 300, "ash", "sudden"]],
        "clients": [["shop-web", T0 + 110, T0 + 150], ["shop-web", T0 + 300, T0 + 340]],
        "old_history": ["iptables -F"],
    }


def make_outage(incident, down, up, target="ash"):
    row = {"incident": incident, "service": "shop", "resources": SHOP, "cause": "stopped", "up": iso(up), "to": target}
    return (
        row
        | {"from": "ash", "text": "for 40 s", "seconds": 40}
        | dict.fromkeys(["down", "down_earliest", "down_latest"], iso(down))
    )


def make_statement(text, second, grade="cause", role="cause"):
    return {"text": text, "at": iso(second), "grade": grade, "role": role, "evidence": [{"text": CAUSE}]}


def make_incident(number, began, recovered):
    row = {
        "id": f"i{number}",
        "began": iso(began),
        "recovered": iso(recovered),
        "open": False,
        "severity": "error",
        "sentence": "",
    }
    return row | {"root": f"f{number}", "findings": [f"f{number}"], "returned": [], "diagnosis": {"statements": []}}


def make_finding(number, code, second, title):
    row = {"id": f"f{number}", "code": code, "at": iso(second), "until": None, "title": title}
    return row | {"node": "ash", "variant": None, "resources": [], "evidence": []}


def make_narrative(title, fenced):
    prose = {"title": [title], "impact": ["shop was down"], "downtime": ["shop (40 seconds)"], "cause": ["It hung."]}
    prose["cause_sentences"] = [["It hung."]]
    return prose | {"fenced": fenced, "is_established": False, "violations": [], "brief": {"cause_heading": []}}


class Trial:
    """A record and a right report on it, with names for the parts that tests change."""

    def __init__(self):
        self.truth = make_truth()
        self.faults = self.truth["episodes"][0]["faults"]
        self.files = {"ash/var/log/auth.log": f"{iso(110)} ash sudo: COMMAND=nginx -s quit"}
        self.stop, self.reset = make_incident(1, 110, 150), make_incident(2, 300, 365)
        self.cause, self.back = make_statement(CAUSE, 110), {"node": "ash", "at": iso(360)}
        self.said = self.stop["diagnosis"]["statements"] = [self.cause]
        self.reset["returned"].append(self.back)
        self.outage, self.failover = make_outage("i1", 110, 150), make_outage("i2", 300, 340, "elm")
        self.end = make_finding(2, "ORD109", 300, "Node ash went down uncleanly.")
        self.fencing = {"target": "ash", "executor": "elm", "action": "reboot", "outcome": "succeeded"}
        self.fencing |= dict.fromkeys(["wanted", "tried", "ended"], iso(330))
        self.run = {"node": "elm", "since": iso(340), "until": iso(502), "ending": "stopped"}
        self.service = {"resources": SHOP, "state": "running", "nodes": ["ash"], "text": ""}
        self.node = {"node": "ash", "state": "member", "rejoined": iso(362), "text": ""}
        self.row = {"ids": ["i1"], "what": "shop was down", "cause": "not determined", "state": "recovered"}
        self.row |= {"downtime_s": 40, "is_estimate": False, "is_down": False}
        self.section = {"id": "i2", "title": {"text": "ash was lost."}, "cause": [], "grade": "failure"}
        self.section["not_established"] = "Not established."
        self.section["narrative"] = make_narrative("ash was lost", fenced=["ash"])
        earlier = self.section | {"id": "i1", "not_established": "", "narrative": make_narrative("shop failed", [])}
        self.postmortem = {
            "result": "Faults found",
            "incidents": [self.section, earlier],
            "planned": [{"at": iso(500), "text": ""}],
        }
        self.postmortem["overview"] = [self.row, self.row | {"ids": ["i2"]}]
        self.report = {
            "incidents": [self.reset, self.stop],
            "findings": [make_finding(1, "RSC803", 120, "shop-web failed."), self.end],
            "impact": [self.outage, self.failover],
            "services": [{"resource": "shop-web", "runs": [self.run], "outages": [make_outage(None, 502, 512)]}],
            "fencing": [self.fencing],
            "present": {"services": [self.service], "nodes": [self.node]},
            "postmortem": self.postmortem,
        }

    def write_formats(self):
        titles = ("shop failed", "ash was lost")
        rows = [["", f"{title} The cause was not found.", "shop (40 seconds)", "Recovered"] for title in titles]
        rows = rows if self.postmortem.get("overview") else []
        cells = "".join(f"<tr><td>{'</td><td>'.join(row)}</td></tr>" for row in [HEADS, *rows])
        table = [
            POSTMORTEM_HEADS,
            ["---"] * 5,
            ["1", "", "`shop` (40 seconds)", "", "Not established. It hung."],
            ["2", "", "`shop` (40 seconds)", "`ash`", "Not established. It hung."],
        ]
        count = len(self.report["incidents"])
        screen = (
            "`ash` was\nlost.\n\nWhat happened: It hung.\n"
            "Impact: `shop` was down for 40\n  seconds, until noon.\n\n"
            f"Incident i2 consists of finding f9.\n\nResult: {count} incidents.\n"
        )
        return {
            "screen": screen if count else self.postmortem["result"],
            "postmortem": "".join(f"| {' | '.join(row)} |\n" for row in table),
            "page": f"<table>{cells}</table>",
        }

    def judge_episodes(self, output=None, *, end=700, is_partial=False):
        view = View("whole", [], [], self.truth, T0 + 100, T0 + end, T0 + end, is_partial)
        return judge_view(view, output or Output(self.report, **self.write_formats()), self.files.items())

    def judge(self, output=None, **view):
        return [(one.episode.number, result) for one in self.judge_episodes(output, **view) for result in one.results]

    def find(self, verdict, output=None, **view):
        return {(number, one.topic) for number, one in self.judge(output, **view) if one.verdict is verdict}


@pytest.fixture
def trial():
    return Trial()


SILENCE = Output({}, "", "")


def test_a_right_report_has_no_disagreement(trial):
    assert trial.find(Verdict.FALSE) == trial.find(Verdict.MISSING) == set()
    of_databases = {Topic.TAKEOVER, Topic.LOSS, Topic.NO_LOSS, Topic.IN_SYNC}
    silent = {Topic.BLAME, Topic.ALL_CLEAR, Topic.SUSPECT, *of_databases}
    assert {topic for _, topic in trial.find(Verdict.RIGHT)} == {*Topic} - silent


def test_an_empty_report_is_missing_everywhere_and_never_right(trial):
    assert trial.find(Verdict.RIGHT, SILENCE) == trial.find(Verdict.FALSE, SILENCE) == set()
    everywhere = {(number, topic) for number in (1, 2, 3) for topic in (Topic.INCIDENT, Topic.OUTAGE)}
    assert trial.find(Verdict.MISSING, SILENCE) == {
        *everywhere,
        (1, Topic.CAUSE),
        (2, Topic.FENCING),
        (2, Topic.NODE_END),
    }
    assert (2, Topic.AT_END) in trial.find(Verdict.MISSING, SILENCE, end=335)


@pytest.mark.parametrize(
    ("part", "change", "episode", "topic"),
    [
        ("outage", make_outage("i1", 125, 150), 1, Topic.OUTAGE),
        ("outage", make_outage("i1", 200, 240), 1, Topic.OUTAGE),
        ("outage", {"up": iso(165)}, 1, Topic.OUTAGE),
        ("outage", {"up": iso(340), "to": "elm"}, 1, Topic.OUTAGE),
        ("outage", {"to": "elm"}, 1, Topic.OUTAGE),
        ("outage", {"from": "elm"}, 1, Topic.OUTAGE),
        ("failover", {"incident": "i1"}, 2, Topic.INCIDENT),
        ("stop", {"services": [{"resource": "shop", "down": iso(300)}]}, 2, Topic.INCIDENT),
        ("run", {"node": "ash"}, 2, Topic.PLACE),
        ("row", {"downtime_s": 8, "is_estimate": True}, 1, Topic.DOWNTIME),
        ("row", {"downtime_min_s": 8, "downtime_max_s": 20}, 1, Topic.DOWNTIME),
        ("row", {"downtime_min_s": 70, "downtime_max_s": None}, 1, Topic.DOWNTIME),
        ("row", {"downtime_min_s": 0, "downtime_max_s": 500}, 1, Topic.FORMATS),
        ("outage", {"down_earliest": iso(101)}, 1, Topic.FORMATS),
        ("row", {"downtime_s": 108}, 1, Topic.DOWNTIME),
        ("row", {"downtime_s": 45}, 1, Topic.FORMATS),
        ("section", {"cause": [{"grade": "cause", "text": "ash was reset."}]}, 2, Topic.FORMATS),
        ("fencing", {"executor": "ash"}, 2, Topic.FENCING),
        ("fencing", {"target": "elm"}, 2, Topic.FENCING),
        ("end", {"title": "Node ash went down uncleanly: it was fenced during its shutdown."}, 2, Topic.NODE_END),
        ("end", {"code": "SYS964"}, 2, Topic.NODE_END),
        ("end", {"node": "elm"}, 2, Topic.NODE_END),
        ("end", {"evidence": [{"node": "ash", "text": f"{iso(15)} ash corosync[75]: Unloading"}]}, 2, Topic.NODE_END),
        ("stop", {"recovered": iso(130)}, 1, Topic.RECOVERY),
        ("stop", {"recovered": iso(365)}, 1, Topic.RECOVERY),
        ("stop", {"recovered": None, "open": True}, 1, Topic.RECOVERY),
        ("stop", {"recovered": None, "open": True}, 1, Topic.FORMATS),
        ("back", {"at": iso(600)}, 2, Topic.RETURN),
        ("back", {"at": iso(320)}, 2, Topic.RETURN),
        ("back", {"node": "elm"}, 2, Topic.RETURN),
        ("node", {"rejoined": iso(320)}, 2, Topic.RETURN),
        ("node", {"state": "down"}, 3, Topic.AT_END),
        ("service", {"state": "down"}, 3, Topic.AT_END),
        ("service", {"nodes": ["elm"]}, 3, Topic.AT_END),
        ("postmortem", {"result": "The cluster recorded no failure"}, 1, Topic.ALL_CLEAR),
        ("postmortem", {"result": "No serious fault found: 1 warning"}, 1, Topic.ALL_CLEAR),
    ],
)
def test_a_falsified_statement_is_false(trial, part, change, episode, topic):
    getattr(trial, part).update(change)
    assert (episode, topic) in trial.find(Verdict.FALSE)


@pytest.mark.parametrize("cell", ["about 7.8 s", "32 s", "8 to 20 s", "15 to 32 s", "up to 32 s", "at least 8 s"])
def test_a_range_has_to_be_shown_with_both_bounds(cell):
    assert shows_range("8 to 32 s", 7.8, 32.2)
    assert not shows_range(cell, 7.8, 32.2)


def test_orderly_work_is_no_incident(trial):
    trial.report["incidents"].append(make_incident(3, 502, 512))
    assert trial.find(Verdict.FALSE) == {(3, Topic.INCIDENT)}


def test_an_orderly_shutdown_is_not_unclean(trial):
    trial.truth["ends"][1][2] = "shutdown"
    assert trial.find(Verdict.FALSE) == {(2, Topic.NODE_END)}


def test_a_shutdown_that_was_asked_for_can_be_cut_short(trial):
    trial.end["title"] += " It was fenced during its shutdown."
    trial.truth["episodes"][1]["faults"][0]["shutdowns"] = [[T0 + 299, "ash"]]
    assert not trial.find(Verdict.FALSE)


def test_a_lost_node_may_have_its_last_line_in_the_episode_before(trial):
    trial.reset["began"] = iso(200)
    trial.end.update(at=iso(200), until=iso(360), evidence=[{"node": "ash", "text": f"{iso(360)} ash booted"}])
    assert trial.find(Verdict.FALSE) == trial.find(Verdict.MISSING) == set()


def test_the_latest_end_of_an_outage_is_only_a_limit(trial):
    trial.outage.update(up=iso(160), text="Resource shop was down, until 08:02:40 at the latest.")
    assert trial.find(Verdict.UNDECIDED) == {(1, Topic.OUTAGE)}


def test_an_outage_that_only_the_table_of_services_has_is_missing(trial):
    trial.report["services"][0]["outages"].append(trial.report["impact"].pop(0))
    assert trial.find(Verdict.MISSING) == {(1, Topic.OUTAGE)}


@pytest.mark.parametrize("up", [128, 150])
@pytest.mark.parametrize(
    ("change", "is_false"),
    [
        ({}, False),
        ({"resources": SHOP}, True),
        ({"from": "elm", "to": "ash"}, True),
        ({"up": iso(127)}, True),
        (make_outage("i1", 126, 127, "elm") | {"resources": ["shop-ip"]}, True),
    ],
    ids=["as it was", "of the group", "backwards", "too long", "at another time"],
)
def test_a_move_between_two_samples_is_not_false_but_the_outage_around_it_is_missing(trial, up, change, is_false):
    states = (110, ["shop-ip"], CACHE), (119, [], ["shop-ip", *CACHE]), (up, [], SHOP + CACHE), (160, SHOP, CACHE)
    trial.truth["states"][1:3] = [make_state(*one) for one in states]
    trial.truth["clients"][0][2] = T0 + up
    trial.outage.update(make_outage("i1", 118, 119, "elm") | {"resources": ["shop-ip"]} | change)
    assert ((1, Topic.OUTAGE) in trial.find(Verdict.FALSE)) is is_false
    assert is_false or (1, Topic.OUTAGE) in trial.find(Verdict.MISSING)


def test_an_episode_that_lacks_outages_counts_once(trial):
    trial.truth["states"][1] = make_state(110, [], [])
    del trial.report["impact"][0]
    counts = count_results(trial.judge_episodes())
    assert (counts.missing, counts.episodes_lacking_outage) == (2, 1)


def test_an_outage_without_its_end_lacks_only_the_recovery(trial):
    trial.failover["up"] = None
    assert trial.find(Verdict.MISSING) == {(2, Topic.RECOVERY)}


def test_a_service_without_its_disk_may_be_down_before_its_port_closes(trial):
    trial.faults[0]["family"] = "storage"
    trial.outage.update(make_outage("i1", 100, 150))
    assert trial.find(Verdict.UNDECIDED) == {(1, Topic.OUTAGE)}


@pytest.mark.parametrize(
    ("change", "verdict"),
    [
        ({"grade": "failure"}, Verdict.MISSING),
        ({"grade": None, "role": "trigger"}, Verdict.MISSING),
        ({"text": "shop-web was stopped from outside"}, Verdict.MISSING),  # only its evidence names it
        ({"grade": "suspect"}, Verdict.SUSPECTED),
    ],
)
def test_a_cause_needs_its_grade_and_the_name_but_is_not_false_without(trial, change, verdict):
    trial.cause.update(change)
    assert trial.find(verdict) == {(1, Topic.CAUSE)}
    assert not trial.find(Verdict.FALSE)


@pytest.mark.parametrize(
    ("text", "verdict"), [("the change of the network did it", Verdict.RIGHT), ("it ended", Verdict.MISSING)]
)
def test_a_trigger_counts_only_if_the_cause_points_at_it(trial, text, verdict):
    trial.said.append(make_statement(CAUSE, 110, grade=None, role="trigger"))
    trial.cause["text"] = text
    assert (1, Topic.CAUSE) in trial.find(verdict)


def test_a_root_finding_is_a_cause_only_where_it_is_shown_as_one(trial):
    trial.said.clear()
    trial.report["findings"][0]["title"] = "nginx -s quit stopped shop-web."
    assert (1, Topic.CAUSE) in trial.find(Verdict.MISSING)
    trial.row["cause"] = "nginx -s quit stopped shop-web"
    assert (1, Topic.CAUSE) in trial.find(Verdict.RIGHT)


@pytest.mark.parametrize(("code", "verdict"), [("MEM414", Verdict.RIGHT), ("RSC803", Verdict.MISSING)])
def test_without_an_overview_a_root_finding_is_the_cause_unless_it_is_a_symptom(trial, code, verdict):
    trial.said.clear()
    trial.postmortem["overview"] = []
    trial.report["findings"][0].update(code=code, title=CAUSE)
    assert (1, Topic.CAUSE) in trial.find(verdict)


@pytest.mark.parametrize(
    "seconds", [[], [400], [10, 110], [185]], ids=["no line", "in another episode", "a usual line", "of the repair"]
)
def test_a_fault_without_a_trace_is_counted_apart(trial, seconds):
    trial.said.clear()
    trial.files = {"ash/var/log/syslog": "\n".join(f"{iso(one)} nginx -s quit" for one in seconds)}
    assert trial.find(Verdict.NO_TRACE) == {(1, Topic.CAUSE), (2, Topic.CAUSE)}


@pytest.mark.parametrize(
    ("text", "second", "alibi"),
    [
        ("ops ran: /usr/bin/systemctl stop cron", 100, "a decoy"),
        ('Ansible called the module "systemd": name=cron', 100, "a decoy"),
        ("the file /etc/crontab was changed", 100, "a decoy"),
        ("ops ran: nginx -s reload", 185, "the repair"),
        ("in the history of root: iptables -F", None, "the old history"),
        ("backup ran: rsync -a /srv /mnt", 105, "the life of the site"),
        ("in the history of root: crm resource move shop ash", None, "another episode"),
        ("ash was reset", 300, "another episode"),
    ],
)
def test_an_innocent_cause_is_false_and_an_innocent_suspect_misleads(trial, text, second, alibi):
    trial.cause.update(make_statement(text, second))
    ((_, false),) = (one for one in trial.judge() if one[1].verdict is Verdict.FALSE)
    assert alibi in false.detail
    assert trial.find(Verdict.MISSING) == {(1, Topic.CAUSE)}
    trial.cause["grade"] = "suspect"
    assert (trial.find(Verdict.FALSE), trial.find(Verdict.MISLEADING)) == (
        set(),
        {(1, Topic.BLAME), (1, Topic.SUSPECT)},
    )


def test_a_first_suspect_that_names_the_fault_is_right(trial):
    trial.cause["grade"] = "suspect"
    assert (1, Topic.SUSPECT) in trial.find(Verdict.RIGHT)


@pytest.mark.parametrize("family", ["service", "core"])
def test_one_cause_for_the_services_of_two_faults_is_false(trial, family):
    act = make_act("inject", 110, "kill -9 7", "elm")
    trial.faults[0]["family"] = family
    trial.faults.append(make_fault("kill", "service", 110, ["kill -9"], act, group="cache"))
    trial.truth["states"][1] = make_state(110, [], [])
    trial.report["impact"].append(trial.outage | {"resources": CACHE, "from": "elm", "to": "elm"})
    assert trial.find(Verdict.FALSE) == {(1, Topic.BLAME)}
    trial.said.append(make_statement("ops ran: kill -9 7", 110))
    assert not trial.find(Verdict.FALSE)


def test_a_harmless_fault_needs_no_incident(trial):
    del trial.truth["states"][1], trial.truth["clients"][0]
    assert trial.find(Verdict.UNDECIDED, SILENCE) == {(1, Topic.INCIDENT), (1, Topic.CAUSE)}


def test_a_fault_that_its_move_did_not_bring_to_light_needs_no_incident(trial):
    trial.truth["episodes"][2]["faults"][0]["names"] = ["typo"]
    assert trial.find(Verdict.UNDECIDED) == {(3, Topic.INCIDENT), (3, Topic.CAUSE)}


def test_the_cause_of_a_broken_injection_is_not_judged(trial):
    trial.faults[0]["error"] = "no effect"
    trial.cause["text"] = "ops ran: systemctl stop cron"
    assert trial.find(Verdict.FALSE) == trial.find(Verdict.MISSING) == set()


def test_of_a_partial_bundle_only_false_statements_count(trial):
    trial.said.clear()
    trial.fencing["executor"] = "ash"
    assert [one.topic for _, one in trial.judge(is_partial=True)] == [Topic.FENCING]


@pytest.mark.parametrize(
    ("name", "old"),
    [
        *(("screen", old) for old in ("2 incidents", "lost", "shop", "40", "happened", "hung")),
        *(("postmortem", old) for old in ("shop", "40", "`ash`", "established", "hung")),
        *(("page", old) for old in ("shop", "40", "found", "Recovered")),
    ],
)
def test_a_format_that_differs_from_the_json_is_false(trial, name, old):
    formats = trial.write_formats()
    formats[name] = formats[name].replace(old, re.sub(r"^\S+", "7", old))
    assert {topic for _, topic in trial.find(Verdict.FALSE, Output(trial.report, **formats))} == {Topic.FORMATS}


@pytest.mark.parametrize(
    ("cause", "is_false"),
    [
        ("It hung. A hung node is silent. It was reset.", False),
        ("It hung. A disk was full. It was reset.", True),
        ("It hung. A hung node is silent.", True),
        ("It was reset. A hung node is silent. It hung.", True),
    ],
)
def test_the_summary_has_the_sentences_of_the_cause_in_their_order(trial, cause, is_false):
    narrative = trial.section["narrative"]
    narrative["cause"] = ["It hung. It was reset."]
    narrative["cause_sentences"] = [["It hung."], ["A hung node is silent."], ["It was reset."]]
    formats = trial.write_formats()
    formats["screen"] = formats["screen"].replace("It hung.", cause)
    formats["postmortem"] = formats["postmortem"].replace("It hung.", "It hung. It was reset.")
    assert bool(trial.find(Verdict.FALSE, Output(trial.report, **formats))) == is_false


def test_a_summary_without_incidents_has_the_result_of_the_json(trial):
    report = {"postmortem": {"result": "Faults found"}}
    verdicts = [trial.find(Verdict.FALSE, Output(report, screen, "")) for screen in ("Faults found.", "All is well.")]
    assert [(1, Topic.FORMATS) in found for found in verdicts] == [False, True]


@pytest.mark.slow
def test_the_readers_understand_the_real_formats(tmp_path):
    steps = [(0, "start", "ok"), (60, "monitor", "error"), (61, "stop", "ok"), (295, "start", "ok")]
    log = [
        (at + later, f"ash pacemaker-controld[65]: notice: Result of {action} operation for {name} on ash: {result}")
        for later, name in ((0, "shop"), (3000, "cache"))
        for at, action, result in steps
    ]
    log += [(3300, f"ash cron[9]: job {number} has ended") for number in range(500)]  # more than an excerpt
    report = analyze([logs.bundle(tmp_path, {"ash/messages": logs.text(log)})])
    summary = read_summary(render(report, "text"))
    assert {name: {*shown} for name, shown in summary.items()} == {
        name: {"Title", "Impact", "What happened"} for name in ("i1", "i2")
    }
    lengths = [length for shown in summary.values() for length in OUTAGE_LENGTH.findall(shown["Impact"])]
    assert [shows_duration(length, 235) for length in lengths] == [True, True]
    assert [[*row][1:5] for row in read_page_overview(render(report, "html"))] == [HEADS] * 2
    assert [[*row][2:] for row in read_markdown_overview(render(report, "postmortem"))] == [POSTMORTEM_HEADS[2:]] * 2


@pytest.mark.parametrize("name", ["screen", "postmortem", "page"])
def test_an_empty_format_is_missing(trial, name):
    output = Output(trial.report, **trial.write_formats() | {name: ""})
    assert trial.find(Verdict.MISSING, output) == {(1, Topic.FORMATS)}


@pytest.mark.parametrize(
    ("line", "fraction", "has_zone"),
    [
        ("2027-01-15T03:00:00.250000-05:00 ash sudo:", 0.25, True),
        ("2027-01-15 08:00:00.000 UTC [7] LOG:", 0, True),
        (f"type=USER_CMD msg=audit({T0}.000:7):", 0, True),
        ("2027/01/15 09:00:00 [emerg]", 0, False),
        ("Jan 15 09:00:00.125 ash pacemakerd", 0.125, False),
        ("7:M 15 Jan 2027 09:00:00.125 * Ready", 0.125, False),
    ],
)
def test_a_line_is_dated_in_its_own_zone_or_in_that_of_the_nodes(line, fraction, has_zone):
    assert make_calendar(make_truth(), "Europe/Berlin").read_line_time(line) == T0 + fraction
    assert make_calendar(make_truth()).read_line_time(line) == (T0 + fraction if has_zone else None)


def test_the_command_prints_disagreements_and_then_counts(trial, tmp_path, capsys):
    trial.said.clear()
    trial.fencing["executor"] = "ash"
    folder, kept = tmp_path / "duo", tmp_path / "kept"
    texts = dict(zip(["screen.txt", "a.md", "a.html"], trial.write_formats().values(), strict=True))
    texts = {
        f"kept/duo/reports/whole/{name}": text for name, text in (texts | {"a.json": json.dumps(trial.report)}).items()
    }
    for name, text in (texts | trial.files | {"duo/truth.json": json.dumps(trial.truth)}).items():
        Path(tmp_path, name).parent.mkdir(parents=True, exist_ok=True)
        Path(tmp_path, name).write_text(text)
    with tarfile.open(folder / "duo-logs.tar.xz", "w:xz") as archive:
        archive.add(tmp_path / "ash", "ash")

    assert main(["trial", str(folder), "--keep", str(kept)]) == 0
    printed = capsys.readouterr().out
    assert "episode 2 (reset) at 08:05:00 UTC\n  false   [fencing] elm did it: ash was fenced by ash\n" in printed
    totals = "1 false in 1 of 3 episodes, 1 missing, 0 of 1 causes right, 0 of 3 episodes lack an outage"
    assert printed.endswith(f"duo, whole: {totals}\n\n")
    counts = count_trial(folder, episodes=[2], keep=kept)
    assert (counts.false, counts.missing, counts.episodes) == (1, 0, 1)


@pytest.mark.parametrize(
    ("text", "reason"),
    [(json.dumps(make_truth()), "before its logs were collected"), ("{", "not JSON"), ("[]", "not the record")],
    ids=["killed", "cut", "foreign"],
)
def test_a_trial_that_cannot_be_scored_gets_one_sentence(tmp_path, capsys, text, reason):
    (tmp_path / "truth.json").write_text(text)
    assert main(["trial", str(tmp_path)]) == 2
    (sentence,) = capsys.readouterr().err.splitlines()
    assert reason in sentence


def test_a_sentence_that_failed_its_check_is_false(trial):
    trial.section["narrative"]["violations"] = [{"law": "a quotation occurs in the bundle", "is_left_out": True}]
    assert {topic for _, topic in trial.find(Verdict.FALSE)} == {Topic.FORMATS}
