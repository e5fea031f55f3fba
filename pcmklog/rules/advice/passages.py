"""Keep or drop the passages of advice that are true only in some circumstances.

    [changes] Restart the node.[if-fencing] It can be fenced meanwhile.[else] Its services can run twice.[end]

A passage is kept unless the input rules its circumstance out, so a manual page has all of them.
final_state.py decides that for a cluster.  Passages cannot be nested, and contain no commands on their own lines.
"""

import re
from collections.abc import Callable

from pcmklog.common.lazy_regex import compile_lazily

CIRCUMSTANCES = ("fencing", "fence-device", "unfencing", "sbd", "services")
PASSAGE = compile_lazily(rf"\[if-({'|'.join(CIRCUMSTANCES)})\](.*?)(?:\[else\](.*?))?\[end\]", re.DOTALL)


def choose_passages(text: str, is_possible: Callable[[str], bool] | None = None) -> str:
    """Return a text with the passages whose circumstance is possible, and with the alternatives of the others."""

    def choose(passage: re.Match[str]) -> str:
        circumstance, wording, alternative = passage.groups("")
        return wording if is_possible is None or is_possible(circumstance) else alternative

    return PASSAGE.sub(choose, text) if "[if-" in text else text
