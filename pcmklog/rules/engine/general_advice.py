"""Load the advice that belongs to no single rule."""

from collections.abc import Mapping
from functools import cache

from pcmklog.common import packaged


@cache
def load_general_advice() -> Mapping[str, str]:
    """Return the templates of general_advice.toml by name."""
    return packaged.table("pcmklog.rules.engine", "general_advice.toml")
