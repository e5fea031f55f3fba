"""When the cluster counts as recovered."""

from math import inf

from pcmklog.model import Finding
from pcmklog.rules.engine.causes import link_findings
from pcmklog.state.dc_activity import DcActivity
from pcmklog.state.disruptions import MAX_REPEATS, Disruptions, Harm, Recovery, find_disruptions, judge_restart
from pcmklog.state.fact import Fact
from pcmklog.state.recoveries import Mending
from pcmklog.state.resources.places import Place, ServiceHistory
from tests.support.shop import CIB, FAILED, examine_shop, result


def lasting(began, ended, **more):
    return Harm(began, began, ended, ended, **more)


def working(*spans):
    """Return a DC that is idle but in these time ranges."""
    return DcActivity([0.0, *(until for _, until in spans)], [since for since, _ in spans])


def test_the_cluster_has_recovered_when_the_last_harm_is_over_and_the_dc_is_idle():
    dc = working((100, 130), (200, 260))
    assert Disruptions([lasting(100, 120), lasting(110, 200)], dc).recoveries == [260]


def test_a_harm_that_asks_nothing_of_the_dc_is_over_at_once():
    assert Disruptions([Harm.at(100)], working((500, 510))).recoveries == [100]


def test_a_harm_that_never_ends_leaves_no_recovery():
    found = Disruptions([lasting(100, inf), lasting(300, 310)], working((100, 110), (300, 311)))
    assert found.recoveries == []
    assert [found.judge_recovery(at, at, at + 20, (), None).fact.answer for at in (100, 300)] == ["no", "unknown"]


def test_a_recovery_counts_only_if_it_lasts():
    dc = working((100, 110), (115, 125))
    assert Disruptions([lasting(100, 109), lasting(115, 124)], dc).recoveries == [125]


def test_without_the_log_of_the_dc_only_a_harm_with_a_seen_end_has_a_recovery():
    assert Disruptions([Harm.at(100), lasting(500, 520)]).recoveries == [550]


def test_what_is_stopped_after_the_recovery_does_not_put_it_off():
    harms = [lasting(100, 109), lasting(112, 140, is_aftermath=True)]
    assert Disruptions(harms, working((100, 110), (112, 141))).recoveries == [110]


def test_the_cluster_is_calm_without_a_node_once_that_is_fenced_and_the_dc_is_idle():
    found = Disruptions([Harm(100, 100, 130, inf)], working((120, 150)))
    assert [found.is_calm(at) for at in (90, 110, 140, 160)] == [True, False, False, True]
    assert not Disruptions().is_calm(90)


def test_the_cluster_is_calm_as_soon_as_the_dc_has_come_to_rest_after_the_last_start():
    found = Disruptions([lasting(100, 150)], working((101, 150.2)))
    assert [found.is_calm(at) for at in (100.5, 150.1, 151)] == [False, False, True]


def split(times):
    found = Disruptions(map(Harm.at, times), working(*((at, at + 2) for at in times)))
    return found.split_repeats(times, float, lasted_s=30)


def test_repeats_are_split_where_the_cluster_had_recovered_for_a_while():
    assert split([100, 120, 140, 260]) == [[100, 120, 140], [260]]


def test_a_fault_that_never_stays_away_is_one_series():
    assert len(split([*range(100, 100 + 60 * MAX_REPEATS, 60)])) == MAX_REPEATS
    assert len(split([*range(100, 100 + 60 * 5000, 60)])) == 1


def test_beside_a_node_that_stays_away_later_harms_come_and_go():
    found = Disruptions([Harm(100, 100, 130, inf), lasting(9000, 9010)], working((100, 140), (9000, 9011)))
    assert found.recoveries == [9011]
    assert [found.judge_recovery(at, at, at + 20, (), None).fact.answer for at in (100, 9000)] == ["no", "yes"]


def test_a_service_has_recovered_while_another_is_still_down():
    harms = [lasting(100, inf, resource="db"), lasting(105, 110, resource="web", end_event=7)]
    found = Disruptions(harms, working((100, 111)))
    assert found.judge_recovery(105, 105, 140, (), lambda harm: harm.resource == "web") == Recovery(Fact.yes(7), 111)


def test_where_no_harm_is_logged_the_recovery_is_unknown():
    assert Disruptions().judge_recovery(100, 100, 130, (), None).fact.is_unknown


def test_a_fault_whose_end_a_line_shows_is_recovered_then():
    found = Disruptions(mendings={3: Mending(104, 9, "it was up again")})
    assert found.judge_recovery(100, 100, 130, [found.date_mending([3, 9])], None) == Recovery(Fact.yes(), 104)


def test_a_service_whose_fate_is_unknown_leaves_the_recovery_unknown():
    found = Disruptions([lasting(100, 110)], working((100, 111)))
    assert found.judge_recovery(100, 100, 130, [110, None], None).fact.is_unknown


def test_a_resource_without_a_logged_start_has_failed_to_recover_only_if_it_is_known_to_be_down():
    histories = (ServiceHistory({}, {}, ends={"db": Place(state)}) for state in ("down", "unknown"))
    assert [judge_restart(one, "db", (100, inf)).fact.answer for one in histories] == ["no", "unknown"]


def test_the_number_of_a_transition_does_not_tie_faults_across_a_recovery():
    ids = frozenset({("transition", "a 5")})
    faults = [
        Finding("a", "", at=at, code=code, id=code, severity="error", ids=ids)
        for code, at in (("ORD109", 100), ("RSC803", 400))
    ]
    assert link_findings(faults)[1].caused_by == ("ORD109",)
    assert link_findings(faults, Disruptions([lasting(100, 130)], working((100, 131))))[1].caused_by == ()


def test_the_seldom_check_of_a_fence_device_does_not_hide_an_earlier_recovery(tmp_path):
    monitor = '<operations><op id="pdu-monitor" name="monitor" interval="300s"/></operations>'
    cib = CIB.replace("</group>", f'</group><primitive id="pdu" class="stonith" type="fence_apc">{monitor}</primitive>')
    device = result(9, "n2", "start", "pdu"), result(260, "n2", "monitor", "pdu", 1), result(262, "n2", "start", "pdu")
    lines = ((at, node, text.replace("_20000", "_300000")) for at, node, text in device)
    store = examine_shop(tmp_path, *FAILED, *lines, more={"n2/cib.xml": cib}).store
    assert len(find_disruptions(store).recoveries) == 2
