"""Make the JSON Schema of the JSON report from the type `Report`; `make docs` writes it into the package."""

import json
from pathlib import Path
from typing import Any, NotRequired, get_origin, get_type_hints

import msgspec

from pcmklog.report.data.types import Report
from pcmklog.report.json_view import PAGE_ONLY

Schema = dict[str, Any]

SCHEMA_FILE = Path(__file__).resolve().parents[1] / "pcmklog/report/report.schema.json"
DIALECT = "https://json-schema.org/draft/2020-12/schema"


def build_schema() -> Schema:
    """Return the schema of the JSON report.  Every object in it allows unknown keys."""
    types = msgspec.json.schema(Report)["$defs"]
    report = types.pop(Report.__name__)
    report["properties"] = {key: value for key, value in report["properties"].items() if key not in PAGE_ONLY}
    hints = get_type_hints(Report, include_extras=True)
    report["required"] = [key for key in report["properties"] if get_origin(hints[key]) is not NotRequired]
    definitions = {name: _normalize_schema(types[name]) for name in sorted(types)}
    return {"$schema": DIALECT, **_normalize_schema(report), "title": "pcmklog report", "$defs": definitions}


def render_schema() -> str:
    """Return the text of the schema's file."""
    return json.dumps(build_schema(), indent=2) + "\n"


def _normalize_schema(schema: Schema) -> Schema:
    """Fix the order and the white space, which differ between releases of msgspec and of Python."""
    result = {keyword: schema[keyword] for keyword in sorted(schema)}
    for keyword, value in result.items():
        match keyword:
            case "description":
                result[keyword] = " ".join(value.split())
            case "required":
                result[keyword] = sorted(value)
            case "anyOf":
                result[keyword] = sorted(map(_normalize_schema, value), key=json.dumps)
            case "items" | "additionalProperties":
                result[keyword] = _normalize_schema(value)
            case "properties":
                result[keyword] = {key: _normalize_schema(value[key]) for key in sorted(value)}
    return result
