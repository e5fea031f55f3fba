"""From findings to incidents: what belongs together, what was down, why, and what to do next.

Start reading at `explain.py`, which builds the `IncidentReport` of each incident from these directories:

grouping/      decides which findings, outages and timeline entries belong to an `Incident` (`incident.py`)
impact/        measures the downtime, and finds the final state, the cluster's reactions and the stops outside incidents
causes/        asks why each failure happened; `main_cause.py` then chooses the cause that a title states
comparisons/   shows evidence without concluding anything, such as what changed since the last success
steps/         chooses what to do next

The other directories supply the values that these five share:

catalogue/     the names of causes, and the steps that undo and prevent them
claims/        the statements that an `IncidentReport` consists of, and whether each is a cause or a symptom
failures/      what failed, what it logged and what it needs
findings/      the evidence, caveats, lessons and roles of single findings
sequences/     the links between findings and the steps of startups and shutdowns

The claims are put into words in `report/narrative/`.  `pyproject.toml` says which directory may import which.
"""
