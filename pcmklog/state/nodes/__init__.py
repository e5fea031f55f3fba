"""The state of each node: when it was lost, stopped, booted and rejoined."""
