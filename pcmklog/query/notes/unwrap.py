"""Undo the word wrapping of `ollama run`, which wraps even in a pipe (`displayResponse` in its cmd/cmd.go).

At the margin it erases the begun word, breaks the line, and prints that word again.  A word that fills nearly a whole
line is printed again without being erased.
"""

from rich.cells import cell_len

from pcmklog.common.lazy_regex import compile_lazily

MARGIN, LONGEST_WORD = 75, 70  # columns, where the output is no terminal
LINE_BREAK = "\x1b[K\n"
ERASED_WORD = compile_lazily(r"\x1b\[(\d{1,3})D\x1b\[K\n")


def undo_wrapping(text: str) -> str:
    """Return the text that the model wrote; one without such line breaks is unchanged."""
    if LINE_BREAK not in text:
        return text
    kept, word, column, place = [], "", 0, 0
    while place < len(text):
        start = place
        if erased := ERASED_WORD.match(text, place):
            column = int(erased[1])
            place = erased.end() + (len(word) if cell_len(word) == column else column)
        elif column >= MARGIN and not word and text.startswith(LINE_BREAK, place):
            place, column = place + len(LINE_BREAK), 0
        elif column == MARGIN and cell_len(word) > LONGEST_WORD and text.startswith(word, place):
            place, word, column = place + len(word), "", -1  # the next character is not counted
        letter = text[place : place + 1]
        kept.append(letter)
        column += cell_len(letter)
        if place == start:  # the character at a break neither joins nor ends ollama's word
            word = "" if letter in " \t\r\n" or cell_len(letter) > 1 else word + letter
            column = 0 if letter in "\r\n" else column
        place += 1
    return "".join(kept)
