"""The everyday life of a site, which has nothing to do with a scenario's fault.

life.toml has what may happen, plan.py chooses from it by a seed, install.py prepares the nodes, and player.py acts.
"""
