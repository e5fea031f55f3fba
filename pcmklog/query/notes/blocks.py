"""Split notes into blocks with markdown-it-py.

Its rules read lists, quotations and fences.  One rule of ours stands before them, because notes differ from CommonMark:
each line may begin a field, code may follow text without a gap, and a comment may begin anywhere.
"""

import re
from collections.abc import Mapping
from textwrap import dedent
from typing import Literal, NamedTuple

from markdown_it import MarkdownIt
from markdown_it.rules_block import StateBlock, fence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import PcmklogError
from pcmklog.query.notes.labels import (
    BULLET,
    LABELS,
    MODEL_AUTHOR,
    ONE_LINE,
    PART_LABELS,
    PROSE,
    STEPS,
    TIMELINE_EDITS,
    WITHHELD,
    read_slip,
    split_heading,
    split_label,
)
from pcmklog.query.notes.phrases import ends_sentence, is_command, is_sentence
from pcmklog.report.blocks.code_blocks import LANGUAGE, SHELL
from pcmklog.report.notes.anchors import is_reference

Kind = Literal["heading", "label", "item", "text", "command", "code", "warning"]

MAX_DEPTH, MAX_UNCLOSED = 40, 20
CODE_INDENT = 4
LIST_ITEM = compile_lazily(r"(?:[-*+]|[0-9]{1,3}[.)])[ \t]+\S")
RULER = compile_lazily(r"(?:[-*_=] ?){3,}")
JIRA_TAG = r"(?<![$\\{])\{(?P<tag>code|noformat)(?::[^{}]{0,200})?\}"
FENCE = compile_lazily(rf"`{{3,}}[^`]*$|~{{3,}}|{JIRA_TAG}")
MARKUP = (
    r"(?<!`)(?P<ticks>`{1,9})(?!`)(?P<span>.+?)(?<!`)(?P=ticks)(?!`)|(?P<comment><!--)"
    rf"|(?P<fence>^`{{3,}}[^`]*$|^~{{3,}}.*|(?<!`)`{{3,}}[\w-]*\s*$)|{JIRA_TAG}"
    r"""|(?<![\w$/='"])\{\{(?P<mono>[^\s`{][^`]{0,500}?)(?<!\s)\}\}(?!\})"""
)
IN_PROSE, IN_EVIDENCE = compile_lazily(MARKUP), compile_lazily(rf'{MARKUP}|(?<!\w)["“](?!\s)[^"“”]*["”]')
NESTED_SPAN = compile_lazily(r"`([^`]+[ =]`[^`\s][^`]*`[^`]*)`\s*")  # a command in backticks that has some itself
HERE_DOCUMENT = compile_lazily(r"""(?<!<)<<-? ?['"\\]?(\w+)""")
WORDS = compile_lazily(r"[\w ,]+")
BOLD = compile_lazily(r"(`[^`]+`)|(?<![\w*/])\*\*(?![\s*/])((?:`[^`]+`|[^`]){1,300}?)(?<![\s/])\*\*(?![\w*])")
NAMED_LANGUAGE = compile_lazily(rf"(?:[`~]+ *|\{{code:)(?!(?:bash|shell|console)\b)({LANGUAGE})\}}?\s*")
YAML_LIST = compile_lazily(r"- [a-z_]+:.*\n[a-z_.]+:")


class Block(NamedTuple):
    """A line or a block of code, without its markup.  A `command` is code that only its words show to be that."""

    kind: Kind
    line: int
    text: str
    label: str = ""
    level: int = 0  # of a heading, or of a label that is written as one; of an item, how deeply it is nested
    marker: str = "-"  # of an item; a number has its full stop
    is_apart: bool = False  # it begins a paragraph of its own
    language: str = SHELL  # of code


def split_blocks(text: str) -> list[Block]:
    """Return the blocks of notes in their order, without the comments."""
    reader = _Reader(is_mail=any(map(is_boundary, re.findall(r"(?m)^ *>[> \t]*(.*)", text))))
    parser = MarkdownIt("zero", {"maxNesting": 2 * MAX_DEPTH}).enable(["blockquote", "list"])
    parser.block.ruler.before("blockquote", "notes", reader.read_block, {"alt": ["blockquote", "list"]})
    parser.parse(f"{text}\n")
    return [*reader.blocks[1:], *reader.warnings]


def is_boundary(line: str) -> bool:
    """Return whether a line ends even code: an incident's heading, or a label that is no lower-case key."""
    level, title = split_heading(line)
    is_edit = (slip := read_slip(line)) is not None and slip.is_certain and LABELS[slip.label] in TIMELINE_EDITS
    return _has_label(line, LABELS) or is_edit or bool(level and is_reference(title))


def _has_label(line: str, labels: Mapping[str, str]) -> bool:
    """Return whether a line begins with one of the labels, and is not a lower-case key or a shell comment."""
    name = split_label(line)[0]
    return name in labels and name not in line.partition(":")[0] and not line.startswith("# ")


class _Reader:
    """The rule for all that is no list or quotation.  Its methods take lines from 0, and return the next to read."""

    _state: StateBlock

    def __init__(self, *, is_mail: bool) -> None:
        self.blocks = [Block("heading", 0, "")]
        self.warnings: list[Block] = []
        self._is_mail, self._label = is_mail, ""
        self._end = self._next = self._margin = self._label_margin = self._unclosed = 0
        self._marker = "-"
        self._has_gap = self._is_item = self._has_label = self._is_wrapped = self._in_jira_list = False

    def read_block(self, state: StateBlock, line: int, end: int, silent: bool) -> bool:  # noqa: FBT001 - markdown-it's call
        """Read the block at a line; return False to leave it to the parser's own rules."""
        if silent:  # a line without ">" ends a quotation, and each item is a list, so that every line comes here
            return True
        self._state, self._end = state, end
        self._has_gap |= line > self._next
        text = self._get_text(line)
        if RULER.fullmatch(text):
            self._has_gap, after = True, line + 1
        elif self._is_mail and text.startswith(">") and state.level < MAX_DEPTH:
            return False
        elif after := self._find_indented_end(line):
            self._add_indented(line, after)
        elif LIST_ITEM.match(text) and state.level < MAX_DEPTH:
            self._is_item, self._marker = True, _read_marker(text)
            return False
        else:
            after = self._read_line(line)
        state.line = self._next = after
        return True

    def _get_text(self, line: int) -> str:
        state = self._state
        return state.src[state.bMarks[line] + state.tShift[line] : state.eMarks[line]] if line < self._end else ""

    def _get_code(self, first: int, after: int, indent: int) -> str:
        return self._state.getLines(first, after, indent, keepLastLF=False)

    def _add(self, block: Block) -> None:
        self.blocks.append(block._replace(line=block.line + 1))
        self._has_gap = self._is_item = False

    def _warn(self, line: int, text: str) -> None:
        self.warnings.append(Block("warning", line + 1, text))

    def _find_line(self, first: int, mark: str) -> int | None:
        return next((line for line in range(first, self._end) if mark in self._get_text(line)), None)

    def _find_boundary(self, line: int) -> int:
        """Return where something ends that is not closed, so that it does not swallow the rest."""
        self._unclosed += 1
        if self._unclosed > MAX_UNCLOSED:
            raise PcmklogError(f"The notes have more than {MAX_UNCLOSED} comments and code blocks that are not closed.")
        for later in range(line + 1, self._end):
            text = self._get_text(later)
            if is_boundary(text) or _has_label(text, PART_LABELS):
                return later
        return self._end

    # ------------------------------------------------------------------ comments, and code that is marked

    def _read_line(self, line: int) -> int:
        """Read a line with the comments and the code that begin in it."""
        first, text, place, kept = line, self._get_text(line), 0, ""
        label = self._find_label(line, text) or self._label
        is_literal = is_command(text.removeprefix("# "))
        if label not in ONE_LINE and (nested := NESTED_SPAN.fullmatch(text)):
            self._add_code(line, nested[1])
            return line + 1
        while found := (IN_EVIDENCE if label == "evidence" else IN_PROSE).search(text, place):
            kept, place = kept + text[place : found.start()], found.end()
            if found["comment"]:
                line, text = self._skip_comment(line, text[place - len("--") :])
                kept, place = kept.rstrip() if text.startswith(" ") else kept, 0
            elif is_literal:
                kept += found[0]
            elif found["fence"] or found["tag"]:
                self._add_line(first, kept)
                line, text = self._read_fenced(line, found)
                first, place, kept = line, 0, ""
            elif "`" in (found["span"] or "") and label not in ONE_LINE:
                self._add_line(first, kept)
                self._add_code(line, found["span"].strip())
                kept = ""
            else:
                span = found["mono"] or found["span"]
                kept += f"`{span}`" if span and "`" not in span else found[0]
        kept += text[place:]
        self._add_line(first, kept)
        return self._complete_command(line) if kept.strip() and self.blocks[-1].kind == "command" else line + 1

    def _skip_comment(self, line: int, rest: str) -> tuple[int, str]:
        """Return the last line of a comment, and the text behind it."""
        if "-->" in rest:
            return line, rest.partition("-->")[2]
        if (last := self._find_line(line + 1, "-->")) is None:
            after = self._find_boundary(line)
            self._warn(line, "This comment is not closed with -->; all up to the next label is left out.")
            return after - 1, ""
        if "<!--" in self._get_code(line + 1, last + 1, 0).partition("-->")[0]:
            self._warn(line, f"This comment is not closed before the next one; all up to line {last + 1} is left out.")
        return last, self._get_text(last).partition("-->")[2]

    def _read_fenced(self, line: int, opener: re.Match[str]) -> tuple[int, str]:
        """Read a block of Markdown or Jira; return its last line, and the text behind it."""
        indent, rest = self._state.sCount[line], opener.string[opener.end() :]
        language = named[1] if (named := NAMED_LANGUAGE.fullmatch(opener[0].lower())) else SHELL
        if not (self._has_label or self._is_wrapped) and self._is_around_notes(line):
            self._is_wrapped = True
            return line, rest or _drop_language(opener["fence"] or "")
        if opener["tag"]:
            tag = f"{{{opener['tag']}}}"
            if (last := line if tag in rest else self._find_line(line + 1, tag)) is not None:
                code, _, rest = f"{rest}\n{self._get_code(line + 1, last + 1, indent)}".partition(tag)
                self._add_code(line, code, language)
                return last, rest.rstrip()
        else:
            rest, (code, last) = _drop_language(opener[0]), self._parse_fence(line, opener[0])
            if last is not None:
                self._add_code(line, f"{rest}\n{code}", language)
                return last, ""
        if self._is_wrapped:
            self._is_wrapped, self._has_gap = False, True
            return line, rest
        after = self._find_boundary(line)
        if (code := f"{rest}\n{self._get_code(line + 1, after, indent)}").strip():
            self._warn(line, "This code block is not closed; it ends before the next label.")
            self._add_code(line, code)
        return after - 1, ""

    def _parse_fence(self, line: int, opener: str) -> tuple[str, int | None]:
        """Return the code and the closing line of a fence, which may open behind text and leave its list's margin."""
        state = self._state
        saved = state.tShift[line], state.blkIndent
        state.tShift[line], state.blkIndent = saved[0] + self._get_text(line).rfind(opener), 0
        fence(state, line, self._end, False)  # noqa: FBT003 - a rule takes no keywords
        state.tShift[line], state.blkIndent = saved
        code, last = state.tokens[-1].content, state.line - 1
        return code, last if line + code.count("\n") < last else None

    def _is_around_notes(self, line: int) -> bool:
        for text in map(self._get_text, range(line + 1, self._end)):
            if FENCE.search(text[:200]) or split_label(text)[0] in LABELS:
                return split_label(text)[0] in LABELS
        return False

    def _add_code(self, line: int, code: str, language: str = SHELL) -> None:
        lines = code.split("\n")
        if filled := [place for place, text in enumerate(lines) if text.strip()]:
            if self._is_item:
                self._add(self._make_item(line, ""))
            self._add(Block("code", line + filled[0], "\n".join(lines[filled[0] : filled[-1] + 1]), language=language))

    # ------------------------------------------------------------------ code that is not marked

    def _expects_code(self) -> bool:
        """Return whether a colon, a step that is still empty, or a command stands before."""
        last = self.blocks[-1]
        if last.kind in ("command", "code"):
            return last.kind == "command" and not self._has_gap
        return last.text.rstrip("*_").endswith((":", "\uff1a")) or (not last.text and self._label in STEPS)

    def _find_indented_end(self, line: int) -> int:
        """Return the line after indented code; 0 if there is none, or only prose that goes on."""
        first, depths = self._get_text(line).rstrip(), self._state.sCount
        is_marked = first.startswith(("`", "<!--", "{{")) or FENCE.match(first) or is_boundary(first)
        is_list = BULLET.match(first) and not YAML_LIST.match(f"{first}\n{self._get_text(line + 1)}")
        if depths[line] <= self._margin or not (first and self._label) or self._is_item or is_marked or is_list:
            return 0
        lines = self._list_indented(line)
        is_set_off = self._has_gap and depths[line] >= self._margin + CODE_INDENT
        is_expected = is_set_off or self._expects_code()
        last = self.blocks[-1].text
        is_strong = is_set_off or first[0] == "#" or (last.endswith(":") and len(lines) > 1)
        is_words = len(lines) == 1 and (split_label(first)[0] in LABELS or (not last and WORDS.fullmatch(first)))
        is_prose = ends_sentence(lines[-1]) or (not is_strong and (is_words or is_sentence(first)))
        if self._label in ONE_LINE:
            is_code = is_command(first) and (is_expected or len(lines) > 1)
        elif is_command(first):
            is_code = is_expected or self._label in STEPS or not is_prose
        else:
            is_after_step = self._label in STEPS and (ends_sentence(last) or is_command(last))
            is_code = bool(is_expected or is_after_step) and not is_prose
        return line + len(lines) if is_code else 0

    def _list_indented(self, line: int) -> list[str]:
        """Return the lines up to the margin, a label, or a sentence that is not part of a here-document."""
        lines, depths, word = list[str](), self._state.sCount, ""
        for own in range(line, self._end):
            text = self._get_text(own).rstrip()
            is_prose = depths[own] <= depths[line] and re.fullmatch(r"[A-Z][a-z]+ [a-z].*[.:]", text)
            is_end = not word and (is_prose or is_boundary(text) or FENCE.match(text))
            if lines and text and (depths[own] <= self._margin or is_end):
                break
            opened = HERE_DOCUMENT.search(text)
            word = "" if text == word else word or (opened[1] if opened else "")
            lines.append(text)
        while not lines[-1]:
            lines.pop()
        return lines

    def _add_indented(self, line: int, after: int) -> None:
        indent = min(self._state.sCount[own] for own in range(line, after) if self._get_text(own))
        code = self._get_code(line, after, indent)
        if not re.search(r"(?m)^\S", code):  # the rest of a tab in a nested quotation
            code = dedent(code)
        self._add_code(line, code)
        if "<!--" in code:
            self._warn(line, "This indented code has a comment, which is shown with it.")

    def _complete_command(self, line: int) -> int:
        """Add the lines that a backslash or a here-document ties to a command."""
        text, after = self.blocks[-1].text, line + 1
        word = opened[1] if (opened := HERE_DOCUMENT.search(text)) else ""
        while after < self._end and (text != word if word else text.endswith("\\")):
            if is_boundary(text := self._get_text(after).rstrip()):
                break
            after += 1
        if code := self._get_code(line + 1, after, self._state.sCount[line]).rstrip():
            self._add(Block("command", line + 1, code))
        return after

    # ------------------------------------------------------------------ the other lines

    def _add_line(self, line: int, text: str) -> None:
        if not (text := text.strip()):
            return
        block = self._classify(line, text)
        if block.kind == "label" or (block.kind == "heading" and is_reference(block.text)):
            self._label = block.label
        elif block.kind == "heading" or not self._label:
            self._label = "remarks" if block.kind != "heading" or self._label else ""
        self._has_label |= block.kind == "label" and not block.text.startswith(MODEL_AUTHOR)  # a fence may follow that
        self._in_jira_list = block.kind == "item" and text.startswith("#")
        self._margin = self._state.sCount[line]
        if block.kind == "label":
            self._label_margin = self._margin
        if block.kind != "command" and self._label != "evidence" and not self._is_bold_paragraph(line, block):
            block = block._replace(text=BOLD.sub(lambda found: found[1] or found[2], block.text))
        self._add(block)

    def _is_bold_paragraph(self, line: int, block: Block) -> bool:
        """Return whether a line is a whole paragraph in bold.  One that can become a title or a summary never is."""
        is_opening = block.kind == "label" or not self.blocks[-1].text
        can_be_bold = self._label in (("risks", "remarks") if is_opening else PROSE) and (is_opening or block.is_apart)
        below = self._get_text(line + 1)
        is_whole = block.text.startswith("**") and " " in block.text and BOLD.fullmatch(block.text)
        return bool(can_be_bold and is_whole and (not below or self._find_label(line + 1, below)))

    def _make_item(self, line: int, text: str) -> Block:
        return Block("item", line, text, level=self._state.level + 1, marker=self._marker if self._is_item else "-")

    def _find_label(self, line: int, text: str) -> str:
        """Return the field that a line begins with its exact label; nothing for any other line."""
        name = split_label(text)[0]
        if name not in PART_LABELS:
            return LABELS.get(name, "")
        if split_heading(text)[0] or BULLET.match(text):
            return ""
        is_first = self._label in ("", "author") or not self._has_label
        is_nested = self._state.sCount[line] > self._label_margin
        is_wrapped = not self._has_gap and text.lstrip("*_")[0].islower()
        return PART_LABELS[name] if is_first or not (is_nested or is_wrapped) else ""

    def _read_label(self, line: int, text: str, level: int) -> Block | None:
        """Return the block of a line with a label that is right or nearly right."""
        if label := self._find_label(line, text):
            return Block("label", line, split_label(text)[1], label, level)
        if not (slip := read_slip(text)):
            return None
        if slip.is_certain:
            return Block("label", line, slip.value, LABELS[slip.label], level)
        advice = f'Write "{slip.label.capitalize()}:", or put "Remark:" before ordinary text.'
        self._warn(line, f"This looks like a mistyped label, so the customer's post-mortem omits its text. {advice}")
        return Block("label", line, text, WITHHELD, level)

    def _classify(self, line: int, text: str) -> Block:
        name, (level, title) = split_label(text)[0], split_heading(text)
        if labelled := self._read_label(line, text, level):
            return labelled
        bullet = None if self._is_item else BULLET.match(text)
        if self._is_item or bullet:
            return self._make_item(line, text[bullet.end() :] if bullet else text)
        if level and (is_reference(title) or not self._is_in_value(line, text)):
            return Block("heading", line, title, level=level)
        if level:
            words = text.lstrip("#").strip()
            is_item = level > 1 or self._label in ONE_LINE or is_sentence(words) or words.startswith("`")
            return self._make_item(line, words) if is_item else Block("command", line, text)
        if self._is_bare_command(line, text):
            return Block("command", line, text)
        is_apart = self._has_gap or (bool(name) and text.lstrip("*_")[0].isupper())
        return Block("text", line, text, is_apart=is_apart and not self._state.sCount[line])

    def _is_in_value(self, line: int, text: str) -> bool:
        """Return whether the `#` of a line is root's prompt or an item of Jira's list, and no heading."""
        if self._in_jira_list and not self._has_gap:
            return text.startswith("#")
        if not text.startswith("# ") or self._label in ("", "author") or not self._has_label:
            return False
        last = self.blocks[-1].text
        if last.endswith(":") or is_command(text[2:]) or self._get_text(line + 1).startswith("# "):
            return True
        is_title = text[2].isupper() or (self._has_gap and WORDS.fullmatch(text[2:]))
        return not is_title or (not self._has_gap and (self._label in STEPS or not last))

    def _is_bare_command(self, line: int, text: str) -> bool:
        if self._label not in STEPS:
            return self._label not in ONE_LINE and self._expects_code() and is_command(text)
        is_announced = self._expects_code() and bool(self.blocks[-1].text and re.match(r"[a-z./]|[A-Z_]+=", text))
        below = self._get_text(line + 1)
        is_alone = self.blocks[-1].kind != "command" and (not below or is_sentence(below))
        return is_command(text) or (is_announced and not (is_sentence(text) or (is_alone and WORDS.fullmatch(text))))


def _read_marker(item: str) -> str:
    number = re.match(r"\d+", item)
    return f"{number[0]}." if number else "-"


def _drop_language(opener: str) -> str:
    """Return what stands behind a fence, unless it is one word."""
    words = opener.lstrip("`~").strip()
    return words if " " in words and not re.match(r"\w+ +(?:title=|\{)", words) else ""
