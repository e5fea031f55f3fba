"""Measure what an incident did to services, nodes and data, and in which state it left them."""
