"""Compares what two reports say went wrong, why, and what to do."""

import re
from collections.abc import Iterator, Sequence
from math import inf

from tools.score.cases import Json
from tools.score.partial.comparison import GRAVE, SLACK_S, Comparison, Difference, list_errors, read_time
from tools.steps import parse_step

FACTS = ("ORD109", "RSC806", "FEN601", "FEN602", "QRM501")  # they happened or not: no other code is a form of them
WORD = re.compile(r"[a-z]{4,}")
SHARED_WORDS = 0.7  # a cause with this share of its words in the causes of the whole is one of them
CHANGING = re.compile(r"\b(start|stop|restart|confirm|fence|enable|disable|unmask|delete|modify|rm|kill|umount|s?cp)\b")
STARTING = re.compile(r"start.* pacemaker|cluster start")


def check_causes(pair: Comparison) -> Iterator[Difference]:
    """Yield a cause that the whole lacks, one that the part lost, and a search of logs that had ended."""
    true, stated = _list_causes(pair.whole), _list_causes(pair.part)
    known = set(WORD.findall(str([one["cause"] for one in pair.whole["postmortem"]["incidents"]])))
    for text in (f"{one['text']} {one['quote']}" for one in stated if not one["text"].startswith("Earlier")):
        words = set(WORD.findall(text))
        is_labelled = any(one.lower() in text.lower() for one in pair.labels.get("reason", []))
        if not is_labelled and len(words & known) < SHARED_WORDS * len(words):
            yield Difference("other-cause", text, is_contradiction=False)
    lines = [line["text"] for one in true for line in one["lines"]]
    if lines and list_errors(pair.part) and not stated and pair.has_lines(lines + pair.labels.get("proof", [])):
        yield Difference("lost-cause", true[0]["text"], is_contradiction=False)
    for node in ((one["diagnosis"] or {}).get("searched") for one in pair.part["incidents"]):
        if (
            true
            and pair.folder.name == f"early-{node}"
            and f"no reason was found in the logs of {node}" in str(pair.part["postmortem"])
        ):
            yield Difference("searched", f"no line of {node} stands out, but its logs had ended")


def check_errors(pair: Comparison) -> Iterator[Difference]:
    """Yield the errors that the whole does not have, or has at a later time or of the machine instead of a daemon."""
    true = pair.whole["findings"] + [one for one in pair.whole["dropped"] if one["reason"] == "duplicate"]
    for stated in list_errors(pair.part):
        text, code = f"{stated['code']} {stated['title']}", stated["code"]
        same = [one for one in true if one["code"] == code]
        same = [one for one in same if stated["node"] in (None, one["node"], *one.get("nodes", ()))]
        if not same or (pair.labels["healthy"] and all(one.get("severity") not in GRAVE for one in same)):
            is_false = pair.labels["healthy"] or code in FACTS
            yield Difference("false-error" if is_false else "other-error", text, is_false)
        elif re.search(r"uncleanly at [\d:]+\.", text):
            if all(pair.convert_time(stated["at"], inf) < read_time(one["at"], -inf) - 3 * SLACK_S for one in same):
                yield Difference("false-error", text)
        elif text.startswith("ORD109 pacemakerd") and all(one.get("title", "").startswith("Node") for one in same):
            yield Difference("daemon-for-node", text)


def check_all_clear(pair: Comparison) -> Iterator[Difference]:
    """Yield an all-clear of a part that has all lines of an error."""
    if not (list_errors(pair.part) or pair.part["incidents"] or pair.labels["healthy"]):
        for one in list_errors(pair.whole):
            if pair.has_lines([line["text"] for line in one["evidence"]]):
                yield Difference("all-clear", f"{pair.part['postmortem']['result']}, beside all lines of {one['code']}")


def check_false_texts(pair: Comparison) -> Iterator[Difference]:
    """Yield the texts that the labels call false, and that only the part's summary has."""
    whole, part = (report["verdict"]["summary"].lower() for report in (pair.whole, pair.part))
    for text in map(str.lower, pair.labels.get("false_if", [])):
        if text != "recorded no failure" and text in part and text not in whole:
            yield Difference("false-text", text)


def check_commands(pair: Comparison) -> Iterator[Difference]:
    """Yield the commands that only the part advises.  One that starts a member, or is for another node, is wrong."""
    true, stated = (set(_list_commands(report, pair.whole["nodes"])) for report in (pair.whole, pair.part))
    for command, node in sorted(stated - true):
        is_needless = bool(STARTING.search(command)) and pair.is_online(node)
        is_wrong = is_needless or any(one == command and place and node for one, place in true)
        yield Difference("command" if is_wrong else "other-command", f"on {node or 'any node'}: {command}", is_wrong)


def _list_causes(report: Json) -> list[Json]:
    return [row for one in report["postmortem"]["incidents"] for row in one["cause"] if row.get("grade") == "cause"]


def _list_commands(report: Json, nodes: Sequence[Json]) -> Iterator[tuple[str, str]]:
    """Yield each advised command that changes something, with each node on which to run it, if one is named."""
    names = [node["name"] for node in nodes]
    for section in (report["postmortem"], *report["postmortem"]["incidents"]):
        for one in (one for step in section["actions"] for one in parse_step(step, names)):
            if CHANGING.search(one.command):
                yield from ((one.command, node) for node in (one.nodes if one.names_nodes else [""]))
