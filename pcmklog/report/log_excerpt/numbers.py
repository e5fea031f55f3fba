"""Say what the numbers in quoted lines mean."""

from collections.abc import Iterable

from pcmklog.parsers.result_codes import decode_bare_numbers

MAX_NUMBERS = 2


def describe_numbers(texts: Iterable[str]) -> str:
    """Return a sentence for each number that these lines do not spell out.

    >>> describe_numbers(["Action 4 (db_monitor_5000) on n1 failed (target: 0 vs. rc: 9): Error"])
    'OCF status 9 means: failed as promoted (master).'
    """
    numbers = [*dict.fromkeys(one for text in texts for one in decode_bare_numbers(text))][:MAX_NUMBERS]
    return " ".join(f"{_name_family(one.family)} {one.number} means: {one.meaning}." for one in numbers)


def _name_family(family: str) -> str:
    """Return the noun before a number.  A shell reports a fatal signal as an exit status above 128."""
    return "Exit status" if family.startswith("signal (") else family
