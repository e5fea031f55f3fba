"""The parts of a database's trial that need no root: plans, kinds of fault, the ledger, and the protocols."""

import socket
import struct
from contextlib import closing
from itertools import islice

import pytest

from tools.lab.trial.databases.engines import ENGINES
from tools.lab.trial.databases.ledger import Ledger, Loss
from tools.lab.trial.databases.sessions import MariadbSession, PostgresSession, RedisSession
from tools.lab.trial.driver import Trial, deal_kinds
from tools.lab.trial.faults import KINDS, list_kinds
from tools.lab.trial.plan import CHOICES, choose_database_plan, choose_plan

PLANS = [choose_database_plan(seed, name) for name in CHOICES["database"] for seed in range(12)]
READY = b"Z\0\0\0\5I"


def frame_postgres(kind, body):
    return kind + struct.pack("!I", len(body) + 4) + body


def frame_mariadb(*bodies):
    return b"".join(len(body).to_bytes(3, "little") + b"\0" + body for body in bodies)


@pytest.fixture
def connect(monkeypatch):
    """Opens a session whose server says these bytes, and then no more."""
    ours, theirs = socket.socketpair()
    monkeypatch.setattr(socket, "create_connection", lambda *_: ours)

    def open_session(session, answers):
        theirs.sendall(answers)
        theirs.shutdown(socket.SHUT_WR)
        return closing(session("", 0))

    with ours, theirs:
        yield open_session


@pytest.fixture
def ledger():
    ledger = Ledger()
    for number in (1, 2, 3, 5, 6, 7, 8):  # the fourth was not acknowledged
        ledger.add(number, 100 + number)
    return ledger


def test_a_seed_without_a_database_keeps_its_faults():
    assert [one.name for one in islice(deal_kinds(Trial(choose_plan(7), 30)), 4)] == [
        "pause_machine",
        "delete_cluster_account",
        "freeze_corosync",
        "remove_address",
    ]


def test_each_kind_fits_some_database_and_no_other_kind_does():
    assert set(ENGINES) == set(CHOICES["database"])
    assert {kind for plan in PLANS for kind in list_kinds(plan)} == {
        one for one in KINDS.values() if one.on == "database"
    }


@pytest.mark.parametrize("plan", [one for one in PLANS if one.seed == 1 and one.kind == "container"])
def test_a_database_has_fifteen_kinds_of_fault(plan):
    assert sum(kind.family != "orderly" for kind in list_kinds(plan)) >= 15


def test_the_seed_chooses_the_mode_and_the_placement():
    chosen = {(one.database.mode, one.database.placement) for one in PLANS if one.database.name == "pgsql"}
    assert chosen == {(mode, placement) for mode in ("sync", "async") for placement in ("ping", "health")}


def test_only_acknowledged_records_can_be_lost(ledger):
    assert ledger.list_losses({1, 2, 6}, newest=7) == [Loss(3, 5, 2, 103, 105), Loss(7, 7, 1, 107, 107)]
    assert (ledger.find_newest(104.5), ledger.find_newest(0)) == (3, 0)


def test_a_loss_that_is_written_off_is_not_counted_again(ledger):
    ledger.write_off(ledger.list_losses({1, 2, 6, 7, 8}, newest=8)[0])
    assert ledger.list_losses({1, 2, 6, 7}, newest=8) == [Loss(8, 8, 1, 108, 108)]


@pytest.mark.parametrize(
    ("session", "answers"),
    [
        (PostgresSession, READY + frame_postgres(b"D", b"\0\1\0\0\0\x0283") + READY),
        (MariadbSession, frame_mariadb(b"\n", b"\0", b"\1", b"column", b"\xfe", b"\x0283", b"\xfe")),
        (RedisSession, b"+OK\r\n$11\r\nrole:master\r\n*2\r\n$2\r\n40\r\n$2\r\n41\r\n"),
    ],
)
def test_a_session_reads_the_role_and_the_newest_record(connect, session, answers):
    with connect(session, answers) as opened:
        assert opened.read_state() == (True, 41)


@pytest.mark.parametrize(
    ("session", "answers", "reason"),
    [
        (PostgresSession, READY + frame_postgres(b"E", b"Mread-only\0"), "read-only"),
        (PostgresSession, READY + frame_postgres(b"C", b"INSERT 0 1\0"), "closed"),
        (MariadbSession, frame_mariadb(b"\n", b"\0", b"\xff\n\5read-only"), "read-only"),
        (RedisSession, b"+OK\r\n-READONLY\r\n", "READONLY"),
        (RedisSession, b"+OK\r\n", "closed"),
    ],
)
def test_a_refusal_or_a_broken_answer_is_no_acknowledgement(connect, session, answers, reason):
    with connect(session, answers) as opened, pytest.raises(OSError, match=reason):
        opened.write_record(1)
