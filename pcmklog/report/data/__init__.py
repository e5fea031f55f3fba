"""Build the JSON report, of which all other reports are views.  Start reading at `assemble.py`.

Each module fills some keys, and `postmortem/` fills the key `postmortem`.  `types.py` has the shape of the report.
"""
