"""Trials of planned work: a procedure of the manuals is played right, or with one mistake.

`manual/` has the procedures as lists of steps, and `draw` chooses among them without a lab. `stage` builds and resets
the cluster, `player` takes the steps, `harm` judges what was measured, and `driver` writes the cases.
"""
