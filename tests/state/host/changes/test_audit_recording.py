"""What auditd 3.0.9 and the journal recorded of a root session in the lab."""

import pytest

from pcmklog.analyze import load
from pcmklog.state.host.changes.as_activities import list_tool_activities
from pcmklog.state.host.changes.gather import read_host_changes
from pcmklog.state.host.commands.effects import list_effects
from pcmklog.state.host.commands.logged import read_commands
from pcmklog.store import Store
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def store():
    store = Store()
    load([SAMPLES / "lab/service_start/removal_seen_by_auditd/press-logs.tar.xz"], store)
    return store


def test_each_typed_command_comes_once_and_the_programs_of_the_login_do_not(store):
    assert [change.command for change in read_host_changes(store) if change.command] == [
        "useradd --no-create-home editor",
        "cp 'release notes.txt' /var/tmp",
        "rm mime.type",
        "rm mime.types",
        "... >> /etc/nginx/proxy_params",
    ]


def test_a_command_has_the_watched_files_that_it_wrote(store):
    assert "/etc/passwd" in read_host_changes(store)[0].targets


def test_a_redirection_of_the_shell_changes_its_file(store):
    effects = list_effects(list_tool_activities(store)[-1])
    assert [effect.target for effect in effects] == ["/etc/nginx/proxy_params"]


def test_an_account_that_auditd_could_not_look_up_has_its_number(store):
    details = [change.detail for change in read_host_changes(store) if not change.command]
    assert details == ["adding group editor", "adding user 1001"]


def test_the_user_of_sudo_has_the_name_that_auditd_added(store):
    commands = [command for command in read_commands(store) if command.logged_by == "audit"]
    assert [(command.user, command.text) for command in commands] == [("ops", "crm node standby press1")]
