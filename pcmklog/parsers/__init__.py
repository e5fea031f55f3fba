"""Parsers of everything that a bundle holds as text.

    decode -> extract -> unwrap -> classify -> parse -> recover

`bundle` decodes. `chain` runs the transforms of `registry`, which extract and unwrap; they lie in `documents`,
`exports`, `journal`, `pasted` and `cleanup`. `ingest` classifies the result and has it parsed as a log (`logs`), as
status output (`status`) or as configuration (`config`). A format module may also be dropped into this folder: see
`plugins`.
"""

from pcmklog.parsers.chain import Layout, apply_layout, clean_block, detect_layout, unwrap_blocks
from pcmklog.parsers.headers import Format, formats

__all__ = ["Format", "Layout", "apply_layout", "clean_block", "detect_layout", "formats", "unwrap_blocks"]
