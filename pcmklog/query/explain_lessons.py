"""The general statements of a rule's lessons, each with the versions to which it applies and its source."""

import textwrap
from collections.abc import Iterable

from pcmklog.rules.advice.environment import Environment
from pcmklog.rules.engine.needs import Need
from pcmklog.rules.engine.tables import GENERAL_TEXTS, Lesson

WIDTH = 120  # as in the pages of the rules
INIT_SYSTEMS = {"systemd": "systems with systemd", "sysv": "systems with init scripts"}


def format_lessons(lessons: Iterable[Lesson]) -> str:
    """Return the section for the page of a rule; nothing if none of its lessons has a source."""
    items = dict.fromkeys(_format_lesson(lesson) for lesson in lessons if lesson.source and _join_texts(lesson))
    return "".join(("\n## Lessons\n", *items)) if items else ""


def _join_texts(lesson: Lesson) -> str:
    texts = (getattr(lesson, key).replace("[no kernel log] ", "") for key in GENERAL_TEXTS)
    return " ".join(" ".join(texts).split())


def _format_lesson(lesson: Lesson) -> str:
    scope = "; ".join(map(_describe_need, lesson.needs)) or "all versions and stacks"
    paragraphs = (("- ", _join_texts(lesson)), ("  ", f"Applies to: {scope}"), ("  ", f"Source: {lesson.source}"))
    return "".join(
        textwrap.fill(text, WIDTH, initial_indent=indent, subsequent_indent="  ", break_on_hyphens=False) + "\n"
        for indent, text in paragraphs
    )


def _describe_need(need: Need) -> str:
    if need.key == "stack":
        return f"stack {' or '.join(need.wanted)}"
    if need.key == "init":
        return INIT_SYSTEMS[str(need.wanted)]
    return Environment().describe_undecided({need.key: need.wanted})
