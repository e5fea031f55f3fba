"""Messages that fill several lines of a log: an oops of the kernel, and what an agent printed in one operation."""

from collections.abc import Sequence
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.trouble_words import ERROR_WORDS

OOPS_BEGINS = compile_lazily(
    r"kernel BUG at |\bBUG: |Unable to handle kernel |general protection fault|WARNING: (?:CPU: |at /)|\[ cut here \]"
    r"|bug expression: |Kernel panic - not syncing|blocked for more than \d+ sec|\bOops: |invalid opcode: |Call Trace:"
)
OOPS_ENDS = compile_lazily(r"---\[ end (?:trace|Kernel panic)")
TRACE_LINE = compile_lazily(r"\+0x[0-9a-f]+/0x[0-9a-f]+|[0-9a-f]{16}|</?(?:TASK|IRQ|EOI|NMI)>|Code: ")
OF_KERNEL = compile_lazily(r"\bkernel: |^[>\s]*\[ *\d+\.\d+\]")
RELAYED = compile_lazily(
    r"(?P<writer>[\w.:@-]+?(?::\d+|\[\d+\]))(?::| error | )(?:stderr|output):? \[ ?(?P<text>.*?) ?\]?\s*$"
    r"|RA output: \((?P<old_writer>\S+):stderr\) ?(?P<old_text>.*)"
)
EXIT_REASON = compile_lazily(r"ocf-exit-reason:")
TRACEBACK = compile_lazily(r"Traceback \(most recent call last\)")
EXCEPTION = compile_lazily(r"(?:\w+\.)*[A-Z]\w*(?::\s|$)")
USAGE = compile_lazily(r"(?i)\s*(?:usage\b|try .*--help|please use .*-h|options:)")
USAGE_BEGINS = compile_lazily(r"(?i)(?:#011|\s)*usage:")  # syslog writes a tab as #011
TROUBLE = compile_lazily(
    rf"(?i){ERROR_WORDS}|error|fatal|fail|unable|unknown|unrecogni[sz]ed|illegal|missing|requires|busy"
)
"""The words that report trouble in the output of an operation."""
COMPLAINT = compile_lazily(rf"(?i)ocf-exit-reason:|(?:[\w./-]+: .*?)?(?:{TROUBLE.pattern.removeprefix('(?i)')})(?!-)")
"""How a line begins that a program complains with; the prose of a usage text has such words anywhere."""


class Output(NamedTuple):
    """A line that an agent printed; `writer` names the operation and its process."""

    writer: str
    text: str


def split_output(line: str) -> Output | None:
    """Return what an agent printed, if a daemon of the cluster passes that on in this line."""
    found = RELAYED.search(line) if "stderr" in line or " output " in line else None
    return found and Output(found["writer"] or found["old_writer"], found["text"] or found["old_text"] or "")


def find_deciding_line(printed: Sequence[str]) -> int:
    """Return the index of the line that says what went wrong, of those that one operation printed.

    Of a traceback it is the last exception.  Else it is the first complaint outside of a usage text; the exit reason
    counts last, as it mostly says only which step failed.
    """
    begun = [at for at, text in enumerate(printed) if TRACEBACK.search(text)]
    raised = (at for at in range(begun[-1] + 1, len(printed)) if EXCEPTION.match(printed[at])) if begun else ()
    usage = next((at for at, text in enumerate(printed) if USAGE.match(text)), len(printed))
    reasons = [at for at, text in enumerate(printed) if EXIT_REASON.search(text)]
    troubles = [at for at, text in enumerate(printed) if TROUBLE.search(text) and at not in reasons]
    outside = (at for at in troubles if at < usage or not printed[at].lstrip().startswith(("-", "[")))
    return next(iter((*raised, *outside, *reasons, 0)))


def list_filler(printed: Sequence[str]) -> list[int]:
    """Return the indices of the frames of a traceback and the lines of a usage text; their words report nothing."""
    begin = next((at for at, text in enumerate(printed) if TRACEBACK.search(text) or USAGE.match(text)), len(printed))
    deciding = find_deciding_line(printed)
    return [
        at
        for at, text in enumerate(printed[begin:], begin)
        if at != deciding and (text[:1] in " \t-" or TRACEBACK.search(text) or USAGE.match(text) or at < deciding)
    ]


def find_oops_end(lines: Sequence[str], first: int) -> int | None:
    """Return the index behind an oops that begins at `first`, or None if none begins there.

    Where its last line is missing, it ends with the last line of registers or of the trace.
    """
    if not (OOPS_BEGINS.search(lines[first]) and OF_KERNEL.search(lines[first])):
        return None
    end = first + 1
    for at in range(first + 1, len(lines)):
        is_part = OOPS_BEGINS.search(lines[at]) or TRACE_LINE.search(lines[at]) or OOPS_ENDS.search(lines[at])
        if not (is_part or OF_KERNEL.search(lines[at])):
            break
        end = at + 1 if is_part else end
        if OOPS_ENDS.search(lines[at]):
            break
    return end if end > first + 1 else None
