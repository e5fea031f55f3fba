"""Remove what controls a terminal from captured text."""

from pcmklog.common.lazy_regex import compile_lazily

# Colours, titles and links of a terminal, its keypad and character sets; and what a carriage return let it write over.
TERMINAL = compile_lazily(rb"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]*(?:\x07|\x1b\\)|[()][0-9A-Z]|[=>78cDEHM])|\x07")
OVERWRITTEN = compile_lazily(rb"(?m)^[^\r\n]*\r(?=[^\r\n])")
ESCAPE = b"\x1b"
HARD_BLANK = "\u00a0".encode()


def strip_terminal_codes(block: bytes) -> bytes:
    """Remove terminal control sequences and the hard blanks of a web page; line numbers stay."""
    if ESCAPE in block:
        block = TERMINAL.sub(b"", block)
        if b"\r" in block:
            block = OVERWRITTEN.sub(b"", block)
    # A single byte is looked for ten times as fast as two.
    return block.replace(HARD_BLANK, b" ") if HARD_BLANK[:1] in block else block
