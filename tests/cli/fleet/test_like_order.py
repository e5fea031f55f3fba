"""Of equally like incidents, `fleet like` shows the one with notes."""

from contextlib import closing
from copy import deepcopy

import pytest

from pcmklog.cli.fleet.archive import Archive
from pcmklog.cli.fleet.causes import build_tables_and_report
from pcmklog.cli.fleet.like import find_similar_incidents, format_similar_incidents
from pcmklog.cli.fleet.rows import add_bundle_id
from pcmklog.pipeline import examine
from pcmklog.query.notes.parse import parse_notes
from tests.support.shop import FAILED, write_shop


@pytest.fixture(scope="module")
def twice(tmp_path_factory):
    again = [(at + 1500, node, text) for at, node, text in FAILED]
    done = examine([write_shop(tmp_path_factory.mktemp("twice"), *FAILED, *again)])
    with closing(done.store):
        assert len(done.incidents) == 2
        yield done


@pytest.mark.slow
@pytest.mark.parametrize("noted", ["i1", "i2"])
def test_of_equally_like_incidents_the_one_with_notes_is_shown(twice, noted, tmp_path):
    plain = build_tables_and_report(twice)[0]
    archive = Archive.made(tmp_path)
    with_notes = build_tables_and_report(twice._replace(notes=parse_notes(f"## {noted}\nCause: The disk was full.\n")))[
        0
    ]
    for name, tables in (("a", deepcopy(plain)), ("b", with_notes)):
        tables["bundles"][0]["name"] = name
        archive.add(add_bundle_id(name, tables), "2026-12")
    given = add_bundle_id("given", plain)
    found = find_similar_incidents(archive, given, "given")
    assert [(one.bundle, one.incident) for one in found] == [("b", noted), ("a", "i1")]
    assert "The disk was full." in format_similar_incidents(given, "i1", found, 100)


@pytest.mark.slow
@pytest.mark.parametrize(("notes", "is_shared"), [("", False), ("Rejected: The disk was not full.", True)])
def test_a_different_cause_outweighs_the_same_error_unless_it_was_rejected(twice, tmp_path, notes, is_shared):
    given = build_tables_and_report(twice)[0]
    stored = build_tables_and_report(twice._replace(notes=parse_notes(f"## i1\n{notes}\n")))[0]
    for tables, reason in ((given, "no permission"), (stored, "no space")):
        for incident in tables["incidents"]:
            incident["reason"] = reason
        for finding in tables["findings"]:
            finding["title"] = "the store refused to open its journal"
    archive = Archive.made(tmp_path)
    archive.add(add_bundle_id("stored", stored), "2026-12")
    given = add_bundle_id("given", given)
    (found,) = find_similar_incidents(archive, given, "given", error="the store refused to open its journal")
    assert ("the error text" in found.common) == is_shared
