"""Messages that people shortened, masked or typed again are recognised, and nothing is made up."""

import pytest

from pcmklog.analyze import load_messages
from pcmklog.ingest.recovery.edited import EditedMessageMatcher
from pcmklog.ingest.scanner.headers import Head
from tests.support.few_lines import titles

EDITED = EditedMessageMatcher(load_messages().templates)


@pytest.mark.parametrize(
    ("daemon", "text", "kind", "values"),
    [
        ("pengine", "Forcing db away from elm-2 after 3 failures", "resource.banned", "db elm-2 3"),
        ("stonith-ng", "Operation 'off' targeting elm by oak: OK", "fencing.succeeded", "off elm oak"),
        ("lrmd", "db_stop_0 process (PID xxxx) timed out", "process.timed_out", "db_stop_0"),
        ("heartbeat", "Node *elm* Is Dead", "heartbeat.node_dead", "elm"),
        ("pve-ha-crm", "node 'elm': state changed from 'gone' to 'online'", "ha.node_state", "elm gone online"),
        ("corosync", "This node is within the non-primary component and wi>", "quorum.lost", ""),
        ("pengine", "Resource start-up disabled since no STONI...ed", "scheduler.no_fencing", ""),
    ],
)
def test_an_edited_message_keeps_its_kind_and_the_fields_that_are_left(daemon, text, kind, values):
    template, _, fields = EDITED.find(Head(daemon=daemon), [text])
    assert (template.kind, [*fields.values()]) == (kind, values.split())


@pytest.mark.parametrize(
    ("daemon", "text"),
    [
        ("stonith-ng", "Operation 'off' targeting elm by oak"),
        ("crmd", "Result of start operation for db on elm"),
        ("corosync", "This node is within the"),
        ("heartbeat", "node elm is not dead"),
        ("pengine", "Unexpected result (error) was recorded for start of db on el..."),
        ("sshd", "Forcing db away from elm after 3 failures"),
    ],
)
def test_without_its_outcome_its_node_or_its_daemon_it_is_no_message(daemon, text):
    assert EDITED.find(Head(daemon=daemon), [text]) is None


def test_rules_read_edited_messages(tmp_path):
    failed = "pengine[7]: warning: Unexpected result (error) was recorded for start of db on web-2"
    found = titles(tmp_path, failed, "pengine[7]: notice: On loss of CCM Quorum: Ignore")
    assert found == {"RSC802": "db could not be started on web-2 at or before 10:00:05."}


def test_the_word_error_inside_a_message_does_not_hide_it(tmp_path):
    line = "pvescheduler[7]: jobs: cfs-lock 'file-jobs_cfg' error: got lock request timeout"
    (title,) = titles(tmp_path, line).values()
    assert "error: got lock request timeout" in title
