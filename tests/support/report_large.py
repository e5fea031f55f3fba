"""Reports made by hand that are larger than most: more than a page can hold, and many nodes."""

from pcmklog.report.chart.bundle.build import MAX_ITEMS
from tests.support.report_samples import (
    NODES,
    Report,
    at,
    finding,
    healthy,
    incident,
    node,
    node_lane,
    rich,
    sequence,
    tick,
)
from tests.support.report_shape import finish
from tests.support.shared import shared


@shared
def vast() -> Report:
    """More of everything than a page can hold."""
    report = rich()
    report["findings"] = [
        finding(
            number,
            "ORD101",
            "critical",
            "pcmk-1",
            "06:10:00.000",
            f"fault {number} " + "x<&>" * 200,
            caused_by=[f"f{number - 1}"] if number % 7 else [],
        )
        for number in range(1, 3001)
    ]
    report["verdict"]["root_causes"] = [f"f{number}" for number in range(7, 700, 7)]
    report["incidents"] = []
    report["context"] = {
        f"f{number}": [
            {"file": "a.log", "node": "pcmk-1", "first_line": 1, "lines": ["<>&\"'" * 60] * 40, "marked": [3]}
        ]
        for number in range(1, 3001)
    }
    report["sequences"] = [
        sequence(number, "pcmk-1", ("startup", number % 60), "complete", []) for number in range(2000)
    ]
    report["nodes"] = [node(f"node-with-a-rather-long-name-{number}.example.com", number) for number in range(1, 33)]
    report["timeline"] = [
        {
            "node": f"n{number % 16}",
            "lane": "crmd",
            "began": at("06:00:00.000"),
            "ended": at("06:10:00.000"),
            "how": "killed",
            "title": "died " * 50,
        }
        for number in range(20_000)
    ]
    report["marks"] = [
        {
            "node": "n1",
            "lane": "crmd",
            "at": at("06:10:00.000"),
            "kind": "x.happened",
            "text": "y" * 500,
            "severity": None,
            "finding": None,
        }
        for _ in range(20_000)
    ]
    clocks = [f"06:{second // 60:02}:{second % 60:02}.000" for second in range(MAX_ITEMS)]
    report["bundle_chart"]["lanes"] = [node_lane(name, [tick(name, clock) for clock in clocks]) for name in NODES]
    report["memberships"] = [
        {"ring": str(number), "at": at("06:10:00.000"), "members": list(NODES), "joined": [], "left": []}
        for number in range(20_000)
    ]
    report["sources"] = report["sources"] * 5000
    report["unread"] = report["unread"] * 5000
    report["not_checked"] = report["not_checked"] * 5000
    return finish(report)


def many(nodes: int = 16) -> Report:
    """Nodes that were fenced one after the other, each with nine findings."""
    report = healthy()
    report["nodes"] = [node(f"pcmk-{number}", number) for number in range(1, nodes + 1)]
    report["findings"], report["incidents"] = [], []
    for number in range(1, nodes + 1):
        name, first = f"pcmk-{number}", 9 * number - 8
        own = [f"f{place}" for place in range(first, first + 9)]
        report["findings"] += [
            finding(
                place,
                f"FRK20{place - first + 1}",
                "error",
                name,
                f"06:{number:02}:0{place - first}.000",
                f"fault {place - first + 1} on {name}" if place > first else f"{name} was fenced at 06:{number:02}:08.",
                caused_by=[f"f{place - 1}"] if place > first else [],
            )
            for place in range(first, first + 9)
        ]
        report["incidents"].append(incident(number, own, own[0], f"{name} was fenced at 06:{number:02}:08.", name))
    report["verdict"] = {"summary": "Nodes were fenced.", "root_causes": ["f1"], "next": "Look:\n`uptime`"}
    return finish(report)
