"""Recognise failures that programs without log levels report in plain words.

    Nov 02 10:15:01 node1 multipathd[812]: mpatha: failed to load the map
    Nov 02 10:15:01 node1 podman(web)[813]: INFO: monitor cmd failed (rc=255), output: no such container

No template knows them.  They are looked for in short texts only, whose lines somebody chose: in a whole log such words
are everywhere.
"""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.trouble_words import ERROR_WORDS

FAILS = compile_lazily(
    rf"(?i){ERROR_WORDS}".encode() + rb"|\bfail|error|\b(?:can not|unable|did(?: not|n't)|refus|missing)"
    rb"|\btimed?.?out\b|\bnot (?:allowed|permitted|supported|respond|running|available|consistent|satisfy)"
    rb"|\bnot (?:online|detected|accessible|executable|mounted on)\b|\baddress collision\b|\bno link on\b"
    rb"|\b(?:unexpected|abort|lost|broken|corrupt|mismatch|unreachable|giving up|out of mem|expired|unknown)"
    rb"|\btoo (?:small|big|large|old|long|short)\b|\bno (?:space|quorum|response|route|connection|memory|mem)\b"
    rb"|\b(?:not specified|not provided|not initialized|not valid|at least one of|must be|does(?: not|n't) exist)\b"
    rb"|\blocked\b|\b(?:got|by) signal\b|\bsize clipped\b|\btruncat|\bwithout access\b"
)
HARMLESS = compile_lazily(
    rb"(?i)\b(?:0|no|without) (?:errors?|fail)|errors?[=:] ?0\b|\bfail(?:ed)?[ -]?(?:over|back)\b|\brecover(?:ed|y)\b"
    rb"|\bduring probe\b|\bignor|\bretry|\btrying (?:again|cleanup|SIG|to re)|\bfail-?fast\b|\bno_path_retry\b"
    rb"|\block(?:ed)? by\b"
)
# Agents say at level info what they found too: a service that is not running is no failure.
FAILED = compile_lazily(
    rb"(?i)\bfail(?:ed|ing|ure)?\b|\berror\b|\bcould(?: not|n't)\b|\bunable to\b|\brefused|\bdenied|timed out"
)
AGENT = compile_lazily(r"[\w.-]+\([^()\s]+\)")
SPEAKERS = compile_lazily(
    r"multipathd|iscsid|lvmlockd|sanlock|dlm_controld|fence_\w+|pmxcfs|watchdog-mux|pve-ha-[cl]rm|pve-guests"
    r"|pve(?:daemon|proxy|statd|scheduler|sr|cm)|rgmanager|clurgmgrd|qdiskd"
)
# What the kernel says for a cluster: copies, locks and file systems that nodes share.
SHARED = compile_lazily(rb"(?:block )?drbd|dlm: |gfs2: |GFS2?: |ocfs2: |OCFS2: |o2(?:net|cb|hb|dlm): ")


def is_failure(daemon: str, level: str, text: bytes) -> bool:
    """Return whether the text may report a failure: of a program without levels, or of an agent at any level."""
    if not FAILS.search(text) or HARMLESS.search(text):
        return False
    if daemon == "kernel":
        return SHARED.match(text) is not None
    if AGENT.fullmatch(daemon):
        return FAILED.search(text) is not None
    return not level and SPEAKERS.fullmatch(daemon) is not None
