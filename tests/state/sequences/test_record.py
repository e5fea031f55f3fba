"""The record of a startup or shutdown: the order of its steps, its failures, and the findings that mark it."""

from datetime import datetime

import pytest

from pcmklog.report.sequences.timing import format_gap, format_offset, has_whole_second
from pcmklog.state.sequences.daemon_run import DaemonRun
from pcmklog.state.sequences.draft import ObservedStep, SequenceDraft
from pcmklog.state.sequences.model import load_stack_model
from pcmklog.state.sequences.step_order import drop_later_repetitions, list_broken_orders, order_steps
from tests.properties.trial import analyze_files, load_bundle
from tests.properties.weakenings import WEAKENINGS
from tests.support.paths import RULE_SAMPLES, SAMPLES
from tests.support.reports import sample_report
from tests.support.sequence_invariants import list_broken_orders_of_report

MODEL = load_stack_model("corosync")
UNLOADS, ENDED, STOPPED = "Corosync unloads", "Corosync ended", "Pacemaker stopped"
EXAMPLE = SAMPLES / "ordering/late-database.tar.xz"


def make_draft(kind, times, **events):
    """Return a sequence with these steps, in order of time, and the end of the interval of each."""
    steps = [
        ObservedStep(name, "corosync" if name.startswith("Corosync") else "pacemakerd", 1, float(ts), number)
        for number, (name, ts) in enumerate(sorted(times.items(), key=lambda pair: pair[1]))
    ]
    ends = {step.event: step.ts + (1 if isinstance(times[step.step], int) else 0.001) for step in steps}
    run = DaemonRun(1, "a", "corosync", "messaging", events=events)
    return SequenceDraft("a", kind, "corosync", steps[0].ts, steps[-1].ts, runs=[run], steps=steps), ends


def analyze_weakened(bundle, weakening):
    files, whole = load_bundle(bundle)
    ended = datetime.fromisoformat(whole["bundle"]["span"][1]).timestamp()
    return whole, analyze_files(WEAKENINGS[weakening](files, whole), ended)


@pytest.mark.parametrize(
    ("unloads", "expected"),
    [
        (7, [(STOPPED, 7.773), (UNLOADS, 7.773), (ENDED, 8.0)]),
        (7.1, [(UNLOADS, 7.1), (STOPPED, 7.773), (ENDED, 8.0)]),
        (6, [(UNLOADS, 6.0), (STOPPED, 7.773), (ENDED, 8.0)]),
    ],
)
def test_a_whole_second_is_an_interval(unloads, expected):
    draft, ends = make_draft("shutdown", {UNLOADS: unloads, STOPPED: 7.773, ENDED: 8})
    order_steps(draft, MODEL.shutdown, ends)
    assert [(step.step, step.ts) for step in draft.steps] == expected


def test_the_next_steps_of_a_daemon_move_with_its_step():
    draft, ends = make_draft("shutdown", {UNLOADS: 7, ENDED: 7, STOPPED: 7.773})
    order_steps(draft, MODEL.shutdown, ends)
    assert ([step.step for step in draft.steps], draft.ended) == ([STOPPED, UNLOADS, ENDED], 7.773)


def test_the_usual_order_is_not_assumed_after_pacemaker_lost_corosync():
    draft, ends = make_draft("shutdown", {UNLOADS: 7, STOPPED: 7.773}, clients_lost=9)
    order_steps(draft, MODEL.shutdown, ends)
    assert [step.step for step in draft.steps] == [UNLOADS, STOPPED]


@pytest.mark.parametrize(("events", "broken"), [({}, []), ({"waiting": 9}, [("pacemakerd started", "Corosync ready")])])
def test_a_late_message_that_recurs_breaks_an_order_only_if_pacemakerd_waited(events, broken):
    draft, _ = make_draft("startup", {"Corosync started": 1, "pacemakerd started": 2, "Corosync ready": 8}, **events)
    drop_later_repetitions(draft, MODEL.startup)
    assert [(one.step, one.after) for one in list_broken_orders(draft, MODEL.startup)] == broken


@pytest.mark.slow
def test_the_clean_shutdowns_of_the_example_stop_pacemaker_first():
    shutdowns = [row for row in sample_report(EXAMPLE)["sequences"] if row["kind"] == "shutdown"]
    orders = {tuple(step["step"] for step in row["steps"] if step["step"] in (STOPPED, UNLOADS)) for row in shutdowns}
    assert orders == {(STOPPED, UNLOADS)}


@pytest.mark.slow
def test_with_the_syslog_alone_missing_messages_are_no_broken_order_and_no_lost_process():
    whole, weakened = analyze_weakened(EXAMPLE, "syslog alone")
    broken = {("app2", "start of mariadb.service", "start of api")}
    assert list_broken_orders_of_report(weakened) == list_broken_orders_of_report(whole) == broken
    assert [row for row in weakened["processes"] if row["how"] == "lost"] == []


@pytest.mark.slow
def test_a_known_error_is_the_cause_without_its_level():
    reports = analyze_weakened(SAMPLES / "boots/file-without-node-ids.tar.xz", "syslog alone")
    whole, weakened = ([cause["text"] for cause in one["postmortem"]["incidents"][0]["cause"]] for one in reports)
    assert weakened == whole != []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "kind", "outcome", "step"),
    [
        ("ORD107/bad-no-quorum-in-time", "startup", "incomplete", "joined"),
        ("ORD107/bad-uncontrolled-lockspace", "startup", "incomplete", "joined"),
        ("ORD105/bad", "startup", "incomplete", "forked pacemaker-controld"),
        ("ORD106/bad", "shutdown", "complete", "stopping pacemaker-based"),
        ("ORD104/bad", "startup", "incomplete", "pacemakerd started"),
    ],
)
def test_a_finding_marks_its_sequence(sample, kind, outcome, step):
    code = sample.partition("/")[0]
    marks = [
        (row["kind"], row["outcome"], fault["step"])
        for row in sample_report(RULE_SAMPLES / sample)["sequences"]
        for fault in row["faults"]
        if fault["code"] == code
    ]
    assert marks == [(kind, outcome, step)]


def test_times_between_whole_seconds_have_no_fraction():
    assert has_whole_second({"at": "2027-01-01T10:00:07.773Z", "digits": 0})
    assert not has_whole_second({"at": "2027-01-01T10:00:07.000Z", "digits": 3})
    assert [format_gap(seconds, is_coarse=True) for seconds in (0.227, 3.227)] == ["< 1 s", "3 s"]
    assert [format_offset(3.227, is_coarse=is_coarse) for is_coarse in (True, False)] == ["+3 s", "+3.2 s"]


@pytest.mark.slow
def test_a_syslog_that_lags_does_not_reorder_the_steps_of_one_daemon():
    """The syslog has the more precise timestamps, but only some of the messages, and dates those a little later."""
    sequences = {row["id"]: [step["step"] for step in row["steps"]] for row in sample_report(EXAMPLE)["sequences"]}
    assert sequences["s1"].index("pacemakerd started") < sequences["s1"].index("forked pacemaker-based")
    assert sequences["s3"].index("stopping pacemaker-schedulerd") < sequences["s3"].index("pacemaker-schedulerd ended")
