"""The functions with which a rule, built in or a user's, finds faults in status output.  `rules/engine/` runs them."""
