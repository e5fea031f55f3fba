"""Arrange a JSON report as a document of sections, paragraphs, tables and steps with typed spans.

`postmortem.py` and `summary.py` put the same sections into different orders.  The renderers in `text/`, `markdown/` and
`html/` only lay a document out, and have no sentences of their own.
"""
