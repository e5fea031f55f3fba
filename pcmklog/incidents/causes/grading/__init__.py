"""Decide what a report may state about a finished diagnosis: a cause, possible causes, or only the failure."""
