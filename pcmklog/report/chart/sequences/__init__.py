"""Decide what the chart of a startup or shutdown shows.  Start with `build.py`.

The rows are those of an incident's chart, from `chart/content/`.  `frames.py` chooses the time range, and `steps.py`
adds the steps that these rows do not show.
"""
