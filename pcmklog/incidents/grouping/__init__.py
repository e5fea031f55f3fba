"""Decide which findings, outages and timeline entries belong to each incident.  Start reading at `incidents.py`."""
