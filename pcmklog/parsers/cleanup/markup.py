r"""Remove the tags of forums and wikis, and colour codes whose escape character became text.

[CODE]Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1[/CODE]
{noformat}Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1{noformat}
```Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1```
Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1^M                  `cat -v` and `less`, of Windows' ends
Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1    <---- here!
Nov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1: 2 Time(s)         Logwatch
Nov 02 10:15:01 alpha corosync\[2112\]:   \[QUORUM\] Members\[1\]: 1              Markdown that was not rendered
ESC[1;31mNov 02 10:15:01 alpha corosync[2112]:   [QUORUM] Members[1]: 1ESC[0m       `less` and `cat -v` show `^[[0m`
"""

import re

from pcmklog.common.lazy_regex import compile_lazily

MARKS = (
    *(b"[code]", b"[code=", b"[/code]", b"[CODE]", b"[CODE=", b"[/CODE]"),
    *(b"[quote", b"[/quote]", b"[QUOTE", b"[/QUOTE]"),
    *(b"{code", b"{noformat", b"{quote", b"^[[", b"ESC[", b"[0m", b"\\]:", b"<--", b"<==", b"--More--", b"```"),
    *(b"^M\n", b"^M\r", b"^M$", b" Time(s)"),
)
TAG = rb"(?:```|\[/?(?:code|quote|spoiler|pre)(?:=[^\]\n]*)?\]|\{(?:code|noformat|quote)(?::[^}\n]*)?\})"
TAG_BEGINS = [  # one of them is in every tag; a fixed first letter is found fast
    compile_lazily(begin) for begin in (rb"```", rb"\{(?i:code|noformat|quote)", rb"\[/?(?i:code|quote|spoiler|pre)")
]
TAGS = compile_lazily(rb"(?i)^" + TAG + rb"|" + TAG + rb"(?=[ \t\r]*$)", re.MULTILINE)
COLOURS = compile_lazily(rb"(?:\x1b|\\u001b|\^\[|ESC)\[[0-9;]*[A-Za-z]|\[(?:\d{1,3}(?:;\d{1,3})*m|m(?![a-z]))")
ESCAPED = compile_lazily(rb"\\([][_*<>#`~|'-])")
SPANS = compile_lazily(rb"(?<!\\)[][]")  # beside escaped ones they mark a piece of the text
REMARK = compile_lazily(rb"(?m)[ \t]+<[-=]{2,}[^\r\n<>]*(?=\r?$)")
COUNT = compile_lazily(rb": +\d+ Time\(s\)(?=[ \t\r]*$)", re.MULTILINE)
RETURN = compile_lazily(rb"\^M(?=\$?\r?$)", re.MULTILINE)
BARE_COLOURS = compile_lazily(rb"\[(?:\d{1,3}(?:;\d{1,3})*m|m(?![a-z]))")
PAGER = compile_lazily(rb"--More--(?:\([^)\n]*\))?[ \x08\r]*")


def clean(block: bytes) -> bytes:
    """Remove tags, remarks and colour codes."""
    if b"\\]:" in block:
        lines = (SPANS.sub(b"", line) if b"\\[" in line else line for line in block.split(b"\n"))
        block = ESCAPED.sub(rb"\1", b"\n".join(lines))
    if b" Time(s)" in block:
        block = COUNT.sub(b"", block)
    if b"<-" in block or b"<=" in block:
        block = REMARK.sub(b"", block)
    if b"--More--" in block:
        block = PAGER.sub(b"", block)
    if b"^M" in block:
        block = RETURN.sub(b"", block)
    if any(begin.search(block) for begin in TAG_BEGINS):
        block = TAGS.sub(b"", block)
    escaped = any(escape in block for escape in (b"\x1b", b"\\u001b", b"^[[", b"ESC["))
    return (COLOURS if escaped else BARE_COLOURS).sub(b"", block)
