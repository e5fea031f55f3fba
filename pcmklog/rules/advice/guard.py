"""Read the effect and the risks that a step declares, and guard the steps that can lose data.

A mark stands before the sentences that it is about, and is not shown:

    [changes] Raise the timeout.
    [interrupts] Upgrade the package. [loses-data: file-system] Repair the file system.
    [changes: nodelist two-node] Remove <node> from corosync.conf, and set two_node.
    [changes: harmless] Turn on the debug log.
    [reads: service] Read its error log. [reads] Ask who worked there.
    [asks] Find out why <node> was reset.
    [goal: rebuild-replica] <node> follows the primary again.

A `goal` completes "Make sure that" with a state for which there is no runbook.  It may name a guide.
If that guide has an `outline`, the outline follows the sentence.
`asks` has the effect `reads`, and says that the step it begins only investigates, which the comparisons may do instead.
What only sends the reader to a log names that log, and is left out of an incident whose bundle has it.
What can lose data names its damage, an entry of damages.toml.  It is advised only if the bundle has a sign of that
damage, and then behind the check that confirms it.  Without a sign, the step ends with the check.
A change that is dangerous only in some clusters names its risks, which are entries of risks.toml.
A step that makes sense only in some final states declares that as a premise, which premises.py describes.
A warning that is true only in some clusters is a conditional passage:

    [changes] Restart the node.[if-fencing] It can be fenced meanwhile.[else] Its services can run twice.[end]

A passage is kept unless the input rules its circumstance out, so a manual page has all of them.
final_state.py decides that for a cluster.  Passages cannot be nested, and contain no commands on their own lines.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from functools import cache
from typing import Any, NamedTuple

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.table_keys import read_record
from pcmklog.model import PcmklogError
from pcmklog.rules.advice.runbook import load_guides
from pcmklog.rules.advice.table import EFFECTS, LOGS

Signs = Callable[[], Iterable[str]]
"""Gives what the logs and listings show, in the terms of damages.toml; asked only for a step that can lose data."""

LOSES_DATA = EFFECTS[-1]
MARK = compile_lazily(rf"`[^`\n]*`|(?<!\S)\[({'|'.join(EFFECTS)}|asks)(?:: ([\w -]+))?\]\s+")  # code has no marks
ANY_DAMAGE, HARMLESS = "any", "harmless"
CAUTION = "Caution:"
DATA_GUARD = "error:data guard"
THEN = "[then] "  # users' steps may have this mark, which has no effect
PREMISE = compile_lazily(r" ?\[premise: ([\w-]+)\]")
PREMISES = ("daemons-remain", "can-take-service", "has-primary")
STATED_GOAL = compile_lazily(r"\[goal(?:: ([\w-]+))?\]\s+(.+?\.)(?!\S)", re.DOTALL)
WITHHELD = "The repair can lose data, and the logs do not show that it is needed. Do not attempt it without that proof."
PATH_MISSED, PROBLEM_CONFIRMED, IN_CIB = "path missed", "problem confirmed", "listed:cib"

CIRCUMSTANCES = ("fencing", "fence-device", "unfencing", "sbd", "services")
PASSAGE = compile_lazily(rf"\[if-({'|'.join(CIRCUMSTANCES)})\](.*?)(?:\[else\](.*?))?\[end\]", re.DOTALL)


class Mark(NamedTuple):
    """A declared effect, with its place in the text of a step."""

    effect: str
    damage: str
    start: int
    log: str = ""
    risks: tuple[str, ...] = ()


class Risk(NamedTuple):
    """An entry of `risks.toml`, which describes the keys."""

    does: str
    source: str
    commands: Sequence[str] = ()
    general: str = ""
    caution: Mapping[str, str] = {}
    instead: Mapping[str, str] = {}


def list_marks(text: str) -> Iterator[Mark]:
    """Yield the marks of a step; raise PcmklogError for an unknown damage, risk or log."""
    for found in MARK.finditer(text) if "[" in text else ():
        if found[1] in ("changes", "interrupts") and found[2] and found[2] not in (HARMLESS, *load_damages()):
            yield Mark(found[1], ANY_DAMAGE, found.start(), risks=_read_risks(found[2]))
            continue
        effect = "reads" if found[1] == "asks" else found[1]
        if effect == "reads" and found[2] and found[2] not in load_damages():
            if found[2] not in LOGS:
                raise PcmklogError(f"The advice names the log {found[2]}, which is none of {', '.join(LOGS)}.")
            yield Mark(effect, ANY_DAMAGE, found.start(), found[2])
            continue
        if found[2] and found[2] not in load_damages() and found.groups() != ("changes", HARMLESS):
            raise PcmklogError(f"The advice names the damage {found[2]}, which is none of {', '.join(load_damages())}.")
        if effect:
            yield Mark(effect, found[2] or ANY_DAMAGE, found.start())


def begins_inquiry(text: str) -> bool:
    """Return whether a text begins with the mark `asks`."""
    found = MARK.match(text.lstrip())
    return found is not None and found[1] == "asks"


def _read_risks(declared: str) -> tuple[str, ...]:
    risks = tuple(declared.split())
    if unknown := [risk for risk in risks if risk not in load_risks()]:
        raise PcmklogError(f"The advice names the risk {unknown[0]}, which is none of {', '.join(load_risks())}.")
    return risks


def list_premises(text: str) -> list[str]:
    """Return the names of the premises of a step; raise PcmklogError for an unknown one."""
    names: list[str] = PREMISE.findall(text)
    if unknown := [name for name in names if name not in PREMISES]:
        raise PcmklogError(f"The advice names the premise {unknown[0]}, which is none of {', '.join(PREMISES)}.")
    return names


def list_command_risks(command: str) -> list[str]:
    """Return the risks of an entry in the table of commands."""
    return [name for name, risk in load_risks().items() if command in risk.commands]


def split_passages(text: str) -> Iterator[tuple[Mark | None, str]]:
    """Yield each mark with the text from there to the next; first what stands before all marks."""
    mark, start = None, 0
    for following in list_marks(text):
        yield mark, text[start : following.start]
        mark, start = following, following.start
    yield mark, text[start:]


def strip_marks(text: str) -> str:
    """Return a step without its marks."""
    if "[" not in text:
        return text
    worded = choose_passages(word_stated_goals(PREMISE.sub("", text)))
    return MARK.sub(lambda found: "" if found[1] else found[0], worded.replace(THEN, ""))


def word_stated_goals(text: str) -> str:
    """Return a step with the words for its marks `[goal]`; whatever the reader does for one can interrupt."""
    return STATED_GOAL.sub(_word_goal, text)


def _word_goal(goal: re.Match[str]) -> str:
    guide, aim = goal.groups()
    outline = load_guides().get(guide, {}).get("outline", "")
    return " ".join(filter(None, ("[interrupts] Make sure that", aim, outline, refer_to_guides([guide]))))


def refer_to_guides(names: Iterable[str | None]) -> str:
    """Return the sentence that points to some guides."""
    commands = [f"`pcmklog explain {name}`" for name in dict.fromkeys(names) if name]
    return f"See {' and '.join(commands)}." if commands else ""


def continue_sentence(opening: str, step: str) -> str:
    """Return a step behind the first words of a sentence.

    >>> continue_sentence("Before the next move,", "[changes] Raise the timeout.")
    '[changes] Before the next move, raise the timeout.'
    """
    if step.startswith(("@goal", "[goal")):
        return step
    mark = found[0] if (found := MARK.match(step)) and found[1] else ""
    text = step.removeprefix(mark)
    if passage := PASSAGE.match(text):  # the sentence begins either in that passage or after it
        circumstance, wording, alternative = passage.groups("")
        rest = text[passage.end() :]
        if not alternative and rest[:1].isalpha():
            kept, dropped = f"{wording[:1].lower()}{wording[1:]}{rest[0]}", rest[0].lower()
            return f"{mark}{opening} [if-{circumstance}]{kept}[else]{dropped}[end]{rest[1:]}"
    return f"{mark}{opening} {text[:1].lower()}{text[1:]}"


def choose_gravest(effects: Iterable[str]) -> str:
    """Return the gravest of some effects; empty if there is none."""
    return max(effects, key=EFFECTS.index, default="")


def guard_step(text: str, signs: Signs | None) -> str:
    """Return a step with a check before what can lose data, or in its place.

    `signs` is None for a manual page, which is about no cluster and withholds nothing.
    """
    text = word_stated_goals(text)
    for mark in reversed([mark for mark in list_marks(text) if mark.effect == LOSES_DATA]):
        damage, before = load_damages()[mark.damage], text[: mark.start]
        if signs is None or any(fnmatchcase(sign, wanted) for sign in signs() for wanted in damage["signs"]):
            text = before + _write_check("First confirm that", damage) + text[mark.start :]
        else:
            text = before + _write_check("Check whether", damage) + damage.get("otherwise", WITHHELD)
    return text


def write_plain_step(text: str, signs: Signs | None) -> str:
    """Return a guarded step without its marks, for a view that knows no cluster; each risk gets its general caution."""
    passages = []
    for mark, passage in split_passages(guard_step(text, signs)):
        cautions = [load_risks()[risk].general for risk in mark.risks] if mark else []
        passages.append(f"{CAUTION} {' '.join(filter(None, cautions))} {passage}" if any(cautions) else passage)
    return strip_marks("".join(passages))


def _write_check(opening: str, damage: Mapping[str, Any]) -> str:
    if "state" not in damage:
        return ""
    commands = "".join(f"\n   `{command}`" for command in damage.get("check", ()))
    return f"[asks] {opening} {damage['state']}" + (f":{commands}\n   " if commands else ". ")


def load_cautions() -> Mapping[str, Any]:
    """Return the sentences of cautions.toml."""
    return packaged.table("pcmklog.rules.advice", "cautions.toml")


@cache
def load_damages() -> Mapping[str, Any]:
    """Return the kinds of damage by name."""
    return packaged.table("pcmklog.rules.advice", "damages.toml")


@cache
def load_risks() -> Mapping[str, Risk]:
    """Return the risks that a step can declare, by name."""
    table = packaged.table("pcmklog.rules.advice", "risks.toml")
    return {name: read_record(Risk, entry, f"risks.toml, [{name}]") for name, entry in table.items()}


def choose_passages(text: str, is_possible: Callable[[str], bool] | None = None) -> str:
    """Return a text with the passages whose circumstance is possible, and with the alternatives of the others."""

    def choose(passage: re.Match[str]) -> str:
        circumstance, wording, alternative = passage.groups("")
        return wording if is_possible is None or is_possible(circumstance) else alternative

    return PASSAGE.sub(choose, text) if "[if-" in text else text
