"""Tie the findings to the startups and shutdowns: the steps that went wrong, and the sequences that are missing."""
