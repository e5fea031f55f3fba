"""The customer's page, `--format customer`: the post-mortem of the HTML report, without scripts, logs or files.

It is made from the markup of the HTML report, by the same rules as assets/customer.js uses for a page that the reader
saves.  A `<template>` replaces the content of its parent, and an element with `data-internal` is removed.
"""

from html.parser import HTMLParser
from xml.etree.ElementTree import Element, TreeBuilder, tostring

from markupsafe import Markup

from pcmklog.report.facts import Report
from pcmklog.report.html import span
from pcmklog.report.html.accounts import PageAccounts
from pcmklog.report.html.chart import get_node_colours
from pcmklog.report.html.packed_accounts import AccountPacker
from pcmklog.report.html.page import Fragments, make_jinja_environment, read_styles

PAGE = Markup("""<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; \
form-action 'none'">
<title>{title}</title><style>{style}</style></head>
{body}</html>
""")
EMPTY_TAGS = ("br", "wbr")
STYLED_ATTRIBUTE = "data-label"


class _TreeReader(HTMLParser):
    """Reads the markup of our templates, which close all their elements."""

    def __init__(self) -> None:
        super().__init__()
        self.builder = TreeBuilder()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.builder.start(tag, {name: value or "" for name, value in attrs})
        if tag in EMPTY_TAGS:
            self.builder.end(tag)

    def handle_endtag(self, tag: str) -> None:
        self.builder.end(tag)

    def handle_data(self, data: str) -> None:
        self.builder.data(data)


def render(report: Report) -> str:
    """Render the main incident.  If there are several, render their list, and if there is none, the review."""
    reader = _TreeReader()
    reader.feed(_render_body(report).strip())
    body = reader.builder.close()
    _adapt_for_customer(body)
    headings = (body.find(path) for path in (".//*[@class='headline']", ".//h2"))
    title = next(("".join(heading.itertext()) for heading in headings if heading is not None), "Post-mortem")
    markup = Markup(tostring(body, encoding="unicode", method="html"))  # noqa: S704 - `tostring` escapes all texts
    return str(PAGE.format(title=title, style=read_styles(), body=markup))


def _render_body(report: Report) -> str:
    document = PageAccounts(report)
    template = make_jinja_environment().get_template("customer.html.j2")
    return template.render(
        report=report,
        postmortem=report["postmortem"],
        document=document,
        shown_stories={document.main_incident or "all"},
        node_colours=get_node_colours(document.writer),
        whole_scale=span.scale_report(report),
        packer=AccountPacker(),
        once=Fragments().once,
        anchors={},
        listed=(),
        told_incidents=(),
        events=None,
    )


def _adapt_for_customer(element: Element) -> None:
    """Give an element the customer's words, and remove what is internal or serves only the scripts."""
    if (version := element.find("template")) is not None:
        element.text, element[:] = version.text, [*version]
    for child in [*element]:
        is_internal = _is_internal(child)
        _adapt_for_customer(child)
        if is_internal or _is_empty_part(child):
            _remove_child(element, child)
    for name, value in [*element.items()]:
        is_for_scripts = name.startswith("data-") and name != STYLED_ATTRIBUTE
        if is_for_scripts or (name == "href" and value.startswith("#")):
            del element.attrib[name]
    if "row" in _list_classes(element):
        element.attrib.pop("hidden", None)


def _list_classes(element: Element) -> list[str]:
    return element.get("class", "").split()


def _is_internal(element: Element) -> bool:
    return element.tag == "button" or "data-internal" in element.attrib or "is-hidden" in _list_classes(element)


def _is_empty_part(element: Element) -> bool:
    """Return whether an element is a part with nothing but its heading, or a timeline without a row."""
    classes = _list_classes(element)
    if "of-timeline" in classes:
        return element.find(".//tbody/tr") is None
    is_part = "row" in classes or "statement" in classes
    return is_part and not "".join(element[-1].itertext()).strip()


def _remove_child(parent: Element, child: Element) -> None:
    """Remove an element, but keep the text that follows it."""
    place = [*parent].index(child)
    if place:
        parent[place - 1].tail = (parent[place - 1].tail or "") + (child.tail or "")
    else:
        parent.text = (parent.text or "") + (child.tail or "")
    parent.remove(child)
