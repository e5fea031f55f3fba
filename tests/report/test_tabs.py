"""The tabs Cluster, Nodes and Services show the entries of the timeline, and the state at the end of the logs."""

import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.pipeline import explain
from pcmklog.query.choice import choose_window
from pcmklog.query.page.tabs import collect_tabs
from pcmklog.report import render
from pcmklog.report.data.settings_matrix import list_settings
from pcmklog.report.data.tabs import events
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.timeline import Wanted
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once, list_missing_citations, with_embedded_lines
from tests.support.shop import CIB, FAILED, LOST, boot, examine_shop, join, start_shop, stop, write_shop
from tests.support.timelines import sudo

TRIO = SAMPLES / "trials/trio/trio-logs.tar.xz"
FAILOVER = [*LOST, *start_shop(325, "n2")]
STOPPED = "cluster software stopped"


def read_tabs(done):
    return collect_tabs(done, explain(done).reports or ())


def list_kinds(tabs, selection):
    return [tabs["events"][number]["kind"] for number in selection["rows"]]


def list_states(tabs):
    return {node["name"]: (node["state"], node["mood"]) for node in tabs["nodes"]}


@pytest.mark.parametrize(
    ("sample", "node", "state", "mood"),
    [
        ("bundles/plugin-v0-child-killed.tar.bz2", "node1", STOPPED, "quiet"),
        ("old_stacks/no-service-block.tar.gz", "node1", "Pacemaker not running", "bad"),
        ("bundles/plugin-v1-stop-refused.tar.bz2", "node2", STOPPED, "quiet"),
        ("healthy/cman-by-hand.tar.bz2", "pcmk-1", "Pacemaker stopped", "quiet"),
        ("old_stacks/cman-two-votes.tar.gz", "pcmk-1", "Pacemaker running, but not seen to join", "quiet"),
        ("bundles/corosync2-stopped-under-pacemaker.tar.gz", "rh7-a", "Corosync not running", "bad"),
        ("bundles/corosync2-stopped-under-pacemaker.tar.gz", "rh7-b", "online", "ok"),
        ("bundles/corosync3-killed-and-fenced.tar.gz", "pcmk-3", "booted, but not in the cluster", "bad"),
        ("bundles/corosync3-missing-certificate.tar.xz", "web1", "in standby mode", "quiet"),
        ("daemons/respawn-limit.tar.xz", "zebra", "Pacemaker not working", "bad"),
        ("daemons/one-of-two-booted.tar.xz", "filiale2", "shut down", "quiet"),
        ("daemons/remote-cut-off.tar.gz", "edge7", "online", "ok"),
    ],
)
def test_a_node_has_its_state_at_the_end_of_the_logs(sample, node, state, mood):
    assert list_states(read_tabs(examine_once(SAMPLES / sample)))[node] == (state, mood)


def test_an_address_in_status_output_is_no_node():
    tabs = read_tabs(examine_once(SAMPLES / "bundles/corosync3-exec-failed.tar.bz2"))
    assert [*list_states(tabs)] == ["pcmk-1", "pcmk-2", "pcmk-3"]


@pytest.mark.parametrize(
    ("lines", "losses"),
    [(LOST[:4], ["Lost by the other nodes"]), (LOST, ["Fenced", "Lost by the other nodes"])],
    ids=["lost", "fenced"],
)
def test_a_node_whose_log_ends_while_its_daemons_run_is_not_online(tmp_path, lines, losses):
    tabs = read_tabs(examine_shop(tmp_path, *lines))
    assert list_states(tabs)["n1"] == ("not in the cluster", "bad")
    assert [loss["label"] for loss in tabs["nodes"][0]["losses"] if "without a shutdown" not in loss["label"]] == losses


def test_a_node_whose_pacemaker_is_still_stopping_is_not_online(tmp_path):
    stopping = (400, "n1", "pacemakerd[50]:  notice: Shutting down Pacemaker")
    assert list_states(read_tabs(examine_shop(tmp_path, stopping)))["n1"] == ("shutdown not finished", "quiet")


def test_a_failover_has_the_nodes_and_the_times_of_its_entries(tmp_path):
    tabs = read_tabs(examine_shop(tmp_path, *FAILOVER))
    (service,) = tabs["services"]
    (outage,) = service["outages"]
    rows = [tabs["events"][number] for number in service["events"]["rows"]]
    down, up = (row for row in rows if row["is_milestone"])
    assert (outage["source"], outage["down"]) == (down["node"], down["at"])
    assert (outage["target"], outage["up"]) == (up["node"], up["at"]) == ("n2", "2026-11-02T10:05:27.000Z")
    assert (service["name"], spell_prose(service["state"])) == ("shop", "Running on n2.")
    assert list_kinds(tabs, tabs["fencing"]) == ["fencing-requested", "fenced"]


def test_a_group_has_one_outage_for_all_members_and_clean_stops_are_counted_apart(tmp_path):
    moved = [*stop(200, "n1", "vip"), *stop(202, "n1", "db"), *start_shop(204, "n2")]
    (service,) = read_tabs(examine_shop(tmp_path, *FAILED, *moved))["services"]
    assert [outage["target"] for outage in service["outages"]] == ["n1", "n2"]
    total = spell_prose(service["total"])
    assert total.startswith("Down once in incidents, for ")
    assert total.endswith("Down once outside incidents and planned work, for 6 seconds.")


@pytest.mark.parametrize(
    ("sample", "name", "state", "outages"),
    [
        ("hazards/fencing-fails.tar.xz", "db", "Running on node2 without a promoted instance.", 1),
        ("daemons/stop-fails-unfenced.tar.bz2", "depot", "Blocked and possibly still running on store-b.", 1),
        ("bundles/plugin-v0-child-killed.tar.bz2", "vip", "Stopped cleanly.", 1),
        (
            "bundles/corosync3-missing-certificate.tar.xz",
            "shop",
            "shop-ip was running on web2. shop-web was not running.",
            1,
        ),
    ],
)
def test_a_service_has_its_state_at_the_end_of_the_logs(sample, name, state, outages):
    (service,) = (one for one in read_tabs(examine_once(SAMPLES / sample))["services"] if one["name"] == name)
    assert (spell_prose(service["state"]), len(service["outages"])) == (state, outages)


def test_outages_and_fencing_are_the_last_events_to_give_way(tmp_path, monkeypatch):
    monkeypatch.setattr(events, "MAX_EVENTS", 3)
    report = analyze([write_shop(tmp_path, *FAILOVER, *boot(380), *join(400, 13))], jobs=1)
    assert sorted(row["kind"] for row in report["tabs"]["events"]) == ["fenced", "service-down", "service-up"]
    assert report["tabs"]["fencing"]["left_out"] == 1
    assert "This table omits 1 event." in render(report, "html")


def test_a_report_on_a_time_range_has_the_events_of_that_range(tmp_path):
    wanted = Wanted(since="2026-11-02 10:04:00", until="2026-11-02 10:08:00")
    done = examine_shop(tmp_path, *FAILED, *FAILOVER)
    tabs = read_tabs(done.keep_window(choose_window(done, wanted, None, None)))
    assert [outage["target"] for outage in tabs["services"][0]["outages"]] == ["n2"]
    assert "monitor-failed" not in {row["kind"] for row in tabs["events"]}


def test_the_page_has_the_cited_lines_but_no_password_of_a_command(tmp_path):
    typed = sudo(50, "n1", "/usr/sbin/pcs stonith update pdu password=Tr0ub4dor-x9")
    page = render(analyze([write_shop(tmp_path, typed, *FAILOVER)], jobs=1), "html")
    assert "pcs stonith update pdu" in page.partition('aria-label="Events of n1"')[2].partition("</table>")[0]
    assert "Tr0ub4dor" not in with_embedded_lines(page)
    assert list_missing_citations(page) == []


def test_a_time_has_its_date_where_the_day_changes(tmp_path):
    later = "2026-11-05T08:00:00.000+00:00 n2 kernel: Linux version 6.1.0 (gcc) #1 SMP\n"
    page = render(analyze([write_shop(tmp_path, *FAILOVER, more={"n2/kern.log": later})], jobs=1), "html")
    table = page.partition('aria-label="Membership and shutdowns"')[2].partition("</table>")[0]
    times = re.findall(r">([^<]+)</time>", table)
    # The estimate of when the node went down lies halfway between its last line and its boot.
    assert [time[:10] for time in times if " " in time] == ["2026-11-02", "2026-11-03", "2026-11-05"]


def make_cib(refresh):
    option = f'<nvpair id="r" name="last-lrm-refresh" value="{refresh}"/>'
    return CIB.replace(
        "<crm_config/>", f'<crm_config><cluster_property_set id="o">{option}</cluster_property_set></crm_config>'
    )


@pytest.mark.parametrize(("current", "differs"), [(20, False), (30, True)])
def test_only_the_current_cib_of_each_node_is_compared(tmp_path, current, differs):
    directory = "n1/var/lib/pacemaker/cib"
    files = {
        f"{directory}/cib.Ab3dE9": make_cib(10),
        f"{directory}/cib.xml": make_cib(current),
        "n2/cib.xml": make_cib(20),
    }
    (row,) = (row for row in list_settings(examine_shop(tmp_path, more=files).store) if "refresh" in row["path"])
    assert (row["values"], row["differs"]) == ({"n1": str(current), "n2": "20"}, differs)


@pytest.mark.slow
def test_an_operation_in_the_json_report_ends_when_its_node_has_rejoined():
    """The lab shut `riga` down four minutes before it was fenced, and `cache` moved again after `oslo` was back."""
    store = examine_once(TRIO).store
    operations = {(row.node, int(row.began) % 3600 // 60): row for row in store.table("operation")}
    assert (operations["riga", 18].kind, operations["riga", 18].fencing) == ("shutdown", None)
    failover = operations["oslo", 33]
    moves = [move for move in store.table("operation_move") if move.operation == failover.id]
    assert {move.target for move in moves} == {"riga"}
    assert round(failover.ended - failover.began) == 7
