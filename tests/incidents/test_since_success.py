"""The changes since the last success: their bounds, their links and their order."""

import pytest

from pcmklog import pipeline
from pcmklog.analyze import analyze
from pcmklog.incidents.leads.objects import NamedObject, list_objects, rate_match
from pcmklog.incidents.since_success.candidates import Candidate
from pcmklog.incidents.since_success.ranking import Linker, Scope, rank_changes
from pcmklog.incidents.since_success.sentences import describe_act
from pcmklog.incidents.since_success.value import CommandRan, Link, PackageChanged, RankedChange
from pcmklog.model import Line
from tests.support.diagnosis import line, report_of, start

ARCHIVE = Link("error", NamedObject("path", "/srv/archive/wal/0001"))


def sudo(second, command, node="n2"):
    return line(second, f"sudo[90]:      ops : TTY=pts/0 ; PWD=/tmp ; USER=root ; COMMAND={command}", node)


def noise(first):
    return [sudo(first + 10 * step, f"/usr/sbin/useradd guest{chr(97 + step)}") for step in range(12)]


def find_since(tmp_path, *lines):
    report_of(tmp_path, *lines)
    return pipeline.explain(pipeline.examine([tmp_path], jobs=1)).reports[0].since_success


def candidate(command, at, node="n1"):
    change = RankedChange(at=at, node=node, act=CommandRan(command), proof=Line(1, int(at)))
    return Candidate(change, list_objects(command))


def rank(candidates, **scope):
    changes, _ = rank_changes(candidates, Linker([ARCHIVE]), Scope(at=1000.0, bounds={"n1": 100.0}, **scope))
    return [change.act.command for change in changes]


@pytest.mark.parametrize(
    ("change", "error"),
    [
        ("chmod -R 700 /srv/shop", "cannot open /srv/shop/data/a.db"),
        ("rm /srv/shop/*.idx", "cannot open /srv/shop/main.idx"),
        ("ip route del 10.1.0.0/24", "cannot reach 10.1.0.7"),
        ("iptables -A INPUT --dport 8443 -j DROP", "no answer on port 8443"),
        ("ip link set bond0 down", 'device "bond0" is down'),
    ],
)
def test_a_change_and_an_error_share_an_object(change, error):
    assert max(rate_match(one, other) for one in list_objects(change) for other in list_objects(error)) >= 0.9


@pytest.mark.parametrize(
    ("change", "error"),
    [("touch /etc/motd", "cannot open /etc/shop.conf"), ("ip route del 10.1.0.0/24", "cannot reach 10.2.0.7")],
)
def test_a_general_directory_or_another_subnet_is_no_link(change, error):
    assert not any(rate_match(one, other) for one in list_objects(change) for other in list_objects(error))


def test_a_package_matches_its_library():
    objects = list_objects("error while loading shared libraries: libwidget.so.3: cannot open shared object file")
    assert max(rate_match(NamedObject("package", "libwidget3"), one) for one in objects) == 1.0


def test_a_shared_object_ranks_above_closeness_in_time():
    assert rank([candidate("mv /srv/archive/wal /tmp/x", 200), candidate("useradd guest", 999)])[0].startswith("mv")


def test_a_change_next_to_a_parent_directory_has_a_weak_link():
    assert rank([candidate("rm -r /srv/archive/v1", 200), candidate("useradd guest", 999)])[0].startswith("rm")


def test_only_a_success_that_clears_the_node_excludes_a_linked_change():
    early = [candidate("mv /srv/archive/wal /tmp/x", 50), candidate("useradd guest", 60)]
    assert rank(early, cleared=frozenset({"n1"})) == []
    assert rank(early) == ["mv /srv/archive/wal /tmp/x"]


def test_a_change_on_shared_storage_counts_from_any_node():
    changes = [candidate("mv /srv/archive/wal /tmp/x", 200, "n2"), candidate("useradd guest", 300, "n2")]
    assert rank(changes, shared_directories=["/srv/archive"]) == ["mv /srv/archive/wal /tmp/x"]


def test_a_change_that_concerns_another_incident_is_left_out():
    other = Linker([Link("parameter", NamedObject("path", "/srv/mail"))])
    assert rank([candidate("rm -r /srv/mail", 200)], other_failures=other) == []


def test_the_linked_command_is_first_among_unrelated_and_reading_ones(tmp_path):
    since = find_since(
        tmp_path,
        sudo(20, "/usr/local/bin/prune /srv/shop/data/old"),
        *start(100, "ok"),
        sudo(200, "/usr/local/bin/reindex /srv/shop/data"),
        *noise(300),
        sudo(800, "/usr/bin/ls -l /srv/shop/data"),
        *start(900, "error"),
    )
    first = since.changes[0]
    assert (since.failed.operation, since.success.node, since.is_success_on_peer) == ("start", "n2", False)
    assert (first.act, first.user, first.link.kind) == (CommandRan("reindex /srv/shop/data"), "ops", "parameter")
    assert [change.is_linked for change in since.changes] == [True, False, False]
    assert since.left_out == 10


def test_a_repeated_error_leads_back_from_a_full_disk(tmp_path):
    since = find_since(
        tmp_path,
        sudo(200, "/usr/local/bin/relocate /mnt/vault/outbox"),
        *(line(at, f"widgetd[700]: error: export to /mnt/vault/outbox/{at} failed") for at in range(210, 300, 10)),
        *noise(300),
        *start(900, "error", "widgetd[700]: fatal: cannot write journal: No space left on device"),
    )
    assert (since.earlier_error.program, since.earlier_error.times) == ("widgetd", 9)
    assert (since.changes[0].shared.name, since.changes[0].link.kind) == ("/mnt/vault/outbox", "earlier error")


def test_the_report_cites_each_change_and_hides_secrets(tmp_path):
    report_of(tmp_path, sudo(200, "/usr/local/bin/reindex --password=hunter2xyz /srv/shop/data"), *start(900, "error"))
    section = analyze([tmp_path])["postmortem"]["incidents"][0]["changes_since"]
    assert [entry["lines"][0]["node"] for entry in section["changes"]] == ["n2"]
    assert "hunter2xyz" not in str(section)


def test_a_sentence_keeps_its_names_apart_from_its_template():
    act = PackageChanged("upgraded", "widgetd", "1.0", "2.0")
    sentence = describe_act(RankedChange(at=None, node="n1", user="ops", act=act, proof=Line(1, 1)))
    assert "`<package>`" in sentence.template
    assert sentence.text == "At an unknown time on n1, user ops upgraded widgetd from 1.0 to 2.0."


def test_a_routine_hint_is_not_part_of_the_cause(tmp_path):
    said = (
        "widgetd[700]: [6-2] [700] HINT:  This probably means that some data is corrupted.",
        "widgetd[700]: [7-1] [700] FATAL:  could not write to file: No space left on device",
    )
    cause = report_of(tmp_path, *start(900, "error", *said))["postmortem"]["incidents"][0]["cause"]
    assert [entry["quote"] for entry in cause if "HINT" in entry["quote"]] == []
