"""Choose the tests that give the most within a number of seconds."""

import heapq
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable

from tests.support.ci_selection import drop_parameters
from tools.select_tests.records import Lines, Measurement

FREE_S = 0.05
"""A test that adds no more than this to the chosen ones is always worth its time."""
SHARE_FOR_LINES = 0.03
"""The share of the time that is kept for the lines which the quick test functions do not reach."""


class Choice:
    """A growing set of tests with its time and its lines.  The work that its tests share is paid for once."""

    def __init__(self, measurement: Measurement) -> None:
        self.tests: set[str] = set()
        self.seconds = 0.0
        self.lines: Lines = 0
        self.measurement = measurement
        self._functions: set[str] = set()
        self._paid: set[str] = set()

    def add(self, test: str) -> set[str]:
        """Add a test, and return the work that had not been paid for yet."""
        unpaid = self.measurement.needs[test] - self._paid
        self.seconds += self.price(test)
        self.lines |= self.measurement.lines[test]
        self.tests.add(test)
        self._functions.add(drop_parameters(test))
        self._paid |= unpaid
        return unpaid

    def price(self, test: str) -> float:
        """Return the seconds that a test would add."""
        return sum(self.measurement.seconds[name] for name in self.measurement.needs[test] - self._paid)

    def count_new_lines(self, test: str) -> int:
        """Return how many lines a test would add."""
        return (self.measurement.lines[test] & ~self.lines).bit_count()

    def lacks_function(self, test: str) -> bool:
        """Return whether no other case of the same test function has been chosen."""
        return drop_parameters(test) not in self._functions


def choose_tests(
    measurement: Measurement, required: Iterable[str], candidates: Collection[str], seconds: float
) -> Choice:
    """Return the required tests, one case of the quickest functions, and then the most lines per second."""
    choice = Choice(measurement)
    for test in required:
        choice.add(test)
    _add_free(choice, candidates)
    # A line can run without being checked, and lines say nothing about patterns and other data.  Each test function
    # asserts something that the others do not, so functions come first.
    _add_best(choice, candidates, choice.lacks_function, seconds * (1 - SHARE_FOR_LINES))
    _add_best(choice, candidates, choice.count_new_lines, seconds)
    _add_free(choice, candidates)
    return choice


def _add_free(choice: Choice, candidates: Iterable[str]) -> None:
    for test in sorted({*candidates} - choice.tests):
        if choice.price(test) <= FREE_S:
            choice.add(test)


def _add_best(choice: Choice, candidates: Collection[str], value: Callable[[str], int], seconds: float) -> None:
    """Add the test with the highest value per second, until no test with a value fits into the time any more."""

    def rank(test: str) -> tuple[float, str]:
        return -value(test) / max(choice.price(test), FREE_S), test

    users = defaultdict(list)
    for test in candidates:
        for name in choice.measurement.needs[test]:
            users[name].append(test)
    queue = sorted(map(rank, candidates))
    while queue:
        queued = heapq.heappop(queue)
        _, test = queued
        if test in choice.tests or not value(test) or choice.seconds + choice.price(test) > seconds:
            continue
        if rank(test) > queued:  # the tests that were added meanwhile have taken some of its value
            heapq.heappush(queue, rank(test))
            continue
        for cheaper in {user for name in choice.add(test) for user in users[name]}:
            heapq.heappush(queue, rank(cheaper))
