"""What people write behind a bundle in plain words: names, `around f1`, `since 10:00 until 10:05`."""

import re
from collections.abc import Collection, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any, NoReturn

from pcmklog.cli.options import IncidentRangeOptions, TimeRangeOptions
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.query.incident_names import INCIDENT_ID, choose_moment

TIMES = {"around": "around", "at": "around", "since": "since", "from": "since", "until": "until", "to": "until"}
TIMES |= {"within": "within"}
"""Words with a time behind them, and the options that they stand for."""
AT = compile_lazily(r"f\d+|\d{1,2}:\d\d(?::\d\d(?:\.\d+)?)?", re.IGNORECASE)
"""A finding or a time of day, which needs no word before it."""
NOUNS = frozenset(("about", "diff", "host", "log", "node", "of", "resource", "show"))
"""Words that other tools want before a name; here it speaks for itself."""
EXTENSION = r"\.(?:t?[gxb]z2?|tar|zip|7z|log|txt|db|duckdb|zst)$"
FILE = compile_lazily(f"/|{EXTENSION}")
PATH_ON_NODE = compile_lazily(f"(?!.*{EXTENSION})/.+")
"""A mount point or device such as `/srv/erp`, which is a name to search for unless this machine has it."""
OTHERS = {
    "whois BUNDLE NAME": "about describe node resource rsc who",
    "evidence BUNDLE": "changes digest leads",
    "sequences BUNDLE": "boots critical-chain list-boots reboots shutdowns startups",
    "transition BUNDLE": "latest peinputs scheduler transitions",
    "transition BUNDLE 10 12": "diff wdiff",
    "timeline BUNDLE": "events history status when",
    "lines BUNDLE NAME": "cat ctx find grep journal less log logs search tail",
    "show BUNDLE config": "cib config configuration configure constraint",
    "sql BUNDLE": "db queries query select",
    "BUNDLE": "info open report run scan summary",
    "BUNDLE --database FILE": "save session",
    "BUNDLE --format postmortem": "post-mortem postmortem rca",
}
"""What other tools call commands that are here too."""
ZONE_SYNONYMS = frozenset(("--time-zone", "--timezone", "--utc", "--zone"))
ZONE_OPTIONS = {"display-tz": "the time zone of the output", "tz": "the time zone of log timestamps that have none"}


def split_arguments(words: Sequence[str | Path], names: re.Pattern[str] | None = None) -> tuple[list[Path], list[str]]:
    """Split positional arguments into bundle paths and other words; the paths may come first or last.

    What looks like a file is one, and missing, unless it is one of `names`.

    >>> split_arguments(["/dev/null", "vip", "around", "f1"])
    ([PosixPath('/dev/null')], ['vip', 'around', 'f1'])
    """
    said = [str(word) for word in words]
    if not _is_there(said[0]) and any(map(_is_there, said[1:])):
        said.sort(key=_is_there, reverse=True)
    known = names or re.compile("(?!)")
    words_begin = (
        n
        for n, word in enumerate(said)
        if n and not _is_there(word) and (known.fullmatch(word) or not FILE.search(word))
    )
    at = next(words_begin, len(said))
    return [Path(word) for word in said[:at]], said[at:]


def _is_there(word: str) -> bool:
    try:
        return word == "-" or Path(word).exists()
    except OSError, ValueError:
        return False


def parse_arguments[Range: TimeRangeOptions](
    words: Sequence[str | Path], chosen: Range, *, takes_names: bool = False, takes_findings: bool = False
) -> tuple[list[Path], Range, list[str]]:
    """Parse positional arguments into bundle paths, options with times such as `around f1`, and names.

    For a command that `takes_names`, a bare `i1` stays among these: only the bundle shows whether it is a node.
    For a command that `takes_findings`, a bare `f1` is a name too, and not the time of that finding.
    """
    bundles, rest = split_arguments(words, PATH_ON_NODE if takes_names else None)
    names: list[str] = []
    times: dict[str, list[str]] = {}
    into = names
    for word in rest:
        if option := TIMES.get(word.lower()):
            into = times.setdefault(option, [])
        else:
            into.append(word)
    names = _drop_nouns(names, may_be_name=takes_names)
    if names and not times and _is_moment(names[0], takes_findings=takes_findings):
        times["around"] = [names.pop(0)]
    for option, said in times.items():
        if not said:
            raise PcmklogError(f"There is no time behind `{option}`: write `{option} 10:56` or `{option} f1`.")
    changes: dict[str, Any] = {option: " ".join(said) for option, said in times.items()}
    ids = [] if takes_names else [name for name in names if INCIDENT_ID.fullmatch(name)]
    if isinstance(chosen, IncidentRangeOptions) and chosen.incident:
        ids.append(chosen.incident)
        changes["incident"] = None
    changes["around"] = choose_moment(*ids, changes.get("around", chosen.around))
    return bundles, replace(chosen, **changes), [name for name in names if name not in ids]


def split_moment(words: Sequence[str], *options: str | None, begin: int = 0) -> tuple[list[str], str | None]:
    """Split words such as `vip at 14:05` or `vip i1` into the names and the time, which `options` may give instead.

    The words before `begin` are names.

    >>> split_moment(["vip", "at", "1", "min", "before", "i1"])
    (['vip'], '1 min before i1')
    """
    for place, word in enumerate(words[begin:], begin):
        if TIMES.get(word) == "around":
            time = " ".join(later for later in words[place:] if TIMES.get(later) != "around")
            if not time:
                raise PcmklogError(f"There is no time behind `{word}`: write `{word} 10:56` or `{word} f1`.")
            return [*words[:place]], choose_moment(time, *options)
        if AT.fullmatch(word) or (0 < place == len(words) - 1 and INCIDENT_ID.fullmatch(word)):
            return [*words[:place]], choose_moment(" ".join(words[place:]), *options)
    return [*words], choose_moment(*options)


def _drop_nouns(words: list[str], *, may_be_name: bool) -> list[str]:
    """Return the words without those that only introduce a name.  Without any name, such a word may be one itself."""
    names = [word for word in words if word.lower() not in NOUNS]
    return words[-1:] if may_be_name and not names else names


def _is_moment(word: str, *, takes_findings: bool) -> bool:
    """Return whether a word is a time of day, or a finding that stands for its time."""
    is_finding = word.lower().startswith("f")
    return AT.fullmatch(word) is not None and not (is_finding and takes_findings)


def raise_no_match(names: Sequence[str], remark: str = "") -> NoReturn:
    """Raise the PcmklogError that says that nothing in the selection mentions the names."""
    message = f"The selection does not mention {' or '.join(names)}. `pcmklog whois` finds similar names. {remark}"
    raise PcmklogError(message.rstrip())


def suggest_command(word: str) -> str:
    """Return the pcmklog command that corresponds to a command of another tool, or ""."""
    return next((f"pcmklog {ours}" for ours, theirs in OTHERS.items() if word.lower() in theirs.split()), "")


def suggest_options(unknown: str, available: Collection[str]) -> str:
    """Return sentences on the options that serve the purpose of an unknown one; `available` has their long names."""
    if unknown.lower() not in ZONE_SYNONYMS:
        return ""
    return " ".join(f"Use --{name} to set {purpose}." for name, purpose in ZONE_OPTIONS.items() if name in available)
