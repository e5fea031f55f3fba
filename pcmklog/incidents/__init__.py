"""From findings to incidents: what belongs together, what was down, why, and what to do next.

findings/            evidence, caveats and baselines of single findings
grouping.py          findings -> incidents (`joins.py`), with their outages (`downtime.py`)
explain.py           incidents -> IncidentReport, by the next five
diagnosis/           asks why, from the harm (`failures/`) back to trigger and cause, also of the `comparisons/`
assessment.py        decides what is told as trigger, cause, suspect or worse; `grades.py` tells a cause from a symptom
incident_report.py   all claims (`claims/`) on an incident, each in one part
end_states.py        the state of services and nodes when the logs end; `stuck_nodes.py` says why a node is out
next_step.py         what to do, from the sources in `steps/`
sentences.py         claims -> words, with `conclusions.py` and `outage_sentences.py`
headline.py          whether the claim that `main_cause.py` chooses explains the most severe finding
concern.py           which of the entries in the period of an incident concern that incident
period.py            the entries of the timeline that an incident covers; `shown_events.py` adds what its cause cites
storm.py             the limits for a report with thousands of findings
kept_results.py      keeps the reports of a cached bundle for later commands
verdict.py           the paragraph on a whole cluster
"""
