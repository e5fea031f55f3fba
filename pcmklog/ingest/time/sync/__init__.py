"""Estimate how far the clocks of the nodes were apart, from events that several of them logged."""
