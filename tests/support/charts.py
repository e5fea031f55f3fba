"""Charts made by hand or at random, for the tests of their layout."""

from random import Random

from pcmklog.report import wording
from pcmklog.report.blocks.writer import Writer

START_MS = 1_798_282_260_000  # 2026-12-26 10:51:00 UTC
KINDS = ("state", "running", "operation", "waiting", "silent", "planned", "fault", "event")
WORDS = ("Start", "failed", "Waiting", "for", "quorum", "WWW", "mmm", "20 s", "illicit", "ノード", "Größe")


def at(seconds):
    return wording.format_epoch_ms(START_MS + round(seconds * 1000))


def write(text):
    """Return prose in which backticks mark names."""
    parts = enumerate(text.split("`"))
    return [{"kind": "name", "text": part} if place % 2 else part for place, part in parts if part]


def bar(kind, began, ended, node=None, *labels, **more):
    times = {"began": at(began), "ended": at(ended)}
    return {"kind": kind, **times, "labels": [*map(write, labels)], "node": node, "line": None, **more}


def row(key, kind, title, *bars, **more):
    return {"key": key, "kind": kind, "title": write(title), "remark": "", "is_fault": False, "bars": [*bars], **more}


def lane(kind, node, *rows, note=""):
    return {"kind": kind, "node": node, "note": write(note), "rows": [*rows]}


def arrow(source, target, *labels, is_fault=True):
    ends = [{"row": key, "at": at(seconds)} for key, seconds in (source, target)]
    return {"source": ends[0], "target": ends[1], "labels": [*map(write, labels)], "is_fault": is_fault}


def event(seconds, node=None, text="Something happened.", **more):
    flags = {"is_milestone": False, "is_cause": False, "is_estimate": False}
    return {"at": at(seconds), "node": node, "text": write(text), "line": None, **flags, **more}


def chart(began, ended, *lanes, title="A chart", bands=(), arrows=()):
    outages = [{"began": at(begin), "ended": at(end), "is_estimate": False} for begin, end in bands]
    times = {"began": at(began), "ended": at(ended)}
    return {"title": write(title), **times, "lanes": [*lanes], "bands": outages, "arrows": [*arrows]}


def make_writer(*nodes):
    return Writer({"postmortem": {"incidents": []}, "nodes": [{"name": node} for node in nodes]}, "engineer")


def make_late_start():
    """Return the chart and the events of a resource that starts before its database."""
    one, two = "app1", "app2"
    service = row(
        "orders",
        "service",
        "`orders`",
        bar("state", 0, 36.3, two, "On `app2`"),
        bar("planned", 36.3, 43.2, None, "Planned move, 7 s", "Planned"),
        bar("state", 43.2, 87.3, one, "On `app1`"),
        bar("fault", 87.3, 101.2, None, "Down for 14 s", "Down"),
        bar("state", 101.2, 200, one, "Recovered on `app1`", "On `app1`"),
        remark="Service",
    )
    daemons = [
        row(name, "daemon", f"`{name}`", bar("running", 0, 39, two), bar("running", 80.5, 200, two), depth=depth)
        for name, depth in (("pacemakerd", 1), ("based", 2), ("controld", 2))
    ]
    survivor = lane(
        "node",
        one,
        row("1", "membership", "`app1`", bar("state", 0, 200, one, "Member with quorum", "Member"), remark="DC"),
        row(
            "1/api",
            "resource",
            "`api`",
            bar("operation", 40.4, 43.2, one, "Start"),
            bar("running", 43.2, 87.3, one),
            bar("operation", 87.3, 90.2, one, "Stop"),
            bar("operation", 98.4, 101.2, one, "Start"),
            bar("running", 101.2, 200, one),
        ),
    )
    failed = lane(
        "node",
        two,
        row(
            "2",
            "membership",
            "`app2`",
            bar("state", 0, 40, two, "Member with quorum", "Member"),
            bar("waiting", 80.3, 86.6, two, "No quorum"),
            bar("state", 86.6, 200, two, "Member with quorum"),
        ),
        row(
            "2/host",
            "host",
            "Host",
            bar("running", 0, 200, two),
            bar("operation", 36.1, 40, two, "Stop"),
            bar("silent", 40, 68, None, "Reboot"),
            bar("operation", 68, 111.5, two, "Boot"),
        ),
        row(
            "2/pacemaker",
            "pacemaker",
            "Pacemaker",
            bar("running", 0, 36.2, two),
            bar("operation", 36.2, 39.8, two, "Stop"),
            bar("operation", 80.4, 86.6, two, "Start and join", "Start"),
            bar("running", 86.6, 200, two),
            remark="7 daemons",
            details=daemons,
        ),
        row(
            "2/db",
            "unit",
            "`mariadb.service`",
            bar("running", 0, 36.2, two),
            bar("waiting", 68, 108.2, two, "Not ready", is_fault=True),
            bar("operation", 108.2, 111.5, two, "Start"),
            bar("running", 111.5, 200, two),
            is_fault=True,
        ),
        row(
            "2/api",
            "resource",
            "`api`",
            bar("running", 0, 36.3, two),
            bar("operation", 36.3, 39.2, two, "Stop"),
            bar("fault", 91.5, 94.2, two, "Start failed"),
            bar("operation", 94.2, 97.2, two, "Stop"),
            is_fault=True,
        ),
    )
    good = lane(
        "comparison",
        two,
        row("good", "membership", "Last good startup", bar("state", 86.5, 200, two, "Member with quorum")),
        row("good/db", "unit", "`mariadb.service`", bar("event", 70, 70, two), bar("running", 70, 200, two)),
        row("good/api", "resource", "`api`", bar("operation", 90.8, 94, two, "Start"), bar("running", 94, 200, two)),
        note="`app2` at 10:50:59, shifted to align",
    )
    arrows = [
        arrow(("2/db", 111.5), ("2/api", 92.4), "Broken order: ready 20 s too late", "20 s too late"),
        arrow(("good/db", 70), ("good/api", 90.8), "Correct order: ready 21 s before `api`", "Ready", is_fault=False),
    ]
    lanes = (lane("service", None, service), survivor, failed, good)
    events = [
        event(36.1, two),
        event(80.4, two),
        event(87.3, one, is_milestone=True),
        event(94.2, two, is_fault=True),
        event(101.2, one, is_milestone=True),
        event(111.5, two, is_cause=True),
    ]
    return chart(32, 114, *lanes, title="Shutdown and startup of `app2`", bands=[(87.3, 101.2)], arrows=arrows), events


def make_random_chart(seed):
    """Return a chart and its events with bursts of activity, overlapping bars, long names and long pauses."""
    random = Random(seed)
    times = [0.0]
    for _ in range(random.randint(1, 25)):
        times.append(times[-1] + random.choice((0, 0.002, 0.3, 1, 1, 4, 9, 9, random.choice((40, 3000, 250_000)))))
    nodes = [f"node{number}{'-of-the-data-centre' * (seed % 3)}" for number in range(random.randint(1, 4))]

    def make_labels():
        words = [*random.choices(WORDS, k=random.randint(1, 5)), f"`{random.choice(nodes)}`"]
        return [" ".join(words), words[0]][: random.choice((0, 1, 2, 2))]

    def make_row(key, node, **more):
        periods = (sorted(random.choices(times, k=2)) for _ in range(random.randint(0, 5)))
        bars = [bar(random.choice(KINDS), *period, node, *make_labels()) for period in periods]
        for one in bars:
            one["is_fault"] = random.random() < 0.2
        title = random.choice((f"`{node}`", " ".join(random.choices(WORDS, k=3))))
        return row(key, "resource", title, *bars, remark=random.choice(("", "7 daemons")), **more)

    lanes = []
    for node in nodes:
        rows = [make_row(f"{node}/{number}", node) for number in range(random.randint(1, 4))]
        random.choice(rows)["details"] = [make_row(f"{node}/detail", node, depth=1)]
        lanes.append(lane("node", node, *rows, note=random.choice(("", "", "Shifted to align with `a-startup`"))))
    keys = [one["key"] for own in lanes for one in own["rows"]]
    ends = [[(random.choice(keys), random.choice(times)) for _ in range(2)] for _ in range(random.randint(0, 3))]
    arrows = [arrow(*pair, *make_labels(), is_fault=random.random() < 0.7) for pair in ends]
    moments = sorted(random.choices([-50, *times], k=random.randint(0, 12)))
    events = [event(seconds, random.choice(nodes), is_fault=random.random() < 0.3) for seconds in moments]
    return chart(-1, times[-1] + 1, *lanes, bands=[sorted(random.choices(times, k=2))], arrows=arrows), events
