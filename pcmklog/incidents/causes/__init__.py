"""Why an incident happened: from its harm, "why?" is asked until something is reached that can be changed.

diagnose.py        the first questions about an incident, and what is said where no cause is found (`result.py`)
chain.py           the loop that hands each question (`questions.py`) to its moves and sources
moves/             the links that the logs or the model of the cluster state
suspects/          the sources: what was wrong or different, and what ties that to a `failure.py`
judge.py           gives each suspect its role
catalogue/         what a cause is called, what undoes it, and how to prevent it; `undo/` chooses among the entries
known_problems.py  the known problems that fit the lines of an incident
"""
