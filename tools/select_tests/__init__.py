"""Measure what each test costs and covers, and choose the tests that CI runs."""
