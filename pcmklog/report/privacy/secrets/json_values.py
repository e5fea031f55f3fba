"""Clean JSON documents value by value, so that a replacement cannot damage their syntax."""

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from pcmklog.parsers.secret_names import is_secret_setting
from pcmklog.report.privacy.secrets.patterns import HIDDEN


def clean_json(documents: Sequence[str], clean: Callable[[Sequence[str]], list[str]]) -> list[str]:
    """Return the documents with `clean` applied to their string values.

    >>> clean_json(['{"a": ["x", 1], "passwd": "y"}', "[2]"], lambda texts: [text.upper() for text in texts])
    ['{"a":["X",1],"passwd":"[hidden by pcmklog]"}', '[2]']
    """
    parsed = [json.loads(document) for document in documents]
    texts = list(dict.fromkeys(_collect_texts(parsed)))
    cleaned = dict(zip(texts, clean(texts), strict=True))
    results = (_replace_texts(value, cleaned) for value in parsed)
    return [
        document if new == old else json.dumps(new, ensure_ascii=False, separators=(",", ":"))
        for document, old, new in zip(documents, parsed, results, strict=True)
    ]


def _collect_texts(value: Any) -> Iterator[str]:
    if isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _collect_texts(item)
    elif isinstance(value, str):
        yield value


def _replace_texts(value: Any, cleaned: Mapping[str, str]) -> Any:
    if isinstance(value, dict):
        return {key: HIDDEN if _holds_secret(value, key) else _replace_texts(value[key], cleaned) for key in value}
    if isinstance(value, list):
        return [_replace_texts(item, cleaned) for item in value]
    return cleaned[value] if isinstance(value, str) else value


def _holds_secret(fields: Mapping[str, Any], key: str) -> bool:
    """Return whether a field is secret by its key, or is the value in a pair like {"name": "passwd", "value": ...}."""
    value = fields[key]
    if not isinstance(value, str) or not value.strip("*"):
        return False
    if key.endswith("value"):
        return any(isinstance(name, str) and is_secret_setting(name) for other, name in fields.items() if other != key)
    return is_secret_setting(key)
