"""The impact of each incident, its row in the lists and the totals agree with the entries of the timeline."""

from collections import Counter

from pcmklog.incidents.grouping.selection import Selection
from pcmklog.report.narrative.entries import spell_prose
from pcmklog.report.narrative.lengths import spell_range
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.entry import load_kinds

MOMENT_S = 2.0


def list_impact_disagreements(done, report):
    """Return a sentence for each duration or count that differs from the entries.  `done` has been explained."""
    postmortem = report["postmortem"]
    narratives = {one["id"]: one["narrative"] for one in (*postmortem["incidents"], *postmortem["other_incidents"])}
    found, totals, fenced = [], {}, Counter()
    for incident in done.reports:
        name, entries = incident.incident.id, Selection(done.store, incident).entries
        narrative = narratives[name]
        lengths = {}
        for outage in (
            claim.outage for claim in incident.outages if claim.outage.ended and not claim.outage.is_partial
        ):
            if length := measure_entries(entries, outage):
                lengths.setdefault(outage.service, []).append(length)
                totals.setdefault(outage.service, []).append(length)
            else:
                found.append(f"{name} lacks the entries of the outage of {outage.service} until {outage.ended}")
        found += (f"{name}: {text}" for text in _compare_lengths(incident, narrative, lengths))
        shown = Counter(entry.node for entry in entries if entry.is_fencing)
        if Counter(narrative["fenced"]) - shown:
            found.append(f"{name} counts the fencings {narrative['fenced']}, but shows {dict(shown)}")
        if narrative["fenced"] and "did not fence" in spell_prose(narrative["impact"]):
            found.append(f"{name} denies its fencing")
        fenced.update(narrative["fenced"])
    if surplus := fenced - Counter(entry.node for entry in read_timeline(done.store) if entry.is_fencing):
        found.append(f"several incidents count the same fencing of {[*surplus]}")
    return [*found, *_compare_totals(done, postmortem, totals)]


def measure_entries(entries, outage):
    """Return the bounds of a duration as a reader calculates them from two rows; None if a row is missing."""
    own = [entry for entry in entries if entry.details.service == outage.service and load_kinds()[entry.kind].milestone]
    place = next((at for at, entry in enumerate(own) if entry.ts == outage.ended and _is_end(entry)), 0)
    if not place or _is_end(own[place - 1]):
        return None
    down, up = own[place - 1], own[place]
    earliest, latest = down.bounds or (down.ts, down.ts)
    if earliest is not None and latest - earliest <= MOMENT_S:
        earliest = latest = down.ts
    if down.kind == "service-down" and down.details.seconds:  # the row says that clients may have lost it earlier
        earliest = down.ts - down.details.seconds
    least = 0 if up.kind == "service-found" else max(int(up.ts) - int(latest), 0)
    return least, None if earliest is None else int(up.ts) - int(earliest)


def _is_end(entry):
    return load_kinds()[entry.kind].milestone == "up"


def add_up(lengths):
    longest = [most for _, most in lengths]
    return sum(least for least, _ in lengths), None if None in longest else sum(longest)


def _list_lasting(reports):
    return {claim.outage.service for one in reports for claim in one.outages if claim.outage.ended is None}


def _compare_lengths(incident, narrative, lengths):
    row, impact = spell_prose(narrative["downtime"]), spell_prose(narrative["impact"])
    is_only_outage = len(incident.outages) == 1 and incident.outages[0].is_of_fault and incident.main_outages
    for service in lengths.keys() - _list_lasting([incident]):
        length = spell_range(*add_up(lengths[service]))
        if length not in row.partition(f"{service} (")[2].partition(")")[0]:
            yield f'the entries of {service} give {length}, but the row has "{row}"'
        if is_only_outage and length not in impact:
            yield f'the entries of {service} give {length}, but the impact is "{impact}"'


def _compare_totals(done, postmortem, totals):
    text = spell_prose(postmortem["narrative"]["totals"]) if totals else ""
    in_json = {row["service"]: row["unplanned"] for row in (postmortem["span"] or {}).get("downtime", ())}
    for service in totals.keys() - _list_lasting(done.reports):
        bounds, sentence = add_up(totals[service]), text.partition(f" {service} was down")[2].partition(".")[0]
        if sentence and spell_range(*bounds) not in sentence:
            yield f'the entries of {service} add up to {bounds}, but the overview has "{sentence}"'
        if in_json and (in_json[service]["downtime_min_s"], in_json[service]["downtime_max_s"]) != bounds:
            yield f"the entries of {service} add up to {bounds}, but the JSON report has {in_json[service]}"
