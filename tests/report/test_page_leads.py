"""The leads of the page: a line without a time does not push aside what happened just before the incident."""

import pytest

from pcmklog.incidents.comparisons.lead import FileWritten, Lead, Relation
from pcmklog.model import Line
from pcmklog.query.page.pane import arrange_changes
from pcmklog.state.host.peers.peer_files import OWN_FILE


def make_lead(line, at=None, relation="topic"):
    return Lead(FileWritten("/etc/x"), 9.0 - line, at, "n1", Line(1, line), relations=(Relation(relation, "x"),))


def list_lines(leads):
    return [lead.proof.line for lead in leads]


def test_an_undated_change_follows_the_dated_ones_unless_it_names_what_failed():
    leads = [make_lead(1), make_lead(2, relation="failed"), make_lead(3, at=100.0)]
    assert list_lines(arrange_changes(leads, own=set(), foreign=set())) == [2, 3, 1]


def test_an_undated_change_that_caused_another_incident_is_left_out():
    leads = [make_lead(1), make_lead(2), make_lead(3, at=100.0)]
    every = {lead.proof for lead in leads}
    assert list_lines(arrange_changes(leads, own={Line(1, 2)}, foreign=every)) == [2, 3]


@pytest.mark.parametrize(("path", "is_own"), [("/etc/.updated", True), ("/etc/app.updated", False)])
def test_the_update_stamp_of_systemd_is_expected_to_differ_between_nodes(path, is_own):
    assert bool(OWN_FILE.search(path)) == is_own
