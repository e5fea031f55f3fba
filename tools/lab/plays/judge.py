"""Tells whether each record that a copy held at the end of a play is now in the primary or in a backup."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from itertools import groupby

from tools.lab.machine import LabError
from tools.lab.node import Node
from tools.lab.plays.pair import Pair
from tools.lab.plays.records import read_backup, read_copy

PASSED = "PASSED: each record is in the primary or in a backup."
Sources = Mapping[str, Callable[[], set[int]]]  # what reads the records of each place


class Judge:
    """Notes the records of both copies when it is made."""

    def __init__(self, pair: Pair) -> None:
        self._pair, self._nodes = pair, (pair.first, pair.second)
        self.held = {node.name: read_copy(pair, node) for node in self._nodes}

    def give_verdict(self, backups: Sequence[str]) -> str:
        """Return what each place has, and the verdict as the last line. A backup is NODE:PATH."""
        pair, primary = self._pair, self._find_primary()
        kept = {f"the primary {primary.name}": partial(read_copy, pair, primary)} if primary else {}
        kept |= {f"the backup {backup}": partial(read_backup, pair, backup) for backup in backups}
        others = {f"the copy on {one.name}": partial(read_copy, pair, one) for one in self._nodes if one is not primary}
        remarks = [] if primary else ["There is no single primary, so only backups count."]
        return "\n".join([*remarks, *compare_records(self.held, kept, others)])

    def _find_primary(self) -> Node | None:
        """Return the only primary; of two, the one that has the address of the service."""
        found = [node for node in self._nodes if node.pid and self._pair.is_primary(node)]
        if len(found) > 1:
            found = [node for node in found if node.run(f"ip -o address show to {self._pair.address}")]
        return found[0] if len(found) == 1 else None


def compare_records(held: Mapping[str, set[int]], kept: Sources, others: Sources) -> Iterator[str]:
    """Yield the lines of a verdict. `others` do not count; they show whether what is missing could still be saved."""
    missing: set[int] = set().union(*held.values())
    for name, records in held.items():
        yield f"{name} held {describe_records(records)}"
    for place, read in kept.items():
        records, text = read_source(read)
        missing -= records
        yield f"{place} has {text}"
    if not missing:
        yield PASSED
        return
    for place, read in others.items():
        yield f"{place}, which does not count, has {read_source(read)[1]}"
    yield f"FAILED: the primary and the backups lack {describe_records(missing)}."


def read_source(read: Callable[[], set[int]]) -> tuple[set[int], str]:
    """Return the records of a place and their description; or none, and why they cannot be read."""
    try:
        records = read()
    except LabError as error:
        return set(), f"nothing readable. {error}"
    return records, describe_records(records)


def describe_records(records: set[int]) -> str:
    """Return a text such as `4 records (1-3, 7)`."""
    groups = groupby(enumerate(sorted(records)), lambda entry: entry[1] - entry[0])
    runs = [[number for _, number in group] for _, group in groups]
    ranges = ", ".join(f"{run[0]}-{run[-1]}" if run[1:] else str(run[0]) for run in runs)
    return f"{len(records)} record{'s' * (len(records) > 1)} ({ranges})" if records else "no records"
