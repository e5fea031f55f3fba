"""The step table: a column for each startup or shutdown, and a row for each milestone.

1. `milestones.py` fills the standard rows of a column, which `milestones.toml` lists, from the record of its sequence.
2. `subjects.py` adds the rows for the failed resources and the units of the host.
3. `marks.py` marks what went wrong, and adds a row for each other step that did.
4. `layout.py` joins the columns, and words the cells.  `remarks.py` writes what stands below the table.

`tables.py` runs these stages for the columns that `state/sequences/good_runs.py` chooses.
"""
