"""Gather what only the HTML page needs."""
