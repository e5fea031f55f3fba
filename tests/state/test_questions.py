"""Questions about lost nodes and failed resources, with their answers."""

import pytest

from pcmklog.state.questions.answers import LogRequest
from pcmklog.state.questions.failed import explain_failed_operations
from pcmklog.state.questions.lost import list_node_cases
from tests.support.cluster_logs import daemon, fenced, files, healthy, ring, started
from tests.support.logs import COROSYNC_STOP, corosync, loaded, pacemaker_stop


def answers(case):
    return {answer.question.text: answer for answer in case.answers}


def test_a_lost_and_fenced_node_has_six_answers_with_proofs(tmp_path):
    (case,), left_out = list_node_cases(loaded(tmp_path, files(fenced())))
    assert (case.subject, left_out, len(case.answers)) == ("node2", 0, 6)
    assert [answer.verdict for answer in case.answers] == ["yes"] * 6
    assert all(answer.proofs for answer in case.answers)
    assert "transition 7" in answers(case)["Was recovery calculated?"].text
    assert "1.8 s after the request" in answers(case)["Did fencing succeed?"].text


def test_what_the_bundle_cannot_say_comes_with_a_request_for_it(tmp_path):
    logs = {name: content for name, content in files(fenced()).items() if not name.startswith("node2/")}
    (case,), _ = list_node_cases(loaded(tmp_path, logs))
    sign = answers(case)["When did the node last log anything?"]
    assert sign.verdict == "unknown"
    assert isinstance(sign.collect, LogRequest)
    assert sign.collect.nodes == ("node2",)


def test_a_node_that_was_stopped_in_order_is_no_case(tmp_path):
    stop = [*pacemaker_stop(50, "node2"), *corosync(52, COROSYNC_STOP, "node2"), *ring(53, "node1", "d", ["node1"])]
    assert list_node_cases(loaded(tmp_path, files([*healthy(), *stop]))) == ([], 0)


@pytest.mark.slow
def test_a_failed_resource_has_six_answers(tmp_path):
    said = [
        daemon(40, "execd", "vip_start_0[193] error output [ ocf-exit-reason:no such device eth1 ]", level="info"),
        daemon(40, "execd", r"vip_start_0[193] error output [ ocf-exit-reason:no such device eth1\n ]", level="info"),
        daemon(
            40.1, "controld", "Result of start operation for vip on node1: error (no such device eth1) | rc=1 call=7"
        ),
        daemon(41, "schedulerd", "Actions: Recover    vip     ( node1 -> node2 )"),
        daemon(41, "schedulerd", "Calculated transition 8, saving inputs in /var/lib/pacemaker/pe-input-8.bz2"),
        started(42, "node2"),
    ]
    (case,), _ = explain_failed_operations(loaded(tmp_path, files([*healthy(), *said])))
    told = answers(case)
    assert told["Which operation failed?"].text == "start of vip."
    assert "OCF_ERR_GENERIC" in told["What was the result?"].text
    assert told["What did the agent print?"].text == "no such device eth1"
    last = told["What did the cluster do, and was the resource recovered?"]
    assert "planned to recover it on node2" in last.text
    assert "started on node2" in last.text


def test_an_action_that_is_told_by_its_number_has_the_name_of_its_operation(tmp_path):
    said = [
        daemon(40, "controld", "Action 6 (vip_monitor_0) on node2 failed (target: 7 vs. rc: 0): Error"),
        daemon(41, "controld", "Action 11 (vip_start_0) on node2 failed (target: 0 vs. rc: 1): Error"),
    ]
    found, _ = explain_failed_operations(loaded(tmp_path, files([*healthy(), *said])))
    assert [answers(case)["Which operation failed?"].text for case in found] == ["start of vip."]


def test_what_a_log_that_ends_too_soon_would_show_is_not_denied(tmp_path):
    lost = [daemon(40, "controld", "Node node2 state is now lost"), *ring(40, "node1", "d", ["node1"])]
    cut = {name: text for name, text in files([*healthy(), *lost]).items() if name.startswith("node1/")}
    (case,), _ = list_node_cases(loaded(tmp_path, cut))
    told = answers(case)
    assert [told[name].verdict for name in ("Was fencing attempted?", "Did fencing succeed?")] == ["unknown", "unknown"]
    assert "Not in this log" in told["Was fencing attempted?"].text


CIB = (
    '<cib epoch="1"><configuration><crm_config><cluster_property_set id="o">'
    '<nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config></configuration></cib>'
)
SWITCHED_OFF = "Transition 0 aborted by o-stonith-enabled doing create stonith-enabled=false: Configuration change"


@pytest.mark.slow
@pytest.mark.parametrize("logged", [False, True])
def test_where_fencing_is_disabled_the_end_of_the_log_hides_none(tmp_path, logged):
    lost = [daemon(40, "controld", "Node node2 state is now lost"), *ring(40, "node1", "d", ["node1"])]
    said = [daemon(30, "controld", SWITCHED_OFF)] if logged else []
    cut = {name: text for name, text in files([*healthy(), *said, *lost]).items() if name.startswith("node1/")}
    (case,), _ = list_node_cases(loaded(tmp_path, cut if logged else cut | {"node1/cib.xml": CIB}))
    told = answers(case)
    assert [told[name].verdict for name in ("Was fencing attempted?", "Did fencing succeed?")] == ["no", "no"]
    assert not told["Was fencing attempted?"].collect


def test_the_last_event_of_a_node_is_not_called_its_last_line(tmp_path):
    (case,), _ = list_node_cases(loaded(tmp_path, files(fenced())))
    assert answers(case)["When did the node last log anything?"].text.startswith("Its last recognised message is from")
