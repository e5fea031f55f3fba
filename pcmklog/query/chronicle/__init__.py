"""The timeline of a bundle as `pcmklog timeline`, SQL and Python offer it.  `pcmklog/timeline/` builds the entries.

select.py   the rows that a user asks for
formats.py  these rows as text, Markdown, CSV and JSON
chart.py    the same selection as a chart, for SVG and PNG
table.py    the table behind the SQL view `timeline`
"""
