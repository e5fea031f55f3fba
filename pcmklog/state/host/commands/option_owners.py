"""Tell whether a short option belongs to a program for which it does not introduce a password.

In `systemctl show mariadb -p TimeoutStopUSec`, the option is that of `systemctl`, and `mariadb` is only its operand.
"""

from pcmklog.common.lazy_regex import compile_lazily

PROGRAMS = (
    r"systemctl|journalctl|loginctl|timedatectl|systemd-analyze|sysctl|ps|pgrep|pkill|pidof|pidstat|pstree|ss|netstat"
    r"|lsof|fuser|mkdir|rmdir|cp|chown|chmod|ls|tar|df|du|lsblk|blkid|findmnt|ip6?tables|firewall-cmd|semanage|ausearch"
    r"|auditctl|rpm|dpkg|dnf|yum|zypper|apt(?:-get)?|crm_(?:resource|attribute|mon|node|ticket|simulate|failcount)"
    r"|attrd_updater|corosync-(?:cmapctl|cfgtool|quorumtool)|psql|pg_(?:ctl|dump(?:all)?|restore|basebackup|isready)"
    r"|install|patch|top|renice|nmap|tcpdump|logger|scp|rsync|sar|iostat|(?:lv|vg|pv)(?:change|create|s)|modinfo|zfs"
)
"""Programs that take no password and run no other command."""
NO_OPERAND = r"and|or|then|but|before|after|with|using|via|run|ran|as|to|by|-v|--parameter-value|--update"
"""In a sentence, another command may follow such a word.  So it may in the value of a parameter."""
OPERAND = rf"""(?!(?:{NO_OPERAND}) )[^\s;|&`"'()]++(?<![.,:])"""
BEFORE_ARGUMENT = compile_lazily(
    rf"""(?<![\w.@-])(?<!-\w )(?:{PROGRAMS})(?: +{OPERAND}){{0,14}} +-[acpswkAPWX] +["']?\Z"""
)
REACH = 300  # characters before an argument in which its program is sought

BEFORE_DATABASE = compile_lazily(r"(?<![\w.-])(?:mysql|mariadb)[\w-]*(?: +(?!sshpass)[^\s;|&`]+){0,14} +-p +\Z")
DATABASE = compile_lazily(r"(?:mysql|\w+_schema|[a-z_]*db|and|to|on|then)(?![^\s`'\"])|[a-z_]+(?= *[<>])")
"""The clients of MySQL prompt for the password if a blank follows `-p`.  People type it there nevertheless, so the
next word stays only if it is plainly a database or a part of a sentence."""


BEFORE_STORED_SECRET = compile_lazily(
    r"""(?:\b(?:podman|docker) (?:run|create|build|service \w+) |\brun_opts(?:" value)?=["']?)"""
    r"(?:(?:-[ehlmpuvw]|--(?:name|network|env|volume|user|publish|label|secret)) +[^\s-]\S* +"
    r"|-\S+ +){0,14}--secret[ =]\Z"
)
"""A container engine takes the name of a secret that it has stored.  Behind the image, the options are those of
another program."""


def is_other_argument(text: str, begin: int) -> bool:
    """Return whether the word at an offset follows an option that takes no password in its program.

    >>> [is_other_argument(f"{command} -p tulip", len(command) + 4) for command in ("systemctl show mysql", "mysql")]
    [True, False]
    """
    before = max(begin - REACH, 0), begin
    if text.endswith(("--secret ", "--secret="), 0, begin):
        return BEFORE_STORED_SECRET.search(text, *before) is not None
    if "-" not in text[max(begin - 6, 0) : begin]:
        return False
    if BEFORE_ARGUMENT.search(text, *before):
        return True
    return bool(DATABASE.match(text, begin) and BEFORE_DATABASE.search(text, *before))
