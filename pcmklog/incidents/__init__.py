"""From findings to incidents: what belongs together, what was down, why, and what to do next.

Start reading at `explain.py`, which builds the `IncidentReport` of each incident from these directories:

grouping/      decides which findings, outages and timeline entries belong to an incident
impact/        measures the downtime, and finds the final state of services and nodes
causes/        asks why each failure happened, and chooses the cause that the report states
comparisons/   shows evidence without concluding anything, such as what changed since the last success
steps/         chooses what to do next

The other directories supply the values that these five share:

claims/        the statements that an `IncidentReport` consists of
failures/      what failed, what it logged and what it needs
findings/      the evidence, caveats and roles of single findings
sequences/     the links between findings and the steps of startups and shutdowns
"""
