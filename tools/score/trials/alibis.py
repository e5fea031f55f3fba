"""Finds the proof that a statement blames something innocent."""

import re
from enum import StrEnum

from tools.score.trials.episodes import Act, Episode
from tools.score.trials.record import Record
from tools.score.trials.statements import Statement

COMMAND = re.compile(r"(?:(?<!still) ran|began a task with the command|[Ii]n the history of \S+): (.+)")
TASK = re.compile(r"(?:applied|called the module) \S+:")
CHANGE = re.compile(r"\b(?:changed|edited|added|written|replaced)\b")
NEAR_S = 1.5  # a history and a file have whole seconds


class Alibi(StrEnum):
    """What an innocent thing was."""

    DECOY = "a decoy"
    REPAIR = "the repair"
    OLD_HISTORY = "the old history"
    SITE = "the life of the site"
    OTHER_EPISODE = "another episode"


def find_alibi(record: Record, episode: Episode, began: float, said: Statement) -> Alibi | None:
    """Return why a statement cannot explain an incident that `began` in an episode; None if in doubt."""
    command = found[1] if (found := COMMAND.search(said.text)) else ""
    is_act = bool(command or TASK.search(said.text))
    if said.at is not None and (other := record.find_episode(said.at)) and other is not episode:
        if _is_named(other, said) and said.at < other.whole:
            return Alibi.OTHER_EPISODE
        if (is_act or CHANGE.search(said.text)) and _select_running(other.acts, said):
            return Alibi.OTHER_EPISODE
        return Alibi.SITE if is_act else None  # a standing condition may have any date
    same = [act for act in episode.acts if _is_same_command(command, act.command)]
    if same and (said.at is None or episode.span.has(said.at)):
        return _excuse_acts(_select_running(same, said) or same, began)
    if (is_act or CHANGE.search(said.text)) and (running := _select_running(episode.acts, said)):
        return _excuse_acts(running, began) if is_act or not _is_named(episode, said) else None
    return _excuse_stranger(record, episode, said, command) if is_act else None


def _excuse_acts(acts: list[Act], began: float) -> Alibi | None:
    """Return the alibi of acts of the episode.  A repair can cause an incident that begins after it."""
    if all(act.role == "decoy" for act in acts):
        return Alibi.DECOY
    is_repair = all(not act.is_guilty and act.span.since > began + NEAR_S for act in acts)
    return Alibi.REPAIR if is_repair else None


def _excuse_stranger(record: Record, episode: Episode, said: Statement, command: str) -> Alibi | None:
    """Return the alibi of a command that is no act of the episode.  An injected job may have run it."""
    if said.at is None or not episode.span.has(said.at):
        if any(_is_same_command(command, old) for old in record.old_history):
            return Alibi.OLD_HISTORY
        if any(_is_same_command(command, act.command) for one in record.episodes for act in one.acts):
            return Alibi.OTHER_EPISODE
    return None if _is_named(episode, said) else Alibi.SITE


def _is_named(episode: Episode, said: Statement) -> bool:
    return any(fault.is_named_in(said.text) for fault in episode.faults)


def _select_running(acts: list[Act], said: Statement) -> list[Act]:
    return [act for act in acts if said.at is not None and act.span.widen(NEAR_S).has(said.at)]


def _is_same_command(quoted: str, command: str) -> bool:
    """Return whether the words of one are a part of the other: a log adds a shell, and a report takes lists apart."""
    short, long = sorted((" ".join(re.findall(r"[\w-]+", text)) for text in (quoted, command)), key=len)
    return bool(short) and f" {short} " in f" {long} "
