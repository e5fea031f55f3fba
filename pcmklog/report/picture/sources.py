"""Find the log line with which a bar of a picture begins or ends."""

from __future__ import annotations

from pcmklog.report import facts, node_states, wording
from pcmklog.report.facts import Report, Row


class BarSources:
    """The lines that changed the state of a node, a resource or a service, by its name and their time."""

    def __init__(self, report: Report) -> None:
        self._places: dict[tuple[str, int | None], str] = {}
        states = facts.get_rows(report, "state")
        for row in sorted(states, key=lambda row: row.get("aspect") not in node_states.ASPECTS):
            self._add(row.get("since"), row, str(row.get("node")), "")
        for row in facts.get_rows(report, "memberships"):
            self._add(row.get("at"), row.get("evidence"), *(row.get("left") or ()), *(row.get("joined") or ()))
        services = {name: row["service"] for row in facts.get_rows(report, "impact") for name in row["resources"]}
        for row in facts.get_rows(report, "run_lines"):
            name = row["resource"]
            self._add(row["at"], row, name, services.get(name) or name, f"{row['node']} {name}")
        for row in facts.get_rows(report, "failed_operations"):
            self._add(row["at"], row, f"{row['node']} {row['resource']}")
        for row in facts.get_rows(report, "marks"):
            self._add(row.get("at"), row.get("evidence"), f"{row.get('node')} {row.get('lane')}")

    def _add(self, at: str | None, line: Row | None, *names: str) -> None:
        if line and line.get("file"):
            ms, place = wording.parse_epoch_ms(at), wording.escape_controls(facts.format_location(line))
            for name in names:
                self._places.setdefault((name, ms), place)

    def find(self, name: str, *times: int | None) -> str:
        """Return `file:line` for the first of the times that has a line; empty if none has.

        The cluster's name is empty, and a daemon or a resource on one node is `NODE NAME`.
        """
        return next((self._places[name, at] for at in times if (name, at) in self._places), "")


def list_bar_sources(figure: Row, sources: BarSources) -> list[tuple[str, str]]:
    """Return the lines of the begin and the end of each bar of the timeline."""
    places = []
    for number, since, until, *_ in figure["bars"]:
        lane = figure["lanes"][number]
        node = figure["nodes"][lane["node"]]["name"] if lane["node"] >= 0 else ""
        name = node if lane["kind"] == "band" else f"{node} {lane['label']}".strip()
        places.append((sources.find(name, since), sources.find(name, until)))
    return places
