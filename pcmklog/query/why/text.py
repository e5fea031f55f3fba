"""Write an answer for a terminal, or as JSON."""

import json
from collections.abc import Iterator

from pcmklog.ingest.time.display import parse_display_zone
from pcmklog.query.answer_writer import AnswerWriter, describe_origin, format_iso_time, render_blocks
from pcmklog.query.why.chains import Json
from pcmklog.report.blocks.model import (
    Block,
    Items,
    Listing,
    Piece,
    Text,
    join_texts,
    list_texts,
    make_list,
    make_paragraphs,
    make_part,
    make_section,
    plain,
)
from pcmklog.report.narrative.headings import CAUSE, EVIDENCE, IMPACT, WHAT_HAPPENED
from pcmklog.report.parts.actions import HEADING
from pcmklog.report.parts.events import write_event_table
from pcmklog.report.wording import BEFORE_CHANGES, escape_json_controls, flatten_text
from pcmklog.words import NODE_TIME, full_stop, listing, shown_in

MAX_STEPS = 40  # of a chain on a terminal
MIN_WIDTH = 60


def render_json(answer: Json) -> str:
    """Return the answer as JSON, with each item of its lists on one line."""

    def dump(value: object) -> str:
        return json.dumps(value, ensure_ascii=False)

    def dump_member(value: object) -> str:
        return "[\n  " + ",\n  ".join(map(dump, value)) + "\n ]" if value and isinstance(value, list) else dump(value)

    return escape_json_controls(
        "{\n" + ",\n".join(f" {dump(key)}: {dump_member(value)}" for key, value in answer.items()) + "\n}\n"
    )


def render_text(answer: Json, width: int, *, colour: bool = False) -> str:
    """Return the answer as text: the present state, its incident, what happened, and what is not known."""
    with shown_in(NODE_TIME if answer["zone"] == NODE_TIME.name else parse_display_zone(answer["zone"])):
        return _render_in_zone(answer, width, colour=colour)


def _render_in_zone(answer: Json, width: int, *, colour: bool) -> str:
    writer = _Writer(answer)
    blocks = make_paragraphs(plain(answer.get("unread", "")), tone="warning")
    blocks += (block for each in answer["explanations"] for block in writer.write_explanation(each))
    if answer["subject"] is None and answer["input"]:
        blocks += make_paragraphs(writer.mark(_count(answer)))
    if precautions := answer["precautions"]:
        blocks += make_section(BEFORE_CHANGES, writer.number_steps(precautions))
        blocks += make_section("What to change", writer.number_steps(writer.lifts, len(precautions) + 1))
    if answer["incident"]:
        blocks += writer.write_incident(answer["incident"], precautions)
    blocks += make_section("Pacemaker's decisions", make_list(map(writer.write_event, answer["events"])))
    if answer["timeline"]:
        blocks += make_section("Timeline", [write_event_table(writer, answer["timeline"], "")])
    blocks += make_section("Findings", list_texts(map(writer.write_finding, answer["findings"])))
    notes = (writer.read_markup(flatten_text(note)) for note in answer["notes"])
    blocks += make_paragraphs(join_texts(*notes, _describe_input(answer)), tone="quiet")
    return render_blocks(blocks, max(width, MIN_WIDTH), colour=colour)


def _count(answer: Json) -> str:
    resources, nodes = answer["resources"], answer["nodes"]
    if not answer["input"]["has_status"]:
        blocked = sum(each["blocked"] for each in resources)
        return f"The configuration prevents {blocked} of {len(resources)} resources from running on any node."
    serving = [each for each in resources if each["promoted_on" if each.get("promotable") else "running_on"]]
    running = sum(not each["failed"] for each in serving)
    alone = [each["id"] for each in serving if each.get("promotable") and len(each["running_on"]) == 1 < len(nodes)]
    remark = f" There is no secondary for {listing(alone)}." if alone else ""
    online = sum(each["state"] == "online" for each in nodes)
    counts = f"{running} of {len(resources)} resources running and {online} of {len(nodes)} nodes online"
    return f"The cluster has {counts}.{remark}"


def _describe_input(answer: Json) -> Text:
    given, zone = answer["input"], f"Times are in {answer['zone']}."
    if given is None:
        return plain(zone)
    when = f", which has the state before the transition at {format_iso_time(given['time'])}" if given["time"] else ""
    return [Piece("This answer is based on "), Piece(given["file"], "citation"), Piece(f"{when}. {zone}")]


def _list_names(answer: Json) -> Iterator[str | None]:
    yield answer["subject"]
    yield from (each["id"] for each in answer["resources"])
    yield from (each.get("name") for each in answer["nodes"])
    steps = (step for each in (*answer["explanations"], *answer["events"]) for step in each["chain"])
    yield from (name for event in answer["events"] for name in event.get("names", ()))
    yield from (step[key] for step in steps for key in ("resource", "node"))


class _Writer(AnswerWriter):
    """Writes the parts of an answer.  With precautions, the steps that remove a reason follow them."""

    def __init__(self, answer: Json) -> None:
        super().__init__(_list_names(answer), answer["short_paths"])
        self._defers_lifts = bool(answer["precautions"])
        self.lifts: dict[str, None] = {}  # each is shown once, and so is what is logged of a transition
        self._logged: list[str] = []

    def write_explanation(self, explanation: Json) -> list[Block]:
        summary, chain = explanation["summary"], explanation["chain"]
        opening = self.read_markup(flatten_text(summary))
        if len(chain) == 1 and summary.startswith(full_stop(chain[0]["text"])):
            return self._write_reason(opening, chain[0])
        return [*make_paragraphs(opening), *self._write_chain(chain)]

    def _write_chain(self, chain: list[Json]) -> list[Block]:
        items = []
        for step in chain[:MAX_STEPS]:
            clause = step["text"] if step["is_root"] else f"As a result, {step['text']}"
            items.append(self._write_reason(self.write_sentence(clause), step))
        rest = len(chain) - MAX_STEPS
        more = plain(f"To see {rest:,} more reasons, add --format json." if rest > 0 else "")
        return [Items(items, 1), *make_paragraphs(more)] if items else []

    def _write_reason(self, sentence: Text, step: Json) -> list[Block]:
        place = f"See line {step['line']} of the CIB." if step["is_root"] and step["line"] else ""
        failure = f"The failure occurred at {format_iso_time(step['failed_at'])}." if step["failed_at"] else ""
        set_by = step["set_by"]
        origin = describe_origin(set_by["time"], set_by) if set_by else []
        blocks = make_paragraphs(join_texts(sentence, plain(failure), origin, plain(place)))
        if step["lift"] and step["lift"] not in self.lifts:
            self.lifts[step["lift"]] = None
            blocks += () if self._defers_lifts else self.write_step(step["lift"])
        return blocks

    def write_incident(self, incident: Json, precautions: list[str]) -> list[Block]:
        """Return the narrative of an incident, and those of its steps that are not among the precautions."""
        title, blocks = self.mark(incident["title"]), []
        if narrative := incident.get("narrative"):
            title, blocks = self.resolve(narrative["title"]), self._write_narrative(narrative)
        steps = (*incident["now"], *incident["fix"], *incident["prevention"])
        actions = self.number_steps([step for step in steps if step not in precautions])
        heading = [Piece(f"Incident {incident['id']}: "), *title]
        return make_section(heading, [*blocks, *make_section(HEADING, actions)])

    def _write_narrative(self, narrative: Json) -> list[Block]:
        lines = [self.list_line(part["line"]) for text in narrative["evidence"] for part in text]
        possible = (*narrative["possible_causes"], *narrative["usual_causes"])
        heading = CAUSE if narrative["is_established"] else WHAT_HAPPENED
        return [
            *make_part(heading, make_paragraphs(join_texts(*map(self.resolve, narrative["cause_sentences"])))),
            *make_part(IMPACT, make_paragraphs(self.resolve(narrative["impact"]))),
            *make_section("Explanation", make_paragraphs(self.resolve(narrative["explanation"]))),
            *make_section(EVIDENCE, [Listing(lines)] if lines else []),
            *make_section("Possible causes", list_texts(map(self.resolve, possible))),
        ]

    def write_event(self, event: Json) -> list[Block]:
        number = f"This was transition {event['transition']}." if event["transition"] else ""
        time = plain(f"{format_iso_time(event['time'])}:")
        blocks = make_paragraphs(join_texts(time, self.mark(flatten_text(event["summary"])), plain(number)))
        blocks += self._write_chain(event["chain"])
        blocks += make_paragraphs(*(self.write_sentence(each["text"]) for each in event["decisions"]))
        if not (event["chain"] or event["decisions"]) and event["logged"]:
            if event["logged"] == self._logged:
                return blocks
            self._logged = event["logged"]
            quotes = ([Piece("The log says "), Piece(flatten_text(text), "quote"), Piece(".")] for text in self._logged)
            blocks += make_paragraphs(*quotes)
        return [*blocks, *make_paragraphs(plain(event["note"] or ""))]

    def write_finding(self, finding: Json) -> Text:
        return [*self.write_sentence(finding["title"]), Piece(f" [{finding['id']} {finding['code']}]")]
