"""The parts of a play that need no root: its cluster, the names of backups, and the verdict."""

from pathlib import PurePath

import pytest

from tools.lab.machine import LabError
from tools.lab.plays.driver import PLAYS
from tools.lab.plays.judge import PASSED, compare_records, describe_records
from tools.lab.plays.records import parse_backup
from tools.lab.trial.plan import CHOICES

HELD = {"ash": {1, 2, 3, 4}, "elm": {1, 2, 6}}
PRIMARY = {"the primary": lambda: {1, 2, 6}}


@pytest.mark.parametrize("play", PLAYS.values(), ids=PLAYS)
def test_a_play_has_a_known_mode_and_no_life_of_a_site(play):
    assert play.mode in CHOICES["database"][play.database]["modes"]
    assert play.build_setup().site_seed is None


def test_the_primary_and_the_backups_count_together():
    *_, verdict = compare_records(HELD, {**PRIMARY, "one": lambda: {3}, "another": lambda: {4}}, {})
    assert verdict == PASSED


def test_a_copy_that_is_not_the_primary_is_shown_but_does_not_count():
    *_, other, verdict = compare_records(HELD, PRIMARY, {"ash": lambda: HELD["ash"]})
    assert other == "ash, which does not count, has 4 records (1-4)"
    assert verdict == "FAILED: the primary and the backups lack 2 records (3-4)."


def test_a_backup_that_cannot_be_restored_saves_nothing():
    def refuse():
        raise LabError("It is cut short.")

    *_, backup, verdict = compare_records(HELD, {**PRIMARY, "the backup": refuse}, {})
    assert backup == "the backup has nothing readable. It is cut short."
    assert verdict.startswith("FAILED")


@pytest.mark.parametrize(
    ("records", "text"), [(set(), "no records"), ({5}, "1 record (5)"), ({7, 1, 2, 3}, "4 records (1-3, 7)")]
)
def test_records_are_described_as_ranges(records, text):
    assert describe_records(records) == text


def test_the_path_of_a_backup_may_have_a_colon():
    assert parse_backup("ash:/var/backups/10:15.rdb") == ("ash", PurePath("var/backups/10:15.rdb"))


@pytest.mark.parametrize("backup", ["ash", "/var/backups/a", "ash:/srv/db/redis", "ash:/var/backups/../../srv/db"])
def test_a_backup_lies_in_a_folder_for_backups(backup):
    with pytest.raises(LabError, match="NODE:PATH"):
        parse_backup(backup)
