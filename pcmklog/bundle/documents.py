"""Documents, pictures and encrypted files, which people send in place of a log: what to send instead."""

from pcmklog.bundle.text import is_text
from pcmklog.common.lazy_regex import compile_lazily

TEXT = "send the log file itself, or paste the lines into a text file"
MAGIC = (
    ((b"%PDF-",), "a PDF document", TEXT),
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


def is_encrypted(path: str, head: bytes) -> bool:
    """Return whether a file is an encrypted archive or log, and not its signature or a decrypted copy."""
    return ENCRYPTED.search(path) is not None and (head.startswith(ARMOURED) or not is_text(head))


def explain_unreadable_document(head: bytes) -> str:
    r"""Return the end of a sentence on what to send instead of a document or image; "" for other files.

    >>> explain_unreadable_document(b"%PDF-1.7\n")
    'is a PDF document, which cannot be read: send the log file itself, or paste the lines into a text file.'
    """
    known = next(((name, cure) for starts, name, cure in MAGIC if head.startswith(starts)), None)
    if head[8:12] == b"WEBP" or head[4:12] in (b"ftypheic", b"ftypmif1", b"ftypavif"):
        known = MAGIC[-1][1:]
    return f"is {known[0]}, which cannot be read: {known[1]}." if known else ""
