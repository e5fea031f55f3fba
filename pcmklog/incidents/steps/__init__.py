"""The sources of the steps that `next_step.py` puts together."""
