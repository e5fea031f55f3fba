"""Draws the routine of a site from `routine.toml`."""

import re
import string
import tomllib
from functools import cache
from pathlib import Path
from random import Random
from typing import NamedTuple

from tests.support.aging.stamps import AGE_S, DAY_S

FACILITIES = {
    "auth": re.compile(r"sshd|sudo|su\[|systemd-logind|useradd|usermod|passwd|chage|groupadd|\S+ pam_unix"),
    "cron": re.compile(r"CRON|anacron|crontab"),
    "mail": re.compile(r"postfix"),
    "kern": re.compile(r"kernel"),
    "dpkg": re.compile(r"dpkg: "),
}
DELAY = re.compile(r"\+(\d+) ")
NEAR_S = 40


class Added(NamedTuple):
    at: float
    facility: str
    message: str


class Values(dict):
    """The values of one occurrence, each drawn when a line first asks for it."""

    def __init__(self, random, words, given):
        super().__init__(given)
        self.random, self.words = random, words

    def __missing__(self, name):
        kind = name.rstrip(string.digits)
        choices = self.words[kind]
        if isinstance(choices, dict):
            value = "".join(self.random.choices(choices["of"], k=choices["length"]))
        elif isinstance(choices[0], int):
            value = self.random.randint(*choices)
        else:
            value = self.random.choice(choices)
        self[name] = value
        return value


@cache
def load_routine():
    return tomllib.loads(Path(__file__).with_name("routine.toml").read_text("utf-8"))


@cache
def _parse_lines(text):
    """Each line with its seconds since the first one, and its facility."""
    parsed, since = [], 0
    for row in text.strip().split("\n"):
        delay = DELAY.match(row)
        since += int(delay[1]) if delay else 0.004
        template = row[delay.end() :] if delay else row
        facility = next((name for name, tag in FACILITIES.items() if tag.match(template)), "daemon")
        parsed.append((since, facility, template))
    return parsed


def _list_jobs(resources):
    """The entries, one for each of their `each` and `any`, without those of a program that the cluster manages."""
    for entry in load_routine()["routine"]:
        if "unless" not in entry or not re.search(entry["unless"], resources):
            for text in entry.get("any") or [entry["lines"]]:
                for each in entry.get("each", [{}]):
                    yield entry | each, text


def draw_routine(seed, zones, times, resources):
    """Return the lines of each host in order.  `zones` has their offsets, `times` the cut, the harm and the end."""
    cut, harm, end = times
    site, words = Random(seed), load_routine()["words"]
    added = {host: [] for host in sorted(zones)}
    for job, text in _list_jobs(resources):
        if site.random() >= job.get("share", 1):
            continue
        hosts = list(added) if job.get("on", "all") == "all" else [site.choice(list(added))]
        phase = site.random()
        for number, host in enumerate(hosts):
            starts = _list_starts(job, Random(phase) if job.get("together") else site, phase, zones[host], cut, end)
            if site.random() < job.get("near", 0):
                starts = starts if "every" in job else []
                starts.append(site.uniform(max(cut, harm - NEAR_S), harm + 2))
            daemon = {"host": host, "daemon": Random(f"{seed}{host}{text[:6]}").randint(400, 1900)}
            for start in starts:
                values = Values(site, words, job | daemon)
                added[host] += [
                    Added(start + number * 0.3 + since, facility, template.format_map(values))
                    for since, facility, template in _parse_lines(text)
                ]
    return {host: sorted(lines) for host, lines in added.items()}


def _list_starts(job, random, phase, offset, cut, end):
    first = cut - AGE_S
    if "every" not in job:
        return [random.uniform(first, cut) for _ in range(job.get("times", 1))]
    period = job["every"] * 60
    if job.get("irregular"):
        return [random.uniform(first, end) for _ in range(round((end - first) / period))]
    minute = job["at"] * 60 if "at" in job else int(phase * job["every"]) * 60
    start = (first + offset) // DAY_S * DAY_S - offset + minute + 1
    return [at + random.random() for at in range(int(start), int(end), period) if at > first]
