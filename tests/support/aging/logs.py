"""The logs of a bundle as lines with a true time and a host."""

import re
from collections import Counter
from dataclasses import dataclass
from typing import NamedTuple

from tests.support.aging.stamps import DAY_S, FORMS, OFFSETS, choose_offset, find_stamps, read_face, read_offset

HEADER = re.compile(r" (?:\[\d+\] )?(?P<host>[A-Za-z][\w-]*)[\w.-]* +(?P<message>(?P<program>[\w./()@-]+).*)")
SYSLOG_TAG = re.compile(r"[\w./()@-]+(?:\[\d+\])?: ")
CLUSTER = re.compile(r"pacemaker|corosync|crmd|pengine|lrmd|attrd|stonith|cib$|sbd")
CLUSTER_EPOCH = re.compile(r"(?:pe_calc-[a-z-]+-|last-rc-change=\"?|execution-date=\")(1\d{9})")


class Line(NamedTuple):
    at: float
    host: str
    program: str
    message: str


@dataclass
class Logs:
    """`offsets` has the zone of each text's stamps that state none, `lines` the lines of all logs by time."""

    offsets: dict[str, int]
    lines: list[Line]


def match_stamp(text):
    """Return the stamp that a line begins with."""
    return FORMS[0].match(text) or FORMS[1].match(text)


def parse_line(text, near, offset):
    """Return a line of a syslog, a journal or the cluster's logs; else None."""
    stamp = match_stamp(text)
    header = stamp and HEADER.match(text, stamp.end())
    if not header or not (SYSLOG_TAG.match(header["message"]) or CLUSTER.match(header["program"])):
        return None
    at = read_face(stamp, near) - read_offset(stamp, offset)
    return Line(at, header["host"], header["program"], header["message"])


def read_logs(texts, near, known):
    """Read the texts of a bundle.  `known` are true times of the case, which help to tell the zones."""
    faces, moments, stated = {}, set(map(int, known)), Counter()
    for name, text in texts.items():
        moments.update(map(int, CLUSTER_EPOCH.findall(text)))
        faces[name] = set()
        for found in find_stamps(text):
            face, offset = int(read_face(found, near)), read_offset(found)
            if offset is None:
                faces[name].add(face)
            elif text[found.start() - 1 : found.start()] == "\n":
                moments.add(face - offset)
                stated[offset] += 1
    moments = sorted(moment for moment in moments if abs(moment - near) < DAY_S) or [near]
    usual = [offset for offset, _ in stated.most_common()] + [0]
    # Only the cluster's logs are sure to have lines of the case; other files are in one of their zones.
    clustered = [name for name, text in texts.items() if faces[name] and _is_cluster_log(text, near)]
    offsets = {name: choose_offset(faces[name], moments, [*usual, *OFFSETS]) for name in clustered}
    usual = [offset for offset, _ in Counter(offsets.values()).most_common()] + usual
    offsets = {name: choose_offset(faces[name], moments, usual) for name in texts} | offsets
    lines = {parse_line(row, near, offsets[name]) for name, text in texts.items() for row in text.split("\n")}
    return Logs(offsets, sorted(line for line in lines if line and abs(line.at - near) < DAY_S))


def _is_cluster_log(text, near):
    lines = (parse_line(row, near, 0) for row in text.split("\n"))
    return any(line and CLUSTER.match(line.program) for line in lines)
