"""Choose what a line means for a failed resource, and find the parameter that it is about."""

from collections.abc import Iterable, Mapping

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.failures.errors import is_unanswered
from pcmklog.incidents.failures.line_ties import AGENT, load_vocabulary
from pcmklog.incidents.failures.reasons import (
    OPEN_REASONS,
    SPEAKER,
    classify_reason,
    is_failed_launch,
    list_named_things,
)
from pcmklog.parsers.software.declarations import find_declaration
from pcmklog.parsers.software.facts import UNKNOWN, Software, find_software, list_software
from pcmklog.parsers.software.meanings import LineMeaning, list_meanings

AGENT_NAME = compile_lazily(r"^([\w.-]+)\([^()]+\)$|/resource\.d/[\w.-]+/([\w.-]+)")
VARIABLE = compile_lazily(r"\bOCF_RESKEY_(\w+)")
WORD = compile_lazily(r"[A-Za-z_][\w-]*")
QUOTED_COMMAND = compile_lazily(r"""(["'`])[^"'`]*(?:[;&|>$]| -\w)[^"'`]*["'`]""")
MIN_OWN_LETTERS = 20
MAX_SYMPTOM_WORDS = 10  # beside those of a general form
COMMON_WORDS = frozenset({"name", "file", "state", "config", "type", "binary", "script", "options", "timeout", "log"})
"""Names of parameters that a sentence also uses in their plain sense."""


def is_of_agent(program: str) -> bool:
    """Return whether a resource agent or a fence agent logs under this name."""
    return AGENT.fullmatch(program) is not None or program.rpartition("/")[2].startswith("fence_")


def find_agent_name(texts: Iterable[str]) -> str:
    """Return the agent that one of these texts names, by the tag of its lines or by its file.

    >>> find_agent_name(["systemd", "mysql(db)"]), find_agent_name(["/usr/lib/ocf/resource.d/site/shopd: line 9"])
    ('mysql', 'shopd')
    """
    return next((found[1] or found[2] for found in map(AGENT_NAME.search, texts) if found), "")


def read_meaning(software: Software, line: str, *, is_of_agent: bool = True) -> LineMeaning | None:
    """Return the meaning of a line; one that passes on the reason of a command is no mere symptom."""
    meanings = list_meanings(software, line, is_of_agent=is_of_agent)
    return next((one for one in meanings if one.means != "symptom" or not _gives_reason(line, one)), None)


def guess_software(line: str) -> Software:
    """Return the service whose file alone has the wording of a line; for input that does not name the agent."""
    meanings = filter(None, (read_meaning(one, line, is_of_agent=False) for one in list_software()))
    owners = {one.software for one in meanings if _count_own_letters(one) >= MIN_OWN_LETTERS}
    return find_software(owners.pop()) if len(owners) == 1 else UNKNOWN


def _count_own_letters(meaning: LineMeaning) -> int:
    """Return how much of the matched text is wording of the pattern, and not a value."""
    return sum(len(word) for word in WORD.findall(meaning.matched.lower()) if word in meaning.entry["pattern"].lower())


def _gives_reason(line: str, symptom: LineMeaning) -> bool:
    """Return whether the rest of a line says more; a long text or any class of errors beats a general form."""
    if is_failed_launch(line):
        return True
    rest = line.replace(symptom.matched, " ")
    reason = classify_reason(rest)
    if reason is None or reason.name in OPEN_REASONS:
        return not symptom.software and (reason is not None or _count_prose(rest) > MAX_SYMPTOM_WORDS)
    return not is_unanswered(line)


def _count_prose(text: str) -> int:
    """Return the number of words in a text, without those of a command line that it repeats."""
    return len(load_vocabulary("harmless").sub("", QUOTED_COMMAND.sub("", text)).split())


def name_parameter(meaning: LineMeaning, line: str, values: Mapping[str, str], agent: str) -> str:
    """Return the parameter that a line is about: by its entry, by its name, or by the `values` of the resource."""
    declared = find_declaration(agent) if agent else None
    known = {name.lower(): name for name in (*(declared.parameters if declared else ()), *values)}
    given = meaning.values.get("name", "").removeprefix("OCF_RESKEY_")
    if (name := known.get(given.lower()) or next(iter(VARIABLE.findall(line)), "")) or "parameter" in meaning.entry:
        return str(meaning.entry.get("parameter", name))
    quoted = {one.value.rstrip("/") for one in list_named_things(line)} | {*meaning.values.values()}
    quoted -= {*SPEAKER.findall(line)} if meaning.means != "missing" else set()
    by_value = [name for name, value in values.items() if value and value.rstrip("/") in quoted]
    by_word = [known[word] for word in WORD.findall(line.lower()) if word in known and word not in COMMON_WORDS]
    named = [*dict.fromkeys(by_value or (by_word if meaning.means == "setting" else ()))]
    return named[0] if len(named) == 1 else given * (declared is None)
