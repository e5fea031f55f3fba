"""Startups and shutdowns for all views: `faults` marks their steps, `timing` times them, `comparison` aligns them."""
