import pytest

from pcmklog.report.privacy.secrets.masking import HIDDEN
from pcmklog.state.host.changes.scripts import parse_script
from tests.support.host_changes import pick, read_changes, read_messages
from tests.support.shown_files import make_show
from tests.support.surroundings import NOON


def test_files_of_bash_and_zsh(tmp_path):
    files = {
        "root/.bash_history": f"ls\ncd /etc/app\nrm x.conf\necho 'unclosed\n#{NOON + 5:.0f}\npcs node standby\n",
        "home/anna/.zsh_history": f": {NOON + 7:.0f}:0;cd /srv\\\nrm y\n: {NOON + 8:.0f}:0;pcs status\n",
    }
    assert pick(read_changes(tmp_path, files), "ts", "node", "user", "command", "targets") == [
        (None, "n1", "root", "rm x.conf", ("/etc/app/x.conf",)),
        (NOON + 5, "n1", "root", "pcs node standby", ()),
        (NOON + 7, "n1", "anna", "cd /srv\nrm y", ("/srv/y",)),
    ]


def test_a_password_that_was_typed_at_the_prompt_is_no_command_and_is_not_shown(tmp_path):
    files = {"root/.bash_history": "su - oracle\nWinter25!\nreboot\n"}
    assert "Winter25" not in str(read_changes(tmp_path, files))
    shown = make_show([tmp_path])(".bash_history").lines
    assert [line.text for line in shown] == ["su - oracle", HIDDEN, "reboot"]


def test_a_section_of_supportconfig(tmp_path):
    text = "#==[ Configuration File ]===#\n# /root/.bash_history\nreboot\n"
    assert pick(read_changes(tmp_path, {"shell_history.txt": text}), "user", "command") == [("root", "reboot")]


def test_pasted_log_lines_do_not_make_it_a_log(tmp_path):
    text = "Dec 25 13:00:00 n1 corosync[40]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\nreboot\n"
    assert read_changes(tmp_path, {"root/.bash_history": text})[-1].command == "reboot"


def test_history_in_syslog(tmp_path):
    changes = read_messages(tmp_path, "-bash[9]: HISTORY: PID=9 UID=0 umount /srv", "bash: HISTORY: PID=9 UID=0 df")
    assert pick(changes, "ts", "user", "action") == [(NOON + 10, "root", "umount")]


@pytest.mark.parametrize(
    "text", ["ls", "ip a", "sudo crm_mon -1 >/dev/null", "sh -c 'cat /etc/x | wc -l'", "sed -n 1p x"]
)
def test_commands_that_only_read(text):
    assert parse_script(text) is None


@pytest.mark.parametrize(
    "text",
    ["cat a >b", "ls; reboot", "sed -i s/a/b/ x", "ip link set eth0 down", "date -s 12:00", "pcs resource disable list",
     "pcs resource disable status", "find /srv -delete", "sh x.sh", "mount -a", "su - app -c 'rm x'", "./ls.sh"],
)  # fmt: skip
def test_commands_that_may_change_something(text):
    assert parse_script(text) is not None


def test_the_times_of_tcsh(tmp_path):
    files = {"root/.history": f"#+{NOON + 5:.0f}\npcs node standby\n"}
    assert pick(read_changes(tmp_path, files), "ts", "command") == [(NOON + 5, "pcs node standby")]
    assert next(make_show([tmp_path])(".history").lines).text == f"#+{NOON + 5:.0f}"
