"""Hide the secrets of a CIB in what is said about it, where there is no store to find them in."""

from __future__ import annotations

import re
from functools import cache
from typing import Any

from pcmklog.model import FENCE_SECRET
from pcmklog.parsers.cib.model import Cib
from pcmklog.report.privacy.secrets.masking import Masker, extract_secrets, is_secret
from pcmklog.report.privacy.secrets.patterns import names_file


def hide_secrets(document: dict[str, Any], cib: Cib) -> dict[str, Any]:
    """Mask the secrets in a JSON document: values next to a secret's name, and the secret values of a CIB."""
    hide = cache(Masker(_collect_secrets(cib)).hide)

    def clean(value: Any) -> Any:
        if isinstance(value, str):
            return hide(value)
        if isinstance(value, dict):
            return {key: clean(each) for key, each in value.items()}
        return [clean(each) for each in value] if isinstance(value, list) else value

    return {key: clean(value) for key, value in document.items()}


def _collect_secrets(cib: Cib) -> set[str]:
    pairs = {(each.get("name"), each.get("value")) for each in cib.elements.values() if each.tag == "nvpair"}
    pairs |= {(name, each.value) for node in cib.nodes.values() for name, each in node.attributes.items()}
    secret_names = {name for name in {name for name, _ in pairs} if is_secret(name) or re.fullmatch(FENCE_SECRET, name)}
    found = {value for name, value in pairs if name in secret_names and not names_file(name, value)}
    found.update(secret for value in {value for _, value in pairs} for secret in extract_secrets(value))
    if not found:
        return found
    from pcmklog.report.privacy.secrets.bundle_secrets import is_distinctive  # noqa: PLC0415 - it imports the store

    names = {name.lower() for name in (*cib.nodes, *cib.resources)}
    return {value for value in found if is_distinctive(value, names)}
