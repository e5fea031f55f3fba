"""Decide what the chart of an incident shows.  Start with `build.py`.

`focus.py` chooses the nodes, the resources and the time range.  `services.py`, `rows.py` and `daemons.py` select the
phases of each kind of row from `timeline/phases/`, and `phases.toml` has their looks and labels.  `nodes.py` arranges
the rows.  `faults.py` adds the findings that no row shows yet, and `orders.py` a broken order and a good startup.

Rows are drafted as the tracks of `tracks.py`, which `serialize.py` converts to JSON.
"""
