"""Why an incident happened: from its failures, "why?" is asked until something is reached that can be changed.

diagnose.py        asks the first questions about an incident, and returns a `Diagnosis` (`result.py`)
chain.py           hands each question (`questions.py`) to its moves and sources
moves/             the links that the logs or the model of the cluster state
suspects/          the sources of possible causes: what was wrong or different before a `Failure` (`failure.py`)
judging/           gives each suspect its role
grading/           decides what a report may state: a cause, possible causes, or only the failure
undo/              chooses the steps that take a change back

`diagnose.py` adds four things to the chains:

known_problems.py  the known problems that match the lines of an incident
other_starts.py    the starts that failed after the first one
aggravations.py    what made the outage longer or wider
ruled_out.py       the usual causes that the bundle excludes, as far as its logs can (`log_limits.py`)
"""
