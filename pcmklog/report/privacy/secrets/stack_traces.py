"""The texts in a stack trace: arguments of calls, lines of source code and local variables.

    #1 /srv/app/db.php(12): PDO->__construct('mysql:host=db', 'app', 'x')       a frame of PHP or gdb
    DBI::connect('DBI', 'dbi:Pg:', 'app', 'x') called at app.pl line 3          a frame of Perl
        link = connect("db", "app", "x")                                        a line of source code
        phrase = 'x'                                                            a variable, or its assignment

Nothing says which of them is a password, so each is hidden unless it is plainly harmless, or the name of its
variable says what it is.

Source: the output of Perl, Node.js and Java on Debian 12, and public traces of PHP.  The other forms are not checked.
"""

from collections.abc import Iterator

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.parsers.secret_names import (
    announces_name,
    describes_value,
    is_single_word,
    leaves_value_open,
    may_name_secret,
    takes_words,
)
from pcmklog.state.config.secret_values import has_secret, looks_generated
from pcmklog.state.host.peers.plain_values import Span, is_plain_value

MARKS = (" = '", ' = "', " = {", " = [", " = b'", " = 0x", "#<", "{file,", "input string", "    '", '    "', "└")
CALL = compile_lazily(r"""\([^()\n"']{0,200}["']""")
"""A text in lower case with such a line has one of the marks, or a quote in brackets."""
INDENT = r"(?:^|[:\]|] )(?:[ >│|]{2,40}|\t|#011)\s{0,40}"
FRAME = compile_lazily(
    r"(?m)(?:(?<!\S)#\d{1,3} +(?:0x|/|\[internal|\w+ \()|PHP +\d+\. |#<[A-Z][\w:]+ |For input string: "
    rf"|{INDENT}(?:(?:at|return|await|with|if|new|const|let|var) )*(?:(?P<variable>[\w.$]+) = |[\w.$:>\\-]+\(|└ )"
    r"|^(?=.{0,2000}(?:\) called at |\{file,))"
    r"""|^ {4,40}(?=(?:["'][^\s"']+["'],? ?)+\)?$))(?P<rest>.*)"""
)
LATER_ARGUMENTS = compile_lazily(r"""\w\((?:"[^"\n]{0,200}"|'[^'\n]{0,200}'|[\w.$]{1,60}), ?(?P<rest>.*)""")
"""A log may drop the indentation.  A call with one argument is rather an error: `getpwnam("www") failed`."""
LITERAL = compile_lazily(
    r"""(?P<quote>\\?["'])(?P<text>(?:(?!(?P=quote))(?>\\.|.))*)(?:(?P=quote)(?P<key>:| ?=>)?|$)"""
)
ONLY_WORDS = compile_lazily(r"""\[?(?:["'][\w ./-]{1,80}["'],? ?){1,20}\]?;?\s*""")
"""A text or a list of texts without the signs that may introduce a password."""
ARGUMENTS = compile_lazily(r"""(?:"[^"]*"|'[^']*'|[^)"'])*""")


def find_trace_values(text: str) -> Iterator[Span]:
    """Yield the texts in quotes that the lines of a stack trace have."""
    for frame in FRAME.finditer(text):
        spans = _find_literals(text, *frame.span("rest"))
        name = frame["variable"] if frame["variable"] and ONLY_WORDS.fullmatch(frame["rest"]) else ""
        yield from (span for span in spans if not _is_explained(name, text[slice(*span)]))
    for call in LATER_ARGUMENTS.finditer(text):
        begin = call.start("rest")
        spans = _find_literals(text, begin, begin + len(ARGUMENTS.findall(call["rest"])[0]))
        yield from (span for span in spans if " " not in text[slice(*span)])  # else the message of an exception


def _is_explained(name: str, value: str) -> bool:
    """Return whether the name of a variable says what its value is.  An indented setting looks like a variable."""
    is_descriptive = not (is_single_word(name) or leaves_value_open(name) or may_name_secret(name))
    if is_descriptive or describes_value(name, value) or announces_name(name) or takes_words(name):
        return not (has_secret(name, value) or looks_generated(value))
    return False


def _find_literals(text: str, begin: int, end: int) -> Iterator[Span]:
    for found in LITERAL.finditer(text, begin, end):
        if not (found["key"] or is_plain_value(found["text"])):
            yield found.span("text")
