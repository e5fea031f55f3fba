"""The end of a command's sudo session."""

import pytest

from pcmklog.model import Line
from pcmklog.state.host.actions.activities import read_activities
from pcmklog.state.host.commands.logged import parse_commands, read_commands
from pcmklog.state.host.logs.search import Hit
from tests.support.logs import loaded
from tests.support.surroundings import NODES, NOON

RUN = "sudo{}:      ops : PWD=/ ; USER=root ; COMMAND=/bin/{}"
END = "sudo{}: pam_unix(sudo:session): session closed for user root"


@pytest.mark.parametrize(
    ("lines", "ends"),
    [
        ([RUN.format("[1]", "a"), RUN.format("[2]", "b"), END.format("[1]"), END.format("[2]")], [2, 3]),
        ([RUN.format("", "a"), RUN.format("", "b"), END.format(""), END.format("")], [3, 2]),
        ([RUN.format("", "reboot"), RUN.format("", "b"), END.format("")], [None, 2]),
        ([END.format("[1]"), RUN.format("[2]", "a"), END.format("[3]")], [None]),
    ],
    ids=["by process", "nested", "never closed", "of others"],
)
def test_a_session_ends_with_its_own_line(lines, ends):
    hits = [Hit(number, "n1", text, Line(1, number)) for number, text in enumerate(lines)]
    assert [command.until for command in parse_commands(hits)] == ends


def test_each_of_many_commands_has_its_own_time_and_line(tmp_path):
    lines = (RUN.format("", "ls"), "app: working", END.format("")) * 10
    text = "".join(f"2026-12-25T13:00:{at:02}+01:00 n1 {line}\n" for at, line in enumerate(lines))
    found = read_commands(loaded(tmp_path, NODES | {"n1/var/log/auth.log": text.rstrip()}))
    assert [(one.ts - NOON, one.until - NOON, one.proof.line) for one in found] == [
        (at, at + 2, at + 1) for at in range(0, 30, 3)
    ]


def test_the_end_is_known_if_one_of_the_files_has_it(tmp_path):
    run, end = (f"2026-12-25T13:00:{at}+01:00 n1 {text.format('', 'ls')}\n" for at, text in ((10, RUN), (40, END)))
    store = loaded(tmp_path, NODES | {"n1/journal.log": run, "n1/var/log/auth.log": run + end})
    assert [one.until for one in read_activities(store, NOON, NOON + 20)] == [NOON + 40]
