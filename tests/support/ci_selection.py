"""The tests of CI, which pytest runs with `--ci-selection`.

The selection is stored as the list of the tests that it omits.  A new or renamed test therefore runs in CI until
`make select-tests` has measured it.
"""

import re
import tomllib
from pathlib import Path
from typing import NamedTuple

import pytest

SELECTION_FILE = Path("tests/ci_selection.toml")
"""Relative to pytest's root directory."""
REQUIRED = (
    # Secrets
    "tests/report/privacy/",
    "tests/state/config/test_secret_values.py",
    # Harmful advice
    "tests/rules/advice/",
    "tests/e2e/test_advice_simulated.py",
    "tests/e2e/test_plans_of_samples.py",
    "tests/incidents/test_hazard_samples.py",
    "tests/incidents/test_precautions.py",
    # Stored data of every release
    "tests/cli/fleet/test_kept_notes.py",
    "tests/database/test_upgrade.py",
    "tests/e2e/test_releases.py::test_a_fleet_archive_answers",
    "tests/e2e/test_releases.py::test_a_map_gives_the_same",
    "tests/e2e/test_releases.py::test_a_watch_",
    "tests/e2e/test_releases.py::test_the_documented_tables_answer",
    "tests/e2e/test_stored_files.py",
    # The installation, which `make lowest` also tries
    "tests/test_offline.py",
    "tests/test_public_names.py",
    # The main browser tests
    "tests/report/browser/test_chart.py::test_a_bar_and_a_mark_open_their_lines",
    "tests/report/browser/test_layout.py::test_the_first_screen_has_the_headline",
    "tests/report/browser/test_log.py::test_the_log_opens_at_the_incident",
    "tests/report/browser/test_notes_editor.py",
    "tests/report/browser/test_page.py::test_hostile_lines_change_nothing",
    "tests/report/browser/test_pane.py::test_a_picked_line_has_its_meaning",
    "tests/report/browser/test_same_as_notes.py::test_random_edits_give_the_same_text_everywhere[chromium-ordering",
    # The samples of the rules, whose patterns are data that the coverage of lines cannot see
    "tests/rules/test_rules.py::test_finds_the_bad_sample",
    "tests/rules/test_rules.py::test_passes_the_good_and_the_innocent_sample",
    # The checks of `make lint`
    "tests/lint/",
)
"""The beginnings of the node IDs of the tests that CI runs whatever they cost."""
ABOUT_SECRETS = re.compile(r"::test_\w*(secret|password)")
"""Tests of secrets are also in the files on other subjects, and CI runs these too."""
TOOLS_OUTSIDE_CI = frozenset({"firefox", "qemu-x86_64"})


class Selection(NamedTuple):
    """The content of `SELECTION_FILE`."""

    max_analyses: int
    omitted: dict[str, list[str]]
    """For each file, the test functions and the single cases that CI omits."""

    def has(self, item: pytest.Item) -> bool:
        """Return whether CI runs a test."""
        if is_outside_ci(item):
            return False
        if is_required(item):
            return True
        file, _, case = item.nodeid.partition("::")
        return {case, drop_parameters(case)}.isdisjoint(self.omitted.get(file, ()))


def load_selection(root: Path) -> Selection:
    return Selection(**tomllib.loads((root / SELECTION_FILE).read_text("utf-8")))


def is_outside_ci(item: pytest.Item) -> bool:
    """Return whether a test needs Firefox, an emulated processor, or the corpus, which can change without a commit."""
    tools = {tool for marker in item.iter_markers("needs") for tool in marker.args}
    return item.get_closest_marker("corpus") is not None or not tools.isdisjoint(TOOLS_OUTSIDE_CI)


def is_required(item: pytest.Item) -> bool:
    """Return whether CI runs a test whatever it costs."""
    is_in_make_test = item.get_closest_marker("quick") is not None
    return is_in_make_test or item.nodeid.startswith(REQUIRED) or ABOUT_SECRETS.search(item.nodeid) is not None


def drop_parameters(name: str) -> str:
    return name.partition("[")[0]
