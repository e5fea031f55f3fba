"""Compare the names of parameters."""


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
