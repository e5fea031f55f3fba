"""Compose sentences from templates.

In a template, backticks mark names: "`<resource>` failed on `<node>`".  Only the template is read as markup.
Values are inserted afterwards, so a backtick or a placeholder in a value stays text.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from typing import cast

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import Evidence
from pcmklog.report.narrative.types import Place, Prose, Span
from pcmklog.words import NOBODY, PLACEHOLDER, capitalize_clause, full_stop, natural

CODE = compile_lazily(r"(\b[Nn]ode )?`([^`]+)`")
MAX_NAMES = 4  # in one list; further ones are counted
COMMON_OPENING = compile_lazily(
    r"(?:all|each|every|one|two|three|some|only|daemons|resources|messages|files|package|access|location|quorum"
    r"|somebody|startup|shutdown|it|this|that|there|with|without|when|while|after|before|according|not|nothing"
    r"|user|node|failures|standby(?= mode)|maintenance(?= or )) "
)

Value = str | Sequence[str] | Prose


def compose(template: str, values: Mapping[str, Value] | None = None, /, **more: Value) -> Prose:
    """Fill a template.  Between backticks a value is a name or a list of names; elsewhere it is our text or prose.

    >>> compose("Node `<node>` failed <how>.", node="`n1`", how="twice")
    ['Node ', {'kind': 'name', 'text': '`n1`'}, ' failed twice.']
    """
    known = {**(values or {}), **more}
    parts: Prose = []
    position = 0
    for code in CODE.finditer(template):
        parts += _fill_text(template[position : code.start()], known)
        parts += _fill_code(code[1] or "", code[2], known)
        position = code.end()
    return merge_text([*parts, *_fill_text(template[position:], known)])


def say(template: str, values: Mapping[str, Value] | None = None, /, **more: Value) -> Prose:
    """Fill a template, and return it as a sentence."""
    return make_sentence(compose(template, values, **more))


def _fill_text(template: str, values: Mapping[str, Value]) -> Iterator[str | Span]:
    for place, piece in enumerate(PLACEHOLDER.split(template)):
        value = values.get(piece, f"<{piece}>") if place % 2 else piece
        yield from [value] if isinstance(value, str) else value


def _fill_code(kind: str, template: str, values: Mapping[str, Value]) -> Prose:
    whole = PLACEHOLDER.fullmatch(template)
    value = values.get(whole[1]) if whole else None
    if value is None:
        return [kind, name("".join(part for part in _fill_text(template, values) if isinstance(part, str)))]
    names = [value] if isinstance(value, str) else cast("Sequence[str]", value)
    if [*names] == [NOBODY] and whole and whole[1] not in ("value", "old", "new", "target"):
        return ["this node"]
    if kind and names[1:]:
        kind = f"{kind.rstrip()}s "
    return [kind, *list_names(names)]


def name(text: str) -> Span:
    """Return the name of a node, resource, path or option."""
    return {"kind": "name", "text": text}


def command(text: str) -> Prose:
    """Return a command that somebody ran."""
    return [{"kind": "command", "text": text}]


def quote(text: str) -> Prose:
    """Return a message from a log."""
    return [{"kind": "quote", "text": text}]


def quote_line(line: Evidence) -> Prose:
    """Return the message of a line.  It is cut out only when the line has been masked."""
    return [{"kind": "quote", "text": "", "line": line._asdict()}]


def cite(line: Evidence | None) -> Prose:
    """Return the citation of a line in parentheses, with a space before it; nothing without a line."""
    return [" (", {"kind": "citation", "text": "", "line": locate(line)}, ")"] if line else []


def locate(line: Evidence) -> Place:
    """Return where a line is.  A citation does not need its text, which may be private."""
    return {"node": line.node, "file": line.file, "line": line.line}


def date(text: str) -> Prose:
    """Return words that only repeat the day or the time zone."""
    return [{"kind": "date", "text": text}]


def unmarked(text: str, names: Iterable[str] = ()) -> Prose:
    """Return a text whose names are not typed.  It stays in one piece, so that secrets in it are recognised."""
    span: Span = {"kind": "unmarked", "text": text}
    if known := [*dict.fromkeys(own for own in names if own and own in text)]:
        span["names"] = known
    return [span] if text else []


def list_names(names: Iterable[str], most: int = MAX_NAMES) -> Prose:
    """Return names as an English list in natural order, and count those beyond `most`."""
    ordered = sorted(set(names), key=natural)
    if len(ordered) <= most + 1:
        return list_prose([name(own)] for own in ordered)
    shown: list[Prose] = [[name(own)] for own in ordered[:most]]
    return list_prose([*shown, [f"{len(ordered) - most} others"]])


def split_names(value: str) -> str | list[str]:
    """Return the names of a value that is an English list, because claims and findings store only texts."""
    names = value.replace(" and ", ", ").split(", ")
    return names if names[1:] and not any(" " in own for own in names) else value


def list_prose(items: Iterable[Prose], last: str = " and ") -> Prose:
    """Return phrases as an English list."""
    phrases = [item for item in items if item]
    joined: Prose = []
    for place, phrase in enumerate(phrases):
        if place:
            joined.append(last if place == len(phrases) - 1 else ", ")
        joined += phrase
    return merge_text(joined)


def join_sentences(sentences: Iterable[Prose]) -> Prose:
    """Return sentences as a paragraph, each of them once."""
    joined: Prose = []
    for sentence in drop_repeats(sentences):
        joined += [" ", *sentence] if joined else sentence
    return merge_text(joined)


def drop_repeats(sentences: Iterable[Prose]) -> list[Prose]:
    """Return the sentences that are not empty, each of them once."""
    return [*{repr(sentence): sentence for sentence in sentences if sentence}.values()]


def capitalize(clause: Prose) -> Prose:
    """Return a clause with a capital letter.  A name keeps its spelling."""
    if not clause:
        return []
    first, *rest = clause
    if isinstance(first, str):
        return [first if first.startswith(("systemd", "sbd", "pcs")) else first[0].upper() + first[1:], *rest]
    if first["kind"] == "unmarked":
        text = first["text"]
        text = text[0].upper() + text[1:] if COMMON_OPENING.match(text) else capitalize_clause(text)
        return [first | {"text": text}, *rest]
    return clause


def make_sentence(clause: Prose) -> Prose:
    """Return a clause with a capital letter and a full stop."""
    if not clause:
        return []
    *rest, last = capitalize(clause)
    if isinstance(last, str):
        return [*rest, full_stop(last)]
    if last["kind"] == "unmarked":
        return [*rest, last | {"text": full_stop(last["text"])}]
    return [*rest, last, "."]


def drop_full_stop(sentence: Prose) -> Prose:
    """Return a sentence that can be continued, for example by a citation."""
    if not sentence:
        return []
    *rest, last = sentence
    if isinstance(last, str):
        return merge_text([*rest, last.removesuffix(".")])
    return [*rest, last | {"text": last["text"].removesuffix(".")}] if last["kind"] == "unmarked" else sentence


def make_clause(sentence: Prose) -> Prose:
    """Return a sentence that can stand within another one."""
    first, *rest = drop_full_stop(sentence) or [""]
    if isinstance(first, str) or first["kind"] != "unmarked":
        return merge_text([first, *rest])
    lowered = first["text"][0].lower() + first["text"][1:]
    is_ordinary = COMMON_OPENING.match(lowered) or capitalize_clause(lowered) != lowered
    return [first | {"text": lowered} if is_ordinary else first, *rest]


def add_citation(sentence: Prose, line: Evidence | None) -> Prose:
    """Return a sentence with a citation before its full stop."""
    return make_sentence(merge_text([*drop_full_stop(sentence), *cite(line)])) if sentence else []


def merge_text(parts: Iterable[str | Span]) -> Prose:
    """Return prose without empty texts, and with adjacent texts as one."""
    merged: Prose = []
    for part in parts:
        if isinstance(part, str) and merged and isinstance(merged[-1], str):
            merged[-1] += part
        elif part:
            merged.append(part)
    return merged


def spell(prose: Prose) -> str:
    """Return prose as plain text without its citations.  A message is in quotation marks, and a command in backticks.

    >>> spell(["User ", name("root"), " ran ", *command("reboot"), *cite(Evidence("n1", "secure", 7, "")), "."])
    'User root ran `reboot`.'
    """
    text, follows_citation = "", False
    for part in prose:
        if isinstance(part, str):
            text += part.removeprefix(")") if follows_citation else part
        elif part["kind"] == "citation":
            text = text.removesuffix(" (")
        elif part["kind"] == "quote":
            text += f'"{part["line"]["text"] if "line" in part else part["text"]}"'
        elif part["kind"] == "command":
            text += f"`{part['text']}`"
        else:
            text += part["text"]
        follows_citation = not isinstance(part, str) and part["kind"] == "citation"
    return text


def _use_pronoun(first: Prose, second: Prose) -> Prose:
    """Return the second clause with "it" as its subject, if both clauses begin with the same single name."""
    subject = first[0] if first else ""
    if isinstance(subject, str) or subject["kind"] != "name" or not second or isinstance(second[0], str):
        return second
    if any(part in (", ", " and ") for part in (*first[1:2], *second[1:2])):
        return second
    if second[0] == subject:
        return merge_text(["it", *second[1:]])
    rest = second[0]["text"].removeprefix(f"{subject['text']} ")
    is_repeated = second[0]["kind"] == "unmarked" and rest != second[0]["text"] and not rest.startswith("and ")
    return ["it ", second[0] | {"text": rest}, *second[1:]] if is_repeated else second


def shorten_reason(event: Prose, reason: Prose) -> Prose:
    """Return a reason that repeats neither the subject nor the node of the event that it follows."""
    places = [part for before, part in pairwise(event) if isinstance(before, str) and before.endswith(" on ")]
    *rest, last = reason or [""]
    if len(places) == 1 and not isinstance(last, str) and not isinstance(place := places[0], str):
        if last == place and rest and isinstance(rest[-1], str) and rest[-1].endswith(" on "):
            reason = [*rest[:-1], rest[-1].removesuffix(" on ")]
        elif last["kind"] == "unmarked" and not last["text"].endswith(f"unlike on {place['text']}"):
            reason = [*rest, last | {"text": last["text"].removesuffix(f" on {place['text']}")}]
    return _use_pronoun(event, reason)


def be(names: Sequence[object]) -> str:
    """Return the past tense of "to be" for one or several subjects."""
    return "were" if len(names) > 1 else "was"
