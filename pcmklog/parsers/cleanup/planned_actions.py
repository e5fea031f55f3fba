"""Put `LogActions:` before the planned actions that Pacemaker 1.1.14 to 1.1.17 write to syslog without it.

A template that had only `Start` or `Stop` to be found by would make the scanner look at many lines of every log.
"""

from pcmklog.common.lazy_regex import compile_lazily

ACTIONS = (b"Start", b"Stop", b"Move", b"Restart", b"Promote", b"Demote")  # pengine/native.c
MARKS = tuple(b"notice: %s " % action for action in ACTIONS)
PLANNED = compile_lazily(rb"notice: (?=(?:%s) +\S+[ \t]+\()" % b"|".join(ACTIONS))


def clean(block: bytes) -> bytes:
    r"""Add the name of the function.

    >>> clean(b"pengine[7]:  notice: Start   vip (node1 - blocked)")
    b'pengine[7]:  notice: LogActions: Start   vip (node1 - blocked)'
    """
    return PLANNED.sub(b"notice: LogActions: ", block) if b"pengine" in block else block
