"""Decide what the chart of a startup or shutdown shows.  Start with `build.py`.

The rows are those of an incident's chart, from `chart/content/`.  `steps.py` adds the steps that these rows do not
show.
"""
