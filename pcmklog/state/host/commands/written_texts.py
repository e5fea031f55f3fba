"""Find the texts that a command writes into a file or takes out of it, in any line or sentence that quotes it.

    sed -i s/OLD/NEW/ FILE      sed -i '$ a TEXT' FILE      sed -i /TEXT/d FILE      perl -pi -e s/OLD/NEW/ FILE
    echo TEXT >> FILE           printf TEXT | tee FILE      tee FILE <<< TEXT        cat > FILE <<EOF ... EOF
    crudini --set FILE SECTION NAME VALUE, and other programs that set one value
    vim -c SCRIPT FILE, awk -i inplace SCRIPT FILE and the like, of which the whole script counts

A log may have the command without its quotes, or cut, so it cannot be split as a shell would.  sudo divides
a long one into records, of which only the first names the program; so all that it continues counts as written.

Source: crudini(1) 0.9.4, augtool(1) 1.14.0, postconf(1) of Debian 12; do_syslog of sudo.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.peers.known_formats import blank_known_parts
from pcmklog.state.host.peers.line_values import Secrecy, classify_files, has_account_section, list_hidden_spans
from pcmklog.state.host.peers.plain_values import IsPublic, Span

MARKS = (
    *(f"sed{rest}" for rest in (" -", "#040", " s/", " s|", " s#", " '", ' "', " \\", '"', "'")),
    *(f"{editor} {sign}" for editor in ("vi", "vim", "ex", "awk", "ruby") for sign in "-+"),
    *(
        "(command continued)",
        "perl",
        "echo",
        "printf",
        "<<",
        "crudini",
        "augtool",
        "postconf",
        "lineinfile",
        "yq ",
        "config set",
        "system set",
    ),
)
"""A text in lower case that has such a command has one of these."""
BLANK = r"(?:\s|#040)"
OPTIONS = r"(?: -\S{1,99}(?: /\S{0,200})?){0,8}"
CONTINUED = compile_lazily(r"(?<=\(command )continued\) .+")
"""Its first word takes the place of a setting's name, which is shown."""
PROGRAM = compile_lazily(
    rf"(?<![\w.-])(?:(?P<script>sed|perl)|(?P<printer>echo|printf)(?:{BLANK}-[neE]+)*|(?P<reader>cat|tee)"
    r"|(?P<editor>(?:n?vim?|ex)(?= [-+])|g?awk(?= -i)|ruby(?= -\w*i))"
    r"|crudini(?: --\S+){0,8} --set(?: --\S+){0,8} (?P<file>\S+) (?P<section>\S+)"
    rf"|augtool{OPTIONS} setm?|postconf{OPTIONS}(?= [^\s=]{{1,200}} ?=)"
    r"|yq(?: e| eval)? (?:-i|--inplace)(?: e| eval)?"
    rf"|(?i:alter system set)|redis-cli(?: \S+){{0,8}}? (?i:config set)){BLANK}+"
    r"|(?<=-m )[\w.]*lineinfile (?:\S+ ){0,20}?line="
)
IN_PLACE = compile_lazily(rf"(?:^|{BLANK})(?:-[a-zA-Z0]{{0,5}}i|--in-place)|>|\|\s*(?:sudo )?tee")
BETWEEN_STEPS = compile_lazily(rf"""(?:{BLANK}|[;{{}}'"\\]|--expression=|--?[a-zA-Z0][\w.=~-]*)*""")
ADDRESS = compile_lazily(r"(?:\d+|\$|/(?P<text>(?:\\.|[^/\\])+)/I?)[,! ]*")
PART = r"(?>(?:\\+.|#0[14]\d|(?!(?P=mark))[^\\])*)"
SUBSTITUTION = compile_lazily(
    rf"(?s)s(?P<mark>[^\w\s\\.-])(?P<old>{PART})(?:(?P=mark)(?P<new>{PART})(?:(?P=mark)\w*)?)?"
)
SYNTAX = r"(?>(?:\[\[:[a-z]+:\]\]|\[(?:0-9| ?\\t| |#)\]|\\[sbd]|\\?[?+*.#$=<>()]| )*)"
SELECTED_SETTING = compile_lazily(rf"\^?{SYNTAX}(?P<name>[A-Za-z][A-Za-z_.-]{{0,60}}[A-Za-z]){SYNTAX}")
"""A pattern that consists of one word and the syntax of regular expressions."""
DOTTED_WORDS = compile_lazily(r"\^[a-z]{2,20}(?:\.[a-z]{2,20}){1,6}(?:\.\d{1,3}){0,4}")
INSERTION = compile_lazily(rf"[aic](?:\\|{BLANK})*")
DELETION = compile_lazily(r"[dp](?![\w./-])|\{")
INSERTION_END = compile_lazily(
    r"""["']?(?: -e |(?: /[^\s"']+){1,9}["']?(?:$|[.;] | &&| \w+=| \([\w.-]+, [\d: -]+\)\.)| \S+$|$)"""
)
REDIRECTION = compile_lazily(
    rf"""(?:(?<![\d=-])>>?|(?<=\w\d)>>?|\|{BLANK}*(?:sudo{BLANK})?(?:/\w+/(?:bin/)?)?(?:tee|sponge|dd|base64)(?:{BLANK}-[\w-]+)*)"""
    rf"""{BLANK}*(?!&|/dev/null)(?P<file>[^\s;|&]+)"""
)
HERE_TEXT = compile_lazily(
    r"""(?s)<<(?:<\s*(?P<word>\\?'[^']*|\\?"[^"]*|[^>|]+)"""
    r"""|-? ?\\?["']?(?P<end>\w+).{0,200}?(?:\n|#012|\\n)(?P<lines>.*?)(?:(?:\n|#012|\\n)(?P=end)|$))"""
)
SETTING = compile_lazily(r"(?:(?! (?:exe|terminal|state|path|_uses_shell)=|&&|[.;] ).)*")
FILES = compile_lazily(r"""[^\s;|&'"]*(?: (?:>+ ?)?/[^\s;|&'"]+)*""")
SCRIPT_AND_FILE = compile_lazily(r"(?P<script>.*?) (?P<file>/[\w./-]+)(?!\S)")
LINE = compile_lazily(r"#012|\\+n|(?P<line>(?:(?!#012|\\{1,4}n).)+)")
BACKREFERENCE = compile_lazily(r"\\+(?:1|g<1>)")
CAPTURED_NAME = compile_lazily(r"\((?>(?:\\+.|\[[^\]]*\]+|[^A-Za-z)\\\[])*)([A-Za-z][\w.-]*[A-Za-z])")
"""The first word in a group of a regular expression."""
MAX_COMMAND_CHARS = 4000
FULL_RECORD_CHARS = 800  # a longer record of sudo may have its redirection in the next one


class WrittenText(NamedTuple):
    """Where a command has a text; `counterpart` is the other side of a substitution.

    If the text is only a value, `setting` is the name that the command gives for it.  A command that sets a
    whole value in an INI file also gives the `section`.
    """

    span: Span
    counterpart: str = ""
    setting: str = ""
    section: str | None = None
    is_address: bool = False  # it selects the lines for a command of sed


class FileEdit(NamedTuple):
    """The texts of one command, and the files that it names."""

    texts: list[WrittenText]
    files: list[str]


def find_hidden_values(text: str, is_public: IsPublic) -> Iterator[Span]:
    """Yield where the edits in a text have values that are not shown."""
    for part in CONTINUED.finditer(text):
        spans = list_hidden_spans(part[0], "unknown", is_public)
        yield from ((part.start() + begin, part.start() + end) for begin, end in spans)
    done, may_go_on = 0, len(text) > FULL_RECORD_CHARS and "COMMAND=" in text
    while program := PROGRAM.search(text, done):
        done = program.end()
        rest = text[done : done + MAX_COMMAND_CHARS]
        if program["script"]:
            edit = _parse_script(rest)
        elif program["printer"]:
            edit = _parse_printed(rest, may_go_on=may_go_on)
        elif program["editor"]:
            edit = _parse_editor_call(rest)
        elif program["reader"]:
            edit = _parse_here_text(rest)
        else:
            setting = WrittenText((0, _skip(SETTING, rest, 0)), section=program["section"])
            edit = FileEdit([setting], [program["file"] or ""])
        yield from ((done + begin, done + end) for begin, end in find_hidden_in_edit(rest, edit, is_public))
        done += max((written.span[1] for written in edit.texts), default=0)


def find_hidden_in_edit(text: str, edit: FileEdit, is_public: IsPublic) -> Iterator[Span]:
    """Yield what is not shown of the texts of an edit, each of which is judged as a part of the edited file."""
    paths = [name for path in edit.files if (name := path.strip(".,'\""))]
    secrecy = classify_files(paths)
    for written in edit.texts:
        lines = [*locate_lines(text, written.span)]
        headings = [f"[{written.section or ''}]", *(text[start:stop] for start, stop in lines)]
        has_accounts = has_account_section(headings)
        for start, stop in lines:
            if written.is_address and _selects_known_fields(text[start:stop], secrecy, paths):
                continue
            begin, name = _find_setting(text, start, written)
            is_doubtful = has_accounts or (bool(name) and written.section is None)
            spans = list_hidden_spans(
                text[begin:stop],
                secrecy,
                is_public,
                written.counterpart,
                paths,
                name=name,
                has_doubtful_names=is_doubtful,
            )
            yield from ((begin + first, begin + last) for first, last in spans)


def _selects_known_fields(address: str, secrecy: Secrecy, paths: list[str]) -> bool:
    """Return whether an address, such as `^host.all.all.10`, has dots for the blanks between harmless fields.

    The format of the file must be known to have no secret in any of these fields.
    """
    if secrecy == "secret" or not DOTTED_WORDS.fullmatch(address):
        return False
    return not blank_known_parts(address[1:].replace(".", " "), paths).strip()


def locate_lines(text: str, span: Span) -> Iterator[Span]:
    """Yield the lines in a part of a text, whose line breaks may be escaped."""
    return (found.span() for found in LINE.finditer(text, *span) if found["line"])


def _find_setting(text: str, begin: int, written: WrittenText) -> tuple[int, str]:
    """Return where the values of a line begin, and the name of their setting if the line itself lacks it."""
    reference = BACKREFERENCE.match(text, begin)
    captured = CAPTURED_NAME.search(written.counterpart.partition(")")[0]) if reference else None
    return (reference.end(), written.setting or captured[1]) if reference and captured else (begin, written.setting)


def _parse_script(rest: str) -> FileEdit:
    texts: list[WrittenText] = []
    place = _skip(BETWEEN_STEPS, rest, 0)
    if IN_PLACE.search(rest):
        while step := _parse_step(rest, place, is_first=not texts):
            texts += step[0]
            place = _skip(BETWEEN_STEPS, rest, step[1])
    return FileEdit(texts, rest[place : _skip(FILES, rest, place)].replace(">", "").split())


def _parse_step(rest: str, place: int, *, is_first: bool) -> tuple[list[WrittenText], int] | None:
    """Return the texts of the command of sed that begins at a place, and its end; None where the files begin."""
    if not (is_first or rest[:place].rstrip("\\'\" ").endswith(("-e", ";", "{", "="))):
        return None
    texts, selected = [], ""
    while address := ADDRESS.match(rest, place):
        # A name alone selects the line of that setting.
        is_name = not address["text"] or (address["text"][0] == "^" and address["text"][1:].replace("_", "").isalpha())
        is_name = is_name or _selects_line_to_edit(address["text"], rest[address.end() :])
        texts += [] if is_name else [WrittenText(address.span("text"), is_address=True)]
        selected = address["text"] or selected
        place = address.end()
    if found := SUBSTITUTION.match(rest, place):
        return [*texts, *_read_substitution(found, selected)], found.end()
    if (found := INSERTION.match(rest, place)) and (end := INSERTION_END.search(rest, found.end())):
        return [*texts, WrittenText((found.end(), end.start()))], end.start()
    found = DELETION.match(rest, place)
    return ([*texts, WrittenText((place, place))], found.end()) if found else None


def _read_substitution(found: re.Match[str], address: str) -> Iterator[WrittenText]:
    """Yield both sides of a substitution.  They are values of the setting that the address selects, if any."""
    old, new = found["old"], found["new"] or ""
    selected = SELECTED_SETTING.fullmatch(address)
    setting = selected["name"] if selected and selected["name"] not in old + new else ""
    if not _keeps_setting(old, new):
        yield WrittenText(found.span("old"), new, setting)
    if new:
        yield WrittenText(found.span("new"), old, setting)


def _selects_line_to_edit(address: str, command: str) -> bool:
    """Return whether an address is the name of a setting, as in `/archive_command/s/^/#/`."""
    setting = SELECTED_SETTING.fullmatch(address)
    return setting is not None and "_" in setting["name"] and SUBSTITUTION.match(command) is not None


def _keeps_setting(pattern: str, replacement: str) -> bool:
    """Return whether a substitution only selects a line by its first word and keeps it, as in `s/^#Port.*/Port 22/`."""
    setting = SELECTED_SETTING.fullmatch(pattern) if pattern.startswith("^") else None
    if setting is None:
        return False
    return replacement.lstrip("# ").startswith((setting["name"], "&", "\\1"))


def _parse_editor_call(rest: str) -> FileEdit:
    """All up to the file may be the script, in a language that is not parsed."""
    found = SCRIPT_AND_FILE.match(rest)
    end = max(found.end("script") if found else 0, _skip(SETTING, rest, 0))
    return FileEdit([WrittenText((0, end))], [found["file"]] if found else [])


def _parse_printed(rest: str, *, may_go_on: bool) -> FileEdit:
    begin, closed = _measure_quoted(rest)
    target = REDIRECTION.search(rest, closed) if ">" in rest or "|" in rest else None
    if target is None:
        return FileEdit([WrittenText((begin, len(rest)))] if may_go_on else [], [])
    return FileEdit([WrittenText((begin, target.start()))], [target["file"]])


def _measure_quoted(text: str) -> Span:
    """Return the inside of the quotes with which a text begins; nothing at its begin if it has none."""
    begin = len(text) - len(text.lstrip("\\")) + 1
    quote = text[begin - 1 : begin]
    return (begin, max(text.find(quote, begin), begin)) if quote in ("'", '"') else (0, 0)


def _parse_here_text(rest: str) -> FileEdit:
    found = HERE_TEXT.match(rest, max(rest.find("<<"), 0))
    if found is None:
        return FileEdit([], [])
    begin, end = found.span("word" if found["word"] else "lines")
    files = [word.lstrip(">") for word in rest[:begin].split() if "/" in word]
    return FileEdit([WrittenText((begin + _measure_quoted(rest[begin:end])[0], end))], files)


def _skip(pattern: re.Pattern[str], text: str, place: int) -> int:
    return found.end() if (found := pattern.match(text, place)) else place
