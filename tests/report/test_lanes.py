"""The lanes of the timeline: resources below their nodes, outages with their bounds, and what is shown at first."""

from pcmklog.report import wording
from pcmklog.report.picture import svg, timeline
from tests.support.report_samples import at, rich


def run(node, since, until, role="started"):
    return {"node": node, "role": role, "since": since and at(since), "until": until and at(until), "ending": None}


def list_bars(figure, node, kind, label):
    """Look, text and the times of day of the bars on a lane; node -1 is the cluster."""
    times = {wording.parse_epoch_ms(at(f"06:46:{second}.000")): second for second in range(10, 60)}
    return {
        (look, text, times.get(since), times.get(until))
        for place, since, until, look, text, _ in figure["bars"]
        if [figure["lanes"][place][key] for key in ("node", "kind", "label")] == [node, kind, label]
    }


def with_services(idle=0):
    bounds = {"down_earliest": at("06:46:30.000"), "down_latest": at("06:46:35.000")}
    outage = {
        "cause": "node lost",
        "length": "for 10 s",
        "down": at("06:46:30.000"),
        "up": at("06:46:40.000"),
        **bounds,
    }
    runs = [run("pcmk-1", None, "06:46:30.000"), run("pcmk-1", "06:46:20.000", "06:46:30.000", "promoted")]
    runs += [run("pcmk-2", None, None), run("pcmk-2", "06:46:40.000", None, "promoted")]
    others = [{"resource": f"idle{n}", "outages": [], "runs": [run("pcmk-1", None, None)]} for n in range(idle)]
    return rich() | {"services": [{"resource": "db", "outages": [outage], "runs": runs}, *others]}


def test_a_resource_has_a_lane_on_each_node_where_it_ran():
    figure = timeline.build_timeline_data(with_services())
    assert list_bars(figure, 0, "resource", "db") == {("serving", "", None, 30), ("promoted", "promoted", 20, 30)}
    assert list_bars(figure, 1, "resource", "db") == {("serving", "", None, None), ("promoted", "promoted", 40, None)}
    assert "db was promoted on pcmk-2" in svg.render(with_services())


def test_a_service_shows_where_it_served_and_what_is_not_known_of_its_outage():
    assert list_bars(timeline.build_timeline_data(with_services()), -1, "service", "db") == {
        ("serving", "on pcmk-1", 20, 30),
        ("perhaps", "", 30, 35),
        ("outage", "", 35, 40),
        ("serving", "on pcmk-2", 40, None),
    }


def test_of_many_resources_only_those_with_an_outage_are_shown_at_first():
    few, many = (
        {
            lane["label"]
            for lane in timeline.build_timeline_data(with_services(idle))["lanes"]
            if lane["kind"] == "resource" and lane["faulty"]
        }
        for idle in (1, 30)
    )
    assert (few, many) == ({"db", "idle0"}, {"db"})
