"""The runbooks: one file for each goal.  ../runbook.py describes their keys."""
