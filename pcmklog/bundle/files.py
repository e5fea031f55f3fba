"""Recognise files by their name and first bytes: whether a file is text, and its type if it is not a log.

In a path, `!` separates a file from a member or section in it, so the expressions treat it like `/`.
"""

import re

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

SEND_TEXT = "send the log file itself, or paste the lines into a text file"
UNREADABLE_DOCUMENTS = (
    ((b"%PDF-",), "a PDF document", SEND_TEXT),
    (
        (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1",),
        "an Office document or an Outlook message",
        "save it as plain text or CSV",
    ),
    (
        (b"\x89PNG\r\n", b"\xff\xd8\xff", b"GIF87a", b"GIF89a", b"II*\0", b"MM\0*"),
        "a picture",
        "send the log file itself, or copy the text from the terminal",
    ),
)
ENCRYPTED = compile_lazily(
    r"(?:\.(?:tar|t?[gxb]z2?|zst|zip|7z|log)|messages|syslog)(?:[.-]\d+)?\.(?:aes|age|asc|enc|gpg|pgp)$"
)
"""The name of an archive or log that was encrypted as a whole.  Its content looks the same as that of any key."""
IS_ENCRYPTED = "is encrypted: decrypt it, and analyse the result."
ARMOURED = (b"-----BEGIN PGP MESSAGE-----", b"-----BEGIN AGE ENCRYPTED FILE-----", b"age-encryption.org/")

# Not counted: those that text has (tab to carriage return), backspace, the escape of terminals' colours.
CONTROL = compile_lazily("[\x00-\x06\x0e-\x1a\x1c-\x1f\x7f\ufffd]")
PLAIN = b"\t\n\r" + bytes(range(32, 127))
MAX_CONTROL_SHARE = 0.15
MIN_BYTES_PER_NUL = 20  # a text has at most 5% NUL bytes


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
    """Return whether a symbolic link may lead to logs or configuration, so that a missing target matters."""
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


def is_encrypted(path: str, head: bytes) -> bool:
    """Return whether a file is an encrypted archive or log, and not its signature or a decrypted copy."""
    return ENCRYPTED.search(path) is not None and (head.startswith(ARMOURED) or not is_text(head))


def explain_unreadable_document(head: bytes) -> str:
    r"""Return the end of a sentence on what to send instead of a document or image; "" for other files.

    >>> explain_unreadable_document(b"%PDF-1.7\n")
    'is a PDF document, which cannot be read: send the log file itself, or paste the lines into a text file.'
    """
    known = next(((name, cure) for starts, name, cure in UNREADABLE_DOCUMENTS if head.startswith(starts)), None)
    if head[8:12] == b"WEBP" or head[4:12] in (b"ftypheic", b"ftypmif1", b"ftypavif"):
        known = UNREADABLE_DOCUMENTS[-1][1:]
    return f"is {known[0]}, which cannot be read: {known[1]}." if known else ""


def is_text(head: bytes) -> bool:
    r"""Return whether the first bytes look like text.

    Logs hold some bytes of other encodings, and after a crash long runs of NUL, which do not count.

    >>> is_text(b"\0" * 4096 + "M\u00e4r 01 crmd".encode("latin-1")), is_text(b"\x7fELF\2\1\1\0\0\0\0\0\0\3\0>\0")
    (True, False)
    """
    if not head.translate(None, PLAIN):
        return True
    text = re.sub(rb"\0\0\0\0+", b"", head).decode("utf-8", "replace")
    return len(CONTROL.findall(text)) <= MAX_CONTROL_SHARE * len(text)


def is_text_file(head: bytes) -> bool:
    r"""Return whether the first bytes are text with few NULs.

    A crash leaves a few long runs of NULs in a log, so such runs are ignored if there are more lines than runs.

    >>> is_text_file(b"up\n" + bytes(4096) + b"up\n"), is_text_file(b"pts/0" + bytes(4096) + b"pts/1")
    (True, False)
    """
    rest, runs = re.subn(rb"\0{4,}", b"", head) if b"\0" in head else (head, 0)
    has_only_gaps = runs > 0 and runs < rest.count(b"\n") and b"\0" not in rest
    judged = rest if has_only_gaps else head
    return judged.count(b"\0") * MIN_BYTES_PER_NUL <= len(judged) and is_text(judged)
