"""Lay out startups and shutdowns for all views: `timing` times their steps, and `comparison` aligns them."""
