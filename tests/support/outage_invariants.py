"""The headline, the impact and the services of a report agree, because they come from one record of each outage."""

import re
from math import inf

UNIT_SECONDS = {"second": 1, "minute": 60, "hour": 3600, "day": 86400}
PART = re.compile(r"(\d+)(?: (second|minute|hour|day))?")
TIME = r"\d+ (?:second|minute|hour|day)s?(?: \d+ (?:second|minute|hour)s?)?"
LENGTH = re.compile(
    r"for (?:(?P<instant>less than a second)"
    rf"|(?P<least>{TIME}|\d+) to (?P<most>{TIME})|up to (?P<up_to>{TIME})|at least (?P<at_least>{TIME})"
    rf"|(?:about )?(?P<exact>{TIME}))"
)
LINK = " (?:because|after|when) "
HARM = re.compile(rf"(?:^|\. )(?P<harm>(?:(?!\. | because ).)*? (?:was|were) down (?:for|\().*?)(?={LINK}|\.(?: |$))")
WORD = re.compile(r"[\w.:-]*\w")
SHARED_KEYS = ("reason", "down", "down_earliest", "down_latest", "up", "seconds", "min_s", "max_s", "from", "to")


def list_outage_disagreements(report):
    """Return a sentence for each place that differs from the record of an outage."""
    return [*_list_wrong_durations(report), *_list_different_copies(report)]


def _list_wrong_durations(report):
    postmortem = report.get("postmortem", {})
    titles = [(row["id"], row["sentence"]) for row in report["incidents"]]
    titles += [(row["id"], row["title"]["text"]) for row in postmortem.get("incidents", ())]
    titles += [(row["ids"][0], f"{row['brief']}.") for row in postmortem.get("overview", ()) if len(row["ids"]) == 1]
    for incident, title in titles:
        outages = [row for row in report["impact"] if row["incident"] == incident and row["up"]]
        for names, length in list_stated_lengths(title):
            own = [row for row in outages if row["service"] in names]
            for service in {row["service"] for row in own}:
                if not any(_is_length_of(length, row) for row in own if row["service"] == service):
                    yield f"no outage of {service} in {incident} lasted {length[0]}: {title}"
            meant = outages if "others" in names else own
            if length["up_to"] and not any(_is_rounded(length["up_to"], row["max_s"]) for row in meant):
                yield f"no outage in {incident} can have lasted {length[0]}: {title}"
            if not own:
                yield f"{incident} has no outage that lasted {length[0]}: {title}"


def list_stated_lengths(title):
    """Yield each duration of downtime in a headline, with the words before it that include the names of services."""
    for sentence in HARM.finditer(title):
        harm, place = sentence["harm"], 0
        for length in LENGTH.finditer(harm):
            yield WORD.findall(harm[place : length.start()].rpartition("(")[2]), length
            place = length.end()


def _is_length_of(length, outage):
    if length["instant"]:
        return outage["seconds"] <= 1.5
    if length["up_to"]:  # one bound can stand for several services
        return (outage["max_s"] or 0) <= _read_seconds(length["up_to"]) or _is_rounded(length["up_to"], outage["max_s"])
    stated = {
        "seconds": length["exact"],
        "min_s": length["least"] or length["at_least"],
        "max_s": length["most"],
    }
    return all(_is_rounded(text, outage[key]) for key, text in stated.items() if text)


def _read_seconds(text):
    return sum(int(number) * UNIT_SECONDS[unit or "second"] for number, unit in PART.findall(text))


def _is_rounded(text, seconds):
    """Return whether a duration is the difference between two printed times that lie some seconds apart."""
    stated = _read_seconds(text)
    tolerance = 1.001 if stated < 7200 else 61 if stated < 172800 else 3601  # a duration has at most two units
    return abs(stated - (inf if seconds is None else seconds)) <= tolerance


def _list_different_copies(report):
    services = {}
    for service in report["services"]:  # several clusters may use the same name
        services.setdefault(service["resource"], []).extend(map(_identify, service["outages"]))
    for incident in report["incidents"]:
        own = {_identify(row) for row in incident["services"]}
        for row in incident["services"]:
            if "members" not in row and _identify(row) not in services.get(row["resource"], [_identify(row)]):
                yield f"`services` lacks the outage of {row['resource']} in {incident['id']} from {row['down']}"
        for row in (row for row in report["impact"] if row["incident"] == incident["id"]):
            # The losses of a role and of the instance are one row in `impact`, and two in the incident.
            roles = {other["role"] for other in incident["services"] if other["resource"] == row["service"]}
            if len(roles) == 1 and _identify(row) not in own:
                yield f"`impact` and {incident['id']} differ on the outage of {row['service']} from {row['down']}"


def _identify(outage):
    return tuple(outage.get(key) for key in SHARED_KEYS)
