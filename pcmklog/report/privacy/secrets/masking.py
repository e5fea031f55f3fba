"""Passwords, keys and tokens in configuration and logs, made unreadable.

<fencedevice agent="fence_ipmilan" login="admin" passwd="x"/>             an attribute
<nvpair id="st1-passwd" name="passwd" value="x"/>                          an attribute beside its name
nvpair[@id='st1-passwd']:  @value=x                                        a change of the CIB as Pacemaker logs it
primitive st1 stonith:fence_ipmilan params passwd=x                       a parameter
Executing: /usr/sbin/fence_ipmilan -l admin -p x                          an option of a command
passwd: x                                                                 a line of a configuration file
https://admin:x@192.0.2.9/redfish                                         an address
Authorization: Bearer x                                                   a header of HTTP

Each place is looked for in the text as it stands and with its encodings taken off, one after the other.
"""

import re
from bisect import bisect_right
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, cached_property, lru_cache, reduce
from itertools import accumulate, compress, groupby
from operator import not_
from typing import TYPE_CHECKING

from pcmklog.common import automata
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.files.markers import BEFORE_USERS, ORDINARY_USER
from pcmklog.parsers.secret_names import IN_NAMES, IN_WORDS, NAMES, WORDS, describes_value
from pcmklog.report.blocks.code_blocks import LANGUAGE, OPENING_FENCE
from pcmklog.report.privacy.secrets import ansible_tasks, encodings, misspellings, parameters, patterns, unnamed
from pcmklog.report.privacy.secrets.known_values import ValueMatcher, fold_case
from pcmklog.report.privacy.secrets.line_sieve import sieve_texts
from pcmklog.report.privacy.secrets.own_commands import find_own_commands, spare_fixed_text
from pcmklog.report.privacy.secrets.own_words import blank_names, is_own_word
from pcmklog.report.privacy.secrets.patterns import ANY_NAME, ANY_WORD, HIDDEN, SecretSpan, compile_pattern
from pcmklog.report.privacy.secrets.places import PLACES
from pcmklog.state.host.commands.option_owners import is_other_argument

if TYPE_CHECKING:
    from pcmklog.store import Store

__all__ = ["HIDDEN", "Masker", "extract_secrets", "hide_spans", "masked"]

MAX_LAYERS = 6  # of encodings within each other
BATCH = 2000  # texts, which together fit into the processor's cache
COVERED = "*" * len(HIDDEN)
CONTINUED = compile_lazily(r"(?s) ?\\\n(?!```)[ \t]*|(.)")  # a character of a command whose lines are joined
FENCE = compile_lazily(rf"(?m)\n?^`{{3,}}(?:{LANGUAGE})?$\n?")
ELEMENT_NAME = compile_lazily(r"""\sname=\\*["']([\w.-]+)""")
ORDINARY_LOGIN = compile_lazily(f"(?i:{'|'.join(BEFORE_USERS)}){ORDINARY_USER}")
RESOURCES = """
select resource as name from service union select parent from service union select resource from outage
union select device from fencing
"""


class Masker:
    """Masks secrets that are recognised by their context, and the values in `known` wherever they occur.

    The `store` is asked only about a text that has an edit, a line of a file, a change of the CIB or a state.
    """

    def __init__(self, known: Iterable[str] = (), store: Store | None = None) -> None:
        self._store = store
        values = frozenset(known)
        self._known = ValueMatcher(values) if values else None
        self.hide = lru_cache(4096)(self._hide)
        """Return the text without its secrets; what its collector hid by asterisks stays."""
        self._hide_but_own_words = lru_cache(4096)(self._hide_foreign_parts)

    def hide_in_sentence(self, text: str) -> str:
        """The same for a text that pcmklog may have worded, whose own words stay."""
        return text if self.hide(text) == text else self._hide_but_own_words(text)

    def hide_known(self, text: str) -> str:
        """Return the text without the `known` values, even if they are encoded.  Their context is not looked at."""
        spans = (
            reduce(lambda inner, layer: layer.locate(*inner), layers, span)
            for plain, layers in _peel(text)
            for span in (self._known.find(fold_case(plain)) if self._known else ())
        )
        return hide_spans(text, spans)

    def hide_all(self, texts: Sequence[str]) -> list[str]:
        """The same for many texts: most have no word that stands beside a secret, which is found out at once."""
        cleaned = [*texts]
        for numbers in _make_batches(texts):
            for position in self._sift([texts[number] for number in numbers]):
                text = texts[numbers[position]]
                if (hidden := self.hide(text)) != text:
                    cleaned[numbers[position]] = hidden
        return cleaned

    def find_changed(self, texts: Sequence[str]) -> set[str]:
        """Return those of many texts that `hide` changes; they need not be lines of logs."""
        batches = ([texts[number] for number in numbers] for numbers in _make_batches(texts))
        suspects = (batch[position] for batch in batches for position in self._sift(batch, are_lines=False))
        return {text for text in suspects if self.hide(text) != text}

    def _sift(self, texts: Sequence[str], *, are_lines: bool = True) -> set[int]:
        """Return the positions of the texts that may have a secret; in lines, the ORDINARY names are no sign of one."""
        joined = "\n".join(texts)
        low = fold_case(joined)
        ends = [*accumulate([len(text) + 1 for text in texts])]
        places = [match.start() for sign in unnamed.SIGNS for match in sign.finditer(low)]
        places += (begin for begin, _ in (self._known.find(low) if self._known else ()))
        certain = {bisect_right(ends, place) for place in places}
        if not are_lines:
            return certain.union(sieve_texts(texts))
        words = (place for place in _find_words(low) if not ORDINARY_LOGIN.match(joined, place))
        worded = [*{bisect_right(ends, place) for place in words} - certain]
        return certain.union(worded[number] for number in sieve_texts([texts[position] for position in worded]))

    def _hide(self, text: str) -> str:
        low = fold_case(text)
        if not (_finder()[2].find_all(low) or any(sign.search(low) for sign in unnamed.SIGNS)):
            return hide_spans(text, self._known.find(low)) if self._known else text
        return encodings.rewrite_audit_fields(text, lambda plain: hide_spans(plain, self._find(plain)))

    def _find(self, text: str) -> Iterator[tuple[int, int]]:
        find = _find_spans_in_code if OPENING_FENCE.search(text) else _find_spans
        return find(text, self._known, self._store)

    def _hide_foreign_parts(self, text: str) -> str:
        return encodings.rewrite_audit_fields(text, lambda plain: hide_spans(plain, self._find_foreign(plain)))

    def _find_foreign(self, text: str) -> Iterator[tuple[int, int]]:
        """Yield the secrets of a sentence that are neither our own words nor the fixed text of our commands."""
        commands = find_own_commands(text)
        neutral = blank_names(text, {command.span for command in commands}, lambda: self._resources)
        known = self._known.find(fold_case(text)) if self._known else ()
        for span in (*self._find(neutral), *known):
            if not is_own_word(text, span, lambda: self._resources):
                yield from spare_fixed_text(span, commands)
        for start, stop in (value for command in commands for value in command.values):
            yield from ((start + begin, start + end) for begin, end in self._find(neutral[start:stop]))

    @cached_property
    def _resources(self) -> set[str]:
        return {row.name for row in self._store.rows(RESOURCES)} if self._store else set()


masked = Masker().hide


def extract_secrets(text: str) -> set[str]:
    """Return the decoded secret values in a text that should be masked in other texts too."""
    found: set[str] = set()

    def collect(plain: str) -> str:
        for layer, _ in _peel(plain):
            for begin, end, is_certain in _match_places(layer):
                found.update(_list_parts(layer[begin:end], is_certain=is_certain))
        return plain

    encodings.rewrite_audit_fields(text, collect)
    return found


def _list_parts(value: str, *, is_certain: bool) -> list[str]:
    """Return a value, and the words in it that may be repeated alone."""
    if not is_certain:
        return [*filter(patterns.is_random, re.split(r"""[\s;,="']+""", value))]
    if COVERED in value:
        return []
    words = value.split()
    unbracketed = [value.rstrip(")]")] if value.endswith((")", "]")) else []  # the bracket may be that of the message
    return [value, *unbracketed, *(word for word in words[:1] if not patterns.is_unlike_password(word))]


def _peel(text: str) -> Iterator[tuple[str, tuple[encodings.DecodedText, ...]]]:
    """Yield the text and each decoded form of it, with the layers that lead back to the text, the innermost first."""
    text = encodings.blank_argument_names(text.replace(HIDDEN, COVERED))
    if ") CMD (" in text:  # cron's closing bracket is not part of the last argument
        text = text.removesuffix(")")
    layers: tuple[encodings.DecodedText, ...] = ()
    yield text, layers
    is_url = False
    while len(layers) < MAX_LAYERS and (decoded := encodings.decode_layer(text, is_url=is_url)):
        is_url = is_url or decoded.text.count("%") < text.count("%")
        text, layers = decoded.text, (decoded, *layers)
        yield text, layers


def _find_spans(text: str, known: ValueMatcher | None, store: Store | None) -> Iterator[tuple[int, int]]:
    for plain, layers in _peel(text):
        by_place = ((span.begin, span.end) for span in _match_places(plain))
        by_default = unnamed.find_unnamed_values(plain, text, store)
        for span in (*by_place, *by_default, *(known.find(fold_case(plain)) if known else ())):
            yield reduce(lambda inner, layer: layer.locate(*inner), layers, span)


def _find_spans_in_code(text: str, known: ValueMatcher | None, store: Store | None) -> Iterator[tuple[int, int]]:
    """The same for a text with fenced code: a backslash continues a command, and a fence is never hidden."""
    places = [part.start() for part in CONTINUED.finditer(text)] + [len(text)]
    fences = {place for fence in FENCE.finditer(text) for place in range(*fence.span())}
    for begin, end in _find_spans(CONTINUED.sub(lambda part: part[1] or " ", text), known, store):
        for is_fence, group in groupby(range(places[begin], places[end]), fences.__contains__):
            if not is_fence:
                hidden = [*group]
                yield hidden[0], hidden[-1] + 1


def hide_spans(text: str, spans: Iterable[tuple[int, int]]) -> str:
    """Return the text with HIDDEN in place of the spans; those that overlap are one."""
    parts: list[str] = []
    done = 0
    for begin, end in sorted(spans):
        if begin > done or not parts:
            parts += [text[done:begin], HIDDEN]
        done = max(done, end)
    return "".join([*parts, text[done:]]) if parts else text


def _make_batches(texts: Sequence[str]) -> Iterator[list[int]]:
    """Yield the positions of texts to search together; one that is not ASCII would slow the search of all others."""
    are_ascii = [*map(str.isascii, texts)]
    for selected in (are_ascii, map(not_, are_ascii)):
        numbers = [*compress(range(len(texts)), selected)]
        yield from (numbers[start : start + BATCH] for start in range(0, len(numbers), BATCH))


def _find_words(low: str) -> list[int]:
    """Return where the words and escapes begin of which one stands beside every secret."""
    data = low.encode() if low.isascii() else low.encode("ascii", "replace")  # each character is one byte
    if b"op-secure-params" in data:
        data = re.sub(NAMES_ONLY.pattern.encode(), lambda names: b"." * len(names[0]), data)
    data = OPERATION_KEY.sub(b" ...=", data)
    found = [begin for word, begin, _ in _quick_finder().find_leftmost(data) if word >= len(ORDINARY)]
    if not low.isascii():
        foreign = (word for word in _finder()[0] if not word.isascii() and word in low)
        found += (each.start() for word in foreign for each in re.finditer(word, low))
    return found


# Pacemaker's names of parameters that it hides itself, in each operation that it logs in full.
NAMES_ONLY = compile_lazily(r'op-secure-params=\\*"[^"<>\n]*"')
OPERATION_KEY = compile_lazily(rb" key=(?<=\d key=)(?=[\w.-]+_(?:monitor|start|stop|promote|demote|notify)_\d+ )")
"""In the result of each operation: `call=12 key=vip_start_0 rc=0`."""
ORDINARY = (
    b"operation_key=", b"transition-key=", b"transition_key=", b"op_key=", b'op_key"', b"ipcs_", b"rc-code=",
    b": unassigning", b"unassign_resource)", b"_assign)", b"with signal", b"connected[", b"[knet", b"(passive)",
    b"connected ", b"connected=", b"connected'", b'connected"', b"connected:", b"connection ", b"connect to ",
    b"connect)", b"connect_", b"' signal", b"_signal", b"_signon)", b"kronosnet", b"totemknet ", b"reaping ", b"_reap_",
    b"clean-up ", b"no-quorum-policy ", b"stonith-ng", b"stonith-enabled", b"_authentic_process",
    b":session): session ", b"sshd-session[", b"_connect: ", b".xml.sig)",
)  # fmt: skip
"""Names in many lines of Pacemaker and of logins that end, or go on, like those beside secrets, and are none."""
FEATURE = " cibsecrets "  # of Pacemaker's build, which each start names


@cache
def _finder() -> tuple[list[str], dict[str, list[int]], automata.TextFinder]:
    """Finds the words or escapes beside any secret, in lower case; with the places that need each."""
    others = (*misspellings.MARKS, HIDDEN, *IN_NAMES, *IN_WORDS, *encodings.MARKS, *unnamed.MARKS)
    needing: dict[str, list[int]] = {word: [] for word in others}
    for number, (_, way) in enumerate(PLACES):
        for word in way.needs:
            needing.setdefault(word, []).append(number)
    words = sorted(needing.keys() - {ANY_NAME, ANY_WORD})
    return words, needing, automata.TextFinder(words)


@cache
def _quick_finder() -> automata.BytesFinder:
    """The same for many texts, as bytes; an ORDINARY name covers the words in it."""
    words = [word.encode() for word in _finder()[0] if word.isascii()]
    return automata.BytesFinder([*ORDINARY, *words])


def _match_places(text: str) -> list[SecretSpan]:
    """Return the secrets that show by their place.  Each command and line of an Ansible task is also searched."""
    task = ansible_tasks.parse_task(text)
    if task is None:
        return _match_text(text)
    spans = [span for span in _match_text(text) if not ansible_tasks.is_task_syntax(task, span[:2])]
    spans += (SecretSpan(*span) for span in ansible_tasks.find_named_secrets(task))
    spans += (SecretSpan(*span, is_certain=False) for span in task.select("stdin"))
    for begin, end in ansible_tasks.list_inner_texts(task):
        spans += (
            span._replace(begin=begin + span.begin, end=begin + span.end) for span in _match_text(text[begin:end])
        )
    return spans


def _match_text(text: str) -> list[SecretSpan]:
    """Return the secrets that show by their place, also beside a misspelt name."""
    low = fold_case(text).replace(FEATURE, " " * len(FEATURE))
    if "op-secure-params" in low:
        low = NAMES_ONLY.sub(lambda names: " " * len(names[0]), low)
    words, _, finder = _finder()
    hits = finder.find_all(low)
    if not hits:
        return []
    found = {words[number] for number, _, _ in hits}
    if not found.isdisjoint(misspellings.MARKS) and (corrected := misspellings.correct_names(text, found)) != text:
        return [*_match_text(corrected), *_match_words(text, low, hits, found)]
    return _match_words(text, low, hits, found)


def _match_words(text: str, low: str, hits: list[tuple[int, int, int]], found: set[str]) -> list[SecretSpan]:
    """Try the places that need one of the `found` words.  Each secret is covered by asterisks before the next."""
    _, needing, _ = _finder()
    names = [] if found.isdisjoint(IN_NAMES) else _names(low, hits)
    if names:
        found.add(ANY_NAME)
    if not found.isdisjoint(IN_WORDS) and compile_pattern(WORDS).search(low):
        found.add(ANY_WORD)
    spans = _find_in_attributes(text, found)
    text = _cover(text, spans)
    for number in sorted({number for word in found for number in needing[word]}):
        program, way = PLACES[number]
        if way.options and not any(option in low for option in way.options):
            continue
        new = _match_place(text, program, way, names)
        text = _cover(text, new)
        spans += new
    return spans


def _find_in_attributes(text: str, found: set[str]) -> list[SecretSpan]:
    """Return the secrets in the `value` attributes of a text that has the `found` words."""
    if "value=" not in found:
        return []
    spans = [] if found.isdisjoint((ANY_NAME, ANY_WORD)) else [*_find_beside_names(text)]
    return spans + [SecretSpan(*span) for span in parameters.find_named_secrets(text)]


def _match_place(text: str, program: str | None, way: patterns.SecretPattern, names: list[int]) -> list[SecretSpan]:
    """Return the secrets at one place, which is sought in the commands of the `program` if it has one."""
    if program:
        spans = [span for one in compile_pattern(program).finditer(text) for span in way.find(one[0], one.start())]
    elif way.stands(text, names):
        spans = [*way.find(text)]
    else:
        return []
    return [span for span in spans if not _is_other_argument(text, span)]


def _is_other_argument(text: str, span: SecretSpan) -> bool:
    """Return whether a match is the argument of an option that takes no password there, and does not look like one."""
    word = text[span.begin : span.end].partition("=")[0]
    return is_other_argument(text, span.begin) and patterns.is_unlike_password(word)


def _cover(text: str, spans: list[SecretSpan]) -> str:
    if not spans:
        return text
    characters = [*text]
    for begin, end, _ in spans:
        characters[begin:end] = "*" * (end - begin)
    return "".join(characters)


def _names(low: str, hits: list[tuple[int, int, int]]) -> list[int]:
    """Where each of NAMES begins: around the words that were found, of which a long line of XML has few."""
    words, _, _ = _finder()
    search = compile_pattern(NAMES).search
    found: list[int] = []
    for number, begin, end in hits:
        if words[number] in IN_NAMES:
            at, stop = max(begin - patterns.REACH, 0), end + patterns.REACH
            while name := search(low, at, stop):
                found.append(name.start())
                at = name.start() + 1
    return found


def _find_beside_names(text: str) -> Iterator[SecretSpan]:
    """Yield the values that stand beside their name in an element of XML."""
    for element in patterns.ELEMENT.finditer(text):
        is_parameter = element[0].startswith("<nvpair ") and " name=" in element[0]
        if not is_parameter and compile_pattern(patterns.NAMED).search(element[0]):
            name = "".join(ELEMENT_NAME.findall(element[0]))
            spans = patterns.BESIDE.find(element[0], element.start())
            for span in spans:
                value = text[span.begin : span.end]
                if not (patterns.names_file(name, value) or describes_value(name, value)):
                    yield span
