"""Decide which findings, outages and timeline entries belong to each incident.  Start reading at `incidents.py`.

`clusters.py` and `baseline.py` select the findings that are grouped together.  `open_lines.py` finds the errors that
belong to no finding, and `line_answers.py` says for each error whether it belongs to an incident.
"""
