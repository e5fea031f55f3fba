"""From findings to incidents: what belongs together, what was down, why, and what to do next."""
