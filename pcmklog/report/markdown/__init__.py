"""Lay out documents as Markdown.  `document.py` is the renderer, and the other modules are the formats."""
