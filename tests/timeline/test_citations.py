"""Every name and value in the sentence of an entry is in a line that the entry cites."""

import pytest

from pcmklog.analyze import load
from pcmklog.report.narrative.entries import list_own_places, write_entry_lines
from pcmklog.report.notes.timeline_edits import list_event_keys
from pcmklog.store import Store
from pcmklog.timeline.build import read_timeline
from pcmklog.timeline.selection import FoldedEntry
from tests.support.citations import list_unsupported_values
from tests.support.paths import SAMPLES
from tests.support.reports import examine_once
from tests.support.shop import LOST, QUIET, write_shop
from tests.support.timelines import systemd

SETTING = "/cib/configuration/resources/group[@id='shop']"


def load_shop(folder, *lines):
    store = Store()
    load([write_shop(folder, *lines)], store)
    return store


def find_last_entry(store, kind):
    """Return the last entry of a kind, and the texts of its supporting lines."""
    entry = [entry for entry in read_timeline(store) if entry.kind == kind][-1]
    return entry, [lines[0].text for lines in store.evidences(entry.support)]


def log_change_by_peer(at, epoch, *differences):
    """Return the lines in which n2 logs a change that was made on n1."""
    done = f"Completed cib_apply_diff operation for section 'all': OK (rc=0, origin=n1/cibadmin/2, version=0.{epoch}.0)"
    texts = (f"Diff: +++ 0.{epoch}.0 (null)", *differences, done)
    return [(at, "n2", f"pacemaker-based[60]:  info: {text}") for text in texts]


@pytest.mark.parametrize(
    "sample",
    [
        "bundles/plugin-v0-with-v1.tar.bz2",
        "bundles/corosync2-stopped-under-pacemaker.tar.gz",
        "bundles/corosync3-killed-and-fenced.tar.gz",
        "ordering/late-database.tar.xz",
    ],
)
def test_the_values_of_each_entry_are_in_its_lines(sample):
    store = examine_once(SAMPLES / sample).store
    assert read_timeline(store)
    assert [*list_unsupported_values(store)] == []


def test_a_change_cites_its_old_value_and_its_origin_but_keeps_its_key(tmp_path):
    added = (
        f'++ {SETTING}:  <meta_attributes id="meta"/>',
        '++   <nvpair id="role" name="target-role" value="Stopped"/>',
    )
    changed = f"+  {SETTING}/meta_attributes[@id='meta']/nvpair[@id='role']:  @value=Started"
    store = load_shop(tmp_path, *log_change_by_peer(100, 2, *added), *log_change_by_peer(200, 3, changed))
    entry, (_, old, origin) = find_last_entry(store, "cib-changed")
    assert 'value="Stopped"' in old
    assert "origin=n1/" in origin
    assert [*list_unsupported_values(store)] == []

    row, bare = write_entry_lines(store, [FoldedEntry(entry), FoldedEntry(entry._replace(support=()))])
    assert len(row["further_lines"]) == 2
    assert list_own_places(row) == [bare["line"]]
    assert list_event_keys([row]) == list_event_keys([bare])


def test_the_line_with_an_old_password_is_not_cited(tmp_path):
    path = f"{SETTING}/primitive[@id='db']/instance_attributes[@id='db-params']"
    added = f'++ {path}:  <nvpair id="db-params-password" name="password" value="hunter2"/>'
    changed = f"+  {path}/nvpair[@id='db-params-password']:  @value=hunter3"
    store = load_shop(tmp_path, *log_change_by_peer(100, 2, added), *log_change_by_peer(200, 3, changed))
    _, (origin,) = find_last_entry(store, "cib-changed")
    assert "origin=n1/" in origin


def test_a_kill_that_systemd_reports_cites_a_line_with_the_pid(tmp_path):
    store = load_shop(tmp_path, systemd(100, "n1", "corosync.service: Main process exited, code=killed, status=9/KILL"))
    entry, (line,) = find_last_entry(store, "daemon-killed")
    assert f"corosync[{entry.details.pid}]" in line


def test_an_outage_on_a_lost_node_is_inferred_from_the_start_there(tmp_path):
    entry, (start, definition) = find_last_entry(load_shop(tmp_path, *QUIET, *LOST), "service-down")
    assert entry.is_inferred
    assert "Result of start operation for" in start
    assert " on n1" in start
    assert '<group id="shop">' in definition
