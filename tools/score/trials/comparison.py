"""One report beside the record: which episodes are judged, and which incidents belong to each."""

from collections.abc import Iterable
from math import inf

from tools.score.cases import Json
from tools.score.runner import Output
from tools.score.trials.episodes import Episode
from tools.score.trials.harm import find_first_harm, is_smooth_restart
from tools.score.trials.record import Record
from tools.score.trials.times import Span, read_time
from tools.score.trials.traces import File, find_traces
from tools.score.trials.views import View

UNCLEAN = "ORD109"


class Comparison:
    """What each check is given."""

    def __init__(self, view: View, output: Output, files: Iterable[File]) -> None:
        self.view, self.output, self.report = view, output, output.report
        self.record = Record(view.truth)
        self.postmortem: Json = self.report.get("postmortem", {})
        self.present: Json = self.report.get("present") or {}
        self.episodes = [one for one in self.record.episodes if view.since <= one.began < view.until]
        spans = [one.span for one in self.episodes] or [Span(view.until, view.until)]
        self.span = Span(spans[0].since, min(spans[-1].until, view.until))  # what is judged
        self.traces = {} if view.is_partial else find_traces(self.record, self.episodes, files)
        self._findings = {one["id"]: one for one in self.list_rows("findings")}
        self.owners = {one["id"]: self._find_owner(one) for one in self.list_rows("incidents")}

    def list_rows(self, key: str) -> list[Json]:
        return self.report.get(key) or []

    def list_incidents(self, episode: Episode) -> list[Json]:
        return [one for one in self.list_rows("incidents") if self.owners[one["id"]] is episode]

    def list_intruders(self, episode: Episode) -> list[Json]:
        """Return the incidents of other times that have findings or outages in an episode."""
        span = Span(episode.began, min(episode.whole, episode.span.until))
        others = (one for one in self.list_rows("incidents") if self.owners[one["id"]] is not episode)
        return [one for one in others if any(map(span.has, self._list_times(one)))]

    def list_findings(self, incident: Json) -> list[Json]:
        return [self._findings[key] for key in incident["findings"] if key in self._findings]

    def list_impact(self, incident: Json) -> list[Json]:
        """Return the outages of an incident.  The impact lists one that several have only under the gravest."""
        own = {(row["resource"], row["down"]) for row in incident.get("services", ())}
        rows = self.list_rows("impact")
        return [row for row in rows if row["incident"] == incident["id"] or (row["service"], row["down"]) in own]

    def list_stated_outages(self, group: str) -> list[Span]:
        """Return all outages of a group's resources, also those that belong to no incident."""
        services = (one for one in self.list_rows("services") if one["resource"] in self.record.members[group])
        return [read_widest_span(row) for one in services for row in one["outages"]]

    def list_stops(self, episode: Episode) -> list[str]:
        """Return what is said of the interruptions of an episode that are no incident."""
        entries = (*self.postmortem.get("planned", ()), *self.postmortem.get("other_stops", ()))
        return [one["text"] for one in entries if episode.span.has(read_time(one["at"]))]

    def is_incident_due(self, episode: Episode) -> bool:
        """Return whether the faults of an episode did harm, early enough to be in the logs."""
        if not episode.faults or any(one.is_broken for one in episode.plays):
            return False
        harm = find_first_harm(self.record, episode)
        if self.list_incidents(episode):
            return harm <= self.view.end
        return harm + self.record.blind_s <= self.view.end and not is_smooth_restart(self.record, episode)

    def date_finding(self, finding: Json) -> float:
        """Return the time of a finding.  An unclean end may have that of a last line, long before the real end."""
        at = read_time(finding["at"])
        if finding["code"] != UNCLEAN:
            return at
        silence = Span(at - self.record.slack_s, read_time(finding["until"], at + 2 * self.record.blind_s))
        return min(
            (one.at for one in self.record.ends if one.node == finding["node"] and silence.has(one.at)), default=at
        )

    def _list_times(self, incident: Json) -> list[float]:
        starts = (read_time(row["down_latest"] or row["down"]) for row in self.list_impact(incident))
        return sorted([*map(self.date_finding, self.list_findings(incident)), *starts])

    def _find_owner(self, incident: Json) -> Episode | None:
        """Return the first episode that it touches before the quiet, in which a lost node may have its last line."""
        times = [at for at in self._list_times(incident) if at < inf] or [read_time(incident["began"])]
        owners = [(at, one) for at in times if (one := self.record.find_episode(at))]
        return next((one for at, one in owners if at < one.whole), owners[0][1] if owners else None)


def read_span(outage: Json) -> Span:
    """Return the stated time range of an outage."""
    return Span(read_time(outage["down"]), read_time(outage["up"]))


def read_downtime_bounds(row: Json) -> tuple[float, float]:
    """Return the least and the most seconds in a row of the overview; one without bounds states a single length."""
    low, high = (row.get(key, row["downtime_s"]) for key in ("downtime_min_s", "downtime_max_s"))
    return low, inf if high is None else high


def read_widest_span(outage: Json) -> Span:
    """Return the time range of an outage from its earliest start."""
    return Span(read_time(outage["down_earliest"] or outage["down"]), read_time(outage["up"]))
