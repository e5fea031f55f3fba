"""Compare the names of parameters, and recognise the misspelt name of a secret."""

from __future__ import annotations

from functools import lru_cache

SECRET_NAMES = {
    **dict.fromkeys(("password", "monpassword", "passphrase", "erlangcookie", "hexadecimalkg"), 2),
    **dict.fromkeys(("passwd", "testpass", "secret", "secretkey", "accesskey", "apikey", "token", "apitoken"), 1),
    **dict.fromkeys(("community", "requirepass", "masterauth", "primaryauth"), 1),
}
"""How the secret parameters of agents and the secret directives of Redis end, with the edits that a typo may have."""
OTHER_WORDS = frozenset(("passed", "passport", "taken", "tokens", "woken"))


@lru_cache(1 << 12)
def is_misspelt_secret(name: str) -> bool:
    """Return whether a name ends nearly, but not exactly, like that of a secret.

    >>> [*map(is_misspelt_secret, ("replication_paswd", "acess-key", "token", "secure"))]
    [True, True, False, False]
    """
    parts = name.lower().replace("-", "_").rsplit("_", 2)
    endings = {parts[-1], "".join(parts[-2:])}
    is_word = parts[-1] in OTHER_WORDS or not endings.isdisjoint(SECRET_NAMES)
    return not is_word and any(map(_is_near_secret, endings))


@lru_cache(1 << 12)
def _is_near_secret(ending: str) -> bool:
    letters = {*ending}
    return any(
        count_edits(ending, secret) <= allowed
        for secret, allowed in SECRET_NAMES.items()
        if abs(len(ending) - len(secret)) <= allowed and len(letters.difference(secret)) <= allowed
    )


def count_edits(first: str, second: str) -> int:
    """Return how many letters have to be added, removed, replaced or swapped with their neighbour."""
    rows: list[list[int]] = [list(range(len(second) + 1))]
    for down, letter in enumerate(first, 1):
        row = [down]
        for across, other in enumerate(second, 1):
            edits = min(rows[-1][across] + 1, row[-1] + 1, rows[-1][across - 1] + (letter != other))
            if down > 1 and across > 1 and (letter, other) == (second[across - 2], first[down - 2]):
                edits = min(edits, rows[-2][across - 2] + 1)
            row.append(edits)
        rows.append(row)
    return rows[-1][-1]
