"""What files of a bundle are that are neither logs nor configuration, by their names and first bytes."""

from pcmklog.common.lazy_regex import compile_lazily

SCHEDULER_INPUT = compile_lazily(r"(?:^|[/!])pe-(?:input|warn|error)-\d+(?:\.bz2|\.xml)?$")
CIB_HISTORY = compile_lazily(r"(?:^|[/!])cib-\d+\.raw(?:\.sig)?$")
SHELL_HISTORY = compile_lazily(r"(?:(?:bash|zsh|[/!.]k?sh)_history|\.z?history|\.histfile)(?:[.-][\w.-]{1,30})?$")
CHECKSUM = compile_lazily(rb"[0-9a-f]{32}")
SECRET_PATH = compile_lazily(
    r"(?:^|[/!])(?:(?:lrm|mssql|run)/secrets/.+|pve/priv/.+|ssl/private/.+|\.ssh/.+"
    r"|authkeys?|passwd|g?shadow-?|\.pgpass|\.netrc|\.erlang\.cookie|userlist\.txt|pcsd/(?:known-hosts|tokens)"
    r"|ssh_host_\w+_key|[^/!]+\.(?:key|pem|p12|pfx|pse|jks|keytab))$"
)
"""Files that hold keys or passwords."""
NAMES = (
    (SCHEDULER_INPUT, "scheduler input"),
    (compile_lazily(r"(?:^|[/!])cib-\d+\.(?:raw|xml)$"), "older CIB"),
    (compile_lazily(r"(?:^|[/!])cib(?:-\d+)?\.(?:raw|xml)\.sig$"), "checksum of a CIB"),
    # qb_log_blackbox_write_to_file: Corosync's /var/lib/corosync/fdata*, Pacemaker's blackbox/<daemon>-<pid>.<n>.
    (compile_lazily(r"(?:^|[/!])(?:fdata[\w.:-]*|blackbox/[^/!]+)$"), "flight recorder"),
    (compile_lazily(r"(?:^|[/!])(?:[wb]tmp|lastlog|faillog)(?:[.-]\d+)?$"), "logins"),
    (compile_lazily(r"(?:^|[/!])(?:sa|sysstat)/sa\d+$"), "sar data"),
)
SYSTEM_PATH = compile_lazily(
    r"(?:^|[/!])(?:usr/(?:share|lib\w*|src)|(?<!var/)lib(?:64)?|s?bin|alternatives|proc|sys|dev)/"
)
KERNEL_PATH = compile_lazily(r"(?:^|[/!])(?:proc|sys)/")
BULK_PATH = compile_lazily(
    r"/(?:sys/(?:block|bus|class|devices|module|fs/cgroup)|proc/(?:[0-9]+|irq|sys/net)|lib/udev)/"
)
"""Folders in which sos collects tens of thousands of texts that no rule reads.  DuckDB uses the expression too."""
DOCUMENT = compile_lazily(r"(?:^|[/!])(?:README|LICENSE|COPYING)[^/!]*$|\.(?:md|html|pdf|pid|sock|lock)$")
LOG_OR_CONFIG = compile_lazily(r"(?:(?:^|[/!.-])(?:logs?|messages|syslog|journal)|\.(?:conf|cfg|xml|res))(?:[.-]\d+)?$")
COLLECTED_PATH = compile_lazily(
    r"(?:^|[/!])(?:sos_(?:logs|reports)/[^!]+"
    r"|(?:sos_commands|sosreport-[^/!]+/(?:etc|proc|sys|usr|lib|run|boot))/(?:[^!]+/)?(?P<name>[^/!]+))$"
)
LOG_WORD = compile_lazily(r"log|journal|messages|dmesg|debug")
JOURNAL = b"LPKSHHRH"
MAGIC = (
    (JOURNAL, "binary journal"),
    (b"SQLite format 3\0", "database"),
)
ELF = b"\x7fELF"
CORE = (b"\4\0", b"\0\4")  # e_type, in either order of bytes


def is_archived_cib(path: str, head: bytes) -> bool:
    """Return whether a file is an input of the scheduler, an older CIB or its checksum, as Pacemaker writes them.

    A bundle can have thousands of these; searching each for log lines or configuration would take most of the time.
    """
    if CIB_HISTORY.search(path):
        return head.startswith(b"<cib ") or CHECKSUM.fullmatch(head) is not None
    return head.startswith(b"<cib ") and SCHEDULER_INPUT.search(path) is not None


def is_collected_non_log(path: str) -> bool:
    """Return whether sos wrote or copied a file that is no log of the host, so that nobody pasted or exported it.

    >>> [*map(is_collected_non_log, ("a/sos_commands/x/pcs_config", "a/sos_commands/x/journalctl", "a/mail.txt"))]
    [True, False, False]
    """
    found = COLLECTED_PATH.search(path)
    return found is not None and not LOG_WORD.search(found["name"] or "")


def may_link_evidence(path: str, target: str) -> bool:
    """Return whether a link may stand for a log, configuration or a folder of them, so that its target is missed."""
    return bool(LOG_OR_CONFIG.search(path)) or not (DOCUMENT.search(path) or SYSTEM_PATH.search(target))


def may_hold_log(path: str) -> bool:
    """Return whether a file or folder of unknown content may be or contain a log, judging by its name.

    >>> [*map(may_hold_log, ("n1/var", "n1.tar.gz", "n1/proc/kcore", "n1/etc/corosync/authkey"))]
    [True, True, False, False]
    """
    is_other = DOCUMENT.search(path) or SECRET_PATH.search(path) or KERNEL_PATH.search(path)
    return bool(LOG_OR_CONFIG.search(path)) or not is_other


def describe_file_type(path: str, head: bytes) -> str:
    r"""Return the type of a file, judging by its first bytes or its name; "" if neither shows it.

    >>> describe_file_type("pengine/pe-input-3.bz2", b"")
    'scheduler input'
    >>> describe_file_type("cores/core.41", b"\x7fELF\2\1\1" + bytes(9) + b"\4\0")
    'core dump'
    """
    if head.startswith(ELF):
        return "core dump" if head[16:18] in CORE else "program"
    by_content = next((name for magic, name in MAGIC if head.startswith(magic)), "")
    return by_content or next((name for pattern, name in NAMES if pattern.search(path)), "")
