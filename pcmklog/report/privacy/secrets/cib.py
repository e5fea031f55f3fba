"""Hide the secrets of a CIB in what is said about it, where there is no store to find them in."""

from functools import cache
from typing import Any

from pcmklog.parsers.cib.model import Cib
from pcmklog.report.privacy.secrets.masking import Masker, extract_secrets
from pcmklog.state.config.secret_values import has_secret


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
    pairs |= {(each.tag, each.get("value")) for each in cib.elements.values() if each.tag == "recipient"}
    found = {secret for value in {value for _, value in pairs} for secret in extract_secrets(value)}
    secret_pairs = [pair for pair in pairs if has_secret(*pair)]
    if not (found or secret_pairs):
        return found
    from pcmklog.report.privacy.secrets import bundle_secrets, configured  # noqa: PLC0415 - they import the store

    names = {name.lower() for name in (*cib.nodes, *cib.resources)}
    return bundle_secrets.select_distinctive(found | configured.collect_parameter_secrets(secret_pairs, names), names)
