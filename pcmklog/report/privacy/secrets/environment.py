"""Split a line of a daemon's environment file into its assignments and its remaining words.

The parser of these files reads only what the daemons use.  Reports show the whole file, so everything else that a
shell or an administrator would accept there has to be judged too.
"""

from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.config.secret_values import looks_generated
from pcmklog.state.host.peers.plain_values import is_plain_value

ASSIGNMENT = compile_lazily(
    r"""[\s;:&]*+(?:(?:export|readonly|declare|typeset)\s+(?:-\w+\s+)?)?(?:\$\{)?(?P<name>[A-Za-z_]\w*+)"""
    r"""(?P<operator>\s+=\s*|[:+]?=|:-)(?:"([^"]*)"(?![^\s;}])|'([^']*)'(?![^\s;}])"""
    r"""|(?P<bare>.*?)(?=\s#|[\s;](?:export\s+)?[A-Za-z_]\w*+=|$))"""
)
COMMENT_SIGNS = "# \t"


class Variable(NamedTuple):
    """An assignment; `operator` is the text between the name and the value."""

    name: str
    operator: str
    value: str


def split_line(line: str) -> tuple[list[Variable], str]:
    """Return the assignments with which a line begins, also if it is commented out, and the rest of the line.

    >>> split_line("#export A=1; B='x y' # note")
    ([Variable(name='A', operator='=', value='1'), Variable(name='B', operator='=', value='x y')], ' # note')
    """
    variables = []
    position = len(line) - len(line.lstrip(COMMENT_SIGNS))
    while found := ASSIGNMENT.match(line, position):
        value = found[found.lastindex or 0] if found["bare"] is None else found["bare"].rstrip("; \t\r")
        is_default = found["operator"] in (":=", ":-")
        variables.append(Variable(found["name"], found["operator"], value.removesuffix("}") if is_default else value))
        position = found.end()
    return variables, line[position:] if variables else line


def find_loose_secrets(text: str) -> Iterator[str]:
    """Yield the possible secrets outside assignments: in the continuation of a value, a command or a comment.

    >>> [[*find_loose_secrets(text)] for text in ('tulips"', "ulimit -c unlimited", "# ops / kestrel28vx")]
    [['tulips'], [], ['kestrel28vx']]
    """
    code = text.partition("#")[0].rstrip()
    is_continuation = code.endswith("\\") or code.count('"') % 2 == 1 or code.count("'") % 2 == 1
    if is_continuation:
        words = (word.strip("\"'\\();") for word in code.split())
        yield from (word for word in words if word and not word.startswith("-") and not is_plain_value(word))
    words = (word.strip("\"'(),.;:") for word in text.split())
    yield from (word for word in words if "=" not in word and "://" not in word and looks_generated(word))
