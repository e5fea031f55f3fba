"""Membership and quorum, and when nodes were lost, booted and rejoined."""
