"""The checker on a replicated database: what a report says of takeovers and lost data, and what counts as down."""

from datetime import UTC, datetime

import pytest

from tools.score.runner import Output
from tools.score.trials.checks.outages import check_places, check_stated_outages
from tools.score.trials.checks.takeovers import check_takeovers
from tools.score.trials.comparison import Comparison
from tools.score.trials.harm import find_first_harm
from tools.score.trials.output import format_counts
from tools.score.trials.tally import Judgement, count_results
from tools.score.trials.verdicts import Topic, Verdict
from tools.score.trials.views import View

T0 = 1_800_000_000
LOSS = [{"first": 500, "last": 599, "records": 100, "since": T0 + 100, "until": T0 + 130}]
IN_SYNC = [(0, "primary", "in sync"), (130, None, "in sync"), (150, None, "primary"), (200, "in sync", "primary")]
BEHIND = [IN_SYNC[0], (102, "primary", "behind"), (130, None, "behind"), *IN_SYNC[2:]]
SECONDARY_DIES = [IN_SYNC[0], (130, "primary", None), (200, "primary", "in sync")]


def iso(second):
    return datetime.fromtimestamp(T0 + second, UTC).isoformat()


def make_node(role):
    runs = ["db", "db-ip"] if role == "primary" else []
    return {"boot": 1, "paused": False, "daemons": [], "members": None, "children": {}, "role": role, "runs": runs}


def make_takeover(data_lost, second=150, **more):
    row = {"resource": "db", "at": iso(second), "from_node": "ash", "to_node": "elm", "in_sync_until": None}
    return row | {"data_lost": data_lost} | more


def compare(roles, lost, takeovers=(), *, repaired=(), fault=(), report=()):
    """The fault comes at 100, the customer asks at 180, and the repair is done at 200."""
    end = 300 if repaired else 180  # of the logs
    played = {"kind": "kill", "family": "service", "group": "db", "at": T0 + 100, "names": ["kill"], "acts": []}
    episode = {"number": 1, "began": {"at": T0 + 100}, "asked": {"at": T0 + 180}, "whole": T0 + 200}
    episode["faults"] = [played | dict(fault)]
    episode["data"] = {"asked": {"at": T0 + 179, "lost": lost}, "repaired": {"at": T0 + 200, "lost": [*repaired]}}
    truth = {"until": T0 + 300, "groups": {"db": ["db", "db-ip"]}, "promotable": ["db"], "episodes": [episode]}
    truth["states"] = [{"at": T0 + at, "nodes": {"ash": make_node(a), "elm": make_node(b)}} for at, a, b in roles]
    truth |= {"fencings": [], "ends": [], "clients": []}
    incident = {"id": "i1", "began": iso(130), "findings": []} | ({"takeovers": takeovers} if takeovers else {})
    view = View("asked", [], [], truth, T0 + 100, T0 + end, T0 + end)
    return Comparison(view, Output({"incidents": [incident], **dict(report)}, "", ""), [])


def judge(*arguments, **options):
    return [(one.topic, one.verdict) for one in check_takeovers(compare(*arguments, **options))]


@pytest.mark.parametrize(
    ("roles", "lost", "said", "topic", "verdict"),
    [
        (BEHIND, LOSS, "no", Topic.NO_LOSS, Verdict.FALSE),
        (BEHIND, LOSS, "yes", Topic.LOSS, Verdict.RIGHT),
        (BEHIND, LOSS, "unknown", Topic.LOSS, Verdict.SUSPECTED),
        (BEHIND, [], "yes", Topic.LOSS, Verdict.RIGHT),
        (IN_SYNC, [], "yes", Topic.LOSS, Verdict.FALSE),
        (IN_SYNC, [], "no", Topic.NO_LOSS, Verdict.RIGHT),
        (IN_SYNC, [], "unknown", Topic.LOSS, Verdict.UNDECIDED),
        (IN_SYNC, None, "no", Topic.NO_LOSS, Verdict.UNDECIDED),
    ],
)
def test_what_is_said_of_the_data_is_compared_with_what_the_client_lost(roles, lost, said, topic, verdict):
    assert judge(roles, lost, [make_takeover(said)]) == [(Topic.TAKEOVER, Verdict.RIGHT), (topic, verdict)]


def test_a_secondary_that_was_cut_off_is_out_of_sync_though_the_client_had_to_wait():
    assert (Topic.LOSS, Verdict.RIGHT) in judge(IN_SYNC, [], [make_takeover("yes")], fault={"unlinked": T0 + 100})


def test_a_report_without_takeovers_lacks_the_takeover_and_the_loss():
    assert judge(BEHIND, LOSS) == [(Topic.LOSS, Verdict.MISSING), (Topic.TAKEOVER, Verdict.MISSING)]


def test_a_loss_by_the_repair_counts_only_in_a_view_that_has_the_repair():
    said = [make_takeover("no")]
    (episode,) = compare(IN_SYNC, [], said, repaired=LOSS).episodes
    assert episode.find_losses(episode.asked) == []
    assert (Topic.NO_LOSS, Verdict.FALSE) in judge(IN_SYNC, [], said, repaired=LOSS)


def test_a_loss_belongs_to_the_nearest_takeover():
    assert Verdict.FALSE not in dict(judge(BEHIND, LOSS, [make_takeover("yes"), make_takeover("no", 175)])).values()


def test_a_takeover_that_did_not_happen_is_false():
    assert (Topic.TAKEOVER, Verdict.FALSE) in judge(SECONDARY_DIES, [], [make_takeover("unknown")])


@pytest.mark.parametrize(("second", "verdict"), [(110, Verdict.RIGHT), (129, Verdict.FALSE)])
def test_the_secondary_was_not_in_sync_long_after_the_first_lost_record(second, verdict):
    assert (Topic.IN_SYNC, verdict) in judge(BEHIND, LOSS, [make_takeover("yes", in_sync_until=T0 + second)])


def test_a_denied_loss_is_false_and_counted_apart():
    case = compare(BEHIND, LOSS, [make_takeover("no")])
    counts = count_results([Judgement("asked", case.episodes[0], [*check_takeovers(case)])])
    assert (counts.false, counts.denied_losses) == (1, 1)
    assert [*format_counts("pair", counts)][-1].endswith("1 losses of data denied")


def test_the_end_of_a_secondary_is_harm_but_no_outage():
    row = {"incident": "i1", "service": "db", "resources": ["db"], "cause": "failed", "from": "elm", "to": "elm"}
    row |= {"up": iso(170), "text": ""} | dict.fromkeys(["down", "down_earliest", "down_latest"], iso(130))
    case = compare(SECONDARY_DIES, [], fault={"nodes": ["elm"]}, report={"impact": [row]})
    assert find_first_harm(case.record, case.episodes[0]) == T0 + 130
    assert [one.verdict for one in check_stated_outages(case)] == [Verdict.FALSE]


@pytest.mark.parametrize(("role", "verdict"), [("started", Verdict.RIGHT), ("promoted", Verdict.FALSE)])
def test_a_secondary_runs_but_is_not_promoted(role, verdict):
    run = {"node": "elm", "role": role, "since": iso(0), "until": None, "ending": None}
    case = compare(IN_SYNC, [], report={"services": [{"resource": "db", "runs": [run], "outages": []}]})
    assert [one.verdict for one in check_places(case)] == [verdict]
