"""Load the table that says which part the findings of each rule have in the account of an incident."""

from functools import cache
from typing import Any

from pcmklog.common import packaged


@cache
def load_finding_roles() -> dict[str, Any]:
    """Return `roles.toml`."""
    return packaged.table(__package__, "roles.toml")
