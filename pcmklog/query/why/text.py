"""Write an answer for a terminal, or as JSON."""

from __future__ import annotations

import json
from collections.abc import Iterator
from textwrap import wrap
from typing import cast

from pcmklog.query.why.chains import Json
from pcmklog.report.facts import format_location
from pcmklog.report.postmortem.types import LABELS, Incident, select_entries
from pcmklog.report.wording import BEFORE_CHANGES, escape_json_controls, flatten_text
from pcmklog.words import COMMAND, full_stop, listing

MAX_STEPS = 40  # of a chain on a terminal
MIN_WIDTH = 60
LABEL_WIDTH = 11


def render_json(answer: Json) -> str:
    """Return the answer as JSON, with each item of its lists on one line."""

    def dump(value: object) -> str:
        return json.dumps(value, ensure_ascii=False)

    def dump_member(value: object) -> str:
        return "[\n  " + ",\n  ".join(map(dump, value)) + "\n ]" if value and isinstance(value, list) else dump(value)

    return escape_json_controls(
        "{\n" + ",\n".join(f" {dump(key)}: {dump_member(value)}" for key, value in answer.items()) + "\n}\n"
    )


def render_text(answer: Json, width: int) -> str:
    """Return the answer as text: the present state, its incident, what happened, and what is not known."""
    writer = _Writer(max(width, MIN_WIDTH), defers_lifts=bool(answer["precautions"]))
    blocks = [writer.wrap(unread)] if (unread := answer.get("unread")) else []
    blocks += ([*writer.write_explanation(each)] for each in answer["explanations"])
    if answer["subject"] is None and answer["input"]:
        blocks.append(writer.wrap(_count(answer)))
    if writer.defers_lifts:
        blocks.append([*writer.write_steps(BEFORE_CHANGES, answer["precautions"])])
        blocks.append([*writer.write_steps("What to change", [*writer.lifts])])
    if answer["incident"]:
        blocks.append([*writer.write_incident(answer["incident"], answer["precautions"])])
    if answer["events"]:
        blocks.append(["What happened", *(line for each in answer["events"] for line in writer.write_event(each))])
    if answer["findings"]:
        lines = (writer.wrap(each["title"], f"  {each['id']} {each['code']}  ") for each in answer["findings"])
        blocks.append(["Findings", *(line for each in lines for line in each)])
    blocks.append([line for note in (*answer["notes"], _describe_input(answer)) for line in writer.wrap(note)])
    return "\n\n".join("\n".join(lines) for lines in blocks if lines) + "\n"


def _count(answer: Json) -> str:
    resources, nodes = answer["resources"], answer["nodes"]
    if not answer["input"]["has_status"]:
        blocked = sum(each["blocked"] for each in resources)
        return f"Resources that the configuration leaves no node: {blocked} of {len(resources)}."
    serving = [each for each in resources if each["promoted_on" if each.get("promotable") else "running_on"]]
    running = sum(not each["failed"] for each in serving)
    alone = [each["id"] for each in serving if each.get("promotable") and len(each["running_on"]) == 1 < len(nodes)]
    remark = f" Without a secondary: {listing(alone)}." if alone else ""
    online = sum(each["state"] == "online" for each in nodes)
    return f"Resources running: {running} of {len(resources)}. Nodes online: {online} of {len(nodes)}.{remark}"


def _describe_input(answer: Json) -> str:
    given, zone = answer["input"], f"Times are in {answer['zone']}."
    if given is None:
        return zone
    when = f", the state before the transition of {_shorten_time(given['time'])}" if given["time"] else ""
    return f"From {given['file']}{when}. {zone}"


def _shorten_time(iso: str | None) -> str:
    return iso[:19].replace("T", " ") if iso else "an unknown time"


def _describe_origin(origin: Json) -> str:
    parts = (("by", origin["user"]), ("on", origin["node"]), ("with", not origin["command"] and origin["tool"]))
    text = " ".join([f"Set at {_shorten_time(origin['time'])}", *(f"{word} {value}" for word, value in parts if value)])
    return f"{text}: {origin['command']}" if origin["command"] else f"{text}."


class _Writer:
    def __init__(self, width: int, *, defers_lifts: bool) -> None:
        self.width, self.defers_lifts = width, defers_lifts
        self.lifts: dict[str, None] = {}  # each is shown once, and so is what is logged of a transition
        self.logged: list[str] = []

    def wrap(self, text: str, head: str = "") -> list[str]:
        indent = " " * len(head)
        return wrap(
            flatten_text(text), self.width, initial_indent=head, subsequent_indent=indent, break_on_hyphens=False,
            break_long_words=False,
        )  # fmt: skip

    def write_explanation(self, explanation: Json) -> Iterator[str]:
        summary, chain = explanation["summary"], explanation["chain"]
        yield from self.wrap(summary)
        if len(chain) == 1 and summary.startswith(full_stop(chain[0]["text"])):
            yield from self._write_details(chain[0], "  ")
        else:
            yield from self.write_chain(chain)

    def write_chain(self, chain: list[Json], margin: str = "  ") -> Iterator[str]:
        for number, step in enumerate(chain[:MAX_STEPS], 1):
            head = f"{margin}{number}. "
            yield from self.wrap(full_stop(step["text"] if step["is_root"] else f"so: {step['text']}"), head)
            yield from self._write_details(step, " " * len(head))
        if len(chain) > MAX_STEPS:
            yield f"{margin}... and {len(chain) - MAX_STEPS:,} more: --format json has all"

    def _write_details(self, step: Json, indent: str) -> Iterator[str]:
        if step["is_root"] and step["ids"]:
            line = f" (line {step['line']})" if step["line"] else ""
            yield from self.wrap(f"CIB: {', '.join(step['ids'])}{line}", indent)
        elif step["is_root"] and step["line"]:
            yield from self.wrap(f"CIB: line {step['line']}", indent)
        if step["failed_at"]:
            yield from self.wrap(f"Failed at {_shorten_time(step['failed_at'])}.", indent)
        if step["set_by"]:
            yield from self.wrap(_describe_origin(step["set_by"]), indent)
        if step["lift"] and step["lift"] not in self.lifts:
            self.lifts[step["lift"]] = None
            yield from () if self.defers_lifts else self._write_lift(step["lift"], indent)

    def _write_lift(self, lift: str, indent: str) -> Iterator[str]:
        for line in map(flatten_text, lift.split("\n")):
            yield from [f"{indent}  {line[1:-1]}"] if COMMAND.fullmatch(line) else self.wrap(line, indent)

    def write_steps(self, heading: str, steps: list[str]) -> Iterator[str]:
        yield from [heading] if steps else ()
        for step in steps:
            first, _, rest = step.partition("\n")
            yield from (*self.wrap(first, "  - "), *self._write_lift(rest, "    "))

    def write_incident(self, incident: Json, told: list[str]) -> Iterator[str]:
        yield from self.wrap(f"Incident {incident['id']}: {incident['title']}")
        indent = " " * LABEL_WIDTH
        for part in ("trigger", "failure", "exposure", "cause", "grounds", "suspects"):
            for number, entry in enumerate(select_entries(cast("Incident", incident), part)):
                label = f"  {LABELS[part]} " * (not number)
                yield from self.wrap(f"{entry['text']} {entry['quote']}".strip(), label.ljust(LABEL_WIDTH))
                yield from (line for one in entry["lines"] for line in self.wrap(format_location(one), indent))
        for part in ("now", "fix"):
            for number, step in enumerate(step for step in incident[part] if step not in told):
                first, _, rest = step.partition("\n")
                yield from self.wrap(first, f"  {'Also' if number else part.capitalize()}".ljust(LABEL_WIDTH))
                yield from self._write_lift(rest, indent)

    def write_event(self, event: Json) -> Iterator[str]:
        number = f" Transition {event['transition']}." if event["transition"] else ""
        yield from self.wrap(event["summary"] + number, f"  {_shorten_time(event['time'])}  ")
        yield from self.write_chain(event["chain"], "    ")
        yield from (line for each in event["decisions"] for line in self.wrap(each["text"], "    Setting: "))
        if not (event["chain"] or event["decisions"]) and event["logged"]:
            if event["logged"] == self.logged:
                return
            self.logged = event["logged"]
            yield from (line for text in self.logged for line in self.wrap(text, "    Log: "))
        yield from self.wrap(event["note"] or "", "    ")
