"""Answers to the questions of upstream's troubleshooting guide."""
